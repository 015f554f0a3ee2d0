/** A record header. Lists of headers keep their order and repeated names. */
export type Header = readonly [name: string, value: Buffer | null];

/** What a record is made of, for `produce` and `consume` alike. */
export interface RecordContent {
  readonly key: Buffer | null;
  readonly value: Buffer | null;
  readonly headers: readonly Header[];
  /** Milliseconds since 1970, -1 for none; absent: the time of sending. */
  readonly timestamp?: bigint | undefined;
  /** Absent: chosen by the key. */
  readonly partition?: number | undefined;
  /** The JSON that it was read from, if its key or value has yet to be encoded. */
  readonly line?: string | undefined;
}

/** A record as it is read from a topic. */
export interface ConsumedRecord extends RecordContent {
  readonly topic: string;
  readonly partition: number;
  readonly offset: bigint;
  /** For a decoded record: the fields of its key and value, as JSON text. */
  readonly sidesJson?: string;
  readonly timestamp: bigint;
}
