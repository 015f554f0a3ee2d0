import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Decoded, Decoder, isObject, Projection } from '../../src/decoding/index.ts';
import { fc } from '../support/fast-check.ts';
import { SeededRandom } from '../support/system/random.ts';
import { OwnCodec, readRecorded } from './support/recorded.ts';

const random = new SeededRandom(1);
const recordOf = (value: Buffer) => ({ key: null, value, headers: [] });

function pathsIn(value: unknown): string[][] {
  if (Array.isArray(value)) return value.flatMap(pathsIn);
  if (!isObject(value)) return [];
  return Object.entries(value).flatMap(([name, each]) => [[name], ...pathsIn(each).map((path) => [name, ...path])]);
}

/** Leaves out what a reader may leave out. */
function cut(value: unknown, projection: Projection): unknown {
  if (projection.fields === undefined) return value;
  if (Array.isArray(value)) return value.map((each) => cut(each, projection));
  if (!isObject(value)) return value;
  const needed = Object.entries(value).filter(([name]) => !projection.part(name).isEmpty);
  return Object.fromEntries(needed.map(([name, each]) => [name, cut(each, projection.part(name))]));
}

function damaged(bytes: Buffer, from: number, replacements?: Buffer): Buffer {
  const at = random.between(from, bytes.length + 1);
  const byte = replacements?.[random.between(0, replacements.length)] ?? random.between(0, 256);
  const added = random.between(0, 3) === 0 ? [] : [byte];
  return Buffer.concat([bytes.subarray(0, at), Buffer.from(added), bytes.subarray(at + random.between(0, 2))]);
}

/** Compares complete and projected reads of the bytes and of damaged copies. Returns how many of them were refused. */
async function compare(decoder: Decoder, bytes: Buffer, from: number, replacements?: Buffer): Promise<number> {
  const paths = pathsIn((await decoder.value(recordOf(bytes))).value);
  const projection = new Projection([['absent'], ...paths.filter(() => random.between(0, paths.length) < 2)]);
  const seen = ({ format, reason, type, value }: Decoded) => ({ format, reason, type, value: cut(value, projection) });
  let refused = 0;
  for (const each of [bytes, ...[1, 2, 3].map(() => damaged(bytes, from, replacements))]) {
    const whole = await decoder.value(recordOf(each));
    assert.deepEqual(
      seen(await decoder.value(recordOf(each), undefined, projection)),
      seen(whole),
      each.toString('hex'),
    );
    if (whole.format === 'binary' || whole.format === 'text') refused++;
  }
  return refused;
}

for (const type of ['AVRO', 'PROTOBUF'] as const)
  test(`${type}: a projected read gives the fields of a complete one, and refuses the same bytes`, async () => {
    let refused = 0;
    for (const group of readRecorded(type)) {
      const codec = new OwnCodec(type, group);
      for (const { bytes } of group.cases)
        if (bytes !== undefined)
          refused += await compare(codec.sides.decoder, codec.framed(Buffer.from(bytes, 'base64')), 5);
    }
    assert.ok(refused > 1_000, String(refused));
  });

const plain = new Decoder({ byId: async () => undefined });

test('JSON: a projected read gives the fields of a complete one, and refuses the same bytes', async () => {
  const name = fc.constantFrom('"a"', '"b"', '"ab"', '"a.b"', '"é"', '""', '"\\u0061"', '"__proto__"');
  const number = fc.stringMatching(/^-?(0|[1-9]\d{0,20})(\.\d{1,18})?([eE][+-]?\d{1,3})?$/);
  const text = fc.string({ unit: 'binary', maxLength: 4 }).map((each) => JSON.stringify(each));
  const { object } = fc.letrec<{ object: string; value: string }>((tie) => ({
    object: fc
      .array(fc.tuple(name, tie('value')), { maxLength: 4 })
      .map((all) => `{${all.map((each) => each.join(': '))}}`),
    value: fc.oneof(
      { maxDepth: 3 },
      fc.constantFrom('true', 'false', 'null', '-0', '0.1', '"plain"', '"\\u00e9\\n"'),
      number,
      text,
      tie('object'),
      fc.array(tie('value'), { maxLength: 3 }).map((items) => `[${items.join(' ,\n')}]`),
    ),
  }));
  const replacements = Buffer.from('{}[]",:\\u0-.e \t\x01\xff', 'latin1');
  let refused = 0;
  for (const json of await fc.sample(object, { numRuns: 3_000 }))
    refused += await compare(plain, Buffer.from(json), 0, replacements);
  assert.ok(refused > 1_000, String(refused));
});

test('JSON that is nested too deeply is text, also in a field that is not needed', async () => {
  for (const [depth, format] of [
    [199, 'json'],
    [200, 'text'],
  ] as const) {
    const record = recordOf(Buffer.from(`{"a":1,"b":${'['.repeat(depth)}${']'.repeat(depth)}}`));
    for (const projection of [Projection.WHOLE, new Projection([['a']])])
      assert.equal((await plain.value(record, undefined, projection)).format, format);
  }
});

test('fields that are not needed are left out', async () => {
  const json = '{"id":1,"items":[{"sku":"a","qty":2}]}';
  const item = '{"type":"record","name":"I","fields":[{"name":"sku","type":"string"},{"name":"qty","type":"int"}]}';
  const schemas = {
    AVRO: `{"type":"record","name":"O","fields":[{"name":"id","type":"int"},{"name":"items","type":{"type":"array","items":${item}}}]}`,
    PROTOBUF:
      'syntax = "proto3"; package shop; message First { int32 id = 1; repeated I items = 2; } message I { string sku = 1; int32 qty = 2; }',
    JSON: '{}',
  };
  const projection = new Projection([['items', 'qty']]);
  for (const type of ['AVRO', 'PROTOBUF', 'JSON'] as const) {
    const codec = new OwnCodec(type, { schema: schemas[type], ...(type === 'PROTOBUF' && { type: 'shop.First' }) });
    const record = recordOf(codec.framed((await codec.encode(json)) as Buffer));
    assert.deepEqual(
      (await codec.sides.decoder.value(record, undefined, projection)).value,
      { items: [{ qty: 2 }] },
      type,
    );
  }
  assert.deepEqual((await plain.value(recordOf(Buffer.from(json)), undefined, projection)).value, {
    items: [{ qty: 2 }],
  });
});
