// Records of Debezium 3.7.1 for PostgreSQL 15, from Connect's JsonConverter 4.3 and Apicurio's AvroData 2.6. The table
// has the key (id, due), and two rows. The second has infinite times, and is deleted.
import { readFileSync } from 'node:fs';

/**
 * `connect_…`, `iso` and `nanos` have only the first row, in other values of time.precision.mode; `connect_json` also has
 * decimal.format=NUMERIC. `flat` is after ExtractNewRecordState, which rewrites deletes.
 */
export type Variant = 'avro' | 'json' | 'connect_avro' | 'connect_json' | 'iso' | 'nanos' | 'flat';

const { schemas, topics } = JSON.parse(readFileSync(new URL('../fixtures/debezium.json', import.meta.url), 'utf8')) as {
  schemas: Record<number, object>;
  topics: Record<Variant, { key: string; value: string | null }[]>;
};

/** In the order of their ids, from 1. */
export const DEBEZIUM_SCHEMAS = Object.values(schemas).map((schema) => JSON.stringify(schema));

export function debeziumRecords(variant: Variant) {
  const bytes = (text: string): Buffer => Buffer.from(text, variant.endsWith('avro') ? 'base64' : 'utf8');
  return topics[variant].map(({ key, value }) => ({
    key: bytes(key),
    value: value === null ? null : bytes(value),
    headers: [],
    timestamp: 0,
  }));
}
