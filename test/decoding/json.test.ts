import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { Decimal, parseJson, toJson } from '../../src/decoding/index.ts';
import { fc } from '../support/fast-check.ts';

describe('JSON with exact numbers', () => {
  it('keeps every digit', () => {
    const text = '{"id":9007199254740993,"price":0.12345678901234567890,"far":1e400,"small":[-1.5,1e21,0]}';
    const value = parseJson(text) as Record<string, unknown>;
    assert.equal(value['id'], 9007199254740993n);
    assert.ok(value['price'] instanceof Decimal);
    assert.ok((value['price'] as unknown as number) > 0.12);
    assert.deepEqual(value['small'], [-1.5, 1e21, 0]);
    assert.equal(toJson(value), text.replace('1e21', '1e+21'));
    assert.equal(JSON.stringify({ price: value['price'] }), '{"price":0.12345678901234567890}');
  });

  it('uses doubles where they have the same value', () => {
    assert.deepEqual(
      parseJson('[1.5000000000000000,1234567890123.50,100000000000000000000e-2]'),
      [1.5, 1234567890123.5, 1e18],
    );
    assert.equal(parseJson('9007199254740991'), 9007199254740991);
  });

  it('returns integers and decimals of any length as they were written', async () => {
    const digits = fc.stringMatching(/^-?[1-9][0-9]{0,40}(\.[0-9]{0,30}[1-9])?$/);
    await fc.assert(
      fc.property(digits, (text) => {
        const value = parseJson(`[${text}]`) as unknown[];
        const written = toJson(value).slice(1, -1);
        if (typeof value[0] === 'number') assert.equal(Number(written), Number(text));
        else assert.equal(written, text);
      }),
      { seed: 1 },
    );
  });

  it('agrees with JSON.parse and JSON.stringify on any value', async () => {
    await fc.assert(
      fc.property(fc.jsonValue(), (value) => {
        const text = JSON.stringify(value);
        assert.equal(toJson(parseJson(text)), text);
        assert.equal(toJson(JSON.parse(text)), text);
        assert.equal(toJson(JSON.parse(text), 2), JSON.stringify(JSON.parse(text), null, 2));
      }),
      { seed: 2 },
    );
  });

  it('refuses deep nesting, but not brackets in strings', () => {
    assert.throws(() => parseJson('['.repeat(100_000) + ']'.repeat(100_000)), /nested more than 200/);
    assert.equal(parseJson(JSON.stringify('['.repeat(100_000))), '['.repeat(100_000));
  });
});
