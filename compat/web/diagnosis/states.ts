import type { Finding } from '../../../src/diagnosis/index.ts';

/** Each group reads a topic of its own name, with this many partitions. */
export const PARTITIONS = 3;
/** The record "poison", on which consumers pause, hang, crash or stop. */
export const POISON = { partition: 1, offset: 20 };

export interface State {
  /** Records in each partition before the consumer starts. */
  readonly backlog: number;
  /** Records that are written afterwards, over all partitions. */
  readonly perSecond: number;
  /** The group has committed offset 0 before, as one that has been in use. */
  readonly hasOffsets?: true;
  /** The only warning or problem; null for none. */
  readonly finding: Finding['kind'] | null;
  /** The finding must name the partition of the poison. */
  readonly namesPoison?: true;
}

export const STATES: Readonly<Record<string, State>> = {
  // Default settings: starts at the end of a quiet topic.
  new: { backlog: 100, perSecond: 0, finding: null },
  idle: { backlog: 100, perSecond: 0, finding: null },
  healthy: { backlog: 100, perSecond: 30, finding: null },
  // Handles one record a second.
  slow: { backlog: 400, perSecond: 2, finding: 'slow' },
  // Pauses the partition of the poison, and reads the others.
  paused: { backlog: 30, perSecond: 3, finding: 'paused', namesPoison: true },
  // Never returns from the poison, and stays a member.
  stuck: { backlog: 30, perSecond: 0, hasOffsets: true, finding: 'stuck', namesPoison: true },
  // Fails at the poison, leaves the group and starts again.
  crashing: { backlog: 30, perSecond: 0, hasOffsets: true, finding: 'crash-loop', namesPoison: true },
  // Reads everything, while a second member comes and goes.
  rebalancing: { backlog: 30, perSecond: 3, finding: 'rejoining' },
  // Reads up to the poison, commits and leaves.
  stopped: { backlog: 30, perSecond: 3, finding: 'stopped' },
};
