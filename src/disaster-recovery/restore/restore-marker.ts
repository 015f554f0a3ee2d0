import type { Uuid } from '../../base/index.ts';
import type { RestoreReport } from '../../cluster/index.ts';
import { type ObjectStore, ObjectStoreError } from '../../object-store/index.ts';
import { type Finding, finding } from '../../recovery-points/index.ts';
import { successorKey } from '../format/keys.ts';
import type { ListedCluster } from '../source/cluster-listing.ts';
import type { LogSource } from './continuation.ts';

/** Placeholder id for a lost cluster of which only topics remain. */
export const UNKNOWN = 'unknown';

/** The losses that an attempt found. Saved because the store no longer shows them once restored topics are uploaded. */
export type Losses = Pick<RestoreReport, 'partitions' | 'transactions'>;

/** State that a restore attempt saves for the next attempt. */
export interface Attempt {
  readonly losses?: Losses;
  /** By topic id and partition. Absent from release 0.4. */
  readonly sources?: Readonly<Record<Uuid, readonly LogSource[]>>;
  readonly findings?: readonly Finding[];
  /** The keys of the damaged segments that the user has been told of. */
  readonly reported?: readonly string[];
  /** The point that the user has chosen, or ''. Absent before release 0.6. */
  readonly point?: string;
  /** The keys of the snapshots that all attempts use. Absent before release 0.6. */
  readonly snapshots?: readonly string[] | undefined;
  /** Whether the source is the store of the new cluster. Absent from release 0.4. */
  readonly isSameStore?: boolean;
  /** Whether users, ACLs, quotas and settings are restored. Absent from release 0.4. */
  readonly hasSettings?: boolean;
  /** The groups whose offsets are restored. Absent from release 0.4. */
  readonly groups?: readonly string[];
}

/**
 * Content of a restore's marker object: the state in the first line, followed by the attempt as JSON. One that is begun
 * and has no losses only stops an earlier owner.
 */
export type RestoreMarker = Done | Begun;

interface Done {
  readonly state: 'done';
  /** The lost cluster's newest point at that time. A later one shows that it was not lost. */
  readonly lastPoint?: string | undefined;
}

interface Begun extends Attempt {
  readonly state: 'begun';
  /** Error message, if the marker cannot be parsed. It then counts as an unfinished attempt with unknown losses. */
  readonly unreadable?: string;
}

/** Records in the store that a cluster owns the topics of a lost one, which leaves them alone if it comes back. */
export function markSuccessor(store: ObjectStore, lost: Uuid, successor: Uuid, marker: RestoreMarker): Promise<void> {
  const {
    state,
    losses,
    lastPoint = '',
    ...rest
  }: Pick<RestoreMarker, 'state'> & Omit<Done, 'state'> & Attempt = marker;
  // Release 0.4 reads the second line as the losses, and ignores the third.
  const lines = losses === undefined ? lastPoint : `${JSON.stringify(losses)}\n${JSON.stringify(rest)}`;
  return store.put(successorKey(lost || UNKNOWN, successor), Buffer.from(`${state}\n${lines}`));
}

/** A lost cluster and all that were restored from it, directly or not. */
export function withSuccessors(clusters: ReadonlyMap<Uuid, ListedCluster>, lost: Uuid): Uuid[] {
  const found = new Set([lost || UNKNOWN]);
  for (const id of found) for (const successor of clusters.get(id)?.successors ?? []) found.add(successor);
  return [...found];
}

/**
 * A lost cluster and all that restores connect with it, by the marks of any store and in either direction. They have
 * the same topic ids, and so objects.
 */
export function ownersOf(clusters: readonly ListedCluster[], lost: Uuid): Uuid[] {
  const families = clusters.map(({ clusterId, successors }) => [clusterId, ...successors]);
  const owners = new Set([lost || UNKNOWN]);
  for (const id of owners) for (const each of families.filter((ids) => ids.includes(id)).flat()) owners.add(each);
  return [...owners];
}

/** The clusters except `ownId` that were restored from a lost one, or began to be, directly or not. */
export function otherSuccessors(clusters: ReadonlyMap<Uuid, ListedCluster>, lost: Uuid, ownId: Uuid): Uuid[] {
  const [_lost, ...successors] = withSuccessors(clusters, lost);
  return successors.filter((id) => id !== ownId);
}

/**
 * The restores that `ownId` has begun or completed, by the id of the lost cluster. `clusters`: those in its `store`.
 * Rejects with ObjectStoreError.
 */
export async function readOwnRestores(
  store: ObjectStore,
  clusters: ReadonlyMap<Uuid, ListedCluster>,
  ownId: Uuid,
): Promise<ReadonlyMap<Uuid, RestoreMarker>> {
  const restores = new Map<Uuid, RestoreMarker>();
  for (const { clusterId, successors } of clusters.values()) {
    const mark = successors.includes(ownId) ? await readRestoreMarker(store, clusterId, ownId) : undefined;
    if (mark === undefined || (mark.state === 'begun' && mark.losses === undefined)) continue;
    restores.set(clusterId === UNKNOWN ? '' : clusterId, mark);
  }
  return restores;
}

/** Release 0.4 does not say. The snapshots of a cluster are not copied from another store. */
export function wasSameStore({ isSameStore }: Attempt, { clusterId, copies }: ListedCluster): boolean {
  return isSameStore ?? (clusterId === '' || clusterId === UNKNOWN || copies.size > 0);
}

/**
 * An unfinished restore whose partial result is what `store` has of `chosen`: its own, or, if it has no snapshots, any
 * from another store. Rejects with ObjectStoreError.
 */
export async function unfinishedRestore(
  store: ObjectStore,
  clusters: ReadonlyMap<Uuid, ListedCluster>,
  chosen: ListedCluster,
  ownId: Uuid,
): Promise<({ readonly original: Uuid; readonly successor: Uuid } & Begun) | undefined> {
  for (const original of clusters.values()) {
    for (const successor of original.successors) {
      const isChosen = successor === chosen.clusterId;
      if (successor === ownId || (!isChosen && chosen.copies.size > 0)) continue;
      const mark = await readRestoreMarker(store, original.clusterId, successor);
      if (mark?.state !== 'begun' || mark.losses === undefined) continue;
      if (isChosen || !wasSameStore(mark, original)) return { ...mark, original: original.clusterId, successor };
    }
  }
  return undefined;
}

/** How far `successor` was restored from `lost`; undefined: not at all. Rejects with ObjectStoreError. */
export async function readRestoreMarker(
  store: ObjectStore,
  lost: Uuid,
  successor: Uuid,
): Promise<RestoreMarker | undefined> {
  const key = successorKey(lost || UNKNOWN, successor);
  try {
    const unreadable = `The object ${key} in ${store.description} is damaged, so it is not known how far the restore into ${successor} got, or what it lost.`;
    const losses = { partitions: [], transactions: [] };
    return decodeRestoreMarker(await store.get(key)) ?? { state: 'begun', losses, unreadable };
  } catch (error) {
    if (error instanceof ObjectStoreError && error.reason === 'missing') return undefined;
    throw error;
  }
}

/** How release 0.5 has saved the findings of an attempt. */
interface FindingsOf05 {
  readonly damage?: readonly Omit<Finding, 'severity'>[];
  readonly notes?: readonly Omit<Finding, 'severity'>[];
  readonly snapshotProblems?: readonly string[];
}

/** Undefined if the object is damaged. */
function decodeRestoreMarker(body: Buffer): RestoreMarker | undefined {
  const [state, second = '', rest = '{}'] = String(body).split('\n');
  if (state !== 'done' && state !== 'begun') return undefined;
  if (second === '') return { state };
  if (state === 'done') return { state, lastPoint: second };
  try {
    const losses = JSON.parse(second) as Losses;
    if (!Array.isArray(losses.partitions) || !Array.isArray(losses.transactions)) return undefined;
    const { damage = [], notes = [], snapshotProblems = [], ...attempt } = JSON.parse(rest) as Attempt & FindingsOf05;
    const findings = [
      ...snapshotProblems.map((text) => finding('damage', text)),
      ...damage.map(({ text, topicId }) => finding('damage', text, topicId)),
      ...notes.map(({ text, topicId }) => finding('note', text, topicId)),
    ];
    return { findings, ...attempt, state, losses };
  } catch {
    return undefined;
  }
}
