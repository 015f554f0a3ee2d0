import { Decimal, toJson } from '../../src/decoding/index.ts';
import type { Group } from '../../test/decoding/support/recorded.ts';
import type { Dice } from './dice.ts';

/** A schema with a maker of values that often fit it. */
type Shape = readonly [schema: Record<string, unknown>, value: () => unknown];

const DRAFTS: Readonly<Record<number, string>> = {
  4: 'http://json-schema.org/draft-04/schema#',
  6: 'http://json-schema.org/draft-06/schema#',
  7: 'http://json-schema.org/draft-07/schema#',
  2019: 'https://json-schema.org/draft/2019-09/schema',
  2020: 'https://json-schema.org/draft/2020-12/schema',
};
const NUMBERS = [
  0,
  1,
  -1,
  3,
  10,
  0.07,
  19.99,
  2.5,
  2n ** 53n + 1n,
  2n ** 53n,
  2n ** 63n - 1n,
  2n ** 63n,
  new Decimal('1.0'),
  new Decimal('10.000000000000000001'),
];
const FORMATS: Readonly<Record<string, readonly string[]>> = {
  date: ['2024-02-29', '2026-02-30', '2026-1-1'],
  'date-time': ['2026-01-31T12:00:00Z', '2026-01-31T12:00:00.5+02:00', '2026-02-30T12:00:00Z', '2026-01-31T12:00:00'],
  time: ['12:00:00Z', '25:00:00Z'],
  uuid: ['123e4567-e89b-12d3-a456-426614174000', '123e4567'],
  ipv4: ['10.0.0.1', '10.0.0.256'],
  ipv6: ['::1', ':1'],
  email: ['ada@example.org', 'ada'],
  colour: ['red'],
};

export function jsonSchemaGroup(dice: Dice, count: number): Group {
  const draft = dice.pick([4, 6, 7, 7, 2019, 2020]);
  const shapes = new Shapes(dice, draft);
  const [root, make] = dice.chance(0.6) ? shapes.object(2) : shapes.any(2);
  const schema = {
    ...(draft === 7 && dice.chance(0.5) ? {} : { $schema: DRAFTS[draft] }),
    ...root,
    definitions: shapes.definitions,
  };
  // A value of null is a tombstone, which has no schema.
  const cases = dice.list(count, count, (index) => ({
    json: toJson((index % 5 === 4 ? dice.spoil(make()) : make()) ?? 0),
  }));
  return { schema: toJson(schema), cases };
}

class Shapes {
  readonly definitions: Record<string, unknown> = {};
  readonly #dice: Dice;
  readonly #draft: number;

  constructor(dice: Dice, draft: number) {
    this.#dice = dice;
    this.#draft = draft;
  }

  any(depth: number): Shape {
    const dice = this.#dice;
    const kind = dice.below(depth > 0 ? 9 : 4);
    if (kind < 2) return this.#number();
    if (kind === 2) return this.#text();
    if (kind === 3) {
      const values = [dice.pick(NUMBERS), 'paid', { a: [dice.json(0)] }];
      const schema = this.#draft > 4 && dice.chance(0.3) ? { const: values[0] } : { enum: values };
      return [schema, () => dice.pick([...values, ...values, dice.pick(NUMBERS)])];
    }
    if (kind === 4) return this.#array(depth);
    if (kind === 5) return this.object(depth);
    const parts = dice.list(2, 3, () => this.any(depth - 1));
    const [schemas, value] = [parts.map(([schema]) => schema), () => dice.pick(parts)[1]()];
    if (kind === 6) {
      const name = `d${Object.keys(this.definitions).length}`;
      this.definitions[name] = schemas[0];
      return [{ $ref: `#/definitions/${name}`, ...this.#some({ maximum: 3, type: 'string' }) }, parts[0]![1]];
    }
    const conditional = Object.fromEntries(schemas.map((schema, index) => [['if', 'then', 'else'][index], schema]));
    const choices = [{ oneOf: schemas }, { anyOf: schemas }, { allOf: schemas.slice(1) }, { not: schemas[0] }];
    return [dice.pick(this.#draft >= 7 ? [...choices, conditional] : choices), value];
  }

  object(depth: number): Shape {
    const dice = this.#dice;
    const fields = dice.list(
      1,
      3,
      (index) => [['id', 'nullable', 'constructor'][index]!, this.any(depth - 1)] as const,
    );
    const schema = {
      type: 'object',
      properties: Object.fromEntries(fields.map(([name, [each]]) => [name, each])),
      ...this.#some({
        required: [dice.pick(fields)[0]],
        additionalProperties: dice.pick([false, { type: 'integer' }]),
        patternProperties: { '^x-': { type: 'string' } },
        maxProperties: 3,
        [this.#draft > 7 ? 'dependentRequired' : 'dependencies']: { nullable: ['id'] },
        ...(this.#draft > 4 ? { propertyNames: { not: { const: 'zz' } } } : {}),
        ...(this.#draft > 7 ? { unevaluatedProperties: false } : {}),
      }),
    };
    const value = () => ({
      ...Object.fromEntries(fields.flatMap(([name, [, make]]) => (dice.chance(0.7) ? [[name, make()]] : []))),
      ...(dice.chance(0.1) ? { [dice.pick(['x-a', 'zz'])]: dice.json(0) } : {}),
    });
    return [schema, value];
  }

  #array(depth: number): Shape {
    const dice = this.#dice;
    const [item, make] = this.any(depth - 1);
    const tuple =
      this.#draft === 2020
        ? { prefixItems: [item], items: { type: 'number' } }
        : { items: [item], additionalItems: { type: 'number' } };
    const more = this.#some({
      minItems: 1,
      maxItems: 2,
      uniqueItems: true,
      ...(this.#draft > 4 ? { contains: { minimum: 1 } } : {}),
    });
    return [{ type: 'array', ...(dice.chance(0.3) ? tuple : { items: item }), ...more }, () => dice.list(0, 3, make)];
  }

  #number(): Shape {
    const dice = this.#dice;
    const [minimum, maximum] = [dice.pick([0, 1, 0.07, 2n ** 53n + 1n]), dice.pick([10, 19.99, 2n ** 63n - 1n])];
    const exclusive =
      this.#draft === 4
        ? { minimum, exclusiveMinimum: true }
        : { exclusiveMaximum: maximum, ...this.#some({ exclusiveMinimum: minimum }) };
    const limits = {
      ...this.#some({ minimum, maximum, multipleOf: dice.pick([0.01, 0.5, 3]), nullable: true }),
      ...(dice.chance(0.2) ? exclusive : {}),
    };
    return [
      { type: dice.pick(['integer', 'number', 'number', ['number', 'null']]), ...limits },
      () => (dice.chance(0.05) ? null : dice.pick(NUMBERS)),
    ];
  }

  #text(): Shape {
    const dice = this.#dice;
    const [format, texts] = dice.pick(Object.entries(FORMATS));
    if (dice.chance(0.4)) return [{ type: 'string', format }, () => dice.pick(texts)];
    return [
      {
        type: 'string',
        ...this.#some({
          minLength: 1,
          maxLength: dice.pick([1, 5]),
          pattern: dice.pick(['^[a-z]+$', '[0-9]\\-', '^(?!a)']),
        }),
      },
      () => dice.text(),
    ];
  }

  #some(keywords: Record<string, unknown>): Record<string, unknown> {
    return Object.fromEntries(Object.entries(keywords).filter(() => this.#dice.chance(0.25)));
  }
}
