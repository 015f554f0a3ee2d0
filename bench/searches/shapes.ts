// Three shapes of generated data. Each record follows from its number.
import { hash, logLine, skewed, timeOf } from '../queries/container-logs.ts';

/** Records with a `time`, and the fields and words that the searches ask for. */
export interface Shape {
  readonly record: (number: number) => string;
  readonly text: string;
  /** Another field with text, which has `keyword` in some records. */
  readonly label: string;
  readonly keyword: string;
  /** A field with many different strings. */
  readonly id: string;
  readonly number: string;
  /** A frequent word, a less frequent one and a rare one. */
  readonly words: readonly [string, string, string];
  /** Three words that follow each other. */
  readonly phrase: readonly [string, string, string];
}

const SYLLABLES = 'ba co di fu ga he ki lo mu na pe ri so tu va wi xo yu za an el ist or um'.split(' ');
const STATES = ['paid', 'paid', 'shipped', 'shipped', 'shipped', 'open', 'returned', 'cancelled'];
const NOTES = [
  'leave at the door',
  'call before delivery',
  'gift wrapping please',
  'call the neighbour before noon',
  'fragile',
];

/** Frequent words are short. */
function wordOf(rank: number): string {
  let word = '';
  for (let left = rank + SYLLABLES.length; left > 0; left = Math.floor(left / SYLLABLES.length))
    word += SYLLABLES[left % SYLLABLES.length];
  return word;
}

const wordsOf = (number: number, salt: number, count: number): string =>
  Array.from({ length: count }, (_, at) => wordOf(skewed(number, salt + at, 200_000))).join(' ');

function order(number: number): string {
  const items = Array.from({ length: 1 + (hash(number, 1) % 4) }, (_, at) => ({
    name: `${wordOf(600 + skewed(number, 10 + at, 3_000))} ${['lamp', 'chair', 'cable', 'kettle'][hash(number, 20 + at) % 4]}`,
    quantity: 1 + (hash(number, 30 + at) % 3),
  }));
  return JSON.stringify({
    time: timeOf(number),
    status: number % 17 === 0 ? undefined : STATES[hash(number, 2) % STATES.length],
    customer: { id: `c${skewed(number, 3, 40_000)}`, city: wordOf(skewed(number, 4, 500)) },
    cents: skewed(number, 5, 200_000),
    items,
    notes:
      hash(number, 6) % 3 === 0 ? [NOTES[hash(number, 7) % 5], `${NOTES[hash(number, 8) % 5]} ${items[0]!.name}`] : [],
  });
}

function article(number: number): string {
  return JSON.stringify({
    time: timeOf(number),
    section: wordOf(skewed(number, 1, 40)),
    author: `a${skewed(number, 2, 20_000)}`,
    views: skewed(number, 3, 100_000),
    body: wordsOf(number, 10, 10 + skewed(number, 4, 300)),
  });
}

export const SHAPES: Readonly<Record<string, Shape>> = {
  logs: {
    record: logLine,
    ...{ text: 'message', label: 'level', keyword: 'WARN', id: 'client', number: 'bytes' },
    words: ['finished', 'connection', 'deadlock'],
    phrase: ['pool', 'is', 'exhausted'],
  },
  orders: {
    record: order,
    ...{ text: 'notes', label: 'status', keyword: 'returned', id: 'customer.id', number: 'cents' },
    words: ['before', 'delivery', 'kettle'],
    phrase: ['call', 'before', 'delivery'],
  },
  articles: {
    record: article,
    ...{ text: 'body', label: 'section', keyword: wordOf(3), id: 'author', number: 'views' },
    words: [wordOf(2), wordOf(700), wordOf(20_000)],
    phrase: [wordOf(1), wordOf(2), wordOf(1)],
  },
};
