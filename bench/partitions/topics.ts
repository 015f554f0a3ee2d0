import { ApiKey, buildBatch, ErrorCode } from '../../src/protocol/index.ts';
import { describe } from '../../test/support/system/describe.ts';
import { pause } from '../../test/support/system/expect.ts';
import { WireClient } from '../../test/support/wire-client.ts';
import { createTopics } from '../sizes/requests.ts';

const PARTITIONS_PER_TOPIC = 1_000;
/** Size of a Produce request at most, unless a single batch is larger. */
const REQUEST_BYTES = 4 << 20;
const RETRY_MS = 50;
const PATIENCE_MS = 120_000;
const value = Buffer.alloc(1_000, 'v');

interface Place {
  readonly topic: string;
  readonly partition: number;
}

/** Topics with a given number of partitions together, used as a client would: through their leaders. */
export class Topics {
  readonly #places: readonly Place[];
  readonly #perTopic: number;

  constructor(partitions: number) {
    const perTopic = Math.min(partitions, PARTITIONS_PER_TOPIC);
    this.#perTopic = perTopic;
    this.#places = Array.from({ length: partitions }, (_, index) => ({
      topic: `many-${Math.floor(index / perTopic)}`,
      partition: index % perTopic,
    }));
  }

  /** Creates one topic after the other. Returns the longest time until all partitions of one had accepted a record. */
  async create(port: number, replicationFactor: number): Promise<number> {
    const client = await WireClient.connect(port);
    let longestMs = 0;
    for (const [name, places] of Map.groupBy(this.#places, ({ topic }) => topic)) {
      const began = performance.now();
      await createTopics(client, [{ name, partitions: this.#perTopic, replicationFactor }]);
      await write(port, places, 1);
      longestMs = Math.max(longestMs, performance.now() - began);
    }
    client.close();
    return longestMs;
  }

  /** Resolves when every partition has acknowledged a batch of this many records of 1 KB. */
  write(port: number, records: number): Promise<void> {
    return write(port, this.#places, records);
  }

  /** Resolves when the node on `port` names a leader other than `gone` for every partition. */
  async untilLed(port: number, gone: number): Promise<void> {
    await retry('new leaders', async () => {
      const topics = (await describe('127.0.0.1', port, PATIENCE_MS))?.topics;
      return this.#places.every(({ topic, partition }) => {
        const leader = topics?.get(topic)?.[partition]?.leader ?? -1;
        return leader >= 0 && leader !== gone;
      });
    });
  }
}

async function retry(what: string, attempt: () => Promise<boolean>): Promise<void> {
  const deadline = performance.now() + PATIENCE_MS;
  while (!(await attempt())) {
    if (performance.now() > deadline) throw new Error(`${what}: not within ${PATIENCE_MS / 1000} s`);
    await pause(RETRY_MS);
  }
}

async function write(port: number, places: readonly Place[], records: number): Promise<void> {
  const timestamp = Date.now();
  const batch = buildBatch(Array.from({ length: records }, () => ({ value, timestamp })));
  let left = places;
  await retry('a record in every partition', async () => {
    const description = await describe('127.0.0.1', port, PATIENCE_MS);
    const byPort = Map.groupBy(left, ({ topic, partition }) => {
      const leader = description?.topics.get(topic)?.[partition]?.leader;
      return description?.brokers.find(({ id }) => id === leader)?.port;
    });
    const refused = [...byPort].map(([leader, led]) => (leader === undefined ? led : send(leader, led, batch)));
    left = (await Promise.all(refused)).flat();
    return left.length === 0;
  });
}

/** Returns the partitions that did not acknowledge the batch. */
async function send(port: number, places: readonly Place[], batch: Buffer): Promise<readonly Place[]> {
  type Answer = { responses: { name: string; partitionResponses: { index: number; errorCode: number }[] }[] };
  const client = await WireClient.connect(port);
  const perRequest = Math.max(1, Math.min(PARTITIONS_PER_TOPIC, Math.floor(REQUEST_BYTES / batch.length)));
  const refused: Place[] = [];
  for (let from = 0; from < places.length; from += perRequest) {
    if (client.closed) return [...refused, ...places.slice(from)];
    const topics = Map.groupBy(places.slice(from, from + perRequest), ({ topic }) => topic);
    const topicData = [...topics].map(([name, each]) => ({
      name,
      partitionData: each.map(({ partition }) => ({ index: partition, records: batch })),
    }));
    const answer = await client.request<Answer>(ApiKey.Produce, 9, { acks: -1, timeoutMs: PATIENCE_MS, topicData });
    for (const { name, partitionResponses } of answer.responses) {
      for (const { index, errorCode } of partitionResponses) {
        if (errorCode !== ErrorCode.NONE) refused.push({ topic: name, partition: index });
      }
    }
  }
  client.close();
  return refused;
}
