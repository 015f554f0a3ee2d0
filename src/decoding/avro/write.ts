import { type AvroType, avroName } from '../../schemas/index.ts';
import {
  ByteWriter,
  bytesOf,
  doubleOf,
  EncodeError,
  fieldPlace,
  integerOf,
  isObject,
  mismatch,
  ROOT,
  utf8Of,
} from '../values/byte-writer.ts';
import { DEPTH_MAX, parseJson } from '../values/json.ts';
import { parseUuid } from '../values/moments.ts';
import { expectation, toBytes, toInteger } from './logical.ts';
import { membersToTry, namedMember } from './unions.ts';

/** Limits the work of encoding, since unions are tried member by member, recursively. */
const STEPS_MAX = 1_000_000;

type Scalar = Exclude<AvroType, { readonly kind: 'union' | 'record' | 'array' | 'map' | 'enum' }>;

/** Not an EncodeError, so that it also ends the search for a member of a union. */
class TooLargeError extends Error {}

/**
 * Encodes a value from JSON, in the form that `readAvro` returns. A value of a union may name its member as in Avro's
 * own JSON encoding: `{"string": "x"}`. Throws EncodeError.
 */
export function writeAvro(type: AvroType, value: unknown): Buffer {
  const encoding = new Encoding();
  try {
    encoding.write(type, value, ROOT);
  } catch (error) {
    throw error instanceof TooLargeError ? new EncodeError(error.message) : error;
  }
  return encoding.writer.finish();
}

/** The content of a value of `bytes` or `fixed`. Throws EncodeError. */
export function avroBytes(type: Scalar, value: unknown, place: string): Buffer {
  const size = type.kind === 'fixed' ? type.size : undefined;
  const bytes = type.logical === undefined ? bytesOf(value) : toBytes(value, type.logical, size);
  if (bytes !== undefined && bytes.length === (size ?? bytes.length)) return bytes;
  const plain = `${size ?? ''} bytes in Base64`.trim();
  throw mismatch(place, type.logical === undefined ? plain : expectation(type.logical), value);
}

class Encoding {
  readonly writer = new ByteWriter();
  #steps = 0;
  /**
   * Nesting depth of the defaults being written. Defaults have their own JSON format: no logical types, and one
   * character for each byte.
   */
  #defaultsDepth = 0;

  write(type: AvroType, value: unknown, place: string): void {
    if (++this.#steps > STEPS_MAX) throw new TooLargeError(`it takes more than ${STEPS_MAX} steps to encode`);
    switch (type.kind) {
      case 'union':
        this.#union(type.branches, value, place);
        return;
      case 'record':
        this.#record(type, value, place);
        return;
      case 'array':
      case 'map':
        this.#items(type, value, place);
        return;
      case 'enum': {
        const index = type.symbols.indexOf(value as string);
        if (index < 0) throw mismatch(place, `one of ${type.symbols.slice(0, 20).join(', ')}`, value);
        this.writer.zigzag(index);
        return;
      }
      default:
        this.#scalar(this.#defaultsDepth > 0 ? { ...type, logical: undefined } : type, value, place);
    }
  }

  #scalar(type: Scalar, value: unknown, place: string): void {
    const { writer } = this;
    const { kind, logical } = type;
    switch (kind) {
      case 'null':
        if (value !== null) throw mismatch(place, 'null', value);
        return;
      case 'boolean':
        if (typeof value !== 'boolean') throw mismatch(place, 'true or false', value);
        writer.bytes(Buffer.of(value ? 1 : 0));
        return;
      case 'int':
      case 'long': {
        const bits = kind === 'int' ? 32 : 64;
        // Do not interpret "20260131" as a number of days.
        const isText = typeof value === 'string' && logical !== undefined && !(bits === 64 && /^-?\d+$/.test(value));
        const given = isText ? toInteger(value, logical) : value;
        const integer = integerOf(given, bits);
        const plain = `an integer of ${bits} bits`;
        const range = isText && given !== undefined ? `, that fits ${plain}` : '';
        if (integer === undefined) throw mismatch(place, logical ? expectation(logical) + range : plain, value);
        writer.zigzag(integer);
        return;
      }
      case 'float':
      case 'double': {
        const double = doubleOf(value, kind === 'float' ? 32 : 64);
        if (double === undefined) throw mismatch(place, `a number that fits a ${kind}`, value);
        writer[kind](double);
        return;
      }
      case 'string':
        if (logical !== undefined && parseUuid(String(value)) === undefined) throw mismatch(place, 'a UUID', value);
        this.#withLength(utf8Of(value, place));
        return;
      default: {
        const isDefault = this.#defaultsDepth > 0 && typeof value === 'string';
        const bytes = avroBytes(type, isDefault ? Buffer.from(value, 'latin1') : value, place);
        if (kind === 'fixed') writer.bytes(bytes);
        else this.#withLength(bytes);
      }
    }
  }

  #withLength(bytes: Buffer): void {
    this.writer.zigzag(bytes.length);
    this.writer.bytes(bytes);
  }

  #record(type: AvroType & { readonly kind: 'record' }, value: unknown, place: string): void {
    if (!isObject(value)) throw mismatch(place, `an object (${type.fullName})`, value);
    const names = new Set(type.fields.map(({ name }) => name));
    const unknown = Object.keys(value).find((name) => !names.has(name));
    if (unknown !== undefined)
      throw new EncodeError(`${place} has a field ${JSON.stringify(unknown)}, which ${type.fullName} does not have`);
    for (const { name, type: fieldType, defaultValue } of type.fields) {
      const field = fieldPlace(place, name);
      if (Object.hasOwn(value, name)) this.write(fieldType, value[name], field);
      else if (defaultValue === undefined) throw new EncodeError(`${field} is missing, and its schema has no default`);
      else this.#default(fieldType, defaultValue, field);
    }
  }

  #default(type: AvroType, value: unknown, place: string): void {
    if (++this.#defaultsDepth > DEPTH_MAX) throw new TooLargeError(`a default in its schema contains itself`);
    try {
      this.write(type, parseJson(JSON.stringify(value)), `the default of ${place}`);
    } finally {
      this.#defaultsDepth--;
    }
  }

  #items(type: AvroType & { readonly kind: 'array' | 'map' }, value: unknown, place: string): void {
    const isRight = type.kind === 'array' ? Array.isArray(value) : isObject(value);
    if (!isRight) throw mismatch(place, type.kind === 'array' ? 'an array' : 'an object', value);
    const entries = Object.entries(value as object);
    if (entries.length > 0) this.writer.zigzag(entries.length);
    for (const [name, item] of entries) {
      if (type.kind === 'array') this.write(type.items, item, `${place}[${name}]`);
      else {
        this.#withLength(utf8Of(name, `a key of ${place}`));
        this.write(type.values, item, `${place}[${JSON.stringify(name)}]`);
      }
    }
    this.writer.zigzag(0);
  }

  #union(members: readonly AvroType[], value: unknown, place: string): void {
    const isDefault = this.#defaultsDepth > 0;
    const named = isDefault ? -1 : namedMember(members, value);
    const ofNamed = named < 0 ? undefined : this.#try(named, members, Object.values(value as object)[0], place);
    if (named >= 0 && ofNamed === undefined) return;
    // Otherwise an invalid value of the named member would be stored as a map with the member's name as its key.
    if (ofNamed !== undefined && members.filter(({ kind }) => kind !== 'null').length > 1) throw ofNamed;
    const failures: EncodeError[] = [];
    for (const index of isDefault ? members.keys() : membersToTry(members, value)) {
      const error = this.#try(index, members, value, place);
      if (error === undefined) return;
      if (members[index]!.kind !== 'null') failures.push(error);
    }
    if (ofNamed !== undefined) throw ofNamed;
    if (failures.length === 1 && value !== null) throw failures[0];
    // Errors in nested fields are more useful than the type mismatches of the other union members.
    const inner = failures.filter(({ message }) => !message.startsWith(`${place} must be`)).slice(0, 5);
    const { message } = mismatch(place, `one of ${members.map(avroName).join(', ')}`, value);
    throw new EncodeError([message, ...inner.map((each) => each.message.slice(0, 500))].join('; '));
  }

  #try(index: number, members: readonly AvroType[], value: unknown, place: string): EncodeError | undefined {
    const mark = this.writer.mark;
    try {
      this.writer.zigzag(index);
      this.write(members[index]!, value, place);
      return undefined;
    } catch (error) {
      if (!(error instanceof EncodeError)) throw error;
      this.writer.rewind(mark);
      return error;
    }
  }
}
