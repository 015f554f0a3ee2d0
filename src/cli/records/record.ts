/** Name and value, in the order and as often as the record has them. */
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
}

/** A record as it is read from a topic. */
export interface ConsumedRecord extends RecordContent {
  readonly topic: string;
  readonly partition: number;
  readonly offset: bigint;
  readonly timestamp: bigint;
}
