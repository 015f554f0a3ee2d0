import { SearchError } from '../request/search-error.ts';
import { type Clause, everything, NOTHING } from './clause.ts';
import { boolClause, listClause } from './combine.ts';
import { multiMatch } from './multi-match.ts';
import { DEPTH_MAX, type TypedOptions, typedPrefix, typedSimilar, unescaped } from './typed-text.ts';

const PHRASE = /"((?:\\.|[^"\\])*)"(?:~([^\s"|+()]*))?/suy;
const WORD = /((?:\\.?|[^\s"|+()\\])(?:\\.?|[^\s"|+()\\~])*)(?:~([^\s"|+()]*))?/suy;
/** Maximum switches between `+` and `|`; each nests the preceding clauses one level deeper. */
const CHANGES_MAX = 256;

/** Parses words joined by `+` (and) and `|` (or), left to right; `-` negates. Misplaced operators are ignored. */
export function simpleQueryString(text: string, options: TypedOptions): Clause {
  return text.trim() === '*' ? everything() : (list(text, options, 0) ?? NOTHING);
}

function list(text: string, options: TypedOptions, depth: number): Clause | undefined {
  if (depth > DEPTH_MAX)
    throw new SearchError(`[simple_query_string] may have ${DEPTH_MAX} brackets within each other`);
  let clauses: Clause[] = [];
  let wasAnd = options.isAnd;
  let isAnd: boolean | undefined;
  let negations = 0;
  let changes = 0;
  const add = (clause: Clause | undefined): void => {
    if (clause === undefined) return;
    isAnd ??= options.isAnd;
    if (isAnd !== wasAnd && clauses.length > 1) {
      if (++changes > CHANGES_MAX)
        throw new SearchError(`[simple_query_string] may change ${CHANGES_MAX} times between + and |`);
      clauses = [listClause(clauses, wasAnd)];
    }
    clauses.push(negations % 2 === 1 ? boolClause({ should: [everything()], mustNot: [clause] }) : clause);
    wasAnd = isAnd;
    isAnd = undefined;
  };
  const closing = closingBrackets(text);
  for (let at = 0; at < text.length;) {
    const sign = text[at]!;
    if (sign === '-') {
      negations++;
      at++;
      continue;
    }
    const pattern = sign === '"' ? PHRASE : WORD;
    pattern.lastIndex = at;
    const found = pattern.exec(text);
    const end = closing.get(at);
    if (found !== null) {
      if (found[1] === '') isAnd = undefined;
      else add(sign === '"' ? phrase(found, options) : word(found, options));
    } else if (end === at + 1) isAnd = undefined;
    else if (end !== undefined) add(list(text.slice(at + 1, end), options, depth + 1));
    else if ((sign === '+' || sign === '|') && clauses.length > 0) isAnd ??= sign === '+';
    at = found === null ? (end ?? at) + 1 : at + found[0].length;
    negations = 0;
  }
  return clauses.length === 0 ? undefined : listClause(clauses, wasAnd);
}

/** Maps the position of each opening parenthesis to that of its closing one. */
function closingBrackets(text: string): ReadonlyMap<number, number> {
  const found = new Map<number, number>();
  const open: number[] = [];
  for (let at = 0; at < text.length; at++) {
    if (text[at] === '\\') at++;
    else if (text[at] === '(') open.push(at);
    else if (text[at] === ')' && open.length > 0) found.set(open.pop()!, at);
  }
  return found;
}

function phrase([, text = '', slop]: RegExpExecArray, options: TypedOptions): Clause | undefined {
  return multiMatch({ ...options, tieBreaker: 0 }, 'phrase', unescaped(text), {
    slop: Number(/^\d+$/.exec(slop ?? '') ?? 0),
  });
}

function word([, written = '', edits]: RegExpExecArray, options: TypedOptions): Clause | undefined {
  const text = unescaped(written);
  const count = edits === '' ? 2 : Math.min(2, Number(/^\d+$/.exec(edits ?? '') ?? 0));
  if (count > 0) return typedSimilar(options, text, count);
  if (edits === undefined && /[^\\]\*$/.test(written)) return typedPrefix(options, text.slice(0, -1), options.isAnd);
  return multiMatch(options, 'most_fields', text, { isAnd: options.isAnd });
}
