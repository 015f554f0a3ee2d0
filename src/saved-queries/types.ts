// The cluster's metadata stores these as JSON. See docs/internals/saved-queries.md.
import type { Definition } from './definition.ts';

/** The user whose rights a schedule has. */
export interface Owner {
  readonly name: string;
  readonly groups: readonly string[];
  /** The address from which the query was saved, for ACLs with a host. */
  readonly host: string;
  /** The user signs in at a provider, and has no password in the cluster. */
  readonly isExternal?: boolean;
  /** An administrator has ended the sessions of this external user. */
  readonly isRevoked?: boolean;
}

interface Position {
  readonly topicId: string;
  /** The next offset of each partition. */
  readonly offsets: readonly number[];
  /** The topic got records lately, so that deleting it may lose some. */
  readonly isActive?: boolean;
}

/** By topic. */
export type Positions = Readonly<Record<string, Position>>;

/** All records before `positions` are older than `fromMs`, where the next window begins. */
export interface WindowStart {
  readonly fromMs: number;
  readonly positions: Positions;
}

export type Labels = Readonly<Record<string, string>>;

export interface Measurement {
  readonly labels: Labels;
  readonly value: number | null;
}

/** A change of a group, or with `error` and `recovered`, of the whole query. */
export interface Change extends Measurement {
  readonly state: 'pending' | 'firing' | 'resolved' | 'error' | 'recovered';
  /** When the state began; for `resolved` and `recovered`, the one that has ended. */
  readonly sinceMs: number;
  readonly message?: string;
  readonly lines?: readonly string[];
}

/** The state of one group of an alert. An alert without groups has one without labels. */
export interface Group {
  readonly labels: Labels;
  readonly state: 'ok' | 'pending' | 'firing';
  readonly sinceMs: number;
  /** The value at the latest change; null if the result had none. */
  readonly value: number | null;
  /** The receivers were told that it fires. */
  readonly isNotified?: boolean;
  readonly lines?: readonly string[];
}

/** What the runs of a schedule have committed. */
export interface Progress {
  /** Counts the commits. */
  readonly serial: number;
  /** The `savedMs` of the definition of the latest successful run, and the time that the run was for. */
  readonly savedMs?: number;
  readonly lastMs?: number;
  readonly positions?: Positions;
  /** An alert's window start is only in the runner's memory. */
  readonly windowStart?: WindowStart;
  /** By topic: a window that begins before this time may lack deleted records. */
  readonly wholeFromMs?: Readonly<Record<string, number>>;
  /** A hash of what `groups` were measured with. */
  readonly subject?: number;
  readonly groups?: readonly Group[];
  readonly error?: { readonly message: string; readonly sinceMs: number; readonly isNotified: boolean };
  /** The receivers that know what `isNotified` marks. One that is added later is told then. */
  readonly receivers?: readonly string[];
  /** The latest loss of records or notices. */
  readonly loss?: { readonly message: string; readonly atMs: number };
}

/** The changes of one run that a receiver has yet to get. */
export interface Notice {
  readonly receiver: string;
  readonly serial: number;
  readonly atMs: number;
  readonly changes: readonly Change[];
  /** The definition that the changes are about, if it was deleted or replaced. */
  readonly former?: Definition;
}

export interface SavedQuery {
  readonly name: string;
  readonly definition: Definition;
  readonly owner: Owner;
  readonly savedMs: number;
  /** The topics that it reads; null until a query of a seed file has run. */
  readonly reads: readonly string[] | null;
  readonly mutedUntilMs: number | null;
  readonly progress: Progress;
  /** The oldest first. */
  readonly notices: readonly Notice[];
}

/** The effect of one run. */
export interface Commit {
  readonly name: string;
  /** Identifies the definition that has run. */
  readonly savedMs: number;
  readonly progress: Progress;
  readonly reads: readonly string[] | null;
  readonly notices: readonly Notice[];
  /** Transactional record batches in Base64. */
  readonly output?: { readonly topic: string; readonly batches: readonly (readonly [partition: number, string])[] };
}

/** The latest run. Only the node that runs the schedules knows it. */
export interface RunReport {
  readonly ranMs?: number;
  readonly tookMs?: number;
  readonly rows?: number;
  /** The current values of the groups that are pending or firing, by the JSON of their labels. */
  readonly values?: Readonly<Record<string, number | null>>;
  readonly warnings?: readonly string[];
  /** By receiver. */
  readonly deliveryErrors?: Readonly<Record<string, string>>;
}

/** Where a schedule continues, in a form that outlasts a restore of its topics. */
export interface ResumePosition {
  readonly lastMs: number;
  /** By topic: the next offset of each partition. */
  readonly offsets: Readonly<Record<string, readonly number[]>>;
}

/** A query as the HTTP API shows it. */
export interface ListedQuery extends Pick<SavedQuery, 'name' | 'definition' | 'savedMs' | 'mutedUntilMs'> {
  readonly owner: string;
  readonly mayChange: boolean;
  /** Null without a schedule. `new`: it has not run since it was saved. */
  readonly state: 'new' | 'error' | Group['state'] | null;
  readonly lastRunMs: number | null;
  readonly tookMs: number | null;
  readonly rows: number | null;
  readonly position: ResumePosition | null;
  /** The groups that are pending or firing. */
  readonly groups: readonly Omit<Group, 'isNotified'>[];
  readonly error: string | null;
  readonly undelivered: readonly {
    readonly receiver: string;
    readonly waiting: number;
    readonly error: string | null;
  }[];
  readonly warnings: readonly string[];
}
