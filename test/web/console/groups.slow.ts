import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import {
  changeSettings,
  commitOffsets,
  committedOffsets,
  LATEST,
  offsetsAt,
  ResourceType,
  sendRecords,
} from '../../../src/client/index.ts';
import { groupsModule } from '../../../src/web/console/index.ts';
import { snapshotsOf } from '../../../src/web/console/snapshot/index.ts';
import { joinModern } from '../../cli/support/group-members.ts';
import { produce } from '../../support/records.ts';
import { WireClient } from '../../support/wire-client.ts';
import { startWeb, type TestWeb } from '../host/support/web.ts';
import { joinAsConsumer, joinShareGroup, joinStreamsGroup, leaveShareGroup } from './support/groups.ts';

const FOUR_MINUTES_MS = 240_000;

let web: TestWeb;
let wire: WireClient;
let classicMember: string;
before(async () => {
  web = await startWeb(
    [groupsModule],
    {
      settings: { 'group.streams.initial.rebalance.delay.ms': 0 },
      topics: [
        { name: 'orders', partitions: 3 },
        { name: 'jobs', partitions: 1 },
        { name: 'dlq.jobs', partitions: 1 },
        { name: 'in', partitions: 2 },
      ],
    },
    {},
    {
      commitTimes: () =>
        [0, 1].map((partition) => ({ topic: 'orders', partition, committedMs: Date.now() - FOUR_MINUTES_MS })),
      lagSamples: () =>
        ['orders', 'hidden'].map((topic) => ({
          timeMs: Date.now() - FOUR_MINUTES_MS,
          topic,
          lag: 4,
          committed: 0,
          end: 4,
        })),
      shareDeliveries: () => [
        {
          topic: 'jobs',
          partition: 0,
          acquired: 1,
          released: 0,
          delayed: 0,
          givenUp: 0,
          worst: [{ first: 4, last: 4, deliveries: 4, member: 'm', lockedForMs: 10, retryInMs: null }],
        },
      ],
    },
  );
  wire = await WireClient.connect(web.chronik.port);
  for (const partition of [0, 1, 2]) await produce(wire, 'orders', [1_000, 2_000, 3_000], partition);
  await produce(wire, 'jobs', [1, 2, 3, 4, 5]);
  for (const group of ['billing', 'classic']) {
    const rows = [0, 1, 2].map((partition) => ({ partition, after: partition }));
    await commitOffsets(web.services.kafka, group, 'orders', rows);
  }
  classicMember = await joinAsConsumer(wire, 'classic', 'orders', [0, 1]);
  await joinModern(wire, 'modern', 'orders');
  await joinStreamsGroup(wire, 'app');
});
after(async () => {
  wire.close();
  await web[Symbol.asyncDispose]();
});

const get = async (path: string) => {
  const { status, body } = await web.request(path);
  assert.equal(status, 200, JSON.stringify(body));
  return body;
};
const post = (path: string, body: unknown) => web.request(path, { method: 'POST', body });
const remove = (path: string) => web.request(path, { method: 'DELETE' });
const committed = async (group: string): Promise<readonly number[]> =>
  (await committedOffsets(web.services.kafka, group)).map((each) => each.committed);

test('the list has groups of all types with their members and lag, and is filtered, sorted and cut by the server', async () => {
  const { groups, total } = await get('/_api/groups?sort=group');
  const rows = groups.map((each: Record<string, unknown>) => [
    each['group'],
    each['type'],
    each['members'],
    each['lag'],
  ]);
  assert.deepEqual(rows, [
    ['app', 'streams', 1, 0],
    ['billing', 'classic', 0, 6],
    ['classic', 'classic', 1, 6],
    ['modern', 'consumer', 1, null],
  ]);
  assert.equal(total, 4);
  assert.equal(groups[1].problem, 'no consumer runs');
  assert.equal(groups[2].problem, 'orders-2 has no consumer');

  const names = async (query: string): Promise<string[]> =>
    (await get(`/_api/groups?${query}`)).groups.map(({ group }: { group: string }) => group);
  assert.deepEqual(
    await names('topic=orders'),
    ['billing', 'classic', 'modern'],
    'what is urgent, then the largest lag',
  );
  assert.deepEqual(await names('topic=orders&limit=1&offset=1'), ['classic']);
  assert.deepEqual(await names('problems=true'), ['billing', 'classic'], 'all whose page shows a red problem');
  assert.deepEqual(await names('state=EMPTY'), ['billing']);
  assert.deepEqual(await names('type=streams'), ['app']);
  assert.deepEqual(await names('filter=ASS'), ['classic']);
  assert.equal((await web.request('/_api/groups?type=other')).status, 400);
});

test('the page of a group says in words why records are not read', async () => {
  const group = await get('/_api/groups/classic');
  assert.deepEqual([group.state, group.totalLag, group.partitionCount], ['STABLE', 6, 3]);
  assert.equal(group.partitions[0].member, classicMember);
  assert.equal(group.oldestMs, 1_000, 'the first record of partition 0');
  const texts = group.findings.map(({ text }: { text: string }) => text);
  assert.equal(texts[0], 'orders-2 has no consumer');
  assert.match(
    texts[1],
    /^test on 127.0.0.1 has not committed for 4 min, while 5 records wait in orders-0 and orders-1$/,
  );

  const empty = await get('/_api/groups/billing');
  assert.match(empty.findings[0].text, /^No consumer is running, and 6 records wait; the last commit was 4 min ago$/);
  const { status, body } = await web.request('/_api/groups/absent');
  assert.deepEqual([status, body.error], [404, 'group absent does not exist']);
});

test('the lag of a group is kept, of the topics that the user sees in it', async () => {
  await get('/_api/groups/billing');
  const { times, lag, partitions } = await get('/_api/groups/billing/lag');
  assert.ok(times.length > 0);
  assert.equal(lag.at(-1), 6);
  assert.deepEqual(partitions[0].partition, 'orders-0');
  assert.deepEqual((await get('/_api/groups/modern/lag')).lag, [4, 0], 'the nodes have recorded before the first look');
  assert.deepEqual((await get('/_api/groups/absent/lag')).times, []);
});

test('a streams group has its topology with the tasks of each member', async () => {
  const { topology, members } = await get('/_api/groups/app');
  assert.deepEqual(
    topology.map(({ id, sources, changelogs }: Record<string, unknown>) => [id, sources, changelogs]),
    [
      ['0', [{ topic: 'in', partitions: 2 }], []],
      ['1', [], [{ topic: 'app-counts-changelog', partitions: 2 }]],
    ],
  );
  assert.equal(topology[0].tasks[1].active, 'streams-member');
  assert.deepEqual(members[0].tasks.active.toSorted(), ['0_0', '0_1', '1_0', '1_1']);
});

test('a preview shows the records at the new offsets and changes nothing', async () => {
  const before = await committed('billing');
  const path = '/_api/groups/billing/offsets?dryRun=true';
  const { status, body } = await post(path, { topic: 'orders', to: 'earliest' });
  assert.equal(status, 200, JSON.stringify(body));
  assert.deepEqual(body.effects, ['2 partitions of orders: 3 records are read again']);
  assert.match(body.command, /^chronik group reset-offsets billing --topic orders --to-earliest -b 127/);
  const [first] = body.changes;
  assert.deepEqual([first.partition, first.before, first.after], [1, 1, 0]);
  assert.deepEqual(first.record, { offset: 0, timestampMs: 1_000, key: null, value: 'value' });
  assert.equal((await post(path, { topic: 'orders', to: 'earliest', offset: 1 })).status, 400);
  const skip = await post(path, { topic: 'orders', partitions: [1], to: 'shift', by: 1 });
  const [{ firstSkipped, record }] = skip.body.changes;
  assert.deepEqual([first.firstSkipped, firstSkipped.offset, record.offset], [null, 1, 2]);
  assert.deepEqual(await committed('billing'), before);
});

test('offsets go to an offset, a time, forward and back, and to those of another group', async () => {
  const change = async (body: object): Promise<readonly number[]> => {
    const answer = await post('/_api/groups/billing/offsets', body);
    assert.equal(answer.status, 200, JSON.stringify(answer.body));
    return committed('billing');
  };
  assert.deepEqual(await change({ to: 'latest' }), [3, 3, 3]);
  assert.deepEqual(await change({ topic: 'orders', partitions: [1], to: 'offset', offset: 1 }), [3, 1, 3]);
  assert.deepEqual(await change({ topic: 'orders', partitions: [1], to: 'shift', by: 1 }), [3, 2, 3], 'skips a record');
  assert.deepEqual(await change({ to: 'time', timestampMs: 2_000 }), [1, 1, 1]);
  assert.deepEqual(await change({ to: 'group', group: 'classic' }), [0, 1, 2]);
});

test('offsets of an active group are not changed, and the reason says how to stop it', async () => {
  const before = await committed('classic');
  const preview = await post('/_api/groups/classic/offsets?dryRun=true', { to: 'earliest' });
  assert.match(preview.body.refusal, /^classic has 1 member.* stop its consumers first \(test on 127.0.0.1\)/);
  assert.equal(preview.body.effects.length, 1, 'the effect is shown all the same');
  const { status, body } = await post('/_api/groups/classic/offsets', { to: 'earliest' });
  assert.deepEqual([status, body.error], [409, preview.body.refusal]);
  assert.deepEqual(await committed('classic'), before);
});

test('a group that becomes active after the preview keeps its offsets', async () => {
  const rows = [{ partition: 0, after: 2 }];
  await commitOffsets(web.services.kafka, 'racing', 'orders', rows);
  const preview = await post('/_api/groups/racing/offsets?dryRun=true', { to: 'earliest' });
  assert.equal(preview.body.refusal, undefined);
  await joinAsConsumer(wire, 'racing', 'orders', [0, 1, 2]);
  assert.equal((await post('/_api/groups/racing/offsets', { to: 'earliest' })).status, 409);
  // Even one that joins between the check and the commit is protected, by the coordinator.
  await assert.rejects(commitOffsets(web.services.kafka, 'racing', 'orders', [{ partition: 0, after: 0 }]), {
    message: 'group racing has members: stop its consumers first',
  });
  assert.deepEqual(await committed('racing'), [2]);
});

test('bad input is refused with what is wrong', async () => {
  const refused = async (body: unknown, group = 'billing'): Promise<[number, string]> => {
    const answer = await post(`/_api/groups/${group}/offsets?dryRun=true`, body);
    return [answer.status, answer.body.error];
  };
  assert.equal((await refused({ to: 'nowhere' }))[0], 400);
  assert.equal((await refused({ to: 'offset', offset: -1 }))[0], 400);
  assert.deepEqual(await refused({ to: 'offset' }), [400, '"offset" is missing: it says where the offsets go']);
  assert.deepEqual(await refused({ topic: 'absent', to: 'latest' }), [
    404,
    'there is no topic absent (UNKNOWN_TOPIC_OR_PARTITION)',
  ]);
  const partition = await refused({ topic: 'orders', partitions: [7], to: 'latest' });
  assert.deepEqual(partition, [404, 'orders has 3 partitions; there is no partition 7']);
  assert.deepEqual(await refused({ to: 'group', group: 'nobody' }), [404, 'group nobody does not exist']);
  assert.equal((await refused({ to: 'latest' }, 'absent'))[0], 404);
});

test('members, offsets of a topic and groups are deleted after a preview', async () => {
  const member = `/_api/groups/classic/members/${encodeURIComponent(classicMember)}`;
  const preview = await remove(`${member}?dryRun=true`);
  assert.match(preview.body.effects[1], /orders-0 and orders-1: nobody reads them until a consumer joins/);
  assert.equal((await remove('/_api/groups/classic?dryRun=true')).body.confirm, 'classic');
  assert.equal((await remove('/_api/groups/classic')).status, 409);
  const ofTopic = '/_api/groups/classic/topics/orders/offsets';
  assert.match((await remove(`${ofTopic}?dryRun=true`)).body.refusal, /orders is read by members of classic/);
  assert.equal((await remove(ofTopic)).status, 409);
  assert.equal((await get('/_api/groups/classic')).members.length, 1, 'nothing has changed yet');

  assert.equal((await remove(member)).status, 200);
  assert.equal((await get('/_api/groups/classic')).members.length, 0);
  assert.equal((await remove(ofTopic)).status, 200);
  assert.deepEqual(await committed('classic'), []);
  for (const [group, id] of [
    ['modern', 'AAAAAAAAAAAAAAAAAAAAAQ'],
    ['app', 'streams-member'],
  ]) {
    assert.equal((await remove(`/_api/groups/${group}/members/${id}`)).status, 200);
    assert.equal((await remove(`/_api/groups/${group}`)).status, 200);
    assert.equal((await web.request(`/_api/groups/${group}`)).status, 404);
  }
});

test('dead letters of a share group go back to their topic, once', async () => {
  const { kafka } = web.services;
  const redrive = '/_api/groups/mailers/redrive';
  assert.match((await post(redrive, {})).body.error, /mailers has no topic for dead letters/);
  const resource = { resourceType: ResourceType.Group, resourceName: 'mailers' };
  await changeSettings(kafka, resource, [['errors.deadletterqueue.topic.name', 'dlq.jobs']], []);
  const origin = { topic: 'jobs', partition: '0', offset: '3', group: 'mailers' };
  const headers = Object.entries(origin).map(([key, value]) => ({
    key: `__dlq.errors.${key}`,
    value: Buffer.from(value),
  }));
  await sendRecords(kafka, { topic: 'dlq.jobs', partition: 0 }, [
    { timestamp: Date.now(), key: null, value: null, headers },
  ]);
  const end = async () => (await offsetsAt(kafka, [{ topic: 'jobs', partition: 0 }], LATEST)).get('jobs:0');
  await leaveShareGroup(await joinShareGroup(wire, 'mailers', 'jobs'));
  await snapshotsOf(web.services).renew();
  const [listed] = (await get('/_api/groups?filter=mailers&problems=true')).groups;
  assert.deepEqual([listed.problem, listed.problemTone], ['1 dead letter', 'warn']);
  const preview = await post(`${redrive}?dryRun=true`, {});
  assert.deepEqual(preview.body.effects, ['1 record goes back to jobs']);
  assert.match(preview.body.command, /^chronik share-group redrive mailers/);
  assert.equal(await end(), 5);
  assert.equal((await post(redrive, {})).status, 200);
  assert.equal(await end(), 6);
  assert.deepEqual((await post(`${redrive}?dryRun=true`, {})).body.effects, []);
});

test('a share group shows its deliveries, and continues where the console says', async () => {
  const consumer = await joinShareGroup(wire, 'workers', 'jobs');
  await consumer.fetch();
  const group = await get('/_api/groups/workers');
  assert.deepEqual([group.type, group.members[0].assigned], ['share', [{ topic: 'jobs', partitions: [0] }]]);
  assert.equal(group.share.deliveries[0].acquired, 1);
  const [finding] = group.findings.filter(({ text }: { text: string }) => text.includes('again and again'));
  assert.equal(finding.text, '1 record of jobs-0 fails again and again, from offset 4 on');
  assert.match((await post('/_api/groups/workers/offsets', { topic: 'jobs', to: 'earliest' })).body.error, /1 member/);
  await leaveShareGroup(consumer);
  const change = { topic: 'jobs', to: 'offset', offset: 2 };
  const preview = await post('/_api/groups/workers/offsets?dryRun=true', change);
  assert.match(preview.body.command, /^chronik share-group reset workers --topic jobs --to-offset 2/);
  assert.equal((await post('/_api/groups/workers/offsets', change)).status, 200);
  assert.equal((await get('/_api/groups/workers')).partitions[0].committed, 2);
  assert.equal((await remove('/_api/groups/workers/topics/jobs/offsets')).status, 200);
  assert.deepEqual((await get('/_api/groups/workers')).partitions, []);
  assert.equal((await remove('/_api/groups/workers')).status, 200);
});
