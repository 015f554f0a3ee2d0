import assert from 'node:assert/strict';
import { afterEach, beforeEach, test } from 'node:test';
import { SimulatedDisk } from '../../sim/world/disk.ts';
import { SeededRandom } from '../../sim/world/random.ts';
import { SharedBuffer, silentLogger, systemClock, systemRandom } from '../../src/base/index.ts';
import { ServerConfig } from '../../src/config/index.ts';
import {
  DEFAULT_LOG_SETTINGS,
  type Disk,
  type LogId,
  type LogManager,
  memoryDisk,
  openLogManager,
} from '../../src/log/index.ts';
import type { UnifiedLog } from '../../src/log/unified-log.ts';
import { buildBatch, ErrorCode, iterateBatches, readRecords } from '../../src/protocol/index.ts';
import { PromisedAppend } from '../../src/replication/append/pending-append.ts';
import { type Acks, type AppendOptions, type Partition, ReplicaManager } from '../../src/replication/index.ts';

const id: LogId = { topic: 'orders', topicId: 'AAAAAAAAAAAAAAAAAAAAAQ', partition: 0 };
const settings = new ServerConfig().topicSettings(new Map());
const producer = { producerId: 7, producerEpoch: 0 };

let logs: LogManager;
let replicas: ReplicaManager;
let partition: Partition;

async function start(disk: Disk): Promise<void> {
  logs = await openLogManager({
    trustsOwnSettings: true,
    disk,
    walSlotBytes: 1 << 20,
    clock: systemClock,
    random: systemRandom,
    logger: silentLogger,
    defaultSettings: DEFAULT_LOG_SETTINGS,
    onFatal: (error) => assert.fail(error),
  });
  replicas = new ReplicaManager({ logs, nodeId: 1, clock: systemClock, logger: silentLogger });
  partition = await replicas.open(id, settings);
}

async function stop(): Promise<void> {
  replicas.close();
  await logs.close();
}

beforeEach(() => start(memoryDisk()));
afterEach(stop);

function asked(acks: Acks = -1): AppendOptions {
  return { acks, origin: 'client', timeoutMs: 5_000, apiVersion: 12 };
}

function batchOf(values: readonly string[], options: Parameters<typeof buildBatch>[1] = {}): Buffer {
  return buildBatch(
    values.map((value) => ({ value: Buffer.from(value), timestamp: Date.now() })),
    options,
  );
}

async function stored(): Promise<string[]> {
  const read = await partition.read(0, 1 << 20, true, false);
  const batches = Buffer.concat(read.buffers);
  const values = [...iterateBatches(batches)].flatMap((at) =>
    readRecords(batches, at, { uncompressedBytesMax: 1 << 20 }),
  );
  const texts = values.map(({ offset, value }) => `${offset} ${value}`);
  read.release();
  return texts;
}

test('appends get their offsets in the order of the calls, and are acknowledged when committed', async () => {
  const answers = [['a', 'b'], ['c'], ['d']].map((values) => partition.append(batchOf(values), asked()));
  assert.equal(partition.status.logEndOffset, 4);
  assert.equal(partition.status.highWatermark, 0);
  const results = await Promise.all(answers);
  assert.deepEqual(
    results.map(({ errorCode, baseOffset, lastOffset }) => [errorCode, baseOffset, lastOffset]),
    [
      [0, 0, 1],
      [0, 2, 2],
      [0, 3, 3],
    ],
  );
  assert.equal(partition.status.highWatermark, 4);
  assert.deepEqual(await stored(), ['0 a', '1 b', '2 c', '3 d']);
});

test('a single node serves a record as soon as it is acknowledged, with acks=1 and acks=all', async () => {
  for (let round = 0; round < 20; round++) {
    const { lastOffset } = await partition.append(batchOf(['a']), asked(round % 2 === 0 ? 1 : -1));
    assert.equal(partition.status.highWatermark, lastOffset + 1);
  }
});

test('a batch that an idempotent producer sends twice is stored once, even while the first one waits', async () => {
  const batch = batchOf(['a', 'b'], { ...producer, baseSequence: 0 });
  const both = [partition.append(Buffer.from(batch), asked()), partition.append(Buffer.from(batch), asked())];
  const results = await Promise.all(both);
  assert.deepEqual(
    results.map(({ errorCode, baseOffset, lastOffset }) => [errorCode, baseOffset, lastOffset]),
    [
      [0, 0, 1],
      [0, 0, 1],
    ],
  );
  const later = await partition.append(Buffer.from(batch), asked(1));
  assert.equal(later.baseOffset, 0);
  assert.deepEqual(await stored(), ['0 a', '1 b']);
  const gap = await partition.append(batchOf(['x'], { ...producer, baseSequence: 5 }), asked());
  assert.equal(gap.errorCode, ErrorCode.OUT_OF_ORDER_SEQUENCE_NUMBER);
});

test('a caller can reuse the memory of a batch once the append is answered', async () => {
  const batch = batchOf(['x'.repeat(100_000)]);
  await partition.append(batch, asked());
  batch.fill(0xff);
  assert.deepEqual(await stored(), [`0 ${'x'.repeat(100_000)}`]);
});

test('a batch stays in the shared buffer of its request, and is copied if it lies elsewhere', async () => {
  const submit = (batch: Buffer, memory: SharedBuffer) => {
    const pending = new PromisedAppend();
    partition.submit(batch, asked(), pending, memory);
    memory.release();
    return pending.result;
  };
  const batch = batchOf(['x'.repeat(10_000)]);
  await submit(batch, new SharedBuffer(batch, { release: () => assert.fail('the log still has the batch') }));
  const read = await partition.read(0, 1 << 20, true, false);
  assert.equal(read.buffers[0]!.buffer, batch.buffer);
  assert.equal(read.buffers[0]!.byteOffset, batch.byteOffset);
  read.release();

  const other = batchOf(['y']);
  let givenBack = 0;
  await submit(other, new SharedBuffer(Buffer.alloc(100), { release: () => givenBack++ }));
  other.fill(0);
  assert.deepEqual(await stored(), [`0 ${'x'.repeat(10_000)}`, '1 y']);
  assert.equal(givenBack, 1);
});

test('listeners are called once for several records that are committed together', async () => {
  // The entries that the leader started with are committed after this.
  await partition.append(batchOf(['first']), asked());
  let woken = 0;
  const stop = partition.onAdvance(() => woken++);
  await Promise.all([partition.append(batchOf(['a']), asked()), partition.append(batchOf(['b']), asked())]);
  await Promise.resolve();
  assert.equal(woken, 1);
  stop();
  await partition.append(batchOf(['c']), asked());
  assert.equal(woken, 1);
});

test('a deleted partition refuses new records and fails waiting producers', async () => {
  const waiting = partition.append(batchOf(['a']), asked());
  const deleted = replicas.delete(id);
  const codes = [(await waiting).errorCode, (await partition.append(batchOf(['b']), asked())).errorCode];
  assert.deepEqual(codes, [ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION]);
  await deleted;
  assert.equal(replicas.get('orders', 0), undefined);
});

test('only recent records of other than internal topics count as writes of clients', async (t) => {
  replicas.close();
  const isInternal = (topic: string): boolean => topic === '__internal';
  replicas = new ReplicaManager({ logs, nodeId: 1, clock: systemClock, logger: silentLogger, isInternal });
  const internal = await replicas.open({ ...id, topic: '__internal', topicId: 'AAAAAAAAAAAAAAAAAAAAAg' }, settings);
  const orders = await replicas.open(id, settings);
  let nowMs = Date.now();
  t.mock.method(systemClock, 'wallMs', () => nowMs);
  await internal.append(batchOf(['a']), asked());
  assert.equal(replicas.hasClientWrites(), false);
  await orders.append(batchOf(['b']), asked());
  assert.equal(replicas.hasClientWrites(), true);
  nowMs += 1_000;
  assert.equal(replicas.hasClientWrites(), false);
});

test('a damaged entry of the write-ahead log takes the only replica offline', async () => {
  await stop();
  const disk = new SimulatedDisk({ random: new SeededRandom(1) });
  await start(disk.mount());
  const other = await replicas.open({ ...id, partition: 1 }, settings);
  for (let count = 0; count < 25; count++) await other.append(batchOf(['x'.repeat(50_000)]), asked());
  await partition.append(batchOf(['damaged']), asked());
  // With the first entries behind the last one, the replay ends before it knows them to be committed.
  const log = (await logs.open(id, settings)) as UnifiedLog;
  log.entryLog.carryForward();
  await log.resume();
  await (await logs.open({ ...id, partition: 1 }, settings)).closeSegment();
  await logs.checkpoint();
  const restore = disk.snapshot();
  await stop();
  restore();
  const path = disk.paths().find((each) => disk.contents(each).includes('damaged'))!;
  disk.rot(path, disk.contents(path).lastIndexOf('damaged'));
  await start(disk.mount());
  assert.match(partition.status.failure!.message, /orders-0: entry \d+ is damaged in wal/);
});
