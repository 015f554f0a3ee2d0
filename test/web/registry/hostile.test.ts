import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { SchemaType } from '../../../src/schemas/index.ts';
import { parseSchema } from '../../../src/schemas/index.ts';
import { boundOf, limitOf } from '../../../src/schemas/json/constraints.ts';

const deep = (depth: number, before: string, after: string): string =>
  `${before.repeat(depth)}"string"${after.repeat(depth)}`;

test('schemas that are nested too deeply or make no sense are refused', async () => {
  const schemas: readonly (readonly [SchemaType, string])[] = [
    ['AVRO', deep(50_000, '{"type":"array","items":', '}')],
    ['AVRO', '{"type":"record","name":"R","fields":[{"name":"a","type":"int","default":"x"}]}'],
    ['AVRO', '["int","int"]'],
    ['AVRO', '{"type":"enum","name":"E","symbols":["a b"]}'],
    ['JSON', deep(50_000, '{"not":', '}')],
    ['JSON', '{"$ref":"#/nothing"}'],
    ['JSON', '{"type":"text"}'],
    ['JSON', '{"pattern":"("}'],
    ['PROTOBUF', `${'message A {'.repeat(20_000)}`],
    ['PROTOBUF', 'syntax = "proto3"; message A { B b = 1; }'],
    ['PROTOBUF', 'syntax = "proto3"; message A { int32 a = 1; int32 b = 1; }'],
    ['PROTOBUF', 'syntax = "proto3"; import "none.proto";'],
    ['PROTOBUF', 'AAAA'],
  ];
  for (const [type, schema] of schemas)
    await assert.rejects(parseSchema(type, schema, [], true), { errorCode: 42201 }, schema.slice(0, 80));
});

test('a reference to itself does not keep a schema from being compared', async () => {
  const schema = await parseSchema('JSON', '{"$ref":"#/$defs/a","$defs":{"a":{"$ref":"#/$defs/a"}}}', [], true);
  assert.deepEqual(schema.problemsReading(schema), []);
});

test('comparing schemas with too many combinations ends, and they count as incompatible', async () => {
  // Each alternative of the writer could match each one of the reader, at every level.
  const branch = (level: number, name: string): object =>
    level === 0
      ? { type: 'object', properties: { [name]: { type: 'integer' } }, required: [name] }
      : {
          anyOf: Array.from({ length: 6 }, (_, index) => ({
            properties: { [`p${level}`]: branch(level - 1, `${name}${index}`) },
          })),
        };
  const [reader, writer] = await Promise.all(
    ['a', 'b'].map((name) => parseSchema('JSON', JSON.stringify(branch(4, name)), [], true)),
  );
  const startMs = performance.now();
  assert.notDeepEqual(reader!.problemsReading(writer!), []);
  assert(performance.now() - startMs < 60_000);
});

test('a name is searched for an expensive pattern in a short time', async () => {
  const properties = { ['a'.repeat(5_000)]: { type: 'string' } };
  const schema = JSON.stringify({ type: 'object', properties, patternProperties: { '^(a+)+$': {}, '(a*)*b': {} } });
  const parsed = await parseSchema('JSON', schema, [], true);
  const other = await parseSchema('JSON', JSON.stringify({ type: 'object', properties: {} }), [], true);
  assert(Array.isArray(parsed.problemsReading(other)));
});

test('a long list in a schema is not taken for deep nesting', async () => {
  const numbers = Array.from({ length: 140_000 }, (_, index) => 20_000 + index);
  await parseSchema('PROTOBUF', `message A { reserved ${numbers.join()}; }`, []);
  assert.equal(boundOf({ enum: numbers }, 1, true)?.value, 20_000);
  assert.equal(limitOf({ enum: numbers.map(String) }, 'maxLength'), 6);
});
