import type { KafkaRecord } from '../../protocol/index.ts';
import type { SchemaSource } from '../api/index.ts';

/** True makes a record a hit; `extra` goes with it, as a value that can be sent between threads. */
export type Match = boolean | { readonly extra: unknown };

/** Decides which records are hits. Runs in worker threads, beside the data; each thread has its own. */
export interface Matcher {
  /**
   * Says that no record in these bytes can match, long before records are decoded. It gets whole batches without compression: one, or
   * several of 64 KiB together. Look for bytes that each match has, such as `!batches.includes(word)`.
   */
  canSkip?(batches: Buffer): boolean;
  /** The record is valid until the result is there: copy what must live longer. */
  match(record: KafkaRecord, partition: number): Match | Promise<Match>;
  /** What the matcher has found so far in all records, as a value that can be sent between threads. Sent with the progress. */
  summary?(): unknown;
}

/** The default export of a matcher's program. */
export type MakeMatcher = (parameter: unknown, help: { readonly schemas: SchemaSource }) => Matcher | Promise<Matcher>;
