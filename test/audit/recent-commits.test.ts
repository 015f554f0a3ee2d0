import assert from 'node:assert/strict';
import { test } from 'node:test';
import { auditValuesText } from '../../src/api/index.ts';
import { RecentCommits } from '../../src/audit/recent-commits.ts';
import type { Clock } from '../../src/base/index.ts';

test('commits that only move forward share one entry when they end', () => {
  let nowMs = 0;
  const timers: (() => void)[] = [];
  const clock: Clock = {
    wallMs: () => 0,
    monotonicMs: () => nowMs,
    setTimer(_, callback) {
      timers.push(callback);
      return { cancel() {} };
    },
  };
  const entries: string[] = [];
  const recent = new RecentCommits(clock, (group, values) => entries.push(`${group} ${auditValuesText(values)}`));
  const commit = (offset: number): void => {
    const offsets = new Map([['orders-0', offset]]);
    const hasEntry = !recent.continuesSeries('billing', offsets);
    recent.note('billing', offsets, hasEntry);
    if (hasEntry) entries.push(`reset to ${offset}`);
  };
  for (const offset of [5, 6, 7, 2, 3]) commit(offset);
  nowMs = 59_000;
  commit(4);
  nowMs = 60_000;
  timers.shift()!();
  assert.deepEqual(entries.splice(0), ['reset to 5', 'billing orders-0: 5 -> 7', 'reset to 2']);
  nowMs = 120_000;
  timers.shift()!();
  assert.deepEqual([entries, timers], [['billing orders-0: 2 -> 4'], []]);
});
