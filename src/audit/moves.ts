import type { AuditChange } from '../api/index.ts';
import type { MetadataView, PartitionMove, PartitionOutcome, TopicPartition } from '../metadata/index.ts';
import { ErrorCode } from '../protocol/index.ts';
import type { AuditLog } from './audit-log.ts';

type Outcome = Pick<PartitionOutcome, 'topic' | 'partition' | 'errorCode'>;

/** Notes the present replicas. Returns a function that describes the moves that were accepted. */
export function describeMoves(
  metadata: MetadataView,
  moves: readonly PartitionMove[],
): (outcomes: readonly Outcome[]) => AuditChange[] {
  const planned = moves.map(({ topic, partition, replicas }) => ({
    topic,
    name: keyOf({ topic, partition }),
    before: metadata.topic(topic)?.partitions[partition]?.replicas.join(',') ?? null,
    after: replicas?.join(',') ?? 'cancelled',
  }));
  return (outcomes) => {
    const accepted = new Set(outcomes.filter(({ errorCode }) => errorCode === ErrorCode.NONE).map(keyOf));
    const byTopic = Map.groupBy(
      planned.filter(({ name }) => accepted.has(name)),
      ({ topic }) => topic,
    );
    return [...byTopic].map(([name, values]): AuditChange => ({ kind: 'topic', name, action: 'reassign', values }));
  };
}

/** Records a move of the balancer. These have their own kind, so that they do not displace what users changed. */
export function auditBalancerMove(
  audit: AuditLog,
  move: TopicPartition & {
    readonly from: readonly number[];
    readonly to: readonly number[];
    readonly isRepair: boolean;
  },
): void {
  const values = [{ name: keyOf(move), before: move.from.join(','), after: move.to.join(',') }];
  const action = move.isRepair ? 'repair' : 'balance';
  audit.record({ kind: 'move', name: move.topic, action, values }, { ...audit.ownActor, principal: 'Node:balancer' });
}

export function keyOf({ topic, partition }: TopicPartition): string {
  return `${topic}-${partition}`;
}
