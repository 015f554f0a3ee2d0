import type { Uuid } from '../../base/index.ts';
import type { NodeId, Term } from '../../raft/index.ts';

/** A leader's report on the group of its partition. A tuple, since a call may contain thousands of them. */
export type LeaderReport = readonly [
  topicId: Uuid,
  partition: number,
  leaderEpoch: Term,
  isr: readonly NodeId[],
  /** In a joint configuration, the old and the new voters. */
  voters: readonly NodeId[],
  learners: readonly NodeId[],
  /** Also while the leader's disk lacks the membership. */
  joint: boolean,
  /** The members that the leader is changing its group to. */
  target: readonly NodeId[],
  /** The epoch of the assignment that the group has committed. */
  epoch?: number,
];

/** The reports that a node sends to the controller in one call. */
export interface LeaderReports {
  readonly reports: readonly LeaderReport[];
  readonly leaderless?: readonly LeaderlessReport[];
  /** End offset of the metadata that the node had applied. */
  readonly appliedEnd: number;
}

/**
 * The sender does not lead the partition any more and knows no other leader, while the metadata names the sender.
 * `term` is the term that the sender knows.
 */
export type LeaderlessReport = readonly [topicId: Uuid, partition: number, term: Term];

/**
 * Maximum number of reports in one call. A report takes about 100 bytes, so this is far below the size limit of a call.
 */
export const REPORTS_PER_CALL = 2_000;
