import { listed } from '../base/index.ts';
import type { ObjectStore, StoredObject } from '../object-store/index.ts';
import type { Finding } from '../recovery-points/index.ts';
import { parseObjectKey, partitionPrefix, topicPrefix } from '../tiering/index.ts';
import { BackupError, isDamage } from './errors.ts';
import { hasAny, objectsBelow, refuseClusterStore } from './location.ts';
import { groupNotesOf, usableTopicNote } from './notes.ts';
import { type BackupPoint, BackupPoints, formerTopics, POINTS, topicKey, topicOfKey } from './points.ts';
import { type KeptPartition, type PartitionPrune, planPartition } from './prune-partition.ts';
import { inParallel } from './workers.ts';

export interface PruneOptions {
  /** Number of the newest points that stay; at least 1. */
  readonly keep: number;
  /** Keeps the records and topics that the cluster had deleted at all points that stay. */
  readonly keepDeleted?: boolean | undefined;
  readonly parallel: number;
  readonly signal: AbortSignal;
}

export interface PrunePlan {
  /** The ids of the points to delete. */
  readonly points: readonly string[];
  /** The names of the deleted topics that leave the backup. */
  readonly topics: readonly string[];
  /** How much smaller the backup gets. */
  readonly bytes: number;
  readonly findings: readonly Finding[];
  /** No point that an interruption leaves lacks a part of a topic that stays. */
  readonly steps: readonly (() => Promise<void>)[];
}

/**
 * Finds what the cluster did not have at any of the points that stay. Throws BackupError if one of those cannot be
 * read.
 */
export async function planPrune(store: ObjectStore, options: PruneOptions): Promise<PrunePlan> {
  const { keep, parallel, signal } = options;
  await refuseClusterStore(store);
  const points = new BackupPoints(store);
  const { ids, keys } = await points.folder.list();
  if (ids.length === 0) throw new BackupError(`${store.description} has no recovery points: run a backup first`);
  const { newest, pointKeys, partitions, former } = await readKept(points, ids.slice(-keep), options);
  const erased = await erasedTopics(store, newest, former, options);
  const [plans, findings] = [[] as PartitionPrune[], [] as Finding[]];
  const sharing: string[] = [];
  await inParallel(parallel, partitions, async (place) => {
    signal.throwIfAborted();
    if (erased.has(topicKey(place)) || !newest.topics.has(topicKey(place))) return;
    try {
      const plan = await planPartition(store, place, signal);
      plans.push(plan);
      if (plan.keepsDeleted) sharing.push(`${place.topic}-${place.partition}`);
    } catch (error) {
      if (!isDamage(error)) throw error;
      const text = `nothing is deleted, because old points may be needed for ${place.topic}-${place.partition}: ${error.message}`;
      findings.push({ severity: 'damage', topicId: place.topicId, text });
    }
  });
  if (findings.length > 0) return { points: [], topics: [], bytes: 0, findings, steps: [] };
  if (sharing.length > 0)
    findings.push({
      severity: 'note',
      text: `deleted records of ${listed(sharing.sort())} stay in the backup's files, because each such batch also has a record that is not deleted. A restore hides them. To erase them, delete the rest of the batch, then back up and prune again`,
    });
  const old = ids.slice(0, -keep);
  const oldKeys = old.map((id) => POINTS + id);
  // A running backup writes its base before its point.
  const bases = keys.filter((key) => !pointKeys.has(key) && !oldKeys.includes(key) && key < POINTS + newest.id);
  const objects = [...plans.flatMap(({ unneeded }) => unneeded), ...[...erased.values()].flat()];
  const keysOf = (areSegments: boolean): string[] =>
    objects.map(({ key }) => key).filter((key) => (parseObjectKey(key)?.baseOffset !== undefined) === areSegments);
  const removal = (some: readonly string[]) => async () => (some.length === 0 ? undefined : store.remove(some));
  return {
    points: old,
    topics: [...erased].flatMap(([key, { length }]) => (length === 0 ? [] : topicOfKey(key).topic)),
    bytes:
      objects.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0) -
      plans.reduce((sum, { addedBytes }) => sum + addedBytes, 0),
    findings,
    steps: [
      removal(oldKeys),
      removal(bases),
      () => inParallel(parallel, plans, ({ trim }) => trim()),
      removal(keysOf(true)),
      removal(keysOf(false)),
      removal(plans.flatMap(({ marks }) => marks)),
    ],
  };
}

/**
 * `former`: the keys of the topics that all these points have as deleted or replaced. A point that lacks a topic or a
 * partition proves nothing: the cluster may have had it while its first run was unfinished.
 */
async function readKept(points: BackupPoints, ids: readonly string[], { keepDeleted }: PruneOptions) {
  const pointKeys = new Set<string>();
  let former: ReadonlySet<string> | undefined;
  const partitions = new Map<string, KeptPartition & { readonly manifests: Set<string> }>();
  let newest: BackupPoint | undefined;
  for (const id of ids) {
    const point = await points.read(id);
    if (point instanceof BackupError)
      throw new BackupError(`${point.message} Nothing is deleted: put back a good copy, or delete that object`);
    newest = point;
    for (const key of points.folder.keysOf(point)) pointKeys.add(key);
    const gone = new Set([...formerTopics(point)].filter((key) => isGone(point, key)));
    former = new Set([...(former ?? gone)].filter((key) => gone.has(key)));
    for (const { note, manifestKeys } of point.topics.values()) {
      for (const [partition, manifest] of manifestKeys.entries()) {
        const place = { topic: note.topic, topicId: note.topicId, partition };
        const known = partitions.get(partitionPrefix(place));
        const startOffset = known === undefined && id !== ids[0] ? 0 : (note.ranges?.[partition]?.startOffset ?? 0);
        partitions.set(partitionPrefix(place), {
          ...place,
          manifests: (known?.manifests ?? new Set<string>()).add(manifest),
          deletedTo: keepDeleted === true ? undefined : Math.min(startOffset, known?.deletedTo ?? startOffset),
        });
      }
    }
  }
  return { newest: newest!, pointKeys, partitions: partitions.values(), former: former! };
}

/** A restore can bring back an earlier topic of a name, so the order of saving counts only for those of other clusters. */
function isGone({ deleted = {}, topics, clusterId }: BackupPoint, key: string): boolean {
  return key in deleted || topics.get(key)?.note.clusterId !== clusterId;
}

/** The objects to delete, by the key of their topic. A topic that an earlier prune has erased has none. */
async function erasedTopics(
  store: ObjectStore,
  newest: BackupPoint,
  former: ReadonlySet<string>,
  { keepDeleted, parallel }: PruneOptions,
): Promise<Map<string, StoredObject[]>> {
  const erased = new Map<string, StoredObject[]>();
  const groupNotes = former.size === 0 ? undefined : await groupNotesOf(store);
  await inParallel(parallel, former, async (key) => {
    const id = topicOfKey(key);
    // The restore of a cluster brings topics back, and an unfinished run may have saved one since.
    const isBack = ((await usableTopicNote(store, id))?.savedMs ?? 0) > newest.timeMs;
    if (isBack || (keepDeleted === true && (await hasAny(store, topicPrefix(id))))) return;
    const objects = await objectsBelow(store, topicPrefix(id));
    erased.set(key, objects.length === 0 ? [] : [...(groupNotes!.get(id.topicId) ?? []), ...objects]);
  });
  return erased;
}

export async function prune({ steps }: PrunePlan, signal: AbortSignal): Promise<void> {
  for (const step of steps) {
    signal.throwIfAborted();
    await step();
  }
}
