import type { Dice } from '../support/random-documents.ts';
import {
  dateText,
  FIRST_MS,
  LONG_IDS,
  NAMES,
  PLAIN_WORDS,
  STATES,
  sentence,
  timeMs,
  word,
  ZONES,
} from './documents.ts';

const TEXTS = ['note', 'note', 'title', 'tags', 'customer.name', 'status', 'items.sku'];
export const KEYWORDS = ['status.keyword', 'tags.keyword', 'customer.name.keyword', 'items.sku.keyword'];
export const NUMBERS = ['qty', 'price', 'items.count'];
const MINIMUMS = [1, 2, 3, -1, '0', '25%', '30%', '50%', '75%', '-25%', '100%', '2<75%', '1<-1 3<50%'];

/** Each option with a chance of `percent`. */
export function some(dice: Dice, options: Readonly<Record<string, unknown>>, percent = 25): Record<string, unknown> {
  return Object.fromEntries(Object.entries(options).filter(() => dice.chance(percent)));
}

const plain = (dice: Dice): string => dice.pick(PLAIN_WORDS);
const whole = (dice: Dice): string => (dice.chance(70) ? dice.pick([...STATES, ...NAMES]) : word(dice));
const number = (dice: Dice): number => (dice.chance(70) ? dice.below(45) - 5 : dice.below(200) / 4);

function mistyped(dice: Dice): string {
  const right = plain(dice);
  const at = dice.below(right.length - 1);
  const [before, a, b, after] = [right.slice(0, at), right[at], right[at + 1], right.slice(at + 2)];
  return dice.pick([
    right,
    before + b + a + after,
    before + b + after,
    `${before}x${a}${b}${after}`,
    `${before}xy${after}`,
  ]);
}

export function dateLimit(dice: Dice): string | number {
  const math = dice.pick(['/d', '/M', '/w', '/h', '/y', '+1M', '-1d/d', '+1d', '-1y+12M', '+12h/d', '+1M/M', '-30m']);
  return dice.pick([
    dateText(dice),
    dateText(dice),
    `${dateText(dice)}||${math}`,
    timeMs(dice),
    dateText(dice).slice(0, 7),
  ]);
}

function limits(dice: Dice, make: () => unknown): object {
  if (dice.chance(15))
    return {
      from: dice.chance(80) ? make() : null,
      to: make(),
      include_lower: dice.chance(50),
      include_upper: dice.chance(50),
    };
  const [low, high] = [{ [dice.pick(['gt', 'gte'])]: make() }, { [dice.pick(['lt', 'lte'])]: make() }];
  return dice.pick([low, high, { ...low, ...high }]);
}

function formatted(dice: Dice): object {
  const [format, write] = dice.pick<readonly [string, (iso: string) => unknown]>([
    ['basic_date', (iso) => iso.slice(0, 10).replaceAll('-', '')],
    ['dd/MM/yyyy', (iso) => iso.slice(0, 10).split('-').reverse().join('/')],
    ['yyyy-MM-dd HH:mm:ss', (iso) => iso.slice(0, 19).replace('T', ' ')],
    ['yyyy-MM||yyyy', (iso) => iso.slice(0, dice.pick([4, 7]))],
    ['date_hour', (iso) => iso.slice(0, 13)],
    ['strict_date_optional_time', (iso) => iso],
    ['epoch_second', (iso) => Math.floor(Date.parse(iso) / 1_000)],
    ['epoch_millis', (iso) => Date.parse(iso)],
  ]);
  // OpenSearch ignores the zone for these formats.
  const zone = /^(?:epoch|basic)/.test(format) ? {} : some(dice, { time_zone: dice.pick(ZONES) });
  return { ...limits(dice, () => write(new Date(timeMs(dice)).toISOString())), format, ...zone };
}

function typedValue(dice: Dice): readonly [field: string, value: unknown] {
  return dice.pick<readonly [string, unknown]>([
    ['qty', dice.below(45) - 5],
    ['qty', `${dice.below(45)}${dice.pick(['', '.0'])}`],
    ['price', number(dice)],
    ['items.count', dice.below(8)],
    ['id', dice.pick(LONG_IDS)],
    ['id', String(dice.pick(LONG_IDS))],
    ['paid', dice.pick([true, false, 'true'])],
    ['placed', dateText(dice)],
    ['placed', timeMs(dice)],
    [dice.pick(KEYWORDS), whole(dice)],
    [dice.pick(KEYWORDS), whole(dice)],
  ]);
}

const escaped = (text: string): string => text.replace(/[^\p{L}\p{N}_.@',]/gu, '\\$&') || 'x';

function lucenePiece(dice: Dice, depth: number): string {
  const [text, numeric] = [dice.pick(TEXTS), dice.pick(NUMBERS)];
  const [field, value] = typedValue(dice);
  const day = (): string => dateText(dice).slice(0, 10);
  const ends = (low: unknown, high: unknown): string =>
    `${dice.pick(['[', '{'])}${low} TO ${high}${dice.pick([']', '}'])}`;
  const compared = (): string => `${dice.pick(['>', '>=', '<', '<='])}${dice.below(40)}`;
  const kinds = [
    () => plain(dice),
    () => plain(dice),
    () => escaped(word(dice)),
    () => `${text}:${escaped(word(dice))}`,
    () => `${text}:${plain(dice)}^${dice.pick([2, 0.5])}`,
    () => `${dice.pick(['', `${text}:`])}"${sentence(dice, 2)}"`,
    () => `${field}:"${value}"`,
    () => `${field}:${escaped(String(value))}`,
    () => `${dice.pick(['', 'note:', 'tags.keyword:'])}${plain(dice).slice(0, 3)}*`,
    () => `${dice.pick(['', 'note:', 'status.keyword:'])}${dice.pick(['Ca*', 'Op*', 'ref?nd', 'c?r?', 'ERR?R'])}`,
    () => `${dice.pick(['note:', 'title:'])}${mistyped(dice)}~${dice.pick(['', 1, 2])}`,
    () => `${numeric}:${ends(dice.pick(['*', number(dice)]), number(dice))}`,
    () => `placed:${ends(day(), dice.pick(['*', day()]))}`,
    () => `placed:${dice.pick(['>', '>=', '<', '<='])}${day()}`,
    () => `${numeric}:${compared()}`,
    () => `${numeric}:(${compared()} ${dice.pick(['AND', 'OR'])} ${compared()})`,
    () => `qty:(${dice.below(40)} OR ${dice.below(40)})`,
    () => dice.pick([`_exists_:${field}`, `${numeric}:*`, '*', '_exists_:customer', 'customer.\\*:anna']),
    () => `${text}:(${plain(dice)} ${dice.pick(['', 'AND ', 'OR ', '-', '+'])}${plain(dice)})`,
    () => `(${lucene(dice, depth + 1)})`,
  ];
  return dice.pick(depth > 1 ? kinds.slice(0, -1) : kinds)();
}

function lucene(dice: Dice, depth = 0): string {
  const piece = (): string => `${dice.chance(20) ? dice.pick(['-', '+', 'NOT ', '!']) : ''}${lucenePiece(dice, depth)}`;
  return [piece(), ...dice.list(2, () => `${dice.pick(['', '', 'AND ', 'OR ', '&& ', '|| '])}${piece()}`)].join(' ');
}

function simple(dice: Dice, depth = 0): string {
  const piece = (): string =>
    (dice.chance(15) ? '-' : '') +
    dice.pick([
      () => plain(dice),
      () => plain(dice),
      () => word(dice),
      () => `"${sentence(dice, 2)}"`,
      () => `${plain(dice).slice(0, 3)}*`,
      () => (depth > 1 ? dice.pick([')', '"', '(']) : `(${simple(dice, depth + 1)})`),
    ])();
  return [piece(), ...dice.list(3, () => `${dice.pick(['', '', '+ ', '| ', '+'])}${piece()}`)].join(' ');
}

/** A query of any kind that is supported. */
export function randomQuery(dice: Dice, depth = 0): object {
  const [text, keyword] = [dice.pick(TEXTS), dice.pick(KEYWORDS)];
  const [field, value] = typedValue(dice);
  const inner = (): object => randomQuery(dice, depth + 1);
  const several = (): object[] => [inner(), ...dice.list(2, inner)];
  const shared = some(dice, { boost: dice.pick([2, 0.5]), _name: `q${dice.below(1_000_000)}` }, 8);
  const minimum = { minimum_should_match: dice.pick(MINIMUMS) };
  const words = some(dice, dice.pick([{ operator: 'and' }, minimum]), 50);
  const fields = dice.pick([['note'], ['title^3', 'note'], ['tags', 'status.keyword', 'title'], ['customer.*'], ['*']]);
  const typed = {
    ...some(dice, { default_operator: 'and', fields, analyze_wildcard: true }, 40),
    ...some(dice, minimum, 10),
  };
  const casing = some(dice, { case_insensitive: true });
  const zero = some(dice, { zero_terms_query: 'all' }, 10);
  const kinds: readonly (() => object)[] = [
    () => ({ match: { [text]: sentence(dice, 3) } }),
    () => ({ match: { [text]: { query: sentence(dice, 5), ...words, ...zero, ...shared } } }),
    () => ({ [dice.pick(['match', 'match_phrase', 'term'])]: { [field]: value } }),
    () => ({ match_phrase: { [text]: { query: sentence(dice, 2), ...zero, ...shared } } }),
    () => ({ match_phrase_prefix: { [text]: `${dice.pick(['', `${plain(dice)} `])}${plain(dice).slice(0, 3)}` } }),
    () => ({ match_bool_prefix: { [text]: { query: `${sentence(dice, 2)} ${plain(dice).slice(0, 2)}`, ...words } } }),
    () => ({
      match: {
        [text]: {
          query: mistyped(dice),
          fuzziness: dice.pick(['AUTO', 1, 2, 'AUTO:4,7']),
          ...some(dice, { prefix_length: 2 }),
        },
      },
    }),
    () => ({ fuzzy: { [text]: { value: mistyped(dice), ...some(dice, { fuzziness: 1, prefix_length: 1 }) } } }),
    () => {
      const type = dice.pick(['best_fields', 'most_fields', 'cross_fields', 'phrase']);
      return {
        multi_match: {
          query: sentence(dice, 3),
          type,
          fields,
          ...words,
          ...some(dice, { tie_breaker: 0.25 }),
          ...shared,
        },
      };
    },
    () => ({
      multi_match: {
        query: `${plain(dice)} re`,
        type: dice.pick(['phrase_prefix', 'bool_prefix']),
        fields: ['note', 'title^2'],
      },
    }),
    () => ({ term: { [text]: { value: plain(dice), ...shared } } }),
    () => ({ term: { [keyword]: { value: dice.pick([...STATES.slice(0, 7), 'ANNA', 'card']), ...casing } } }),
    () => ({
      terms: { [field]: [value, ...(field.endsWith('keyword') ? dice.list(3, () => whole(dice)) : [])], ...shared },
    }),
    () => ({ terms: { [text]: dice.list(3, () => plain(dice)) } }),
    () => ({ prefix: { [text]: plain(dice).slice(0, 1 + dice.below(3)) } }),
    () => ({
      prefix: {
        [keyword]: { value: dice.pick(['An', 'cart-', 'o', 'O', 'in t', '10.0', 'index.', '4', '/']), ...casing },
      },
    }),
    () => ({
      wildcard: { [keyword]: { value: dice.pick(['*api*', 'A*h', '?pen', '*-*', '*', 'o*', '? Smith']), ...casing } },
    }),
    () => ({ wildcard: { [text]: dice.pick(['re?und*', 'c?r?', '*fus*', '*ipp??']) } }),
    () => ({
      range: { [dice.pick(NUMBERS)]: limits(dice, () => dice.pick<unknown>([number(dice), `${number(dice)}`])) },
    }),
    () => ({ range: { id: limits(dice, () => dice.pick(LONG_IDS)) } }),
    () => ({ range: { [keyword]: limits(dice, () => whole(dice) || 'a') } }),
    () => ({ range: { [dice.pick(['placed', 'placed', '@timestamp'])]: limits(dice, () => dateLimit(dice)) } }),
    () => ({
      range: {
        placed: {
          ...limits(dice, () => `${dateText(dice)}${dice.pick(['', '||/d', '||+1d', '||-1M/w'])}`),
          time_zone: dice.pick(ZONES),
        },
      },
    }),
    () => ({ range: { placed: formatted(dice) } }),
    () => ({
      range: {
        timestamp: limits(dice, () =>
          new Date(FIRST_MS + dice.below(100) * 3_600_000).toISOString().slice(0, dice.pick([10, 13, 24])),
        ),
      },
    }),
    () => ({ exists: { field: dice.pick(['customer.city', field, 'customer', 'items', 'nothing', '_id']) } }),
    () =>
      dice.pick([
        { match_all: shared },
        { match_none: {} },
        { ids: { values: dice.list(4, () => `reference-0-${dice.below(120)}`) } },
      ]),
    () => ({ query_string: { query: lucene(dice), ...typed } }),
    () => ({
      query_string: {
        query: lucene(dice),
        ...typed,
        ...some(dice, { time_zone: dice.pick(ZONES), tie_breaker: 0.5 }, 10),
      },
    }),
    () => ({ query_string: { query: lucene(dice) } }),
    () => ({ query_string: { query: dice.pick(['>=10', '<3 OR 42', '[5 TO 9]']), default_field: dice.pick(NUMBERS) } }),
    () => ({ simple_query_string: { query: simple(dice), ...typed } }),
    () => ({ simple_query_string: { query: simple(dice), ...typed } }),
    () => ({ constant_score: { filter: inner(), ...shared } }),
    () => ({ dis_max: { queries: several(), ...some(dice, { tie_breaker: 0.5 }) } }),
    () => ({ bool: { should: several(), ...some(dice, minimum, 50), ...shared } }),
    () => ({ bool: { must_not: inner(), ...some(dice, { adjust_pure_negative: dice.chance(70) }) } }),
    () => ({
      bool: some(dice, { must: inner(), filter: inner(), should: several(), must_not: [inner()], ...minimum }, 45),
    }),
    () => ({ bool: some(dice, { must: inner(), filter: inner(), should: several(), must_not: [inner()] }, 45) }),
  ];
  return dice.pick(depth > 1 ? kinds.slice(0, -6) : kinds)();
}
