import assert from 'node:assert/strict';
import { it } from 'node:test';
import { decode as fromMessagePack, encode as toMessagePack } from '@msgpack/msgpack';
import { decode as fromCbor, encode as toCbor } from 'cborg';
import { FORMATS, type Format, parseJsonAsWritten, RecordSides, toJson } from '../../src/decoding/index.ts';
import { fc } from '../support/fast-check.ts';
import { firstSeed } from '../support/seeds.ts';

const sides = new RecordSides({ byId: async () => undefined });
const RUNS = { seed: firstSeed(), numRuns: 5_000 };

const { value: anyValue } = fc.letrec((tie) => {
  const text = fc.constantFrom('', 'a', 'München', '😀', '"\\/\n', '7', 'null', '\u2028');
  const object = fc.dictionary(fc.constantFrom('id', 'b', 'ü', '10', '2'), tie('part'), {
    maxKeys: 3,
    noNullPrototype: true,
  });
  const part = fc.oneof(
    { maxDepth: 2 },
    fc.oneof(
      text,
      fc.constantFrom(null, true),
      fc.maxSafeInteger(),
      fc.double(),
      fc.bigInt(-(2n ** 63n), 2n ** 64n - 1n),
      fc.uint8Array({ maxLength: 3 }),
    ),
    fc.array(tie('part'), { maxLength: 2 }),
    object,
  );
  return { part, value: fc.oneof(object, object, part) };
});

/** As other programs write it. */
const anyJson = fc.tuple(anyValue, fc.constantFrom(0, 0, 2), fc.nat(5)).map(([value, indent, style]) => {
  const text = toJson(value, indent);
  return [
    text,
    text.replaceAll('":', '": '),
    text.replaceAll('ü', '\\u00FC'),
    ` ${text}\r\n`,
    text.replace(/:(\d+)([,}])/, ':$1.50$2'),
    text.replace('{"id"', '{"id":0,"id"'),
  ][style]!;
});

const INPUTS: Readonly<Record<string, fc.Arbitrary<Uint8Array>>> = {
  json: anyJson.map((text) => Buffer.from(text)),
  cbor: anyValue.map((value) => toCbor(value)),
  msgpack: anyValue.map((value) => toMessagePack(value, { useBigInt64: true })),
  text: fc.string({ unit: fc.constantFrom(...'a1 "{[]}\\\r\n\tü😀\ufeff\ufffd\0') }).map((text) => Buffer.from(text)),
  binary: fc.uint8Array({ maxLength: 10 }),
};

for (const [name, input] of Object.entries(INPUTS))
  it(`gives the same bytes after export and import: ${name}`, async () => {
    const format = fc.oneof(
      fc.constantFrom(undefined, undefined, name as Format),
      fc.constantFrom(undefined, ...FORMATS),
    );
    const property = fc.property(input, format, fc.constantFrom('key', 'value'), async (given, format, side) => {
      const bytes = Buffer.from(given);
      const record = { key: bytes, value: bytes, headers: [] };
      const line = `{${await sides.write(record, side, await sides.decoder[side](record, format))}}`;
      assert.doesNotMatch(line, /[\r\n]/);
      assert.deepEqual(await sides.read(parseJsonAsWritten(line) as never, side, [], {}), bytes, line);
    });
    await fc.assert(property, RUNS);
  });

it('writes integers as integers in CBOR and MessagePack, and no number that they cannot hold', async () => {
  const encode = async (json: string, format: Format) =>
    (await sides.encoder.encode(parseJsonAsWritten(json), { format }))!;
  const json = '{"z":1700000000000,"a":[18446744073709551615,-9223372036854775808,10.50]}';
  const a = [2n ** 64n - 1n, -(2n ** 63n), 10.5];
  assert.deepEqual(fromMessagePack(await encode(json, 'msgpack'), { useBigInt64: true }), { z: 1_700_000_000_000n, a });
  assert.deepEqual(Object.entries(fromCbor(await encode(json, 'cbor'))), [
    ['z', 1_700_000_000_000],
    ['a', a],
  ]);
  await assert.rejects(encode('{"a":[18446744073709551616]}', 'msgpack'), /a\[0\] must be an integer of 64 bits/);
  const large = '{"a":[18446744073709551616,-18446744073709551617,0.12345678901234567890123]}';
  assert.equal(toJson((await sides.decoder.decode(await encode(large, 'cbor'))).value), large);
});
