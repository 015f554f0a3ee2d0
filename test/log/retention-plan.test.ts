import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DEFAULT_LOG_SETTINGS } from '../../src/log/index.ts';
import { planRetention, type RetentionFacts } from '../../src/log/maintenance/retention-plan.ts';
import { fc } from '../support/fast-check.ts';

const NOW_MS = 100;
const limit = fc.oneof(fc.constant(-1), fc.nat(100));
const flag = fc.boolean();

/** Logs with ten offsets in each segment. */
const logs = fc
  .record({
    given: fc.array(fc.record({ sizeBytes: fc.nat(50), newestMs: fc.nat(120) }), { minLength: 1, maxLength: 6 }),
    settings: fc.record({
      retentionMs: limit,
      retentionBytes: limit,
      localRetentionMs: limit,
      localRetentionBytes: limit,
      cleanupDelete: flag,
      cleanupCompact: flag,
      remoteEnabled: flag,
    }),
    uploadedTo: fc.nat(60),
    committedOffset: fc.nat(120),
    compactedTo: fc.constantFrom(0, 0, 20),
    disk: fc.record({ isShort: flag, isFull: flag }),
  })
  .map(({ given, settings, uploadedTo, committedOffset, ...rest }) => {
    const segments = given.map((each, at) => ({
      ...each,
      maxTimestamp: each.newestMs,
      writtenMs: Math.min(each.newestMs, NOW_MS),
      baseOffset: 10 * at,
      nextOffset: 10 * at + 10,
      sealed: at < given.length - 1,
    }));
    const head = settings.remoteEnabled ? { startOffset: 0, endOffset: uploadedTo, maxTimestamp: 0 } : undefined;
    const facts: RetentionFacts = {
      ...rest,
      settings: { ...DEFAULT_LOG_SETTINGS, ...settings },
      segments,
      sizeBytes: bytesOf(segments),
      startOffset: 0,
      logStartOffset: 0,
      flushedOffset: 10 * given.length,
      head,
      servedByStoreTo: head?.endOffset ?? 0,
      hasStore: settings.remoteEnabled,
      beginsInStore: false,
      commitsStart: true,
      isAlone: false,
    };
    const plan = planRetention(facts, { nowMs: NOW_MS, sizeBytes: facts.sizeBytes, committedOffset });
    const removed = segments.filter(({ baseOffset }) => baseOffset < (plan?.start ?? 0));
    return { facts, committedOffset, plan, removed };
  });

function bytesOf(segments: readonly { sizeBytes: number }[]): number {
  return segments.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
}

/** Kafka's rule: a segment is too old, or those behind it fill retention.bytes. */
function isBeyondLimits({ settings, segments }: RetentionFacts, at: number): boolean {
  const { cleanupDelete, retentionMs, retentionBytes } = settings;
  const isOld = retentionMs >= 0 && NOW_MS - segments[at]!.newestMs > retentionMs;
  return cleanupDelete && (isOld || (retentionBytes >= 0 && bytesOf(segments.slice(at + 1)) >= retentionBytes));
}

type Drawn = ReturnType<typeof logs.generate>['value'];
const always = (name: string, check: (drawn: Drawn) => void) =>
  test(name, () => fc.assert(fc.property(logs, check), { numRuns: 1_000 }));

always('retention removes only sealed and committed segments', ({ removed, committedOffset }) => {
  assert.ok(removed.every(({ sealed, nextOffset }) => sealed && nextOffset <= committedOffset));
});

always('a record within the limits leaves a node only if the store serves it', ({ facts, plan, removed }) => {
  if (removed.every((_, at) => isBeyondLimits(facts, at))) return;
  assert.ok(plan!.reliesOnStore && !plan!.isFinal && !plan!.proposes);
  assert.ok(plan!.start <= facts.head!.endOffset && plan!.start >= facts.compactedTo);
});

always('without a store, no segment beyond the limits stays first', ({ facts, removed, committedOffset }) => {
  const first = facts.segments[removed.length]!;
  if (facts.hasStore || !first.sealed || first.nextOffset > committedOffset) return;
  assert.ok(!isBeyondLimits(facts, removed.length));
});

always('only a replica without room moves the log start before a commit', ({ facts, plan }) => {
  if (plan === undefined || (!plan.isFinal && plan.start <= facts.servedByStoreTo)) return;
  assert.equal(plan.deletesNow, facts.disk.isShort || facts.disk.isFull);
  assert.equal(plan.proposes, !facts.disk.isFull);
});
