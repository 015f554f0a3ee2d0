import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { ErrorCode, type StreamsGroupHeartbeatResponse } from '../../../src/protocol/index.ts';
import { Chronik } from '../../../src/server/index.ts';
import { APP, COUNTING } from '../../coordinator/support/streams-client.ts';
import { jsonOf, type Outcome, runInProcess } from '../../support/run-command.ts';
import { WireClient } from '../../support/wire-client.ts';

const FIND_COORDINATOR = 10;
const STREAMS_GROUP_HEARTBEAT = 88;
const PASSING: ReadonlySet<number> = new Set([ErrorCode.NOT_COORDINATOR, ErrorCode.COORDINATOR_LOAD_IN_PROGRESS]);

let server: Chronik;
let environment: Record<string, string>;
let wire: WireClient;
before(async () => {
  server = await Chronik.start({ settings: { 'group.streams.initial.rebalance.delay.ms': '0' } });
  environment = { CHRONIK_BOOTSTRAP_SERVERS: server.bootstrapServers };
  wire = await WireClient.connect(Number(server.bootstrapServers.split(':').at(-1)));
});
after(async () => {
  wire.close();
  await server.stop();
});

const chronik = (...args: string[]): Promise<Outcome> => runInProcess(args, { environment });

async function join(): Promise<StreamsGroupHeartbeatResponse> {
  const none = { activeTasks: [], standbyTasks: [], warmupTasks: [] };
  const request = {
    groupId: APP,
    memberId: 'a',
    memberEpoch: 0,
    endpointInformationEpoch: -1,
    processId: 'p',
    ...none,
  };
  for (;;) {
    const response = await wire.request<StreamsGroupHeartbeatResponse>(STREAMS_GROUP_HEARTBEAT, 1, {
      ...request,
      rebalanceTimeoutMs: 60_000,
      topology: COUNTING,
      clientTags: [],
    });
    if (!PASSING.has(response.errorCode)) return response;
  }
}

test('group describe shows the input partitions of the tasks of a Kafka Streams client', async () => {
  await chronik('topic', 'create', 'in', '--partitions', '2');
  await wire.request(FIND_COORDINATOR, 2, { key: APP, keyType: 0 });
  assert.equal((await join()).errorCode, ErrorCode.NONE);
  const group = await jsonOf<{
    readonly state: string;
    readonly type: string;
    readonly members: readonly { readonly partitions: string }[];
  }>(['group', 'describe', APP], { environment });
  assert.deepEqual([group.state, group.type], ['STABLE', 'streams']);
  assert.equal(group.members[0]!.partitions, 'in-0 in-1 app-by-key-repartition-0 app-by-key-repartition-1');
  assert.match((await chronik('group', 'list')).stdout, /app .*streams/);
});
