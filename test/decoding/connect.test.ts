import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Decoder, parseJson, parseJsonAsWritten, RecordSides, toJson } from '../../src/decoding/index.ts';
import type { SchemaSource } from '../../src/schemas/index.ts';
import { DEBEZIUM_SCHEMAS, debeziumRecords, type Variant } from './support/debezium.ts';

const registry: SchemaSource = {
  byId: async (id) => ({ id, type: 'AVRO', schema: DEBEZIUM_SCHEMAS[id - 1]!, references: [] }),
};

async function rowOf(variant: Variant, index: number, format?: 'connect'): Promise<Record<string, unknown>> {
  const { value } = await new Decoder(registry).value(debeziumRecords(variant)[index]!, format);
  const { payload, after = payload?.after } = JSON.parse(toJson(value));
  // Debezium gives a negative scale as 2046, so the value stays bytes.
  const { rounded, ...row } = after;
  return row;
}

const ROW = {
  id: 1,
  due: '2024-10-04',
  placed: '2023-11-14T22:13:20.000001Z',
  placed_ms: '1969-12-31T23:59:59.999Z',
  paid: '2024-05-01T10:00:00.000001Z',
  opens: '08:30:00.000001',
  opens_ms: '08:30:00.500',
  total: 12.5,
  ratio: -0.125,
  prices: [1.1, null],
  days: ['0001-01-01'],
  note: '2024-05-01',
  photo: '/wA=',
  weight: 'NaN',
};

test("Debezium's dates, times and decimals are decoded alike from Avro and JSON, in each of its modes", async () => {
  const inMillis = { placed: '2023-11-14T22:13:20.000Z', opens: '08:30:00.000' };
  const differences = {
    avro: {},
    json: {},
    connect_avro: inMillis,
    connect_json: inMillis,
    iso: { opens: '08:30:00.000001Z', opens_ms: '08:30:00.5Z' },
    nanos: {
      placed: '2023-11-14T22:13:20.000001000Z',
      placed_ms: '1969-12-31T23:59:59.999000000Z',
      opens: '08:30:00.000001000',
      opens_ms: '08:30:00.500000000',
    },
  };
  for (const [variant, own] of Object.entries(differences) as [Variant, object][]) {
    assert.deepEqual(await rowOf(variant, 0, 'connect'), { ...ROW, ...own }, variant);
    const key = await new Decoder(registry).key(debeziumRecords(variant)[0]!, 'connect');
    assert.deepEqual([key.format, key.value], ['connect', { id: 1, due: '2024-10-04' }], variant);
  }
  const { placed, paid, opens } = await rowOf('avro', 1, 'connect');
  assert.deepEqual([placed, paid, opens], [2 ** 63, 'infinity', '24:00:00.000000']);
});

test('without the format connect, values are as they were sent', async () => {
  for (const variant of ['avro', 'json'] as const) assert.equal((await rowOf(variant, 0))['due'], 20_000);
});

test('a known schema changes nothing in how JSON is decoded', async () => {
  const schema =
    '{"type":"struct","fields":[{"type":"int32","name":"io.debezium.time.Date","field":"a"}],"optional":false}';
  const warm = new Decoder(registry);
  for (const [json, format, expected = json] of [
    [`{"schema":${schema},"payload":{"a":1}}`, 'connect', '{"a":"1970-01-02"}'],
    [`{"schema":${schema},"payload":{"a":"x","b":1}}`, 'connect', '{"a":"x","b":1}'],
    [`{"schema":${schema},"payload":null}`, 'connect', 'null'],
    [`{ "payload":{"a":1}, "schema":${schema} }\n`, 'connect', '{"a":"1970-01-02"}'],
    [`{"schema":${schema},"payload":{"a":1},"more":{}}`, 'json'],
    [`{"schema":${schema},"payload":{"a":1}]`, 'text', JSON.stringify(`{"schema":${schema},"payload":{"a":1}]`)],
    [`{"schema":${schema.replace(',"optional":false', '')},"payload":{"a":1}}`, 'connect', '{"a":"1970-01-02"}'],
    ['{"schema":{"type":"string"},"payload":"text"}', 'connect', '"text"'],
    ['{"schema":{"type":"object"},"payload":"a JSON Schema"}', 'json'],
    ['{"other":null,"payload":1}', 'json'],
    ['{"schema":{"type":"struct","optional":true,"fields":[1]},"payload":{}}', 'json'],
    ['{"schema":null,"payload":1}', 'connect', '1'],
  ] as const) {
    for (const decoder of [warm, new Decoder(registry)]) {
      const decoded = await decoder.decode(Buffer.from(json), 'connect');
      assert.deepEqual([decoded.format, decoded.value], [format, parseJson(expected)], json);
    }
  }
});

test('an export in the format connect is imported as the same bytes, but cannot be edited', async () => {
  for (const variant of ['avro', 'json'] as const) {
    const [sides, record] = [new RecordSides(registry), debeziumRecords(variant)[0]!];
    const text = await sides.write(record, 'value', await sides.decoder.value(record, 'connect'));
    const read = (json: string) => sides.read(parseJsonAsWritten(`{${json}}`) as never, 'value', [], {});
    assert.deepEqual(await read(text), record.value);
    await assert.rejects(read(text.replace('2024-10-04', '2024-10-05')), /connect can only be read/);
  }
});
