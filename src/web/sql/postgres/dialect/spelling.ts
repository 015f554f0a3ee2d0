// Rewrites what DuckDB's parser would refuse, or read differently. Everything else is translated in the syntax tree.
import type { Lengthened } from '../../engine/short-names.ts';
import { literal } from '../../engine/typed-values.ts';
import { SqlError } from '../../sql-error.ts';
import { TAKES_LAMBDA } from '../../translation/expressions.ts';
import { unsupported } from '../computed/failures.ts';
import type { Token } from '../tokens.ts';

/** Stand-ins for PostgreSQL's operators. All of them have the precedence that it gives to any other operator. */
export const STAND_INS: Readonly<Record<string, string>> = {
  '->': '@->',
  '#>': '@&>',
  '#>>': '@>>',
  '?': '@&',
  '?|': '@&|',
  '?&': '@&&',
  '~': '@~',
  '~*': '@~*',
  '!~': '@!~',
  '!~*': '@!~*',
  '&': '&@',
  '|': '|@',
  '#': '^&',
  '<<': '<<@',
  '>>': '>>@',
};
/** Stand-ins for ANY and ALL after an operator for patterns. */
export const QUANTIFIERS = ['chronik_any', 'chronik_all'];
const OPERATOR = /(?:(?!--|\/\*)[-+*/<>=~!@#%^&|?])+/y;
/** The engine has these, but with another meaning. */
const REFUSED: Readonly<Record<string, readonly [name: string, hint: string]>> = {
  'similar to': ['SIMILAR TO', 'use LIKE, or ~ with a regular expression'],
  tablesample: ['TABLESAMPLE', 'write USING SAMPLE 10 PERCENT'],
};

interface Edit {
  readonly end: number;
  readonly text: string;
}

export interface Respelled {
  readonly sql: string;
  /** The latest first. */
  readonly insertions: readonly Omit<Lengthened, 'sql'>[];
}

export function respelled(given: string, tokens: readonly Token[]): Respelled {
  const insertions: Omit<Lengthened, 'sql'>[] = [];
  /** For each open parenthesis: whether the next `->` directly in it begins the body of a lambda. */
  const calls: { readonly name: string; expectsLambda: boolean }[] = [];
  let [sql, copied] = ['', 0];
  for (const [at, token] of tokens.entries()) {
    if (token.start < copied) continue;
    const sign = token.kind === 'sign' ? token.text : '';
    const call = calls.at(-1);
    if (sign === '(')
      calls.push({ name: tokens[at - 1]?.text ?? '', expectsLambda: tokens[at - 1]?.text === 'columns' });
    else if (sign === ')') calls.pop();
    else if (sign === ',' && call !== undefined) call.expectsLambda = TAKES_LAMBDA.test(call.name);
    const isArrow = given.startsWith('->', token.start) && given[token.start + 2] !== '>';
    const beginsBody = call?.expectsLambda === true && (isArrow || sign === ':');
    if (beginsBody) call.expectsLambda = false;
    const edit =
      beginsBody && isArrow
        ? { end: token.start + 2, text: '->' }
        : (quantifierAt(given, token) ?? editAt(given, token, tokens[at + 1]));
    if (edit === undefined) continue;
    sql += given.slice(copied, token.start);
    insertions.push({ position: sql.length, added: edit.text.length - (edit.end - token.start) });
    sql += edit.text;
    copied = edit.end;
  }
  return { sql: sql + given.slice(copied), insertions: insertions.reverse() };
}

function quantifierAt(sql: string, { kind, text, start, end }: Token): Edit | undefined {
  if (kind !== 'word' || !/^(any|some|all)$/.test(text)) return undefined;
  const follows = /(\bi?like|~\*?)\s*$/i.test(sql.slice(Math.max(0, start - 40), start));
  return follows ? { end, text: QUANTIFIERS[Number(text === 'all')]! } : undefined;
}

function editAt(sql: string, { kind, text, start, end }: Token, next: Token | undefined): Edit | undefined {
  if (kind === 'string') return sql[start] === "'" ? undefined : { end, text: ` ${literal(text)}` };
  if (kind === 'number' && text === '0' && next?.start === end && /^(x[\da-f_]+|o[0-7_]+|b[01_]+)$/.test(next.text))
    return { end: next.end, text: String(BigInt(`0${next.text.replaceAll('_', '')}`)) };
  OPERATOR.lastIndex = start;
  const signs = kind === 'sign' ? OPERATOR.exec(sql)?.[0] : undefined;
  if (signs === undefined) return undefined;
  // `#1` is a column of DuckDB.
  const isPosition = signs === '#' && /(^|[,(]|\b(select|by))\s*$/i.test(sql.slice(Math.max(0, start - 20), start));
  const standIn = isPosition ? undefined : STAND_INS[signs];
  return { end: start + signs.length, text: standIn === undefined ? signs : ` ${standIn} ` };
}

/** Throws SqlError for syntax that the engine would accept, and answer differently. */
export function refuseSyntax(sql: string, tokens: readonly Token[]): void {
  for (const [at, { kind, text, start }] of tokens.entries()) {
    if (kind !== 'word') continue;
    const isUnicode = text === 'u' && /^&['"]/.test(sql.slice(start + 1, start + 3));
    const key = [text, `${text} ${tokens[at + 1]?.text}`].find((each) => Object.hasOwn(REFUSED, each));
    const [name, hint] = isUnicode ? ['U&', 'write the characters themselves'] : (REFUSED[key ?? ''] ?? []);
    if (name !== undefined) throw new SqlError({ ...unsupported(name, hint).failure, position: start });
  }
}
