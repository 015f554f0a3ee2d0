import assert from 'node:assert/strict';
import { test } from 'node:test';
import { newestManifest } from '../../src/backup/manifests.ts';
import { type BackupContext, backUpPartition } from '../../src/backup/partition-backup.ts';
import { restorePartition } from '../../src/backup/partition-restore.ts';
import { systemClock, systemRandom } from '../../src/base/index.ts';
import type { RawPartition } from '../../src/client/index.ts';
import { memoryStore } from '../../src/object-store/index.ts';
import { batchesOf, wordsOf } from '../recovery-points/batches.ts';

/** Restores a backup that was interrupted after `0:7` and `1:8`, and that lacks offset 2, the abort marker of 8. */
async function restored(signal: AbortSignal, endOf7: 'commit' | 'abort'): Promise<string[]> {
  const id = { topic: 'orders', topicId: 'AAAAAAAAAAAAAAAAAAAAAQ', partition: 0 };
  const store = memoryStore();
  const transfer = { skip() {}, add() {} };
  const context = { store, clock: systemClock, random: systemRandom, signal, transfer } as unknown as BackupContext;
  const aborted = [
    { producerId: 8, firstOffset: 1 },
    ...(endOf7 === 'abort' ? [{ producerId: 7, firstOffset: 0 }] : []),
  ];
  const run = async (startOffset: number, words: string[], listed: typeof aborted) => {
    const fetch = async (offset: number) => {
      if (offset > startOffset) throw new Error('interrupted');
      return { bytes: batchesOf(...words), lastStableOffset: 6, aborted: listed };
    };
    const source = { ...id, configs: {}, startOffset, endOffset: 6 };
    return backUpPartition(source, await newestManifest(store, id), { fetch } as unknown as RawPartition, context);
  };
  await assert.rejects(run(0, ['0:7', '1:8'], aborted), /interrupted/);
  await run(3, [`3:7 ${endOf7}`, '4:8', '5:8 commit'], aborted.slice(1));
  const words: string[] = [];
  const restore = async (batches: Buffer) => words.push(...wordsOf(batches));
  const target = { topic: 'copy', partition: 0, startOffset: 0, endOffset: 0 };
  const { manifest } = (await newestManifest(store, id))!;
  await restorePartition(manifest, { restore } as unknown as RawPartition, target, context);
  return words;
}

test('aborted transactions get the offsets of a small gap first', async (t) => {
  assert.deepEqual(await restored(t.signal, 'commit'), ['0:7', '1:8', '2:8 abort', '3:7 commit', '4:8', '5:8 commit']);
});

test('a restore fails if a gap has no room to abort a transaction', (t) =>
  assert.rejects(restored(t.signal, 'abort'), /orders-0: .* aborted transaction at offset 1/));
