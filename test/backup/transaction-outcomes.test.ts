import assert from 'node:assert/strict';
import { test } from 'node:test';
import { inspect } from 'node:util';
import { manifestKeys, newestManifest } from '../../src/backup/manifests.ts';
import { type BackupContext, backUpPartition } from '../../src/backup/partition-backup.ts';
import { restorePartition } from '../../src/backup/partition-restore.ts';
import { planPartition } from '../../src/backup/prune-partition.ts';
import { readIndex, readSegment } from '../../src/backup/segment-reader.ts';
import { manifestFrom } from '../../src/backup/trim.ts';
import type { RawPartition } from '../../src/client/index.ts';
import { affectedTransactions, ledgerOf } from '../../src/recovery-points/index.ts';
import type { RemoteManifest } from '../../src/tiering/index.ts';
import { wordsOf } from '../recovery-points/batches.ts';
import { SeededRandom } from '../support/system/random.ts';
import { scriptedBackup } from './scripted-backup.ts';
import { type Entry, isAborted, SourceModel } from './source-model.ts';

const ID = { topic: 'orders', topicId: 'AAAAAAAAAAAAAAAAAAAAAQ', partition: 0 };
const INTERRUPTION = new Error('interrupted');

/** With both compactions and interruptions, the source is also compacted during a backup. */
type Fault = 'deletions' | 'compactions' | 'interruptions';

const MIXES: readonly { readonly faults: readonly Fault[]; readonly seeds: number }[] = [
  { faults: ['deletions', 'interruptions'], seeds: 50 },
  { faults: ['compactions', 'interruptions'], seeds: 50 },
  { faults: ['deletions', 'compactions'], seeds: 200 },
  { faults: ['deletions', 'compactions', 'interruptions'], seeds: 200 },
];

interface History {
  readonly faults: readonly Fault[];
  readonly random: SeededRandom;
  readonly source: SourceModel;
  readonly context: BackupContext;
  readonly trace: string[];
}

/** Changes the source and backs it up, several times. The last backup is complete. */
async function play(history: History): Promise<RemoteManifest> {
  const { faults, random, source, context } = history;
  const happens = (fault: Fault, chance: number): boolean => faults.includes(fault) && random.next() < chance;
  for (let runsLeft = random.between(1, 7); runsLeft > 0; runsLeft--) {
    for (let writes = random.between(2, 14); writes > 0; writes--) source.write();
    if (happens('deletions', 0.5)) source.deleteRecords();
    while (happens('compactions', 0.5)) source.compact();
    await backUp(history, runsLeft > 1 && happens('interruptions', 0.4) ? random.between(0, 6) : undefined);
  }
  return (await newestManifest(context.store, ID))!.manifest;
}

/** `failingFetch`: the number of the fetch that fails, from 0. */
async function backUp({ faults, random, source, context, trace }: History, failingFetch?: number): Promise<void> {
  const { startOffset, stableOffset: endOffset } = source;
  trace.push(`backup from ${startOffset} to ${endOffset} of ${source}`);
  let fetches = 0;
  const log: Pick<RawPartition, 'fetch' | 'stableEnd'> = {
    stableEnd: async () => source.stableOffset,
    fetch: async (offset, _bytesMax, isStableOnly = true) => {
      if (fetches++ === failingFetch) {
        trace.push(`  fetch ${offset} fails`);
        throw INTERRUPTION;
      }
      if (faults.includes('compactions') && faults.includes('interruptions') && random.next() < 0.15) {
        source.compact();
        trace.push(`  compacted to ${source}`);
      }
      const answer = source.fetch(offset, isStableOnly);
      trace.push(`  fetch ${offset}: ${wordsOf(answer.bytes)}`);
      return answer;
    },
  };
  const configs = { 'cleanup.policy': faults.includes('compactions') ? 'compact,delete' : 'delete' };
  const found = await newestManifest(context.store, ID);
  await backUpPartition({ ...ID, configs, startOffset, endOffset }, found, log as RawPartition, context).catch(
    (error) => {
      if (error !== INTERRUPTION) throw error;
    },
  );
}

/** The records and markers among the words of `wordsOf`. */
function parse(words: readonly string[]) {
  return words
    .filter((word) => !word.includes('..'))
    .map((word) => {
      const [offset, producer, marker] = word.split(/[: ]/);
      return { offset: Number(offset), producerId: producer === '-' ? undefined : Number(producer), marker };
    });
}

/** Whether the segments hold every marker that their records need, so that a cluster can serve them as they are. */
function isServedAsStored({ faults, source }: History, manifest: RemoteManifest): boolean {
  const { broken, knownFrom } = ledgerOf(manifest);
  if (broken.length > 0) return false;
  if (faults.includes('compactions')) return manifest.startOffset >= source.startOffset;
  return !manifest.segments.some(
    ({ nextOffset }, at) => nextOffset <= knownFrom && nextOffset < (manifest.segments[at + 1]?.baseOffset ?? 0),
  );
}

/** Reads each segment as a consumer with `read_committed` does, with the aborted transactions of its index. */
async function checkSegments({ source, context, trace }: History, manifest: RemoteManifest): Promise<void> {
  for (const segment of manifest.segments) {
    const { abortedTransactions } = await readIndex(context.store, segment);
    const words: string[] = [];
    for await (const bytes of readSegment(context.store, segment)) words.push(...wordsOf(bytes));
    trace.push(`segment ${words}, aborted ${abortedTransactions.map((it) => `${it.firstOffset}:${it.producerId}`)}`);
    const ahead = abortedTransactions.toSorted((a, b) => a.firstOffset - b.firstOffset);
    const aborting = new Set<number>();
    for (const { offset, producerId, marker } of parse(words)) {
      while (ahead.length > 0 && ahead[0]!.firstOffset <= offset) aborting.add(Number(ahead.shift()!.producerId));
      if (producerId === undefined) continue;
      if (marker === 'abort') aborting.delete(producerId);
      if (marker !== undefined) continue;
      assert.equal(aborting.has(producerId), isAborted(source.written[offset]!), `the index is wrong about ${offset}`);
    }
  }
}

/** Prunes the partition as if only its last run had a point. */
async function pruned({ source, context }: History): Promise<RemoteManifest> {
  const { store, signal } = context;
  const manifests = new Set((await manifestKeys(store, ID)).slice(-1));
  const { trim, unneeded } = await planPartition(store, { ...ID, manifests, deletedTo: source.startOffset }, signal);
  await trim();
  await store.remove(unneeded.map(({ key }) => key));
  return (await newestManifest(store, ID))!.manifest;
}

/** Restores a backup, and divides its records by the markers that follow them. */
async function restore({ source, context, trace }: History, manifest: RemoteManifest) {
  const words: string[] = [];
  const log: Pick<RawPartition, 'restore'> = { restore: async (batches) => words.push(...wordsOf(batches)) };
  const target = { topic: 'copy', partition: 0, startOffset: 0, endOffset: 0 };
  trace.push(`restore from ${manifest.startOffset}`);
  await restorePartition(manifest, log as RawPartition, target, context);
  trace.push(`  ${words}`);
  const visible: Entry[] = [];
  const hidden: Entry[] = [];
  const open = new Map<number, Entry[]>();
  for (const { offset, producerId, marker } of parse(words)) {
    if (producerId === undefined) visible.push(source.written[offset]!);
    else if (marker === undefined) open.set(producerId, [...(open.get(producerId) ?? []), source.written[offset]!]);
    else {
      (marker === 'commit' ? visible : hidden).push(...(open.get(producerId) ?? []));
      open.delete(producerId);
    }
  }
  assert.deepEqual([...open.keys()], [], 'transactions stay open');
  return { visible, hidden };
}

async function checkRestore(history: History, manifest: RemoteManifest): Promise<void> {
  const { source } = history;
  const { visible, hidden } = await restore(history, manifest);
  for (const { offset, transaction } of visible)
    assert.ok(transaction === undefined || transaction.end?.outcome === 'commit', `${offset} is wrongly committed`);

  const report = affectedTransactions([{ ...ID, ledger: ledgerOf(manifest), missingSinceMs: undefined }]);
  for (const { offset, transaction } of hidden.filter((entry) => !isAborted(entry))) {
    const isReported = report.some(
      ({ state, firstOffset }) => state === 'hidden' && source.written[firstOffset]!.transaction === transaction,
    );
    // docs/internals/restores.md: "With `--with-deleted`, a committed transaction can be hidden without a report if the topic
    // removed its marker between two backups." No other restore has records before the start of the source.
    const isExcused = offset < source.startOffset && !source.has(transaction!.end!.offset);
    assert.ok(isReported || isExcused, `${offset} is hidden without a report`);
  }

  for (const entry of source.liveRecords.filter(({ offset }) => offset < manifest.endOffset)) {
    const isIncomplete = hidden.includes(entry) && entry.transaction!.end!.offset >= manifest.endOffset;
    assert.ok(visible.includes(entry) || isIncomplete, `${entry.offset} is lost`);
  }
}

async function check(seed: number, faults: readonly Fault[], signal: AbortSignal): Promise<void> {
  const random = new SeededRandom(seed);
  const { context } = scriptedBackup(signal);
  const history: History = { faults, random, source: new SourceModel(random), context, trace: [] };
  try {
    const manifest = await play(history);
    const { knownFrom, open, broken } = ledgerOf(manifest);
    history.trace.push(`ledger ${inspect({ knownFrom, open, broken })}`);
    assert.equal(manifest.endOffset, history.source.stableOffset, 'the backup ends early');
    if (isServedAsStored(history, manifest)) await checkSegments(history, manifest);
    await checkRestore(history, manifestFrom(manifest, history.source.startOffset));
    await checkRestore(history, manifest);
    const rest = await pruned(history);
    assert.ok(rest.segments.every(({ nextOffset }) => nextOffset > history.source.startOffset));
    if (isServedAsStored(history, manifest)) await checkSegments(history, rest);
    await checkRestore(history, rest);
    for (let writes = 0; writes < 5; writes++) history.source.write();
    await backUp(history);
    await checkRestore(history, (await newestManifest(context.store, ID))!.manifest);
  } catch (cause) {
    throw new Error([`seed ${seed}: ${cause}`, ...history.trace].join('\n'), { cause });
  }
}

for (const { faults, seeds } of MIXES) {
  test(`restored transactions keep their outcomes despite ${faults.join(', ')}`, async (t) => {
    for (let seed = 1; seed <= seeds; seed++) await check(seed, faults, t.signal);
  });
}
