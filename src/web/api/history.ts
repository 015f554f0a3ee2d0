/** What every node notes about itself, in the units of the name; rates are per second. */
export type HistoryMetric =
  /** Records of clients that were stored in partitions that this node leads. */
  | 'recordsIn'
  | 'bytesIn'
  | 'bytesOut'
  | 'requests'
  | 'errors'
  /** 99 of 100 Produce requests were answered within this time, including the wait for other replicas. */
  | 'produceMs'
  | 'connections'
  | 'partitionsLed'
  /** Partitions that this node leads, and that have too few replicas in sync. */
  | 'underReplicated'
  /** Partitions with a replica on this node that have no leader. */
  | 'leaderless'
  /** In cores: 1 is one core that is always busy. */
  | 'cpu'
  | 'memoryBytes'
  /** Of the logs on this node. */
  | 'diskBytes'
  /** Share of the time in which the event loop was busy, 0 to 1. */
  | 'loopBusy'
  /** How late a timer was. */
  | 'loopDelayMs';

/** The last hour of one node. */
export interface NodeHistory {
  readonly nodeId: number;
  readonly intervalMs: number;
  /** Time of the last value of each list. */
  readonly endMs: number;
  /** Values in order of time; null where there is none. */
  readonly metrics: Readonly<Record<HistoryMetric, readonly (number | null)[]>>;
}

/** A node whose history is not known. */
export interface MissingHistory {
  readonly nodeId: number;
  /** Why, in a sentence. */
  readonly missing: string;
}
