import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LogError } from '../../../src/log/index.ts';
import { memoryStore, type ObjectStore, ObjectStoreError } from '../../../src/object-store/index.ts';
import { ManualClock } from '../../log/manual-clock.ts';
import { checkCopies, DAY_MS, FakePartition, keysOf, manifestOf, newCopier } from './support.ts';

const NOW_MS = 1_750_000_000_000;
/** Each segment becomes an object of its own. */
const SEPARATE = { segmentBytesMax: 1500 };

test('closed segments are copied, and the open one is not', async () => {
  const clock = new ManualClock(NOW_MS);
  const partition = new FakePartition(clock, SEPARATE);
  partition.fill(3);
  const { store, run } = newCopier(clock, [partition]);
  await run();
  assert.deepEqual(await checkCopies(store, partition), ['0-9', '10-19', '20-29']);
  assert.equal(partition.pins, 0);
  const { startOffset, endOffset, epochs, sizeBytes } = partition.remoteHead!;
  assert.deepEqual([startOffset, endOffset, epochs], [0, 30, [[5, 0]]]);
  const manifest = await manifestOf(store, partition);
  assert.equal(
    manifest.segments.reduce((sum, { recordsBytes }) => sum + recordsBytes, 0),
    sizeBytes,
  );
  assert.equal(manifest.segments[0]!.recordsCount, 10);
});

test('small segments share an object, within the limits of a segment', async () => {
  const clock = new ManualClock(NOW_MS);
  const partition = new FakePartition(clock, { segmentBytesMax: 3500, segmentMsMax: DAY_MS });
  for (let day = 0; day < 8; day++) {
    partition.append();
    partition.roll();
    // The last ones are two days apart.
    clock.nowMs += day < 5 ? 1000 : 2 * DAY_MS;
  }
  const { store, run } = newCopier(clock, [partition]);
  await run();
  assert.deepEqual(await checkCopies(store, partition), ['0-29', '30-59', '60-69', '70-79']);
});

test('a partition without changes is not looked at again', async () => {
  const clock = new ManualClock(NOW_MS);
  const partition = new FakePartition(clock, SEPARATE);
  partition.fill(1);
  const { run } = newCopier(clock, [partition]);
  await run();
  let looks = 0;
  partition.confirmLeadership = async () => true;
  const { log } = partition;
  Object.defineProperty(partition, 'log', { value: { ...log, copySegments: () => assert.fail(`look ${looks++}`) } });
  await run();
  assert.equal(looks, 0);
});

test('what is written later follows, and many small objects become a large one', async () => {
  const clock = new ManualClock(NOW_MS);
  const partition = new FakePartition(clock);
  const { store, run } = newCopier(clock, [partition]);
  const counts: number[] = [];
  for (let round = 0; round < 200; round++) {
    partition.append();
    partition.roll();
    await run();
    counts.push((await manifestOf(store, partition)).segments.length);
    clock.advance(1000);
  }
  await run();
  const ranges = await checkCopies(store, partition);
  assert.ok(ranges.length < 25, `there are ${ranges.length} objects`);
  assert.ok(Math.max(...counts) < 25);
  assert.equal(partition.remoteHead!.endOffset, 2000);
});

test('expired segments leave the store after the new head is committed', async () => {
  const clock = new ManualClock(NOW_MS);
  const partition = new FakePartition(clock, { ...SEPARATE, retentionMs: DAY_MS });
  const { store, run } = newCopier(clock, [partition]);
  partition.fill(2);
  await run();
  clock.advance(DAY_MS / 2);
  partition.roll();
  partition.fill(2);
  await run();
  assert.equal((await checkCopies(store, partition)).length, 5);
  clock.advance(DAY_MS / 2 + 2);
  await run();
  assert.deepEqual(await checkCopies(store, partition), ['21-30', '31-40']);
  assert.equal(partition.remoteHead!.startOffset, 21);
  assert.deepEqual(partition.remoteHead!.epochs, [[5, 21]]);
});

test('retention.bytes counts the records of the store and those that only the nodes have', async () => {
  const clock = new ManualClock(NOW_MS);
  const partition = new FakePartition(clock, { ...SEPARATE, retentionBytes: 3500 });
  const { store, run } = newCopier(clock, [partition]);
  partition.fill(5);
  await run();
  const [first] = await checkCopies(store, partition);
  assert.equal(first, '20-29');
});

test('segments that expired before they were copied are not copied', async () => {
  const clock = new ManualClock(NOW_MS);
  const partition = new FakePartition(clock, { ...SEPARATE, retentionMs: DAY_MS });
  partition.fill(3);
  clock.advance(2 * DAY_MS);
  partition.append();
  partition.roll();
  const { copier, run } = newCopier(clock, [partition]);
  await run();
  assert.equal(copier.metrics.copies, 1);
  assert.deepEqual([partition.remoteHead!.startOffset, partition.remoteHead!.endOffset], [30, 41]);
});

test('deleted records leave the store', async () => {
  const clock = new ManualClock(NOW_MS);
  const partition = new FakePartition(clock, SEPARATE);
  partition.fill(4);
  const { store, run } = newCopier(clock, [partition]);
  await run();
  partition.deletedOffset = 25;
  await run();
  assert.deepEqual(await checkCopies(store, partition), ['20-29', '30-39']);
  assert.equal(partition.remoteHead!.startOffset, 25);
  partition.deletedOffset = 41;
  await run();
  assert.deepEqual(await checkCopies(store, partition), []);
});

test('remote.copy.lag delays copies by age or size', async () => {
  const clock = new ManualClock(NOW_MS);
  const lag = { remoteCopyLagMs: DAY_MS, remoteCopyLagBytes: 3500 };
  const partition = new FakePartition(clock, { ...SEPARATE, ...lag });
  partition.fill(3);
  const { run } = newCopier(clock, [partition]);
  await run();
  assert.equal(partition.remoteHead, undefined);
  partition.roll();
  partition.fill(1);
  await run();
  assert.equal(partition.remoteHead!.endOffset, 20);
  clock.advance(DAY_MS);
  await run();
  assert.equal(partition.remoteHead!.endOffset, 41);
});

test('remote.copy.interval.ms copies the open segment too', async () => {
  const clock = new ManualClock(NOW_MS);
  const partition = new FakePartition(clock, { remoteCopyIntervalMs: 60_000 });
  const { store, run } = newCopier(clock, [partition]);
  partition.append(3);
  await run();
  assert.equal(partition.remoteHead!.endOffset, 3);
  partition.append(3);
  await run();
  assert.equal(partition.remoteHead!.endOffset, 3);
  clock.advance(60_000);
  await run();
  assert.equal(partition.remoteHead!.endOffset, 6);
  assert.deepEqual(await checkCopies(store, partition), ['0-2', '3-5']);
});

test('a leader whose clock was ahead does not keep the next one from copying the open segment', async () => {
  const clock = new ManualClock(NOW_MS);
  const partition = new FakePartition(clock, { remoteCopyIntervalMs: 60_000 });
  partition.append(3);
  const { store, run } = newCopier(new ManualClock(NOW_MS + DAY_MS), [partition]);
  await run();
  assert.equal(partition.remoteHead!.endOffset, 3);
  partition.setLeader(true, 6);
  const next = newCopier(clock, [partition], { store });
  await next.run();
  partition.append(3);
  await next.run();
  assert.equal(partition.remoteHead!.endOffset, 6);
});

test('what is written while the open segment is copied waits for the next interval', async () => {
  const clock = new ManualClock(NOW_MS);
  const partition = new FakePartition(clock, { remoteCopyIntervalMs: 60_000 });
  partition.onCopy = () => partition.append(1);
  const { copier, run } = newCopier(clock, [partition]);
  partition.append(3);
  await run();
  assert.equal(copier.metrics.copies, 1);
});

test('the manifest is not read again while a segment fills', async () => {
  const clock = new ManualClock(NOW_MS);
  const partition = new FakePartition(clock, SEPARATE);
  partition.fill(1);
  const first = newCopier(clock, [partition]);
  await first.run();
  partition.setLeader(true, 6);
  let reads = 0;
  const store: ObjectStore = Object.create(first.store, {
    get: {
      value: (key: string) => {
        reads++;
        return first.store.get(key);
      },
    },
  });
  const { run } = newCopier(clock, [partition], { store });
  for (let round = 0; round < 5; round++) {
    await run();
    partition.append(1);
  }
  assert.equal(reads, 1);
});

test('remote.log.copy.disable keeps what the store has, until it expires', async () => {
  const clock = new ManualClock(NOW_MS);
  const partition = new FakePartition(clock, { ...SEPARATE, retentionMs: DAY_MS });
  partition.fill(2);
  const { store, run } = newCopier(clock, [partition]);
  await run();
  partition.settings = { ...partition.settings, remoteCopyDisabled: true };
  partition.roll();
  partition.fill(2);
  await run();
  assert.equal(partition.remoteHead!.endOffset, 20);
  clock.advance(DAY_MS + 1);
  await run();
  assert.deepEqual(await checkCopies(store, partition), []);
});

test('a topic that no longer uses the store keeps its objects unless its settings say otherwise', async () => {
  const clock = new ManualClock(NOW_MS);
  const partition = new FakePartition(clock, SEPARATE);
  partition.fill(2);
  const { store, run } = newCopier(clock, [partition]);
  await run();
  partition.settings = { ...partition.settings, remoteEnabled: false };
  await run();
  assert.equal((await keysOf(store)).length, 3);
  partition.deletedOffset = 10;
  await run();
  assert.deepEqual(await checkCopies(store, partition), ['10-19']);
  partition.settings = { ...partition.settings, remoteDeleteOnDisable: true };
  await run();
  assert.deepEqual(await keysOf(store), []);
  partition.settings = { ...partition.settings, remoteEnabled: true };
  await run();
  assert.deepEqual(await checkCopies(store, partition), ['10-19', '20-20']);
});

test('a store that fails is asked again later, by one partition first, with one warning', async () => {
  const clock = new ManualClock(NOW_MS);
  const partitions = ['a', 'b', 'c', 'd'].map((topic) => new FakePartition(clock, SEPARATE, topic));
  for (const partition of partitions) partition.fill(1);
  let isDown = true;
  let requests = 0;
  const working = memoryStore(clock);
  const store: ObjectStore = Object.create(working, {
    upload: {
      value: async (...given: Parameters<ObjectStore['upload']>) => {
        requests++;
        if (isDown) throw new ObjectStoreError('busy', 'The store is overloaded.');
        return working.upload(...given);
      },
    },
    put: { value: working.put.bind(working) },
    get: { value: working.get.bind(working) },
    list: { value: working.list.bind(working) },
  });
  const { copier, run, warnings } = newCopier(clock, partitions, { store });
  await run();
  assert.equal(requests, 4);
  assert.ok(partitions.every(({ pins }) => pins === 0));
  await run();
  assert.equal(requests, 4);
  for (let second = 0; second < 120; second++) {
    clock.advance(1000);
    await run();
  }
  assert.ok(requests > 6 && requests < 14, `${requests} requests`);
  assert.equal(warnings.length, 1);
  const lastError = () => [copier.lastErrorOf(partitions[0]!)?.message, copier.lastErrorOf(partitions[0]!)?.isCurrent];
  assert.deepEqual(lastError(), ['The store is overloaded.', true]);
  isDown = false;
  clock.advance(60_000);
  await copier.idle();
  await run();
  assert.ok(partitions.every(({ remoteHead }) => remoteHead?.endOffset === 10));
  assert.match(warnings[1]!, /works again/);
  assert.deepEqual(lastError(), ['The store is overloaded.', false]);
});

test('a new partition is not copied to a store that lacks the older ones', async () => {
  const clock = new ManualClock(NOW_MS);
  const [older, newer] = [new FakePartition(clock, SEPARATE), new FakePartition(clock, SEPARATE, 'payments')];
  older.fill(1);
  const right = memoryStore(clock);
  await newCopier(clock, [older], { store: right }).run();
  newer.fill(1);
  const { store: wrong, warnings, run } = newCopier(clock, [older, newer]);
  await run();
  assert.equal(newer.remoteHead, undefined);
  assert.deepEqual(await keysOf(wrong), []);
  assert.match(warnings.join(), /The store has nothing of orders-0. Is its disk mounted/);
  await newCopier(clock, [older, newer], { store: right }).run();
  assert.equal((await manifestOf(right, newer)).endOffset, 10);
});

test('a failed copy is repeated without new records, and stays the last error while the log is only busy', async () => {
  const clock = new ManualClock(NOW_MS);
  const partition = new FakePartition(clock, SEPARATE);
  const { copier, run } = newCopier(clock, [partition]);
  await run();
  partition.fill(1);
  const errors = [new Error('the disk fails'), new LogError('busy', 'it is being compacted')];
  partition.onCopy = () => {
    if (errors.length > 0) throw errors.shift();
  };
  for (const isCurrent of [true, true, false]) {
    await run();
    assert.deepEqual(copier.lastErrorOf(partition), { message: 'the disk fails', timeMs: NOW_MS, isCurrent });
    clock.nowMs += 20_000;
  }
  assert.equal(partition.remoteHead?.endOffset, 10);
});

test('a segment without whole batches is not copied', async () => {
  const clock = new ManualClock(NOW_MS);
  const partition = new FakePartition(clock, SEPARATE);
  partition.fill(2);
  partition.segments[1]!.bytes = partition.segments[1]!.bytes.subarray(0, -1);
  const { store, run, warnings } = newCopier(clock, [partition]);
  await run();
  assert.equal(partition.remoteHead, undefined);
  assert.equal((await keysOf(store)).length, 0);
  assert.match(warnings[0]!, /ends within a batch at offset 10/);
});

test('nothing expires in the store while the settings are not confirmed, but uploads go on', async () => {
  const clock = new ManualClock(NOW_MS);
  const partition = new FakePartition(clock, { ...SEPARATE, retentionMs: DAY_MS });
  let isConfirmed = false;
  const { store, run } = newCopier(clock, [partition], { confirmSettings: async () => isConfirmed });
  partition.fill(2);
  clock.advance(DAY_MS + 1);
  await run();
  assert.deepEqual(await checkCopies(store, partition), ['0-9', '10-19']);
  isConfirmed = true;
  await run();
  assert.deepEqual(await checkCopies(store, partition), []);
});

test('records in the store expire by the confirmed time, not by a clock that is ahead', async () => {
  const clock = new ManualClock(NOW_MS);
  const partition = new FakePartition(clock, { ...SEPARATE, retentionMs: DAY_MS });
  let confirmedMs = NOW_MS;
  const { store, run } = newCopier(clock, [partition], { confirmedMs: () => confirmedMs });
  partition.fill(2);
  clock.advance(DAY_MS + 1);
  await run();
  assert.deepEqual(await checkCopies(store, partition), ['0-9', '10-19']);
  confirmedMs = clock.wallMs();
  await run();
  assert.deepEqual(await checkCopies(store, partition), []);
});

test('a retention that is raised while the manifest is written deletes nothing', async (t) => {
  const clock = new ManualClock(NOW_MS);
  const partition = new FakePartition(clock, { ...SEPARATE, retentionMs: DAY_MS });
  const { store, run } = newCopier(clock, [partition]);
  partition.fill(2);
  await run();
  clock.advance(DAY_MS + 1);
  const put = store.put.bind(store);
  const keys: string[] = [];
  t.mock.method(store, 'put', (key: string, body: Buffer) => {
    if (keys.push(key) === 1) partition.settings = { ...partition.settings, retentionMs: -1 };
    return put(key, body);
  });
  await run();
  assert.deepEqual(await checkCopies(store, partition), ['0-9', '10-19']);
  // A restore takes the newest manifest.
  assert.equal(partition.remoteHead?.manifest, keys.at(-1));
});
