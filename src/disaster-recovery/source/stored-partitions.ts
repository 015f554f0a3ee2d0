import { Limiter, type Uuid } from '../../base/index.ts';
import type { LogId, Offset } from '../../log/index.ts';
import type { ObjectStore } from '../../object-store/index.ts';
import {
  decodeManifest,
  manifestsByAge,
  parseObjectKey,
  parseTopicKey,
  RemoteFormatError,
  type RemoteManifest,
  TOPICS_PREFIX,
  topicPrefix,
} from '../../tiering/index.ts';
import type { Watermarks } from '../format/watermarks-copy.ts';
import { backupNoteKey } from './backups.ts';

/** Number of manifests read concurrently. */
const READS_AT_ONCE = 16;

/** A partition in the store, by its newest usable manifest. */
export interface StoredPartition {
  readonly id: LogId;
  readonly manifestKey: string;
  readonly manifest: RemoteManifest;
  /** Start of the gapless range: the manifest's start offset, or later if objects are missing. */
  readonly startOffset: Offset;
  /** The log start by the newest readable manifest, which may be newer than `manifest`, or by the watermarks. */
  readonly deletedTo: Offset;
  /** The end of a newer manifest that lacks objects. */
  readonly passedEnd: Offset | undefined;
  /** The key of the newest manifest, usable or not. */
  readonly newestKey: string;
}

/** What an earlier attempt of a restore has found in the manifests that the next one does not read. */
export interface EarlierFindings {
  readonly deletedTo?: Offset | undefined;
  readonly passedEnd?: Offset | undefined;
}

/** The objects of one partition as the store lists them. */
interface Listing {
  readonly id: LogId;
  readonly manifests: string[];
  readonly segments: Map<string, number>;
}

/** A sentence about objects of a topic that are missing or damaged. */
export interface Damage {
  readonly topicId: Uuid;
  readonly text: string;
}

export interface StoredTopics {
  readonly partitions: readonly StoredPartition[];
  readonly problems: readonly Damage[];
}

export interface Found extends StoredTopics {
  /** The topics that have the description of a backup. */
  readonly backups: readonly Pick<LogId, 'topic' | 'topicId'>[];
  /** The partitions that have only manifests after their `lastManifest`. */
  readonly superseded: readonly LogId[];
}

interface Selection {
  readonly topic?: Pick<LogId, 'topic' | 'topicId'>;
  /** Partitions whose leader needs nothing in the store. Segments without a manifest are a first upload there. */
  readonly unstored?: ReadonlySet<number>;
  readonly lastManifest?: (id: LogId) => string | undefined;
  readonly earlier?: (id: LogId) => EarlierFindings | undefined;
  /** Their log starts may be newer than those of the manifests. */
  readonly watermarks?: Watermarks;
}

/**
 * Finds the partitions of the topics that `isWanted`, or only those of `topic`. Uses the newest manifest whose objects
 * all exist, but none after the key that `lastManifest` returns. Rejects with ObjectStoreError.
 */
export async function findStoredPartitions(
  store: ObjectStore,
  isWanted: (topic: Pick<LogId, 'topic' | 'topicId'>) => boolean,
  selection: Selection = {},
): Promise<Found> {
  const { topic, unstored, lastManifest } = selection;
  const superseded: LogId[] = [];
  const backups: Pick<LogId, 'topic' | 'topicId'>[] = [];
  const reads = new Limiter(READS_AT_ONCE);
  const problems: Damage[] = [];
  const found: Promise<StoredPartition | undefined>[] = [];
  const read = async (listing: Listing): Promise<void> => {
    // Waits before more is listed, so that only a few listings are in memory.
    await reads.enter();
    const { id, manifests, segments } = listing;
    if (manifests.length === 0 && unstored?.has(id.partition) !== true) {
      const text = `${id.topic}-${id.partition}: the store has ${segments.size} segments and no manifest, so they cannot be used.`;
      problems.push({ topicId: id.topicId, text });
    }
    const lastKey = lastManifest?.(id);
    if (lastKey && manifests.length > 0 && manifests.every((key) => manifestsByAge(key, lastKey) > 0))
      superseded.push(id);
    found.push(newestUsable(store, listing, selection, problems).finally(() => reads.leave()));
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
  return { partitions, problems, backups: backups.filter(isWanted), superseded };
}

/** The store lists keys in order, so the objects of a partition follow each other. Adds to `backups`. */
async function* listPartitions(
  store: ObjectStore,
  prefix: string,
  backups: Pick<LogId, 'topic' | 'topicId'>[],
): AsyncIterable<Listing> {
  let current: Listing | undefined;
  for await (const { key, sizeBytes } of store.list(prefix)) {
    const name = parseObjectKey(key);
    if (name === undefined) {
      const topic = parseTopicKey(key);
      if (topic !== undefined && key === backupNoteKey(topic)) backups.push(topic);
      continue;
    }
    if (current?.id.topicId !== name.id.topicId || current.id.partition !== name.id.partition) {
      if (current !== undefined) yield current;
      current = { id: name.id, manifests: [], segments: new Map() };
    }
    if (name.baseOffset === undefined) current.manifests.push(key);
    else current.segments.set(key, sizeBytes);
  }
  if (current !== undefined) yield current;
}

/**
 * Returns the start offset of a restored partition, the number of earlier offsets lost to missing objects, and a
 * sentence about that loss or ''.
 */
export function startOf(stored: StoredPartition): { startOffset: Offset; lostAtStart: number; problem: string } {
  const wanted = Math.max(stored.manifest.startOffset, stored.deletedTo);
  const startOffset = Math.max(stored.startOffset, wanted);
  const lostAtStart = startOffset - wanted;
  // Nothing tells which transactions these were, unless they are among the last ones of this partition.
  const split = stored.manifest.ledger?.isUsed === true ? ' Transactions that wrote there may be visible in part.' : '';
  const problem = `Objects are missing in the store: offsets ${wanted} to ${startOffset - 1} are lost.${split}`;
  return { startOffset, lostAtStart, problem: lostAtStart === 0 ? '' : problem };
}

async function newestUsable(
  store: ObjectStore,
  { id, manifests, segments }: Listing,
  selection: Selection,
  problems: Damage[],
): Promise<StoredPartition | undefined> {
  const report = (text: string) => problems.push({ topicId: id.topicId, text: `${id.topic}-${id.partition}: ${text}` });
  const [lastKey, earlier] = [selection.lastManifest?.(id), selection.earlier?.(id)];
  const savedStart = selection.watermarks?.get(id.topicId, id.partition)?.startOffset ?? 0;
  const newestKey = manifests.sort(manifestsByAge).at(-1)!;
  let partial: StoredPartition | undefined;
  for (const manifestKey of manifests.toReversed()) {
    if (lastKey !== undefined && manifestsByAge(manifestKey, lastKey) > 0) continue;
    try {
      const manifest = decodeManifest(await store.get(manifestKey), manifestKey);
      const startOffset = completeFrom(manifest, segments);
      // Not the highest start of all manifests: that of a deposed leader may never have been committed.
      const deletedTo = Math.max(earlier?.deletedTo ?? partial?.deletedTo ?? manifest.startOffset, savedStart);
      const passedEnd = earlier?.passedEnd ?? partial?.manifest.endOffset;
      const usable: StoredPartition = { id, manifestKey, manifest, startOffset, deletedTo, passedEnd, newestKey };
      if (partial !== undefined && manifest.endOffset <= deletedTo) continue;
      // Objects with records that were deleted later are not needed.
      if (startOffset > Math.max(manifest.startOffset, deletedTo)) {
        partial ??= usable;
        continue;
      }
      if (partial !== undefined && partial.manifest.endOffset > manifest.endOffset) {
        const lost = `offsets ${manifest.endOffset} to ${partial.manifest.endOffset - 1} are lost`;
        report(`objects of ${partial.manifestKey} are missing, so an older manifest is used: ${lost}.`);
      }
      return usable;
    } catch (error) {
      if (!(error instanceof RemoteFormatError)) throw error;
      report(error.message);
    }
  }
  return partial;
}

/** The offset from which all segment objects exist and are complete. */
function completeFrom(manifest: RemoteManifest, present: ReadonlyMap<string, number>): Offset {
  const isMissing = ({ key, recordsBytes, indexBytes }: RemoteManifest['segments'][number]): boolean =>
    present.get(key) !== recordsBytes + indexBytes;
  const last = manifest.segments.findLast(isMissing);
  return last === undefined ? manifest.startOffset : Math.max(manifest.startOffset, last.nextOffset);
}
