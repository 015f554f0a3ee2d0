import type { MessageField, MessageType } from '../../schemas/index.ts';
import { Projection } from '../projection.ts';
import { type ByteReader, DecodeError, setField } from '../values/byte-reader.ts';
import { ANY, hasOwnForm, wellKnown } from './well-known.ts';
import { type ReadScalar, readSize, scalarChecker, scalarReader, skip, Wire, wireType } from './wire.ts';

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
  readonly name: string;
  readonly form: 'single' | 'list' | 'map';
  readonly isMessage: boolean;
  readonly hasPresence: boolean;
  readonly wire: number;
  /** Index of the field in `Found`; `rivals` has the indexes of the other members of its oneof. */
  readonly index: number;
  readonly rivals: readonly number[];
  /** The field's projection. An unselected field is validated, but not decoded. */
  readonly part: Projection;
  readonly isWanted: boolean;
  readonly read: ReadScalar;
  readonly readKey: ReadScalar;
  readonly makeDefault: () => unknown;
  /** Layout of the nested message; built lazily, because message types can be recursive. */
  layout: Layout | undefined;
}

/** How one message type is read for one projection. */
interface Layout {
  readonly name: string;
  readonly slots: readonly Slot[];
  /** The slots that give the value, or must be visited to check it. */
  readonly finished: readonly Slot[];
  /** Sparse. */
  readonly byId: readonly (Slot | undefined)[];
  readonly required: readonly Slot[];
  readonly known: ReturnType<typeof wellKnown>;
  readonly isAny: boolean;
}

/**
 * The fields read so far. A singular message field stays in this form until the end, since it may arrive in several
 * parts that are merged.
 */
type Found = unknown[];

const layouts = new WeakMap<MessageType, WeakMap<Projection, Layout>>();

function layoutOf(schema: ProtobufSchema, type: MessageType, asked: Projection): Layout {
  const byProjection = layouts.get(type) ?? layouts.set(type, new WeakMap()).get(type)!;
  const made = byProjection.get(asked);
  if (made !== undefined) return made;
  const { name } = type;
  const isAny = name === ANY;
  // The paths of a projection are not those of the fields of a type with its own form.
  const projection = isAny || (hasOwnForm(name) && !asked.isEmpty) ? Projection.WHOLE : asked;
  const indexes = new Map(type.fields.map(({ id }, index) => [id, index]));
  const slots = type.fields.map((field, index): Slot => {
    const rules = schema.rulesOf(type).get(field.id);
    const form = field.keyType !== undefined ? 'map' : field.isRepeated ? 'list' : 'single';
    const isWanted = !projection.part(field.name).isEmpty;
    const scalar = (kind: string): ReadScalar => (isWanted ? scalarReader : scalarChecker)(kind, rules?.allowsAnyBytes);
    return {
      field,
      name: field.name,
      form,
      isMessage: field.type === 'message',
      hasPresence: field.hasPresence,
      wire: field.isDelimited ? Wire.Start : wireType(field.type),
      index,
      rivals: rules?.rivals.map((id) => indexes.get(id)!) ?? [],
      part: form === 'map' && isWanted ? Projection.WHOLE : projection.part(field.name),
      isWanted,
      read: field.type === 'enum' && isWanted ? enumReader(field, rules) : scalar(field.type),
      readKey: scalar(field.keyType ?? ''),
      makeDefault: () => scalarDefault(field, rules),
      layout: undefined,
    };
  });
  const byId: Slot[] = [];
  for (const slot of slots) byId[slot.field.id] = slot;
  const layout = {
    name,
    slots,
    finished: slots.filter(({ isWanted, isMessage, form }) => isWanted || (isMessage && form === 'single')),
    byId,
    required: slots.filter(({ field }) => schema.rulesOf(type).get(field.id)?.isRequired === true),
    known: projection.isEmpty ? undefined : wellKnown(name),
    isAny,
  };
  byProjection.set(asked, layout);
  return layout;
}

function enumReader({ symbols }: MessageField, rules: FieldRules | undefined): ReadScalar {
  const read = scalarReader('enum');
  return (reader) => {
    const value = read(reader);
    return rules?.isNull === true ? null : (symbols.get(value as number) ?? value);
  };
}

/**
 * Reads a message up to the end of the reader. Fields have the names of the schema. Fields without presence get their
 * default value, and enums are names. Types of google.protobuf are as in Protobuf's JSON. Unknown fields are left out.
 */
export function readMessage(
  schema: ProtobufSchema,
  type: MessageType,
  reader: ByteReader,
  projection: Projection,
  refuses?: 'unknown fields',
): unknown {
  return new Reading(schema, reader, refuses).message(layoutOf(schema, type, projection));
}

/**
 * Throws for a message that a consumer's parser would reject. Like that parser, it fills in no defaults and does not
 * look into an `Any`.
 */
export function checkMessage(schema: ProtobufSchema, type: MessageType, reader: ByteReader): void {
  new Reading(schema, reader, 'missing fields').message(layoutOf(schema, type, Projection.NOTHING));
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

  message(layout: Layout): unknown {
    return this.#finish(layout, this.#fields(layout));
  }

  #layoutIn(slot: Slot): Layout {
    slot.layout ??= layoutOf(this.#schema, slot.field.message(), slot.part);
    return slot.layout;
  }

  /** Reads fields up to the end of the reader, or to the end tag of `group`. */
  #fields(layout: Layout, before?: Found, group?: number): Found {
    const reader = this.#reader;
    const { byId } = layout;
    const defaults = this.#defaultsOf(layout);
    const found = before ?? new Array<unknown>(defaults);
    reader.enter();
    reader.count(1 + defaults);
    while (group !== undefined || reader.position < reader.end) {
      const tag = readSize(reader);
      const id = tag < 2 ** 30 ? tag >> 3 : Math.floor(tag / 8);
      const wire = tag - 8 * id;
      if (wire === Wire.End && id === group) break;
      const slot = id < byId.length ? byId[id] : undefined;
      if (slot !== undefined && this.#field(slot, wire, found)) continue;
      if (this.#refuses === 'unknown fields') throw new DecodeError(`${layout.name} has no such field ${id}`);
      skip(reader, id, wire);
    }
    reader.leave();
    return found;
  }

  #defaultsOf({ slots }: Layout): number {
    return this.#refuses === 'missing fields' ? 0 : slots.length;
  }

  /** Checks required fields. The cost depends on the fields that were read, not on all fields of the type. */
  #checkRequired({ name, slots, required }: Layout, found: Found): void {
    const missing = required.find(({ index }) => found[index] === undefined);
    if (missing !== undefined) throw new DecodeError(`the required field ${missing.name} of ${name} is missing`);
    for (const index of Object.keys(found).map(Number)) {
      const slot = slots[index]!;
      if (found[index] !== undefined && slot.isMessage && slot.hasPresence)
        this.#checkRequired(this.#layoutIn(slot), found[index] as Found);
    }
  }

  #finish(layout: Layout, found: Found): unknown {
    if (this.#refuses === 'missing fields') return this.#checkRequired(layout, found);
    const { finished, known } = layout;
    const fields: Record<string, unknown> = {};
    this.#reader.enter();
    for (let at = 0; at < finished.length; at++) {
      const slot = finished[at]!;
      let value = found[slot.index];
      if (value === undefined) {
        if (slot.hasPresence) continue;
        value = slot.form === 'single' ? slot.makeDefault() : slot.form === 'list' ? [] : {};
      } else if (slot.isMessage && slot.hasPresence) value = this.#finish(this.#layoutIn(slot), value as Found);
      if (slot.isWanted) setField(fields, slot.name, value);
    }
    const value = layout.isAny ? this.#any(fields) : known?.fromMessage(fields);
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
    const value = this.message(layoutOf(this.#schema, type, Projection.WHOLE));
    reader.position = position;
    reader.end = end;
    return hasOwnForm(type.name) ? { '@type': url, value } : { '@type': url, ...(value as object) };
  }

  /** Reads a field. Returns false if its wire type does not match its declared type. */
  #field(slot: Slot, wire: number, found: Found): boolean {
    const reader = this.#reader;
    const { form, wire: expected, index, rivals, read } = slot;
    if (form === 'single') {
      if (wire !== expected) return false;
      for (let at = 0; at < rivals.length; at++) found[rivals[at]!] = undefined;
      found[index] = slot.isMessage ? this.#part(slot, found[index] as Found | undefined) : read(reader);
      return true;
    }
    if (form === 'map') {
      if (wire !== Wire.Length) return false;
      found[index] ??= {};
      this.#entry(slot, found[index] as Record<string, unknown>);
      return true;
    }
    const isPacked = wire === Wire.Length && expected !== Wire.Length && expected !== Wire.Start;
    if (wire !== expected && !isPacked) return false;
    found[index] ??= [];
    const values = found[index] as unknown[];
    if (slot.isMessage) values.push(this.#finish(this.#layoutIn(slot), this.#part(slot)));
    else if (!isPacked) {
      reader.count();
      values.push(read(reader));
    } else {
      const end = this.#narrow();
      for (; reader.left > 0; reader.count()) values.push(read(reader));
      reader.end = end;
    }
    return true;
  }

  #entry(slot: Slot, entries: Record<string, unknown>): void {
    const reader = this.#reader;
    const { field, isMessage } = slot;
    const keyType = field.keyType!;
    let key: unknown = keyType === 'string' ? '' : keyType === 'bool' ? false : 0;
    let value = isMessage ? [] : slot.makeDefault();
    const end = this.#narrow();
    while (reader.left > 0) {
      const tag = readSize(reader);
      if (tag === 8 + wireType(keyType)) key = slot.readKey(reader);
      else if (tag !== 16 + wireType(field.type)) skip(reader, Math.floor(tag / 8), tag % 8);
      else value = isMessage ? this.#part(slot, value as Found) : slot.read(reader);
    }
    reader.end = end;
    reader.count(isMessage ? 1 + this.#defaultsOf(this.#layoutIn(slot)) : 2);
    if (isMessage) value = this.#finish(this.#layoutIn(slot), value as Found);
    if (slot.isWanted) setField(entries, String(key), value);
  }

  /** Reads a nested message and merges it into the parts read before. */
  #part(slot: Slot, before?: Found): Found {
    if (slot.wire === Wire.Start) return this.#fields(this.#layoutIn(slot), before, slot.field.id);
    const end = this.#narrow();
    const found = this.#fields(this.#layoutIn(slot), before);
    this.#reader.end = end;
    return found;
  }

  /** Reads a length prefix and limits the reader to that length. Returns the previous end. */
  #narrow(): number {
    const reader = this.#reader;
    const { end } = reader;
    const start = reader.skip(readSize(reader));
    reader.end = reader.position;
    reader.position = start;
    return end;
  }
}

function scalarDefault({ type, symbols }: MessageField, rules: FieldRules | undefined): unknown {
  if (type === 'string') return '';
  if (type === 'bytes') return Buffer.alloc(0);
  if (type === 'bool') return false;
  if (rules?.isNull === true) return null;
  return type === 'enum' ? (symbols.get(0) ?? 0) : 0;
}
