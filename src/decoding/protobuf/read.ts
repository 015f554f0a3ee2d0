import type { MessageField, MessageType } from '../../schemas/index.ts';
import { type ByteReader, DecodeError, setField } from '../values/byte-reader.ts';
import { ANY, hasOwnForm, wellKnown } from './well-known.ts';
import { readScalar, skip, Wire, wireType } from './wire.ts';

export interface FieldRules {
  /** Field numbers of the other members of the same oneof. */
  readonly rivals: readonly number[];
  readonly isRequired: boolean;
  /** Strings in proto2 need not be valid UTF-8. */
  readonly allowsAnyBytes: boolean;
  /** The field's type is google.protobuf.NullValue. */
  readonly isNull: boolean;
  /** Enum numbers by name, including aliases. A closed enum allows no other numbers. */
  readonly enum: { readonly numbers: ReadonlyMap<string, number>; readonly isClosed: boolean } | undefined;
}

export interface ProtobufSchema {
  /** Finds a message type by its full name. */
  find(name: string): MessageType | undefined;
  /** Returns the rules of a type's fields, by field number. */
  rulesOf(type: MessageType): ReadonlyMap<number, FieldRules>;
}

/** A field of a message type, with the precomputed data needed to read it. */
interface Slot {
  readonly field: MessageField;
  readonly rules: FieldRules | undefined;
  readonly wire: number;
  /** Index of the field in `Found`; `rivals` has the indexes of the other members of its oneof. */
  readonly index: number;
  readonly rivals: readonly number[];
}

interface Layout {
  readonly slots: readonly Slot[];
  readonly byId: ReadonlyMap<number, Slot>;
  readonly required: readonly Slot[];
  readonly known: ReturnType<typeof wellKnown>;
}

/**
 * The fields read so far. A singular message field stays in this form until the end, since it may arrive in several
 * parts that are merged.
 */
type Found = unknown[];

const layouts = new WeakMap<MessageType, Layout>();

function layoutOf(schema: ProtobufSchema, type: MessageType): Layout {
  const made = layouts.get(type);
  if (made !== undefined) return made;
  const indexes = new Map(type.fields.map(({ id }, index) => [id, index]));
  const slots = type.fields.map((field, index): Slot => {
    const rules = schema.rulesOf(type).get(field.id);
    const wire = field.isDelimited ? Wire.Start : wireType(field.type);
    return { field, rules, wire, index, rivals: rules?.rivals.map((id) => indexes.get(id)!) ?? [] };
  });
  const layout = {
    slots,
    byId: new Map(slots.map((slot) => [slot.field.id, slot])),
    required: slots.filter(({ rules }) => rules?.isRequired === true),
    known: wellKnown(type.name),
  };
  layouts.set(type, layout);
  return layout;
}

/**
 * Reads a message up to the end of the reader. Fields have the names of the schema. Fields without presence get their
 * default value, and enums are names. Types of google.protobuf are as in Protobuf's JSON. Unknown fields are left out.
 */
export function readMessage(
  schema: ProtobufSchema,
  type: MessageType,
  reader: ByteReader,
  refuses?: 'unknown fields',
): unknown {
  return new Reading(schema, reader, refuses).message(type);
}

/**
 * Throws for a message that a consumer's parser would reject. Like that parser, it fills in no defaults and does not
 * look into an `Any`.
 */
export function checkMessage(schema: ProtobufSchema, type: MessageType, reader: ByteReader): void {
  new Reading(schema, reader, 'missing fields').message(type);
}

/** The error to check for: fields that the schema lacks, or required fields that the message lacks. */
type Refused = 'unknown fields' | 'missing fields';

class Reading {
  readonly #schema: ProtobufSchema;
  readonly #reader: ByteReader;
  readonly #refuses: Refused | undefined;

  constructor(schema: ProtobufSchema, reader: ByteReader, refuses: Refused | undefined) {
    this.#schema = schema;
    this.#reader = reader;
    this.#refuses = refuses;
  }

  message(type: MessageType): unknown {
    return this.#finish(type, this.#fields(type, []));
  }

  /** Reads fields up to the end of the reader, or to the end tag of `group`. */
  #fields(type: MessageType, found: Found, group?: number): Found {
    const reader = this.#reader;
    const { byId } = layoutOf(this.#schema, type);
    reader.enter();
    reader.count(1 + this.#defaultsOf(type));
    while (group !== undefined || reader.position < reader.end) {
      const tag = Number(reader.varint());
      const id = Math.floor(tag / 8);
      const wire = tag % 8;
      if (wire === Wire.End && id === group) break;
      const slot = byId.get(id);
      if (slot !== undefined && this.#field(slot, wire, found)) continue;
      if (this.#refuses === 'unknown fields') throw new DecodeError(`${type.name} has no such field ${id}`);
      skip(reader, id, wire);
    }
    reader.leave();
    return found;
  }

  #defaultsOf(type: MessageType): number {
    return this.#refuses === 'missing fields' ? 0 : type.fields.length;
  }

  /** Checks required fields. The cost depends on the fields that were read, not on all fields of the type. */
  #checkRequired(type: MessageType, found: Found): void {
    const { slots, required } = layoutOf(this.#schema, type);
    const missing = required.find(({ index }) => found[index] === undefined);
    if (missing !== undefined)
      throw new DecodeError(`the required field ${missing.field.name} of ${type.name} is missing`);
    for (const index of Object.keys(found).map(Number)) {
      const { field } = slots[index]!;
      if (found[index] !== undefined && field.type === 'message' && field.hasPresence)
        this.#checkRequired(field.message(), found[index] as Found);
    }
  }

  #finish(type: MessageType, found: Found): unknown {
    if (this.#refuses === 'missing fields') return this.#checkRequired(type, found);
    const { slots, known } = layoutOf(this.#schema, type);
    const fields: Record<string, unknown> = {};
    this.#reader.enter();
    for (const { field, rules, index } of slots) {
      const value = found[index];
      if (value !== undefined && field.type === 'message' && field.hasPresence)
        setField(fields, field.name, this.#finish(field.message(), value as Found));
      else if (value !== undefined) setField(fields, field.name, value);
      else if (!field.hasPresence) setField(fields, field.name, defaultOf(field, rules));
    }
    const value = type.name === ANY ? this.#any(fields) : known?.fromMessage(fields);
    this.#reader.leave();
    return value === undefined ? fields : value;
  }

  /** Unpacks an `Any`, whose type URL ends with the name of the message type. */
  #any(fields: Record<string, unknown>): unknown {
    const reader = this.#reader;
    const url = String(fields['type_url']);
    const bytes = fields['value'] as Buffer;
    if (url === '' && bytes.length === 0) return {};
    const type = this.#schema.find(url.slice(url.lastIndexOf('/') + 1));
    if (type === undefined) return fields;
    const { position, end } = reader;
    reader.position = bytes.length === 0 ? position : bytes.byteOffset - reader.bytes.byteOffset;
    reader.end = reader.position + bytes.length;
    const value = this.message(type);
    reader.position = position;
    reader.end = end;
    return hasOwnForm(type.name) ? { '@type': url, value } : { '@type': url, ...(value as object) };
  }

  /** Reads a field. Returns false if its wire type does not match its declared type. */
  #field({ field, rules, wire: expected, index, rivals }: Slot, wire: number, found: Found): boolean {
    const reader = this.#reader;
    if (field.keyType !== undefined) {
      if (wire !== Wire.Length) return false;
      found[index] ??= {};
      this.#entry(field, rules, found[index] as Record<string, unknown>);
      return true;
    }
    const isPacked = field.isRepeated && wire === Wire.Length && expected !== Wire.Length && expected !== Wire.Start;
    if (wire !== expected && !isPacked) return false;
    if (!field.isRepeated) {
      for (const rival of rivals) found[rival] = undefined;
      found[index] = field.type === 'message' ? this.#part(field, found[index]) : this.#scalar(field, rules);
      return true;
    }
    found[index] ??= [];
    const values = found[index] as unknown[];
    if (field.type === 'message') values.push(this.#finish(field.message(), this.#part(field)));
    else if (!isPacked) values.push(this.#scalar(field, rules));
    else {
      const end = this.#narrow();
      while (reader.left > 0) values.push(this.#scalar(field, rules));
      reader.end = end;
    }
    return true;
  }

  #entry(field: MessageField, rules: FieldRules | undefined, entries: Record<string, unknown>): void {
    const reader = this.#reader;
    const keyType = field.keyType!;
    const isMessage = field.type === 'message';
    let key: unknown = keyType === 'string' ? '' : keyType === 'bool' ? false : 0;
    let value = isMessage ? [] : scalarDefault(field, rules);
    const end = this.#narrow();
    while (reader.left > 0) {
      const tag = Number(reader.varint());
      if (tag === 8 + wireType(keyType)) key = readScalar(keyType, reader, rules?.allowsAnyBytes);
      else if (tag !== 16 + wireType(field.type)) skip(reader, Math.floor(tag / 8), tag % 8);
      else value = isMessage ? this.#part(field, value) : this.#scalar(field, rules);
    }
    reader.end = end;
    if (isMessage) reader.count(this.#defaultsOf(field.message()));
    setField(entries, String(key), isMessage ? this.#finish(field.message(), value as Found) : value);
  }

  /** Reads a nested message and merges it into the parts read before. */
  #part(field: MessageField, before: unknown = []): Found {
    if (field.isDelimited) return this.#fields(field.message(), before as Found, field.id);
    const end = this.#narrow();
    const found = this.#fields(field.message(), before as Found);
    this.#reader.end = end;
    return found;
  }

  #scalar(field: MessageField, rules: FieldRules | undefined): unknown {
    const value = readScalar(field.type, this.#reader, rules?.allowsAnyBytes);
    if (field.type !== 'enum') return value;
    return rules?.isNull === true ? null : (field.symbols.get(value as number) ?? value);
  }

  /** Reads a length prefix and limits the reader to that length. Returns the previous end. */
  #narrow(): number {
    const reader = this.#reader;
    const { end } = reader;
    const start = reader.skip(Number(reader.varint()));
    reader.end = reader.position;
    reader.position = start;
    return end;
  }
}

function defaultOf(field: MessageField, rules: FieldRules | undefined): unknown {
  if (field.keyType !== undefined) return {};
  return field.isRepeated ? [] : scalarDefault(field, rules);
}

function scalarDefault({ type, symbols }: MessageField, rules: FieldRules | undefined): unknown {
  if (type === 'string') return '';
  if (type === 'bytes') return Buffer.alloc(0);
  if (type === 'bool') return false;
  if (rules?.isNull === true) return null;
  return type === 'enum' ? (symbols.get(0) ?? 0) : 0;
}
