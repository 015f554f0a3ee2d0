// Avro's object container files, which hold manifests and their lists.
import { randomBytes } from 'node:crypto';
import { deflateRawSync, inflateRawSync } from 'node:zlib';
import { ByteReader, readAvro, writeAvro } from '../../../decoding/index.ts';
import { type AvroType, avroType } from '../../../schemas/index.ts';

const MAGIC = Buffer.from('Obj\x01', 'latin1');
const SYNC_BYTES = 16;
const LONG: AvroType = { kind: 'long', properties: [] };
const BYTES: AvroType = { kind: 'bytes', properties: [] };
const HEADER: AvroType = { kind: 'map', values: BYTES, properties: [] };

export async function avroFile(
  schema: object,
  metadata: Readonly<Record<string, string>>,
  records: readonly object[],
): Promise<Buffer> {
  const text = JSON.stringify(schema);
  const type = await plainType(text);
  const entries = Object.entries({ ...metadata, 'avro.schema': text, 'avro.codec': 'deflate' });
  const header = writeAvro(HEADER, Object.fromEntries(entries.map(([key, value]) => [key, Buffer.from(value)])));
  const sync = randomBytes(SYNC_BYTES);
  if (records.length === 0) return Buffer.concat([MAGIC, header, sync]);
  const block = deflateRawSync(Buffer.concat(records.map((record) => writeAvro(type, record))));
  return Buffer.concat([MAGIC, header, sync, writeAvro(LONG, records.length), writeAvro(BYTES, block), sync]);
}

/** Reads a file that `avroFile` has made. */
export async function avroRecords<Value>(file: Buffer): Promise<Value[]> {
  const reader = new ByteReader(file, MAGIC.length);
  const header = readAvro(HEADER, reader) as Record<string, Buffer>;
  const type = await plainType(header['avro.schema']!.toString());
  reader.skip(SYNC_BYTES);
  if (reader.left === 0) return [];
  const count = reader.safeZigzag();
  const block = inflateRawSync(readAvro(BYTES, reader) as Buffer);
  const records: Value[] = [];
  for (let position = 0; records.length < count;) {
    // A reader limits the number of its values, so each record gets its own.
    const next = new ByteReader(block, position);
    records.push(readAvro(type, next) as Value);
    position = next.position;
  }
  return records;
}

/** Without logical types, so that dates stay numbers. */
function plainType(schema: string): Promise<AvroType> {
  return avroType(JSON.stringify(JSON.parse(schema, (key, value) => (key === 'logicalType' ? undefined : value))), []);
}
