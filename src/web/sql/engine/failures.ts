import { editDistance } from '../../../base/index.ts';
import { COLUMNS_MAX, WIDEN } from '../duck/functions.ts';
import type { SqlFailure } from '../messages.ts';
import { RESCALE } from '../postgres/computed/decimals.ts';
import { OWN_FAILURE, stateError } from '../sql-error.ts';
import type { FieldType } from '../types/field-type.ts';
import { type SyntaxNode, visit } from './nodes.ts';

/** An error as the engine describes it. */
export interface EngineFailure {
  readonly type: string;
  readonly message: string;
  /** Position in the statement, in bytes. */
  readonly position?: number;
  readonly subtype?: string;
  readonly name?: string;
  readonly candidates?: string;
}

/**
 * Parses an engine error, which is JSON, sometimes after a leading word. In the statement, `prefixBytes` precede the
 * query.
 */
export function readFailure(text: string, prefixBytes = 0): EngineFailure {
  try {
    const fields = JSON.parse(text.slice(text.indexOf('{'))) as Record<string, string>;
    return {
      type: fields['exception_type']!,
      message: fields['exception_message']!,
      ...(fields['position'] === undefined ? {} : { position: Number(fields['position']) - prefixBytes }),
      ...(fields['error_subtype'] === undefined ? {} : { subtype: fields['error_subtype'] }),
      ...(fields['name'] === undefined ? {} : { name: fields['name'] }),
      ...(fields['candidates'] === undefined ? {} : { candidates: fields['candidates'] }),
    };
  } catch {
    return { type: '', message: text };
  }
}

/** A value that does not fit its column's type. */
export interface Mismatch {
  readonly view: number;
  /** The number of the check that has failed. */
  readonly check: number;
  readonly partition: number;
  readonly offset: number;
}

export function readMismatch({ message }: EngineFailure): Mismatch | undefined {
  const match = new RegExp(`${WIDEN} (\\d+) (\\d+) (\\d+)`).exec(message);
  if (match === null) return undefined;
  const [column, partition, offset] = match.slice(1).map(Number) as [number, number, number];
  return { view: Math.floor(column / COLUMNS_MAX), check: column % COLUMNS_MAX, partition, offset };
}

/** Builds the failure for a type mismatch that was detected before the value reached the engine. */
export function mismatchFailure(view: number, partition: number, offset: number): EngineFailure {
  return { type: 'Invalid Input', message: `${WIDEN} ${(view + 1) * COLUMNS_MAX - 1} ${partition} ${offset}` };
}

/** The failure of a translated query, with the position of the name that it is about in the query as written. */
export function located({ position: _, ...failure }: EngineFailure, statement: SyntaxNode): EngineFailure {
  const named =
    /does not have a column named "(.+)"|^Referenced table "(.+)" not found|^No function matches .*?'(.+?)\(/.exec(
      failure.message,
    );
  const name = (failure.name ?? named?.slice(1).find(Boolean))?.toLowerCase();
  let position: number | undefined;
  visit(statement, (node) => {
    const names = [node['column_names'], node['function_name'], node['table_name']].flat();
    if (names.some((each) => typeof each === 'string' && each.toLowerCase() === name))
      position ??= Number(node['query_location']);
  });
  return position === undefined ? failure : { ...failure, position };
}

/** Converts a byte position in a string to a character position. */
export function positionIn(sql: string, byte: number): number | undefined {
  return byte <= Buffer.byteLength(sql) ? Buffer.from(sql).subarray(0, byte).toString().length : undefined;
}

/** Translates an engine failure for the query's author. `tables`, `columns` and `nested`: the existing names, for hints. */
export function explainFailure(
  failure: EngineFailure,
  sql: string,
  tables: readonly string[],
  columns: readonly string[],
  nested: readonly string[],
): SqlFailure {
  const { type, message, position, subtype, name, candidates } = failure;
  const at = position === undefined ? {} : { position: positionIn(sql, position) };
  if (message.startsWith(`${OWN_FAILURE}{"status":400`))
    return JSON.parse(message.slice(OWN_FAILURE.length)) as SqlFailure;
  if (/^division by zero/i.test(message)) return stateError('22012', 'division by zero').failure;
  if (message.startsWith(RESCALE)) {
    const hint = 'cast them to float8, or to a numeric with a scale';
    return stateError('22003', 'numerics that are compared or aggregated need more than 38 digits', hint).failure;
  }
  if (type === 'Catalog' && subtype === 'MISSING_ENTRY' && message.startsWith('Table')) {
    const near = nearestTable(name ?? '', tables);
    return {
      ...at,
      status: 404,
      type: 'TableNotFound',
      message: `there is no topic ${name}`,
      hint: near === undefined ? 'chronik.topics has all of them' : `did you mean ${near}?`,
    };
  }
  if (type === 'Out of Memory')
    return {
      status: 400,
      type: 'ResourcesExhausted',
      message: `the query needs more memory or disk space than it may use: ${message.split('\n')[0]}`,
      hint: 'read less of the topic, group by less, or raise sql.memory.bytes and sql.spill.bytes',
    };
  const column = subtype === 'COLUMN_NOT_FOUND' ? name : /does not have a column named "(.+)"/.exec(message)?.[1];
  if (column !== undefined)
    return {
      ...at,
      status: 400,
      type: 'QueryError',
      sqlState: '42703',
      message: `there is no column ${column}`,
      hint: columnHint(column, columns, nested, candidates),
    };
  if (type === 'Permission')
    return { ...at, status: 403, type: 'QueryError', message: 'a query can read topics, but no files and no network' };
  const [first, ...rest] = message.split('\n').filter((line) => line !== '');
  const sqlState = /^No function matches|^\w+ Function with name/.test(message) ? '42883' : SQL_STATES[type];
  return {
    ...at,
    status: 400,
    type: 'QueryError',
    sqlState,
    message: first ?? message,
    hint: adviceFor(message, rest),
  };
}

/** PostgreSQL's error codes for the engine's kinds of errors. */
const SQL_STATES: Readonly<Record<string, string>> = {
  Parser: '42601',
  Catalog: '42704',
  Conversion: '22P02',
  'Out of Range': '22003',
  'Invalid Input': '22023',
  'Not implemented': '0A000',
};

/** Returns a hint in place of an engine explanation that is long or technical. */
function adviceFor(message: string, rest: readonly string[]): string | undefined {
  if (message.startsWith('Malformed JSON'))
    return "a text is taken for JSON here: ->> gives the text of a JSON value, as in item->>'name' = 'cup'";
  if (/^No function matches .*'[^(]+\(STRUCT/.test(message))
    return "an object is a STRUCT if the query takes fields of it with a dot, or if it has long decimals; _decoded_value->>'name' is its text";
  if (message.startsWith('No function matches')) return 'a cast may help, as in total::double or note::varchar';
  const text = rest.join('\n').trim();
  return text === '' ? undefined : text;
}

const COLUMNS_SHOWN = 30;

/** The paths of the fields within structs, such as `customer.city`. */
export function nestedNames(fields: ReadonlyMap<string, FieldType>, prefix = ''): string[] {
  return [...fields].flatMap(([name, type]) => [
    ...(prefix === '' ? [] : [prefix + name]),
    ...(type.kind === 'struct' ? nestedNames(type.fields, `${prefix}${name}.`) : []),
  ]);
}

function nearestTable(name: string, topics: readonly string[]): string | undefined {
  const base = /^(.+?)_+current$/i.exec(name)?.[1];
  const topic = base === undefined ? undefined : nearest(base, topics);
  return topic === undefined ? nearest(name, topics) : `${topic}__current`;
}

function columnHint(
  name: string,
  columns: readonly string[],
  nested: readonly string[],
  candidates: string | undefined,
): string | undefined {
  // In a join, another table may have a column of this very name.
  const near =
    nested.find((path) => path.toLowerCase().endsWith(`.${name.toLowerCase()}`)) ??
    nested.find((path) => path.replaceAll('.', '_').toLowerCase() === name.toLowerCase()) ??
    nearest(
      name,
      columns.filter((each) => each !== name),
    );
  if (near !== undefined) return `did you mean ${near}?`;
  if (columns.length === 0) return candidates ? `there are ${candidates.replaceAll(',', ', ')}` : undefined;
  const more = columns.length > COLUMNS_SHOWN ? ' and others' : '';
  return `there are ${columns.slice(0, COLUMNS_SHOWN).join(', ')}${more}; texts are in single quotes`;
}

/** The name with the smallest edit distance to `name`; undefined if none is close. */
export function nearest(name: string, names: readonly string[]): string | undefined {
  let best: string | undefined;
  let least = Math.max(1, Math.floor(name.length / 3)) + 1;
  for (const each of names.slice(0, 10_000)) {
    if (Math.abs(each.length - name.length) >= least) continue;
    const changes = editDistance(name.toLowerCase(), each.toLowerCase());
    if (changes < least) [best, least] = [each, changes];
  }
  return best;
}
