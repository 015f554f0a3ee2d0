import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { PartitionLag } from '../../../src/client/index.ts';
import { LagHistory } from '../../../src/diagnosis/index.ts';
import { LagTrends } from '../../../src/web/console/groups/lag-trends.ts';
import type { GroupSummary } from '../../../src/web/console/groups/summaries.ts';
import { partitionRanges, roughly } from '../../../src/web/console/words.ts';

const MINUTE_MS = 60_000;

function lags(committed: number, endOffset: number, count = 1): PartitionLag[] {
  return Array.from({ length: count }, (_, partition) => ({
    topic: 'orders',
    partition,
    committed,
    logStartOffset: 0,
    endOffset,
    lag: endOffset - committed,
    member: null,
  }));
}

test('the history has rates of reading and writing, and when an offset has last moved', () => {
  const history = new LagHistory();
  history.note('g', 0, lags(0, 100), true);
  assert.deepEqual(history.rates('g').lagPerSecond, null, 'one sample has no rate');
  history.note('g', 10_000, lags(50, 200), true);
  history.note('g', 20_000, lags(50, 300), true);
  assert.deepEqual(history.rates('g'), { readPerSecond: 2.5, writtenPerSecond: 10, lagPerSecond: 7.5 });
  assert.equal(history.stillSince('g', lags(50, 300)[0]!), 10_000);
  assert.deepEqual(history.chart('g', 5), {
    times: [0, 10_000, 20_000],
    lag: [100, 150, 250],
    read: [null, 5, 0],
    written: [null, 10, 10],
    partitions: [{ partition: 'orders-0', lag: [100, 150, 250] }],
    partitionsKept: 1,
  });
});

test('what the nodes have recorded gives rates at the first look, and since when a group stands', () => {
  const history = new LagHistory();
  const recorded = [
    { timeMs: 90_000, committed: 50, end: 170 },
    { timeMs: 30_000, committed: 20, end: 110 },
    { timeMs: 60_000, committed: 50, end: 140 },
    { timeMs: 119_000, committed: 50, end: 199, standing: [{ partition: 0, offset: 50, sinceMs: 60_000 }] },
  ].flatMap((each) => ['orders', 'secret'].map((topic) => ({ ...each, topic, lag: each.end - each.committed })));
  const now = lags(50, 200);
  assert.equal(history.hasGap('g', 120_000), true);
  history.fillGap('g', 120_000, now, recorded);
  history.note('g', 120_000, now, true);
  assert.equal(history.hasGap('g', 150_000), false);
  const { lag, partitions } = history.chart('g', 1);
  assert.deepEqual(lag, [90, 90, 120, 150]);
  assert.deepEqual(partitions[0]!.lag, [null, null, null, 150]);
  assert.deepEqual(history.rates('g'), { readPerSecond: 0, writtenPerSecond: 1, lagPerSecond: 1 });
  assert.equal(history.stillSince('g', now[0]!), 60_000);
});

test('the history keeps an hour, and samples ten seconds apart', () => {
  const history = new LagHistory();
  for (let ms = 0; ms <= 90 * MINUTE_MS; ms += 3_000) history.note('g', ms, lags(0, ms), true);
  const { times } = history.chart('g', 5);
  assert.ok(times.length > 250 && times.length <= 362, String(times.length));
  assert.ok(times[0]! >= 30 * MINUTE_MS);
  assert.equal(times.at(-1), 90 * MINUTE_MS, 'the newest sample is always there');
  assert.equal(history.followed(90 * MINUTE_MS)[0]?.group, 'g');
  assert.deepEqual(history.followed(151 * MINUTE_MS), [], 'nobody has looked for an hour');
});

test('memory is fixed: the group that nobody has looked at for longest is forgotten', () => {
  const history = new LagHistory({ numbersMax: 40_000 });
  const many = lags(0, 10, 600);
  for (let group = 0; group < 10; group++)
    for (let sample = 0; sample < 10; sample++) history.note(`g${group}`, group + sample * 10_000, many, true);
  const kept = Array.from({ length: 10 }, (_, group) => history.chart(`g${group}`, 1).times.length > 0);
  assert.deepEqual(kept, [false, false, ...Array<boolean>(8).fill(true)]);
  assert.equal(history.chart('g9', 1).partitionsKept, 500, 'of more partitions only the sum is kept');
});

test('the list knows how the lag of each group has changed', () => {
  const trends = new LagTrends();
  const summary = (lag: number, committed = 0) => ({ group: 'g', lag, committed, members: 1 }) as GroupSummary;
  for (let ms = 1; ms < 400_000; ms += 2_000) trends.note(ms, [summary(ms / 100)]);
  assert.equal(Math.round(trends.perSecond(summary(0))!), 10);
  assert.ok(trends.lagsOf('g').length <= 31);
  trends.note(500_000, []);
  assert.deepEqual(trends.lagsOf('g'), [], 'a group that is gone is forgotten');
});

test('in the list and on the page, one jump of the offsets of a group without members is no reading', () => {
  const [trends, history] = [new LagTrends(), new LagHistory()];
  const note = (ms: number, committed: number) => {
    const summary = { group: 'g', lag: 9_000 - committed, committed, members: 0 } as GroupSummary;
    trends.note(ms, [summary]);
    history.note('g', ms, lags(committed, 9_000), true);
    return [trends.perSecond(summary), history.rates('g', false).lagPerSecond];
  };
  note(10_000, 0);
  assert.deepEqual(note(20_000, 8_400), [0, 0]);
  assert.deepEqual(note(30_000, 8_400), [0, 0]);
  assert.deepEqual(note(40_000, 8_700), [-290, -290]);
});

test('partitions and times are told in few words', () => {
  assert.equal(partitionRanges([7, 0, 2, 5, 6]), '0,2,5-7');
  assert.deepEqual([1_400, 119_000, 245_000, 10_000_000].map(roughly), ['1 s', '1 min 59 s', '4 min', '3 h']);
});

test('records that a group passes over after their deletion do not count as read, and are remembered for an hour', () => {
  const history = new LagHistory();
  const note = (ms: number, committed: number, logStartOffset: number): void =>
    history.note('g', ms, [{ ...lags(committed, 5_000)[0]!, logStartOffset }], true);
  note(0, 0, 0);
  // Records that were read before their deletion.
  note(10_000, 10, 5);
  note(20_000, 20, 3_000);
  assert.deepEqual(history.skipped('g', 20_000), []);
  note(30_000, 3_010, 3_000);
  assert.deepEqual(history.rates('g'), { readPerSecond: 1, writtenPerSecond: 0, lagPerSecond: -1 });
  assert.deepEqual(history.skipped('g', 30_000), [{ topic: 'orders', partition: 0, records: 2_980, atMs: 30_000 }]);
  assert.deepEqual(history.skipped('g', 61 * MINUTE_MS), []);
});
