// The forms of PostgreSQL's dialect that the engine would refuse, or answer with another result.
import type { Lengthened } from '../engine/short-names.ts';
import { literal } from '../engine/typed-values.ts';
import { SqlError } from '../sql-error.ts';
import { isListAt, textItems } from './parameters.ts';
import type { Token } from './tokens.ts';

/** `#>>`, and the operators for regular expressions. */
const OPERATOR = /#>>|(?<![!~])!?~\*?(?!~)/y;
const TYPES = new Map([
  ['float', 'double'],
  ['jsonb', 'json'],
]);

interface Edit {
  readonly start: number;
  readonly end: number;
  readonly text: string;
}

/** The query as the engine needs it. The latest insertion is first. */
export function inEngineDialect(
  given: string,
  tokens: readonly Token[],
): { readonly sql: string; readonly insertions: readonly Omit<Lengthened, 'sql'>[] } {
  const insertions: Omit<Lengthened, 'sql'>[] = [];
  let [sql, copied] = ['', 0];
  for (const at of tokens.keys()) {
    const edit = operatorEdit(given, tokens[at]!) ?? typeEdit(tokens, at) ?? arrayEdit(tokens, at);
    if (edit === undefined) continue;
    sql += given.slice(copied, edit.start);
    insertions.push({ position: sql.length, added: edit.text.length - (edit.end - edit.start) });
    sql += edit.text;
    copied = edit.end;
  }
  return { sql: sql + given.slice(copied), insertions: insertions.reverse() };
}

/** The engine would take the pattern for a regular expression, in which `%` and `_` match only themselves. */
export function refuseSimilarTo(tokens: readonly Token[]): void {
  const token = tokens.find((_, at) => shapeOf(tokens, at, at + 2) === 'similar to');
  if (token === undefined) return;
  const [message, hint] = ['SIMILAR TO is not supported', 'use LIKE, or ~ with a regular expression'];
  throw new SqlError({ status: 400, type: 'QueryError', sqlState: '0A000', message, hint, position: token.start });
}

/** Uses the macros of postgres-operators.ts. */
function operatorEdit(sql: string, { kind, start }: Token): Edit | undefined {
  OPERATOR.lastIndex = start;
  const operator = kind === 'sign' ? OPERATOR.exec(sql)?.[0] : undefined;
  return operator === undefined
    ? undefined
    : { start, end: OPERATOR.lastIndex, text: ` @${operator.replace('#', '')} ` };
}

/** Renames the type of a cast, unless it has a precision. */
function typeEdit(tokens: readonly Token[], at: number): Edit | undefined {
  const { kind, text: name, start, end } = tokens[at]!;
  const text = TYPES.get(name);
  if (kind !== 'word' || text === undefined) return undefined;
  const [before, next] = [shapeOf(tokens, at - 2, at), shapeOf(tokens, at + 1, at + 2)];
  return (before === ': :' ? next !== '(' : before.endsWith(' as') && next === ')') ? { start, end, text } : undefined;
}

/** Turns an array in quotes, such as `'{a,b}'`, into a list where the query expects one. */
function arrayEdit(tokens: readonly Token[], at: number): Edit | undefined {
  const { kind, text, start, end } = tokens[at]!;
  if (kind !== 'string' || !text.startsWith('{')) return undefined;
  const isCast = /^: : (\w+ )+\[ \]/.test(shapeOf(tokens, at + 1, at + 7));
  if (!isCast && !isListAt(tokens, at) && shapeOf(tokens, at - 3, at) !== '# > >') return undefined;
  const items = itemsOf(text)?.map((item) => (item === null ? 'null' : literal(item)));
  if (items === undefined) return undefined;
  // In a list the items are text, but after IN they get the type of the other side.
  const [, equal, unequal] =
    /(?<![<>!] )(= any) \( \? \)$|((?:< >|! =) all) \( \? \)$/.exec(shapeOf(tokens, at - 4, at + 2)) ?? [];
  if (items.length === 0 || (equal ?? unequal) === undefined) return { start, end, text: ` [${items.join()}]` };
  const first = tokens[at - (equal === undefined ? 4 : 3)]!;
  return { start: first.start, end, text: `${equal === undefined ? ' not' : ''} in (${items.join()}` };
}

/** Undefined for a text that is no array of one dimension, which the engine then reports. */
function itemsOf(text: string): readonly (string | null)[] | undefined {
  try {
    return textItems(text, 'text');
  } catch {
    return undefined;
  }
}

/** The words and signs in a range of tokens, with `?` for others. */
function shapeOf(tokens: readonly Token[], from: number, to: number): string {
  return tokens
    .slice(Math.max(0, from), to)
    .map(({ kind, text }) => (kind === 'word' || kind === 'sign' ? text : '?'))
    .join(' ');
}
