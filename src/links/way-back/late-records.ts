import { createHash } from 'node:crypto';
import type { KafkaRecord } from '../../protocol/index.ts';

/** About 200 MB of memory. */
const RECORDS_MAX = 1_000_000;

/**
 * The records that only the source has so far. The user may have fetched them, and their copies are then among this
 * cluster's records in another order.
 */
export class LateRecords {
  /** Offsets at the source by content; for a compacted topic by key, since only the last record of a key counts. */
  readonly #records = new Map<string, { readonly content: string; readonly offsets: number[] }>();
  readonly #keepsTimestamps: boolean;
  readonly #isCompacted: boolean;

  constructor(topic: { readonly keepsTimestamps: boolean; readonly isCompacted: boolean }) {
    this.#keepsTimestamps = topic.keepsTimestamps;
    this.#isCompacted = topic.isCompacted;
  }

  /** Whether some were left out, so that `take` can miss them. */
  get isFull(): boolean {
    return this.#records.size >= RECORDS_MAX;
  }

  add(record: KafkaRecord): void {
    if (this.isFull) return;
    const content = this.#contentOf(record);
    const known = this.#isCompacted ? undefined : this.#records.get(content);
    if (known !== undefined) known.offsets.push(record.offset);
    else this.#records.set(this.#isCompacted ? digestOf([record.key]) : content, { content, offsets: [record.offset] });
  }

  /** Takes note that the source has, or gets, this record after all that were added. */
  supersede({ key }: KafkaRecord): void {
    if (this.#isCompacted && this.#records.size > 0) this.#records.delete(digestOf([key]));
  }

  /** Returns the offset of the original if this record is a copy. Each original stands for one copy. */
  take(record: KafkaRecord): number | undefined {
    if (this.#records.size === 0) return undefined;
    const content = this.#contentOf(record);
    const known = this.#records.get(this.#isCompacted ? digestOf([record.key]) : content);
    return known?.content === content ? known.offsets.shift() : undefined;
  }

  clear(): void {
    this.#records.clear();
  }

  #contentOf({ timestamp, key, value, headers }: KafkaRecord): string {
    const time = this.#keepsTimestamps ? String(timestamp) : null;
    return digestOf([time, key, value, ...headers.flatMap((header) => [header.key, header.value])]);
  }
}

function digestOf(fields: readonly (Buffer | string | null)[]): string {
  const hash = createHash('sha256');
  for (const field of fields) hash.update(`${field === null ? -1 : Buffer.byteLength(field)}:`).update(field ?? '');
  return hash.digest('base64');
}
