import type { KafkaRecord } from '../../../protocol/index.ts';

/** A record and where it is. */
export interface FoundRecord {
  readonly partition: number;
  readonly record: KafkaRecord;
}
