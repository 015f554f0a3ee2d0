import type { Uuid } from '../../base/index.ts';
import type { ObjectStore } from '../../object-store/index.ts';
import {
  damageIn,
  type Finding,
  finding,
  PointError,
  PointFolder,
  type RecoveryPoint,
} from '../../recovery-points/index.ts';
import { manifestsByAge, parseObjectKey, parseTopicKey } from '../../tiering/index.ts';
import { parseSnapshotKey, partOf, pointsPrefix, SOURCE_POINT } from '../format/keys.ts';
import { type ListedCluster, listClusters } from './cluster-listing.ts';
import { snapshotDamage } from './cluster-source.ts';

/** The point that a restore reads. What it names and the store lacks is damage. */
export interface SourcePoint extends RecoveryPoint {
  /** False: the later versions that its cluster has stored count too, so that no upload is lost. */
  readonly isExact: boolean;
}

/** Oldest first. Rejects with ObjectStoreError. */
export async function pointIds(store: ObjectStore, clusterId: Uuid): Promise<string[]> {
  if (clusterId === '') return [];
  return (await new PointFolder(store, pointsPrefix(clusterId)).list()).ids.filter((id) => id !== SOURCE_POINT);
}

/**
 * Reads the point `asked`, or with '' the newest usable one. A store without points, as of earlier releases, is imported
 * as a point without parts, so that all its objects are later versions. Rejects with ObjectStoreError or PointError.
 */
export async function readSourcePoint(
  store: ObjectStore,
  clusterId: Uuid,
  asked: string,
  findings: Finding[],
): Promise<SourcePoint> {
  const folder = new PointFolder(store, pointsPrefix(clusterId));
  if (asked !== '') return { ...(await folder.read(asked)), isExact: true };
  for (const id of (await pointIds(store, clusterId)).reverse()) {
    try {
      return { ...(await folder.read(id)), isExact: false };
    } catch (error) {
      if (!(error instanceof PointError)) throw error;
      findings.push(finding('damage', `${error.message} Objects may be missing without notice.`));
    }
  }
  return { id: '', storeId: '', clusterId, timeMs: -1, parts: new Map(), isExact: false };
}

/** Compares a snapshot or manifest with the version that the point names: above 0 if it is later, or none is named. */
export function compareWithPoint({ parts }: Pick<RecoveryPoint, 'parts'>, key: string): number {
  const [folder] = partOf(key);
  return parts.has(folder) ? manifestsByAge(key, folder + parts.get(folder)) : 1;
}

/** Only the named snapshots, and their earlier versions. */
export function upTo(cluster: ListedCluster, parts: SourcePoint['parts']): ListedCluster {
  const copies = [...cluster.copies].map(
    ([series, all]) => [series, all.filter(({ key }) => compareWithPoint({ parts }, key) <= 0)] as const,
  );
  return { ...cluster, copies: new Map(copies.filter(([, versions]) => versions.length > 0)) };
}

/** The parts below `prefix` of which neither the point's version nor a later one is `present`. */
export function missingParts(point: SourcePoint, present: readonly string[], prefix = ''): string[] {
  const covered = new Set(present.filter((key) => compareWithPoint(point, key) >= 0).map((key) => partOf(key)[0]));
  const missing = [...point.parts.keys()].filter((folder) => folder.startsWith(prefix) && !covered.has(folder));
  return missing.map((folder) => folder + point.parts.get(folder));
}

export function missingPart(key: string): Finding {
  const id = parseObjectKey(key)?.id;
  const text = `The recovery point names ${key}, which is missing or unusable. An older version is used, if there is one.`;
  return id === undefined ? snapshotDamage(parseSnapshotKey(key)?.kind, text) : damageIn(id, text);
}

/** Damage, if the store has `key` and a chosen point does not know which version of that part it needs. */
export function unreportedPart(point: SourcePoint | undefined, key: string): string | undefined {
  const [folder] = partOf(key);
  if (point?.isExact !== true || !point.unreported?.includes(folder)) return undefined;
  return `The recovery point lacks ${folder}, because no node had reported it yet. Choose a later point, or none.`;
}

/** The points of all clusters in a store. `onDamage` gets those that cannot be read. Rejects with ObjectStoreError. */
export async function* readPoints(store: ObjectStore, onDamage: (text: string) => void): AsyncIterable<RecoveryPoint> {
  for (const clusterId of (await listClusters(store)).keys()) {
    const folder = new PointFolder(store, pointsPrefix(clusterId));
    for (const id of await pointIds(store, clusterId)) {
      try {
        yield await folder.read(id);
      } catch (error) {
        if (!(error instanceof PointError)) throw error;
        // A running cluster may have deleted it since the listing.
        if ((await pointIds(store, clusterId)).includes(id)) onDamage(error.message);
      }
    }
  }
}

/** The id of the last point with objects of a topic, if a later one lacks them. Rejects with ObjectStoreError. */
export async function lastPointWith(store: ObjectStore, topicId: Uuid): Promise<string | undefined> {
  const points: { readonly id: string; readonly timeMs: number; readonly hasTopic: boolean }[] = [];
  for await (const { id, timeMs, parts } of readPoints(store, () => {}))
    points.push({ id, timeMs, hasTopic: [...parts.keys()].some((name) => parseTopicKey(name)?.topicId === topicId) });
  const last = points.sort((a, b) => a.timeMs - b.timeMs).findLast(({ hasTopic }) => hasTopic);
  return last === points.at(-1) ? undefined : last?.id;
}
