// What earlier restores, of this cluster or of others, mean for a new attempt.

import type { Uuid } from '../../base/index.ts';
import type { ClusterRestoreRequest } from '../../cluster/index.ts';
import { ApiError, type Metadata } from '../../metadata/index.ts';
import type { ObjectStore } from '../../object-store/index.ts';
import { ErrorCode } from '../../protocol/index.ts';
import { type Finding, finding } from '../../recovery-points/index.ts';
import { successorsPrefix } from '../format/keys.ts';
import { RestoreError } from '../source/api-error.ts';
import type { ListedCluster } from '../source/cluster-listing.ts';
import { pointIds } from '../source/source-point.ts';
import {
  type Attempt,
  otherSuccessors,
  readOwnRestores,
  readRestoreMarker,
  unfinishedRestore,
  wasSameStore,
} from './restore-marker.ts';

interface Stores {
  readonly store: ObjectStore;
  readonly metadata: Metadata;
}

/** By the id of the lost cluster. Refuses after a completed restore: another would bring back what was deleted since. */
export async function unfinishedAttempts(
  stores: Stores,
  own: ReadonlyMap<Uuid, ListedCluster>,
): Promise<ReadonlyMap<Uuid, Attempt>> {
  const { store, metadata } = stores;
  const attempts = new Map<Uuid, Attempt>();
  for (const [clusterId, marker] of await readOwnRestores(store, own, metadata.clusterId)) {
    if (marker.state === 'done') {
      throw new ApiError(
        ErrorCode.INVALID_REQUEST,
        `This cluster was restored from ${clusterId || 'its topics'} already. To restore it again, start the nodes with empty data folders.`,
      );
    }
    if (marker.unreadable !== undefined) {
      throw new ApiError(
        ErrorCode.INVALID_REQUEST,
        `${marker.unreadable} Put a good copy of it back to continue, or start the nodes with empty data folders to restore again.`,
      );
    }
    attempts.set(clusterId, marker);
  }
  await refuseReplaced(stores);
  return attempts;
}

/** An unfinished attempt's manifests in this cluster's store look complete, but cover only the start of each log. */
export function refuseOtherSource(
  attempts: ReadonlyMap<Uuid, Attempt>,
  cluster: ListedCluster,
  isSameStore: boolean,
  point = '',
): void {
  const [begunId] = attempts.keys();
  if (begunId === undefined) return;
  const earlier = attempts.get(cluster.clusterId);
  if (earlier !== undefined && ['', earlier.point].includes(point) && (wasSameStore(earlier, cluster) || !isSameStore))
    return;
  throw new ApiError(
    ErrorCode.INVALID_REQUEST,
    `This cluster has begun to restore ${begunId || 'topics without their cluster'}. To continue, repeat the command with the same --from${begunId && ` and with --cluster=${begunId}`}${point && ', without --point'}. To restore something else, start the nodes with empty data folders.`,
  );
}

/** Refuses a source cluster whose own restore is unfinished, unless the request names it: its objects look complete. */
export async function inheritedFindings(
  source: ObjectStore,
  ownId: Uuid,
  request: Pick<ClusterRestoreRequest, 'clusterId'>,
  listed: ReadonlyMap<Uuid, ListedCluster>,
  cluster: ListedCluster,
): Promise<Finding[]> {
  const found = await unfinishedRestore(source, listed, cluster, ownId);
  if (found === undefined)
    return successorFindings(source, cluster.clusterId, otherSuccessors(listed, cluster.clusterId, ownId));
  const problem =
    found.unreadable === undefined
      ? `The cluster ${found.successor} has not finished its restore of ${found.original}, so topics, records and groups may be missing.`
      : `${found.unreadable} If that restore had not finished, topics, records and groups may be missing.`;
  const remedy = `with --cluster=${found.original} and the --from of that restore, if it had one`;
  if (request.clusterId !== '')
    return [finding('damage', `${problem} To get them, restore on empty data folders ${remedy}.`)];
  throw new RestoreError(
    'cluster not named',
    `${problem} Repeat the command ${remedy}. To restore only the part that is here, add just --cluster=${cluster.clusterId || found.original}.`,
  );
}

/** Below feature level 9, the uploads of an abandoned restore pass for those of the lost cluster, and hide its losses. */
async function successorFindings(source: ObjectStore, lost: Uuid, successors: readonly Uuid[]): Promise<Finding[]> {
  const all: Finding[] = [];
  for (const id of successors) {
    const mark = await readRestoreMarker(source, lost, id);
    if (mark?.state === 'begun' && mark.unreadable !== undefined) all.push(finding('note', mark.unreadable));
    if ((await pointIds(source, id)).length > 0) {
      all.push(
        finding(
          'note',
          `An earlier restore created cluster ${id}. This restore omits the records written to that cluster. To restore that cluster instead, pass --cluster=${id}.`,
        ),
      );
    } else if (mark?.state === 'begun') {
      const found = (mark.losses?.partitions ?? [])
        .filter(({ problem }) => problem !== '')
        .map((each) =>
          finding(
            each.lostAtStart > 0 || each.lostInGaps > 0 ? 'damage' : 'note',
            `${each.topic}-${each.partition}: ${each.problem}`,
          ),
        );
      for (const { severity, text } of [
        ...found,
        ...(mark.findings ?? []).filter((each) => each.severity === 'damage'),
      ])
        all.push(finding(severity, `The abandoned restore into ${id} has found: ${text}`));
    }
  }
  return all;
}

/** A cluster with a successor uploads nothing. */
export async function refuseReplaced({ store, metadata }: Stores): Promise<void> {
  for await (const { key } of store.list(successorsPrefix(metadata.clusterId))) {
    throw new ApiError(
      ErrorCode.INVALID_REQUEST,
      `The restore of another cluster has replaced this one, and owns the objects: see ${key} in ${store.description}. Go on with that cluster, or start the nodes with empty data folders.`,
    );
  }
}
