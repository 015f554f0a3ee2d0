import { HttpError } from '../base/index.ts';
import type { SchemaSource } from '../decoding/index.ts';
import type { Outbox } from '../json-records/index.ts';
import { InputError } from './fields.ts';
import type { SeedRecord } from './seed.ts';

/** Encodes records for a topic. The same records go to the same partitions each time. Throws InputError. */
export async function encodeRecords(
  records: readonly SeedRecord[],
  topic: string,
  partitions: number,
  schemas: SchemaSource,
  isCompacted = false,
): Promise<Outbox> {
  // Loaded here, because most seeds have no records.
  const [{ parseJsonAsWritten, RecordSides }, { Outbox, readInputRecord }] = await Promise.all([
    import('../decoding/index.ts'),
    import('../json-records/index.ts'),
  ]);
  const sides = new RecordSides(schemas, { topic });
  const outbox = new Outbox(topic, partitions, { first: 0 });
  try {
    for (const { json, place } of records) {
      const record = await readInputRecord(parseJsonAsWritten(json), topic, sides, `${place}: `);
      if (isCompacted && record.key === null)
        throw new InputError(`${place}: the record needs a key, because ${topic} is compacted`);
      outbox.add(record, `${place}: `);
    }
  } catch (error) {
    throw error instanceof HttpError ? new InputError(error.message) : error;
  }
  return outbox;
}
