import assert from 'node:assert/strict';
import { test } from 'node:test';
import { commitOffsets, Fetcher, sendRecords } from '../../../src/client/index.ts';
import { groupProblems } from '../../../src/diagnosis/cluster-problems.ts';
import { nextRecords } from '../../../src/diagnosis/next-records.ts';
import { groupsModule, topicsModule } from '../../../src/web/console/index.ts';
import { TransactionalClient } from '../../support/transactional-client.ts';
import { WireClient } from '../../support/wire-client.ts';
import { startWeb } from '../host/support/web.ts';
import { joinAsConsumer } from './support/groups.ts';

const TOPICS = ['old', 'quiet', 'open'];

test('the first look at the list finds groups that are stuck, and no others', async (context) => {
  const longAgo = Date.now() - 710_000;
  const commitTimes = () => TOPICS.map((topic) => ({ topic, partition: 0, committedMs: longAgo }));
  await using web = await startWeb([groupsModule, topicsModule], { topics: TOPICS }, {}, { commitTimes });
  const { kafka } = web.services;
  const wire = await WireClient.connect(web.chronik.port);
  const producer = await TransactionalClient.start(web.chronik.port, 'payments', 2);
  await producer.produce('open', 0, 'not committed');
  for (const topic of TOPICS) {
    const timestamp = topic === 'old' ? longAgo : Date.now();
    await sendRecords(kafka, { topic, partition: 0 }, [{ timestamp, value: Buffer.from('x') }]);
    await commitOffsets(kafka, topic, topic, [{ partition: 0, after: 0 }]);
    await joinAsConsumer(wire, topic, topic, [0]);
  }
  await commitOffsets(kafka, 'mailers.redrive', 'old', [{ partition: 0, after: 0 }]);

  const { now } = Date;
  context.mock.method(Date, 'now', () => now() + 15_000);
  const { groups } = (await web.request('/_api/groups?sort=group')).body;
  assert.deepEqual(
    groups.map(({ group, problem }: Record<string, string>) => `${group}: ${problem}`),
    ['mailers.redrive: null', 'old: stuck in old-0 for 12 min', 'open: a transaction holds back open-0', 'quiet: null'],
  );
  assert.equal(groupProblems([groups[1]], 1)[0]!.text, 'Group old: stuck in old-0 for 12 min');
  assert.deepEqual((await web.request('/_api/topics/open/held')).body.partitions, [
    { partition: 0, offset: 0, records: 2 },
  ]);
  assert.deepEqual((await web.request('/_api/topics/old/held')).body.partitions, []);

  const { findings } = (await web.request('/_api/groups/mailers.redrive')).body;
  assert.deepEqual(
    findings.map(({ tone }: { tone: string }) => tone),
    ['plain'],
  );
  const preview = await web.request('/_api/groups/mailers.redrive?dryRun=true', { method: 'DELETE' });
  assert.match(preview.body.warnings[0], /sends all dead letters back again/);
  producer.close();
  wire.close();
});

test('the list and the page agree about lag that has no record to read', async (context) => {
  const topics = ['aborted', 'held', 'marker', 'quiet', 'stuck'];
  const longAgo = Date.now() - 710_000;
  const commitTimes = () => topics.map((topic) => ({ topic, partition: 0, committedMs: longAgo }));
  await using web = await startWeb([groupsModule], { topics }, {}, { commitTimes });
  const { kafka } = web.services;
  using cleanUp = new DisposableStack();
  const wire = cleanUp.adopt(await WireClient.connect(web.chronik.port), (each) => each.close());
  const producer = cleanUp.adopt(await TransactionalClient.start(web.chronik.port, 'p', 2), (each) => each.close());
  for (const topic of topics) await producer.produce(topic, 0, 'read');
  await producer.end(true);
  await producer.produce('aborted', 0, 'aborted');
  await producer.end(false);
  await producer.produce('held', 0, 'open');
  const send = (topic: string, timestamp: number) =>
    sendRecords(kafka, { topic, partition: 0 }, [{ timestamp, value: Buffer.from('x') }]);
  await send('stuck', longAgo);
  await send('quiet', Date.now() + 65_000);
  for (const topic of topics) {
    await commitOffsets(kafka, topic, topic, [{ partition: 0, after: 1 }]);
    await joinAsConsumer(wire, topic, topic, [0]);
  }

  const { now } = Date;
  const { mock } = context.mock.method(Date, 'now');
  // The second look is a minute after the first, and sees offsets that have not moved.
  for (const laterMs of [15_000, 80_000]) {
    mock.mockImplementation(() => now() + laterMs);
    const { groups } = (await web.request('/_api/groups?sort=group')).body;
    assert.deepEqual(
      groups.map(({ problem }: { problem: string | null }) => problem?.replace(/ for .*/, '')),
      [undefined, 'a transaction holds back held-0', undefined, undefined, 'stuck in stuck-0'],
    );
  }
  const texts: string[] = [];
  for (const topic of topics)
    for (const { text } of (await web.request(`/_api/groups/${topic}`)).body.findings) texts.push(text);
  assert.equal(texts.length, 2, texts.join('; '));
  assert.match(texts[0]!, /^An open transaction holds back held-0/);
  assert.match(texts[1]!, /has not committed .* in stuck-0$/);
});

test('the list finds a consumer that commits the same offset in one of its partitions', async (context) => {
  const commitTimes = () => [0, 1].map((partition) => ({ topic: 'orders', partition, committedMs: Date.now() }));
  await using web = await startWeb(
    [groupsModule],
    { topics: [{ name: 'orders', partitions: 2 }] },
    {},
    { commitTimes },
  );
  const { kafka } = web.services;
  using cleanUp = new DisposableStack();
  const wire = cleanUp.adopt(await WireClient.connect(web.chronik.port), (each) => each.close());
  const records = Array(200).fill({ timestamp: Date.now(), value: Buffer.from('x') });
  for (const partition of [0, 1]) await sendRecords(kafka, { topic: 'orders', partition }, records);
  const offsets = [200, 5].map((after, partition) => ({ partition, after }));
  await commitOffsets(kafka, 'paused', 'orders', offsets);
  await joinAsConsumer(wire, 'paused', 'orders', [0, 1]);
  const { now } = Date;
  const { mock } = context.mock.method(Date, 'now');
  const problems = [];
  for (const laterMs of [0, 30_000, 70_000]) {
    mock.mockImplementation(() => now() + laterMs);
    problems.push((await web.request('/_api/groups')).body.groups[0].problem?.replace(/min .*/, 'min'));
  }
  assert.deepEqual(problems, [undefined, undefined, 'no progress in orders-1 for 1 min']);
});

test('a partition without a commit has an unknown lag in every view, and no alarm', async (context) => {
  const groupJoins = () => [{ host: '127.0.0.1', timeMs: joinMs }];
  const topics = ['logs', 'hung', { name: 'payments', partitions: 2 }];
  const joinMs = Date.now();
  await using web = await startWeb([groupsModule, topicsModule], { topics }, {}, { groupJoins });
  const { kafka } = web.services;
  using cleanUp = new DisposableStack();
  const wire = cleanUp.adopt(await WireClient.connect(web.chronik.port), (each) => each.close());
  const send = (topic: string, partition: number, timestamp = joinMs) =>
    sendRecords(kafka, { topic, partition }, Array(100).fill({ timestamp, value: Buffer.from('x') }));
  await Promise.all([send('logs', 0), send('payments', 0), send('payments', 1), send('hung', 0, joinMs + 20_000)]);
  await commitOffsets(kafka, 'payments', 'payments', [{ partition: 0, after: 40 }]);
  for (const name of ['logs', 'hung']) await joinAsConsumer(wire, name, name, [0]);
  await joinAsConsumer(wire, 'payments', 'payments', [0, 1]);
  const get = async (path: string) => (await web.request(`/_api/${path}`)).body;
  for (const [name, lag] of Object.entries({ logs: null, payments: 60 })) {
    const [page, topic] = [await get(`groups/${name}`), await get(`topics/${name}`)];
    const [[row], [consumer]] = [
      (await get(`groups?topic=${name}`)).groups,
      (await get(`topics/${name}/consumers`)).groups,
    ];
    assert.deepEqual([page.totalLag, row.lag, topic.lagMax, consumer.lag], [lag, lag, lag, lag]);
    assert.deepEqual([page.unknownLagCount, topic.lagGroup], [1, name]);
  }
  context.mock.method(Date, 'now', () => joinMs + 300_000);
  const { groups } = await get('groups?sort=group&filter=g');
  assert.deepEqual(
    groups.map(({ group, problem, isUrgent }: Record<string, unknown>) => [group, problem, isUrgent]),
    [
      ['hung', 'no commit in hung-0', false],
      ['logs', null, false],
    ],
  );
});

test('the list reports consumers that rejoin again and again, also while the group has no lag', async () => {
  const groupJoins = () =>
    [40, 30, 20, 10].map((seconds) => ({ host: '127.0.0.1', timeMs: Date.now() - seconds * 1_000 }));
  await using web = await startWeb([groupsModule], { topics: ['quiet'] }, {}, { groupJoins });
  using cleanUp = new DisposableStack();
  const wire = cleanUp.adopt(await WireClient.connect(web.chronik.port), (each) => each.close());
  await joinAsConsumer(wire, 'flapping', 'quiet', [0]);
  const [{ lag, problemKind }] = (await web.request('/_api/groups')).body.groups;
  assert.deepEqual([lag, problemKind], [0, 'rejoining']);
});

test('the search for waiting records is limited, and does not trust a timestamp in the future', async (context) => {
  await using web = await startWeb([], { topics: [{ name: 'wide', partitions: 20 }] });
  const { kafka } = web.services;
  const nowMs = Date.now();
  const behind = Array.from({ length: 20 }, (_, partition) => ({ topic: 'wide', partition, offset: 0, lag: 1 }));
  const read = context.mock.method(Fetcher.prototype, 'read');
  assert.deepEqual(new Set((await nextRecords(kafka, behind, nowMs)).values()), new Set([null, nowMs]));
  assert.equal(read.mock.callCount(), 5);
  await sendRecords(kafka, behind[0]!, [{ timestamp: nowMs + 600_000, value: Buffer.from('x') }]);
  assert.equal((await nextRecords(kafka, behind, nowMs)).get('wide:0'), 0);
});
