import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { silentLogger, systemClock } from '../../../src/base/index.ts';
import { changeSettings, commitOffsets, KafkaClient, ResourceType, sendRecords } from '../../../src/client/index.ts';
import { brokerSources, LagHistory, readGroup } from '../../../src/diagnosis/index.ts';
import { serverOptions } from '../../../src/server/options.ts';
import { startServer } from '../../../src/server/server.ts';
import { eventually } from '../../support/patience.ts';
import { jsonOf, runInProcess } from '../../support/run-command.ts';
import { WireClient } from '../../support/wire-client.ts';
import { joinAsConsumer, joinShareGroup } from '../../web/console/support/groups.ts';

const { now } = Date;
const OFFSET_COMMIT = 8;
const LEAVE_GROUP = 13;

/** Two partitions with 200 records each, of which a member of `billing` reads the first. */
async function start(t: TestContext) {
  const time = { aheadMs: 0 };
  const clock = {
    ...systemClock,
    wallMs: () => now() + time.aheadMs,
    setTimer: (ms: number, callback: () => void) =>
      systemClock.setTimer(ms === 30_000 && /lag-recorder\.ts/.test(new Error().stack!) ? 50 : ms, callback),
  };
  const options = serverOptions({ consolePort: 0 });
  const server = await startServer(options, { logger: silentLogger, inMemory: true, clock, onFatal: assert.fail });
  const { port } = server.kafka;
  const client = new KafkaClient([{ host: '127.0.0.1', port }]);
  const wire = await WireClient.connect(port);
  t.after(() => {
    client.close();
    wire.close();
    return server.stop();
  });
  await server.createTopics([{ name: 'orders', partitions: 2 }]);
  const records = Array(200).fill({ value: Buffer.from('x'), timestamp: now() });
  for (const partition of [0, 1]) await sendRecords(client, { topic: 'orders', partition }, records);
  const offsets = [3, 0].map((after, partition) => ({ partition, after }));
  await commitOffsets(client, 'billing', 'orders', offsets);
  await joinAsConsumer(wire, 'billing', 'orders', [0]);
  const surroundings = { environment: { CHRONIK_BOOTSTRAP_SERVERS: `127.0.0.1:${port}` } };
  const chronik = (words: string) => runInProcess(words.split(' '), surroundings);
  return { server, client, wire, time, surroundings, chronik };
}

test('group describe gives the reasons of the console, by the clock of the broker, and group list has the lag', async (t) => {
  const { server, wire, time, surroundings, chronik } = await start(t);
  await joinAsConsumer(wire, 'new', 'orders', [0, 1]);
  const answer = await fetch(`http://127.0.0.1:${server.webPort}/_api/groups/billing`);
  const page = (await answer.json()) as { findings: unknown[] };
  assert.equal(page.findings.length, 1);
  const described = await jsonOf<{ findings: unknown[] }>(['group', 'describe', 'billing'], surroundings);
  assert.deepEqual(described.findings, page.findings);
  const listed = await jsonOf<{ group: string; lag: number }[]>(['group', 'list'], surroundings);
  assert.deepEqual(
    listed.map(({ group, lag }) => `${group} ${lag}`),
    ['billing 397', 'new null'],
  );

  t.mock.method(Date, 'now', () => now() + 3_600_000);
  assert.doesNotMatch((await chronik('group describe billing')).stdout, /has not committed/);
  time.aheadMs = 240_000;
  const { stdout } = await chronik('group describe billing');
  assert.match(stdout, /^PROBLEM: orders-1 has no consumer$/m);
  assert.match(stdout, /^PROBLEM: test on 127.0.0.1 has not committed for 4 min, while 197 records wait in orders-0$/m);
});

test('a single call finds a partition that stands while its consumer keeps committing', async (t) => {
  const { server, client, wire, time, chronik } = await start(t);
  const commit = (after: number) =>
    commitOffsets(client, 'paused', 'orders', [
      { partition: 0, after: 3 },
      { partition: 1, after },
    ]);
  await commit(100);
  await eventually(async () => (await server.answers.lagSamples('paused')).length > 0, 'the lag is recorded');
  const member = await joinAsConsumer(wire, 'paused', 'orders', [0, 1]);
  time.aheadMs = 240_000;
  const partitions = [3, 199].map((committedOffset, partitionIndex) => ({
    partitionIndex,
    committedOffset,
    committedMetadata: null,
  }));
  const request = { groupId: 'paused', generationIdOrMemberEpoch: 1, memberId: member };
  await wire.request(OFFSET_COMMIT, 2, { ...request, topics: [{ name: 'orders', partitions }] });
  const { stdout } = await chronik('group describe paused');
  assert.match(stdout, /^WARNING: test on 127.0.0.1 has not advanced in orders-0 for 4 min; the lag there is 197/m);
});

test('the coordinator counts joins, so that a single call finds a crash loop', async (t) => {
  const { client, wire, time, chronik } = await start(t);
  await commitOffsets(client, 'crashing', 'orders', [{ partition: 1, after: 7 }]);
  for (const seconds of [30, 31, 60, 90]) {
    time.aheadMs = seconds * 1_000;
    const memberId = await joinAsConsumer(wire, 'crashing', 'orders', [0, 1]);
    await wire.request(LEAVE_GROUP, 0, { groupId: 'crashing', memberId });
  }
  const { stdout } = await chronik('group describe crashing');
  assert.match(stdout, /^PROBLEM: Consumers have restarted 2 times without getting past offset 7 of orders-1$/m);
});

test('groups and their offsets are shown even if lag or reasons cannot be found', async (t) => {
  const { chronik } = await start(t);
  t.mock.method(LagHistory.prototype, 'note', () => assert.fail('no answer'));
  const described = await chronik('group describe billing');
  assert.deepEqual([described.code, described.stderr], [0, 'cannot look for the reasons for lag: no answer\n']);
  assert.match(described.stdout, /total lag 397/);

  const { metadata } = KafkaClient.prototype;
  t.mock.method(KafkaClient.prototype, 'metadata', function (this: KafkaClient, topics: readonly string[] | null) {
    return topics?.includes('orders') ? Promise.reject(new Error('no answer')) : metadata.call(this, topics);
  });
  const listed = await chronik('group list');
  assert.equal(listed.code, 0);
  assert.match(listed.stdout, /^billing /m);
  assert.match(listed.stderr, /the lag of 1 of the groups is unknown/);
});

test('the command finds dead letters behind more than the console reads in one look', async (t) => {
  const { server, client, wire, chronik } = await start(t);
  await server.createTopics([
    { name: 'dlq.all', partitions: 1, configs: { 'errors.deadletterqueue.group.enable': true } },
  ]);
  const resource = { resourceType: ResourceType.Group, resourceName: 'mailers' };
  await changeSettings(client, resource, [['errors.deadletterqueue.topic.name', 'dlq.all']], []);
  await joinShareGroup(wire, 'mailers', 'orders');
  for (const group of [...Array<string>(11).fill('others'), 'mailers']) {
    const origin = Object.entries({ topic: 'orders', partition: '0', offset: '0', group });
    const headers = origin.map(([key, value]) => ({ key: `__dlq.errors.${key}`, value: Buffer.from(value) }));
    const letter = { timestamp: now(), value: Buffer.alloc(900_000), headers };
    await sendRecords(client, { topic: 'dlq.all', partition: 0 }, [letter]);
  }
  assert.match((await chronik('share-group describe mailers')).stdout, /^WARNING: 1 dead letter waits in dlq.all$/m);
});

test('a record that waits for its retry is named, and does not hide the progress behind it', async (t) => {
  const { client, wire, time, chronik } = await start(t);
  const resource = { resourceType: ResourceType.Group, resourceName: 'queue' };
  const settings = Object.entries({ 'share.auto.offset.reset': 'earliest', 'share.retry.backoff.ms': '3600000' });
  await changeSettings(client, resource, settings, []);
  const consumer = await joinShareGroup(wire, 'queue', 'orders');
  await eventually(async () => (await consumer.fetch()).records.length === 200, 'the records');
  const [accept, release] = [1, 2];
  await consumer.acknowledge([[0, 0, release]]);
  await consumer.acknowledge([[1, 199, accept]]);
  assert.deepEqual((await readGroup(client, 'queue')).partitions[0]!.progress, { min: 199, max: 199 });
  const recorded = async () => (await (await brokerSources(client, 'queue')).lagSamples()).at(-1);
  await eventually(async () => (await recorded())?.lag === 1, 'a sample');
  const { committed, standing } = (await recorded())!;
  assert.deepEqual([committed, standing?.[0]?.offset], [199, 199]);
  time.aheadMs = 180_000;
  const { stdout } = await chronik('share-group describe queue');
  assert.match(stdout, /1 record waits for a retry/);
  assert.doesNotMatch(stdout, /PROBLEM/);
});
