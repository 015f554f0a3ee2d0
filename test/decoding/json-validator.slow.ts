import assert from 'node:assert/strict';
import { it } from 'node:test';
import { Encoder, parseJson } from '../../src/decoding/index.ts';
import type { StoredSchema } from '../../src/schemas/index.ts';
import { parseSchema } from '../../src/schemas/index.ts';

function encode(schema: object, json: string, references: StoredSchema['references'] = []): Promise<Buffer | null> {
  const stored = { id: 1, type: 'JSON' as const, schema: JSON.stringify(schema), references };
  return new Encoder({ byId: async () => stored }).encode(parseJson(json), { schemaId: 1 });
}

it('names the field that a JSON Schema does not allow, also behind references', async () => {
  const line = {
    name: 'line.json',
    schema:
      '{"properties":{"count":{"$ref":"count.json"}},"required":["sku"],"additionalProperties":{"type":"string"}}',
  };
  const references = [{ name: 'count.json', schema: '{"type":"integer","minimum":1}' }, line];
  for (const id of [{}, { $id: 'https://example.org/shop/order.json' }]) {
    const order = { ...id, properties: { lines: { items: { $ref: 'line.json' } } }, additionalProperties: false };
    await encode(order, '{"lines":[{"sku":"a","count":1}]}', references);
    for (const [json, message] of [
      ['{"lines":[{"sku":"a"},{"sku":"b","count":0}]}', 'lines[1].count must be at least 1'],
      ['{"lines":[{}]}', 'lines[0].sku is missing'],
      ['{"line":[]}', 'the value has a field "line", which the schema does not allow'],
    ] as const)
      await assert.rejects(encode(order, json, references), { message });
  }
});

it('finds a reference by its name from a schema that has another base address', async () => {
  for (const id of [{}, { $id: 'https://example.org/line.json' }]) {
    const references = [
      { name: 'common/count.json', schema: '{"minimum":1}' },
      { name: 'common/line.json', schema: JSON.stringify({ ...id, items: { $ref: 'common/count.json' } }) },
    ];
    const schema = { properties: { line: { $ref: 'common/line.json' } } };
    await assert.rejects(encode(schema, '{"line":[0]}', references), { message: 'line[0] must be at least 1' });
  }
});

it('checks each of the parts that have the same id or anchor', async () => {
  const [text, number] = [{ type: 'string' }, { type: 'number' }];
  const pair = (shared: object) => ({ properties: { a: { ...shared, ...text }, b: { ...shared, ...number } } });
  const bundled = (type: object) => ({
    $id: 'https://example.org/part.json',
    definitions: { value: type },
    allOf: [{ $ref: '#/definitions/value' }],
  });
  const $id = 'https://example.org/order.json';
  const references = Object.entries({ 'a.json': text, 'b.json': number }).map(([name, type]) => ({
    name,
    schema: JSON.stringify({ $id, ...type }),
  }));
  for (const [schema, referenced] of [
    [pair({ $id: '#/properties/a' }), []],
    [{ $schema: 'http://json-schema.org/draft-04/schema#', id: '/', ...pair({ id: 'code' }) }, []],
    [{ $schema: 'https://json-schema.org/draft/2020-12/schema', ...pair({ $anchor: 'code' }) }, []],
    [{ properties: { a: bundled(text), b: bundled(number) } }, []],
    [{ $id, properties: { a: { $ref: 'a.json' }, b: { $ref: 'b.json' } } }, references],
  ] as const) {
    await encode(schema, '{"a":"x","b":1}', referenced);
    await assert.rejects(encode(schema, '{"a":1}', referenced), { message: 'a must be string' });
    await assert.rejects(encode(schema, '{"b":"x"}', referenced), { message: 'b must be number' });
  }
});

it('knows the descriptions of the drafts', async () => {
  const schema = { properties: { rule: { $ref: 'http://json-schema.org/draft-07/schema#' } } };
  await encode(schema, '{"rule":{"type":"string","minLength":1}}');
  await assert.rejects(encode(schema, '{"rule":{"minLength":-1}}'), /rule.minLength must be at least 0/);
  await encode({ properties: { rule: { $ref: 'http://json-schema.org/draft-04/schema#' } } }, '{"rule":{}}');
});

it('takes patterns in the syntax of Java and Python', async () => {
  const register = (pattern: string) => parseSchema('JSON', JSON.stringify({ pattern }), [], true);
  for (const pattern of [
    '(?i)^ab$',
    '(?P<name>a)',
    'a(?i)b',
    '(?>a)b++',
    '(?x) a',
    '^[a-z?+-.]+$',
    '[?+-.]++',
    '\\p{Alnum}',
    '\\++',
  ])
    await register(pattern);
  for (const pattern of ['(a', '(?i)[a', '*a', '\\X', '\\Ga', '\\p{InTibetan}', '(?d)a'])
    await assert.rejects(register(pattern), /no regular expression/, pattern);
  await encode({ pattern: '(?i)^(?P<name>a)b$' }, '"AB"');
  await assert.rejects(encode({ pattern: '(?i)^ab$' }, '"AC"'), /must match/);
  await encode({ pattern: '\\A\\d+\\z' }, '"12"');
  await assert.rejects(encode({ pattern: '\\A\\d+\\z' }, '"A1z"'), /must match/);
  for (const [pattern, good, bad] of [
    ["^\\p{Lu}\\-[\\p{L}\\']+$", "Ö-d'é", 'ö-d'],
    ['^\\p{Alpha}$', 'a', 'é'],
    ['^[a-f&&d-z]$', 'e', 'a'],
    ['^(?P<first>a)b++$', 'abb', 'a'],
    ['^[^]\\s$', 'a\u00a0', 'ab'],
    ['^{\\w+}\\-$', '{a}-', 'a-'],
  ] as const) {
    await encode({ pattern }, JSON.stringify(good));
    await assert.rejects(encode({ pattern }, JSON.stringify(bad)), /must match/, pattern);
  }
  await assert.rejects(encode({ pattern: '\\X' }, '"X"'), /cannot be used to check it/);
});

it('ends checks that would take for ever', async () => {
  await assert.rejects(encode({ pattern: '^(a+)+$' }, `"${'a'.repeat(60)}b"`), /takes longer than/);
  const twice = (level: number) => ({ allOf: [0, 1].map(() => ({ $ref: `#/definitions/${level + 1}` })) });
  const definitions = { ...Array.from({ length: 50 }, (_, level) => twice(level)), 50: { type: 'number' } };
  await assert.rejects(encode({ definitions, $ref: '#/definitions/0' }, '1'), /takes longer than/);
  await assert.rejects(encode({ allOf: [{ $ref: '#' }] }, '1'), /has no end/);
});
