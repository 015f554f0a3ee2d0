import assert from 'node:assert/strict';
import { test } from 'node:test';
import avro from 'avsc';
import { type ParsedSchema, parseSchema } from '../../../../src/schemas/index.ts';
import { checkCompatibility } from '../../../../src/web/registry/compatibility.ts';
import type { SchemaVersion } from '../../../../src/web/registry/state/schema-state.ts';
import { fc } from '../../../support/fast-check.ts';

/** A schema as a tree of choices, from which a similar one is made by changing some of them. */
const primitive = fc.constantFrom('null', 'boolean', 'int', 'long', 'float', 'double', 'bytes', 'string');
const symbols = fc.constantFrom(['A'], ['A', 'B'], ['B', 'A', 'C']);
interface Field {
  readonly name: string;
  readonly type: unknown;
  readonly hasDefault: boolean;
}
const { type: anyType } = fc.letrec<{ type: unknown; field: Field }>((tie) => ({
  type: fc.oneof(
    { maxDepth: 3, withCrossShrink: true },
    primitive,
    symbols.map((each) => ({ type: 'enum', name: 'E', symbols: each })),
    fc.constantFrom(2, 4).map((size) => ({ type: 'fixed', name: 'F', size })),
    tie('type').map((items) => ({ type: 'array', items })),
    tie('type').map((values) => ({ type: 'map', values })),
    fc.uniqueArray(primitive, { minLength: 1, maxLength: 4 }),
    fc
      .uniqueArray(tie('field'), { selector: ({ name }) => name, minLength: 1, maxLength: 4 })
      .map((fields) => ({ type: 'record', name: 'R', fields })),
  ),
  field: fc.record({ name: fc.constantFrom('a', 'b', 'c', 'd'), type: tie('type'), hasDefault: fc.boolean() }),
}));

/** Gives each named type a name of its own, which depends on its place, and fields the defaults that they want. */
function finish(type: unknown, path = 'T'): unknown {
  if (typeof type === 'string' || Array.isArray(type)) return type;
  const { type: kind, items, values, fields, ...rest } = type as Record<string, unknown>;
  if (kind === 'array') return { type: kind, items: finish(items, `${path}i`) };
  if (kind === 'map') return { type: kind, values: finish(values, `${path}v`) };
  if (kind !== 'record') return { type: kind, ...rest, name: path };
  const finished = (fields as Field[]).map(({ name, type: each, hasDefault }) =>
    // The default of a union is a value of its first branch.
    hasDefault
      ? {
          name,
          type: ['null', ...[finish(each, `${path}_${name}`)].flat().filter((branch) => branch !== 'null')],
          default: null,
        }
      : { name, type: finish(each, `${path}_${name}`) },
  );
  return { type: kind, name: path, fields: finished };
}

const isValid = (schema: unknown): boolean => {
  try {
    avro.Type.forSchema(schema as avro.Schema, { wrapUnions: true });
    return true;
  } catch {
    return false;
  }
};
const schemas = anyType.map((type) => finish(type)).filter(isValid);

const PRIMITIVES = ['null', 'boolean', 'int', 'long', 'float', 'double', 'bytes', 'string'];

/** Changes a schema in some places, as `draw` decides. */
function evolved(type: unknown, draw: () => number): unknown {
  if (typeof type === 'string') return draw() < 2 ? PRIMITIVES[draw() % PRIMITIVES.length] : type;
  if (Array.isArray(type)) return draw() < 5 ? [...new Set([...type, PRIMITIVES[draw() % PRIMITIVES.length]])] : type;
  const { items, values, fields, symbols: known, ...rest } = type as Record<string, unknown>;
  if (items !== undefined) return { ...rest, items: evolved(items, draw) };
  if (values !== undefined) return { ...rest, values: evolved(values, draw) };
  if (known !== undefined) return { ...rest, symbols: draw() < 5 ? ['A', 'B', 'C'] : known };
  if (fields === undefined) return type;
  const kept = (fields as Field[]).filter((_, index) => index === 0 || draw() > 3);
  const added = draw() < 5 ? [{ name: 'e', type: 'int', hasDefault: draw() < 12 }] : [];
  return { ...rest, fields: [...kept.map((each) => ({ ...each, type: evolved(each.type, draw) })), ...added] };
}

const evolutions = fc
  .tuple(anyType, fc.array(fc.nat(15), { minLength: 10, maxLength: 30 }))
  .map(([type, choices]) => {
    let next = 0;
    return [finish(type), finish(evolved(type, () => choices[next++ % choices.length]!))] as const;
  })
  .filter(([before, after]) => isValid(before) && isValid(after));

test('data is readable with every schema that counts as compatible, and with no other', async () => {
  await fc.assert(
    fc.property(evolutions, async ([before, after]) => {
      const [old, latest] = await Promise.all(
        [before, after].map((each) => parseSchema('AVRO', JSON.stringify(each), [], true)),
      );
      const writer = avro.Type.forSchema(before as avro.Schema, { wrapUnions: true });
      const reader = avro.Type.forSchema(after as avro.Schema, { wrapUnions: true });
      const problems = latest!.problemsReading(old!);
      let resolver: avro.Type['createResolver'] extends (...args: never[]) => infer Result ? Result : never;
      try {
        resolver = reader.createResolver(writer);
      } catch (error) {
        assert.notEqual(problems.length, 0, `${JSON.stringify(before)} is not readable: ${error}`);
        return;
      }
      assert.deepEqual(problems, []);
      for (let count = 0; count < 3; count++) reader.fromBuffer(writer.toBuffer(writer.random()), resolver);
    }),
    { seed: 1, numRuns: 1_000 },
  );
});

test('backward for one order is forward for the other', async () => {
  const as = (schema: ParsedSchema) => {
    const version = { type: 'AVRO', version: 1, value: { schema: '' } } as unknown as SchemaVersion;
    return [{ version, parse: () => Promise.resolve(schema) }];
  };
  await fc.assert(
    fc.property(schemas, schemas, async (before, after) => {
      const [old, latest] = await Promise.all(
        [before, after].map((each) => parseSchema('AVRO', JSON.stringify(each), [])),
      );
      const backward = await checkCompatibility(latest!, as(old!), 'BACKWARD');
      const forward = await checkCompatibility(old!, as(latest!), 'FORWARD');
      const full = await checkCompatibility(latest!, as(old!), 'FULL');
      assert.equal(backward.isCompatible, forward.isCompatible);
      if (full.isCompatible) assert(backward.isCompatible);
    }),
    { seed: 2, numRuns: 500 },
  );
});
