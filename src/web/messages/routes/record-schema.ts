/** Documentation of a record in JSON, for /openapi.json. */

const side = (name: string, subject: string) => ({
  [name]: { description: subject },
  [`${name}Format`]: {
    type: 'string',
    description:
      'json, text, avro, json-schema, protobuf, cbor, msgpack, int16, int32, int64, float32, float64, binary (in Base64), null or empty. When sending also base64, hex, and schema: the newest schema of the subject',
  },
  [`${name}SchemaId`]: { type: 'integer', description: 'the schema of the registry with which it is encoded' },
  [`${name}Type`]: { type: 'string', description: 'name of the Avro record or Protobuf message' },
});

const shared = {
  ...side('key', 'The key: text, or any JSON. Null if there is none.'),
  ...side('value', 'The value: text, or any JSON, with all digits of its numbers. Null is a tombstone.'),
  partition: { type: 'integer' },
  timestamp: { type: 'integer', description: 'milliseconds since 1970' },
  headers: { type: 'object', additionalProperties: true },
  headerList: {
    type: 'array',
    description: 'the headers in their order, where an object cannot hold them: names that come twice, and bytes',
    items: {
      type: 'object',
      properties: { name: { type: 'string' }, value: {}, valueBase64: { type: 'string' } },
    },
  },
} as const;

export const foundRecordSchema = {
  type: 'object',
  properties: {
    topic: { type: 'string' },
    offset: { type: 'integer' },
    ...shared,
    keySize: { type: 'integer', description: 'bytes' },
    valueSize: { type: 'integer', description: 'bytes' },
    valueTruncated: { type: 'boolean', description: 'the value is longer than maxLength' },
    keyWithMembers: { description: 'as valueWithMembers' },
    valueWithMembers: {
      description: 'of a single record: the value as it must be sent again, if it has to name the members of unions',
    },
    valueNote: { type: 'string', description: 'why the value is shown as binary' },
    uncommitted: {
      type: 'string',
      enum: ['held', 'aborted'],
      description: 'of a single record: it is in or behind an open transaction, or its transaction was aborted',
    },
  },
} as const;

export const sentRecordSchema = {
  type: 'object',
  properties: {
    ...shared,
    partition: { type: 'integer', description: 'chosen by the key if absent' },
    timestamp: { type: 'integer', description: 'milliseconds since 1970; now if absent' },
    keyBase64: { type: 'string', description: 'the exact bytes, instead of key' },
    valueBase64: { type: 'string', description: 'the exact bytes, instead of value' },
    keyOriginal: { type: 'string', description: 'as valueOriginal' },
    valueOriginal: {
      type: 'string',
      description: 'of an export: the bytes in Base64, which are sent unless value was changed',
    },
  },
} as const;

export const pageSchema = {
  type: 'object',
  properties: {
    records: { type: 'array', items: foundRecordSchema },
    older: { type: ['string', 'null'], description: 'cursor of the older records; null if there are none' },
    newer: { type: 'string', description: 'cursor of the newer records, also of those to come' },
    gaps: {
      type: 'array',
      description: 'partitions that cannot be read now and are left out; absent if there are none',
      items: { type: 'object', properties: { partition: { type: 'integer' }, reason: { type: 'string' } } },
    },
    faults: {
      type: 'object',
      description: 'the records for which the filter throws an error: their `count`, and the `first`',
      additionalProperties: true,
    },
    warnings: {
      type: 'array',
      description: 'what the answer lacks, and what the query probably does not mean; absent if there is nothing',
      items: { type: 'string' },
    },
    correction: {
      type: 'object',
      description: 'the input that a warning suggests: `text`, and its `kind`',
      additionalProperties: true,
    },
    hints: { type: 'array', description: 'how to make the search faster', items: { type: 'string' } },
  },
} as const;
