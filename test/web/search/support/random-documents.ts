import { toJson } from '../../../../src/decoding/index.ts';
import type { RecordInput } from '../../../../src/protocol/index.ts';

/** The same numbers for the same seed (xorshift). */
export class Dice {
  #state: number;

  constructor(seed: number) {
    this.#state = (Math.imul(seed, 0x9e3779b1) ^ 0x5bd1e995) | 1;
  }

  below(limit: number): number {
    this.#state ^= this.#state << 13;
    this.#state ^= this.#state >>> 17;
    this.#state ^= this.#state << 5;
    return (this.#state >>> 0) % limit;
  }

  pick<Item>(items: readonly Item[]): Item {
    return items[this.below(items.length)]!;
  }

  chance(percent: number): boolean {
    return this.below(100) < percent;
  }

  list<Item>(max: number, make: () => Item): Item[] {
    return Array.from({ length: this.below(max + 1) }, make);
  }
}

/** Few, so that queries find something; among them what is written in several ways, or hard to split. */
export const WORDS = [
  'anna',
  'Anna',
  'ANNA',
  'smith',
  'Käse',
  'KÄSE',
  'ka\u0308se',
  'straße',
  'ΟΔΟΣ',
  'οδος',
  '東京都',
  'İstanbul',
  '\u212aelvin',
  'kelvin',
  'order-42',
  'v1.2.3',
  '10.0.0.1',
  '3.14',
  '-5',
  '1e3',
  'foo_bar',
  'a.b',
  'it\u2019s',
  '😀',
  '"quoted"',
  'back\\slash',
  'new\nline',
  'x'.repeat(300),
  '2026-03-01',
  '2026-03-02T10:00:00Z',
  'true',
  '',
];
const NUMBERS = [0, 1, -5, 42, 3.14, 1000, 1e21, 1e-7, 9007199254740993n, -0.5, 500];
export const FIELDS = ['status', 'customer.name', 'tags', 'amount', 'a', 'a.b', 'deep.er.x', 'keyword', 'key'];

function text(dice: Dice): string {
  return dice.list(4, () => dice.pick(WORDS)).join(dice.pick([' ', ' ', ', ', '/']));
}

function leaf(dice: Dice): unknown {
  const kind = dice.below(10);
  if (kind < 5) return text(dice);
  if (kind < 8) return dice.pick(NUMBERS);
  return dice.pick([true, false, null]);
}

function value(dice: Dice, depth = 0): unknown {
  if (depth > 2 || dice.chance(55)) return leaf(dice);
  if (dice.chance(35)) return dice.list(3, () => value(dice, depth + 1));
  return object(dice, depth + 1);
}

function object(dice: Dice, depth: number): object {
  const names = dice.chance(10)
    ? [`field${dice.below(80)}`]
    : ['status', 'customer', 'name', 'tags', 'amount', 'a', 'b', 'a.b', 'deep', 'er', 'x'];
  return Object.fromEntries(dice.list(5, () => [dice.pick(names), value(dice, depth)] as const));
}

function bytes(dice: Dice): Buffer | null {
  const kind = dice.below(20);
  if (kind === 0) return null;
  if (kind === 1) return Buffer.alloc(0);
  if (kind === 2) return Buffer.from(dice.list(20, () => dice.below(256)));
  if (kind < 6) return Buffer.from(text(dice));
  const json = toJson(object(dice, 0), dice.chance(20) ? 2 : 0);
  if (dice.chance(15)) return Buffer.from(escaped(json));
  return Buffer.from(dice.chance(10) ? json.replace(/\b1000\b/g, '1e3').replace(/\b42\b/g, '42.0') : json);
}

/** As serializers write that send only ASCII, or more escapes than they need. */
function escaped(json: string): string {
  return json.replace(
    /[^\0-\x7f]|(?<=")a/g,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}

export function randomRecord(dice: Dice, timestamp: number): RecordInput {
  return {
    key: dice.chance(50) ? null : Buffer.from(dice.pick(['order-42', 'anna', '7', '{"id":42}'])),
    value: bytes(dice),
    timestamp,
    headers: dice.list(2, () => ({
      key: dice.pick(['source', 'trace', '__proto__']),
      value: dice.chance(10) ? null : Buffer.from(text(dice)),
    })),
  };
}
