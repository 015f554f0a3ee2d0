import type { NameTest } from '../../../base/index.ts';
import { Decimal, type Decoded, type Decoder, type Format, type Projection } from '../../../decoding/index.ts';
import type { KafkaRecord } from '../../../protocol/index.ts';
import { whyUndecoded } from '../../store/index.ts';
import type { Leaf } from '../../values/index.ts';
import { headersOf, NO_HEADERS } from '../../values/index.ts';

/** A record's location and timestamp, which the index knows without reading the record. */
export interface Place {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  readonly timestamp: number;
}

/** A record as searches see it. */
export interface Document extends Place {
  /** The decoded key: see `Decoded` in src/decoding. */
  readonly key: unknown;
  readonly value: unknown;
  /** Text by name; a list if there are several with this name. */
  readonly headers: Readonly<Record<string, unknown>>;
  /** Whether the document has bytes that are views of the read buffer, and change when it is reused. */
  readonly hasBytes: boolean;
  /** See `Decoded.unresolved`. */
  readonly unresolved?: string | undefined;
  /** Why the value cannot be decoded. */
  readonly undecoded?: string | undefined;
  /** The text of a value that is JSON without a schema. */
  readonly json?: string | undefined;
  /** Set if the document has only the needed fields. Decodes all of them, as long as the record is the current one. */
  readonly whole?: (() => Document) | undefined;
  /** Set with `whole`, and valid as long. */
  readonly record?: KafkaRecord | undefined;
  /** Set if the fields are a row of columns, in place of `key`, `value` and `headers`. */
  readonly stored?: StoredLeaves;
  readonly row?: number;
}

/** A field or pattern, and the test for the full names that belong to it. */
export interface FieldNames {
  readonly name: string;
  readonly covers: NameTest;
  /** Whether the field covers only its own name. */
  readonly isSingle?: boolean;
}

export interface StoredLeaves {
  /** The full names that belong to a field, in any row. */
  names(field: FieldNames): readonly string[];
  /** Appends the values that a row has under a full name. */
  addLeaves(name: string, row: number, leaves: Leaf[]): Leaf[];
}

/** The formats of keys and values; detected if undefined. */
export interface DocumentFormats {
  readonly keyFormat?: Format | undefined;
  readonly valueFormat?: Format | undefined;
}

/** The parts of a record that a search reads. */
export interface DocumentNeeds {
  /** Undefined if the key is neither read nor kept. */
  readonly key: Projection | undefined;
  readonly value: Projection;
  readonly hasHeaders: boolean;
}

/** Formats whose values never contain bytes. */
const WITHOUT_BYTES: ReadonlySet<Format> = new Set(['json', 'json-schema', 'text', 'null', 'empty']);
const NO_KEY: Decoded = { format: 'null', schemaId: null, value: null };

/** Decodes a record. The result is a promise only while a schema is read for the first time. */
export function toDocument(
  record: KafkaRecord,
  topic: string,
  partition: number,
  decoder: Decoder,
  options?: DocumentFormats & { readonly needs?: DocumentNeeds | undefined },
): Document | Promise<Document> {
  const own = decoder.forTopic(topic);
  const needs = options?.needs;
  const key = needs !== undefined && needs.key === undefined ? NO_KEY : own.key(record, options?.keyFormat, needs?.key);
  const value = own.value(record, options?.valueFormat, needs?.value);
  if (needs !== undefined) {
    const whole = () => toDocument(record, topic, partition, decoder, { ...options, needs: undefined });
    if (key instanceof Promise || value instanceof Promise) return whole();
    // The schemas are loaded now, so the result of `whole` is no promise.
    return document(record, topic, partition, key, value, needs.hasHeaders, whole as () => Document);
  }
  if (key instanceof Promise || value instanceof Promise)
    return Promise.all([key, value]).then((decoded) => document(record, topic, partition, decoded[0], decoded[1]));
  return document(record, topic, partition, key, value);
}

function document(
  record: KafkaRecord,
  topic: string,
  partition: number,
  key: Decoded,
  value: Decoded,
  hasHeaders = true,
  whole?: () => Document,
): Document {
  return {
    topic,
    partition,
    offset: record.offset,
    timestamp: record.timestamp,
    key: key.value,
    value: value.value,
    headers: hasHeaders ? headersOf(record.headers) : NO_HEADERS,
    hasBytes: whole !== undefined || !WITHOUT_BYTES.has(key.format) || !WITHOUT_BYTES.has(value.format),
    unresolved: value.unresolved ?? key.unresolved,
    undecoded: whyUndecoded(value),
    json: value.format === 'json' ? value.source : undefined,
    whole,
    record: whole && record,
  };
}

/** A complete document that may outlive the buffer it was read from. Of a row of columns, only its place is kept. */
export function kept(given: Document): Document {
  const { topic, partition, offset, timestamp, stored } = given;
  if (stored !== undefined) return { topic, partition, offset, timestamp } as Document;
  const document = given.whole?.() ?? given;
  if (!document.hasBytes) return document;
  return { ...document, key: copied(document.key), value: copied(document.value), hasBytes: false };
}

function copied(value: unknown): unknown {
  if (typeof value !== 'object' || value === null || value instanceof Decimal) return value;
  if (value instanceof Uint8Array) return new Uint8Array(value);
  if (Array.isArray(value)) return value.map(copied);
  return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, copied(each)]));
}

/** A document's id is its record's topic, partition and offset. */
export function idOf({ topic, partition, offset }: Pick<Place, 'topic' | 'partition' | 'offset'>): string {
  return `${topic}-${partition}-${offset}`;
}

/**
 * Parses a document id; undefined if invalid. Parses from the end, since topic names may contain hyphens and digits.
 */
export function placeOf(id: string): Omit<Place, 'timestamp'> | undefined {
  const found = /^(.+)-(\d{1,10})-(\d{1,16})$/s.exec(id);
  if (found === null) return undefined;
  return { topic: found[1]!, partition: Number(found[2]), offset: Number(found[3]) };
}
