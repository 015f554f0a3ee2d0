import { escapeName, RANGE, STRING, translate, VARIABLE } from '../query/comparisons.ts';
import { correctionOf } from './corrections.ts';
import { type FindKind, isLikelyText, isOnlyScript, withoutStrings } from './input-kinds.ts';

/** Says that a query is probably not what was meant. */
export interface QueryHint {
  readonly text: string;
  /** What to run instead. */
  readonly fix?: { readonly label: string; readonly text: string; readonly kind: FindKind };
}

const ASSIGNMENT = new RegExp(
  String.raw`${STRING}|(?<![\w$.])(${VARIABLE}(?:\??\.[\w$]+|\[[^\]]*\])*\s*)=(?![=>])`,
  'g',
);
const SMALL_OPERATOR = new RegExp(String.raw`${STRING}|(?<=^|[\s()])(and|or|not|And|Or|Not)(?=[\s(])`, 'g');
const RECORD_PATH = new RegExp(String.raw`(?<![\w$.:/])${VARIABLE}\??\.[\p{L}_$]`, 'gu');
const OF_RECORD = new RegExp(`^(?:_?${VARIABLE}|_id|_index)$`);

/** A hint for a mistake that is visible in the text. `isFruitless`: the search found nothing. */
export function hintFor(text: string, kind: FindKind, isFruitless = false): QueryHint | undefined {
  const correction = kind === 'filter' || isOnlyScript(text) ? undefined : correctionOf(text, isFruitless);
  if (correction !== undefined)
    return { text: correction.reason, fix: { label: `Use ${correction.text}`, text: correction.text, kind: 'q' } };
  if (kind === 'search') {
    if (!isLikelyText(text)) return undefined;
    return {
      text: 'This is searched as text, exactly as typed.',
      fix: { label: 'Run it as a query', text, kind: 'q' },
    };
  }
  if (kind === 'filter') {
    const fixed = text.replace(ASSIGNMENT, (token, path?: string) => (path === undefined ? token : `${path}==`));
    if (fixed === text) return undefined;
    return {
      text: 'In JavaScript, = assigns a value and does not compare, so most records match.',
      fix: { label: 'Compare with ==', text: fixed, kind },
    };
  }
  const { query, fields, hasSingleEquals } = translate(text);
  if (isOnlyScript(text) || calculates(text, fields))
    return {
      text: 'A query compares a field with a fixed value. Calculations, calls and comparisons of two fields need JavaScript, which runs only in Find on the page of a topic.',
    };
  const operators = smallOperatorHint(text, isFruitless);
  if (operators !== undefined) return operators;
  if (/(?:^|\s)[<>]=?(?:\s|$)/.test(withoutStrings(query).replace(/\([^()]*\)/g, '()')))
    return {
      text: 'A comparison needs the name of a field on its left, and one value on its right. This one is searched as text.',
    };
  const lists = alternativesOf(query);
  if (lists.some((parts) => parts.some((part) => /\s(?![-!])/.test(part))))
    return { text: 'Beside other conditions, OR needs brackets, or its conditions are optional: a AND (b OR c).' };
  if (lists.some((parts) => parts.some((part) => /^[-!]/.test(part))))
    return { text: 'Beside OR, an exclusion needs brackets, or it applies to all alternatives: a OR (NOT b).' };
  return hasSingleEquals ? { text: '= is read as a comparison with the whole value, like ==.' } : undefined;
}

/** For `and`, `or` and `not` in a text that has conditions, and so is no sentence, and for a fruitless `and not`. */
export function smallOperatorHint(text: string, isFruitless = false): QueryHint | undefined {
  const { isOnlyQuery, fields } = translate(text);
  const fixed = text.replace(SMALL_OPERATOR, (token, word?: string) => word?.toUpperCase() ?? token);
  if (fixed === text || !(isOnlyQuery || fields.length > 0 || (isFruitless && /\s(?:and|or)\s+not\s/i.test(text))))
    return undefined;
  return {
    text: 'AND, OR and NOT are operators only in capital letters. In small letters they are searched as words.',
    fix: { label: 'Use them as operators', text: fixed, kind: 'q' },
  };
}

/** Whether a field appears anywhere but on the left of a condition, or a comparison contains arithmetic. */
function calculates(text: string, fields: readonly string[]): boolean {
  const code = withoutStrings(text);
  const paths = code.match(RECORD_PATH) ?? [];
  if (paths.length > fields.filter((field) => field.search(RECORD_PATH) >= 0).length) return true;
  return /\s[<>]=?\s+(?!now\b)\p{L}/u.test(code) || (/[<>]|[=!]=/.test(code) && /[\w)]\s+[-+*/%]\s+[\w(]/.test(code));
}

/**
 * The alternatives of each OR list, with `-` for NOT. Lucene's syntax has no precedence: `a b OR c` does not require b
 * or c.
 */
function alternativesOf(query: string): string[][] {
  let rest = query
    .replace(new RegExp(String.raw`\\.|"(?:[^"\\]|\\.)*"|${RANGE}`, 'g'), 'x')
    .replace(/\bNOT\b\s*/g, '-')
    .replace(/([:<>=])\s+/g, '$1');
  const lists: string[] = [];
  for (let group = /\(([^()]*)\)/.exec(rest); group !== null; group = /\(([^()]*)\)/.exec(rest)) {
    lists.push(group[1]!);
    rest = rest.replace(group[0], 'x');
  }
  return [...lists, rest].map((list) => list.trim().split(/\s+(?:OR|\|\|)\s+/)).filter((parts) => parts.length > 1);
}

/** For a query without matches, names its first field that is not among the `known` full names. */
export function unknownFieldHint(text: string, known: readonly string[]): QueryHint | undefined {
  const { fields } = translate(text);
  const withField = (message: string, typed: string, meant: string | undefined): QueryHint => {
    const name = typed.replace(/[$()*+.?[\\\]^{|}]/g, '\\$&');
    const place = new RegExp(String.raw`(?<![\w"'@.])(?:value\.)?${name}(?=(?:\.keyword)?\s*[:=!<>])`);
    const fixed = meant === undefined ? text : text.replace(place, () => escapeName(meant));
    return fixed === text
      ? { text: message }
      : { text: message, fix: { label: `Use ${meant}`, text: fixed, kind: 'q' } };
  };
  const hidden = fields.find((field) => OF_RECORD.test(field) && known.includes(`value.${field}`));
  if (hidden !== undefined)
    return withField(
      `${hidden} belongs to the record. The value has a field of the same name.`,
      hidden,
      `value.${hidden}`,
    );
  const names = known.filter((name) => !name.endsWith('.keyword')).map((name) => name.replace(/^value\./, ''));
  const plain = (field: string): string => field.replace(/\\(.)/g, '$1');
  const typed = fields
    .map((field) => field.replace(/^value\.|\.keyword$/g, ''))
    .find((field) => !/^_|\*/.test(field) && !names.includes(plain(field)));
  if (typed === undefined) return undefined;
  const unknown = plain(typed);
  const letters = (name: string): string => [...name.toLowerCase()].sort().join('');
  const meant =
    names.find((name) => name.toLowerCase().endsWith(`.${unknown.toLowerCase()}`)) ??
    names.find((name) => letters(name) === letters(unknown));
  return withField(`The newest records have no field ${unknown}.`, typed, meant);
}
