import { ExplainedError, type KafkaError } from '../../client/index.ts';
import type { MetadataResponsePartition } from '../../protocol/generated/metadata.ts';
import { ErrorCode } from '../../protocol/index.ts';

/** A partition that cannot be read now. */
export interface Gap {
  readonly partition: number;
  /** Such as "node 3 is offline". */
  readonly reason: string;
}

const NAMED_MAX = 10;

/** A leader needs a majority of the replicas, so waiting for one would not help. */
export function cannotElect({ leaderId, replicaNodes, offlineReplicas }: MetadataResponsePartition): boolean {
  return leaderId < 0 && 2 * offlineReplicas.length >= replicaNodes.length;
}

/** `error` is the last answer to a request for the partition. */
export function gapOf(state: MetadataResponsePartition, error?: KafkaError): Gap {
  const { partitionIndex: partition, offlineReplicas: nodes } = state;
  if (error !== undefined && !error.is(ErrorCode.LEADER_NOT_AVAILABLE, ErrorCode.NOT_LEADER_OR_FOLLOWER))
    return { partition, reason: `the leader answers ${error.message}` };
  // Without a majority of the cluster, the metadata does not learn which nodes are offline.
  if (!cannotElect(state)) return { partition, reason: 'no leader answers' };
  const named = nodes.length === 1 ? `node ${nodes[0]} is` : `nodes ${nodes.toSorted((a, b) => a - b).join(', ')} are`;
  return { partition, reason: `${named} offline` };
}

/** Such as "partitions 2, 5 of clicks cannot be read: node 3 is offline". */
export function describeGaps(topic: string, gaps: readonly Gap[]): string {
  const numbers = gaps.map(({ partition }) => partition).sort((a, b) => a - b);
  const more = numbers.length > NAMED_MAX ? ` and ${numbers.length - NAMED_MAX} more` : '';
  const named = `partition${numbers.length > 1 ? 's' : ''} ${numbers.slice(0, NAMED_MAX).join(', ')}${more}`;
  const reasons = [...new Set(gaps.map(({ reason }) => reason))].slice(0, NAMED_MAX);
  return `${named} of ${topic} cannot be read: ${reasons.join('; ')}`;
}

/** The warning of a result that leaves these partitions out; none if there are no gaps. */
export function gapWarnings(topic: string, gaps: readonly Gap[]): string[] {
  return gaps.length === 0 ? [] : [`the result is incomplete, because ${describeGaps(topic, gaps)}`];
}

export function gapError(topic: string, gaps: readonly Gap[], advice?: string): ExplainedError {
  const text = describeGaps(topic, gaps);
  return new ExplainedError(ErrorCode.LEADER_NOT_AVAILABLE, advice === undefined ? text : `${text}. ${advice}`);
}
