import { topicNoteKey } from '../../backup/index.ts';
import { Limiter, type Uuid } from '../../base/index.ts';
import type { LogId, Offset } from '../../log/index.ts';
import type { ObjectStore } from '../../object-store/index.ts';
import { damageIn, type Finding } from '../../recovery-points/index.ts';
import {
  decodeManifest,
  type IntactPart,
  intactPart,
  isLeftOutBy,
  isLeftOutKey,
  latestMark,
  manifestsByAge,
  manifestsPrefix,
  parseObjectKey,
  parseTopicKey,
  partitionPrefix,
  RemoteFormatError,
  type RemoteManifest,
  type RemoteSegment,
  TOPICS_PREFIX,
  topicPrefix,
} from '../../tiering/index.ts';
import type { Watermarks } from '../format/watermarks-snapshot.ts';
import { compareWithPoint, type SourcePoint, unreportedPart } from './source-point.ts';

/** Number of manifests read concurrently. */
const READS_AT_ONCE = 16;

/** A partition in the store, by the manifest that has most of its records. */
export interface StoredPartition extends IntactPart, Choice {
  readonly id: LogId;
  readonly manifest: RemoteManifest;
  /** The key of the newest manifest, usable or not. */
  readonly newestKey: string;
  /** The key of the newest manifest that was considered. */
  readonly readKey: string;
}

/** What was chosen for a partition. A restore saves it, since a log that it has begun cannot begin again. */
export interface Choice {
  /** '': no manifest. */
  readonly manifestKey: string;
  /** The log start by the newest readable manifest, or by the watermarks. */
  readonly deletedTo?: Offset | undefined;
  /** The end of the newest readable manifest, if the last of its records are lost. */
  readonly passedEnd?: Offset | undefined;
  /** The base offsets of the segments that are missing or damaged. */
  readonly lost?: readonly Offset[] | undefined;
}

/** The objects of one partition as the store lists them. */
interface Listing {
  readonly id: LogId;
  readonly manifests: string[];
  /** The mark of what the latest restore has left out. */
  readonly mark: string | undefined;
  readonly segments: Map<string, number>;
}

export interface StoredTopics {
  readonly partitions: readonly StoredPartition[];
  readonly problems: readonly Finding[];
}

export interface Found extends StoredTopics {
  /** The topics that have the description of a backup. */
  readonly backups: readonly Pick<LogId, 'topic' | 'topicId'>[];
}

export interface Selection {
  readonly topic?: Pick<LogId, 'topic' | 'topicId'>;
  /** Partitions whose leader needs nothing in the store. Segments without a manifest are a first upload there. */
  readonly unstored?: ReadonlySet<number>;
  readonly earlier?: (id: LogId) => Choice | undefined;
  readonly point?: SourcePoint;
  /** Whether a cluster's uploads belong to another history, as those of a drill. */
  readonly isForeign?: (clusterId: Uuid) => boolean;
  /** Why segments that were read are damaged, by their keys. */
  readonly damaged?: ReadonlyMap<string, string> | undefined;
  /** Their log starts may be newer than those of the manifests. */
  readonly watermarks?: Watermarks;
}

/**
 * Finds the partitions of the topics that `isWanted`, or only those of `topic`. Rejects with ObjectStoreError.
 */
export async function findStoredPartitions(
  store: ObjectStore,
  isWanted: (topic: Pick<LogId, 'topic' | 'topicId'>) => boolean,
  selection: Selection = {},
): Promise<Found> {
  const { topic, unstored, point } = selection;
  const backups: Pick<LogId, 'topic' | 'topicId'>[] = [];
  const reads = new Limiter(READS_AT_ONCE);
  const problems: Finding[] = [];
  const found: Promise<StoredPartition | undefined>[] = [];
  const read = async (listing: Listing): Promise<void> => {
    // Waits before more is listed, so that only a few listings are in memory.
    await reads.enter();
    const { id, manifests, segments } = listing;
    const isFirstUpload = unstored?.has(id.partition) ?? (Boolean(point?.id) && !point!.parts.has(manifestsPrefix(id)));
    if (manifests.length === 0 && !isFirstUpload) {
      problems.push(damageIn(id, `the store has ${segments.size} segments and no manifest, so they cannot be used.`));
    }
    found.push(readPartition(store, listing, selection, problems).finally(() => reads.leave()));
    found.at(-1)!.catch(() => {});
  };
  for await (const listing of listPartitions(
    store,
    topic === undefined ? TOPICS_PREFIX : topicPrefix(topic),
    backups,
  )) {
    if (isWanted(listing.id)) await read(listing);
  }
  const partitions = (await Promise.all(found)).filter((each) => each !== undefined);
  return { partitions, problems, backups: backups.filter(isWanted) };
}

/** The store lists keys in order, so the objects of a partition follow each other. Adds to `backups`. */
async function* listPartitions(
  store: ObjectStore,
  prefix: string,
  backups: Pick<LogId, 'topic' | 'topicId'>[],
): AsyncIterable<Listing> {
  let current: Listing | undefined;
  // Marks sort before the manifests of their partition.
  const marks: string[] = [];
  for await (const { key, sizeBytes } of store.list(prefix)) {
    const name = parseObjectKey(key);
    if (name === undefined) {
      if (isLeftOutKey(key)) marks.push(key);
      const topic = parseTopicKey(key);
      if (topic !== undefined && key === topicNoteKey(topic)) backups.push(topic);
      continue;
    }
    if (current?.id.topicId !== name.id.topicId || current.id.partition !== name.id.partition) {
      if (current !== undefined) yield current;
      const mark = latestMark(marks.splice(0).filter((each) => each.startsWith(partitionPrefix(name.id))));
      current = { id: name.id, mark, manifests: [], segments: new Map() };
    }
    if (name.baseOffset === undefined) current.manifests.push(key);
    else current.segments.set(key, sizeBytes);
  }
  if (current !== undefined) yield current;
}

interface Candidate {
  readonly manifestKey: string;
  readonly manifest: RemoteManifest;
  readonly lost: readonly RemoteSegment[];
}

/**
 * Chooses the manifest from which a partition is restored. If the newest one has lost segments, older ones are tried up
 * to the first complete one, and the one with most intact offsets wins.
 *
 * Example: manifest 9 has merged eight small objects into one, which is lost. Manifest 8 names the small objects. If
 * the store still has them, it has more of the records, and is used.
 */
async function readPartition(
  store: ObjectStore,
  { id, manifests, segments, mark }: Listing,
  selection: Selection,
  problems: Finding[],
): Promise<StoredPartition | undefined> {
  const report = (text: string) => problems.push(damageIn(id, text));
  const { point, damaged } = selection;
  const earlier = selection.earlier?.(id);
  const newestKey = manifests.sort(manifestsByAge).at(-1)!;
  const unreported = unreportedPart(point, manifests[0] ?? '');
  if (unreported !== undefined) report(unreported);
  let deletedTo = earlier?.deletedTo ?? selection.watermarks?.get(id.topicId, id.partition)?.startOffset ?? 0;
  const isLost = ({ key, baseOffset, nextOffset, recordsBytes, indexBytes }: RemoteSegment): boolean =>
    nextOffset > deletedTo &&
    (segments.get(key) !== recordsBytes + indexBytes ||
      damaged?.has(key) === true ||
      earlier?.lost?.includes(baseOffset) === true);
  const isAllowed = (key: string): boolean =>
    earlier === undefined ? !point?.isExact || compareWithPoint(point, key) <= 0 : key === earlier.manifestKey;
  let newest: Candidate | undefined;
  let best: Candidate | undefined;
  for await (const [manifestKey, manifest] of ownManifests(
    store,
    manifests.filter(isAllowed),
    mark,
    selection,
    report,
  )) {
    // Not the highest start of all manifests: that of a deposed leader may never have been committed.
    if (newest === undefined) deletedTo = Math.max(deletedTo, manifest.startOffset);
    const candidate = { manifestKey, manifest, lost: manifest.segments.filter(isLost) };
    newest ??= candidate;
    if (best === undefined || isBetter(candidate, best, deletedTo)) best = candidate;
    if (candidate.lost.length === 0) break;
  }
  if (best === undefined || newest === undefined) return undefined;
  for (const { key } of newest.lost) if (damaged?.has(key)) report(damaged.get(key)!);
  const part = await intactPart(store, best.manifest, deletedTo, best.lost);
  const [{ endOffset }, newestEnd] = [part.intact, newest.manifest.endOffset];
  if (endOffset < newestEnd) {
    const older = best === newest ? '' : ', so an older manifest is used';
    report(`objects of ${newest.manifestKey} are missing${older}: offsets ${endOffset} to ${newestEnd - 1} are lost.`);
  }
  const passedEnd = earlier?.passedEnd ?? (endOffset < newestEnd ? newestEnd : undefined);
  return {
    id,
    ...best,
    ...part,
    lost: best.lost.map(({ baseOffset }) => baseOffset),
    deletedTo,
    passedEnd,
    newestKey,
    readKey: newest.manifestKey,
  };
}

/** Reads the cluster's manifests, newest first. Another cluster's manifest is the last resort, and counts as damage. */
async function* ownManifests(
  store: ObjectStore,
  keys: readonly string[],
  mark: string | undefined,
  { point, isForeign }: Selection,
  report: (text: string) => void,
): AsyncIterable<readonly [string, RemoteManifest]> {
  let foreign: readonly [string, RemoteManifest] | undefined;
  let hasOwn = false;
  for (const key of keys.toReversed()) {
    try {
      const manifest = decodeManifest(await store.get(key), key);
      const { clusterId } = manifest;
      const isNamed = point !== undefined && compareWithPoint(point, key) === 0;
      // A restored cluster does not continue what its restore has left out, as with --point.
      const isLeftOut =
        Boolean(point?.id) && clusterId !== point!.clusterId && mark !== undefined && isLeftOutBy(mark, key);
      // An attached topic has duplicates of the manifests of its source.
      if (
        clusterId !== undefined &&
        (isLeftOut || isForeign?.(clusterId)) &&
        !isNamed &&
        key.startsWith(topicPrefix(manifest))
      )
        foreign ??= [key, manifest];
      else {
        hasOwn = true;
        yield [key, manifest];
      }
    } catch (error) {
      if (!(error instanceof RemoteFormatError)) throw error;
      report(error.message);
    }
  }
  if (hasOwn || foreign === undefined || (point?.id && !point.parts.has(manifestsPrefix(foreign[1])))) return;
  report(
    `the cluster ${foreign[1].clusterId} has replaced its objects, so it is restored with the changes of that cluster.`,
  );
  yield foreign;
}

/** With the same records, a complete manifest is better: its ledger knows how the transactions at its end went on. */
function isBetter(older: Candidate, best: Candidate, deletedTo: Offset): boolean {
  const countOf = ({ manifest, lost }: Candidate): number =>
    lost.reduce(
      (count, { baseOffset, nextOffset }) => count - (nextOffset - Math.max(baseOffset, deletedTo)),
      manifest.endOffset - Math.max(manifest.startOffset, deletedTo),
    );
  return countOf(older) > 0 && countOf(older) + Number(older.lost.length === 0) > countOf(best);
}
