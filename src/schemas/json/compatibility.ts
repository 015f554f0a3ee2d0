import { Assumptions, Numbering } from '../assumptions.ts';
import { type JsonObject, numberOf } from '../json-text.ts';
import type { Comparison } from '../types.ts';
import { compareConditions } from './conditions.ts';
import { type Conjunction, Conjunctions, referenceIn } from './conjunction.ts';
import {
  boundOf,
  isMultiple,
  isWithin,
  type Kind,
  kindsOf,
  kindsOfAll,
  limitOf,
  textOf,
  valuesOf,
  valuesOfAll,
} from './constraints.ts';
import type { Documents, Node } from './document.ts';
import { compareItems, compareProperties, type Inclusion } from './structure.ts';

const A_NUMBER = { type: 'number' };
const ONLY: Readonly<Record<Kind, JsonObject>> = {
  array: { type: 'array' },
  boolean: { type: 'boolean' },
  fraction: A_NUMBER,
  integer: A_NUMBER,
  null: { type: 'null' },
  object: { type: 'object' },
  string: { type: 'string' },
};
const LIMITS: readonly (readonly [Kind, string, string])[] = [
  ['string', 'maxLength', 'MAX_LENGTH'],
  ['string', 'minLength', 'MIN_LENGTH'],
  ['array', 'maxItems', 'MAX_ITEMS'],
  ['array', 'minItems', 'MIN_ITEMS'],
  ['object', 'maxProperties', 'MAX_PROPERTIES'],
  ['object', 'minProperties', 'MIN_PROPERTIES'],
];

/**
 * Whether a reading schema accepts every value that a writing schema allows. By Confluent's rules, a required property
 * with a default counts as optional, and `oneOf` as `anyOf`.
 */
export class JsonInclusion implements Inclusion {
  readonly #reading: Conjunctions;
  readonly #writing: Conjunctions;
  readonly #assumptions = new Assumptions();
  readonly #numbers = new Numbering();
  readonly #nextBranches = new Map<readonly Node[], number>();
  #reverse: JsonInclusion | undefined;
  readonly #documents: readonly [reading: Documents, writing: Documents];

  constructor(reading: Documents, writing: Documents, reverse?: JsonInclusion) {
    this.#reading = new Conjunctions(reading);
    this.#writing = new Conjunctions(writing);
    this.#documents = [reading, writing];
    this.#reverse = reverse;
  }

  get reverse(): Inclusion {
    this.#reverse ??= new JsonInclusion(this.#documents[1], this.#documents[0], this);
    return this.#reverse;
  }

  written(nodes: readonly Node[]): Conjunction {
    return this.#writing.of(nodes);
  }

  check(reader: Node, writer: Conjunction, path: string, found: Comparison): void {
    found.step(path);
    if (writer === null || reader === true) return;
    if (reader === false) {
      found.add(
        'FALSE_SCHEMA',
        path,
        `At ${path}, the reading schema allows nothing, but the writing schema allows values`,
      );
      return;
    }
    const ids = writer.map((node) => this.#numbers.of(node)).sort((a, b) => a - b);
    this.#assumptions.run(`${this.#numbers.of(reader)}:${ids.join()}`, () => {
      const before = found.count;
      const alternatives = this.#writing.alternatives(writer);
      if (alternatives === undefined) this.#compare(reader, writer, path, found);
      else for (const each of alternatives) this.check(reader, each, path, found);
      return found.count === before;
    });
  }

  #compare(reader: JsonObject, writer: readonly JsonObject[], path: string, found: Comparison): void {
    const target = referenceIn(reader);
    if (target !== undefined) this.check(this.#reading.resolve(reader, target), writer, path, found);
    if (Array.isArray(reader['allOf']))
      for (const [index, each] of reader['allOf'].entries()) this.check(each, writer, `${path}/allOf/${index}`, found);
    for (const keyword of ['anyOf', 'oneOf'])
      if (Array.isArray(reader[keyword])) this.#choose(reader[keyword], writer, `${path}/${keyword}`, found);
    const kinds = this.#compareKinds(reader, writer, path, found);
    compareValues(reader, writer, path, found);
    if (kinds.size === 0) return;
    compareConditions(this, reader, writer, kinds, path, found);
    compareLimits(reader, writer, kinds, path, found);
    if (kinds.has('integer') || kinds.has('fraction')) compareNumbers(reader, writer, path, found);
    if (kinds.has('array')) compareItems(this, reader, writer, path, found);
    if (kinds.has('object')) compareProperties(this, reader, writer, path, found);
  }

  /** Requires one alternative to accept everything. Otherwise reports the problems of the closest alternative. */
  #choose(branches: readonly Node[], writer: readonly JsonObject[], path: string, found: Comparison): void {
    let closest: Comparison | undefined;
    // Alternatives mostly keep their order, so start after the last match; long lists then need few attempts.
    const start = this.#nextBranches.get(branches) ?? 0;
    for (let step = 0; step < branches.length; step++) {
      const index = (start + step) % branches.length;
      const attempt = found.nested();
      this.check(branches[index]!, writer, `${path}/${index}`, attempt);
      if (attempt.count === 0) return void this.#nextBranches.set(branches, index + 1);
      if (closest === undefined || attempt.count < closest.count) closest = attempt;
    }
    // Each type of the writer may have an alternative of its own.
    const types = new Set(kindsOfAll(writer).map((kind) => ONLY[kind]));
    if (types.size !== 1) {
      for (const type of types) this.#choose(branches, [...writer, type], path, found);
      return;
    }
    found.add(
      'SUM_TYPE_NARROWED',
      path,
      `No alternative at ${path} in the reading schema accepts what the writing schema allows`,
    );
    for (const each of closest?.problems ?? []) found.add(each.errorType, each.path, each.description);
  }

  /** Returns the kinds of values that both allow. */
  #compareKinds(reader: JsonObject, writer: readonly JsonObject[], path: string, found: Comparison): ReadonlySet<Kind> {
    const allowed = kindsOf(reader);
    const possible = kindsOfAll(writer);
    const common = new Set(possible.filter((kind) => allowed.has(kind)));
    const missing = possible.filter((kind) => !allowed.has(kind));
    // Values of `enum` and `const` are compared one by one, in compareValues.
    if (missing.length === 0 || valuesOf(reader) !== undefined) return common;
    const names = missing.map((kind) => (kind === 'fraction' ? 'number' : kind)).join(', ');
    found.add(
      common.size === 0 ? 'TYPE_CHANGED' : 'TYPE_NARROWED',
      path,
      `The type at ${path} in the reading schema does not include ${names}, which the writing schema allows`,
    );
    return common;
  }
}

function compareValues(reader: JsonObject, writer: readonly JsonObject[], path: string, found: Comparison): void {
  const allowed = valuesOf(reader);
  if (allowed === undefined) return;
  const possible = valuesOfAll(writer);
  const texts = new Set(allowed.map(textOf));
  const missing = possible?.filter((each) => !texts.has(textOf(each)));
  if (missing?.length === 0) return;
  const detail =
    missing === undefined
      ? 'the writing schema allows others as well'
      : `[${missing.slice(0, 10).map(textOf).join(', ')}] of the writing schema is missing`;
  const errorType = missing === undefined ? 'ENUM_ARRAY_ADDED' : 'ENUM_ARRAY_NARROWED';
  found.add(errorType, path, `The reading schema allows only some values at ${path}: ${detail}`);
}

function compareLimits(
  reader: JsonObject,
  writer: readonly JsonObject[],
  kinds: ReadonlySet<Kind>,
  path: string,
  found: Comparison,
): void {
  for (const [kind, keyword, name] of LIMITS) {
    const limit = limitOf(reader, keyword);
    if (limit === undefined || !kinds.has(kind) || numberOf(reader[keyword]) === undefined) continue;
    const isMaximum = keyword.startsWith('max');
    const limits = writer.map((node) => limitOf(node, keyword)).filter((each) => each !== undefined);
    if (limits.some((each) => (isMaximum ? each <= limit : each >= limit)) || (!isMaximum && limit === 0)) continue;
    const change = limits.length === 0 ? 'ADDED' : isMaximum ? 'DECREASED' : 'INCREASED';
    found.add(
      `${name}_${change}`,
      path,
      `${keyword} ${limit} at ${path} in the reading schema is stricter than in the writing schema`,
    );
  }
  const { pattern } = reader;
  if (pattern !== undefined && kinds.has('string') && !writer.some((node) => node['pattern'] === pattern)) {
    const change = writer.some((node) => node['pattern'] !== undefined) ? 'CHANGED' : 'ADDED';
    found.add(`PATTERN_${change}`, path, `The pattern at ${path} in the reading schema is not in the writing schema`);
  }
  if (reader['uniqueItems'] === true && kinds.has('array') && !writer.some((node) => node['uniqueItems'] === true))
    found.add('UNIQUE_ITEMS_ADDED', path, `Items at ${path} must be unique in the reading schema only`);
}

function compareNumbers(reader: JsonObject, writer: readonly JsonObject[], path: string, found: Comparison): void {
  for (const [sign, name, change] of [
    [1, 'MINIMUM', 'INCREASED'],
    [-1, 'MAXIMUM', 'DECREASED'],
  ] as const) {
    const bound = boundOf(reader, sign);
    if (bound === undefined) continue;
    const bounds = writer.map((node) => boundOf(node, sign, true)).filter((each) => each !== undefined);
    if (bounds.some((each) => isWithin(each, bound, sign))) continue;
    const exclusive = bound.isExclusive ? 'EXCLUSIVE_' : '';
    found.add(
      `${exclusive}${name}_${bounds.length === 0 ? 'ADDED' : change}`,
      path,
      `The ${name.toLowerCase()} ${bound.value} at ${path} in the reading schema is stricter than in the writing schema`,
    );
  }
  const factor = numberOf(reader['multipleOf']);
  if (factor === undefined) return;
  const factors = writer.map((node) => numberOf(node['multipleOf'])).filter((each) => each !== undefined);
  const isInteger = writer.some((node) => !kindsOf(node).has('fraction'));
  if ([...factors, ...(isInteger ? [1] : [])].some((each) => isMultiple(each, factor))) return;
  const change = factors.length === 0 ? 'ADDED' : 'CHANGED';
  found.add(
    `MULTIPLE_OF_${change}`,
    path,
    `Numbers at ${path} must be multiples of ${factor} in the reading schema only`,
  );
}
