import assert from 'node:assert/strict';
import { test } from 'node:test';
import { newestManifest } from '../../src/backup/manifests.ts';
import { type BackupContext, backUpPartition } from '../../src/backup/partition-backup.ts';
import { checkTarget, restorePartition } from '../../src/backup/partition-restore.ts';
import { checkSameLog } from '../../src/backup/same-log.ts';
import { readIndex } from '../../src/backup/segment-reader.ts';
import { SourceReader } from '../../src/backup/source-reader.ts';
import type { Transfer } from '../../src/backup/transfer.ts';
import { systemClock, systemRandom } from '../../src/base/index.ts';
import type { RawPartition } from '../../src/client/index.ts';
import { memoryStore } from '../../src/object-store/index.ts';
import { batchHeader } from '../../src/protocol/index.ts';
import { batchesOf, wordsOf } from '../recovery-points/batches.ts';
import { scriptedBackup } from './scripted-backup.ts';

const ABORTED = [{ producerId: 7, firstOffset: 0 }];

function backupOfWords(signal: AbortSignal) {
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
    const { save, restored } = backupOfWords(t.signal);
    await save(['0:7', '1:-', `2:7 ${end}`], { endOffset: 1, aborted: end === 'abort' ? ABORTED : [] });
    await save(['1:-', '3:7', `4:7 ${next}`], { startOffset: 1 });
    assert.deepEqual((await restored()).words, ['0:7', '1:-', `2:7 ${end}`, '3:7', `4:7 ${next}`]);
  });
}

test('a transaction stays aborted if its marker was in a gap at the end of a backup', async (t) => {
  const { save, restored } = backupOfWords(t.signal);
  await save(['0:7', '1:-', '2:7 abort'], { endOffset: 1, aborted: ABORTED });
  await save(['1:-'], { startOffset: 1, endOffset: 3 });
  await save(['1:-', '3:7', '4:7 commit'], { startOffset: 1 });
  assert.deepEqual((await restored()).words, ['0:7', '1:-', '2:7 abort', '3:7', '4:7 commit']);
});

test('a committed transaction is not hidden because its next records were compacted', async (t) => {
  const { save, restored } = backupOfWords(t.signal);
  await save(['0:7', '1:7', '2:7 commit'], { endOffset: 1 });
  await save(['2:7 commit'], { startOffset: 1 });
  assert.deepEqual((await restored()).words, ['0:7', '2:7 commit']);
});

test('a transaction is reported if compaction may have removed records of it behind the end of the backup', async (t) => {
  const { save, restored } = backupOfWords(t.signal);
  await save(['0:7', '1:8', '2:8 commit', '4:7 commit'], { endOffset: 2 });
  const { words, unverified } = await restored();
  assert.deepEqual(words, ['0:7', '1:8', '2:7 commit', '3:8 commit']);
  assert.deepEqual(
    unverified.map(({ producerId }) => producerId),
    [7],
  );
});

test('a transaction stays committed if its marker was behind a gap, and is compacted between two backups', async (t) => {
  const { save, restored } = backupOfWords(t.signal);
  await save(['0:7', '1:8', '3:7 commit'], { endOffset: 1 });
  await save(['1:8', '4:8 commit', '5:7', '6:7 abort'], {
    startOffset: 1,
    aborted: [{ producerId: 7, firstOffset: 5 }],
  });
  assert.deepEqual((await restored()).words, ['0:7', '1:8', '2:7 commit', '4:8 commit', '5:7', '6:7 abort']);
});

test('a transaction stays aborted if the partition is saved anew and ends in the gap of its marker', async (t) => {
  const { save, restored } = backupOfWords(t.signal);
  await save(['0:7', '1:-', '2:7 abort'], { aborted: ABORTED });
  await save(['1:-'], { startOffset: 1, endOffset: 5 });
  await save(['1:-', '5:7', '6:7 commit'], { startOffset: 1 });
  assert.deepEqual((await restored()).words, ['0:7', '1:-', '2:7 abort', '5:7', '6:7 commit']);
});

const abortedAt = (firstOffset: number, producerId: number) => ({ producerId, firstOffset });
const interrupt = () => Promise.reject(new Error('interrupted'));

/** Logs are words of `batchesOf`, separated by commas. */
function backupWithGaps(signal: AbortSignal) {
  const { context, logOf, save, manifest } = scriptedBackup(signal);
  type Script = Parameters<typeof save>[1];
  const batches = (words: string): Buffer[] => words.split(',').map((word) => batchesOf(word));
  /** The comparison with the saved records and the next fetch return all of `words`, and `later` answers the others. */
  const saveChanging = async (words: string, script: Script, later: RawPartition['fetch']) => {
    const { log, source } = logOf(batches(words), script);
    const { fetch } = log;
    const found = await newestManifest(context.store, source);
    let fetches = (found?.manifest.endOffset ?? 0) > source.startOffset ? -1 : 0;
    log.fetch = (...request) => (fetches++ <= 0 ? fetch(...request) : later(...request));
    return backUpPartition(source, found, log, context);
  };
  const restored = async (): Promise<string> => {
    const words: string[] = [];
    const log = { restore: async (bytes: Buffer) => words.push(...wordsOf(bytes)) } as unknown as RawPartition;
    const target = { topic: 'copy', partition: 0, startOffset: 0, endOffset: 0 };
    await restorePartition(await manifest(), log, target, context);
    return words.join();
  };
  /** Goes on with a restore whose target has `words`. The topic counts as not compacted, so only its end is compared. */
  const continueRestore = async (words: string) => {
    const { log, source } = logOf(batches(words), {});
    const target = { topic: 'copy', partition: 0, startOffset: 0, endOffset: source.endOffset };
    const saved = { ...(await manifest()), configs: {} };
    await checkTarget(saved, log, target, context);
    return restorePartition(saved, Object.assign(log, { restore: async () => 0 }), target, context);
  };
  return {
    continueRestore,
    save: (words: string, script: Script) => save(batches(words), script),
    saveChanging,
    fetchOf: (words: string, script: Script) => logOf(batches(words), script).log.fetch,
    manifest,
    restored,
  };
}

test("a commit marker that found no room in one gap does not commit its producer's next transaction", async (t) => {
  const { save, saveChanging, restored } = backupWithGaps(t.signal);
  await save('0:7,1:8,2:7 commit', { endOffset: 1 });
  await assert.rejects(
    saveChanging('0:7,1:8,2:7 commit,3:8 abort', { endOffset: 2, aborted: [abortedAt(1, 8)] }, interrupt),
    /interrupted/,
  );
  await save('3:8 abort,4:7,5:9,6:7 abort', {
    startOffset: 3,
    endOffset: 5,
    aborted: [abortedAt(1, 8), abortedAt(4, 7)],
  });
  await save('6:7 abort,7:9 commit', { startOffset: 6, aborted: [abortedAt(4, 7)] });
  // Offset 5 stays free. That 0:7 is hidden is the limit of `--with-deleted` in docs/internals/restores.md.
  assert.equal(await restored(), '0:7,1:8,2:8 abort,3:8 abort,4:7,6:7 abort,7:9 commit');
});

test('an aborted transaction stays aborted behind a marker that a restore inserts within it', async (t) => {
  const { save, restored } = backupWithGaps(t.signal);
  const aborted = [abortedAt(0, 7)];
  await save('0:7,1:8,2:7,3:-,4:9,5:7 abort', { endOffset: 1, aborted });
  await save('2:7,3:-,4:9,5:7 abort,6:8 commit', { startOffset: 2, endOffset: 4, aborted });
  const { isReplaced } = await save('3:-,5:7 abort,6:8 commit,7:9 commit,8:-', { startOffset: 3, aborted });
  assert.ok(isReplaced);
  assert.equal(await restored(), '0:7,1:7 abort,2:7,3:-,4:7 abort,5:7 abort,6:8 commit,7:9 commit,8:-');
});

test('aborted transactions that a run has just read do not end in a gap that compaction makes meanwhile', async (t) => {
  const { saveChanging, fetchOf, manifest, restored } = backupWithGaps(t.signal);
  const script = { endOffset: 6, aborted: [abortedAt(0, 7), abortedAt(1, 8)] };
  await saveChanging('0:7,1:8', script, fetchOf('3:7 abort,4:8 abort,5:-', script));
  // A backup with broken transactions cannot be attached.
  assert.deepEqual((await manifest()).ledger?.broken, []);
  assert.equal(await restored(), '0:7,1:8,3:7 abort,4:8 abort,5:-');
});

test('an aborted transaction that the broker has forgotten meanwhile still ends with its marker', async (t) => {
  const { saveChanging, fetchOf, manifest, restored } = backupWithGaps(t.signal);
  await saveChanging('0:7', { endOffset: 4, aborted: [abortedAt(0, 7)] }, fetchOf('2:-,3:7 abort', {}));
  assert.deepEqual((await manifest()).ledger?.broken, []);
  assert.equal(await restored(), '0:7,2:-,3:7 abort');
});

for (const [place, endOffset, later] of [
  ['between two fetches', 5, '3:7,4:7 commit'],
  ['at the end of the range', 3, '3:7,4:7 commit'],
  ['at the end of the log', 3, '1:-'],
  ['behind the end of the range', 2, '3:7,4:7 commit'],
] as const) {
  test(`a transaction stays aborted if its marker ${place} is compacted during the run`, async (t) => {
    const { save, saveChanging, fetchOf, restored } = backupWithGaps(t.signal);
    await saveChanging('0:7,1:-', { endOffset, aborted: [abortedAt(0, 7)] }, fetchOf(later, { endOffset }));
    await save('3:7,4:7 commit', { startOffset: 3 });
    assert.equal(await restored(), '0:7,1:-,2:7 abort,3:7,4:7 commit');
  });
}

test('a later commit marker behind the end of a backup does not commit an aborted transaction', async (t) => {
  const { saveChanging, fetchOf, restored } = backupWithGaps(t.signal);
  await saveChanging('0:7,1:-', { aborted: [abortedAt(0, 7)] }, fetchOf('4:7 commit', {}));
  assert.equal(await restored(), '0:7,1:-,2:7 abort');
});

test('a committed transaction is reported if a later abort marker behind the end of a backup hides it', async (t) => {
  const { saveChanging, fetchOf, manifest, restored } = backupWithGaps(t.signal);
  await saveChanging('0:7,1:-', {}, fetchOf('3:-,5:7 abort', {}));
  assert.equal(await restored(), '0:7,1:-,2:7 abort');
  assert.equal((await manifest()).ledger?.open[0]?.outcome, 'partial');
});

test('an aborted transaction needs no offset in a gap if the next marker of its producer aborts', async (t) => {
  const { save, saveChanging, restored } = backupWithGaps(t.signal);
  const aborted = [abortedAt(0, 7), abortedAt(1, 8)];
  await assert.rejects(saveChanging('0:7,1:8', { endOffset: 4, aborted }, interrupt), /interrupted/);
  await save('3:8 abort,4:7,5:7 commit', { startOffset: 3, aborted: [abortedAt(1, 8)] });
  assert.equal(await restored(), '0:7,1:8,2:7 abort,3:8 abort,4:7,5:7 commit');
});

test('a continued restore knows of an abort marker that found no room in an earlier gap', async (t) => {
  const { save, saveChanging, restored, continueRestore } = backupWithGaps(t.signal);
  const aborted = [abortedAt(0, 7), abortedAt(1, 8)];
  await assert.rejects(saveChanging('0:7,1:8', { endOffset: 4, aborted }, interrupt), /interrupted/);
  const plain = Array.from({ length: 120 }, (_, at) => `${at + 3}:-`).join();
  await save(plain, { startOffset: 3 });
  await save(`${plain},123:8,124:8 commit`, { startOffset: 3 });
  await assert.rejects(restored(), /no free offset/);
  await assert.rejects(continueRestore(`0:7,1:8,2:7 abort,${plain}`), /no free offset/);
});

test('a marker that a restore has added does not pass for that of another producer', async (t) => {
  const { save, continueRestore } = backupWithGaps(t.signal);
  await save('0:7,1:9 abort,2:7,3:7 commit', {});
  await assert.rejects(continueRestore('0:7,1:7 abort'), /has other records/);
});

test('a backup that ends in a gap goes on with a leader that has not compacted it', async (t) => {
  const { context, save, manifest, logOf } = scriptedBackup(t.signal);
  await save([batchesOf('0:-')], { endOffset: 2 });
  const all = ['0:-', '1:-', '2:-'].map((word) => batchesOf(word));
  const { log, source } = logOf(all);
  for (const batch of all.slice(1)) batchHeader.setPartitionLeaderEpoch(batch, 0, 1);
  const reader = new SourceReader(log, source, context);
  await assert.doesNotReject(
    checkSameLog(await manifest(), source, reader, { ...context, isOtherCluster: false, onDamage: assert.fail }),
  );
});

test('a restore does not go on in a target with a record that the backup has lost to compaction, under any policy', async (t) => {
  const { save, continueRestore } = backupWithGaps(t.signal);
  const plain = Array.from({ length: 120 }, (_, at) => `${at + 1}:-`).join();
  await save(plain, {});
  await save(`${plain},121:-`, {});
  await assert.rejects(continueRestore(`0:-,${plain}`), /has other records/);
});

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

for (const [name, later, outcome] of [
  ['has further records', ['1:8', '2:7', '3:7 commit'], 'partial'],
  ['has nothing further', [], 'whole'],
] as const) {
  test(`a backup waits for a new leader's high watermark to see that a transaction ${name}`, async (t) => {
    const answers = [
      { bytes: batchesOf('0:7'), lastStableOffset: 1 },
      { bytes: batchesOf(), lastStableOffset: 0 },
      { bytes: batchesOf(...later), lastStableOffset: 1 },
    ];
    const log = { fetch: async () => ({ ...answers.shift()!, aborted: [] }) } as unknown as RawPartition;
    const id = { topic: 'orders', topicId: 'AAAAAAAAAAAAAAAAAAAAAQ', partition: 0 };
    const store = memoryStore();
    const transfer = { skip() {}, add() {} } as unknown as Transfer;
    const context = { store, clock: systemClock, random: systemRandom, signal: t.signal, transfer };
    await backUpPartition({ ...id, configs: {}, startOffset: 0, endOffset: 1 }, undefined, log, context);
    const { manifest } = (await newestManifest(store, id))!;
    assert.equal(manifest.ledger?.open[0]?.outcome, outcome);
  });
}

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
