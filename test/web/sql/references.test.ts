import assert from 'node:assert/strict';
import { test } from 'node:test';
import { declaredShape } from '../../../src/web/iceberg/columns/declared.ts';
import { declaredType } from '../../../src/web/sql/types/declared.ts';

test('SQL and Iceberg follow each reference that the registry follows', async () => {
  const references = [{ name: 'other.json', schema: '{"definitions":{"n":{"type":"integer"}}}' }];
  const $defs = {
    'a/b': { type: 'integer' },
    'c d': { type: 'integer' },
    anchored: { $anchor: 'count', type: 'integer' },
    named: { $id: 'https://example.com/named', type: 'integer' },
    either: { anyOf: [{ type: 'integer' }] },
  };
  const found = async ($ref: string) => {
    const schema = {
      id: 1,
      type: 'JSON',
      schema: JSON.stringify({ $defs, properties: { n: { $ref } } }),
      references,
    } as const;
    const [type, shape] = [await declaredType(schema), await declaredShape(schema)];
    assert.ok(type.kind === 'struct' && typeof shape === 'object' && shape.kind === 'struct');
    return [type.fields.get('n')!.kind, shape.fields.get('n')];
  };
  for (const target of [
    '#/$defs/a~1b',
    '#/$defs/c%20d',
    '#count',
    'https://example.com/named',
    '#/$defs/either/anyOf/0',
    'other.json#/definitions/n',
  ])
    assert.deepEqual(await found(target), ['integer', 'long'], target);
  assert.deepEqual(await found('#/$defs/missing'), ['null', undefined]);
  assert.deepEqual(await found('#'), ['null', 'string']);
});
