import { Decimal, toJson } from '../../src/decoding/index.ts';
import type { Group } from '../../test/decoding/support/recorded.ts';
import type { Dice } from './dice.ts';

/** A type, with its name in a union, a maker of values, and a default in the form that schemas have. */
interface Shape {
  readonly schema: unknown;
  readonly name: string;
  readonly value: (depth: number) => unknown;
  readonly fallback?: unknown;
}

const DECIMALS = { millis: 3, micros: 6, nanos: 9 } as const;

export function avroGroup(dice: Dice, count: number): Group {
  const shapes = new Shapes(dice);
  let root = dice.chance(0.85) ? shapes.record(3) : shapes.any(2);
  // Confluent's serializers do not use Avro's encoding for these.
  while (root.name === 'bytes') root = shapes.any(2);
  const cases = dice.list(count, count, (index) => ({
    json: toJson(index % 5 === 4 ? dice.spoil(root.value(3)) : root.value(3)),
  }));
  return { schema: toJson(root.schema), cases };
}

class Shapes {
  readonly #dice: Dice;
  /** Named types that can be used again. */
  readonly #named: Shape[] = [];
  #count = 0;

  constructor(dice: Dice) {
    this.#dice = dice;
  }

  any(depth: number): Shape {
    return depth > 0 && this.#dice.chance(0.3) ? this.#union(depth) : this.#member(depth);
  }

  record(depth: number): Shape {
    const dice = this.#dice;
    const name = this.#name('R');
    const fields = dice.list(1, 4, (index) => {
      const shape = this.any(depth - 1);
      return {
        name: ['id', 'when', 'total', 'string'][index]!,
        shape,
        hasDefault: shape.fallback !== undefined && dice.chance(0.3),
      };
    });
    const isRecursive = dice.chance(0.1);
    const value = (left: number): unknown => ({
      ...Object.fromEntries(
        fields.flatMap((each) =>
          each.hasDefault && dice.chance(0.5) ? [] : [[each.name, each.shape.value(left - 1)]],
        ),
      ),
      ...(isRecursive ? { next: left > 0 && dice.chance(0.4) ? { [name]: value(left - 1) } : null } : {}),
    });
    const list = fields.map(({ name, shape, hasDefault }) => ({
      name,
      type: shape.schema,
      ...(hasDefault ? { default: shape.fallback } : {}),
    }));
    const all = isRecursive ? [...list, { name: 'next', type: ['null', name] }] : list;
    return this.#define({ schema: { type: 'record', name, fields: all }, name, value });
  }

  #union(depth: number): Shape {
    const dice = this.#dice;
    const members: Shape[] = dice.chance(0.5)
      ? [{ schema: 'null', name: 'null', value: () => null, fallback: null }]
      : [];
    for (let left = 1 + dice.below(3); left > 0; left--) {
      const known = this.#named.length;
      const member = this.#member(depth - 1);
      if (members.every(({ name }) => name !== member.name)) members.push(member);
      else this.#named.length = known;
    }
    // Events of a topic often differ in nothing but their name.
    for (const name of dice.chance(0.2) ? [this.#name('Created'), this.#name('Deleted')] : [])
      members.push({
        schema: { type: 'record', name, fields: [{ name: 'id', type: 'string' }] },
        name,
        value: () => ({ id: dice.text() }),
      });
    const value = (left: number): unknown => {
      const member = dice.pick(members);
      return member.name === 'null' ? null : { [member.name]: member.value(left) };
    };
    return { schema: members.map(({ schema }) => schema), name: 'union', value, fallback: members[0]!.fallback };
  }

  #member(depth: number): Shape {
    const dice = this.#dice;
    const kind = dice.below(depth > 0 ? 12 : 8);
    if (kind === 0 && this.#named.length > 0) return dice.pick(this.#named);
    if (kind < 4) return this.#primitive();
    if (kind < 7) return dice.chance(0.5) ? this.#time() : this.#logicalBytes();
    if (kind === 7) {
      const [name, symbols] = [this.#name('E'), ['paid', 'a', 'NaN']];
      return this.#define({
        schema: { type: 'enum', name, symbols },
        name,
        value: () => dice.pick(symbols),
        fallback: 'a',
      });
    }
    if (kind > 9) return this.record(depth);
    const item = this.any(depth - 1);
    if (kind === 8) {
      const value = (left: number) => dice.list(0, left > 0 ? 2 : 1, () => item.value(left - 1));
      return {
        schema: { type: 'array', items: item.schema },
        name: 'array',
        value,
        fallback: item.fallback === undefined ? [] : [item.fallback],
      };
    }
    const value = (left: number) =>
      Object.fromEntries(
        dice.list(0, 2, () => [dice.pick(['k', 'ü', '7', 'map', 'string', '__proto__']), item.value(left - 1)]),
      );
    return { schema: { type: 'map', values: item.schema }, name: 'map', value, fallback: {} };
  }

  #primitive(): Shape {
    const dice = this.#dice;
    const [name, value, fallback] = dice.pick<readonly [string, () => unknown, unknown]>([
      ['boolean', () => dice.chance(0.5), true],
      ['int', () => dice.integer(32), -7],
      ['long', () => dice.integer(64), 2n ** 62n + 1n],
      ['float', () => dice.double(32), 0.1],
      ['double', () => dice.double(64), 0.1],
      ['string', () => dice.text(), 'ü'],
      ['bytes', () => dice.bytes().toString('base64'), 'abÿ\0'],
    ]);
    return { schema: name, name, value, fallback };
  }

  #time(): Shape {
    const dice = this.#dice;
    const unit = dice.pick(['millis', 'micros', 'nanos'] as const);
    const years = unit === 'nanos' ? ['1970', '2026', '2261'] : ['0001', '1582', '1969', '2026', '9999'];
    const moment = (): string => dice.moment(DECIMALS[unit], years);
    const [logicalType, name, value] = dice.pick<readonly [string, string, () => unknown]>([
      ['date', 'int', () => moment().slice(0, 10)],
      [
        `timestamp-${unit}`,
        'long',
        () => moment() + dice.pick(['Z', 'Z', ...(unit === 'nanos' ? [] : ['+05:30']), '-08:00']),
      ],
      [`local-timestamp-${unit}`, 'long', moment],
      unit === 'nanos'
        ? ['timestamp-millis', 'int', () => dice.integer(32)]
        : [`time-${unit}`, unit === 'millis' ? 'int' : 'long', () => moment().slice(11)],
    ]);
    return { schema: { type: name, logicalType }, name, value, fallback: 86_400 };
  }

  #logicalBytes(): Shape {
    const dice = this.#dice;
    const [precision, scale] = dice.pick([
      [6, 2],
      [1, 0],
      [4, 4],
      [18, 0],
      [38, 9],
    ] as const);
    const decimal = (): Decimal => {
      const digits = dice.pick(['0', '1', '128', '9'.repeat(precision), '1234567890'.repeat(4)]).slice(0, precision);
      const padded = digits.padStart(scale + 1, '0');
      const text = scale === 0 ? padded : `${padded.slice(0, -scale)}.${padded.slice(-scale)}`;
      return new Decimal(digits !== '0' && dice.chance(0.3) ? `-${text}` : text);
    };
    const uuid = (): string =>
      dice.pick(['123e4567-e89b-12d3-a456-426614174000', 'ffffffff-0000-4000-8000-00000000000a']);
    const base64 = (size?: number) => (): string => dice.bytes(size).toString('base64');
    const [more, value] = dice.pick<readonly [{ type: string; [name: string]: unknown }, () => unknown]>([
      [{ type: 'bytes', logicalType: 'decimal', precision, scale }, decimal],
      [{ type: 'fixed', size: 16, logicalType: 'decimal', precision, scale }, decimal],
      [{ type: 'bytes', logicalType: 'big-decimal' }, decimal],
      [{ type: 'string', logicalType: 'uuid' }, uuid],
      [{ type: 'fixed', size: 16, logicalType: 'uuid' }, uuid],
      [{ type: 'fixed', size: 3 }, base64(3)],
      [{ type: 'bytes', logicalType: 'decimal', precision: 2, scale: 3 }, base64()],
      [{ type: 'fixed', size: 2, logicalType: 'decimal', precision: 5 }, base64(2)],
    ]);
    if (more.type !== 'fixed') {
      const fallback = more['logicalType'] === 'decimal' ? '\u0001' : undefined;
      return { schema: more, name: more.type, value, fallback };
    }
    const name = this.#name('F');
    return this.#define({ schema: { ...more, name }, name, value, fallback: 'ÿ'.repeat(more['size'] as number) });
  }

  #name(start: string): string {
    return `shop.${start}${++this.#count}`;
  }

  #define(shape: Shape): Shape {
    this.#named.push({ ...shape, schema: shape.name });
    return shape;
  }
}
