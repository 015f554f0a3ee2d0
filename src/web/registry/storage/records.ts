import { checkJsonLimits } from '../../../base/index.ts';
import type { SchemaType } from '../../../schemas/index.ts';
import { confluentGuid, toGuid } from '../state/guids.ts';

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
  /** Absent in what Chronik 0.2 wrote. */
  readonly guid?: string;
  /** Confluent's GUID in Base64, where it has encrypted metadata that the GUID is derived from. */
  readonly md5?: string;
  /** When it was registered, in milliseconds. */
  readonly ts?: number;
}

export interface ConfigValue {
  readonly compatibilityLevel?: string;
  /** Of JSON Schema. */
  readonly compatibilityPolicy?: 'STRICT' | 'LENIENT';
  readonly alias?: string;
  readonly normalize?: boolean;
  readonly compatibilityGroup?: string;
  readonly validateFields?: boolean;
  readonly validateNewSchemas?: boolean;
  readonly defaultMetadata?: unknown;
  readonly overrideMetadata?: unknown;
  readonly defaultRuleSet?: unknown;
  readonly overrideRuleSet?: unknown;
}

interface Setting<Type, Value> {
  readonly keytype: Type;
  readonly subject: string | null;
  readonly value: Value | null;
  /** With the subject null: named contexts inherit it, as in Chronik 0.2. */
  readonly isShared?: boolean;
}

/**
 * What a record of the topic _schemas says, in Confluent's format: key and value are JSON. The subject null of CONFIG and MODE
 * stands for the default context.
 */
export type Change =
  | {
      readonly keytype: 'SCHEMA';
      readonly subject: string;
      readonly version: number;
      readonly value: SchemaValue | null;
    }
  | Setting<'CONFIG', ConfigValue>
  | Setting<'MODE', { readonly mode: string }>
  /** Deletes all versions up to `version`; they can still be read by those who ask for deleted ones. */
  | {
      readonly keytype: 'DELETE_SUBJECT';
      readonly subject: string;
      readonly value: { readonly subject: string; readonly version: number } | null;
    }
  | { readonly keytype: 'CLEAR_SUBJECT'; readonly subject: string | null; readonly value: object | null }
  | {
      readonly keytype: 'CONTEXT';
      readonly context: string;
      readonly value: { readonly tenant: string; readonly context: string } | null;
    }
  /** Changes nothing. Ours keep the highest ids, by context, so that ids of removed schemas are not given again. */
  | { readonly keytype: 'NOOP'; readonly value: { readonly highestIds: Readonly<Record<string, number>> } | null };

/** Confluent's registry has one tenant, outside of its cloud. */
export const TENANT = 'default';

/** About a record of the topic. */
export interface Origin {
  /** A registry of Chronik wrote it. */
  readonly isOwn: boolean;
  readonly timestamp: number;
  readonly offset: number;
}

export interface KeyAndValue {
  readonly key: Buffer;
  readonly value: Buffer | null;
}

export function encodeChange(change: Change): KeyAndValue {
  const { keytype } = change;
  const isUnshared = (keytype === 'CONFIG' || keytype === 'MODE') && change.subject === null && !change.isShared;
  // Confluent's values may have the subject. Those of Chronik 0.2 never do, which tells them apart.
  const value = isUnshared && change.value !== null ? { subject: null, ...change.value } : change.value;
  return {
    key: Buffer.from(JSON.stringify(keyOf(change))),
    value: value === null ? null : Buffer.from(JSON.stringify(value)),
  };
}

function keyOf(change: Change): object {
  const { keytype } = change;
  if (keytype === 'SCHEMA') return { keytype, subject: change.subject, version: change.version, magic: 1 };
  if (keytype === 'CONTEXT') return { keytype, tenant: TENANT, context: change.context, magic: 0 };
  if (keytype !== 'NOOP') return { keytype, subject: change.subject, magic: 0 };
  // An empty NOOP has its key fields in another order, or it would be a tombstone for the one with the highest ids.
  return change.value === null ? { magic: 0, keytype } : { keytype, magic: 0 };
}

/** Returns undefined for what others have written and this registry does not know. It stays in the topic. */
export function decodeChange(key: Buffer | null, value: Buffer | null, origin: Origin): Change | undefined {
  try {
    const { keytype, subject, version, context, seq } = JSON.parse(String(key));
    // What a request could not register would overflow the stack later.
    checkJsonLimits(String(value));
    const content = value === null || value.length === 0 ? null : JSON.parse(String(value));
    if (content !== null && typeof content !== 'object') return undefined;
    // Redpanda writes the expected offset into the key. Of two records that collide, the one elsewhere is void.
    if (content !== null && typeof seq === 'number' && seq !== origin.offset) return undefined;
    const isShared = origin.isOwn && content !== null && !('subject' in content);
    switch (keytype) {
      case 'SCHEMA':
        if (typeof subject !== 'string' || !Number.isInteger(version)) return undefined;
        return { keytype, subject, version, value: content && schemaValue({ ...content, subject, version }, origin) };
      case 'CONFIG':
        return { keytype, subject: subject ?? null, value: content && configValue(content), isShared };
      case 'CONTEXT':
        return typeof context === 'string' ? { keytype, context, value: content } : undefined;
      case 'MODE':
        return { keytype, subject: subject ?? null, value: content, isShared };
      case 'CLEAR_SUBJECT':
        return { keytype, subject: subject ?? null, value: content };
      case 'DELETE_SUBJECT':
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

/** Throws if it is no schema. */
function schemaValue(content: object, { isOwn, timestamp }: Origin): SchemaValue {
  const value = { ts: timestamp, ...withoutNulls(content) } as SchemaValue;
  const { schema, id, references = [], guid, md5 } = value;
  const areNamed = references.every(({ name, subject }) => typeof name === 'string' && typeof subject === 'string');
  if (typeof schema !== 'string' || !Number.isInteger(id) || !areNamed) throw new TypeError('no schema');
  if (isOwn || typeof guid === 'string') return value;
  return { ...value, guid: md5 === undefined ? confluentGuid(value) : toGuid(Buffer.from(md5, 'base64')) };
}

/** Confluent's registry adds the subject, and where and when it read the record. */
function configValue({
  subject: _subject,
  offset: _offset,
  ts: _ts,
  ...settings
}: Record<string, unknown>): ConfigValue {
  return withoutNulls(settings);
}

function withoutNulls(fields: object): object {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== null));
}
