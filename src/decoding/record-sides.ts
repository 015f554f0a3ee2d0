// JSON format of a record's key and value in exports and imports. A round trip yields the same bytes.
import type { SchemaSource } from '../schemas/index.ts';
import { type ByTopic, byTopic } from './by-topic.ts';
import { Decoder, type RecordLike } from './decoder.ts';
import { ENCODINGS, type EncodeOptions, Encoder, usesSchema } from './encoder.ts';
import { type Headers, schemaHeader } from './schema-mark.ts';
import type { Decoded, Format, Side } from './types.ts';
import { EncodeError } from './values/byte-writer.ts';
import { isDeep, parseJsonAsWritten, toJson } from './values/json.ts';

/** Suffixes of the field names that begin with `key` or `value`. */
export const SIDE_FIELDS = ['', 'Base64', 'Format', 'SchemaId', 'Type', 'Original'] as const;

type Json = Readonly<Record<string, unknown>>;

/** Returns the value as single-line JSON, as NDJSON requires. A JSON value keeps its original text. */
export function jsonOf({ value, source }: Decoded): string {
  if (source === undefined) return toJson(value);
  return /[\r\n]/.test(source) ? toJson(parseJsonAsWritten(source)) : source.trim();
}

export class RecordSides {
  readonly decoder: Decoder;
  readonly encoder: Encoder;
  readonly #byTopic: ByTopic<RecordSides>;

  constructor(schemas: SchemaSource, options?: ConstructorParameters<typeof Decoder>[1]) {
    this.decoder = new Decoder(schemas, options);
    this.encoder = new Encoder(schemas, options?.topic);
    this.#byTopic = byTopic((topic) => new RecordSides(schemas, { ...options, topic }));
  }

  /** Returns the instance for a topic, whose subjects determine the context of schema ids. */
  forTopic(topic: string): RecordSides {
    return this.#byTopic.memo(topic);
  }

  /**
   * Returns the fields of the key or value as JSON text without braces. If encoding the decoded value would yield other
   * bytes (because of whitespace or unknown fields, for example), `…Original` has the bytes in Base64.
   */
  async write(record: RecordLike, side: Side, decoded: Decoded): Promise<string> {
    const bytes = record[side];
    if (bytes === null) return `"${side}":null`;
    const { format, schemaId, type } = decoded;
    const text = (await this.withMembers(record, side, decoded)) ?? jsonOf(decoded);
    if (isTooDeep(text)) return this.write(record, side, { format: 'binary', schemaId: null, value: bytes });
    // The format can be omitted if an import infers it: strings as text, other JSON as JSON.
    const isObvious = format === 'text' || format === 'empty' || (format === 'json' && text[0] !== '"');
    const isExact =
      format === 'binary' || (await this.#encodeAgain(record, side, decoded, text))?.equals(bytes) === true;
    const fields = [
      `"${side}":${text}`,
      ...(isObvious && isExact ? [] : [`"${side}Format":"${format}"`]),
      ...(schemaId === null ? [] : [`"${side}SchemaId":${schemaId}`]),
      ...(type === undefined ? [] : [`"${side}Type":${JSON.stringify(type)}`]),
      ...(isExact ? [] : [`"${side}Original":${toJson(bytes)}`]),
    ];
    return fields.join(',');
  }

  /** Returns the value as JSON text with union member names; undefined if encoding picks the right members anyway. */
  async withMembers(record: RecordLike, side: Side, decoded: Decoded): Promise<string | undefined> {
    if (decoded.format !== 'avro') return undefined;
    const [plain, named] = [jsonOf(decoded), jsonOf(await this.decoder.withMemberNames(record, side))];
    if (named === plain) return undefined;
    const ofPlain = await this.#encodeAgain(record, side, decoded, plain);
    if (ofPlain?.equals(record[side]!) === true) return undefined;
    const ofNamed = await this.#encodeAgain(record, side, decoded, named);
    return ofNamed && ofPlain?.equals(ofNamed) === true ? undefined : named;
  }

  /**
   * Encodes the key or value of a record parsed by `parseJsonAsWritten`. `defaults` apply if the record names no
   * format. Throws EncodeError.
   */
  async read(json: Json, side: Side, headers: Headers, defaults: EncodeOptions): Promise<Buffer | null> {
    const value = json[side];
    const exact = await this.encoder.encode(json[`${side}Base64`], { format: 'base64' });
    if (exact !== null) {
      if (value === undefined || value === null || value === exact.toString()) return exact;
      throw new EncodeError(`${side} and ${side}Base64 differ; leave out the one that does not hold`);
    }
    const options = { ...optionsOf(json, side, defaults), schemaHeader: schemaHeader(headers, side) };
    const original = await this.encoder.encode(json[`${side}Original`], { format: 'base64' });
    if (
      original !== null &&
      (await this.#isUnchanged({ key: original, value: original, headers }, side, value, options))
    )
      return original;
    return this.encoder.encode(value, options);
  }

  /**
   * Whether the original bytes still match the other fields: an export may be edited, or come from another registry.
   */
  async #isUnchanged(record: RecordLike, side: Side, value: unknown, options: EncodeOptions): Promise<boolean> {
    const { format, schemaId, type } = options;
    const decoded = await this.decoder[side](record, format as Format | undefined);
    const isSame = decoded.format === format && (decoded.schemaId ?? undefined) === schemaId && decoded.type === type;
    if (!isSame && value === null && usesSchema(format) && decoded.reason !== undefined)
      throw new EncodeError(decoded.reason);
    if (!isSame) return false;
    const given = toJson(value);
    const isGiven = (each: Decoded): boolean => toJson(parseJsonAsWritten(jsonOf(each))) === given;
    return isGiven(decoded) || (format === 'avro' && isGiven(await this.decoder.withMemberNames(record, side)));
  }

  async #encodeAgain(record: RecordLike, side: Side, decoded: Decoded, text: string): Promise<Buffer | null> {
    const { format, schemaId, type } = decoded;
    const options = { format, schemaId: schemaId ?? undefined, type, schemaHeader: schemaHeader(record.headers, side) };
    try {
      return await this.encoder.encode(parseJsonAsWritten(text), options);
    } catch (error) {
      if (error instanceof EncodeError || error instanceof SyntaxError) return null;
      throw error;
    }
  }
}

/** Checks the depth with a margin, because an export file nests a value up to three levels deeper. */
function isTooDeep(text: string): boolean {
  return isDeep(`[[[${text}]]]`);
}

function optionsOf(json: Json, side: Side, defaults: EncodeOptions): EncodeOptions {
  const [format, schemaId, type] = ['Format', 'SchemaId', 'Type'].map((end) => json[`${side}${end}`] ?? undefined);
  if (format !== undefined && !ENCODINGS.includes(format as Format))
    throw new EncodeError(`there is no format ${toJson(format)}; there are ${ENCODINGS.join(', ')}`);
  if (schemaId !== undefined && !Number.isSafeInteger(schemaId))
    throw new EncodeError(`${side}SchemaId must be a whole number, not ${toJson(schemaId)}`);
  if (type !== undefined && typeof type !== 'string') throw new EncodeError(`${side}Type must be a name`);
  const own =
    format === undefined && schemaId === undefined ? defaults : { format, schemaId, subject: defaults.subject };
  return { ...own, ...(type === undefined ? {} : { type }) } as EncodeOptions;
}
