import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  type AbortedTransaction,
  affectedTransactions,
  EMPTY_LEDGER,
  type Ledger,
  ledgerOf,
  RestoredLog,
  TransactionTracker,
  wholeEnd,
} from '../../src/recovery-points/index.ts';
import { decodeManifest, encodeManifest } from '../../src/tiering/index.ts';
import { batchesOf, wordsOf } from './batches.ts';

/** The ledger of a copy with these batches, whose source continues with `rest`. */
async function ledgerAfter(copied: string[], rest: string[], aborted: AbortedTransaction[] = []): Promise<Ledger> {
  const tracker = new TransactionTracker(EMPTY_LEDGER);
  tracker.expect(aborted);
  tracker.addAll(batchesOf(...copied));
  await tracker.lookAhead(copied.length, async (offset) =>
    batchesOf(...rest.slice(offset - copied.length).slice(0, 1)),
  );
  return tracker.ledger;
}

test('a transaction at the end of a copy is committed only if it was, and has no later records', async () => {
  const copied = ['0:1', '1:2', '2:3'];
  const rest = ['3:2', '4:3', '5:1 commit', '6:2 commit', '7:3 abort'];
  const ledger = await ledgerAfter(copied, rest, [{ producerId: 3, firstOffset: 2 }]);
  const log = new RestoredLog(ledger, 0, 0);
  assert.deepEqual(wordsOf(log.add(batchesOf(...copied))), copied);
  assert.deepEqual(wordsOf(log.end(3, 8)), ['3:1 commit', '4:2 abort', '5:3 abort', '6..7']);
  const named = affectedTransactions([{ topic: 't', partition: 0, ledger, missingSinceMs: 0 }]);
  assert.deepEqual(
    named.map(({ producerId, state }) => [producerId, state]),
    [[2, 'hidden']],
  );
});

test('a transaction whose marker was deleted between two backups ends in the gap', async () => {
  const first = await ledgerAfter(['0:1', '1:2'], ['2:1 abort', '3:-', '4:1', '5:2 commit']);
  const tracker = new TransactionTracker(first);
  tracker.skip(2, 4);
  const second = batchesOf('4:1', '5:2 commit', '6:1 commit');
  tracker.addAll(second);
  const log = new RestoredLog(tracker.ledger, 0, 0);
  log.add(batchesOf('0:1', '1:2'));
  assert.deepEqual(wordsOf(log.add(second)), ['2:1 abort', '4:1', '5:2 commit', '6:1 commit']);
  assert.equal(log.end(7).length, 0);
});

test('without a ledger, the indexes decide how transactions end, in a gap and at the end', () => {
  const log = new RestoredLog(ledgerOf({ startOffset: 1, endOffset: 8 }), 1, 0);
  log.beginSegment();
  // Its first record was deleted.
  log.expect([{ producerId: 2, firstOffset: 0, lastOffset: 3 }]);
  log.add(batchesOf('1:1', '2:2'));
  log.beginSegment();
  log.expect([{ producerId: 1, firstOffset: 6, lastOffset: 8 }]);
  assert.deepEqual(wordsOf(log.add(batchesOf('6:1', '7:2'))), ['3:2 abort', '4:1 commit', '6:1', '7:2']);
  assert.deepEqual(wordsOf(log.end(8)), ['8:1 abort', '9:2 commit']);
  assert.deepEqual(
    log.unverified.map(({ firstOffset }) => firstOffset),
    [7],
  );
});

test('the last offset that splits no committed transaction lies before all that overlap', async () => {
  const rest = ['5:2', '6:2 commit'];
  assert.equal(wholeEnd(await ledgerAfter(['0:-', '1:1', '2:2', '3:1', '4:1 commit'], rest), 5), 1);
  assert.equal(wholeEnd(await ledgerAfter(['0:-', '1:1', '2:2', '3:-', '4:1 commit'], rest), 5), 2);
  assert.equal(wholeEnd(await ledgerAfter(['0:-', '1:1', '2:2', '3:1', '4:1 commit'], ['5:2 commit']), 5), 5);
});

test('transactions are named that were committed after another partition began to lack records', async () => {
  const ledger = await ledgerAfter(['0:1', '1:1 commit', '2:1', '3:1 commit'], []);
  const named = (missingSinceMs: number | undefined): number[] =>
    affectedTransactions([
      { topic: 't', partition: 0, ledger, missingSinceMs: 0 },
      { topic: 't', partition: 1, ledger: EMPTY_LEDGER, missingSinceMs },
    ]).map(({ firstOffset }) => firstOffset);
  assert.deepEqual([named(undefined), named(0), named(20_000), named(40_000)], [[], [0, 2], [2], []]);
});

test('a transaction whose marker was deleted before it could be copied may be split too', async () => {
  const tracker = new TransactionTracker(await ledgerAfter(['0:1'], ['1:1 commit']));
  tracker.skip(1, 5);
  const named = affectedTransactions([
    { topic: 't', partition: 0, ledger: tracker.ledger, missingSinceMs: undefined },
    { topic: 't', partition: 1, ledger: EMPTY_LEDGER, missingSinceMs: 0 },
  ]);
  assert.deepEqual(
    named.map(({ state }) => state),
    ['split'],
  );
});

test('a manifest keeps its ledger, and one without a ledger stays without', async () => {
  const tracker = new TransactionTracker(await ledgerAfter(['0:1', '1:1 commit', '2:1', '3:2'], ['4:1', '5:2 abort']));
  tracker.skip(4, 5);
  const id = { topic: 't', topicId: 'A'.repeat(22), partition: 0 };
  const manifest = { version: 1, ...id, configs: {}, startOffset: 0, endOffset: 5, epochs: [], segments: [] } as const;
  const { ledger } = tracker;
  assert.deepEqual([ledger.open.length, ledger.broken.length, ledger.commits.length], [1, 1, 1]);
  for (const each of [manifest, { ...manifest, ledger }])
    assert.deepEqual(decodeManifest(encodeManifest(each), 'key'), each);
});

test('a transaction whose marker the source does not have yet keeps its outcome', async () => {
  const ledger = await ledgerAfter(['0:1', '1:2'], [], [{ producerId: 1, firstOffset: 0 }]);
  // A resumed restore does not read their records again.
  const resumed = new RestoredLog(ledger, 2, 0);
  assert.deepEqual(wordsOf(resumed.end(2)), ['2:1 abort', '3:2 commit']);
  assert.deepEqual(
    resumed.unverified.map(({ producerId }) => producerId),
    [2],
  );

  const continued = new TransactionTracker(ledger);
  continued.skip(2, 4);
  const later = batchesOf('4:1', '5:1 commit');
  continued.addAll(later);
  const log = new RestoredLog(continued.ledger, 0, 0);
  log.add(batchesOf('0:1', '1:2'));
  assert.deepEqual(wordsOf(log.add(later)), ['2:1 abort', '3:2 commit', '4:1', '5:1 commit']);
});
