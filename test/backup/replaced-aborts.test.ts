import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readIndex } from '../../src/backup/segment-reader.ts';
import { batchesOf } from '../recovery-points/batches.ts';
import { scriptedBackup } from './scripted-backup.ts';

test('a partition that is saved anew lists only the aborted transactions that are left', async (t) => {
  const { context, save, manifest } = scriptedBackup(t.signal);
  const batches = (...words: string[]) => words.map((word) => batchesOf(word));
  const [kept, compacted] = [
    { producerId: 8, firstOffset: 0 },
    { producerId: 7, firstOffset: 1 },
  ];
  await save(batches('0:8', '1:7', '2:7 abort', '3:7', '4:7 commit', '5:8 abort'), { aborted: [kept, compacted] });
  await save(batches('3:7', '4:7 commit', '5:8 abort', '7:-'), { startOffset: 1, aborted: [kept] });
  const indexes = await Promise.all((await manifest()).segments.map((each) => readIndex(context.store, each)));
  assert.deepEqual(
    indexes.map(({ abortedTransactions }) => abortedTransactions.map((each) => [each.firstOffset, each.lastOffset])),
    [[[0, 1]], [[0, 5]]],
  );
});
