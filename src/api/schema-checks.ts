// Requests from the broker to the schema validation thread; see docs/internals/schema-validation.md.

export type RecordSide = 'key' | 'value';

/** Confluent's serializers can name the schema in these headers instead of in front of the payload. */
export const SCHEMA_HEADERS: Readonly<Record<RecordSide, string>> = {
  key: '__key_schema_id',
  value: '__value_schema_id',
};

export interface SchemaRule {
  /** The subject is named after the topic, the record's type, or both. */
  readonly strategy: 'topic' | 'record' | 'topic-record';
  readonly checksPayload: boolean;
}

export type SchemaRules = Readonly<Record<RecordSide, SchemaRule | undefined>>;

export interface SchemaQuestion {
  readonly topic: string;
  readonly rules: SchemaRules;
  /** One record batch, as the producer sent it. */
  readonly batch: Uint8Array;
}

/** A schema id or GUID that is valid for the subject, as bytes: the prefix of a key or value, or its header's value. */
export interface AcceptedMark {
  readonly side: RecordSide;
  readonly isHeader: boolean;
  readonly bytes: Uint8Array;
}

export interface SchemaAnswer {
  /** The first records that are invalid. */
  readonly faults: readonly { readonly batchIndex: number; readonly message: string }[];
  readonly accepted: readonly AcceptedMark[];
  /** Why the batch is refused, if no single record is to blame. */
  readonly batchFault?: string | undefined;
}

/** Rejects if the schemas cannot be read. */
export type CheckSchemas = (question: SchemaQuestion) => Promise<SchemaAnswer>;
