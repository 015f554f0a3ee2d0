// Decodes and encodes keys and values as the console does. Loaded only when needed.
import { isUtf8 } from 'node:buffer';
import {
  type Decoded,
  ENCODINGS,
  EncodeError,
  type EncodeOptions,
  FORMATS,
  type Format,
  jsonOf,
  parseJsonAsWritten,
  RecordSides,
  type Side,
} from '../../decoding/index.ts';
import { Registry, type RegistryOptions } from '../connection/registry.ts';
import { CommandError, UsageError } from '../failure.ts';
import type { ConsumedRecord, Header, RecordContent } from './record.ts';
import { ONE_PER_LINE } from './record-input.ts';
import { RegistrySchemas } from './registry-schemas.ts';

const SIDES = ['key', 'value'] as const;

export interface CodingOptions extends RegistryOptions {
  readonly keyFormat?: string;
  readonly valueFormat?: string;
  /** A schema id or a subject. */
  readonly keySchema?: string;
  readonly valueSchema?: string;
  readonly keyType?: string;
  readonly valueType?: string;
}

/** Decodes records for `consume --decode`. */
export class RecordDecoder {
  readonly #sides: RecordSides;
  readonly #formats: Readonly<Record<Side, Format | undefined>>;
  readonly #isJson: boolean;
  readonly #warn: (text: string) => void;
  readonly #warned = new Set<Side>();

  /** `isJson`: records get the fields of an export. `warn` is called for the first undecodable key and value. */
  constructor(options: CodingOptions, isJson: boolean, warn: (text: string) => void) {
    this.#formats = { key: formatOf(options, 'key', FORMATS), value: formatOf(options, 'value', FORMATS) };
    this.#sides = new RecordSides(new RegistrySchemas(new Registry(options)), { needsRegistry: true });
    this.#isJson = isJson;
    this.#warn = warn;
  }

  /** Returns the record with its decodable key and value replaced by text. Rejects if the registry does not respond. */
  async decode(record: ConsumedRecord): Promise<ConsumedRecord> {
    const stored = { ...record, headers: headerList(record.headers) };
    const sides = this.#sides.forTopic(record.topic);
    const texts = { key: record.key, value: record.value };
    const fields: string[] = [];
    for (const side of SIDES) {
      const decoded = await sides.decoder[side](stored, this.#formats[side]);
      if (decoded.reason !== undefined && !this.#warned.has(side)) {
        this.#warned.add(side);
        const { topic, partition, offset } = record;
        this.#warn(`the ${side} of ${topic}-${partition}@${offset} stays bytes, as others may: ${decoded.reason}`);
      }
      if (this.#isJson) fields.push(await sides.write(stored, side, decoded));
      if (!isStoredAsShown(decoded))
        texts[side] = Buffer.from((await sides.withMembers(stored, side, decoded)) ?? jsonOf(decoded));
    }
    return { ...record, ...texts, ...(this.#isJson ? { sidesJson: fields.join(',') } : {}) };
  }
}

function isStoredAsShown({ format }: Decoded): boolean {
  return format === 'text' || format === 'json' || format === 'binary' || format === 'null' || format === 'empty';
}

/** Encodes records for `produce`. */
export class RecordEncoder {
  readonly #sides: RecordSides;
  readonly #options: Readonly<Record<Side, EncodeOptions>>;

  constructor(topic: string, options: CodingOptions) {
    this.#sides = new RecordSides(new RegistrySchemas(new Registry(options)), { needsRegistry: true, topic });
    this.#options = { key: encodeOptions(topic, 'key', options), value: encodeOptions(topic, 'value', options) };
  }

  /** Encodes a record's key and value. Throws CommandError, whose message begins with `place`. */
  async encode(record: RecordContent, place: string): Promise<Pick<RecordContent, Side>> {
    const headers = headerList(record.headers);
    const encoded = { key: record.key, value: record.value };
    let json: Record<string, unknown> | undefined;
    for (const side of SIDES) {
      const options = this.#options[side];
      try {
        json ??= parseJsonAsWritten(record.line ?? '{}') as Record<string, unknown>;
        const isNamed = json[`${side}Format`] != null || json[`${side}SchemaId`] != null;
        if (json[`${side}Type`] != null && !isNamed && options.format === undefined)
          throw new EncodeError(`${side}Type needs a schema`);
        if (!isNamed && options.format === undefined) continue;
        const isInLine = isNamed || json[side] != null || json[`${side}Base64`] != null;
        const fields = isInLine ? json : { [side]: givenValue(record[side], options) };
        encoded[side] = await this.#sides.read(fields, side, headers, options);
        if (encoded[side] === null && record[side] !== null && !isInLine)
          throw new EncodeError('null has no encoding; --null null sends it as a tombstone, or as no key');
      } catch (error) {
        const isSyntax = error instanceof SyntaxError;
        if (!isSyntax && !(error instanceof EncodeError)) throw error;
        const { message } = error as Error;
        const reason = isSyntax ? `it is no JSON: ${message}` : message;
        const isBareValue = side === 'value' && record.line === undefined;
        const advice = isBareValue ? layoutAdvice(String(record.value), isSyntax) : '';
        throw new CommandError(`${place}: ${side}: ${reason}${advice}`);
      }
    }
    return encoded;
  }
}

/** Returns advice for multi-line JSON or arrays. An array in one line is not split, since it can be a single record's value. */
function layoutAdvice(text: string, isSyntax: boolean): string {
  const isArray = /^\s*\[/.test(text);
  if (isSyntax && (isArray || /^\{(.*[^}])?$/.test(text.trim())))
    return `; ${ONE_PER_LINE}; --format file sends the whole input as one value`;
  return isArray ? '; if the array has several records, add --format array' : '';
}

/** Parses input text into the value to encode in the given format. */
function givenValue(bytes: Buffer | null, { format }: EncodeOptions): unknown {
  if (bytes === null) return null;
  if (!isUtf8(bytes)) throw new EncodeError('it is no UTF-8');
  const text = bytes.toString();
  const isText = format === 'text' || format === 'base64' || format === 'binary' || format === 'hex';
  // Editors begin files with a byte-order mark.
  return isText ? text : parseJsonAsWritten(text.replace(/^\ufeff/, ''));
}

function encodeOptions(topic: string, side: Side, options: CodingOptions): EncodeOptions {
  const [schema, type] = [options[`${side}Schema`], options[`${side}Type`]];
  const format =
    formatOf(options, side, ENCODINGS) ?? (schema === undefined && type === undefined ? undefined : 'schema');
  if ((schema ?? type) !== undefined && !/^(schema|avro|protobuf|json-schema)$/.test(format!))
    throw new UsageError(`--${side}-schema and --${side}-type do not go with --${side}-format ${format}`);
  const isId = /^\d{1,9}$/.test(schema ?? '');
  return {
    format,
    type,
    schemaId: isId ? Number(schema) : undefined,
    subject: isId ? undefined : (schema ?? `${topic}-${side}`),
  };
}

function formatOf<Name extends string>(options: CodingOptions, side: Side, known: readonly Name[]): Name | undefined {
  const format = options[`${side}Format`] as Name | undefined;
  if (format === undefined || known.includes(format)) return format;
  throw new UsageError(`--${side}-format ${format} is not known; there are ${known.join(', ')}`);
}

function headerList(headers: readonly Header[]): { readonly key: string; readonly value: Buffer | null }[] {
  return headers.map(([key, value]) => ({ key, value }));
}
