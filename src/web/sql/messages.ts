import type { ChannelMessage } from '../../base/index.ts';
import type { ClusterAddress } from '../../client/index.ts';
import type { SchemaMethods } from '../api/index.ts';
import type { ScanSource } from '../scan/index.ts';

/**
 * How rows come back: as objects in a JSON array without its brackets, as objects in lines, as CSV, as a Parquet file, or as JSON arrays of
 * texts to show, one a line.
 */
export type RowFormat = 'json' | 'ndjson' | 'csv' | 'parquet' | 'cells';

/** `digits` are those of a number that no double equals. */
export type Parameter = null | boolean | number | bigint | string | { readonly digits: string };

/** Values of `?` and `$1`, or of `$name`. */
export type Parameters = readonly Parameter[] | Readonly<Record<string, Parameter>>;

export interface EngineQuery {
  readonly sql: string;
  readonly parameters: Parameters;
  readonly format: RowFormat;
  /** Null: as many as the query's own LIMIT says, else the default. */
  readonly rowsMax: number | null;
  /** Of the rows in their format. The query fails beyond it. */
  readonly bytesMax: number;
}

export interface EngineLimits {
  readonly memoryBytes: number;
  readonly threads: number;
  readonly niceness: number;
  /** Disk space for what does not fit into memory. */
  readonly spillBytes: number;
}

/** What an engine process is started with. */
export interface EngineStart {
  /** A broker on this machine, with the login of the user whose queries the engine runs. */
  readonly address: ClusterAddress;
  readonly limits: EngineLimits;
  /** A folder of its own. */
  readonly folder: string;
}

export interface SqlColumn {
  readonly name: string;
  /** As SQL names it, such as BIGINT or VARCHAR[]. */
  readonly type: string;
}

export interface SqlProgress {
  readonly scannedRecords: number;
  readonly scannedBytes: number;
  /** Offsets to read in all topics that have been opened so far. */
  readonly totalRecords: number;
}

/** Why a query failed, for people. */
export interface SqlFailure {
  readonly status: number;
  /** ServiceUnavailable, QueryError, TableNotFound, Timeout and the like. */
  readonly type: string;
  readonly message: string;
  /** Character of the query where the mistake is, from 0. */
  readonly position?: number | undefined;
  readonly hint?: string | undefined;
}

export interface SqlEnd {
  readonly rowCount: number;
  /** There were more rows. */
  readonly isTruncated: boolean;
}

/** What only the web process knows. The answers are plain data. */
export interface EngineQuestions extends SchemaMethods {
  /** Where the records of a topic are now. */
  readonly source: (topic: string) => Promise<ScanSource>;
}

/** From the web process to the engine process. */
export type ToEngine =
  | { readonly kind: 'start'; readonly start: EngineStart }
  | { readonly kind: 'query'; readonly query: EngineQuery }
  /** The reader has taken a piece of the rows. */
  | { readonly kind: 'taken' }
  | { readonly kind: 'cancel' }
  | ChannelMessage;

/** From the engine process to the web process. */
export type FromEngine =
  | { readonly kind: 'columns'; readonly columns: readonly SqlColumn[] }
  /** Before the columns and rows. */
  | { readonly kind: 'warnings'; readonly warnings: readonly string[] }
  | { readonly kind: 'rows'; readonly bytes: Uint8Array; readonly rowCount: number }
  | { readonly kind: 'progress'; readonly progress: SqlProgress }
  | { readonly kind: 'end'; readonly end: SqlEnd }
  | { readonly kind: 'failed'; readonly failure: SqlFailure }
  | ChannelMessage;
