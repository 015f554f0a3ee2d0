import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { DiskSpace } from '../../../src/log/disk-space.ts';
import { ManualClock } from '../../log/manual-clock.ts';
import { Replicas, valueIn } from './replicas.ts';
import { DAY_MS, FakePartition, newCopier } from './support.ts';

const NOW_MS = 1_750_000_000_000;
/** Each segment becomes an object of its own. */
const SEPARATE = { segmentBytesMax: 1500 };

for (const cleanupCompact of [false, true]) {
  const policy = cleanupCompact ? 'compact,delete' : 'delete';
  test(`the uploaded part of the open segment counts once for retention.bytes (${policy})`, async () => {
    const clock = new ManualClock(NOW_MS);
    const settings = { ...SEPARATE, cleanupCompact, retentionBytes: 3600, remoteCopyIntervalMs: 60_000 };
    const partition = new FakePartition(clock, settings);
    const { run } = newCopier(clock, [partition]);
    partition.append();
    partition.roll();
    partition.append();
    partition.append();
    await run();
    assert.equal(partition.remoteHead?.endOffset, 30);
    partition.append(1, 100);
    assert.ok(partition.log.sizeBytes < settings.retentionBytes);
    await run();
    assert.equal(partition.remoteHead?.startOffset, 0);
  });
}

test('segments of a compacted log that are not uploaded count once for retention.bytes', async () => {
  const clock = new ManualClock(NOW_MS);
  const partition = new FakePartition(clock, { ...SEPARATE, cleanupCompact: true, retentionBytes: 7000 });
  const { run } = newCopier(clock, [partition]);
  partition.fill(1);
  await run();
  partition.settings = { ...partition.settings, remoteCopyDisabled: true };
  partition.fill(3);
  assert.ok(partition.log.sizeBytes < partition.settings.retentionBytes);
  await run();
  assert.equal(partition.remoteHead?.startOffset, 0);
});

const CHANGES = [
  ['remote.log.copy.disable', 'true'],
  ['remote.storage.enable', 'false'],
  ['cleanup.policy', 'compact,delete'],
] as const;

for (const [name, value] of CHANGES) {
  test(`an old timestamp on the node does not expire earlier records in the store (${name}=${value})`, async () => {
    await using replicas = await Replicas.open({ 'retention.ms': 7 * DAY_MS, 'local.retention.ms': 1 });
    await replicas.write('alice', 'recent');
    replicas.clock.advance(2);
    await replicas.maintain();
    await replicas.copy();
    await replicas.maintain();
    assert.deepEqual([replicas.log.logStartOffset, replicas.log.localStartOffset], [0, 1]);

    replicas.set({ [name]: value });
    await replicas.write('bob', 'replayed', { timestamp: replicas.clock.wallMs() - 8 * DAY_MS });
    await replicas.maintain();
    await replicas.copy();
    assert.equal(valueIn(await replicas.view(), 'alice'), 'recent');
  });
}

const INTERVAL_MS = 10;
const IN_PIECES = { 'segment.bytes': 1 << 20, 'remote.copy.interval.ms': INTERVAL_MS };

/** Each record, of about 250 bytes, becomes an object of its own. */
async function uploadEach(replicas: Replicas, count: number): Promise<void> {
  for (let at = 0; at < count; at++) {
    await replicas.write('key', 'value');
    replicas.clock.advance(INTERVAL_MS);
    await replicas.copy();
  }
  assert.equal(replicas.remoteHead?.endOffset, replicas.log.logEndOffset);
}

test('the expired part of the open segment does not count for retention.bytes', async () => {
  await using replicas = await Replicas.open({ ...IN_PIECES, 'retention.bytes': 900 });
  await uploadEach(replicas, 10);
  assert.equal((await replicas.view()).records.length, 4);
  await replicas.write('key', 'value');
  await replicas.copy();
  const { length } = (await replicas.view()).records;
  assert.ok(length >= 4, `${length} records are left`);
});

test('the deleted part of the open segment does not count for retention.bytes', async () => {
  await using replicas = await Replicas.open(IN_PIECES);
  for (let at = 0; at < 10; at++) await replicas.write('key', 'deleted');
  await replicas.deleteBefore(10);
  await uploadEach(replicas, 2);
  replicas.set({ 'retention.bytes': 2_000 });
  await replicas.write('key', 'value');
  await replicas.copy();
  assert.equal(replicas.log.logStartOffset, 10);
});

test('uploaded records that a new leader has not flushed count once for retention.bytes', async () => {
  await using replicas = await Replicas.open({ ...IN_PIECES, 'retention.bytes': 2_000 }, 2);
  await uploadEach(replicas, 6);
  replicas.set({ 'remote.log.copy.disable': true });
  assert.equal(replicas.logOf(1).flushedOffset, 0);
  replicas.lead(1);
  await replicas.copy();
  assert.equal(replicas.log.logStartOffset, 0);
});

const ENDS_OF_UPLOADS = [
  ['remote.log.copy.disable', 'true'],
  ['remote.storage.enable', 'false'],
] as const;

for (const [name, value] of ENDS_OF_UPLOADS) {
  test(`a shorter retention.ms frees the disk while the store fails (${name}=${value})`, async () => {
    await using replicas = await Replicas.open({ 'retention.ms': 7 * DAY_MS, 'local.retention.ms': 1 });
    await replicas.write('key', 'stored');
    replicas.clock.advance(2);
    await replicas.maintain();
    await replicas.copy();
    await replicas.maintain();
    assert.deepEqual([replicas.log.logStartOffset, replicas.log.localStartOffset], [0, 1]);

    // No round of the copier succeeds from here on.
    for (let at = 0; at < 12; at++) await replicas.write('key', 'waiting');
    await replicas.log.closeSegment();
    replicas.clock.advance(2 * DAY_MS);
    replicas.set({ [name]: value, 'retention.ms': DAY_MS });
    await replicas.maintain();
    await replicas.maintain();
    assert.equal(replicas.log.localStartOffset, 13);
  });
}

interface Case {
  readonly configs?: Record<string, string | number | boolean>;
  /** How far the timestamps of the stored records, and of the others, are from their time of writing. */
  readonly storedMs?: number;
  readonly localMs?: number;
  readonly waitMs?: number;
  readonly isShort?: boolean;
}

/** The log start of a follower that has left 4 records to the store, and got 12 more but no head for them. */
async function startAfter(t: TestContext, given: Case): Promise<number> {
  const { configs, storedMs = 0, localMs = 0, waitMs = 2 * DAY_MS, isShort = true } = given;
  await using replicas = await Replicas.open({ 'local.retention.bytes': 0 }, 2);
  replicas.commitsStart = true;
  const write = async (count: number, shiftMs: number): Promise<void> => {
    const timestamp = replicas.clock.wallMs() + shiftMs;
    for (let at = 0; at < count; at++) await replicas.write('key', 'value', { timestamp });
    for (const node of [0, 1]) await replicas.logOf(node).closeSegment();
  };
  await write(4, storedMs);
  await replicas.copy();
  await replicas.maintain(1);
  const log = replicas.logOf(1);
  assert.deepEqual([log.logStartOffset, log.localStartOffset], [0, 4]);
  await write(12, localMs);
  replicas.clock.advance(waitMs);
  replicas.set({ 'retention.ms': DAY_MS, ...configs });
  const { mock } = t.mock.getter(DiskSpace.prototype, 'isShort', () => isShort);
  await replicas.maintain(1);
  mock.restore();
  return log.logStartOffset;
}

test('a node that is short of space removes expired records that its last head does not cover', async (t) => {
  assert.equal(await startAfter(t, {}), 16);
  assert.equal(await startAfter(t, { configs: { 'retention.ms': -1, 'retention.bytes': 1_500 } }), 8);
});

test('over a quota, which the free space does not show, a node drops the segments that the store has', async (t) => {
  await using replicas = await Replicas.open({}, 2);
  for (let at = 0; at < 4; at++) await replicas.write('key', 'value');
  for (const node of [0, 1]) await replicas.logOf(node).closeSegment();
  await replicas.copy();
  await replicas.maintain(1);
  const log = replicas.logOf(1);
  assert.equal(log.localStartOffset, 0);
  t.mock.getter(DiskSpace.prototype, 'isFull', () => true);
  await replicas.maintain(1);
  assert.deepEqual([log.logStartOffset, log.localStartOffset], [0, 4]);
});

const KEPT: Record<string, Case> = {
  'it has room': { isShort: false },
  'only the local retention is over': { configs: { 'local.retention.ms': 1 }, waitMs: 1_000 },
  'the policy deletes nothing': { configs: { 'cleanup.policy': '' } },
  'their timestamps are in the future': { localMs: 3 * DAY_MS },
  'their timestamps are old, but those in the store are not': { localMs: -2 * DAY_MS, waitMs: 1_000 },
  'the timestamps in the store are in the future': { storedMs: 3 * DAY_MS },
  'the same, without uploads': { storedMs: 3 * DAY_MS, configs: { 'remote.log.copy.disable': true } },
};

for (const [reason, given] of Object.entries(KEPT)) {
  test(`a node keeps the records that its last head does not cover: ${reason}`, async (t) => {
    assert.equal(await startAfter(t, given), 0);
  });
}
