import { namePattern, parseIsoTime } from '../../../base/index.ts';
import { askedValueWord, DATE_MARK, dateOf, type Leaf, nanosOf, VALUE_MARK, valueWord } from '../../values/index.ts';
import { type AddressRange, addressesIn, parseAddress, parseNetwork, wrongNetwork } from '../document/addresses.ts';
import type { Place } from '../document/document.ts';
import { idOf, placeOf } from '../document/document.ts';
import { type Field, forOrder, GIVEN_ID, inUnitOf } from '../document/field.ts';
import { isWholeKey, longKeyTest } from '../document/long-keys.ts';
import { SearchError } from '../request/search-error.ts';
import { weightOf } from '../score/bm25.ts';
import { termScore } from '../score/term-score.ts';
import { NO_ROWS } from '../table/rows.ts';
import { noDate } from '../time/date-style.ts';
import { type Clause, leafClause, NOTHING, plainClause } from './clause.ts';
import { bestOf } from './combine.ts';
import { datesFor, type QueryContext } from './context.ts';
import {
  ALL,
  and,
  type Bounds,
  maybe,
  or,
  type Prefilter,
  UNKNOWN,
  wholePrefilter,
  wordsPrefilter,
} from './prefilter.ts';

/**
 * Text that is compared with dates. Shorter numbers would be times before 1973, and including them would slow down
 * every lookup of a number.
 */
const MAY_BE_DATE = /^(?:\d{4}[-/]\d\d|\d{12,13}$|now[+-]\d+[yMwdhHms](?:\/[yMwdhHms])?$|now\/[yMwdhHms]$)/;

/** The first and the last millisecond of a date, which without a time is a whole day, and any finer digits. */
type Span = readonly [fromMs: number, toMs: number, nanos?: number];

/** `isInstant`: a time of day does not stand for its whole second or minute. */
function spanOf(text: string, { dates }: QueryContext, isInstant = false): Span | undefined {
  const fromMs = dates.read(text);
  if (fromMs === undefined) return undefined;
  const time = parseIsoTime(text);
  return time !== undefined && (isInstant || time.fractionDigits > 3)
    ? [fromMs, fromMs, time.nanos]
    : [fromMs, dates.read(text, true)!];
}

/** `leaf` has the digits that are finer than milliseconds. */
function spanTest(spans: readonly Span[]): (ms: number | undefined, leaf?: Leaf) => boolean {
  const moments = Map.groupBy(
    spans.filter(([from, to]) => from === to),
    ([from]) => from,
  );
  const longer = spans.filter(([from, to]) => from !== to);
  return (ms, leaf) =>
    ms !== undefined &&
    (moments.get(ms)?.some(([, , nanos]) => nanos === undefined || nanos === nanosOf(leaf)) === true ||
      longer.some(([from, to]) => ms >= from && ms <= to));
}

/**
 * Matches numbers, booleans and dates that equal one of the texts, and the addresses of networks. {@link NOTHING} if no
 * text is such a value.
 */
export function typedClause(field: Field, texts: readonly string[], context: QueryContext): Clause {
  const networks = comparesMeaning(field, context) ? texts.flatMap((text) => networksOf(text, context)) : [];
  const isLongKey = isWholeKey(field) ? longKeyTest(texts) : undefined;
  const clauses = [
    equalClause(field, texts, context),
    networks.length === 0 ? NOTHING : addressClause(field, networks),
    isLongKey === undefined ? NOTHING : leafClause(field, { matches: isLongKey }, UNKNOWN),
  ];
  return bestOf(clauses.filter((clause) => clause !== NOTHING));
}

function networksOf(text: string, { fields }: QueryContext): AddressRange[] {
  const network = parseNetwork(text);
  if (network !== undefined) return [network];
  const wrong = wrongNetwork(text);
  if (wrong?.mayHavePort === false) throw new SearchError(wrong.reason, 'query_shard_exception');
  if (wrong !== undefined) fields.compared.doubts.add(`${wrong.reason}. It is searched as text.`);
  return [];
}

/** `.keyword` compares text as it is written. But `==` in the console's syntax, which becomes one, compares values. */
function comparesMeaning({ isKeyword, isSingle }: Field, { isConsole }: QueryContext): boolean {
  return !isKeyword || (isConsole === true && !isSingle);
}

/** Matches texts that have an address within one of the ranges. */
export function addressClause(field: Field, ranges: readonly AddressRange[]): Clause {
  const isWithin = (address: bigint): boolean => ranges.some(([first, last]) => address >= first && address <= last);
  const addressesOf = (text: string) => (field.isKeyword ? [parseAddress(text) ?? -1n] : addressesIn(text));
  return leafClause(
    field,
    { matches: (leaf) => typeof leaf === 'string' && addressesOf(leaf).some(isWithin) },
    UNKNOWN,
  );
}

function equalClause(field: Field, texts: readonly string[], context: QueryContext): Clause {
  // No number of JSON is written with zeros before it, so the keyword 007 is not 7.
  const numbers = comparesMeaning(field, context) ? texts : texts.filter((text) => !/^-?0\d/.test(text));
  const words = new Set(numbers.flatMap((text) => askedValueWord(text) ?? []));
  const dates = texts.filter((text) =>
    field.isKeyword ? comparesMeaning(field, context) && parseIsoTime(text) !== undefined : MAY_BE_DATE.test(text),
  );
  const spans = dates.map((text) => spanOf(text, context, field.isKeyword)).filter((span) => span !== undefined);
  if (words.size + spans.length === 0) return NOTHING;
  const isInSpan = spanTest(spans);
  const isMatch = (leaf: Leaf): boolean => {
    if (typeof leaf === 'string') return spans.length > 0 && isInSpan(dateOf(leaf), leaf);
    return !(leaf instanceof Uint8Array) && words.has(valueWord(leaf));
  };
  const prefilter = or([
    ...[...words].map((word) => wordsPrefilter(field.name, [word])),
    ...spans.map((span) => datePrefilter(field, span)),
  ]);
  const mark = { field, isMarked: (word: string) => words.has(word) };
  const clause = leafClause(field, { matches: isMatch }, prefilter, [mark]);
  const { scoring } = context;
  const [word = ''] = words;
  if (scoring === undefined || texts.length > 1 || !/^(?:true|false)$/.test(texts[0]!)) return clause;
  scoring.wanted.words(field, [word]);
  const score = termScore(field, scoring, {
    inValues: (values) => (values.flat().includes(word) ? [[word, 1]] : []),
    inVector: () => [],
    truth: texts[0] === 'true',
    weightOf: (_, statistics) => weightOf(word, statistics, scoring),
  });
  return { ...clause, score };
}

function datePrefilter({ name }: Field, [fromMs, toMs]: Span): Prefilter {
  return maybe({ kind: 'words', field: name, words: [DATE_MARK], isPrefix: true, span: [fromMs, toMs] });
}

/** Values that are one of the texts as a whole. */
export function wholeClause(
  field: Field,
  texts: readonly string[],
  context: QueryContext,
  ignoresCase = false,
): Clause {
  if (texts.length === 0) return NOTHING;
  if (field.name === '_id') return idsClause(texts, context);
  if (!field.isContent || field.isTime) return placeClause(field, texts, context);
  const fold = (text: string): string => (ignoresCase ? text.toLowerCase() : text);
  const wanted = new Set(texts.map(fold));
  const isWhole = (text: string): boolean => wanted.has(fold(text));
  const prefilters = texts.map((text) => {
    const ms = dateOf(text.toUpperCase());
    return ms === undefined ? wholePrefilter(field.name, context.analyzer.words(text)) : datePrefilter(field, [ms, ms]);
  });
  const asText = leafClause(
    field,
    { matches: (leaf) => typeof leaf === 'string' && isWhole(leaf) },
    maybe(or(prefilters)),
    [{ field, isMarked: () => false, isWhole }],
  );
  const asTyped = texts.every((text) => /^\d{4}-\d\d-\d\d/.test(text)) ? forOrder(field) : field;
  const typed = field.isSingle && field.isKeyword ? NOTHING : typedClause(asTyped, texts, context);
  return typed === NOTHING ? asText : bestOf([asText, typed]);
}

/** Without spreading, which overflows the stack for long lists. */
function extremesOf(numbers: Iterable<number>): { readonly min: number; readonly max: number } {
  let min = Number.POSITIVE_INFINITY;
  let max = Number.NEGATIVE_INFINITY;
  for (const number of numbers) {
    min = Math.min(min, number);
    max = Math.max(max, number);
  }
  return { min, max };
}

function placeClause(field: Field, texts: readonly string[], context: QueryContext): Clause {
  const { place } = field;
  if (place === 'topic') {
    const names = new Set(texts);
    const patterns = texts.filter((text) => text.includes('*')).map((text) => namePattern(text, false));
    const matches = ({ topic }: Pick<Place, 'topic'>): boolean =>
      names.has(topic) || patterns.some((has) => has(topic));
    const select: Clause['select'] = (table, rows) => (matches(table.source) ? rows : NO_ROWS);
    return { ...plainClause(matches, { kind: 'place', field: place, matches }, 1), select };
  }
  const spans = texts.flatMap((text): Span[] => {
    if (!field.isTime) {
      const number = Number(askedValueWord(text)?.slice(VALUE_MARK.length));
      return Number.isInteger(number) ? [[number, number]] : [];
    }
    const span = spanOf(inUnitOf(field, text, context.dates.hasFormat), {
      ...context,
      dates: datesFor(field, context),
    });
    if (span === undefined) throw noDate(text, context.dates);
    return [span];
  });
  if (spans.length === 0) return NOTHING;
  const isInSpan = spanTest(spans);
  const test = { matches: (leaf: Leaf) => isInSpan(dateOf(leaf) ?? Number(leaf), leaf) };
  if (place === undefined) return leafClause(field, test, UNKNOWN);
  const matches = (at: Place): boolean => isInSpan(at[place]);
  const bounds: Bounds = { field: place, ...extremesOf(spans.flatMap((span) => [span[0], span[1]])) };
  return leafClause(field, test, { kind: 'place', field: place, matches, bounds });
}

/** A document is found by the id that it was given, and by its place. */
export function idsClause(ids: readonly string[], context: QueryContext): Clause {
  if (!context.fields.hasIds) return placesClause(ids);
  const given = { ...wholeClause(context.fields.need(GIVEN_ID), ids, context), marks: [] };
  const places = placesClause(ids);
  return places === NOTHING ? given : bestOf([given, places]);
}

export function placesClause(ids: readonly string[]): Clause {
  const wanted = new Set(ids);
  const places = ids.map(placeOf).filter((place) => place !== undefined);
  if (places.length === 0) return NOTHING;
  const matches = (place: Place): boolean => wanted.has(idOf(place));
  const offsets = places.map(({ offset }) => offset);
  const bounds = { field: 'offset', ...extremesOf(offsets) } as const;
  const topics = new Set(places.map(({ topic }) => topic));
  const prefilter = and([
    { kind: 'place', field: 'topic', matches: ({ topic }) => topics.has(topic) },
    { kind: 'place', field: 'id', matches, bounds },
  ]);
  const select: Clause['select'] = (table, rows) => {
    const { topic, partition } = table.source;
    const own = places.filter(
      (place) => place.topic === topic && place.partition === partition && wanted.has(idOf(place)),
    );
    return table.rowsAmong(
      rows,
      own.map(({ offset }) => offset).sort((a, b) => a - b),
    );
  };
  return { ...plainClause(matches, prefilter, 1), select };
}

export function existsClause(field: Field): Clause {
  return leafClause(field, { matches: () => true, isAlwaysTrue: true }, field.place === undefined ? UNKNOWN : ALL);
}
