// DuckDB marks lists and maps only with Parquet's older "converted type", but some readers need the logical type.
// The footer is a FileMetaData in Thrift's compact protocol, followed by its length and the magic number.
import { open } from 'node:fs/promises';
import { assert } from '../../../base/index.ts';

const TAIL_BYTES = 8;
const [STOP, TRUE, FALSE, BYTE, I16, I32, I64, BINARY, STRUCT] = [0, 1, 2, 3, 4, 5, 6, 8, 12];
/** Field ids of FileMetaData and SchemaElement. */
const [SCHEMA, CONVERTED_TYPE, LOGICAL_TYPE] = [2, 6, 10];
/** The members of the union LogicalType, by the converted types MAP and LIST. */
const LOGICAL_TYPES: Readonly<Record<number, number>> = { 1: 2, 3: 3 };

export async function addLogicalTypes(path: string): Promise<void> {
  const file = await open(path, 'r+');
  // The handles of Yarn's Plug'n'Play are not disposable.
  await using _ = { [Symbol.asyncDispose]: () => file.close() };
  const read = async (length: number, at: number) => (await file.read(Buffer.alloc(length), 0, length, at)).buffer;
  const end = (await file.stat()).size - TAIL_BYTES;
  const tail = await read(TAIL_BYTES, end);
  const start = end - tail.readUInt32LE();
  const footer = withLogicalTypes(await read(end - start, start));
  tail.writeUInt32LE(footer.length);
  const bytes = Buffer.concat([footer, tail]);
  // On a full disk, the write after a short one fails.
  for (let at = 0; at < bytes.length;) at += (await file.write(bytes, at, bytes.length - at, start + at)).bytesWritten;
}

function withLogicalTypes(footer: Buffer): Buffer {
  const reader = new ThriftReader(footer);
  const parts: Buffer[] = [];
  let copied = 0;
  for (const [id, type] of reader.fields()) {
    if (id === SCHEMA) break;
    reader.skip(type);
  }
  for (let count = reader.listLength(); count > 0; count--) {
    let [lastId, member] = [0, undefined as number | undefined];
    for (const [id, type] of reader.fields()) {
      lastId = id;
      if (id === CONVERTED_TYPE) member = LOGICAL_TYPES[reader.integer()];
      else reader.skip(type);
    }
    if (member === undefined || lastId >= LOGICAL_TYPE) continue;
    const field = Buffer.of(((LOGICAL_TYPE - lastId) << 4) | STRUCT, (member << 4) | STRUCT, STOP, STOP);
    parts.push(footer.subarray(copied, reader.at - 1), field);
    copied = reader.at - 1;
  }
  return Buffer.concat([...parts, footer.subarray(copied)]);
}

/** Reads as much of the protocol as a schema uses. */
class ThriftReader {
  at = 0;
  readonly #bytes: Buffer;

  constructor(bytes: Buffer) {
    this.#bytes = bytes;
  }

  /** The id and type of each field of a struct. The caller reads or skips its value. */
  *fields(): Generator<readonly [id: number, type: number]> {
    for (let [id, header] = [0, this.#byte()]; header !== STOP; header = this.#byte()) {
      id = header >> 4 === 0 ? this.integer() : id + (header >> 4);
      yield [id, header & 15];
    }
  }

  listLength(): number {
    const count = this.#byte() >> 4;
    return count === 15 ? this.#varint() : count;
  }

  /** Only for values that are not negative. */
  integer(): number {
    return this.#varint() / 2;
  }

  skip(type: number): void {
    if (type === STRUCT) for (const [, inner] of this.fields()) this.skip(inner);
    else if (type === I16 || type === I32 || type === I64) this.#varint();
    else if (type === BYTE) this.at++;
    else if (type === BINARY) {
      const length = this.#varint();
      this.at += length;
    } else assert(type === TRUE || type === FALSE, `a schema of Parquet has no Thrift type ${type}`);
  }

  #byte(): number {
    return this.#bytes.readUInt8(this.at++);
  }

  #varint(): number {
    for (let [value, unit] = [0, 1]; ; unit *= 128) {
      const byte = this.#byte();
      value += (byte & 127) * unit;
      if (byte < 128) return value;
    }
  }
}
