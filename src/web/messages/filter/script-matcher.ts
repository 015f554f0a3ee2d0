import type { Decoded, Decoder } from '../../../decoding/index.ts';
import type { KafkaRecord } from '../../../protocol/index.ts';
import type { Matcher } from '../../scan/index.ts';
import type { Formats } from '../reading/preview.ts';
import { type Condition, conditionsOf, mayFulfil } from './conditions.ts';
import { FilterError, type FilterFault, Sandbox } from './sandbox.ts';
import { type Fields, pick, usedFields } from './used-fields.ts';
import type { Variables } from './variables.ts';

/** Records that the filter could not judge; they are no hits. */
export interface FilterFaults {
  readonly count: number;
  readonly first: FilterFault & { readonly partition: number; readonly offset: number };
}

/** Strings shorter than this are in almost every record. */
const WORD_LENGTH_MIN = 3;

/** Decides with a filter in JavaScript. Its summary has the records for which the filter throws an error. */
export class ScriptMatcher implements Matcher {
  readonly #decoder: Decoder;
  readonly #formats: Formats;
  readonly #topic: string;
  readonly #sandbox: Sandbox;
  readonly #conditions: readonly Condition[];
  readonly #fields: Fields;
  /** Texts of which each must be in a JSON value. */
  readonly #words: readonly Buffer[];
  readonly #headerWords: readonly Buffer[];
  #faults: FilterFaults | undefined;

  private constructor(code: string, sandbox: Sandbox, topic: string, decoder: Decoder, formats: Formats) {
    this.#formats = formats;
    this.#sandbox = sandbox;
    this.#topic = topic;
    this.#decoder = decoder;
    this.#conditions = conditionsOf(code);
    this.#fields = usedFields(code);
    this.#words = formats.valueFormat === undefined ? this.#wordsOf('value') : [];
    this.#headerWords = this.#wordsOf('headers');
  }

  /** Throws FilterError. */
  static async create(code: string, topic: string, decoder: Decoder, formats: Formats = {}): Promise<ScriptMatcher> {
    return new ScriptMatcher(code, await Sandbox.create(code), topic, decoder, formats);
  }

  /** Headers are text in any record, unlike values. */
  canSkip(batches: Buffer): boolean {
    return this.#headerWords.some((word) => !batches.includes(word));
  }

  match(record: KafkaRecord, partition: number): boolean | Promise<boolean> {
    const { value } = record;
    const isPlain = value !== null && value[0] === 0x7b && this.#words.length > 0;
    if (isPlain && this.#words.some((word) => !value.includes(word)) && !value.includes('\\u')) return false;
    const decodedKey = this.#decoder.key(record, this.#formats.keyFormat);
    const decodedValue = this.#decoder.value(record, this.#formats.valueFormat);
    if (decodedKey instanceof Promise || decodedValue instanceof Promise)
      return Promise.all([decodedKey, decodedValue]).then((both) => this.#decide(record, partition, ...both));
    return this.#decide(record, partition, decodedKey, decodedValue);
  }

  summary(): FilterFaults | undefined {
    return this.#faults;
  }

  #decide(record: KafkaRecord, partition: number, key: Decoded, value: Decoded): boolean {
    const { offset, timestamp } = record;
    const headers: Record<string, string | null> = {};
    for (const header of record.headers) headers[header.key] = header.value?.toString('utf8') ?? null;
    const variables: Variables = {
      value: value.value,
      key: key.value,
      headers,
      offset,
      partition,
      timestamp,
      topic: this.#topic,
    };
    if (!this.#conditions.every((condition) => mayFulfil(condition, variables))) return false;
    try {
      return this.#sandbox.test({ ...variables, value: pick(value.value, this.#fields) });
    } catch (error) {
      // Without a place it is none of the filter's own errors, but time or memory that ran out.
      if (!(error instanceof FilterError) || error.fault.line === undefined) throw error;
      // Nothing is wrong with a filter that wants a field, and tombstones have none.
      if (record.value === null) return false;
      const { count, first } = this.#faults ?? { count: 0, first: { ...error.fault, partition, offset } };
      this.#faults = { count: count + 1, first };
      return false;
    }
  }

  #wordsOf(variable: string): Buffer[] {
    return this.#conditions.flatMap(({ variable: name, path, operator, constant }) => {
      const isWord = typeof constant === 'string' && constant.length >= WORD_LENGTH_MIN && /^[\w .:-]+$/.test(constant);
      return isWord && name === variable && path.length > 0 && /^==/.test(operator) ? [Buffer.from(constant)] : [];
    });
  }
}
