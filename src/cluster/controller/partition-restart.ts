import { epochBefore, type Offset } from '../../log/index.ts';
import {
  ApiError,
  type MetadataEvent,
  type MetadataState,
  rememberFactors,
  type TopicPartition,
  without,
} from '../../metadata/index.ts';
import { ErrorCode } from '../../protocol/index.ts';
import { FORCED_TERM_STEP, type NodeId } from '../../raft/index.ts';
import type { NodeCalls } from '../node-calls.ts';
import { damagedReplicas, emptyReplicas } from '../replicas/empty-replicas.ts';

export interface RestartRequest extends TopicPartition {
  /** The offset of the next record. */
  readonly offset: Offset;
}

/**
 * The running nodes whose replica can serve no record: it is offline because of damage, or has no entry yet, as at the
 * beginning of a move or a rebuild.
 */
export async function holdersWithoutRecords(
  { topic, partition }: TopicPartition,
  state: MetadataState,
  calls: NodeCalls,
  isRunning: (node: NodeId) => boolean,
): Promise<readonly NodeId[]> {
  const topicId = state.topic(topic)?.id;
  const assignment = topicId === undefined ? undefined : state.assignment(topicId, partition);
  if (topicId === undefined || assignment === undefined) return [];
  const running = without(assignment.holders, assignment.lost).filter(isRunning);
  const id = { topic, topicId, partition };
  return (await Promise.all([emptyReplicas(calls, id, running), damagedReplicas(calls, id, running)])).flat();
}

/**
 * Returns the events that restart a partition empty, if no running node has its records. `mayHaveRecords`: a holder
 * runs, and is not among the `holdersWithoutRecords`. Throws ApiError.
 */
export function planRestart(
  { topic, partition, offset }: RestartRequest,
  state: MetadataState,
  mayHaveRecords: (node: NodeId) => boolean,
): MetadataEvent[] {
  const name = `${topic}-${partition}`;
  const refuse = (message: string): ApiError => new ApiError(ErrorCode.INVALID_REQUEST, message);
  const found = state.topic(topic);
  const image = found?.partitions[partition];
  if (found === undefined || image === undefined) {
    throw new ApiError(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, `The partition ${name} does not exist.`);
  }
  if (!Number.isSafeInteger(offset) || offset < 0) throw refuse('The offset must be a whole number of at least 0.');
  const { holders, lost } = state.assignment(found.id, partition)!;
  const running = without(holders, lost).find(mayHaveRecords);
  if (running !== undefined) {
    throw refuse(
      `Node ${running} is running and has a replica of ${name}, so the partition is not restarted empty. To give up its records too, stop that node first.`,
    );
  }
  const candidates = [...state.members.values()].filter(({ fenced, draining }) => !fenced && !draining);
  // A sole replica keeps its place. Otherwise prefer a node that has no old log, which may be damaged.
  const preferred = candidates.find(({ nodeId }) => holders.includes(nodeId) === (holders.length === 1));
  const target = preferred ?? candidates[0];
  if (target === undefined) throw refuse(`No node is running that could take ${name}.`);
  const lastEpoch = Math.max(image.leaderEpoch, epochBefore(state.firstHead(found.id, partition)));
  const epochs = [[lastEpoch + FORCED_TERM_STEP, offset] as const];
  const head = { startOffset: offset, endOffset: offset, sizeBytes: 0, manifest: '', epochs, beginAt: offset };
  return [
    ...rememberFactors(state, found.id, [partition]),
    { kind: 'partition-restarted', id: found.id, partition, nodeId: target.nodeId, head },
  ];
}

/** Names of the partitions whose replicas have all lost their data. */
export function lostPartitions(state: MetadataState): readonly string[] {
  return [...state.unsettled()]
    .filter(({ assignment: { replicas, target = [], lost } }) => without([...replicas, ...target], lost).length === 0)
    .map(({ topic, partition }) => `${topic.name}-${partition}`);
}
