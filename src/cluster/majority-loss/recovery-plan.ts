import {
  epochBefore,
  type LogId,
  type LogManager,
  type LogSettings,
  logKey,
  type Offset,
  type PartitionLog,
  type ProducerStateRebuild,
  type TimestampMs,
} from '../../log/index.ts';
import {
  ClusterError,
  METADATA_TOPIC,
  type Member,
  type MetadataState,
  type PartitionImage,
} from '../../metadata/index.ts';
import type { NodeId, Term } from '../../raft/index.ts';
import { METADATA_ID } from '../data-folder/metadata-opener.ts';
import { type NodeRecord, type NodeStateStore, revokedError } from '../data-folder/node-state.ts';
import { type Candidate, isUsable, newestFirst, replicaToKeep } from './replica-choice.ts';
import { readStoredMetadata, rebuildProducers } from './stored-logs.ts';

/** The data folder of a stopped node, or of one of its further event loops. */
export interface SurvivingFolder {
  /** For messages. */
  readonly path: string;
  /** Further event loops never vote in `__meta`. */
  readonly isLoop: boolean;
  readonly store: NodeStateStore;
  readonly logs: LogManager;
}

export interface Survivor extends SurvivingFolder {
  readonly record: NodeRecord;
  /** By logKey. */
  readonly found: ReadonlyMap<string, PartitionLog>;
}

/**
 * - `complete`: all replicas have survived.
 * - `in-sync`: the replica was in sync when the metadata last changed. Later records may be missing.
 * - `behind`: the replica was not in sync, or a newer one is damaged.
 * - `damaged`: the only surviving replica cannot be read, and stays offline.
 * - `lost`: no replica has survived. The partition restarts empty.
 */
export type ReplicaCondition = 'complete' | 'in-sync' | 'behind' | 'damaged' | 'lost';

export interface PlannedPartition extends LogId {
  /** The survivor that gets the only replica. */
  readonly nodeId: NodeId;
  readonly condition: ReplicaCondition;
  readonly endOffset: Offset;
  /** The last one in the metadata. */
  readonly leaderEpoch: Term;
  /** The replica that is kept; undefined if it is lost or damaged. */
  readonly log: PartitionLog | undefined;
  /** Replaces the state of that replica, if it may include entries that the replica lacks. */
  readonly rebuiltProducers?: ProducerStateRebuild | undefined;
  /** Unrepaired damage in the kept replica. A sole survivor is checked only in the coordinators' topics. */
  readonly damage?: string;
  /** Whether a replica crashed while it acknowledged from memory, so that even all of them may lack records. */
  readonly wasCaching?: boolean;
}

type Replica = Candidate & { readonly survivor: Survivor };

/** What a recovery keeps and gives up. */
export interface RecoveryPlan {
  readonly survivors: readonly Survivor[];
  /** The survivor with the newest metadata. */
  readonly controller: Survivor;
  readonly state: MetadataState;
  readonly metadataChangedMs: TimestampMs;
  readonly lostMembers: readonly Member[];
  readonly partitions: readonly PlannedPartition[];
  /** Logs of topics that the metadata does not have. They are deleted. */
  readonly unknownLogs: readonly LogId[];
}

/**
 * Plans how a cluster continues with these folders alone. Changes no log, except to repair damage. `settings`
 * must not delete or compact records. Rejects with ClusterError, LogError or DiskError.
 */
export async function planRecovery(folders: readonly SurvivingFolder[], settings: LogSettings): Promise<RecoveryPlan> {
  const survivors: Survivor[] = [];
  for (const folder of folders) survivors.push(await openSurvivor(folder, settings));
  const revoked = new Set(survivors.flatMap(({ record }) => record.revokedFolders ?? []));
  const former = survivors.find(({ record }) => revoked.has(record.directoryId));
  if (former !== undefined)
    throw new ClusterError(`An earlier recovery has given up ${former.path}: recover without it.`);
  const nodes = survivors.filter(({ isLoop }) => !isLoop);
  const metadataLogs = replicasOf(nodes, METADATA_ID, isKnownCopy);
  const metadata = await metadataToKeep(metadataLogs);
  if (metadata === undefined) {
    throw new ClusterError(
      'No surviving node has intact metadata: restore a data folder, or the cluster from a backup.',
    );
  }
  const { state, changedMs } = await readStoredMetadata(metadata.log);
  const ids = survivors.map(({ record }) => record.nodeId);
  for (const [at, { path, record }] of survivors.entries()) {
    const isMember = state.members.get(record.nodeId)?.directoryId === record.directoryId;
    if (isMember && ids.indexOf(record.nodeId) === at) continue;
    throw new ClusterError(
      `${path} is not the current data folder of a member of the cluster ${state.clusterId}: recover without it.`,
    );
  }
  // Only the folder of a node's first event loop gets the mark of an old copy.
  const isMarked = ({ record }: Survivor): boolean =>
    survivors.some((each) => isKnownCopy(each) && state.ownerOf(each.record.nodeId) === state.ownerOf(record.nodeId));
  const partitions: PlannedPartition[] = [];
  for (const { name: topic, id: topicId, partitions: images } of state.topics()) {
    for (const image of images) {
      const id = { topic, topicId, partition: image.partition };
      const formerEpoch = epochBefore(state.firstHead(topicId, image.partition));
      partitions.push(await planPartition(id, image, formerEpoch, survivors, metadata.survivor, isMarked));
    }
  }
  const isUnknown = ({ topic, topicId, partition }: LogId): boolean =>
    topic !== METADATA_TOPIC && state.assignment(topicId, partition) === undefined;
  return {
    survivors,
    controller: metadata.survivor,
    state,
    metadataChangedMs: changedMs,
    lostMembers: [...state.members.values()].filter(({ nodeId }) => !ids.includes(nodeId)),
    partitions,
    unknownLogs: survivors.flatMap(({ logs }) => logs.found.filter(isUnknown)),
  };
}

/** Damaged events cannot be skipped, so older metadata is better. The report lists the logs that it does not know. */
async function metadataToKeep(replicas: readonly Replica[]): Promise<Replica | undefined> {
  const kept = await replicaToKeep(replicas);
  if (kept?.damage === undefined) return kept?.replica;
  return (await metadataToKeep(replicas.filter((each) => each !== kept.replica))) ?? kept.replica;
}

function isKnownCopy({ record }: Survivor): boolean {
  return record.isOldCopy === true || record.wasCalledOld === true;
}

async function openSurvivor(folder: SurvivingFolder, settings: LogSettings): Promise<Survivor> {
  const record = await folder.store.load();
  if (record === undefined) throw new ClusterError(`${folder.path} is not the data folder of a node.`);
  const revoked = revokedError(record);
  if (revoked !== undefined) throw revoked;
  const found = new Map<string, PartitionLog>();
  for (const id of folder.logs.found) found.set(logKey(id), await folder.logs.open(id, settings));
  return { ...folder, record, found };
}

async function planPartition(
  id: LogId,
  { replicas, isr, leaderEpoch: knownEpoch }: PartitionImage,
  formerEpoch: Term,
  survivors: readonly Survivor[],
  controller: Survivor,
  isMarked: (survivor: Survivor) => boolean,
): Promise<PlannedPartition> {
  const leaderEpoch = Math.max(knownEpoch, formerEpoch);
  const logOf = ({ found }: Survivor): PartitionLog | undefined => found.get(logKey(id));
  // A log from before the partition was restarted empty stays given up.
  const candidates = replicasOf(survivors, id, isMarked).filter(({ log }) => log.lastTerm > formerEpoch);
  const newestEnd = newestFirst(candidates)[0]?.log.logEndOffset;
  const kept = await replicaToKeep(candidates, survivors.filter(logOf).length === 1);
  if (kept === undefined) {
    const damaged = survivors.find((survivor) => logOf(survivor)?.failure !== undefined);
    const { nodeId } = (damaged ?? controller).record;
    const condition = damaged === undefined ? 'lost' : 'damaged';
    return { ...id, nodeId, condition, endOffset: 0, leaderEpoch, log: undefined };
  }
  const intact = survivors
    .filter((each) => isUsable(logOf(each)) && !isMarked(each))
    .map(({ record }) => record.nodeId);
  const { nodeId, log } = kept.replica;
  const damage = kept.damage === undefined ? {} : { damage: `node ${nodeId}: ${kept.damage}` };
  let condition: ReplicaCondition = isr.includes(nodeId) ? 'in-sync' : 'behind';
  // The metadata may be from before a move.
  const members = [...replicas, ...log.membership.voters, ...log.membership.votersOutgoing];
  if (members.every((replica) => intact.includes(replica))) condition = 'complete';
  // An old copy of a data folder shows by its mark, or by a later leader that none of the logs has heard of.
  const isOldCopy = kept.replica.isOldCopy || candidates.every((each) => each.log.hardState.term < knownEpoch);
  if (log.logEndOffset !== newestEnd || isOldCopy) condition = 'behind';
  const wasCaching = candidates.some((each) => each.log.hardState.isCaching === true);
  const rebuiltProducers = await rebuildProducers(log);
  return {
    ...id,
    nodeId,
    condition,
    endOffset: log.logEndOffset,
    leaderEpoch,
    log,
    rebuiltProducers,
    wasCaching,
    ...damage,
  };
}

/** The usable replicas of a partition. */
function replicasOf(survivors: readonly Survivor[], id: LogId, isMarked: (survivor: Survivor) => boolean): Replica[] {
  return survivors.flatMap((survivor) => {
    const log = survivor.found.get(logKey(id));
    return isUsable(log) ? [{ nodeId: survivor.record.nodeId, log, isOldCopy: isMarked(survivor), survivor }] : [];
  });
}
