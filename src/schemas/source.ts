import type { Channel } from '../base/index.ts';

export type SchemaType = 'AVRO' | 'JSON' | 'PROTOBUF';

export interface StoredSchema {
  readonly id: number;
  readonly type: SchemaType;
  /** The text as it was registered. */
  readonly schema: string;
  /** All direct and indirect references, in dependency order. */
  readonly references: readonly { readonly name: string; readonly schema: string }[];
}

/** The schema registry, as the decoders of values need it. */
export interface SchemaSource {
  /**
   * Resolves to undefined for an unknown id. Ids are unique only within a context, which the subjects of `topic`
   * select.
   */
  byId(id: number, topic?: string): Promise<StoredSchema | undefined>;
  /** Looks up a schema by GUID, which newer serializers write into a record header. */
  byGuid?(guid: string): Promise<StoredSchema | undefined>;
  /** The latest version of a subject, such as `orders-value`; used to encode records written in the console. */
  latest?(subject: string): Promise<StoredSchema | undefined>;
  /** For queries: up to `count` versions of a subject, from its latest one backward. May be a second out of date. */
  newest?(subject: string, count: number): Promise<readonly StoredSchema[]>;
  /** The ids of all versions, also deleted ones, of the subjects for which {@link isKeySubject} holds. */
  keyIds?(topic: string): Promise<readonly number[] | undefined>;
}

/**
 * Whether a subject can describe the keys of a topic: it is named after a record type, after the topic, or after one of
 * which the topic may be a copy, as `orders` is for `eu.orders` and `orders-dlq`.
 */
export function isKeySubject(subject: string, topic: string): boolean {
  if (!subject.endsWith('-key')) return !subject.endsWith('-value');
  const parts = (name: string): string => `.${name.replace(/[-_]/g, '.')}.`;
  return parts(topic).includes(parts(subject.slice(0, -'-key'.length)));
}

/** How worker threads and SQL engines reach the schema registry. */
export interface SchemaMethods {
  readonly schema: (asked: SchemaAsked) => Promise<StoredSchema | undefined>;
  readonly newestSchemas: (asked: { subject: string; count: number }) => Promise<readonly StoredSchema[]>;
  readonly keySchemaIds: (topic: string) => Promise<readonly number[] | undefined>;
}

interface SchemaAsked {
  /** An id or a GUID. */
  readonly key: number | string;
  readonly topic?: string | undefined;
}

export function schemaMethods(schemas: SchemaSource): SchemaMethods {
  return {
    schema: async ({ key, topic }) => (typeof key === 'number' ? schemas.byId(key, topic) : schemas.byGuid?.(key)),
    newestSchemas: async ({ subject, count }) => (await schemas.newest?.(subject, count)) ?? [],
    keySchemaIds: async (topic) => schemas.keyIds?.(topic),
  };
}

export function remoteSchemas(channel: Pick<Channel<SchemaMethods>, 'call'>): SchemaSource {
  return {
    byId: (key, topic) => channel.call('schema', { key, topic }),
    byGuid: (key) => channel.call('schema', { key }),
    newest: (subject, count) => channel.call('newestSchemas', { subject, count }),
    keyIds: (topic) => channel.call('keySchemaIds', topic),
  };
}
