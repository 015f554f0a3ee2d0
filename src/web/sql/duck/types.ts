import type { MessagePort } from 'node:worker_threads';
import type { Marks } from '../../store/index.ts';
import type { Parameter, Parameters, RowFormat, SqlColumn } from '../messages.ts';

/** Text if all keys or values of the topic are UTF-8, else bytes. */
export type TextType = 'VARCHAR' | 'BLOB';

/** The columns of the table function, in order. `json` and `keyJson` are the decoded value and key as JSON text. */
export const SCAN_COLUMNS = [
  'partition',
  'offset',
  'timestamp',
  'timestampType',
  'key',
  'value',
  'headers',
  'json',
  'keyJson',
] as const;
export type ScanColumn = (typeof SCAN_COLUMNS)[number];

/** Metadata that the table function needs before it scans a table. */
export interface ScanTable {
  /** The parameter of the table function. */
  readonly id: number;
  readonly keyType: TextType;
  readonly valueType: TextType;
  readonly recordsEstimate: number;
  /** For COUNTS_FUNCTION. */
  readonly marks?: Marks | undefined;
}

/** Tells whether a record of a table counts, or is superseded. */
export const COUNTS_FUNCTION = 'chronik_counts';

/** Strings or byte values, stored in order in `bytes`, possibly with gaps. */
export interface TextColumn {
  readonly bytes: Uint8Array<ArrayBuffer>;
  readonly starts: Int32Array<ArrayBuffer>;
  /** -1 means null. */
  readonly lengths: Int32Array<ArrayBuffer>;
}

/** Records of one partition, in columns. Has only the columns that were asked for. */
export interface Page {
  readonly partition: number;
  readonly rowCount: number;
  readonly offsets?: Float64Array<ArrayBuffer>;
  /** Milliseconds since 1970; negative if there is none. */
  readonly timestamps?: Float64Array<ArrayBuffer>;
  /** 1 means LogAppendTime. */
  readonly appendTimes?: Uint8Array<ArrayBuffer>;
  readonly key?: TextColumn;
  readonly value?: TextColumn;
  readonly headers?: TextColumn;
  readonly json?: TextColumn;
  readonly keyJson?: TextColumn;
}

/** Messages from the reading thread to a scan: pages, then the end or a failure. */
export type FeedMessage = { readonly page: Page } | { readonly end: true } | { readonly failure: string };

/** Indexes into the shared memory through which the two threads signal each other. */
export const Signal = { messages: 0, isCancelled: 1, length: 2 } as const;

export interface DuckStart {
  readonly memoryBytes: number;
  readonly threads: number;
  readonly spillBytes: number;
  /** Folder for data that does not fit in memory. */
  readonly spillFolder: string;
  /** The only folder in which a query can write, and only by a statement of ours. */
  readonly outputFolder: string;
  /** Has links to the columns that the current query may read. Only views of ours read there. */
  readonly linkFolder: string | null;
  readonly signal: SharedArrayBuffer;
}

export interface DuckRun {
  readonly sql: string;
  readonly parameters: Parameters;
  /** `none`: the rows are only computed. `columns`: only their names and types are sent. */
  readonly format: RowFormat | 'none' | 'columns';
  /** Undefined if the timestamp columns are plain timestamps in UTC. */
  readonly timeZone: string | undefined;
  /** For the format `postgres`: text or binary, as in the message Bind. */
  readonly resultFormats: readonly number[];
  readonly rowsMax: number;
  readonly file: string;
}

export interface DuckMethods {
  ask(statement: {
    readonly sql: string;
    readonly values: readonly Parameter[];
  }): Promise<readonly (readonly (string | null)[])[]>;
  convert(given: { readonly kind: 'parse' | 'print'; readonly text: string }): Promise<string>;
}

export type ToDuck =
  | { readonly kind: 'tables'; readonly tables: readonly ScanTable[] }
  | { readonly kind: 'run'; readonly run: DuckRun }
  | { readonly kind: 'taken' }
  | { readonly kind: 'interrupt' };

export type FromDuck =
  | {
      readonly kind: 'scan';
      readonly table: number;
      readonly columns: readonly ScanColumn[];
      readonly port: MessagePort;
    }
  | { readonly kind: 'columns'; readonly columns: readonly SqlColumn[] }
  | { readonly kind: 'rows'; readonly bytes: Uint8Array<ArrayBuffer>; readonly rowCount: number }
  | { readonly kind: 'end'; readonly rowCount: number; readonly isTruncated: boolean }
  /** Error positions count from the start of the statement, in which `prefixBytes` precede the query. */
  | { readonly kind: 'failed'; readonly error: string; readonly prefixBytes: number };

/** The latest timestamp of a record that SQL shows: the last that JavaScript can print. */
export const TIMESTAMP_MS_MAX = 8_640_000_000_000_000;
