import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { hexDump, hexText } from '../../ui/src/pages/topic/messages/bytes.ts';
import { headerCondition, valueCondition } from '../../ui/src/pages/topic/messages/conditions.ts';
import { jsonPieces } from '../../ui/src/pages/topic/messages/json-text.ts';
import { fc } from '../support/fast-check.ts';

const textOf = (source: string, isFormatted?: boolean): string =>
  jsonPieces(source, isFormatted)
    .map(({ text }) => text)
    .join('');

describe('JSON as text', () => {
  it('is formatted as JSON.stringify does it', async () => {
    await fc.assert(
      fc.property(fc.jsonValue(), (value) => {
        assert.equal(textOf(JSON.stringify(value)), JSON.stringify(value, null, 2));
        assert.equal(textOf(JSON.stringify(value, null, 4)), JSON.stringify(value, null, 2));
      }),
      { seed: 11 },
    );
  });

  it('keeps numbers and escapes as they were written', () => {
    const source = '{"id":9007199254740993, "price":1.50,"name":"K\\u00f6ln \\" ,: "}';
    assert.equal(textOf(source), '{\n  "id": 9007199254740993,\n  "price": 1.50,\n  "name": "K\\u00f6ln \\" ,: "\n}');
    assert.equal(textOf(source, false), source);
    const kinds = jsonPieces(source).filter(({ kind }) => kind !== 'plain');
    assert.deepEqual(
      kinds.map(({ kind }) => kind),
      ['name', 'number', 'name', 'number', 'name', 'string'],
    );
  });

  it('survives text that is cut or none', () => {
    for (const source of ['{"a":[1,2', '}}}', '"open', 'plain text', '']) assert.equal(textOf(source, false), source);
    assert.equal(textOf('[1,'.repeat(20_000)).length > 0, true);
  });
});

it('makes a filter of a value in a record', () => {
  const source = '{"status":"sent","customer":{"id":9007199254740993},"lines":[{"a-b":[true]}]}';
  const values = jsonPieces(source).filter(({ path }) => path !== undefined);
  assert.deepEqual(
    values.map(({ path, text }) => valueCondition(path!, text)),
    [
      'value.status == "sent"',
      'value.customer?.id == 9007199254740993',
      'value.lines?.some((a) => a["a-b"]?.some((b) => b == true))',
    ],
  );
  assert.equal(headerCondition('trace-id', 'x'), 'headers["trace-id"] == "x"');
});

it('shows bytes as hexadecimal numbers', () => {
  assert.equal(hexText(Buffer.from([0, 255, 16]).toString('base64'), 48), '00 ff 10');
  assert.equal(hexDump(Uint8Array.from([65, 0, 66])), '00000000  41 00 42                 A.B');
});
