import type { KafkaRecord } from '../../protocol/index.ts';
import type { SchemaSource } from '../../schemas/index.ts';

/**
 * Result of a matcher. `true` or an object makes the record a hit; `extra` is attached to it and must be cloneable
 * between threads.
 */
export type Match = boolean | { readonly extra: unknown };

/** Decides which records are hits. Runs in worker threads, beside the data; each thread has its own. */
export interface Matcher {
  /**
   * Prefilter: returns true if no record in these bytes can match, which avoids decoding them. Receives whole
   * uncompressed batches: one, or several of up to 64 KiB in total. Search for bytes that every match contains, such as
   * `!batches.includes(word)`.
   */
  canSkip?(batches: Buffer): boolean;
  /** The record is valid only until the result is settled: copy anything that must live longer. */
  match(record: KafkaRecord, partition: number): Match | Promise<Match>;
  /** The matcher's aggregate over all records so far, sent with the progress. Must be cloneable between threads. */
  summary?(): unknown;
}

/** The default export of a matcher's program. */
export type MakeMatcher = (parameter: unknown, help: { readonly schemas: SchemaSource }) => Matcher | Promise<Matcher>;
