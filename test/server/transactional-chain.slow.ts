import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import {
  ApiKey,
  buildBatch,
  type CreateTopicsResponse,
  errorInfo,
  type OffsetFetchResponse,
  type ProduceResponse,
} from '../../src/protocol/index.ts';
import { eventually } from '../support/patience.ts';
import { type RunningServer, startProcess, withFolder } from '../support/process.ts';
import { readCommitted, TransactionalClient } from '../support/transactional-client.ts';
import { WireClient } from '../support/wire-client.ts';

const GROUP = 'processor';
const INPUTS = 12;
const OUTPUT_PARTITIONS = 3;

/** What happens to one transaction of the chain. */
interface Plan {
  readonly committed: boolean;
  /** The server is killed after this request. */
  readonly killedAfter?: 'offset' | 'end';
}

/** Repeats a request as clients do, until the error does not ask for it. */
async function succeed(what: string, request: () => Promise<number>): Promise<void> {
  const error = await eventually(async () => {
    const found = errorInfo.get(await request())!;
    return found.retriable ? undefined : found;
  }, what);
  assert.equal(error.name, 'NONE', what);
}

async function withWire<Result>(port: number, work: (wire: WireClient) => Promise<Result>): Promise<Result> {
  const wire = await WireClient.connect(port);
  try {
    return await work(wire);
  } finally {
    wire.close();
  }
}

/** Writes records without a transaction. */
function write(port: number, topic: string, partition: number, values: readonly string[]): Promise<void> {
  const records = buildBatch(values.map((value) => ({ value: Buffer.from(value), timestamp: Date.now() })));
  const topicData = [{ name: topic, partitionData: [{ index: partition, records }] }];
  return withWire(port, (wire) =>
    succeed(`a write to ${topic}`, async () => {
      const request = { acks: -1, timeoutMs: 10_000, topicData };
      const { responses } = await wire.request<ProduceResponse>(ApiKey.Produce, 9, request);
      return responses[0]!.partitionResponses[0]!.errorCode;
    }),
  );
}

function createTopics(port: number): Promise<void> {
  const counts = { in: 1, out: OUTPUT_PARTITIONS };
  const topics = Object.entries(counts).map(([name, numPartitions]) => {
    return { name, numPartitions, replicationFactor: 1, assignments: [], configs: [] };
  });
  const request = { topics, timeoutMs: 10_000, validateOnly: false };
  return withWire(port, async (wire) => {
    const created = await wire.request<CreateTopicsResponse>(ApiKey.CreateTopics, 5, request);
    for (const { errorCode } of created.topics) assert.equal(errorCode, 0);
  });
}

/** The first input that is not processed, once no open transaction can change that. */
async function nextInput(port: number): Promise<number> {
  const request = { groupId: GROUP, topics: [{ name: 'in', partitionIndexes: [0] }], requireStable: true };
  let offset = -1;
  await withWire(port, (wire) =>
    succeed('a stable offset', async () => {
      const answer = await wire.request<OffsetFetchResponse>(ApiKey.OffsetFetch, 7, request);
      const [partition] = answer.topics[0]?.partitions ?? [];
      offset = partition?.committedOffset ?? -1;
      return answer.errorCode || partition!.errorCode;
    }),
  );
  return Math.max(0, offset);
}

/**
 * Processes the inputs two at a time: writes each to a partition of `out`, in the transaction that commits the offset.
 * Follows the plans, and then commits the rest.
 */
async function runChain(t: TestContext, folder: string, protocol: 1 | 2, plans: Plan[]): Promise<void> {
  let server: RunningServer = await startProcess(t, folder);
  await createTopics(server.port);
  const inputs = Array.from({ length: INPUTS }, (_, at) => `${at}`);
  await write(server.port, 'in', 0, inputs);
  let client = await TransactionalClient.start(server.port, 'app', protocol);
  await succeed('a group coordinator', () => client.findCoordinator(0, GROUP));
  for (;;) {
    const position = await nextInput(server.port);
    if (position >= INPUTS) break;
    const { committed, killedAfter } = plans.shift() ?? { committed: true };
    for (const at of [position, position + 1]) {
      const partition = at % OUTPUT_PARTITIONS;
      if (protocol === 1) await succeed('a new partition', () => client.addPartitions('out', [partition]));
      await succeed('an output', () => client.produce('out', partition, inputs[at]!));
    }
    await succeed('an offset', () => client.commitOffset(GROUP, 'in', position + 2));
    if (killedAfter !== 'offset') await succeed('an end', () => client.end(committed));
    if (killedAfter === undefined) continue;
    await server.end('SIGKILL');
    client.close();
    server = await startProcess(t, folder);
    client = await TransactionalClient.start(server.port, 'app', protocol);
  }
  client.close();
  for (let partition = 0; partition < OUTPUT_PARTITIONS; partition++) {
    const expected = [...inputs.filter((_, at) => at % OUTPUT_PARTITIONS === partition), 'the end'];
    await write(server.port, 'out', partition, ['the end']);
    assert.deepEqual(await readCommitted(server.port, 'out', partition, expected.length), expected);
  }
  await server.end('SIGTERM');
}

for (const protocol of [1, 2] as const) {
  test(`each input of a chain takes effect once, with aborts and crashes, in protocol ${protocol}`, async (t) => {
    await withFolder((folder) =>
      runChain(t, folder, protocol, [
        { committed: true },
        { committed: false },
        { committed: true, killedAfter: 'offset' },
        { committed: true, killedAfter: 'end' },
      ]),
    );
  });
}
