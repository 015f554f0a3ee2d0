import assert from 'node:assert/strict';
import { test } from 'node:test';
import { newestManifest } from '../../src/backup/manifests.ts';
import { backUpPartition } from '../../src/backup/partition-backup.ts';
import { checkTarget, restorePartition } from '../../src/backup/partition-restore.ts';
import { checkSameLog } from '../../src/backup/same-log.ts';
import { SourceReader } from '../../src/backup/source-reader.ts';
import type { RawPartition } from '../../src/client/index.ts';
import { batchHeader } from '../../src/protocol/index.ts';
import { batchesOf, wordsOf } from '../recovery-points/batches.ts';
import { scriptedBackup } from './scripted-backup.ts';

const abortedAt = (firstOffset: number, producerId: number) => ({ producerId, firstOffset });
const interrupt = () => Promise.reject(new Error('interrupted'));

/** Logs are words of `batchesOf`, separated by commas. */
function backup(signal: AbortSignal) {
  const { context, logOf, save, manifest } = scriptedBackup(signal);
  type Script = Parameters<typeof save>[1];
  const batches = (words: string): Buffer[] => words.split(',').map((word) => batchesOf(word));
  /** The first fetch returns all of `words`, and `later` answers the others. */
  const saveChanging = async (words: string, script: Script, later: RawPartition['fetch']) => {
    const { log, source } = logOf(batches(words), script);
    const { fetch } = log;
    let fetches = 0;
    log.fetch = (...request) => (fetches++ === 0 ? fetch(...request) : later(...request));
    return backUpPartition(source, await newestManifest(context.store, source), log, context);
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
  const { save, saveChanging, restored } = backup(t.signal);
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
  // Offset 5 stays free. That 0:7 is hidden is the limit of `--with-deleted` in docs/differences.md.
  assert.equal(await restored(), '0:7,1:8,2:8 abort,3:8 abort,4:7,6:7 abort,7:9 commit');
});

test('an aborted transaction stays aborted behind a marker that a restore inserts within it', async (t) => {
  const { save, restored } = backup(t.signal);
  const aborted = [abortedAt(0, 7)];
  await save('0:7,1:8,2:7,3:-,4:9,5:7 abort', { endOffset: 1, aborted });
  await save('2:7,3:-,4:9,5:7 abort,6:8 commit', { startOffset: 2, endOffset: 4, aborted });
  const { isReplaced } = await save('3:-,5:7 abort,6:8 commit,7:9 commit,8:-', { startOffset: 3, aborted });
  assert.ok(isReplaced);
  assert.equal(await restored(), '0:7,1:7 abort,2:7,3:-,4:7 abort,5:7 abort,6:8 commit,7:9 commit,8:-');
});

test('aborted transactions that a run has just read do not end in a gap that compaction makes meanwhile', async (t) => {
  const { saveChanging, fetchOf, manifest, restored } = backup(t.signal);
  const script = { endOffset: 6, aborted: [abortedAt(0, 7), abortedAt(1, 8)] };
  await saveChanging('0:7,1:8', script, fetchOf('3:7 abort,4:8 abort,5:-', script));
  // A backup with broken transactions cannot be attached.
  assert.deepEqual((await manifest()).ledger?.broken, []);
  assert.equal(await restored(), '0:7,1:8,3:7 abort,4:8 abort,5:-');
});

test('an aborted transaction that the broker has forgotten meanwhile still ends with its marker', async (t) => {
  const { saveChanging, fetchOf, manifest, restored } = backup(t.signal);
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
    const { save, saveChanging, fetchOf, restored } = backup(t.signal);
    await saveChanging('0:7,1:-', { endOffset, aborted: [abortedAt(0, 7)] }, fetchOf(later, { endOffset }));
    await save('3:7,4:7 commit', { startOffset: 3 });
    assert.equal(await restored(), '0:7,1:-,2:7 abort,3:7,4:7 commit');
  });
}

test('a later commit marker behind the end of a backup does not commit an aborted transaction', async (t) => {
  const { saveChanging, fetchOf, restored } = backup(t.signal);
  await saveChanging('0:7,1:-', { aborted: [abortedAt(0, 7)] }, fetchOf('4:7 commit', {}));
  assert.equal(await restored(), '0:7,1:-,2:7 abort');
});

test('a committed transaction is reported if a later abort marker behind the end of a backup hides it', async (t) => {
  const { saveChanging, fetchOf, manifest, restored } = backup(t.signal);
  await saveChanging('0:7,1:-', {}, fetchOf('3:-,5:7 abort', {}));
  assert.equal(await restored(), '0:7,1:-,2:7 abort');
  assert.equal((await manifest()).ledger?.open[0]?.outcome, 'partial');
});

test('an aborted transaction needs no offset in a gap if the next marker of its producer aborts', async (t) => {
  const { save, saveChanging, restored } = backup(t.signal);
  const aborted = [abortedAt(0, 7), abortedAt(1, 8)];
  await assert.rejects(saveChanging('0:7,1:8', { endOffset: 4, aborted }, interrupt), /interrupted/);
  await save('3:8 abort,4:7,5:7 commit', { startOffset: 3, aborted: [abortedAt(1, 8)] });
  assert.equal(await restored(), '0:7,1:8,2:7 abort,3:8 abort,4:7,5:7 commit');
});

test('a continued restore knows of an abort marker that found no room in an earlier gap', async (t) => {
  const { save, saveChanging, restored, continueRestore } = backup(t.signal);
  const aborted = [abortedAt(0, 7), abortedAt(1, 8)];
  await assert.rejects(saveChanging('0:7,1:8', { endOffset: 4, aborted }, interrupt), /interrupted/);
  const plain = Array.from({ length: 120 }, (_, at) => `${at + 3}:-`).join();
  await save(plain, { startOffset: 3 });
  await save(`${plain},123:8,124:8 commit`, { startOffset: 3 });
  await assert.rejects(restored(), /no free offset/);
  await assert.rejects(continueRestore(`0:7,1:8,2:7 abort,${plain}`), /no free offset/);
});

test('a marker that a restore has added does not pass for that of another producer', async (t) => {
  const { save, continueRestore } = backup(t.signal);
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
  const { save, continueRestore } = backup(t.signal);
  const plain = Array.from({ length: 120 }, (_, at) => `${at + 1}:-`).join();
  await save(plain, {});
  await save(`${plain},121:-`, {});
  await assert.rejects(continueRestore(`0:-,${plain}`), /has other records/);
});
