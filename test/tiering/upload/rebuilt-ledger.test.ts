import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ManualClock } from '../../log/manual-clock.ts';
import { batchesOf } from '../../recovery-points/batches.ts';
import { FakePartition, manifestOf, newCopier } from './support.ts';

/** Has one batch in each segment. */
class ReadablePartition extends FakePartition {
  add(...words: string[]): void {
    for (const word of words) {
      const { end } = this;
      const bytes = batchesOf(word);
      this.segments.push({ baseOffset: end, nextOffset: end + 1, bytes, maxTimestamp: 0, isClosed: true });
    }
  }

  override get log(): FakePartition['log'] {
    const read = async ({ offset }: { offset: number }) => ({
      buffers: [this.segments.find(({ baseOffset }) => baseOffset === offset)!.bytes],
      release: () => {},
    });
    return { ...super.log, read: read as unknown as FakePartition['log']['read'] };
  }
}

test('the replacement of a missing manifest has the transactions that are open at its end', async () => {
  const clock = new ManualClock(1_750_000_000_000);
  const settings = { segmentBytesMax: 100, retentionMs: -1 };
  const [lost, survivor] = [new ReadablePartition(clock, settings), new ReadablePartition(clock, settings)];
  const { store, run } = newCopier(clock, [lost]);
  lost.add('0:7', '1:8', '2:7', '3:7 commit', '4:8 commit');
  for (const segment of lost.segments.slice(2)) segment.isClosed = false;
  await run();
  survivor.remoteHead = lost.remoteHead;
  survivor.segments = structuredClone(lost.segments.slice(1)).map((each) => ({
    ...each,
    bytes: Buffer.from(each.bytes),
  }));
  survivor.setLeader(true, 6);
  for (const segment of lost.segments) segment.isClosed = true;
  await run();
  await store.remove([survivor.remoteHead!.manifest]);

  await newCopier(clock, [survivor], { store, hasTakenOver: () => true }).run();
  const { endOffset, ledger } = await manifestOf(store, survivor);
  const open = ledger!.open.map(({ producerId, firstOffset, outcome }) => `${producerId} ${firstOffset} ${outcome}`);
  assert.deepEqual([endOffset, ...open], [2, '7 0 partial', '8 1 whole']);
});
