import type { Uuid } from '../../base/index.ts';
import type { StoreToken } from '../../metadata/index.ts';

/*
 * clusters/<cluster id>/metadata/<version>              topics, settings, users, ACLs, quotas
 * clusters/<cluster id>/watermarks/<version>            high watermarks and leader epochs of all partitions
 * clusters/<cluster id>/advances/<version>              the watermarks that have changed since, if there are many partitions
 * clusters/<cluster id>/offsets/<partition>/<version>   committed offsets in one partition of __consumer_offsets
 * clusters/<cluster id>/shares/<partition>/<version>    start offsets in one partition of __share_group_state
 * clusters/<cluster id>/schemas/<number>/<version>      the batches of the schema registry's topic; see schemasNumber
 * clusters/<cluster id>/points/<id>                     recovery points, which name these snapshots and all manifests
 * clusters/<cluster id>/store/<store id>                shows that this is the store which the metadata means
 * clusters/<cluster id>/alive/<version>                 heartbeat, rewritten while the cluster runs
 * clusters/<cluster id>/successors/<cluster id>         another cluster was restored from this one, and owns its topics
 * clusters/<cluster id>/tokens/<generation>-<id>        tells the cluster from copies of its data folders
 */

/** The folder of all clusters. */
export const CLUSTERS = 'clusters/';

const KINDS = ['metadata', 'watermarks', 'advances', 'offsets', 'shares', 'schemas', 'alive'] as const;

export type SnapshotKind = (typeof KINDS)[number];

/**
 * Key prefix of one kind of snapshot. `partition`: the partition for offsets, or the {@link schemasNumber} for schemas.
 */
export function snapshotPrefix(clusterId: Uuid, kind: SnapshotKind, partition?: number): string {
  const folder = `${CLUSTERS}${clusterId}/${kind}/`;
  return partition === undefined ? folder : `${folder}${partition}/`;
}

/**
 * Derives a folder number from the id of the schema registry's topic. Terms restart when the topic is recreated, so
 * each incarnation needs its own folder. Release 0.2 wrote its versions without one.
 */
export function schemasNumber(topicId: Uuid): number {
  return Buffer.from(topicId, 'base64url').readUIntBE(0, 6);
}

/** The folder that names the clusters restored from this one. */
export function successorsPrefix(clusterId: Uuid): string {
  return `${CLUSTERS}${clusterId}/${SUCCESSORS}/`;
}

/** Shows that the cluster `successorId` was restored from `clusterId`. */
export function successorKey(clusterId: Uuid, successorId: Uuid): string {
  return successorsPrefix(clusterId) + successorId;
}

/** Version of a snapshot: the term of the leader that wrote it, and the number of that leader's earlier writes. */
export interface SnapshotVersion {
  readonly term: number;
  readonly counter: number;
}

const SUCCESSORS = 'successors';
const DIGITS = 16;

/** Names sort by term and counter, so a leader that was replaced cannot write a newer version. */
export function versionName({ term, counter }: SnapshotVersion): string {
  return `${String(term).padStart(DIGITS, '0')}-${String(counter).padStart(DIGITS, '0')}`;
}

/** The parsed key of a snapshot. */
export interface SnapshotKey extends SnapshotVersion {
  readonly key: string;
  readonly clusterId: Uuid;
  readonly kind: SnapshotKind;
  /** -1 if the key has no number. */
  readonly partition: number;
}

const COPY = new RegExp(`^${CLUSTERS}([\\w-]+)/(${KINDS.join('|')})/(?:(\\d+)/)?(\\d{16})-(\\d{16})$`);
const SUCCESSOR = new RegExp(`^${CLUSTERS}([\\w-]+)/${SUCCESSORS}/([\\w-]+)$`);

/** Returns undefined if `key` is not the key of a snapshot. */
export function parseSnapshotKey(key: string): SnapshotKey | undefined {
  const [, clusterId, kind, partition, term, counter] = COPY.exec(key) ?? [];
  if (clusterId === undefined) return undefined;
  if (kind !== 'schemas' && (partition !== undefined) !== (kind === 'offsets' || kind === 'shares')) return undefined;
  return {
    key,
    clusterId,
    kind: kind as SnapshotKind,
    partition: Number(partition ?? -1),
    term: Number(term),
    counter: Number(counter),
  };
}

/** Undefined if `key` names no successor. */
export function parseSuccessorKey(key: string): { clusterId: Uuid; successorId: Uuid } | undefined {
  const [, clusterId, successorId] = SUCCESSOR.exec(key) ?? [];
  return clusterId === undefined || successorId === undefined ? undefined : { clusterId, successorId };
}

export function tokensPrefix(clusterId: Uuid): string {
  return `${CLUSTERS}${clusterId}/tokens/`;
}

/** Keys sort by generation. */
export function tokenKey(clusterId: Uuid, { generation, id }: StoreToken): string {
  return `${tokensPrefix(clusterId)}${String(generation).padStart(DIGITS, '0')}-${id}`;
}

/** Undefined if `key` names no token. */
export function parseTokenKey(key: string): StoreToken | undefined {
  const [, generation, id] = /\/tokens\/(\d{16})-([\w-]+)$/.exec(key) ?? [];
  return id === undefined ? undefined : { generation: Number(generation), id };
}

export function pointsPrefix(clusterId: Uuid): string {
  return `${CLUSTERS}${clusterId}/points/`;
}

/** The id under which a cluster keeps the point that it is being restored from. It sorts before its own points. */
export const SOURCE_POINT = '0000000000-00000000';

/** A snapshot or manifest as a part of a point: the folder of all its versions, and its name there. */
export function partOf(key: string): readonly [folder: string, version: string] {
  const at = key.lastIndexOf('/') + 1;
  return [key.slice(0, at), key.slice(at)];
}
