import type { KafkaRecord } from '../../../protocol/index.ts';

/** A record and where it is. */
export interface FoundRecord {
  readonly partition: number;
  readonly record: KafkaRecord;
}

/** About what a record takes as objects, besides its bytes. */
const RECORD_BYTES = 300;

/** About how much memory a decoded record takes. */
export function memoryBytes({ key, value, headers }: KafkaRecord): number {
  const own = RECORD_BYTES + (key?.length ?? 0) + (value?.length ?? 0);
  return headers.reduce((sum, header) => sum + RECORD_BYTES + header.key.length + (header.value?.length ?? 0), own);
}
