import type { SchemaType } from '../../api/index.ts';
import { checkJsonLimits } from '../../api/index.ts';

/** Another schema that this one names. */
export interface Reference {
  /** What the schema calls it: a type in Avro, a URL in JSON Schema, a file in Protobuf. */
  readonly name: string;
  readonly subject: string;
  readonly version: number;
}

/** Value of a SCHEMA record. Fields that are not listed are kept as well. */
export interface SchemaValue {
  readonly subject: string;
  readonly version: number;
  readonly id: number;
  /** Absent for Avro. */
  readonly schemaType?: SchemaType;
  readonly references?: readonly Reference[];
  readonly metadata?: unknown;
  readonly ruleSet?: unknown;
  readonly schema: string;
  readonly deleted?: boolean;
  readonly guid?: string;
}

export interface ConfigValue {
  readonly compatibilityLevel?: string;
  /** Of JSON Schema. */
  readonly compatibilityPolicy?: 'STRICT' | 'LENIENT';
  readonly alias?: string;
  readonly normalize?: boolean;
  readonly compatibilityGroup?: string;
}

/**
 * What a record of the topic _schemas says, in Confluent's format: key and value are JSON. The subject null of CONFIG and MODE
 * stands for all subjects.
 */
export type Change =
  | {
      readonly keytype: 'SCHEMA';
      readonly subject: string;
      readonly version: number;
      readonly value: SchemaValue | null;
    }
  | { readonly keytype: 'CONFIG'; readonly subject: string | null; readonly value: ConfigValue | null }
  | { readonly keytype: 'MODE'; readonly subject: string | null; readonly value: { readonly mode: string } | null }
  /** Deletes all versions up to `version`; they can still be read by those who ask for deleted ones. */
  | {
      readonly keytype: 'DELETE_SUBJECT';
      readonly subject: string;
      readonly value: { readonly subject: string; readonly version: number } | null;
    }
  | { readonly keytype: 'CLEAR_SUBJECT'; readonly subject: string; readonly value: { readonly subject: string } | null }
  /** Changes nothing. Ours keep the highest ids, by context, so that ids of removed schemas are not given again. */
  | { readonly keytype: 'NOOP'; readonly value: { readonly highestIds: Readonly<Record<string, number>> } | null };

export interface KeyAndValue {
  readonly key: Buffer;
  readonly value: Buffer | null;
}

export function encodeChange(change: Change): KeyAndValue {
  const { keytype, value } = change;
  const key =
    keytype === 'SCHEMA'
      ? { keytype, subject: change.subject, version: change.version, magic: 1 }
      : keytype === 'NOOP'
        ? { keytype, magic: 0 }
        : { keytype, subject: change.subject, magic: 0 };
  return { key: Buffer.from(JSON.stringify(key)), value: value === null ? null : Buffer.from(JSON.stringify(value)) };
}

/** Returns undefined for what others have written and this registry does not know. It stays in the topic. */
export function decodeChange(key: Buffer | null, value: Buffer | null): Change | undefined {
  try {
    const { keytype, subject, version } = JSON.parse(String(key));
    // What a request could not register would overflow the stack later.
    checkJsonLimits(String(value));
    const content = value === null || value.length === 0 ? null : JSON.parse(String(value));
    if (content !== null && typeof content !== 'object') return undefined;
    switch (keytype) {
      case 'SCHEMA': {
        const isSchema = content === null || (typeof content.schema === 'string' && Number.isInteger(content.id));
        return isSchema ? { keytype, subject, version, value: content } : undefined;
      }
      case 'CONFIG':
      case 'MODE':
        return { keytype, subject: subject ?? null, value: content };
      case 'DELETE_SUBJECT':
      case 'CLEAR_SUBJECT':
        return { keytype, subject, value: content };
      case 'NOOP':
        return { keytype, value: content };
      default:
        return undefined;
    }
  } catch {
    return undefined;
  }
}
