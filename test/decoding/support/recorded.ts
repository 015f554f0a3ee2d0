import { readFileSync, writeFileSync } from 'node:fs';
import { brotliCompressSync, brotliDecompressSync } from 'node:zlib';
import { type Decoded, EncodeError, parseJsonAsWritten, RecordSides } from '../../../src/decoding/index.ts';
import type { SchemaType } from '../../../src/schemas/index.ts';

/** A value or bytes that a reference was given, with its answer. Bytes are Base64. */
export interface Case {
  readonly json?: string;
  /** The reference's encoding of `json`, or the bytes that it was given instead. */
  readonly bytes?: string;
  /** The reference's decoded value, as JSON. */
  readonly shown?: string;
  readonly refusal?: string;
  /** Chronik's encoding of `json` if it differs, and whether the reference decoded them to the same value. */
  readonly ours?: string | undefined;
  readonly isOursEqual?: boolean | undefined;
}

export interface Group {
  readonly schema: string;
  /** The Protobuf message. */
  readonly type?: string;
  readonly cases: readonly Case[];
}

function fileOf(type: SchemaType): URL {
  return new URL(`../../data/decoding/${type.toLowerCase()}.json.br`, import.meta.url);
}

export function readRecorded(type: SchemaType): Group[] {
  return JSON.parse(brotliDecompressSync(readFileSync(fileOf(type))).toString());
}

/** Returns the size of the file. */
export function writeRecorded(type: SchemaType, groups: readonly Group[]): number {
  const bytes = brotliCompressSync(JSON.stringify(groups));
  writeFileSync(fileOf(type), bytes);
  return bytes.length;
}

/** Where the generated files have their messages. */
const INDEXES: Readonly<Record<string, readonly number[]>> = {
  'shop.First': [0],
  'shop.Second': [2, 2],
  'shop.First.Inner': [4, 0, 0],
};

/** Chronik's side of a comparison. Payloads are without the id of the schema and the indexes of the message. */
export class OwnCodec {
  readonly sides: RecordSides;
  readonly #type: string | undefined;
  readonly #mark: Buffer;

  constructor(type: SchemaType, group: Pick<Group, 'schema' | 'type'>) {
    this.sides = new RecordSides({ byId: async (id) => ({ id, type, schema: group.schema, references: [] }) });
    this.#type = group.type;
    this.#mark = Buffer.from([0, 0, 0, 0, 1, ...(INDEXES[group.type ?? ''] ?? [])]);
  }

  framed(payload: Buffer): Buffer {
    return Buffer.concat([this.#mark, payload]);
  }

  /** The payload, or why the value is refused. */
  async encode(json: string): Promise<Buffer | string> {
    try {
      const bytes = await this.sides.encoder.encode(parseJsonAsWritten(json), { schemaId: 1, type: this.#type });
      return bytes?.subarray(this.#mark.length) ?? 'it is a tombstone';
    } catch (error) {
      if (error instanceof EncodeError) return error.message;
      throw error;
    }
  }

  async decode(payload: Buffer): Promise<Decoded> {
    return this.sides.decoder.decode(this.framed(payload));
  }
}
