import { Decimal } from '../../../decoding/index.ts';
import { SearchError } from './search-error.ts';

export type JsonObject = Readonly<Record<string, unknown>>;

/**
 * Reads the options in a part of a request. Options that are never read are refused, so that none is silently ignored.
 */
export class Options {
  readonly #values: JsonObject;
  readonly #place: string;
  readonly #left: Set<string>;

  constructor(value: unknown, place: string) {
    if (!isObject(value)) throw new SearchError(`[${place}] must be an object`);
    this.#values = value;
    this.#place = place;
    this.#left = new Set(Object.keys(value));
  }

  has(name: string): boolean {
    return this.#values[name] !== undefined;
  }

  any(name: string): unknown {
    this.#left.delete(name);
    return this.#values[name];
  }

  string(name: string): string | undefined {
    const value = this.any(name);
    if (value === undefined || value === null) return undefined;
    if (isObject(value) || Array.isArray(value)) throw this.wrong(name, 'text');
    return String(value);
  }

  number(name: string): number | undefined {
    const value = this.any(name);
    if (value === undefined || value === null) return undefined;
    const isWritten =
      typeof value === 'bigint' || value instanceof Decimal || (typeof value === 'string' && value.trim() !== '');
    const number = isWritten ? Number(value) : value;
    if (typeof number !== 'number' || !Number.isFinite(number)) throw this.wrong(name, 'a number');
    return number;
  }

  integer(name: string, min: number, max: number): number | undefined {
    const value = this.number(name);
    if (value === undefined) return undefined;
    if (!Number.isInteger(value) || value < min || value > max)
      throw this.wrong(name, `an integer from ${min} to ${max}`);
    return value;
  }

  boolean(name: string): boolean | undefined {
    const value = this.any(name);
    if (value === undefined || value === null) return undefined;
    if (value === true || value === 'true' || value === '') return true;
    if (value === false || value === 'false') return false;
    throw this.wrong(name, 'true or false');
  }

  choice<Choice extends string>(name: string, choices: readonly Choice[]): Choice | undefined {
    const value = this.string(name)?.toLowerCase();
    if (value === undefined) return undefined;
    const found = choices.find((choice) => choice === value);
    if (found === undefined) throw this.wrong(name, `one of ${choices.join(', ')}`);
    return found;
  }

  /** Accepts options that have no effect here, such as Elasticsearch's performance hints. */
  accept(...names: readonly string[]): void {
    for (const name of names) this.#left.delete(name);
  }

  /** Accepts an option only with values that describe the actual behavior, since request builders send defaults. */
  only(name: string, ...values: readonly (string | number | boolean)[]): void {
    const value = this.string(name);
    if (value !== undefined && !values.some((each) => String(each) === value))
      throw new SearchError(`[${this.#place}] supports [${name}] only as ${values.join(' or ')}`);
  }

  /** Refuses the options that were not read, except `harmless`. */
  end(...harmless: readonly string[]): void {
    this.accept(...harmless);
    const [name] = this.#left;
    if (name !== undefined) throw new SearchError(`[${this.#place}] does not support [${name}]`);
  }

  wrong(name: string, expected: string): SearchError {
    return new SearchError(`[${this.#place}] needs ${expected} in [${name}]`, 'illegal_argument_exception');
  }
}

export function isObject(value: unknown): value is JsonObject {
  return typeof value === 'object' && value !== null && !Array.isArray(value) && !(value instanceof Decimal);
}

/** The only entry of an object such as `{ "match": {…} }`. */
export function onlyEntry(value: unknown, place: string): readonly [name: string, value: unknown] {
  const entries = isObject(value) ? Object.entries(value) : [];
  if (entries.length !== 1) throw new SearchError(`[${place}] must be an object with exactly one name`);
  return entries[0]!;
}

export function listOf(value: unknown): readonly unknown[] {
  return value === undefined || value === null ? [] : Array.isArray(value) ? value : [value];
}
