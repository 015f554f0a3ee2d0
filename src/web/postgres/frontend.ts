// The messages of a client. Parsing has no state and does no I/O.
import { Fields, protocolError, stateError } from '../sql/index.ts';

/** The limit of PostgreSQL, for messages before the login. */
export const STARTUP_BYTES_MAX = 10_000;
/** A query over HTTP may have a million characters too. */
export const MESSAGE_BYTES_MAX = 4 * 1024 * 1024;

const [CANCEL, TLS, GSS] = [80_877_102, 80_877_103, 80_877_104];
const MAJOR_VERSION = 3;

export interface Frame {
  /** Empty for the first message of a connection, which has no type. */
  readonly type: string;
  readonly body: Buffer;
}

export type FirstMessage =
  | { readonly kind: 'tls' | 'gss' }
  | { readonly kind: 'cancel'; readonly key: Buffer }
  | { readonly kind: 'startup'; readonly minorVersion: number; readonly parameters: ReadonlyMap<string, string> };

export interface Binding {
  readonly valueFormats: readonly number[];
  readonly values: readonly (Buffer | null)[];
  readonly resultFormats: readonly number[];
}

export type Message =
  | { readonly kind: 'query'; readonly sql: string }
  | { readonly kind: 'parse'; readonly name: string; readonly sql: string; readonly types: readonly number[] }
  | ({ readonly kind: 'bind'; readonly name: string; readonly statement: string } & Binding)
  | { readonly kind: 'describe' | 'close'; readonly name: string; readonly isPortal: boolean }
  | { readonly kind: 'execute'; readonly name: string; readonly rowsMax: number }
  | { readonly kind: 'sync' | 'flush' | 'terminate' };

/** Divides the bytes of a connection into messages. */
export class Frames {
  #chunks: Buffer[] = [];
  #length = 0;

  /** The number of bytes that have not been taken. */
  get length(): number {
    return this.#length;
  }

  /** The bytes that have not been taken. */
  unread(): Buffer {
    return this.#first(this.#length);
  }

  push(chunk: Buffer): void {
    this.#chunks.push(chunk);
    this.#length += chunk.length;
  }

  /** Undefined until the next message is complete. Throws SqlError as soon as its length is known to be invalid. */
  take(hasType: boolean, bytesMax: number): Frame | undefined {
    const lengthAt = hasType ? 1 : 0;
    if (this.#length < lengthAt + 4) return undefined;
    const length = this.#first(lengthAt + 4).readInt32BE(lengthAt);
    if (length < 4) throw protocolError(`a message has the invalid length ${length}`);
    if (length > bytesMax) throw protocolError(`a message has ${length} bytes, but the limit is ${bytesMax}`);
    const end = lengthAt + length;
    if (this.#length < end) return undefined;
    const bytes = this.#first(end);
    if (bytes.length === end) this.#chunks.shift();
    else this.#chunks[0] = bytes.subarray(end);
    this.#length -= end;
    // A copy, since a portal may keep a few of the bytes for a long time.
    return { type: bytes.toString('latin1', 0, lengthAt), body: Buffer.from(bytes.subarray(lengthAt + 4, end)) };
  }

  /** The first chunk, with at least this many bytes. */
  #first(count: number): Buffer {
    if (this.#chunks[0]!.length < count) this.#chunks = [Buffer.concat(this.#chunks)];
    return this.#chunks[0]!;
  }
}

/** Throws SqlError. */
export function parseFirstMessage(body: Buffer): FirstMessage {
  const fields = new Fields(body);
  const code = fields.int32();
  if (code === TLS || code === GSS) return whole(fields, { kind: code === TLS ? 'tls' : 'gss' });
  if (code === CANCEL) return { kind: 'cancel', key: fields.bytes(fields.left) };
  if (code >>> 16 !== MAJOR_VERSION)
    throw stateError('0A000', `version ${code >>> 16} of the protocol is not supported: the server speaks 3.0`);
  const parameters = new Map<string, string>();
  for (let name = fields.string(); name !== ''; name = fields.string()) parameters.set(name, fields.string());
  return whole(fields, { kind: 'startup', minorVersion: code & 0xffff, parameters });
}

/** Throws SqlError. */
export function parseMessage({ type, body }: Frame): Message {
  const fields = new Fields(body);
  return whole(fields, readMessage(type, fields));
}

function readMessage(type: string, fields: Fields): Message {
  switch (type) {
    case 'Q':
      return { kind: 'query', sql: fields.string() };
    case 'P':
      return {
        kind: 'parse',
        name: fields.string(),
        sql: fields.string(),
        types: fields.counted(() => fields.int32()),
      };
    case 'B': {
      const [name, statement, valueFormats] = [fields.string(), fields.string(), readFormats(fields)];
      const values = fields.counted(() => fields.sized());
      if (valueFormats.length > 1 && valueFormats.length !== values.length)
        throw protocolError(`Bind has ${valueFormats.length} formats for ${values.length} parameters`);
      return { kind: 'bind', name, statement, valueFormats, values, resultFormats: readFormats(fields) };
    }
    case 'D':
    case 'C': {
      const target = fields.letter();
      if (target !== 'P' && target !== 'S') throw protocolError('a message names neither a portal nor a statement');
      return { kind: type === 'D' ? 'describe' : 'close', isPortal: target === 'P', name: fields.string() };
    }
    case 'E': {
      const [name, rowsMax] = [fields.string(), fields.int32()];
      return { kind: 'execute', name, rowsMax: rowsMax > 0 ? rowsMax : Number.POSITIVE_INFINITY };
    }
    case 'S':
      return { kind: 'sync' };
    case 'H':
      return { kind: 'flush' };
    case 'X':
      return { kind: 'terminate' };
    default:
      throw protocolError(`messages of the type ${JSON.stringify(type)} are not supported`);
  }
}

function readFormats(fields: Fields): number[] {
  const formats = fields.counted(() => fields.int16());
  if (formats.some((format) => format !== 0 && format !== 1))
    throw protocolError('a format is neither text nor binary');
  return formats;
}

function whole<Parsed>(fields: Fields, parsed: Parsed): Parsed {
  if (fields.left > 0) throw protocolError('a message has bytes after its last field');
  return parsed;
}
