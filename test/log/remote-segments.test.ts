import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { SimulatedDisk } from '../../sim/world/disk.ts';
import { SeededRandom } from '../../sim/world/random.ts';
import {
  type AbortedTransaction,
  DEFAULT_LOG_SETTINGS,
  encodeRemoteHead,
  LogError,
  type LogManager,
  type LogRead,
  type LogReadRequest,
  memoryDisk,
  type RemoteHead,
  type RemoteSegments,
  type TimestampOffset,
} from '../../src/log/index.ts';
import type { UnifiedLog } from '../../src/log/unified-log.ts';
import { batchHeader } from '../../src/protocol/index.ts';
import { EntryKind } from '../../src/raft/index.ts';
import { batch, marker } from './batches.ts';
import { ID, openOn, readAll, SMALL, Writer } from './opened.ts';

const SETTINGS = {
  segmentBytesMax: 5_000,
  fileDeleteDelayMs: 0,
  retentionMs: -1,
  remoteEnabled: true,
  localRetentionMs: -1,
  localRetentionBytes: -1,
};
const isOutOfRange = { name: 'LogError', reason: 'offset-out-of-range' };

/** An object store with copies of batches that have one record each. */
class CopiedBatches implements RemoteSegments {
  reads = 0;
  batches: readonly Buffer[] = [];
  aborted: readonly AbortedTransaction[] = [];

  prepare(): undefined {}

  async read({ offset, endOffset }: LogReadRequest): Promise<LogRead> {
    this.reads++;
    const buffers = this.batches.slice(offset, Math.min(endOffset, offset + 3));
    const sizeBytes = buffers.reduce((sum, { length }) => sum + length, 0);
    return { buffers, sizeBytes, nextOffset: offset + buffers.length, release: () => undefined };
  }

  async offsetForTimestamp(timestamp: number, from: number, to: number): Promise<TimestampOffset | undefined> {
    return this.#records(from, to).find((record) => record.timestamp >= timestamp);
  }

  async maxTimestamp(from: number, to: number, least: number): Promise<TimestampOffset | undefined> {
    const records = this.#records(from, to);
    const latest = Math.max(...records.map(({ timestamp }) => timestamp));
    return latest < least ? undefined : records.find(({ timestamp }) => timestamp === latest);
  }

  async abortedTransactions(from: number, to: number): Promise<readonly AbortedTransaction[]> {
    return this.aborted.filter(({ firstOffset }) => firstOffset >= from && firstOffset < to);
  }

  #records(from: number, to: number): TimestampOffset[] {
    return this.batches.slice(from, to).map((data, at) => ({
      offset: from + at,
      timestamp: batchHeader.maxTimestamp(data, 0),
      leaderEpoch: batchHeader.partitionLeaderEpoch(data, 0),
    }));
  }
}

/** Says in the log what the store has. */
function appendHead({ log }: Writer, head: Partial<RemoteHead>, term = Math.max(1, log.lastTerm)): Promise<void> {
  const data = encodeRemoteHead({ startOffset: 0, endOffset: 0, sizeBytes: 1, manifest: 'm', epochs: [], ...head });
  const index = log.lastIndex + 1;
  log.append([{ index, term, kind: EntryKind.Remote, data }]);
  return log.resume();
}

/** Copies the closed segments to the store. Returns the end of the copies. */
async function copy(writer: Writer, store: CopiedBatches): Promise<number> {
  const { log } = writer;
  const { segments, release } = await log.copySegments(store.batches.length);
  const copied: Buffer[] = [];
  for (const segment of segments) {
    const chunk = await segment.read(0);
    const bytes = Buffer.from(chunk.bytes);
    chunk.release();
    assert.equal(bytes.length, segment.sizeBytes, 'segments of these tests take one read');
    for (let at = 0; at < bytes.length; at += batchHeader.sizeBytes(bytes, at)) {
      copied.push(bytes.subarray(at, at + batchHeader.sizeBytes(bytes, at)));
    }
    const aborted = segment.abortedTransactions.map(({ producerId, firstOffset }) => ({
      producerId: Number(producerId),
      firstOffset,
    }));
    store.aborted = [...store.aborted, ...aborted];
  }
  release();
  store.batches = [...store.batches, ...copied];
  const endOffset = store.batches.length;
  await appendHead(writer, { endOffset, epochs: log.epochsIn(0, endOffset) });
  return endOffset;
}

/** A log of 60 records, in epoch 1 and from offset 20 on in epoch 2. Timestamps increase, but for a latest one at 5. */
async function filled(manager: LogManager): Promise<Writer> {
  const writer = await Writer.open(manager, ID, SETTINGS);
  for (let offset = 0; offset < 60; offset++) {
    const timestamp = offset === 5 ? 9_000 : 1_000 + offset;
    await writer.append({ term: offset < 20 ? 1 : 2, values: ['x'.repeat(900)], timestamps: [timestamp] });
  }
  return writer;
}

/** Removes all but the newest copied segments from the node. */
async function retain(manager: LogManager, { log }: Writer): Promise<void> {
  log.updateSettings({ ...DEFAULT_LOG_SETTINGS, ...SETTINGS, localRetentionBytes: 10_000 });
  await manager.runPeriodicTasks();
}

async function opened(disk = memoryDisk()) {
  const store = new CopiedBatches();
  const manager = await openOn(disk, { ...SMALL, openRemote: () => store });
  return { store, manager };
}

describe('a log with copies in an object store', () => {
  it('gives a copy its aborted transactions, also if retention passes them while the copy is prepared', async (t) => {
    const { manager } = await opened();
    const writer = await Writer.open(manager, ID, SETTINGS);
    const log = writer.log as UnifiedLog;
    const producer = { producerId: 7, producerEpoch: 0 };
    await writer.append();
    await writer.append({ ...producer, baseSequence: 0, attributes: 0x10 });
    await writer.appendBatch(marker({ ...producer, baseOffset: 2 }, false));
    await log.closeSegment();
    const placeOf = log.access.placeOf.bind(log.access);
    t.mock.method(log.access, 'placeOf', (...args: Parameters<typeof placeOf>) =>
      placeOf(...args).finally(() => log.expireBefore(3)),
    );
    const { segments, release } = await log.copySegments(1);
    release();
    assert.equal(log.localStartOffset, 3);
    assert.deepEqual(
      segments.map(({ baseOffset, abortedTransactions }) => [baseOffset, abortedTransactions.length]),
      [[1, 1]],
    );
    await manager.close();
  });

  it('still serves what retention has removed from the node', async () => {
    const { store, manager } = await opened();
    const writer = await filled(manager);
    const { log } = writer;
    const batches = await readAll(log);
    await retain(manager, writer);
    assert.equal(log.localStartOffset, 0, 'nothing is removed before it was copied');
    const endOffset = await copy(writer, store);
    await retain(manager, writer);
    assert.ok(log.localStartOffset >= 40 && log.localStartOffset <= endOffset, `begins at ${log.localStartOffset}`);
    assert.equal(log.logStartOffset, 0);
    assert.deepEqual(await readAll(log), batches);
    assert.equal(store.reads, Math.ceil(log.localStartOffset / 3), 'local records are read locally');
    await manager.close();
  });

  it('drops the copied segments when disk space is short, and keeps all others', async () => {
    const disk = new SimulatedDisk({ random: new SeededRandom(1) });
    const store = new CopiedBatches();
    const manager = await openOn(disk.mount(), { ...SMALL, openRemote: () => store, reserveBytes: () => 1 << 20 });
    const writer = await filled(manager);
    const batches = await readAll(writer.log);
    const endOffset = await copy(writer, store);
    disk.capacityBytes = disk.usedBytes + (3 << 19);
    await manager.space.measure();
    await manager.runPeriodicTasks();
    assert.equal(writer.log.localStartOffset, endOffset);
    assert.ok(!disk.paths().some((path) => path.endsWith('.deleted')), 'the files are removed at once');
    assert.deepEqual(await readAll(writer.log), batches);
    await manager.close();
  });

  it('replaces a damaged or unreadable segment by its copy, and stays in service', async () => {
    const disk = new SimulatedDisk({ random: new SeededRandom(1) });
    const { store, manager } = await opened(disk.mount());
    const writer = await filled(manager);
    const { log } = writer;
    const batches = await readAll(log);
    await copy(writer, store);
    const paths = disk.paths().filter((path) => path.endsWith('.log'));
    disk.rot(paths[1]!, 700, 1);
    disk.lose(paths[3]!, 10);
    const dueBeforeMs = Date.now() + 60_000;
    for (const count of [1, 2]) {
      await assert.rejects(
        async () => {
          while ((await log.verifySome(1 << 20, dueBeforeMs)) > 0);
        },
        { reason: 'busy' },
      );
      await log.resume();
      assert.equal(manager.damage.foundCount, count);
    }
    assert.deepEqual(await readAll(log), batches);
    assert.deepEqual(
      manager.damage.list().map(({ state }) => state),
      ['repaired'],
    );
    await manager.close();
  });

  it('repairs a compacted log from the store, and skips nothing while that does not answer', async () => {
    const disk = new SimulatedDisk({ random: new SeededRandom(1) });
    const { store, manager } = await opened(disk.mount());
    const writer = await filled(manager);
    const { log } = writer;
    const batches = await readAll(log);
    await copy(writer, store);
    (log as UnifiedLog).entryLog.tail.evict(log.lastIndex - 1);
    log.updateSettings({ ...(log as UnifiedLog).segments.settings, cleanupCompact: true });
    disk.rot(disk.paths().filter((path) => path.endsWith('.log'))[1]!, 700, 1);
    const read = store.read;
    store.read = () => Promise.reject(new LogError('busy', 'the store is down'));
    await assert.rejects(
      log.damage.skip(() => assert.fail()),
      /the store is down/,
    );
    assert.equal(await log.damage.repair([]), false);
    store.read = read;
    assert.equal(await log.damage.repair([]), true);
    assert.deepEqual([await readAll(log), log.localStartOffset], [batches, 0]);
    await manager.close();
  });

  it('begins where the copies begin, on all replicas', async () => {
    const { store, manager } = await opened();
    const writer = await filled(manager);
    const { log } = writer;
    const endOffset = await copy(writer, store);
    await appendHead(writer, { startOffset: 20, endOffset });
    assert.equal(log.logStartOffset, 20);
    await manager.runPeriodicTasks();
    assert.ok(log.localStartOffset > 10 && log.localStartOffset <= 20, `${log.localStartOffset}`);
    await retain(manager, writer);
    assert.equal(log.logStartOffset, 20);
    assert.throws(() => log.read({ offset: 19, endOffset: 60, bytesMax: 1, atLeastOneBatch: true }), isOutOfRange);
    await manager.close();
  });

  it('finds timestamps and the ends of epochs there', async () => {
    const { store, manager } = await opened();
    const writer = await filled(manager);
    const { log } = writer;
    const lookUps = async () => [
      await log.offsetForTimestamp(1_002, 60),
      await log.offsetForTimestamp(1_055, 60),
      await log.offsetForTimestamp(1_002, 2),
      await log.maxTimestamp(60),
      await log.maxTimestamp(4),
      log.endOffsetForEpoch(1).endOffset,
      log.endOffsetForEpoch(2).endOffset,
      log.endOffsetForEpoch(3).endOffset,
    ];
    const expected = await lookUps();
    await copy(writer, store);
    await retain(manager, writer);
    assert.ok(log.localStartOffset >= 40);
    assert.deepEqual(await lookUps(), expected);
    await manager.close();
  });

  it('does not end an epoch at the end of the copies when later records of it were deleted', async () => {
    const { manager } = await opened();
    const writer = await filled(manager);
    const { log } = writer;
    await appendHead(writer, { endOffset: 5, epochs: log.epochsIn(0, 5) });
    await log.deleteRecordsBefore(50);
    await manager.runPeriodicTasks();
    assert.deepEqual(log.endOffsetForEpoch(1), { leaderEpoch: 1, endOffset: 20 });
    await manager.close();
  });

  it('answers with no older epoch for one whose records were deleted before their upload', async () => {
    const { manager } = await opened();
    const writer = await Writer.open(manager, ID, SETTINGS);
    const { log } = writer;
    for (const term of [1, 2, 3]) {
      for (let count = 0; count < 30; count++) {
        await writer.appendBatch(batch({ term, baseOffset: log.logEndOffset, values: ['y'.repeat(900)] }), term);
      }
    }
    await appendHead(writer, { endOffset: 5, epochs: log.epochsIn(0, 5) }, 3);
    await log.deleteRecordsBefore(85);
    await manager.runPeriodicTasks();
    assert.equal(log.endOffsetForEpoch(2).leaderEpoch, -1);
    await manager.close();
  });

  it('reports aborted transactions of both, each once', async () => {
    const { store, manager } = await opened();
    const writer = await Writer.open(manager, ID, SETTINGS);
    const { log } = writer;
    for (let offset = 0; offset < 60; offset += 2) {
      const producer = { producerId: 7, producerEpoch: 0, baseOffset: offset };
      const values = ['x'.repeat(900)];
      await writer.appendBatch(batch({ ...producer, baseSequence: offset / 2, attributes: 0x10, values }));
      await writer.appendBatch(marker({ ...producer, baseOffset: offset + 1 }, false));
    }
    const aborted = await log.abortedTransactions(0, 60);
    assert.equal(aborted.length, 30);
    await copy(writer, store);
    await retain(manager, writer);
    assert.ok(log.localStartOffset > 0);
    assert.deepEqual(await log.abortedTransactions(0, 60), aborted);
    await manager.close();
  });

  it('keeps heads and deletions over restarts', async () => {
    const disk = new SimulatedDisk({ random: new SeededRandom(3) });
    const store = new CopiedBatches();
    const options = { ...SMALL, openRemote: () => store };
    let manager = await openOn(disk.mount(), options);
    const writer = await filled(manager);
    await copy(writer, store);
    await retain(manager, writer);
    await writer.log.deleteRecordsBefore(10);
    for (const end of ['crash', 'close', 'crash']) {
      if (end === 'crash') disk.crash();
      else await manager.close();
      manager = await openOn(disk.mount(), options);
      const { log } = await Writer.open(manager, ID, SETTINGS);
      assert.equal(log.logStartOffset, 10, `after a ${end}`);
      assert.throws(() => log.read({ offset: 9, endOffset: 60, bytesMax: 1, atLeastOneBatch: true }), isOutOfRange);
      assert.equal((await log.offsetForTimestamp(0, 60))?.offset, 10);
      assert.equal((await readAll(log)).length, 50);
    }
    await manager.close();
  });

  it('knows after a crash that the store has what left the node, before anything is committed again', async () => {
    const disk = new SimulatedDisk({ random: new SeededRandom(8) });
    const store = new CopiedBatches();
    const options = { ...SMALL, openRemote: () => store };
    let manager = await openOn(disk.mount(), options);
    const writer = await filled(manager);
    await copy(writer, store);
    await retain(manager, writer);
    disk.crash();
    manager = await openOn(disk.mount(), options);
    const log = await manager.open(ID, { ...DEFAULT_LOG_SETTINGS, ...SETTINGS });
    assert.ok(log.localStartOffset > 0);
    assert.equal(log.logStartOffset, 0);
    await manager.close();
  });

  it('names the missing setting if the node has no object store', async () => {
    const disk = new SimulatedDisk({ random: new SeededRandom(4) });
    const store = new CopiedBatches();
    let manager = await openOn(disk.mount(), { ...SMALL, openRemote: () => store });
    const writer = await filled(manager);
    await copy(writer, store);
    await retain(manager, writer);
    await manager.close();
    manager = await openOn(disk.mount(), SMALL);
    const { log } = await Writer.open(manager, ID, SETTINGS);
    assert.equal(log.logStartOffset, 0);
    const request = { offset: 0, endOffset: 60, bytesMax: 1, atLeastOneBatch: true };
    assert.throws(() => log.read(request), /orders-0: records before offset \d+ are in an object store/);
    await manager.close();
  });

  it('sends other nodes only what the store does not have', async () => {
    const { store, manager } = await opened();
    const writer = await filled(manager);
    const batches = await readAll(writer.log);
    const endOffset = await copy(writer, store);
    const snapshot = await writer.log.exportSnapshot();
    const other = await openOn(memoryDisk(), { ...SMALL, openRemote: () => store });
    const { log } = await Writer.open(other, ID, SETTINGS);
    const install = await log.installSnapshot(snapshot.manifest);
    for (const [at, { sizeBytes }] of install.segments.entries()) {
      if (sizeBytes > 0) await install.write(at, 0, await snapshot.read(at, 0, sizeBytes));
    }
    await install.finish();
    snapshot.release();
    assert.equal(log.localStartOffset, endOffset);
    assert.deepEqual(await readAll(log), batches.slice(0, log.highWatermark));
    await other.close();
    await manager.close();
  });

  it('continues another log at its end', async () => {
    const disk = new SimulatedDisk({ random: new SeededRandom(5) });
    const store = new CopiedBatches();
    const options = { ...SMALL, openRemote: () => store };
    const first = await openOn(memoryDisk(), options);
    const old = await filled(first);
    const endOffset = await copy(old, store);
    const batches = (await readAll(old.log)).slice(0, endOffset);
    await first.close();

    let manager = await openOn(disk.mount(), options);
    let writer = await Writer.open(manager, ID, SETTINGS);
    await appendHead(writer, { endOffset, epochs: old.log.epochsIn(0, endOffset), beginAt: endOffset }, 3);
    for (const end of ['crash', 'close', 'crash', 'close']) {
      const { log } = writer;
      assert.equal(log.logStartOffset, 0);
      assert.equal(log.localStartOffset, endOffset);
      assert.equal(log.logEndOffset, batches.length);
      for (let count = 0; count < 12; count++) {
        const data = batch({ term: 3, baseOffset: log.logEndOffset, values: ['y'.repeat(900)] });
        await writer.appendBatch(data, 3);
        batches.push(data);
      }
      assert.deepEqual(await readAll(log), batches);
      assert.equal(log.endOffsetForEpoch(1).endOffset, 20);
      assert.equal(log.endOffsetForEpoch(2).endOffset, endOffset);
      if (end === 'crash') disk.crash();
      else await manager.close();
      manager = await openOn(disk.mount(), options);
      writer = await Writer.open(manager, ID, SETTINGS);
      assert.deepEqual(await readAll(writer.log), batches, `after a ${end}`);
    }
    await manager.close();
  });

  it('skips offsets that were lost between another log and its own', async () => {
    const store = new CopiedBatches();
    const disk = new SimulatedDisk({ random: new SeededRandom(7) });
    const options = { ...SMALL, openRemote: () => store };
    store.batches = Array.from({ length: 5 }, (_, baseOffset) => batch({ baseOffset }));
    let manager = await openOn(disk.mount(), options);
    const writer = await Writer.open(manager, ID, SETTINGS);
    await appendHead(writer, { endOffset: 5, beginAt: 9 }, 2);
    const added = batch({ term: 2, baseOffset: 9 });
    await writer.appendBatch(added, 2);
    await appendHead(writer, { startOffset: 1, endOffset: 5 });
    for (const end of ['none', 'crash', 'close']) {
      if (end === 'crash') disk.crash();
      if (end === 'close') await manager.close();
      if (end !== 'none') manager = await openOn(disk.mount(), options);
      const { log } = end === 'none' ? writer : await Writer.open(manager, ID, SETTINGS);
      assert.equal(log.logStartOffset, 1);
      assert.deepEqual(await readAll(log), [...store.batches.slice(1), added], `after ${end}`);
      assert.deepEqual(await readAll(log, 7), [added]);
    }
    await manager.close();
  });

  it('stores batches with missing offsets between them', async () => {
    const disk = new SimulatedDisk({ random: new SeededRandom(6) });
    let manager = await openOn(disk.mount(), SMALL);
    const writer = await Writer.open(manager, ID, SETTINGS);
    const batches: Buffer[] = [];
    for (let offset = 3; offset < 200; offset += 7) {
      const data = batch({ baseOffset: offset, values: ['z'.repeat(900)] });
      await writer.appendBatch(data);
      batches.push(data);
    }
    assert.deepEqual(await readAll(writer.log, 0), batches);
    await manager.close();
    manager = await openOn(disk.mount(), SMALL);
    const reopened = await Writer.open(manager, ID, SETTINGS);
    assert.deepEqual(await readAll(reopened.log, 0), batches);
    await manager.close();
  });
});
