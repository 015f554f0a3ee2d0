import type { AvroType } from '../../schemas/index.ts';
import { readJson } from '../schema-codec.ts';
import type { Decoded } from '../types.ts';
import { isObject } from '../values/byte-writer.ts';
import { toJson } from '../values/json.ts';
import { OPEN, translatedSchema } from './json-schema.ts';
import { type KeepsField, type Reading, readingOf } from './reading.ts';

/** Maximum number of cached JSON schemas. */
const ENVELOPES_MAX = 16;
const CLOSING_BRACE = 0x7d;

interface Envelope extends Reading {
  /** The bytes before the payload, as JsonConverter writes them. */
  readonly start: Buffer;
  readonly name: string | undefined;
}

/** Gives the keys and values of Kafka Connect their types. Others stay as they are. */
export class ConnectValues {
  readonly #keeps: KeepsField | undefined;
  readonly #readings = new WeakMap<AvroType, Reading>();
  /** The newest first. */
  readonly #envelopes: Envelope[] = [];

  constructor(keeps?: KeepsField) {
    this.#keeps = keeps;
  }

  ofAvro(decoded: Decoded, type: AvroType): Decoded {
    let reading = this.#readings.get(type);
    if (reading === undefined) {
      reading = readingOf(type, false, this.#keeps);
      this.#readings.set(type, reading);
    }
    return reading.type === type ? decoded : { ...decoded, ...converted(decoded.value, reading) };
  }

  /** Parses only the payload if the schema is known, since that is most of a record. */
  ofKnownJson(bytes: Buffer): Decoded | undefined {
    const known = this.#envelopes.find(
      ({ start }) => bytes.length > start.length && start.compare(bytes, 0, start.length) === 0,
    );
    if (known === undefined || bytes.at(-1) !== CLOSING_BRACE) return undefined;
    try {
      return opened(readJson(bytes.subarray(known.start.length, -1)).value, known);
    } catch {
      return undefined;
    }
  }

  /** Accepts what JsonConverter does: exactly `schema` and `payload`, with a schema of its types, or null. */
  ofJson(decoded: Decoded): Decoded {
    const { value } = decoded;
    if (!isObject(value) || !('payload' in value) || Object.keys(value).length !== 2) return decoded;
    const { schema, payload } = value;
    if ((schema !== null && !isObject(schema)) || this.#keeps?.(['payload'])) return decoded;
    const start = Buffer.from(`{"schema":${toJson(schema)},"payload":`);
    let envelope = this.#envelopes.find((each) => each.start.equals(start));
    if (envelope === undefined) {
      const type = schema === null ? OPEN : translatedSchema(schema);
      if (type === undefined) return decoded;
      const name = typeof schema?.['name'] === 'string' && type.kind === 'record' ? schema['name'] : undefined;
      envelope = { ...readingOf(type, true), start, name };
      if (this.#envelopes.unshift(envelope) > ENVELOPES_MAX) this.#envelopes.pop();
    }
    return opened(payload, envelope);
  }
}

function converted(value: unknown, { type, convert }: Reading) {
  return { format: 'connect', value: convert === undefined ? value : convert(value), declared: type } as const;
}

function opened(payload: unknown, envelope: Envelope): Decoded {
  const { name } = envelope;
  return { ...converted(payload, envelope), schemaId: null, ...(name !== undefined && { type: name }) };
}
