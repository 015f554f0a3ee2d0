/**
 * The part of Protocol Buffers (proto3) that the admin service needs, driven by descriptions of the messages: integers
 * up to 2^53, booleans, strings, messages, and lists of them. A library would cost every node 11 MB from the first
 * command on.
 */

import { ProtobufError, ProtobufReader } from '../base/index.ts';

type Kind = 'int' | 'flag' | 'text' | 'message';

export interface Field {
  readonly number: number;
  readonly kind: Kind;
  readonly many: boolean;
  readonly of?: () => MessageType;
}

/** A field with the TypeScript type of its values. */
export type Typed<Value> = Field & { readonly value?: Value };

/** A message type: its fields by their names in TypeScript. */
export type MessageType = Readonly<Record<string, Field>>;

/** The values of a message. Absent fields are 0, false, '' or an empty list; an absent single message is undefined. */
export type Decoded<Type extends MessageType> = {
  readonly [Name in keyof Type]: Type[Name] extends Typed<infer Value> ? Value : never;
};

export function int(number: number): Typed<number> {
  return { number, kind: 'int', many: false };
}

export function flag(number: number): Typed<boolean> {
  return { number, kind: 'flag', many: false };
}

export function text(number: number): Typed<string> {
  return { number, kind: 'text', many: false };
}

export function ints(number: number): Typed<readonly number[]> {
  return { number, kind: 'int', many: true };
}

export function texts(number: number): Typed<readonly string[]> {
  return { number, kind: 'text', many: true };
}

export function messages<Type extends MessageType>(number: number, of: Type): Typed<readonly Decoded<Type>[]> {
  return { number, kind: 'message', many: true, of: () => of };
}

const VARINT = 0;
const BYTES = 2;

export function encode<Type extends MessageType>(type: Type, message: Decoded<Type>): Buffer {
  const pieces: Buffer[] = [];
  const values = message as Readonly<Record<string, unknown>>;
  for (const [name, field] of Object.entries(type)) {
    const value = values[name];
    if (field.many) encodeMany(field, value as readonly unknown[], pieces);
    else if (value !== 0 && value !== false && value !== '') encodeOne(field, value, pieces);
  }
  return Buffer.concat(pieces);
}

function encodeMany(field: Field, values: readonly unknown[], pieces: Buffer[]): void {
  if (values.length === 0) return;
  if (field.kind !== 'int') {
    for (const value of values) encodeOne(field, value, pieces);
    return;
  }
  const packed = Buffer.concat(values.map((value) => varint(value as number)));
  pieces.push(key(field, BYTES), varint(packed.length), packed);
}

function encodeOne(field: Field, value: unknown, pieces: Buffer[]): void {
  if (field.kind === 'int' || field.kind === 'flag') {
    pieces.push(key(field, VARINT), varint(Number(value)));
    return;
  }
  const bytes =
    field.kind === 'text' ? Buffer.from(value as string) : encode(field.of!(), value as Decoded<MessageType>);
  pieces.push(key(field, BYTES), varint(bytes.length), bytes);
}

function key(field: Field, wireType: number): Buffer {
  return varint(field.number * 8 + wireType);
}

/** A negative number takes ten bytes, like an int64. */
function varint(value: number): Buffer {
  const bytes: number[] = [];
  let rest = BigInt.asUintN(64, BigInt(value));
  do {
    const low = Number(rest & 0x7fn);
    rest >>= 7n;
    bytes.push(rest === 0n ? low : low | 0x80);
  } while (rest !== 0n);
  return Buffer.from(bytes);
}

/** Decodes a message and skips unknown fields. Throws ProtobufError. */
export function decode<Type extends MessageType>(type: Type, bytes: Buffer): Decoded<Type> {
  return decodeMessage(type, new ProtobufReader(bytes)) as Decoded<Type>;
}

function decodeMessage(type: MessageType, reader: ProtobufReader): Record<string, unknown> {
  const values: Record<string, unknown> = {};
  const byNumber = new Map<number, [string, Field]>();
  for (const [name, field] of Object.entries(type)) {
    values[name] = emptyValue(field);
    byNumber.set(field.number, [name, field]);
  }
  while (reader.next()) {
    const known = byNumber.get(reader.field);
    if (known === undefined || !fits(known[1], reader)) continue;
    const [name, field] = known;
    const list = values[name] as unknown[];
    if (!field.many) values[name] = decodeOne(field, reader);
    else if (field.kind !== 'int') list.push(decodeOne(field, reader));
    else for (const value of reader.ints(Number.POSITIVE_INFINITY)) list.push(exact(value));
  }
  return values;
}

function emptyValue(field: Field): unknown {
  if (field.many) return [];
  return { int: 0, flag: false, text: '', message: undefined }[field.kind];
}

function fits(field: Field, reader: ProtobufReader): boolean {
  const scalar = field.kind === 'int' || field.kind === 'flag';
  return scalar ? reader.isVarint || (field.many && reader.hasLength) : reader.hasLength;
}

function decodeOne(field: Field, reader: ProtobufReader): unknown {
  switch (field.kind) {
    case 'int':
      return exact(reader.int());
    case 'flag':
      return reader.int() !== 0;
    case 'text':
      return reader.text(Number.POSITIVE_INFINITY);
    case 'message':
      return decodeMessage(field.of!(), reader.message());
  }
}

function exact(value: number): number {
  if (!Number.isSafeInteger(value)) throw new ProtobufError('a number is larger than 2^53');
  return value;
}
