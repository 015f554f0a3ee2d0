import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SeededRandom } from '../../../sim/world/random.ts';
import { PartitionSlices } from '../../../src/web/scan/run/partition-slices.ts';
import { ScanRun } from '../../../src/web/scan/run/scan-run.ts';
import type { ScanRange } from '../../../src/web/scan/types.ts';
import { HitPacker } from '../../../src/web/scan/work/hit-pack.ts';
import type { ScanTask, SliceOrder, SliceResult } from '../../../src/web/scan/work/messages.ts';

const SEEDS = 60;

interface TestRecord {
  readonly partition: number;
  readonly offset: number;
  readonly timestamp: number;
  readonly isHit: boolean;
}

/** Records of some partitions, with gaps between their offsets. All timestamps are different, and ascend in each partition. */
function randomRecords(random: SeededRandom): TestRecord[] {
  const ends = Array.from({ length: 1 + random.below(5) }, () => 0);
  return Array.from({ length: random.below(600) }, (_, timestamp) => {
    const partition = random.below(ends.length);
    const offset = ends[partition]! + (random.below(4) === 0 ? random.below(200) : 0);
    ends[partition] = offset + 1;
    return { partition, offset, timestamp, isHit: random.below(3) === 0 };
  });
}

/** What a worker returns; sometimes it does only a part. */
function scanSlice(records: readonly TestRecord[], order: SliceOrder, random: SeededRandom): SliceResult {
  const { range, hitsMax, task } = order;
  let { from, to } = range;
  if (random.below(3) === 0) {
    const cut = from + 1 + random.below(to - from);
    if (task.isNewestFirst) from = cut - 1;
    else to = cut;
  }
  const found = records.filter(
    ({ partition, offset }) => partition === range.partition && offset >= from && offset < to,
  );
  const hits = new HitPacker();
  for (const { offset, timestamp, isHit } of found) {
    if (!isHit || (!task.isNewestFirst && hits.count >= hitsMax)) continue;
    hits.add({ offset, timestamp, key: null, value: Buffer.alloc(10), headers: [] }, true);
  }
  if (task.isNewestFirst && hits.count > hitsMax) hits.keep(hitsMax);
  return {
    range: { partition: range.partition, from, to },
    packed: hits.finish(),
    bytes: 10 * found.length,
    uncompressedBytes: 10 * found.length,
    elapsedMs: random.below(300),
    firstTimestampMs: found[0]?.timestamp ?? -1,
    lastTimestampMs: found.at(-1)?.timestamp ?? -1,
  };
}

test('slow slices cross a gap of a billion offsets in a few steps, with or without its empty batch', () => {
  const gap = { from: 1_000, to: 1_000_001_000 };
  for (const [isNewestFirst, hasBatch] of [
    [true, true],
    [true, false],
    [false, true],
    [false, false],
  ] as const) {
    const whole = isNewestFirst
      ? { partition: 0, from: 0, to: gap.to }
      : { partition: 0, from: gap.from, to: gap.to + 1_000 };
    const slices = new PartitionSlices(whole, isNewestFirst, 100, -1);
    const isInGap = ({ from, to }: ScanRange) => from >= gap.from && to <= gap.to;
    const ranges: ScanRange[] = [];
    while (ranges.every(isInGap) && ranges.length < 100) {
      const { range, settle } = slices.begin();
      ranges.push(range);
      const bytes = hasBatch ? 61 : 0;
      const times = { elapsedMs: 300, firstTimestampMs: -1, lastTimestampMs: -1 };
      settle({
        range,
        packed: new HitPacker().finish(),
        bytes,
        uncompressedBytes: bytes,
        ...times,
        ...(hasBatch && { gap }),
      });
    }
    assert.ok(ranges.length <= (hasBatch ? 3 : 10), `${ranges.length} slices`);
    if (hasBatch) assert.equal(ranges.at(-1)!.to - ranges.at(-1)!.from, 100);
  }
});

test('hits come in order, whichever slices are done first', () => {
  for (let seed = 1; seed <= SEEDS; seed++) {
    const random = new SeededRandom(seed);
    const records = randomRecords(random);
    const isNewestFirst = random.below(2) === 0;
    const hitsMax = random.below(2) === 0 ? Number.POSITIVE_INFINITY : 1 + random.below(40);
    const partitions = [...new Set(records.map(({ partition }) => partition))];
    const ranges = partitions.map((partition) => {
      const last = records.findLast((record) => record.partition === partition)!;
      return { partition, from: 0, to: last.offset + 1 };
    });
    const task = { id: 1, isNewestFirst, matcher: undefined } as unknown as ScanTask;
    const waitingBytesMax = random.below(2) === 0 ? 1_000_000 : 50;
    const run = new ScanRun({ task, ranges, hitsMax, waitingBytesMax, edges: new Map() });
    const threads = 1 + random.below(4);
    const running: (() => void)[] = [];
    const hits: number[] = [];
    let idle = 0;
    while (!run.isComplete) {
      const action = random.below(3);
      const slice = action === 0 && running.length < threads ? run.nextSlice() : undefined;
      if (slice !== undefined) running.push(() => slice.settle(scanSlice(records, slice.order, random), 1));
      else if (action === 1 && running.length > 0) running.splice(random.below(running.length), 1)[0]!();
      const taken = action === 2 ? run.takeHits() : [];
      hits.push(...taken.map(({ timestampMs }) => timestampMs));
      idle = slice === undefined && taken.length === 0 && running.length === 0 ? idle + 1 : 0;
      assert.ok(idle < 1_000, `seed ${seed}: nothing goes on`);
    }
    const expected = records.filter(({ isHit }) => isHit).map(({ timestamp }) => timestamp);
    if (isNewestFirst) expected.reverse();
    assert.deepEqual(hits, expected.slice(0, hitsMax), `seed ${seed}`);
  }
});

test('the first matches come long before a small topic with several partitions is scanned', () => {
  const [partitions, count] = [6, 21_000];
  const records = Array.from({ length: count }, (_, timestamp) => {
    const offset = Math.floor(timestamp / partitions);
    return { partition: timestamp % partitions, offset, timestamp, isHit: offset % 2 === 0 };
  });
  const ranges = Array.from({ length: partitions }, (_, partition) => ({ partition, from: 0, to: count / partitions }));
  const task = { id: 1, isNewestFirst: true, matcher: {} } as unknown as ScanTask;
  const run = new ScanRun({ task, ranges, hitsMax: 50, waitingBytesMax: 1_000_000, edges: new Map() });
  const random = new SeededRandom(1);
  while (run.takeHits().length === 0) {
    const slice = run.nextSlice()!;
    slice.settle(scanSlice(records, slice.order, random), 1);
  }
  assert.ok(run.progress.scannedRecords < count / 10, `after ${run.progress.scannedRecords} records`);
});
