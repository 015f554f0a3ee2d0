import assert from 'node:assert/strict';
import { test } from 'node:test';
import { restorePartition } from '../../src/backup/partition-restore.ts';
import type { RawPartition } from '../../src/client/index.ts';
import { batchesOf, wordsOf } from '../recovery-points/batches.ts';
import { scriptedBackup } from './scripted-backup.ts';

const ABORTED = [{ producerId: 7, firstOffset: 0 }];

function backup(signal: AbortSignal) {
  const { context, save, manifest } = scriptedBackup(signal);
  const restored = async () => {
    const words: string[] = [];
    const log = { restore: async (batches: Buffer) => words.push(...wordsOf(batches)) } as unknown as RawPartition;
    const target = { topic: 'copy', partition: 0, startOffset: 0, endOffset: 0 };
    return { words, ...(await restorePartition(await manifest(), log, target, context)) };
  };
  const saveWords = (words: string[], script: Parameters<typeof save>[1]) =>
    save(
      words.map((word) => batchesOf(word)),
      script,
    );
  return { save: saveWords, restored };
}

for (const [end, next] of [
  ['abort', 'commit'],
  ['commit', 'abort'],
]) {
  test(`a transaction keeps its outcome if its ${end} marker is compacted between two backups`, async (t) => {
    const { save, restored } = backup(t.signal);
    await save(['0:7', '1:-', `2:7 ${end}`], { endOffset: 1, aborted: end === 'abort' ? ABORTED : [] });
    await save(['1:-', '3:7', `4:7 ${next}`], { startOffset: 1 });
    assert.deepEqual((await restored()).words, ['0:7', '1:-', `2:7 ${end}`, '3:7', `4:7 ${next}`]);
  });
}

test('a transaction stays aborted if its marker was in a gap at the end of a backup', async (t) => {
  const { save, restored } = backup(t.signal);
  await save(['0:7', '1:-', '2:7 abort'], { endOffset: 1, aborted: ABORTED });
  await save(['1:-'], { startOffset: 1, endOffset: 3 });
  await save(['1:-', '3:7', '4:7 commit'], { startOffset: 1 });
  assert.deepEqual((await restored()).words, ['0:7', '1:-', '2:7 abort', '3:7', '4:7 commit']);
});

test('a committed transaction is not hidden because its next records were compacted', async (t) => {
  const { save, restored } = backup(t.signal);
  await save(['0:7', '1:7', '2:7 commit'], { endOffset: 1 });
  await save(['2:7 commit'], { startOffset: 1 });
  assert.deepEqual((await restored()).words, ['0:7', '2:7 commit']);
});

test('a transaction is reported if compaction may have removed records of it behind the end of the backup', async (t) => {
  const { save, restored } = backup(t.signal);
  await save(['0:7', '1:8', '2:8 commit', '4:7 commit'], { endOffset: 2 });
  const { words, unverified } = await restored();
  assert.deepEqual(words, ['0:7', '1:8', '2:7 commit', '3:8 commit']);
  assert.deepEqual(
    unverified.map(({ producerId }) => producerId),
    [7],
  );
});

test('a transaction stays committed if its marker was behind a gap, and is compacted between two backups', async (t) => {
  const { save, restored } = backup(t.signal);
  await save(['0:7', '1:8', '3:7 commit'], { endOffset: 1 });
  await save(['1:8', '4:8 commit', '5:7', '6:7 abort'], {
    startOffset: 1,
    aborted: [{ producerId: 7, firstOffset: 5 }],
  });
  assert.deepEqual((await restored()).words, ['0:7', '1:8', '2:7 commit', '4:8 commit', '5:7', '6:7 abort']);
});

test('a transaction stays aborted if the partition is saved anew and ends in the gap of its marker', async (t) => {
  const { save, restored } = backup(t.signal);
  await save(['0:7', '1:-', '2:7 abort'], { aborted: ABORTED });
  await save(['1:-'], { startOffset: 1, endOffset: 5 });
  await save(['1:-', '5:7', '6:7 commit'], { startOffset: 1 });
  assert.deepEqual((await restored()).words, ['0:7', '1:-', '2:7 abort', '5:7', '6:7 commit']);
});
