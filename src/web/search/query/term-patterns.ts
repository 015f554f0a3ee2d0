// The terms that a pattern needs, as machines from which the store makes automata.
import type { TermPattern } from '../../store/index.ts';
import { isMarkCode } from '../../values/index.ts';
import { type Expression, Expressions, type Language } from './regexp-derivatives.ts';

const [ASCII_MAX, CASE_BIT] = [0x7f, 0x20];
/** The digits and letters of ASCII. */
const ALPHANUMERIC = [
  [48, 57],
  [65, 90],
  [97, 122],
] as const;

/** The terms that are texts of the language. */
export function termsOf({ expressions, root, key }: Language): TermPattern<Expression> {
  const codes = atomsOf(root).map((atom) => onlyCode(codesOf(atom)));
  const prefix = String.fromCodePoint(...codes.slice(0, [...codes, undefined].indexOf(undefined)).map(Number));
  return {
    key,
    prefix: prefix.isWellFormed() ? prefix : '',
    start: root,
    after(state, code) {
      const next = isMarkCode(code) ? expressions.nothing : expressions.after(state, code);
      return next === expressions.nothing ? undefined : next;
    },
    accepts: ({ matchesEmpty }) => matchesEmpty,
    nameOf: ({ id }) => id,
  };
}

/** The terms that have a piece, at their start or end if asked for. */
export function languageWith(
  piece: string,
  isStart: boolean,
  isEnd: boolean,
  expressions = new Expressions(),
): Language {
  const rest = (isAtEdge: boolean): Expression => (isAtEdge ? expressions.empty : expressions.anyText());
  const letters = [...piece].map((each) => expressions.set([[each.charCodeAt(0), each.charCodeAt(0)]]));
  const root = expressions.sequenceOf([rest(isStart), ...letters, rest(isEnd)]);
  return { expressions, root, key: `piece ${isStart} ${isEnd} ${piece}` };
}

/**
 * The terms with which a text of the language can begin, unless it has IRREGULAR_MARK. Such a term is the text's leading
 * letters and digits in lower case, and goes on only if the text goes on with another character. Undefined if a text can
 * begin with such a character.
 */
export function firstTermsOf(language: Language): TermPattern<Expression | 'any'> | undefined {
  const { expressions, root, key } = language;
  if (root.matchesEmpty || mayBeginWithOther(root)) return undefined;
  return {
    key: `first ${key}`,
    prefix: /^[a-z0-9]*/.exec(outlineOf(language))![0],
    start: root,
    after(state, code) {
      if (state === 'any') return state;
      if (!isAlphanumeric(code, code)) return mayBeginWithOther(state) ? 'any' : undefined;
      const cases = code >= 97 ? [code, code - CASE_BIT] : [code];
      const next = expressions.join(
        'or',
        cases.map((each) => expressions.after(state, each)),
      );
      return next === expressions.nothing ? undefined : next;
    },
    accepts: (state) => state === 'any' || state.matchesEmpty || mayBeginWithOther(state),
    nameOf: (state) => (state === 'any' ? state : state.id),
  };
}

/** The characters of ASCII that each text has in this order, in lower case, with a NUL where anything else can stand. */
export function outlineOf({ root }: Language): string {
  const lower = (code: number): number => (code >= 65 && code <= 90 ? code + CASE_BIT : code);
  return atomsOf(root)
    .map((atom) => onlyCode(codesOf(atom).map(lower)) ?? 0)
    .map((code) => String.fromCharCode(code > ASCII_MAX ? 0 : code))
    .join('');
}

/** The expressions that follow each other at the top. */
function atomsOf(root: Expression): Expression[] {
  const atoms: Expression[] = [];
  const pending = [root];
  for (let next = pending.pop(); next !== undefined; next = pending.pop())
    if (next.kind === 'then') pending.push(...next.of.toReversed());
    else atoms.push(next);
  return atoms;
}

/** The code points of a set that lists single ones; otherwise none. */
function codesOf(atom: Expression): number[] {
  const isList = atom.kind === 'set' && !atom.isNegated && atom.ranges.every(([first, last]) => first === last);
  return isList ? atom.ranges.map(([first]) => first) : [];
}

function onlyCode(codes: readonly number[]): number | undefined {
  return codes.every((each) => each === codes[0]) ? codes[0] : undefined;
}

function isAlphanumeric(first: number, last: number): boolean {
  return ALPHANUMERIC.some(([min, max]) => first >= min && last <= max);
}

/** False only if no text begins with a character that is no letter or digit of ASCII. */
function mayBeginWithOther(expression: Expression): boolean {
  if (expression.kind === 'number') return false;
  if (expression.kind === 'set')
    return expression.isNegated || !expression.ranges.every(([first, last]) => isAlphanumeric(first, last));
  if (expression.kind !== 'then') return expression.of.some(mayBeginWithOther);
  const [first, rest] = expression.of;
  return first !== undefined && (mayBeginWithOther(first) || (first.matchesEmpty && mayBeginWithOther(rest!)));
}

/** A row of the table of `editDistance`, after some characters of a term. Distances above the limit are the limit plus 1. */
interface EditState {
  /** By the length of a beginning of the word: its distance. */
  readonly row: readonly number[];
  /** The distances if the next character completes a transposition. */
  readonly swaps: readonly number[];
  /** The number of characters so far, up to the length of the prefix. */
  readonly depth: number;
  /** The state after any character that the word lacks, once it is known. */
  afterOther?: { readonly state: EditState | undefined };
}

/** The terms that begin with the prefix, and whose `editDistance` from the word is at most `editsMax`. */
export function similarTerms(text: string, editsMax: number, beginning: string): TermPattern<EditState> {
  const [word, prefix] = [[...text], [...beginning]];
  const tooFar = editsMax + 1;
  const step = ({ row: last, swaps, depth }: EditState, letter: string): EditState | undefined => {
    if (depth < prefix.length && letter !== prefix[depth]) return undefined;
    const row = [Math.min(tooFar, last[0]! + 1)];
    for (let at = 1; at <= word.length; at++) {
      const swapped = letter === word[at - 2] ? swaps[at]! : tooFar;
      const replaced = last[at - 1]! + Number(letter !== word[at - 1]);
      row.push(Math.min(tooFar, last[at]! + 1, row[at - 1]! + 1, replaced, swapped));
    }
    if (row.every((edits) => edits === tooFar)) return undefined;
    return {
      row,
      swaps: row.map((_, at) => (at > 1 && letter === word[at - 1] ? Math.min(tooFar, last[at - 2]! + 1) : tooFar)),
      depth: Math.min(prefix.length, depth + 1),
    };
  };
  const row = Array.from({ length: word.length + 1 }, (_, at) => Math.min(tooFar, at));
  return {
    key: `similar ${editsMax} ${prefix.length} ${text}`,
    prefix: beginning.isWellFormed() ? beginning : '',
    start: { row, swaps: row.map(() => tooFar), depth: 0 },
    after(state, code) {
      if (isMarkCode(code)) return undefined;
      const letter = String.fromCodePoint(code);
      if (word.includes(letter)) return step(state, letter);
      state.afterOther ??= { state: step(state, letter) };
      return state.afterOther.state;
    },
    accepts: ({ row, depth }) => depth === prefix.length && row[word.length]! <= editsMax,
    nameOf: ({ row, swaps, depth }) => `${depth} ${row.join('')} ${swaps.join('')}`,
  };
}
