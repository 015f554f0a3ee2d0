import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import {
  ErrorCode,
  type ListOffsetsResponse,
  type MetadataResponse,
  type ShareGroupHeartbeatResponse,
} from '../../../src/protocol/index.ts';
import { Chronik } from '../../../src/server/index.ts';
import { ShareConsumer } from '../../broker/share/support/share-consumer.ts';
import { produce } from '../../support/records.ts';
import { jsonOf, type Outcome, runInProcess } from '../../support/run-command.ts';
import { WireClient } from '../../support/wire-client.ts';

const LIST_OFFSETS = 2;
const METADATA = 3;
const FIND_COORDINATOR = 10;
const SHARE_GROUP_HEARTBEAT = 76;
const [ACCEPT, RELEASE, REJECT] = [1, 2, 3];
const PASSING: ReadonlySet<number> = new Set([ErrorCode.NOT_COORDINATOR, ErrorCode.COORDINATOR_LOAD_IN_PROGRESS]);
const MEMBER = 'AAAAAAAAAAAAAAAAAAAACA';

let server: Chronik;
let environment: Record<string, string>;
let wire: WireClient;
let consumer: ShareConsumer;
before(async () => {
  server = await Chronik.start();
  environment = { CHRONIK_BOOTSTRAP_SERVERS: server.bootstrapServers };
  wire = await WireClient.connect(Number(server.bootstrapServers.split(':').at(-1)));
  await done('topic', 'create', 'orders', '--partitions', '1');
  await done('topic', 'create', 'dlq.orders', '--config', 'errors.deadletterqueue.group.enable=true');
  await done('config', 'set', 'group:jobs', 'share.auto.offset.reset=earliest', `${TOPIC_SETTING}=dlq.orders`);
  await produce(wire, 'orders', [1, 2, 3, 4, 5]);
  const { topics } = await wire.request<MetadataResponse>(METADATA, 12, { topics: [{ name: 'orders' }] });
  await wire.request(FIND_COORDINATOR, 2, { key: 'jobs', keyType: 0 });
  consumer = new ShareConsumer(wire, 'jobs', MEMBER, topics[0]!.topicId);
});
after(async () => {
  wire.close();
  await server.stop();
});

const TOPIC_SETTING = 'errors.deadletterqueue.topic.name';
const chronik = (...args: string[]): Promise<Outcome> => runInProcess(args, { environment });
const json = <Result>(...args: string[]): Promise<Result> => jsonOf<Result>(args, { environment });

async function done(...args: string[]): Promise<Outcome> {
  const outcome = await chronik(...args);
  assert.equal(outcome.code, 0, outcome.stderr);
  return outcome;
}

async function heartbeat(memberEpoch: number): Promise<ShareGroupHeartbeatResponse> {
  const request = { groupId: 'jobs', memberId: MEMBER, memberEpoch, subscribedTopicNames: ['orders'] };
  const send = () => wire.request<ShareGroupHeartbeatResponse>(SHARE_GROUP_HEARTBEAT, 1, request);
  let response = await send();
  // The coordinator may still be reading its groups.
  while (PASSING.has(response.errorCode)) response = await send();
  assert.equal(response.errorCode, 0, response.errorMessage ?? '');
  return response;
}

interface ShareGroup {
  readonly state: string;
  readonly totalLag: number;
  readonly members: readonly { readonly member: string; readonly partitions: string }[];
  readonly offsets: readonly {
    readonly partition: number;
    readonly start: number | null;
    readonly lag: number | null;
  }[];
}

test('share groups are consumed, described, reset, redriven and deleted', async () => {
  let joined = await heartbeat(0);
  // A slow machine may need longer than a heartbeat waits.
  while (joined.assignment?.topicPartitions.length === 0) joined = await heartbeat(0);
  assert.deepEqual(joined.assignment?.topicPartitions[0]?.partitions, [0]);
  const fetched = await consumer.fetch({ maxWaitMs: 5_000 });
  assert.deepEqual([fetched.errorCode, fetched.records.length], [0, 5]);
  const types = [ACCEPT, ACCEPT, REJECT, RELEASE, RELEASE];
  assert.equal(await consumer.acknowledge([[0, 4, ...types]]), 0);

  const group = await json<ShareGroup>('share-group', 'describe', 'jobs');
  assert.deepEqual([group.state, group.members[0]?.partitions], ['STABLE', 'orders-0']);
  assert.ok(
    [2, 3].includes(group.offsets[0]!.start!),
    'the rejected record may still be on its way to the dead letters',
  );
  assert.match((await done('share-group', 'describe', 'jobs')).stdout, /orders +0 +[23] +[23]\n/);
  assert.deepEqual(await json('group', 'describe', 'jobs'), group, 'by either command');
  const listed = await json<readonly { readonly group: string; readonly type: string }[]>('share-group', 'list');
  assert.deepEqual(
    listed.map(({ group: name, type }) => [name, type]),
    [['jobs', 'share']],
  );

  const elsewhere = await chronik('group', 'reset-offsets', 'jobs', '--topic', 'orders', '--to-earliest');
  assert.match(elsewhere.stderr, /jobs is a share group: use chronik share-group reset/);
  const refused = await chronik('share-group', 'reset', 'jobs', '--topic', 'orders', '--to-earliest');
  assert.match(refused.stderr, /group jobs has members: stop its consumers first/);
  assert.equal((await chronik('share-group', 'delete', 'jobs')).code, 1);

  // A fetch with the last epoch closes the session of the consumer.
  consumer.epoch = -1;
  await consumer.fetch();
  await heartbeat(-1);
  const reset = await json<readonly { readonly before: number; readonly after: number }[]>(
    ...['share-group', 'reset', 'jobs', '--topic', 'orders', '--to-earliest'],
  );
  assert.equal(reset[0]?.after, 0);
  assert.equal((await json<ShareGroup>('share-group', 'describe', 'jobs')).offsets[0]?.start, 0);
  await heartbeat(0);
  consumer.epoch = 0;
  assert.equal((await consumer.fetch({ maxWaitMs: 5_000 })).records.length, 5, 'all records again');
  consumer.epoch = -1;
  await consumer.fetch();
  await heartbeat(-1);

  const found = await json<{ readonly found: number }>('share-group', 'redrive', 'jobs', '--dry-run');
  assert.equal(found.found, 1);
  assert.match((await done('share-group', 'redrive', 'jobs')).stderr, /sent 1 record back from dlq.orders/);
  assert.match((await done('share-group', 'redrive', 'jobs')).stderr, /sent 0 records/, 'each is sent back once');
  const topics = [{ name: 'orders', partitions: [{ partitionIndex: 0, timestamp: -1 }] }];
  const ends = await wire.request<ListOffsetsResponse>(LIST_OFFSETS, 4, { replicaId: -1, isolationLevel: 0, topics });
  assert.equal(ends.topics[0]?.partitions[0]?.offset, 6);

  await done('share-group', 'delete', 'jobs');
  assert.match((await chronik('share-group', 'describe', 'jobs')).stderr, /share group jobs does not exist/);
  assert.match((await chronik('share-group', 'delete', 'jobs')).stderr, /group jobs does not exist/);
});

test('a reset shifts a partition that was added while the group had no members from offset 0', async () => {
  await done('topic', 'create', 'grown', '--partitions', '1');
  await done('share-group', 'reset', 'idle', '--topic', 'grown', '--to-earliest');
  await done('topic', 'alter', 'grown', '--partitions', '2');
  const rows = await json<readonly { readonly before: number }[]>(
    ...['share-group', 'reset', 'idle', '--topic', 'grown', '--shift-by', '1'],
  );
  assert.deepEqual(
    rows.map(({ before }) => before),
    [0, 0],
  );
});
