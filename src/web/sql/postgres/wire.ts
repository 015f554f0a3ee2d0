// The fields of PostgreSQL's messages: https://www.postgresql.org/docs/current/protocol-message-formats.html
import { isUtf8 } from 'node:buffer';
import { stateError } from '../sql-error.ts';

/** A message: its type, its length and its fields. Strings get their terminator. */
export function message(type: string, ...fields: readonly (string | Uint8Array)[]): Buffer {
  const parts = fields.map((each) => (typeof each === 'string' ? Buffer.from(`${each.replaceAll('\0', '')}\0`) : each));
  const bytes = Buffer.concat([Buffer.alloc(5, type), ...parts]);
  bytes.writeInt32BE(bytes.length - 1, 1);
  return bytes;
}

export function int16(value: number): Buffer {
  return Buffer.from([value >> 8, value]);
}

export function int32(value: number): Buffer {
  return Buffer.from([value >> 24, value >> 16, value >> 8, value]);
}

/** The number of items, and the items. */
export function counted(items: readonly Uint8Array[]): Buffer {
  return Buffer.concat([int16(items.length), ...items]);
}

/** A value after its length. */
export function sized(value: Uint8Array | null): Buffer {
  return value === null ? int32(-1) : Buffer.concat([int32(value.length), value]);
}

/** Whether a column or parameter is in the binary format. A single entry holds for all, and none means text. */
export function isBinaryAt(formats: readonly number[], index: number): boolean {
  return formats[formats.length === 1 ? 0 : index] === 1;
}

export function protocolError(what: string): Error {
  return stateError('08P01', what);
}

/** Throws SqlError unless the bytes are UTF-8. */
export function utf8(bytes: Buffer): string {
  if (!isUtf8(bytes)) throw stateError('22021', 'a text is not in UTF-8', 'set the encoding of the client to UTF8');
  return bytes.toString();
}

/** Reads the fields of a message. Throws SqlError where one would exceed it. */
export class Fields {
  readonly #bytes: Buffer;
  #at = 0;

  constructor(bytes: Buffer) {
    this.#bytes = bytes;
  }

  get left(): number {
    return this.#bytes.length - this.#at;
  }

  bytes(length: number): Buffer {
    if (length < 0 || length > this.left) throw protocolError('a field exceeds its message');
    this.#at += length;
    return this.#bytes.subarray(this.#at - length, this.#at);
  }

  letter(): string {
    return this.bytes(1).toString('latin1');
  }

  int16(): number {
    return this.bytes(2).readInt16BE();
  }

  int32(): number {
    return this.bytes(4).readInt32BE();
  }

  string(): string {
    const bytes = this.bytes(this.#bytes.indexOf(0, this.#at) - this.#at);
    this.#at++;
    return utf8(bytes);
  }

  sized(): Buffer | null {
    const length = this.int32();
    return length === -1 ? null : this.bytes(length);
  }

  counted<Item>(read: () => Item): Item[] {
    return Array.from({ length: this.int16() & 0xffff }, read);
  }
}
