// Generates queries from the table of the dialect, and compares Chronik's answers with PostgreSQL's.
import { SeededRandom } from '../../../../sim/world/random.ts';
import { jsonbKey } from '../../../../src/web/sql/postgres/computed/jsonb.ts';
import { rowFor } from '../../../../src/web/sql/postgres/dialect/calls.ts';
import { plainType, REFUSED, type Signature } from '../../../../src/web/sql/postgres/dialect/rules.ts';
import { SIGNATURES } from '../../../../src/web/sql/postgres/dialect/table.ts';
import { approximated } from '../../../../src/web/sql/postgres/dialect/translations.ts';
import { ownOf } from '../../../../src/web/sql/postgres/dialect/values.ts';
import { NUMBER_FORMATS, SAMPLES, SPECIAL_TEXTS } from './samples.ts';
import { REFUSED_STATEMENTS, STATEMENTS } from './statements.ts';

export interface Answer {
  readonly columns: readonly { readonly name: string; readonly oid: number }[];
  readonly rows: readonly (readonly (string | null)[])[];
}

/** Returns all values as text. */
export type Ask = (sql: string) => Promise<Answer>;

export interface Outcome {
  readonly compared: number;
  readonly differences: string[];
  /** The queries that only Chronik has refused, each with its error. */
  readonly refusals: string[];
  /** The rows of the table of which PostgreSQL has answered a query, and Chronik none. */
  readonly unanswered: string[];
}

interface Case {
  /** The row of the table or the cast that the case is for. */
  readonly label: string;
  readonly expression: string;
  /** Items of the inner query, for the columns that the expression reads. */
  readonly columns: readonly string[];
  /** For a query of its own: what follows the expression. */
  readonly rest?: string;
  readonly isApproximate: boolean;
}

const TYPES = Object.keys(SAMPLES);
const SCALARS = TYPES.filter((type) => !type.endsWith('[]'));
const [FLOAT4, FLOAT8, NUMERIC, JSON_OID] = [700, 701, 1700, 114];
/** Chronik announces these as text and json. */
const ALIKE: Readonly<Record<number, number>> = {
  19: 25,
  1043: 25,
  2206: 25,
  3802: JSON_OID,
  199: JSON_OID,
  3807: JSON_OID,
};
const VOLATILE = /^(random|now|\w+_timestamp|gen_random_uuid|uuidv\d)$/;
const WINDOWS = /^(lag|lead|\w+(?<!any)_value|row_number|\w*rank|cume_dist|ntile)$/;
const AGGREGATES =
  /^(count|min|max|any_value|sum|avg|stddev\w*|var\w+|corr|covar_\w+|regr_\w+|bit_(and|or|xor)|bool_\w+|every|\w+_agg)$/;
const COMPARISONS = ['=', '<>', '<', '>=', 'is distinct from'];
const SIZED_TYPES = ['numeric(10, 2)', 'numeric(20)', 'varchar(2)', 'timestamp(0)', 'float', 'real', 'numeric[]'];
const BATCH = 25;

const quoted = (text: string): string => `'${text.replaceAll("'", "''")}'`;
const labelOf = ({ name, parameters }: Signature): string => `${name}(${parameters.join(', ')})`;
const isPlain = ({ name, result, rule, parameters }: Signature): boolean =>
  rule !== REFUSED &&
  !result.startsWith('setof') &&
  !WINDOWS.test(name) &&
  !AGGREGATES.test(name) &&
  !(VOLATILE.test(name) && parameters.length === 0);
/** An error in the last digit could grow in an outer expression. JSON has other spaces. */
const NESTED = SIGNATURES.filter(
  (each) => isPlain(each) && each.rule !== approximated && !/^(float|json$|T)/.test(each.result),
);

class Generator {
  readonly #random: SeededRandom;
  #columns: string[] = [];
  #count = 0;

  constructor(seed: number) {
    this.#random = new SeededRandom(seed);
  }

  #pick<Item>(items: readonly Item[]): Item {
    return items[Math.floor(this.#random.next() * items.length)]!;
  }

  #literal(type: string, texts = SAMPLES[type]!, mayBeNull = true): string {
    if (mayBeNull && this.#random.next() < 0.06) return `null::${type}`;
    return `${quoted(this.#pick(texts))}::${type}`;
  }

  /** A literal, a column, a text that is cast in each row, or another call. */
  #operand(type: string, depth: number): string {
    const choice = this.#random.next();
    const inner = depth > 0 && choice < 0.25 ? this.#pick(NESTED.filter(({ result }) => result === type)) : undefined;
    if (inner !== undefined) return `(${this.#call(inner, (own) => this.#operand(own, depth - 1))})`;
    if (choice < 0.55) return this.#literal(type);
    const name = `c${this.#count++}`;
    // An outer query does not know that a JSON value is a jsonb.
    const isCast = choice < 0.7 || type === 'jsonb';
    this.#columns.push(`${this.#literal(isCast ? 'text' : type, SAMPLES[type])} as ${name}`);
    return isCast ? `${name}::${type}` : name;
  }

  #call({ name, parameters }: Signature, operand: (type: string) => string): string {
    const common = this.#pick(
      parameters.includes('T[]') ? ['text', 'int4'] : SCALARS.filter((type) => !type.startsWith('json')),
    );
    const [, ...special] = SPECIAL_TEXTS.find(([names]) => names.test(name)) ?? [];
    const all = parameters.flatMap((each) => (each.startsWith('...') ? [each.slice(3), each.slice(3)] : each));
    const texts = all.map((parameter, at) => {
      // The zeros at the end of a numeric would make another key, and JSON has other spaces in its text.
      const keys = name.endsWith('object_agg') && at === 0 ? ['text', 'int8', 'float4', 'timestamptz'] : TYPES;
      const any = name.includes('json') ? keys : SCALARS.filter((type) => type !== 'json');
      const type = /^(any|scalar)$/.test(parameter) ? this.#pick(any) : plainType(parameter).replace(/^T\b/, common);
      const own =
        name === 'to_char' && /^(int|num|float)/.test(all[0]!) ? [undefined, NUMBER_FORMATS][at] : special[at];
      if (type === 'text' && own !== undefined) return quoted(this.#pick(own));
      // Some functions take only a constant there.
      return name === 'ntile' || (at > 0 && /^(string_agg|nth_value)$/.test(name))
        ? this.#literal(type)
        : operand(type);
    });
    if (name === 'extract') return `extract(${texts[0]!.replaceAll("'", '')} from ${texts[1]})`;
    if (name === 'position') return `position(${texts[1]} in ${texts[0]})`;
    if (name === 'overlay') return `overlay(${texts[0]} placing ${texts[1]} from ${texts.slice(2).join(' for ')})`;
    if (/^\w/.test(name)) return `${name}(${texts.join(', ') || (name === 'count' ? '*' : '')})`;
    return texts.length === 1 ? `${name} ${texts[0]}` : texts.join(` ${name} `);
  }

  #case(label: string, write: () => string, isApproximate = false): Case {
    this.#columns = [];
    return { label, expression: write(), columns: this.#columns, isApproximate };
  }

  of(signature: Signature): Case {
    const { name, rule, parameters } = signature;
    const [label, isApproximate] = [labelOf(signature), rule === approximated];
    if (VOLATILE.test(name) && parameters.length === 0) return this.#case(label, () => `${name}() is null`);
    if (!WINDOWS.test(name) && !AGGREGATES.test(name)) {
      const isSeries = name === 'generate_series';
      const found = this.#case(
        label,
        () => this.#call(signature, (type) => this.#operand(type, isSeries ? 0 : 1)),
        isApproximate,
      );
      if (isPlain(signature)) return found;
      const small = found.expression
        .replaceAll(/'-?\d{10,}'/g, "'5'")
        .replaceAll(/'(15 m|1:30|-90 minutes)'/g, "'7 days'");
      const columns = found.columns.map((each) =>
        each.replaceAll(/'-?\d{10,}'/g, "'5'").replaceAll(/'(15 m|1:30|-90 minutes)'/g, "'7 days'"),
      );
      return { ...found, expression: small, rest: `from (select ${[...columns, '1 as one'].join(', ')}) t` };
    }
    const types: string[] = [];
    const call = this.#call(signature, (type) => `v${types.push(type)}`);
    // The sum of squares would cancel out.
    const samples = (type: string) =>
      SAMPLES[type]!.filter((text) => !/^(std|var|co[rv]|regr)/.test(name) || !/\d{7}|e15/.test(text));
    const rows = [0, 1, 2, 3, 4].map(
      (row) => `(${[row, ...types.map((type) => this.#literal(type, samples(type)))].join(', ')})`,
    );
    const from = `from (values ${rows.join(', ')}) t(${['n', ...types.map((_, at) => `v${at + 1}`)].join(', ')})`;
    const isWindow = WINDOWS.test(name) || (name !== 'any_value' && this.#random.next() < 0.3);
    const order = /^(\w*rank|cume_dist)$/.test(name) ? 'nullif(n / 2, 1) desc' : 'n desc';
    if (isWindow)
      return {
        label,
        expression: `${call} over (order by ${order})`,
        columns: [],
        rest: `${from} order by n`,
        isApproximate,
      };
    const sorted = name.endsWith('_agg') ? call.replace(/\)$/, ' order by nullif(n, 2) desc)') : call;
    const filter = name === 'any_value' ? 'n = 2' : this.#pick(['true', 'n > 0', 'n > 9']);
    return { label, expression: `${sorted} filter (where ${filter})`, columns: [], rest: from, isApproximate };
  }

  /** Casts, comparisons and the other expressions that are syntax. */
  syntax(): Case[] {
    const value = (type: string): string => this.#operand(type, 1);
    const pairs = TYPES.flatMap((a) => TYPES.map((b) => [a, b] as const));
    const casts = [...pairs, ...TYPES.flatMap((a) => SIZED_TYPES.map((b) => [a, b] as const))].map(([a, b]) =>
      this.#case('', () => `${value(a)}::${b}`),
    );
    const forms = pairs.flatMap(([a, b]) =>
      [
        () => `${value(a)} ${this.#pick(COMPARISONS)} ${value(b)}`,
        () => `${value(a)} ${this.#pick(['+', '-', '*', '/', '%'])} ${value(b)}`,
        () => `${value(a)} ${this.#pick(['in', 'not in'])} (${value(b)}, ${quoted(this.#pick(SAMPLES[a]!))})`,
        () => `${value(a)} between ${value(b)} and ${value(b)}`,
        () =>
          `${value(a)} ${this.#pick(['=', '<>', '<'])} ${this.#pick(['any', 'all'])}(${b.endsWith(']') ? value(b) : `array[${value(b)}, ${value(b)}]`})`,
        () => `${this.#pick(['coalesce', 'nullif', 'greatest', 'least'])}(${value(a)}, ${value(b)})`,
        () => `case when ${value('bool')} then ${value(a)} else ${value(b)} end`,
        () => `(${value(a)}, ${value('int4')}) ${this.#pick(COMPARISONS)} (${value(b)}, ${value('int4')})`,
        () => `(${value(a)})[${value(b)}${this.#pick(['', `:${value('int4')}`, ':'])}]`,
      ].map((write) => this.#case('', write)),
    );
    return [...casts, ...forms];
  }
}

function isSame(expected: string | null, found: string | null, oid: number, isApproximate: boolean): boolean {
  if (expected === found || expected === null || found === null) return expected === found;
  if (oid === JSON_OID) return jsonbKey(expected) === jsonbKey(found);
  const isNear = (part: number): boolean =>
    Math.abs(Number(expected) - Number(found)) <=
    part * Math.max(Math.abs(Number(expected)), isApproximate ? 1e-3 : 1e-300);
  if (oid === FLOAT4 || oid === FLOAT8) return isNear(oid === FLOAT4 ? 1e-6 : 1e-12);
  if (oid !== NUMERIC) return false;
  const trimmed = (text: string): string => (text.includes('.') ? text.replace(/\.?0*$/, '') : text);
  return isApproximate ? isNear(1e-12) : trimmed(expected) === trimmed(found);
}

/** What differs between two answers; undefined if nothing does. The zeros at the end of a numeric may. */
function differenceOf(expected: Answer, found: Answer, isApproximate = false): string | undefined {
  const columns = ({ columns }: Answer): string =>
    columns.map(({ name, oid }) => `${name} ${ALIKE[oid] ?? oid}`).join(', ');
  if (columns(expected) !== columns(found)) return `has the columns ${columns(found)} instead of ${columns(expected)}`;
  const same = (row: Answer['rows'][number], at: number): boolean =>
    row.every((value, column) => isSame(value, found.rows[at]![column]!, found.columns[column]!.oid, isApproximate));
  if (expected.rows.length === found.rows.length && expected.rows.every(same)) return undefined;
  return `gives ${JSON.stringify(found.rows).slice(0, 300)} instead of ${JSON.stringify(expected.rows).slice(0, 300)}`;
}

function queryOf(cases: readonly Case[]): string {
  const rest =
    cases[0]!.rest ?? `from (select ${[...cases.flatMap(({ columns }) => columns), '1 as one'].join(', ')}) t`;
  return `select ${cases.map(({ expression }) => expression).join(', ')} ${rest}`;
}

/** Each row of the table gets `rounds` queries that PostgreSQL accepts. */
export async function compareDialects(
  postgres: Ask,
  chronik: Ask,
  seed: number,
  rounds: number,
  only = /(?:)/,
): Promise<Outcome> {
  const generator = new Generator(seed);
  const accepted: (Case & { readonly expected: Answer })[] = [];
  const offer = async (each: Case): Promise<boolean> => {
    const expected = await postgres(queryOf([each])).catch(() => undefined);
    return expected !== undefined && accepted.push({ ...each, expected }) > 0;
  };
  for (const signature of SIGNATURES.filter(({ name, rule }) => rule !== REFUSED && only.test(name)))
    for (let [count, tries] = [0, 0]; count < rounds && tries < 6 * rounds; tries++)
      count += Number(await offer(generator.of(signature)));
  for (const each of only.test('syntax') ? generator.syntax() : []) await offer(each);

  const [differences, refusals, answered] = [[] as string[], [] as string[], new Set<string>()];
  const compare = async (cases: typeof accepted): Promise<void> => {
    const found = await chronik(queryOf(cases)).catch((error: Error) => error);
    if (found instanceof Error && cases.length === 1) return void refusals.push(`${queryOf(cases)}: ${found.message}`);
    if (found instanceof Error) {
      await compare(cases.slice(0, cases.length >> 1));
      return compare(cases.slice(cases.length >> 1));
    }
    for (const [at, each] of cases.entries()) {
      const own = { columns: [found.columns[at]!], rows: found.rows.map((row) => [row[at]!]) };
      const difference = differenceOf(each.expected, own, each.isApproximate);
      answered.add(each.label);
      if (difference !== undefined) differences.push(`${queryOf([each])} ${difference}`);
    }
  };
  const batched = accepted.filter(({ rest }) => rest === undefined);
  for (let at = 0; at < batched.length; at += BATCH) await compare(batched.slice(at, at + BATCH));
  for (const each of accepted) if (each.rest !== undefined) await compare([each]);
  const unanswered = [...new Set(accepted.map(({ label }) => label)).difference(answered)];
  return { compared: accepted.length - refusals.length, differences, refusals, unanswered };
}

/** The signatures of PostgreSQL whose name DuckDB has too, and that the table neither translates nor refuses. */
export async function missingSignatures(postgres: Ask, chronik: Ask): Promise<string[]> {
  const shared = new Set((await chronik('select distinct function_name from duckdb_functions()')).rows.flat());
  const { rows } = await postgres(`select name, array_to_string(array(
      select typname from unnest(types) with ordinality u(type, n) join pg_type on oid = type order by n), ' ')
    from (select proname, array_replace(proargtypes::oid[], (select typarray from pg_type where oid = provariadic), provariadic) from pg_proc where prokind <> 'a' or oid in (select aggfnoid from pg_aggregate where aggkind = 'n')
      union all select oprname, array[oprleft, oprright] from pg_operator) all_names(name, types)`);
  const stand: Readonly<Record<string, string>> = { _text: 'text[]', record: 'json' };
  return rows.flatMap(([name, list]) => {
    const types = list!
      .split(' ')
      .filter(Boolean)
      .map(
        (type) =>
          stand[type] ??
          type.replace(/^any(compatible)?array$/, 'int4[]').replace(/^any(element|compatible|nonarray)?$/, 'int4'),
      );
    // Comparisons and `pg_typeof` are syntax. `pg_sleep` and `pg_timezone_names` have no result to compare.
    const isSyntax = /^([<>]=?|=|pg_(typeof|sleep|timezone_names)|(current|session)_(user|database|schema))$/.test(
      name!,
    );
    if (!shared.has(name!) || isSyntax || !types.every((type) => TYPES.includes(type))) return [];
    const values = types.map((type) => ({
      sql: '',
      own: type === 'numeric' ? 'DECIMAL(9,2)' : ownOf(type),
      forms: type === 'jsonb' ? { json: '' } : undefined,
    }));
    try {
      return rowFor(name!, values) === undefined ? `${name}(${types.join(', ')})` : [];
    } catch (error) {
      if (/is not supported$/.test((error as Error).message)) return [];
      throw error;
    }
  });
}

/** What differs in the queries of statements.ts. */
export async function compareStatements(postgres: Ask, chronik: Ask): Promise<string[]> {
  const differences: string[] = [];
  for (const sql of [...STATEMENTS, ...REFUSED_STATEMENTS]) {
    const expected = REFUSED_STATEMENTS.includes(sql) ? { columns: [], rows: [] } : await postgres(sql);
    const found = await chronik(sql).catch((error: Error) => error);
    const difference = found instanceof Error ? `fails: ${found.message}` : differenceOf(expected, found);
    if (!REFUSED_STATEMENTS.includes(sql) && difference !== undefined) differences.push(`${sql} ${difference}`);
    if (REFUSED_STATEMENTS.includes(sql) && !difference?.includes('supported'))
      differences.push(`${sql} is not refused by name: ${difference}`);
  }
  return differences;
}
