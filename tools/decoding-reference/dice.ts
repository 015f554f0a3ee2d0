import { SeededRandom } from '../../sim/world/random.ts';
import { Decimal } from '../../src/decoding/index.ts';

const TEXTS = [
  '',
  'a',
  'paid',
  'München',
  '日本',
  '😀',
  'a"b\\c',
  'line\nend',
  '\0',
  '123',
  'NaN',
  'null',
  'AQI=',
  '2026-01-31',
];
const DOUBLES = [0, 1, -1.5, 0.1, 19.99, 1e21, 1e-7, 3.25e38, 'NaN', 'Infinity', '-Infinity'];
/** Typical invalid values. */
const MISTAKES: readonly unknown[] = [
  ...[
    null,
    true,
    'N/A',
    '',
    ' 1',
    '1,5',
    1.5,
    -1,
    2 ** 31,
    2 ** 32,
    2n ** 63n,
    2n ** 64n,
    1e39,
    [],
    {},
    [null],
    { zz: 1 },
  ],
  ...[
    '2026-02-30',
    '2026-02-30T00:00:00Z',
    '2026-01-31T24:30:00Z',
    '2026-01-31T12:00:00+02:00',
    '25:00:00',
    '12:00:00Z',
    '1.5x',
  ],
  new Decimal('12345678901234567890123456789012345678901.5'),
  new Decimal('0.123456789012345678901'),
];

/** Seeded choices, and the values that all formats have. */
export class Dice {
  readonly #random: SeededRandom;

  constructor(seed: number) {
    this.#random = new SeededRandom(seed);
  }

  below(bound: number): number {
    return Math.floor(this.#random.next() * bound);
  }

  chance(share: number): boolean {
    return this.#random.next() < share;
  }

  pick<Item>(items: readonly Item[]): Item {
    return items[this.below(items.length)]!;
  }

  /** From `min` to `max` items. */
  list<Item>(min: number, max: number, make: (index: number) => Item): Item[] {
    return Array.from({ length: min + this.below(max - min + 1) }, (_, index) => make(index));
  }

  text(): string {
    return this.pick(TEXTS);
  }

  bytes(length = this.below(5)): Buffer {
    return Buffer.from(this.list(length, length, () => this.pick([0, 1, 0x41, 0x80, 0xfb, 0xff])));
  }

  /** Mostly beside a power of two, where encodings change. */
  integer(bits: number, isUnsigned = false): bigint {
    const value = this.chance(0.4) ? BigInt(this.below(4)) : 2n ** BigInt(this.below(bits + 1)) - BigInt(this.below(3));
    return isUnsigned ? BigInt.asUintN(bits, value) : BigInt.asIntN(bits, this.chance(0.3) ? -value : value);
  }

  double(bits: number): number | string {
    return bits === 64 && this.chance(0.2)
      ? this.pick([5e-324, Number.MAX_VALUE, 0.1 + 0.2, 2 ** 53])
      : this.pick(DOUBLES);
  }

  /** Any JSON. */
  json(depth = 2): unknown {
    const kind = this.below(depth > 0 ? 7 : 4);
    if (kind < 4)
      return [this.pick([null, true, false]), this.text(), this.below(5), this.pick([-1.5, 0.1, 1e21])][kind];
    if (kind === 4) return this.list(0, 3, () => this.json(depth - 1));
    return Object.fromEntries(this.list(0, 3, () => [this.pick(['a', 'b', 'c', 'ü']), this.json(depth - 1)]));
  }

  /** A time in ISO 8601 without a zone, with `decimals` at most. */
  moment(decimals: number, years: readonly string[]): string {
    const fraction = this.pick(['', '5', '001', '999999999', '000001', '123456789']).slice(0, decimals);
    const day = this.pick(['01-01', '02-28', '12-31', '06-15']);
    return `${this.pick(years)}-${day}T${this.pick(['00:00:00', '23:59:59', '12:30:05'])}${fraction && `.${fraction}`}`;
  }

  /** The value with one of its parts replaced, left out or added. */
  spoil(value: unknown): unknown {
    const isNested = typeof value === 'object' && value !== null && !(value instanceof Decimal);
    const entries = isNested ? Object.entries(value) : [];
    if (entries.length === 0 || this.chance(0.05)) return this.pick(MISTAKES);
    const at = this.below(entries.length);
    if (this.chance(0.1)) entries.splice(at, 1);
    else if (this.chance(0.05)) entries.push(['zz', 1]);
    else entries[at]![1] = this.spoil(entries[at]![1]);
    return Array.isArray(value) ? entries.map(([, each]) => each) : Object.fromEntries(entries);
  }
}
