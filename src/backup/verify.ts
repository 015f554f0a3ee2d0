import type { ObjectStore } from '../object-store/index.ts';
import { batchHeader, iterateBatches } from '../protocol/index.ts';
import { missingIn } from '../recovery-points/index.ts';
import { missedEpoch, type RemoteManifest, SegmentIndexBuilder } from '../tiering/index.ts';
import { uncopiedOffsets } from './chosen-topics.ts';
import { BackupError, isUnreadable, missedText, withoutManifest, withoutNote } from './errors.ts';
import { isAttached, type SavedTopic } from './importer.ts';
import { newestManifest, unnamedSegments } from './manifests.ts';
import { isCompacted } from './saved-settings.ts';
import { checkIndex, readSegment } from './segment-reader.ts';
import { type Survey, type SurveyOptions, survey } from './survey.ts';
import type { Transfer } from './transfer.ts';
import { readUncompacted } from './uncompacted.ts';
import { inParallel } from './workers.ts';

const ATTEMPTS_MAX = 5;

export interface VerifyOptions extends SurveyOptions {
  readonly parallel: number;
  readonly signal: AbortSignal;
  readonly transfer: Transfer;
  /** See BackupOptions. */
  readonly acceptsGaps?: ((topic: string) => boolean) | undefined;
  /** Receives the damage that belongs to no partition. Default: it is thrown. */
  readonly onDamage?: (text: string) => void;
  readonly onNote?: (text: string) => void;
}

export interface VerifiedPartition {
  readonly topic: string;
  readonly topicId: string;
  /** See ListedTopic. */
  readonly generation: number;
  readonly partition: number;
  readonly startOffset: number;
  readonly endOffset: number;
  readonly records: number;
  readonly bytes: number;
  /** Offsets without records in a topic that is not compacted. */
  readonly missingOffsets: number;
  /** Offsets at the end that the last backup has not saved, because it was interrupted, failed, or is still running. */
  readonly uncopiedOffsets: number;
  /** Names the records that the topic had deleted before a run could save them. */
  readonly missed: string | null;
  /** The first problem, with file and position. */
  readonly error: string | null;
}

type Checked = Omit<VerifiedPartition, 'uncopiedOffsets' | 'generation' | 'missed'>;

/** A saved topic. `generation` numbers the topics that had the same name, from 1, oldest first. */
export interface ListedTopic extends SavedTopic {
  readonly generation: number;
  /** See SavedGeneration. */
  readonly isDeleted: boolean;
}

function throwDamage(text: string): void {
  throw new BackupError(text);
}

type ListOptions = Partial<Pick<VerifyOptions, 'point' | 'findTiered' | 'signal' | 'onDamage' | 'onNote'>>;

/** The topics in a store, by name and generation. `topics`: only those with these names; null: all. */
export async function listBackup(
  store: ObjectStore,
  topics: readonly string[] | null,
  options: ListOptions = {},
): Promise<readonly ListedTopic[]> {
  return listTopics(await reportedSurvey(store, topics, options), topics, options.onDamage ?? throwDamage);
}

async function reportedSurvey(
  store: ObjectStore,
  topics: readonly string[] | null,
  options: ListOptions,
): Promise<Survey> {
  const { onNote, onDamage = throwDamage } = options;
  const surveyed = await survey(store, { ...options, topics });
  for (const { severity, text } of surveyed.findings) (severity === 'note' ? onNote : onDamage)?.(text);
  if (surveyed.tieredError !== undefined) onDamage(surveyed.tieredError.message);
  return surveyed;
}

/** `onDamage` is called for each topic that cannot be read, and for each damaged manifest of the others. */
async function listTopics(
  surveyed: Survey,
  topics: readonly string[] | null,
  onDamage: (text: string, topic: string) => void,
): Promise<readonly ListedTopic[]> {
  const found = surveyed.generations;
  const listed: ListedTopic[] = [];
  for (const name of [...found.keys()].filter((each) => topics?.includes(each) !== false).sort()) {
    for (const [at, id] of found.get(name)!.entries()) {
      try {
        const saved = await surveyed.topic(id);
        if (saved.damage !== undefined) throw withoutNote(saved.damage);
        listed.push({ ...saved, generation: at + 1, isDeleted: id.isDeleted === true });
      } catch (error) {
        if (!isUnreadable(error)) throw error;
        onDamage(error.message, name);
        continue;
      }
      const { unreadable, doubts = [], fallbacks = [] } = listed.at(-1)!;
      for (const text of [...unreadable.values(), ...doubts, ...fallbacks]) onDamage(text, name);
    }
  }
  return listed;
}

/** Reads a whole backup and checks all of it. Damage ends only the check of its partition. */
export async function verifyBackup(store: ObjectStore, options: VerifyOptions): Promise<VerifiedPartition[]> {
  const { topics, parallel, signal, transfer, onDamage = throwDamage } = options;
  const unreadable = new Set<string>();
  const surveyed = await reportedSurvey(store, topics, options);
  const listed = await listTopics(surveyed, topics, (text, topic) => {
    unreadable.add(topic);
    onDamage(text);
  });
  const saved = listed.filter((topic) => !isAttached(topic)).map((topic) => asFinal(topic, options));
  const missing = topics?.find((topic) => !unreadable.has(topic) && !saved.some(({ note }) => note.topic === topic));
  if (missing !== undefined) throw new BackupError(`${store.description} has no topic ${missing}`);
  if (saved.length + unreadable.size === 0) throw new BackupError(`there is no backup in ${store.description}`);
  const manifests = saved.flatMap(readableManifests);
  for (const { startOffset, endOffset } of manifests) transfer.expect(endOffset - startOffset);
  const tiered = new Set(saved.filter(({ note }) => note.savedMs === 0).map(({ note }) => note.topicId));
  const results = new Map<RemoteManifest, Checked>();
  await inParallel(parallel, manifests, async (manifest) => {
    results.set(manifest, await (tiered.has(manifest.topicId) ? verifyTiered : verifySaved)(store, manifest, options));
  });
  for (const manifest of saved.flatMap((each) => (each.isExact ? [] : each.missing.map((at) => each.manifests[at]!)))) {
    const error = tiered.has(manifest.topicId) ? await unnamedSegments(store, manifest) : interrupted(store, manifest);
    results.set(manifest, { ...results.get(manifest)!, error });
  }
  const damage = new Set<string>();
  for (const { note } of saved) {
    signal.throwIfAborted();
    for (const text of (await surveyed.groups(note)).damage) damage.add(text);
    for (const text of await surveyed.noteDamage(note))
      damage.add(`${text}. "chronik restore" does not need it, but other readers do: repeat the backup`);
  }
  for (const text of damage) onDamage(text);
  return saved.flatMap((topic) =>
    readableManifests(topic).map((manifest) => ({
      ...results.get(manifest)!,
      generation: topic.generation,
      uncopiedOffsets: uncopiedOffsets(topic.note, manifest),
      missed: options.acceptsGaps?.(manifest.topic) === true ? null : missedIn(topic, manifest),
    })),
  );
}

/** In a compacted topic, a gap proves nothing, and a restore leaves out all deleted records. */
function missedIn({ note }: SavedTopic, manifest: RemoteManifest): string | null {
  if (isCompacted(manifest.configs)) return null;
  const deletedTo = note.ranges?.[manifest.partition]?.startOffset ?? 0;
  const ranges = missingIn(manifest, deletedTo).filter(([, last]) => last < deletedTo);
  return ranges.length === 0 ? null : missedText(note.topic, manifest.partition, ranges);
}

/** No run can complete the backup of a deleted topic, so only what it has is checked. */
function asFinal(topic: ListedTopic, { onNote }: VerifyOptions): ListedTopic {
  const { ranges: _, groups: __, ...note } = topic.note;
  const isUnfinished =
    topic.missing.length > 0 || topic.manifests.some((each) => uncopiedOffsets(topic.note, each) > 0);
  if (!topic.isDeleted || !isUnfinished || topic.unreadable.size > 0) return topic;
  onNote?.(`${note.topic} (${note.topicId}) was deleted before a backup of it had finished`);
  return { ...topic, note, missing: [] };
}

function readableManifests({ manifests, unreadable }: SavedTopic): RemoteManifest[] {
  return manifests.filter(({ partition }) => !unreadable.has(partition));
}

function interrupted(store: ObjectStore, { topic, topicId, partition }: RemoteManifest): string {
  return `${withoutManifest(store, topic, partition)}, or remove topics/${topic}/${topicId} if you need none of its partitions`;
}

/** Also reads the segments that only `--with-deleted` restores. */
async function verifySaved(store: ObjectStore, manifest: RemoteManifest, options: VerifyOptions): Promise<Checked> {
  const checked = await verifyPartition(store, manifest, false, options);
  try {
    const kept = checked.error === null ? await readUncompacted(store, manifest) : undefined;
    if (kept === undefined) return checked;
    options.transfer.expect(kept.endOffset - kept.startOffset);
    return { ...checked, error: (await verifyPartition(store, kept, false, options)).error };
  } catch (error) {
    if (!isUnreadable(error)) throw error;
    return { ...checked, error: error.message };
  }
}

/** Begins again after an error if the cluster that owns the store has replaced segments meanwhile. */
async function verifyTiered(store: ObjectStore, first: RemoteManifest, options: VerifyOptions): Promise<Checked> {
  for (let manifest = first, attempt = 1; ; attempt++) {
    const checked = await verifyPartition(store, manifest, true, options);
    if (checked.error === null || attempt === ATTEMPTS_MAX || options.point !== undefined) return checked;
    const newest = (await newestManifest(store, manifest, options.signal).catch(() => undefined))?.manifest;
    const named = new Set(newest?.segments.map(({ key }) => key));
    if (newest === undefined || manifest.segments.every(({ key }) => named.has(key))) return checked;
    manifest = newest;
    options.transfer.expect(newest.endOffset - newest.startOffset);
  }
}

async function verifyPartition(
  store: ObjectStore,
  manifest: RemoteManifest,
  isTiered: boolean,
  { signal, transfer }: VerifyOptions,
): Promise<Checked> {
  const { topic, topicId, partition, startOffset, endOffset, segments, configs } = manifest;
  let [next, records, bytesRead, missingOffsets] = [startOffset, 0, 0, 0];
  let error: string | null = null;
  try {
    // After a restore, manifests of releases up to 0.4.0 can name objects before their start, which nobody reads.
    for (const segment of segments.filter(({ nextOffset }) => nextOffset > startOffset)) {
      const places = new SegmentIndexBuilder();
      let position = 0;
      for await (const bytes of readSegment(store, segment, signal)) {
        signal.throwIfAborted();
        const before = next;
        for (const at of iterateBatches(bytes)) {
          const baseOffset = batchHeader.baseOffset(bytes, at);
          // A cluster that reads its store refuses such a batch. The CRC does not cover the epoch.
          const epoch = isTiered ? missedEpoch(manifest.epochs, bytes, at) : undefined;
          if (epoch !== undefined) {
            throw new BackupError(
              `${store.description}/${segment.key}, byte ${position + at}: the leader epoch is not ${epoch}`,
            );
          }
          places.add(position + at, baseOffset, batchHeader.maxTimestamp(bytes, at));
          if (!isCompacted(configs)) missingOffsets += Math.max(0, baseOffset - next);
          next = batchHeader.lastOffset(bytes, at) + 1;
          if (!batchHeader.isControl(bytes, at)) records += batchHeader.recordsCount(bytes, at);
        }
        position += bytes.length;
        bytesRead += bytes.length;
        transfer.add(next - before, bytes.length);
      }
      await checkIndex(store, segment, places, signal);
    }
    if (!isCompacted(configs)) missingOffsets += Math.max(0, endOffset - next);
  } catch (failure) {
    if (signal.aborted || !(failure instanceof Error)) throw failure;
    error = failure.message;
  }
  return { topic, topicId, partition, startOffset, endOffset, records, bytes: bytesRead, missingOffsets, error };
}
