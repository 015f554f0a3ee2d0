import type { PartitionLog } from '../log/index.ts';
import type { PartitionStatus } from './types.ts';

/** The part of a status that does not come from the log. */
export type GroupStatus = Pick<
  PartitionStatus,
  'leaderId' | 'leaderEpoch' | 'isLeader' | 'replicas' | 'isr' | 'membership' | 'target' | 'hasCaughtUp'
>;

/**
 * Returns the present status; `last` itself if nothing has changed since. Comparing is cheaper and safer than a note at
 * each change, because the log also changes in the background (retention, compaction).
 */
export function currentStatus(group: GroupStatus, log: PartitionLog, last: PartitionStatus | undefined) {
  const { leaderId, leaderEpoch, isLeader, replicas, isr, membership, target, hasCaughtUp } = group;
  const {
    logStartOffset,
    localStartOffset,
    highWatermark,
    lastStableOffset,
    logEndOffset,
    sizeBytes,
    failure,
    remoteHead,
  } = log;
  const isEmpty = log.lastIndex === 0;
  if (
    last !== undefined &&
    last.logEndOffset === logEndOffset &&
    last.highWatermark === highWatermark &&
    last.lastStableOffset === lastStableOffset &&
    last.logStartOffset === logStartOffset &&
    last.localStartOffset === localStartOffset &&
    last.remoteHead === remoteHead &&
    last.sizeBytes === sizeBytes &&
    last.leaderEpoch === leaderEpoch &&
    last.leaderId === leaderId &&
    last.isLeader === isLeader &&
    last.replicas === replicas &&
    last.isr === isr &&
    last.membership === membership &&
    last.target === target &&
    last.hasCaughtUp === hasCaughtUp &&
    last.isEmpty === isEmpty &&
    last.failure === failure
  ) {
    return last;
  }
  const status: PartitionStatus = {
    leaderId,
    leaderEpoch,
    isLeader,
    replicas,
    isr,
    membership,
    target,
    hasCaughtUp,
    isEmpty,
    replicaId: log.replicaId,
    logStartOffset,
    localStartOffset,
    remoteHead,
    highWatermark,
    lastStableOffset,
    logEndOffset,
    sizeBytes,
    failure,
  };
  return status;
}
