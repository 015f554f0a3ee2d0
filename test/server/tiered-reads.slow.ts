import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { SeededRandom } from '../../sim/world/random.ts';
import { silentLogger, ZERO_UUID } from '../../src/base/index.ts';
import { visibleBatches } from '../../src/client/index.ts';
import { memoryStore, type ObjectStore } from '../../src/object-store/index.ts';
import {
  ApiKey,
  batchHeader,
  buildBatch,
  buildTransactionMarker,
  type FetchResponse,
  iterateBatches,
  readRecords,
} from '../../src/protocol/index.ts';
import type { GuardedProducer, Partition } from '../../src/replication/index.ts';
import type { Server } from '../../src/server/index.ts';
import { serverOptions } from '../../src/server/options.ts';
import { startServer } from '../../src/server/server.ts';
import { readBatches } from '../../src/web/scan/index.ts';
import { eventually } from '../support/patience.ts';
import { withFolder } from '../support/process.ts';
import { WireClient } from '../support/wire-client.ts';

const SETTINGS = {
  'remote.log.storage.system.enable': true,
  'remote.log.manager.task.interval.ms': 20,
  'log.retention.check.interval.ms': 50,
  'remote.fetch.max.wait.ms': 20,
};
const TIERED = {
  'remote.storage.enable': true,
  'segment.bytes': 1 << 20,
  'local.retention.bytes': 1,
  'file.delete.delay.ms': 0,
};
const TOPIC = 'orders';
const PRODUCERS = [11, 12, 13];
const VALUE_BYTES = 30_000;
const READ_COMMITTED = 1;

/** A store that needs a moment for each read, often more than a fetch waits. */
function slowStore(random: SeededRandom): ObjectStore {
  const store = memoryStore();
  const get = store.get.bind(store);
  store.get = async (...request) => {
    await sleep(random.below(40));
    return get(...request);
  };
  return store;
}

function start(folder: string, objectStore: ObjectStore): Promise<Server> {
  const onFatal = (error: Error): void => {
    queueMicrotask(() => {
      throw error;
    });
  };
  const options = serverOptions({ storage: { folder }, settings: SETTINGS });
  return startServer(options, { logger: silentLogger, objectStore, onFatal });
}

/** `producer`: of a transaction. */
async function append(partition: Partition, batch: Buffer, producer?: GuardedProducer): Promise<number> {
  const guard = producer && partition.guardTransaction(producer);
  const options = { acks: 1, timeoutMs: 60_000, apiVersion: 12, guard } as const;
  const isMarker = batchHeader.isControl(batch, 0);
  const appending = partition.append(batch, { ...options, origin: isMarker ? 'coordinator' : 'client' });
  guard?.release();
  const { errorCode, errorMessage, baseOffset } = await appending;
  assert.equal(errorCode, 0, errorMessage ?? '');
  return baseOffset;
}

/** Writes records inside and outside of transactions. Returns the offsets that read_committed consumers get. */
async function write(partition: Partition, random: SeededRandom, count: number): Promise<number[]> {
  const open = new Map<number, number[]>();
  const sequences = new Map<number, number>();
  const visible: number[] = [];
  const end = async (producerId: number, committed: boolean): Promise<void> => {
    const marker = { producerId, producerEpoch: 0, coordinatorEpoch: 0, committed, timestampMs: Date.now() };
    await append(partition, buildTransactionMarker(marker));
    if (committed) visible.push(...open.get(producerId)!);
    open.delete(producerId);
  };
  for (let at = 0; at < count; at++) {
    const producerId = PRODUCERS[random.below(PRODUCERS.length + 1)];
    const baseSequence = sequences.get(producerId ?? -1) ?? 0;
    const records = [{ value: Buffer.alloc(VALUE_BYTES, at), timestamp: Date.now() }];
    if (producerId === undefined) {
      visible.push(await append(partition, buildBatch(records)));
      continue;
    }
    const producer = { producerId, producerEpoch: 0, baseSequence };
    const batch = buildBatch(records, { ...producer, transactional: true });
    const offset = await append(partition, batch, { ...producer, transactionVersion: 1 });
    sequences.set(producerId, baseSequence + 1);
    open.set(producerId, [...(open.get(producerId) ?? []), offset]);
    if (random.below(8) === 0) await end(producerId, random.below(2) === 0);
  }
  for (const producerId of [...open.keys()]) await end(producerId, random.below(2) === 0);
  return visible.sort((a, b) => a - b);
}

function offsetsOf(batches: readonly Buffer[]): number[] {
  return batches.flatMap((bytes) =>
    [...iterateBatches(bytes)].flatMap((at) =>
      readRecords(bytes, at, { uncompressedBytesMax: 1e9 }).map(({ offset }) => offset),
    ),
  );
}

/** What a consumer gets that begins at `from`. */
async function consume({ kafka }: Server, from: number, to: number, bytesMax: number): Promise<number[]> {
  const client = await WireClient.connect(kafka.port);
  const found: number[] = [];
  for (let offset = from; offset < to;) {
    const partitions = [{ partition: 0, fetchOffset: offset, partitionMaxBytes: bytesMax }];
    const topics = [{ topic: TOPIC, topicId: ZERO_UUID, partitions }];
    const request = { maxWaitMs: 100, minBytes: 1, maxBytes: 50 << 20, isolationLevel: READ_COMMITTED, topics };
    const answer = await client.request<FetchResponse>(ApiKey.Fetch, 12, request);
    const { errorCode, records, abortedTransactions } = answer.responses[0]!.partitions[0]!;
    assert.equal(errorCode, 0);
    const bytes = records ?? Buffer.alloc(0);
    const aborted = abortedTransactions ?? [];
    const names = aborted.map(({ producerId, firstOffset }) => `${producerId} ${firstOffset}`);
    assert.equal(new Set(names).size, names.length, 'each aborted transaction is reported once');
    found.push(...offsetsOf(visibleBatches({ bytes, aborted, offset }, to)));
    for (const at of iterateBatches(bytes)) offset = Number(bytes.readBigInt64BE(at)) + bytes.readInt32BE(at + 23) + 1;
  }
  client.close();
  return found;
}

test('consumers and scans read a topic whose older records are in the store, with its transactions', async () => {
  const random = new SeededRandom(7);
  await withFolder(async (folder) => {
    const store = slowStore(random);
    let server = await start(folder, store);
    await server.createTopics([{ name: TOPIC, partitions: 1, configs: TIERED }]);
    let partition = server.partitions.get(TOPIC, 0)!;
    const visible = await write(partition, random, 300);
    await eventually(() => partition.status.localStartOffset > 200, 'the node has only the newest segments');
    const { logEndOffset } = partition.status;
    for (const restarts of [false, true]) {
      if (restarts) {
        await server.stop();
        server = await start(folder, store);
        partition = server.partitions.get(TOPIC, 0)!;
      }
      for (const from of [0, random.below(200), partition.status.localStartOffset - 3]) {
        const expected = visible.filter((offset) => offset >= from);
        assert.deepEqual(await consume(server, from, logEndOffset, random.between(1, 400_000)), expected);
      }
      const { port } = server.kafka;
      const source = { address: { host: '127.0.0.1', port }, dataDir: folder, nodeId: server.nodeId };
      const scanned: Buffer[] = [];
      for await (const batches of readBatches(source, { topic: TOPIC, partition: 0 }, 0, logEndOffset)) {
        scanned.push(Buffer.from(batches));
      }
      assert.deepEqual(offsetsOf(scanned), visible);
    }
    await server.stop();
  });
});
