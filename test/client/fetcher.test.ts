import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Clock } from '../../src/base/index.ts';
import { Fetcher, type ReadNetwork, visibleRecords } from '../../src/client/index.ts';
import type { FetchRequest } from '../../src/protocol/generated/fetch.ts';
import { buildBatch, ErrorCode } from '../../src/protocol/index.ts';

const LIMITS = { maxBytes: 1_000 };
const NO_BYTES = Buffer.alloc(0);

/** One topic `t` with two partitions, whose leaders answer as a test says. Time passes only in timers and fetches. */
class Cluster {
  topicId = 'first';
  leaders = [1, 1];
  logStart = 0;
  localStart = 0;
  /** The offset of the record with the newest timestamp. */
  newest = -1;
  nowMs = 0;
  /** The node and the partitions of each Fetch. */
  readonly fetches: string[] = [];
  answer: (partition: number, node: number) => object = () => ({ records: batchAt(0) });

  readonly clock: Clock = {
    wallMs: () => this.nowMs,
    monotonicMs: () => this.nowMs,
    setTimer: (delayMs, callback) => {
      this.nowMs += delayMs;
      queueMicrotask(callback);
      return { cancel: () => {} };
    },
  };

  readonly network = {
    clock: this.clock,
    metadata: async () => ({
      brokers: [1, 2].map((nodeId) => ({ nodeId, host: 'node', port: nodeId })),
      topics: [
        {
          name: 't',
          topicId: this.topicId,
          errorCode: 0,
          partitions: this.leaders.map((leaderId, partitionIndex) => ({ partitionIndex, leaderId })),
        },
      ],
    }),
    broker: async ({ port }: { port: number }) => ({
      ask: async (api: { name: string }, request: never) =>
        api.name === 'Fetch' ? this.#fetch(port, request) : this.#listOffsets(request),
    }),
  } as unknown as ReadNetwork;

  fetcher(): Fetcher {
    return new Fetcher(this.network);
  }

  #fetch(node: number, { topics: [asked] }: FetchRequest) {
    this.nowMs += 500;
    this.fetches.push(`${node}: ${asked!.partitions.map(({ partition }) => partition)}`);
    const partitions = asked!.partitions.map(({ partition }) => ({
      partitionIndex: partition,
      errorCode: asked!.topicId === this.topicId ? 0 : ErrorCode.UNKNOWN_TOPIC_ID,
      logStartOffset: this.logStart,
      lastStableOffset: 10,
      highWatermark: 10,
      ...this.answer(partition, node),
    }));
    return { errorCode: 0, throttleTimeMs: 0, responses: [{ topic: '', topicId: asked!.topicId, partitions }] };
  }

  #listOffsets({ topics }: { topics: { partitions: { timestamp: number }[] }[] }) {
    const { timestamp } = topics[0]!.partitions[0]!;
    const offset = timestamp === -4 ? this.localStart : timestamp === -3 ? this.newest : this.logStart;
    return { topics: [{ partitions: [{ errorCode: 0, offset }] }] };
  }
}

const batchAt = (baseOffset: number): Buffer => buildBatch([{ value: Buffer.from('v') }], { baseOffset });
const at = (partition: number, offset = 0) => ({ topic: 't', partition, offset });

test('partitions of one leader share a request, and take turns at its front', async () => {
  const cluster = new Cluster();
  const fetcher = cluster.fetcher();
  for (let round = 0; round < 2; round++) assert.equal((await fetcher.poll([at(0), at(1)], LIMITS)).length, 2);
  assert.deepEqual(cluster.fetches, ['1: 0,1', '1: 1,0']);
});

test('a read follows its partition to another leader', async () => {
  const cluster = new Cluster();
  cluster.answer = (_, node) => {
    cluster.leaders = [2, 2];
    return node === 1 ? { errorCode: ErrorCode.NOT_LEADER_OR_FOLLOWER } : { records: batchAt(0) };
  };
  assert.equal((await cluster.fetcher().read(at(0), LIMITS)).nextOffset, 1);
  assert.deepEqual(cluster.fetches, ['1: 0', '2: 0']);
});

test('a partition without a leader does not delay the others, and fails at the timeout', async () => {
  const cluster = new Cluster();
  cluster.leaders = [-1, 1];
  const fetcher = cluster.fetcher();
  await assert.rejects(async () => {
    for (;;) assert.equal((await fetcher.poll([at(0), at(1)], LIMITS))[0]!.position.partition, 1);
  }, /t-0: the partition has no leader/);
  assert.equal(cluster.nowMs, 15_500);
});

test('a topic that was created again is an error for a position with the old id, and is reported to others', async () => {
  const cluster = new Cluster();
  const fetcher = cluster.fetcher();
  const { topicId } = await fetcher.read(at(0), LIMITS);
  cluster.topicId = 'second';
  await assert.rejects(fetcher.read({ ...at(0), topicId }, LIMITS), /deleted and created again \(UNKNOWN_TOPIC_ID\)/);
  assert.equal((await fetcher.read(at(0), LIMITS)).topicId, 'second');
});

test('deleted records are skipped, and an offset beyond the end is an error', async () => {
  const cluster = new Cluster();
  cluster.logStart = 4;
  cluster.answer = () => ({ errorCode: ErrorCode.OFFSET_OUT_OF_RANGE });
  assert.equal((await cluster.fetcher().read(at(0), LIMITS)).nextOffset, 4);
  await assert.rejects(cluster.fetcher().read(at(0, 11), LIMITS), /OFFSET_OUT_OF_RANGE/);
});

test('an empty response is a gap only if it repeats for records on the disk of the leader', async () => {
  const cluster = new Cluster();
  const nextOffset = async (emptyResponses: number): Promise<number> => {
    let left = emptyResponses;
    cluster.answer = () => ({ records: left-- > 0 ? NO_BYTES : batchAt(0) });
    return (await cluster.fetcher().read(at(0), LIMITS)).nextOffset;
  };
  assert.deepEqual([await nextOffset(1), await nextOffset(2)], [1, 10]);
  cluster.localStart = 5;
  assert.equal(await nextOffset(100), 1);
  await assert.rejects(nextOffset(200), /the object store does not return offset 0/);
});

test('empty responses are no gap if the leader lists a record in it', async () => {
  const cluster = new Cluster();
  cluster.answer = () => ({ records: NO_BYTES });
  cluster.newest = 9;
  await assert.rejects(cluster.fetcher().read(at(0), LIMITS), /from offset 0 on: the leader has one at offset 9/);
});

test('a read follows the preferred replica, and fails if that lags or refuses', async () => {
  const cluster = new Cluster();
  const readFrom = (follower: object) => {
    cluster.answer = (_, node) => (node === 1 ? { preferredReadReplica: 2 } : follower);
    return cluster.fetcher().read(at(0), LIMITS);
  };
  const { nextOffset, highWatermark } = await readFrom({ records: batchAt(0), highWatermark: 1 });
  assert.deepEqual([nextOffset, highWatermark, cluster.fetches], [1, 10, ['1: 0', '2: 0']]);
  await assert.rejects(readFrom({ lastStableOffset: 0 }), /sends readers to broker 2, which lacks them/);
  await assert.rejects(readFrom({ errorCode: ErrorCode.OFFSET_OUT_OF_RANGE }), /broker 2, which cannot be read/);
});

test('a partition for which a response had no room is not taken for a gap', async () => {
  const cluster = new Cluster();
  cluster.answer = (partition) => ({ records: partition === 0 ? batchAt(0) : NO_BYTES });
  const fetcher = cluster.fetcher();
  for (let round = 0; round < 3; round++) assert.equal((await fetcher.poll([at(0), at(1)], LIMITS)).length, 1);
});

test('a partial batch at the end of a response is read again', async () => {
  const cluster = new Cluster();
  cluster.answer = () => ({ records: Buffer.concat([batchAt(0), batchAt(1).subarray(0, -1)]) });
  const fetched = await cluster.fetcher().read(at(0), LIMITS);
  assert.deepEqual([[...visibleRecords(fetched)].flat().length, fetched.nextOffset], [1, 1]);
});
