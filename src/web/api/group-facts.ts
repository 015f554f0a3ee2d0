/** What the coordinator of a group knows beyond Kafka's APIs. */
export interface CommitTime {
  readonly topic: string;
  readonly partition: number;
  /** When the offset was committed, milliseconds since 1970. */
  readonly committedMs: number;
}

/** A consumer has joined a group as a new member. */
export interface GroupJoin {
  readonly timeMs: number;
  readonly host: string;
}

/** The lag of a group in a topic at one moment, with the sums of its committed offsets and of the end offsets. */
export interface LagSample {
  readonly timeMs: number;
  readonly topic: string;
  readonly lag: number;
  readonly committed: number;
  readonly end: number;
  /** In the newest sample: the partitions with lag, and since when they have been at their offsets. */
  readonly standing?: readonly { readonly partition: number; readonly offset: number; readonly sinceMs: number }[];
}

/** The records of a partition that a share group has received and not finished, as the leader of the partition sees them. */
export interface ShareDeliveries {
  readonly topic: string;
  readonly partition: number;
  /** Records that consumers are working on. */
  readonly acquired: number;
  /** Records that were delivered without success and wait for the next attempt. */
  readonly released: number;
  /** The released records that wait for the end of their retry delay. */
  readonly delayed: number;
  /** Records on their way to the dead-letter topic. */
  readonly givenUp: number;
  /** The records that were delivered most often. */
  readonly worst: readonly {
    readonly first: number;
    readonly last: number;
    readonly deliveries: number;
    /** The consumer that works on them; null without one. */
    readonly member: string | null;
    /** Until it has to acknowledge them. */
    readonly lockedForMs: number | null;
    /** Rest of the retry delay; null without one. */
    readonly retryInMs: number | null;
  }[];
}

/** A connection of a Kafka client. */
export interface ClientConnection {
  readonly clientId: string;
  readonly host: string;
  readonly port: number;
  /** Name and version of its library; empty if it does not tell (before KIP-511). */
  readonly software: string;
  readonly version: string;
  readonly idleMs: number;
  /** The node that it leads to. */
  readonly nodeId: number;
}

export interface ClientConnections {
  /** There may be more than are listed. */
  readonly total: number;
  /** The nodes that have answered. */
  readonly nodes: readonly number[];
  readonly connections: readonly ClientConnection[];
}
