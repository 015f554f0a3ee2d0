import type { AvroType, Logical } from '../schemas/index.ts';
import { avroName } from '../schemas/index.ts';
import { signedBytes, unscaled } from './big-numbers.ts';
import {
  ByteWriter,
  bytesOf,
  doubleOf,
  EncodeError,
  fieldPlace,
  integerOf,
  isObject,
  mismatch,
  utf8Of,
} from './byte-writer.ts';
import { parseJson } from './json.ts';
import { parseDate, parseMoment, parseTime, parseUuid } from './moments.ts';

/** Unions are tried one type after the other, each with everything below: this much work is enough. */
const STEPS_MAX = 1_000_000;

/**
 * Encodes a value from JSON, in the form that `readAvro` returns, or in Avro's own JSON encoding, where a value of a union is
 * `{"string": "x"}`. Throws EncodeError.
 */
export function writeAvro(type: AvroType, value: unknown): Buffer {
  const encoding = new Encoding();
  encoding.write(type, value, 'the value');
  return encoding.writer.finish();
}

class Encoding {
  readonly writer = new ByteWriter();
  #steps = 0;

  write(type: AvroType, value: unknown, place: string): void {
    if (++this.#steps > STEPS_MAX) throw new RangeError('the value is too large for its schema');
    const { writer } = this;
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
        writer.zigzag(index);
        return;
      }
      case 'fixed': {
        const bytes = opaque(value, type.logical, type.size);
        if (bytes?.length !== type.size) throw mismatch(place, `${type.size} bytes in Base64`, value);
        writer.bytes(bytes);
        return;
      }
      default:
        this.#primitive(type, value, place);
        return;
    }
  }

  #primitive(type: AvroType & { readonly logical?: Logical | undefined }, value: unknown, place: string): void {
    const { writer } = this;
    switch (type.kind) {
      case 'null':
        if (value !== null) throw mismatch(place, 'null', value);
        return;
      case 'boolean':
        if (typeof value !== 'boolean') throw mismatch(place, 'true or false', value);
        writer.bytes(Buffer.of(value ? 1 : 0));
        return;
      case 'int':
      case 'long': {
        const integer =
          (typeof value === 'string' ? moment(value, type.logical) : undefined) ??
          integerOf(value, type.kind === 'int' ? 32 : 64);
        if (integer === undefined)
          throw mismatch(place, type.logical === undefined ? `an ${type.kind}` : `a ${type.logical.kind}`, value);
        writer.zigzag(integer);
        return;
      }
      case 'float':
      case 'double': {
        const double = doubleOf(value, type.kind === 'float' ? 32 : 64);
        if (double === undefined) throw mismatch(place, 'a number', value);
        if (type.kind === 'float') writer.float(double);
        else writer.double(double);
        return;
      }
      default: {
        const bytes = type.kind === 'string' ? utf8Of(value, place) : opaque(value, type.logical);
        if (bytes === undefined)
          throw mismatch(
            place,
            type.logical?.kind === 'decimal' ? `a number with ${type.logical.scale} decimals` : type.kind,
            value,
          );
        writer.zigzag(bytes.length);
        writer.bytes(bytes);
      }
    }
  }

  #record(type: AvroType & { readonly kind: 'record' }, value: unknown, place: string): void {
    if (!isObject(value)) throw mismatch(place, `an object (${type.fullName})`, value);
    const names = new Set(type.fields.map(({ name }) => name));
    const unknown = Object.keys(value).find((name) => !names.has(name));
    if (unknown !== undefined)
      throw new EncodeError(`${place} has a field ${JSON.stringify(unknown)}, which ${type.fullName} does not have`);
    for (const { name, type: fieldType, defaultValue } of type.fields) {
      const field = fieldPlace(place, name);
      const given = Object.hasOwn(value, name)
        ? value[name]
        : defaultValue === undefined
          ? undefined
          : parseJson(JSON.stringify(defaultValue));
      if (given === undefined) throw new EncodeError(`${field} is missing, and its schema has no default`);
      this.write(fieldType, given, field);
    }
  }

  #items(type: AvroType & { readonly kind: 'array' | 'map' }, value: unknown, place: string): void {
    const isRight = type.kind === 'array' ? Array.isArray(value) : isObject(value);
    if (!isRight) throw mismatch(place, type.kind === 'array' ? 'an array' : 'an object', value);
    const entries = Object.entries(value as object);
    if (entries.length > 0) this.writer.zigzag(entries.length);
    for (const [name, item] of entries) {
      if (type.kind === 'map') this.#primitive({ kind: 'string', properties: [] }, name, place);
      this.write(
        type.kind === 'array' ? type.items : type.values,
        item,
        `${place}[${type.kind === 'array' ? name : JSON.stringify(name)}]`,
      );
    }
    this.writer.zigzag(0);
  }

  #union(types: readonly AvroType[], value: unknown, place: string): void {
    const [tag, ...others] = isObject(value) ? Object.keys(value) : [];
    const tagged = others.length > 0 || tag === undefined ? -1 : types.findIndex((type) => avroName(type) === tag);
    if (tagged >= 0 && this.#try(tagged, types, (value as Record<string, unknown>)[tag!], place) === undefined) return;
    let failure: EncodeError | undefined;
    for (const [index, type] of types.entries()) {
      const error = this.#try(index, types, value, place);
      if (error === undefined) return;
      // What is wrong inside an object tells more than that it is not null.
      if (failure === undefined || type.kind === 'record') failure = error;
    }
    const names = types.map(avroName).join(', ');
    throw types.filter(({ kind }) => kind !== 'null').length === 1 && value !== null && failure !== undefined
      ? failure
      : mismatch(place, `one of ${names}`, value);
  }

  #try(index: number, types: readonly AvroType[], value: unknown, place: string): EncodeError | undefined {
    const mark = this.writer.mark;
    try {
      this.writer.zigzag(index);
      this.write(types[index]!, value, place);
      return undefined;
    } catch (error) {
      if (!(error instanceof EncodeError)) throw error;
      this.writer.rewind(mark);
      return error;
    }
  }
}

function moment(text: string, logical: Logical | undefined): bigint | undefined {
  if (logical === undefined) return undefined;
  if (logical.kind === 'date') {
    const days = parseDate(text);
    return days === undefined ? undefined : BigInt(days);
  }
  return logical.kind === 'time' ? parseTime(text, logical.units) : parseMoment(text, logical.units);
}

function opaque(value: unknown, logical: Logical | undefined, size?: number): Buffer | undefined {
  if (logical?.kind === 'decimal') {
    const number = unscaled(String(value), logical.scale);
    if (number !== undefined) return signedBytes(number, size);
  }
  if (logical?.kind === 'uuid') return parseUuid(String(value));
  if (logical?.kind === 'duration' && isObject(value)) {
    const bytes = Buffer.alloc(12);
    for (const [index, name] of ['months', 'days', 'millis'].entries())
      bytes.writeUInt32LE(Number(value[name] ?? 0) >>> 0, 4 * index);
    return bytes;
  }
  return bytesOf(value);
}
