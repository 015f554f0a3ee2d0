import type { ChannelMessage } from '../../base/index.ts';
import type { ClusterAddress } from '../../client/index.ts';
import type { TimeFields } from '../../config/index.ts';
import type { SchemaMethods } from '../../schemas/index.ts';
import type { Gap, ScanRange, ScanSource } from '../scan/index.ts';
import type {
  FileFilling,
  InvalidFile,
  Marks,
  MarksKind,
  ReadFailure,
  StoredPartition,
  WantedParts,
} from '../store/index.ts';

/**
 * Output format of rows: objects of a JSON array without its brackets, one object per line, CSV, a Parquet file, one
 * JSON array of display strings per line, or DataRow messages of PostgreSQL's protocol.
 */
export type RowFormat = 'json' | 'ndjson' | 'csv' | 'parquet' | 'cells' | 'postgres';

/** `digits` holds the text of a number that a double cannot represent exactly. */
export type Parameter = null | boolean | number | bigint | string | { readonly digits: string };

/** Values of `?` and `$1`, or of `$name`. */
export type Parameters = readonly Parameter[] | Readonly<Record<string, Parameter>>;

export interface EngineQuery {
  readonly sql: string;
  readonly parameters: Parameters;
  readonly format: RowFormat;
  /** Null: the query's own LIMIT, or else the default. */
  readonly rowsMax: number | null;
  /** Maximum size of the formatted rows; a larger result fails the query. */
  readonly bytesMax: number;
  /** Partitions that cannot be read cause a warning instead of a failure. */
  readonly allowsPartial?: boolean;
  /** A name such as Europe/Berlin; undefined for UTC. */
  readonly timeZone?: string | undefined;
  /** For a client of PostgreSQL. It replaces `parameters`. */
  readonly postgres?: PostgresRequest;
  readonly saved?: SavedRun;
}

/** How a saved query runs. `window` and `ranges` limit all its topics, except in tables of current records. */
export interface SavedRun {
  /** The query must not use the view of this name. */
  readonly name: string;
  /** `toMs` is exclusive. */
  readonly window?: { readonly fromMs: number; readonly toMs: number } | undefined;
  readonly ranges?: ReadonlyMap<string, readonly ScanRange[]> | undefined;
  /** All schedules together count as one user of the engines. */
  readonly isScheduled?: boolean | undefined;
  /** Only its columns and topics are wanted. */
  readonly isDescription: boolean;
}

/** The contents of the messages Parse and Bind. */
export interface PostgresRequest {
  /** Only the types of the parameters and columns are wanted. */
  readonly isDescription: boolean;
  /** The OID of each parameter's type; 0 if the client leaves it open. */
  readonly types: readonly number[];
  readonly values: readonly (Uint8Array | null)[];
  readonly valueFormats: readonly number[];
  readonly resultFormats: readonly number[];
  readonly session: PostgresSession;
  /** Set in a transaction with REPEATABLE READ. */
  readonly snapshot?: Snapshot | undefined;
}

interface Pinned {
  readonly topicId: string;
  readonly ranges: readonly ScanRange[];
}

/** The records that each topic had when a transaction first read it. */
export type Snapshot = Map<string, Pinned>;

/** What the catalogue says about a connection. */
export interface PostgresSession {
  readonly user: string;
  readonly database: string;
  readonly settings: Readonly<Record<string, string>>;
}

export interface EngineLimits {
  readonly memoryBytes: number;
  readonly threads: number;
  readonly niceness: number;
  /** Disk space for what does not fit into memory. */
  readonly spillBytes: number;
}

/** Start parameters of an engine process. */
export interface EngineStart {
  /** A broker on this machine, with the credentials of the user whose queries the engine runs. */
  readonly address: ClusterAddress;
  readonly limits: EngineLimits;
  /** The process's private temporary folder. */
  readonly folder: string;
  /** Its folder for links to files of the store; null if there is no store. */
  readonly linkFolder: string | null;
}

export interface SqlColumn {
  readonly name: string;
  /** The SQL type name, such as BIGINT or VARCHAR[]. */
  readonly type: string;
  /** For a column of the catalogue, which has no type of DuckDB. */
  readonly postgres?: { readonly oid: number; readonly size: number; readonly modifier: number };
}

export interface SqlProgress {
  readonly scannedRecords: number;
  readonly scannedBytes: number;
  /** Offsets to read in all topics that have been opened so far. */
  readonly totalRecords: number;
  /** Further offsets that need no scan, because the columns of searchable topics cover them. */
  readonly indexedRecords?: number;
}

/** A query failure, described for the user. */
export interface SqlFailure {
  readonly status: number;
  /** ServiceUnavailable, QueryError, TableNotFound, Timeout and the like. */
  readonly type: string;
  readonly message: string;
  /** Zero-based character position of the error in the query. */
  readonly position?: number | undefined;
  readonly hint?: string | undefined;
  /** PostgreSQL's error code, where `status` and `type` do not imply it. */
  readonly sqlState?: string | undefined;
}

export interface SqlEnd {
  readonly rowCount: number;
  /** There were more rows. */
  readonly isTruncated: boolean;
}

/** Requests from the engine process to the web process. Responses are plain data. */
export interface EngineQuestions extends SchemaMethods, StoreQuestions {
  /** Looks up the current location of a topic's records. */
  readonly source: (topic: string) => Promise<ScanSource>;
  readonly timeFields: (topic: string) => Promise<TimeFields>;
  readonly compacted: (topics: readonly string[]) => Promise<readonly string[]>;
  readonly views: (_: null) => Promise<readonly (readonly [name: string, sql: string])[]>;
}

export interface MarksQuestion {
  readonly topic: string;
  readonly kind: MarksKind;
  /** The offsets of a transaction's snapshot. */
  readonly pinned: readonly ScanRange[] | undefined;
}

export interface TopicMarks {
  readonly marks: Marks;
  /** The offsets that they were made from. */
  readonly ranges: readonly ScanRange[];
  readonly gaps: readonly Gap[];
}

export interface StoreQuestions {
  /** Null for `ids` if the topic has none, and for `current` if the engine has to compare the keys itself. */
  readonly marks: (question: MarksQuestion) => Promise<TopicMarks | null>;
  /** Those of the ranges that have parts on this node or another. None if the user may not read the topic. */
  readonly storedPartitions: (wanted: WantedParts) => Promise<readonly StoredPartition[]>;
  /** Rejects if the disk has no room. */
  readonly fillPart: (filling: FileFilling) => Promise<ReadFailure | null>;
  readonly invalidFile: (file: InvalidFile) => Promise<void>;
  readonly storeProblem: (message: string) => Promise<void>;
}

/** From the web process to the engine process. */
export type ToEngine =
  | { readonly kind: 'start'; readonly start: EngineStart }
  | { readonly kind: 'query'; readonly query: EngineQuery }
  /** The client has consumed a piece of the rows. */
  | { readonly kind: 'taken' }
  | { readonly kind: 'cancel' }
  | ChannelMessage;

/** From the engine process to the web process. */
export type FromEngine =
  /** In the format `postgres`, the query may start again: further columns then cancel the rows before them. */
  | { readonly kind: 'columns'; readonly columns: readonly SqlColumn[] }
  /** The OIDs of the parameters' types, in the description of a query. */
  | { readonly kind: 'parameters'; readonly types: readonly number[] }
  /** The query is the first of its transaction that reads this topic. */
  | { readonly kind: 'pinned'; readonly topic: string; readonly pinned: Pinned }
  /** The process is about to load PostgreSQL's catalogue, and needs more memory. */
  | { readonly kind: 'catalogue' }
  /** The number of offsets that each attempt may read, by topic. Sent before it begins. */
  | { readonly kind: 'topics'; readonly offsets: ReadonlyMap<string, number>; readonly readsCluster: boolean }
  /** Sent before the columns and rows; in the format `postgres`, after them. */
  | { readonly kind: 'warnings'; readonly warnings: readonly string[] }
  | { readonly kind: 'rows'; readonly bytes: Uint8Array; readonly rowCount: number }
  | { readonly kind: 'progress'; readonly progress: SqlProgress }
  | { readonly kind: 'end'; readonly end: SqlEnd }
  | { readonly kind: 'failed'; readonly failure: SqlFailure }
  | ChannelMessage;
