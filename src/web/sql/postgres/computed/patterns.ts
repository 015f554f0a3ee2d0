// PostgreSQL's regular expressions, in a syntax that RE2 and JavaScript share.
import { LRUCache } from 'lru-cache';
import { RE2JS } from 're2js';
import { stateError } from '../../sql-error.ts';
import { unsupported } from './failures.ts';

const SPACE = '\t-\r \u0085\u1680\u2000-\u2006\u2008-\u200a\u2028\u2029\u205f\u3000';
const ALPHA = String.raw`\p{L}\p{Nl}\p{Mc}`;
const WORD = String.raw`${ALPHA}\p{Nd}_`;
const CLASSES: Readonly<Record<string, string>> = {
  alpha: ALPHA,
  alnum: String.raw`${ALPHA}\p{Nd}`,
  word: WORD,
  digit: '0-9',
  xdigit: '0-9A-Fa-f',
  upper: String.raw`\p{Lu}`,
  lower: String.raw`\p{Ll}`,
  space: SPACE,
  blank: String.raw`\t `,
  punct: String.raw`\p{P}\p{S}`,
  cntrl: String.raw`\p{Cc}`,
  ascii: String.raw`\x00-\x7f`,
};
const SHORT: Readonly<Record<string, string>> = { d: '0-9', s: SPACE, w: WORD };
const CHARACTERS: Readonly<Record<string, string>> = {
  a: '\x07',
  b: '\b',
  B: '\\',
  e: '\x1b',
  f: '\f',
  n: '\n',
  r: '\r',
  t: '\t',
  v: '\v',
};
const [WORD_START, WORD_END] = [`(?<![${WORD}])(?=[${WORD}])`, `(?<=[${WORD}])(?![${WORD}])`];
const PLACES: Readonly<Record<string, string>> = {
  A: '^',
  Z: '$',
  m: WORD_START,
  M: WORD_END,
  y: `(?:${WORD_START}|${WORD_END})`,
  Y: `(?!${WORD_START}|${WORD_END})`,
};
const ESCAPE = String.raw`\\(?:u[\da-fA-F]{4}|x[\da-fA-F]+|.)`;
const PART = new RegExp(
  String.raw`(?<escape>${ESCAPE})|\[(?<not>\^?)(?<set>\]?(?:\[:\w+:\]|\\.|[^\]])*)\]|(?<group>\((?:\?(?::|<?[=!]))?)|(?<count>[*+?]|\{\d+(?:,\d*)?\})(?<lazy>\??)|.`,
  'gsu',
);
const SET_PART = new RegExp(String.raw`\[:(\w+):\]|\[[.=]|${ESCAPE}|.`, 'gsu');

export interface Pattern {
  readonly source: string;
  readonly ignoresCase: boolean;
  /** RE2 lacks lookarounds and back references. */
  readonly fitsRe2: boolean;
  /** The first match that backtracking finds may not be the longest one. */
  readonly hasChoices: boolean;
  /** PostgreSQL wants the shortest match, although some of its parts are greedy. */
  readonly isMixed: boolean;
}

function plain(character: string): string {
  return /[!-/:-@[-^`{-~]/.test(character) ? `\\x${character.charCodeAt(0).toString(16)}` : character;
}

function escaped(text: string): string {
  if (text.length > 2 && /^\\[ux]/.test(text)) return plain(String.fromCodePoint(Number.parseInt(text.slice(2), 16)));
  const character = CHARACTERS[text.slice(1)] ?? text.slice(1);
  if (/[\da-z]/i.test(character)) throw unsupported(`${text} in a regular expression`);
  return plain(character);
}

function setOf(text: string): string {
  return text.replaceAll(SET_PART, (part, name: string | undefined, at: number) => {
    if (part.length > 1 && part.startsWith('[')) {
      if (!Object.hasOwn(CLASSES, name ?? '')) throw unsupported(`${part} in a regular expression`);
      return CLASSES[name!]!;
    }
    if (part.startsWith('\\')) return SHORT[part.slice(1)] ?? escaped(part);
    return part === '-' && at > 0 && at < text.length - 1 ? part : plain(part);
  });
}

/** Throws SqlError. */
export function readPattern(given: string, givenFlags: string): Pattern {
  const [prefix = '', embedded = ''] = /^\(\?([a-z]+)\)/.exec(given) ?? [];
  const flags = givenFlags + embedded;
  const [unknown] = /[^cgimns]/.exec(flags) ?? [];
  if (unknown !== undefined) throw unsupported(`the flag ${unknown} of a regular expression`);
  const hasLines = /[mn][^s]*$/.test(flags);
  const others = (set: string): string => `[^${set}${hasLines ? '\\n' : ''}]`;
  const laziness: boolean[] = [];
  let [source, hasChoices] = ['', false];
  for (const { 0: part, groups } of given.slice(prefix.length).matchAll(PART)) {
    const { escape: sign, not, set, group, count, lazy } = groups!;
    const short = sign && SHORT[part[1]!.toLowerCase()];
    hasChoices ||= part === '|' || (count !== undefined && source.endsWith(')'));
    if (count !== undefined && !/^\{\d+\}$/.test(count)) laziness.push(lazy === '?');
    if (set !== undefined) source += not === '' ? `[${setOf(set)}]` : others(setOf(set));
    else if (short) source += /[a-z]/.test(part) ? `[${short}]` : `[^${short}]`;
    else if (sign !== undefined) source += /^\\[1-9]$/.test(part) ? part : (PLACES[part[1]!] ?? escaped(part));
    else if (part === '.') source += hasLines ? '[^\\n]' : '[\\s\\S]';
    else if (part === '^' || part === '$') source += !hasLines ? part : part === '^' ? '(?<![^\\n])' : '(?![^\\n])';
    else if (part === '[') throw stateError('2201B', 'invalid regular expression: brackets [] not balanced');
    else source += (group ?? count) !== undefined || '|)'.includes(part) ? part : plain(part);
  }
  const isShortest = laziness[0] === true;
  return {
    source,
    ignoresCase: /i[^c]*$/.test(flags),
    fitsRe2: !/\(\?<?[=!]|\\[1-9]/.test(source),
    hasChoices: !isShortest && (hasChoices || laziness.includes(true)),
    isMixed: isShortest && (hasChoices || laziness.includes(false)) && !/^[^|]*\$$/.test(source),
  };
}

export interface Match {
  readonly start: number;
  readonly end: number;
  /** The whole match, and its groups. */
  readonly groups: readonly (string | null)[];
}

type Finder = (text: string, from: number) => Match | undefined;

const finders = new LRUCache<string, Finder>({ max: 100 });

/** `isTest`: any match will do. Otherwise it is the longest of those that begin first, as in PostgreSQL. */
export function finderOf(given: string, flags: string, isTest = false): Finder {
  const key = `${Number(isTest)}${flags}/${given}`;
  if (!finders.has(key)) finders.set(key, compile(readPattern(given, flags), isTest));
  return finders.get(key)!;
}

function compile({ source, ignoresCase, fitsRe2, hasChoices, isMixed }: Pattern, isTest: boolean): Finder {
  if (!isTest && (isMixed || (hasChoices && !fitsRe2)))
    throw unsupported(
      `taking text with a regular expression that has ${isMixed ? 'greedy parts after a lazy one' : 'both choices and lookarounds'}`,
    );
  if (isTest || !hasChoices) {
    const pattern = new RegExp(source, ignoresCase ? 'giu' : 'gu');
    return (text, from) => {
      pattern.lastIndex = from;
      const match = pattern.exec(text);
      return match === null
        ? undefined
        : { start: match.index, end: pattern.lastIndex, groups: match.map((each) => each ?? null) };
    };
  }
  const pattern = RE2JS.compile(source, RE2JS.LONGEST_MATCH | (ignoresCase ? RE2JS.CASE_INSENSITIVE : 0));
  return (text, from) => {
    const matcher = pattern.matcher(text);
    if (!matcher.find(from)) return undefined;
    const groups = Array.from({ length: pattern.groupCount() + 1 }, (_, at) => matcher.group(at));
    return { start: matcher.start(), end: matcher.end(), groups };
  };
}

/** The first match, or with the flag `g` all of them. */
export function matchesIn(text: string, pattern: string, flags: string): Match[] {
  const find = finderOf(pattern, flags);
  const matches: Match[] = [];
  for (let match = find(text, 0); match !== undefined;) {
    matches.push(match);
    const from =
      match.end > match.start ? match.end : match.end + ((text.codePointAt(match.end) ?? 0) > 0xffff ? 2 : 1);
    match = flags.includes('g') && from <= text.length ? find(text, from) : undefined;
  }
  return matches;
}

export function replaceMatches(text: string, pattern: string, replacement: string, flags: string): string {
  let [result, copied] = ['', 0];
  for (const { start, end, groups } of matchesIn(text, pattern, flags)) {
    const filled = replacement.replaceAll(/\\([1-9&\\])/g, (_, name: string) =>
      name === '\\' ? name : (groups[name === '&' ? 0 : Number(name)] ?? ''),
    );
    result += text.slice(copied, start) + filled;
    copied = end;
  }
  return result + text.slice(copied);
}

/** An empty match does not split at the ends of the text, or right after another match. */
export function splitAtMatches(text: string, pattern: string, flags: string): string[] {
  const parts: string[] = [];
  let copied = 0;
  for (const { start, end } of matchesIn(text, pattern, `${flags}g`)) {
    if (start >= text.length || end <= copied) continue;
    parts.push(text.slice(copied, start));
    copied = end;
  }
  return [...parts, text.slice(copied)];
}
