import type { AvroType } from '../schemas/index.ts';

const NUMBER_FORMATS = ['int16', 'int32', 'int64', 'float32', 'float64'] as const;

/** The formats of Kafka's numeric serializers. */
export type NumberFormat = (typeof NUMBER_FORMATS)[number];

export const FORMATS = [
  'json',
  'avro',
  'json-schema',
  'protobuf',
  'cbor',
  'msgpack',
  'text',
  'binary',
  'null',
  'empty',
  ...NUMBER_FORMATS,
  'connect',
] as const;

/**
 * The encoding of a key or value. The three schema formats are those of Confluent's serializers. `connect` is Avro or
 * JSON with the types of Kafka Connect and Debezium; it is recognized only on request, and cannot be written.
 */
export type Format = (typeof FORMATS)[number];

export type Side = 'key' | 'value';

export interface Decoded {
  readonly format: Format;
  readonly schemaId: number | null;
  /**
   * The value in JavaScript: integers beyond 2^53 are bigint, other numbers that no double equals are Decimal, bytes
   * are Uint8Array, dates and times are text in ISO 8601.
   */
  readonly value: unknown;
  /** Name of the Avro record or Protobuf message. */
  readonly type?: string;
  /** For the format `connect`: the type of `value`. Values of the same schema usually share the object. */
  readonly declared?: AvroType;
  /** The JSON text as it was written, for formats that contain it. */
  readonly source?: string;
  /** Why decoding in the detected or requested format failed; the format is then `binary`. */
  readonly reason?: string;
  /** With `followsCurrentSchema`: why the schema of this key or value cannot be resolved completely. */
  readonly unresolved?: string;
}
