/** A record as the server sends it with `values=text`: keys and values are text, so that no number changes. */
export interface RecordRow {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  readonly timestamp: number;
  readonly key: string | null;
  readonly keyFormat: string;
  readonly keySize: number;
  readonly keySchemaId?: number;
  readonly keyType?: string;
  readonly keyTruncated?: boolean;
  readonly keyNote?: string;
  readonly keyWithMembers?: string;
  readonly value: string | null;
  readonly valueFormat: string;
  readonly valueSize: number;
  readonly valueSchemaId?: number;
  readonly valueType?: string;
  readonly valueTruncated?: boolean;
  readonly valueNote?: string;
  /** The value with its union member names, if it needs them. Only in a single record's response. */
  readonly valueWithMembers?: string;
  /** Why read_committed consumers do not get the record. Only in a single record's response. */
  readonly uncommitted?: 'held' | 'aborted';
  readonly headers: Readonly<Record<string, string | null>>;
  readonly headerList?: readonly Header[];
}

/** Characters of a key or value that a list gets: enough for a line, or more where columns show its fields. */
export const PREVIEW_LENGTH = { line: 600, fields: 10_000 } as const;

/** The formats of Kafka's numeric serializers, with their Kafka names. */
export const NUMBER_FORMATS = [
  ['int64', 'Long'],
  ['int32', 'Integer'],
  ['int16', 'Short'],
  ['float64', 'Double'],
  ['float32', 'Float'],
] as const;

export interface Header {
  readonly name: string;
  readonly value: string | null;
  readonly valueBase64?: string;
}

export function headersOf({ headers, headerList }: RecordRow): readonly Header[] {
  return headerList ?? Object.entries(headers).map(([name, value]) => ({ name, value }));
}

export function keyOf({ partition, offset }: { readonly partition: number; readonly offset: number }): string {
  return `${partition}:${offset}`;
}

export function topicPath(topic: string): string {
  return `_api/topics/${encodeURIComponent(topic)}`;
}
