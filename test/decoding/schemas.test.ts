import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import avro from 'avsc';
import protobuf from 'protobufjs';
import { type Decoded, Decoder, Encoder, parseJson, toJson } from '../../src/decoding/index.ts';
import { parseSchema, type SchemaSource, type SchemaType, type StoredSchema } from '../../src/schemas/index.ts';
import { fc } from '../support/fast-check.ts';

const GUID = '12345678-9abc-def0-1234-56789abcdef0';

function schemas(type: SchemaType, schema: string, references: StoredSchema['references'] = []): SchemaSource {
  const stored = { id: 7, type, schema, references };
  return {
    byId: async (id) => (id === 7 ? stored : undefined),
    byGuid: async (guid) => (guid === GUID ? stored : undefined),
    latest: async (subject) => (subject === 'orders-value' ? stored : undefined),
  };
}

const MARK = Buffer.from([0, 0, 0, 0, 7]);

async function decode(source: SchemaSource, payload: Uint8Array): Promise<Decoded> {
  return new Decoder(source).decode(Buffer.concat([MARK, payload]));
}

it('fails a query while the registry does not answer, and shows a record as binary with the reason', async () => {
  const source = { byId: () => Promise.reject(new Error('no leader')) };
  assert.match((await decode(source, Buffer.from([0xff]))).reason ?? '', /cannot be read from the registry: no leader/);
  const decoder = new Decoder(source, { needsRegistry: true });
  for (const _ of ['loading', 'known']) await assert.rejects(async () => decoder.decode(MARK), /no leader/);
});

it('fails a query while a codec cannot be loaded, and loads it again later', async (t) => {
  const stored = { id: 7, type: 'PROTOBUF', schema: 'message M { optional int32 a = 1; }', references: [] } as const;
  const decoder = new Decoder({ byId: async () => stored }, { needsRegistry: true });
  const record = Buffer.concat([MARK, Buffer.from([0, 8, 1])]);
  const parsed = await parseSchema(stored.type, stored.schema, []);
  const failing = t.mock.method(Object.getPrototypeOf(parsed), 'inFormat', () => {
    throw Object.assign(new Error('too many open files'), { code: 'EMFILE', syscall: 'open' });
  });
  await assert.rejects(async () => decoder.decode(record), /too many open files/);
  failing.mock.restore();
  decoder.expireSchemas();
  assert.equal(toJson((await decoder.decode(record)).value), '{"a":1}');
});

it('decodes records of a Protobuf schema whose options have no descriptor', async () => {
  const schema = 'syntax = "proto3"; option constructor = "x"; message M { int32 a = 1; }';
  const decoder = new Decoder(schemas('PROTOBUF', schema), { needsRegistry: true });
  assert.equal(toJson((await decoder.decode(Buffer.concat([MARK, Buffer.from([0, 8, 1])]))).value), '{"a":1}');
});

it('shows a record as binary with the reason if its schema is invalid, also in a query', async () => {
  const deep = `${'{"type":"array","items":'.repeat(20_000)}"int"${'}'.repeat(20_000)}`;
  for (const source of [schemas('PROTOBUF', 'message'), schemas('AVRO', deep)]) {
    const decoder = new Decoder(source, { needsRegistry: true });
    const { reason } = await decoder.decode(Buffer.concat([MARK, Buffer.from([0xff])]));
    assert.match(reason ?? '', /cannot be used: Invalid schema/);
  }
});

const ORDER = {
  type: 'record',
  name: 'Order',
  namespace: 'shop',
  fields: [
    { name: 'id', type: 'long' },
    { name: 'note', type: ['null', 'string'], default: null },
    { name: 'price', type: { type: 'bytes', logicalType: 'decimal', precision: 30, scale: 2 } },
    { name: 'at', type: { type: 'long', logicalType: 'timestamp-micros' } },
    { name: 'day', type: { type: 'int', logicalType: 'date' } },
    { name: 'state', type: { type: 'enum', name: 'State', symbols: ['OPEN', 'PAID'] } },
    { name: 'tags', type: { type: 'map', values: { type: 'array', items: 'State' } } },
    { name: 'parent', type: ['null', 'Order'], default: null },
  ],
};

describe('Avro', () => {
  it('reads exact numbers, logical types and types that contain themselves', async () => {
    const source = schemas('AVRO', JSON.stringify(ORDER));
    const value = `{"id":9007199254740993,"note":"x","price":12345678901234567890.12,"at":"2026-01-02T03:04:05.678901Z","day":"2026-01-02","state":"PAID","tags":{"a":["OPEN"]},"parent":null}`;
    const encoder = new Encoder(source);
    const bytes = await encoder.encode(parseJson(value), { subject: 'orders-value', format: 'schema' });
    const decoded = await new Decoder(source).decode(bytes);
    assert.deepEqual([decoded.format, decoded.schemaId, decoded.type], ['avro', 7, 'shop.Order']);
    assert.equal(toJson(decoded.value), value);
    // Without the fields that have a default, and with a union as Avro's own JSON has it.
    const short = parseJson(value.replace('"x"', '{"string":"x"}').replace(',"parent":null', ''));
    assert.deepEqual(await encoder.encode(short, { schemaId: 7 }), bytes);
  });

  it('says which field does not fit', async () => {
    const encoder = new Encoder(schemas('AVRO', JSON.stringify(ORDER)));
    const options = { schemaId: 7 };
    await assert.rejects(encoder.encode({ id: 'x' }, options), /id must be an integer of 64 bits/);
    await assert.rejects(encoder.encode({ id: 1, totl: 1 }, options), /"totl", which shop.Order does not have/);
    await assert.rejects(encoder.encode({ id: 1 }, options), /price is missing/);
    await assert.rejects(encoder.encode({}, { format: 'schema', subject: 'other' }), /no subject other/);
  });

  it('agrees with another implementation on any value', async () => {
    const schema = {
      type: 'record',
      name: 'Any',
      fields: [
        { name: 'i', type: 'int' },
        { name: 'l', type: 'long' },
        { name: 'd', type: 'double' },
        { name: 'b', type: 'boolean' },
        { name: 's', type: ['null', 'string', 'int'] },
        { name: 'a', type: { type: 'array', items: { type: 'map', values: 'string' } } },
      ],
    } as const;
    const type = avro.Type.forSchema(schema as never);
    const source = schemas('AVRO', JSON.stringify(schema));
    const [decoder, encoder] = [new Decoder(source), new Encoder(source)];
    const any = fc.record({
      i: fc.integer(),
      // The other implementation writes longer ones wrongly.
      l: fc.integer({ min: -(2 ** 52), max: 2 ** 52 }),
      d: fc.double({ noNaN: true, noDefaultInfinity: true }),
      b: fc.boolean(),
      s: fc.oneof(fc.constant(null), fc.string(), fc.integer()),
      a: fc.array(fc.dictionary(fc.string(), fc.string())),
    });
    await fc.assert(
      fc.property(any, async (value) => {
        const bytes = Buffer.concat([MARK, type.toBuffer(value)]);
        assert.equal(toJson((await decoder.decode(bytes)).value), toJson(value));
        assert.deepEqual(await encoder.encode(value, { schemaId: 7 }), bytes);
      }),
      { seed: 5 },
    );
  });

  it('chooses the member of a union that keeps the value, or the one that is named', async () => {
    const members = ['int', 'float', 'double', 'bytes', 'string', { type: 'map', values: 'string' }];
    const encoder = new Encoder(schemas('AVRO', JSON.stringify(members)));
    const chosen = async (value: unknown) => members[(await encoder.encode(value, { schemaId: 7 }))![5]! / 2];
    const values = ['123', 'NaN', 'AQI=', 1, 0.5, 0.1 + 0.2, { bytes: 'AQI=' }, { map: { int: 'x' } }];
    const expected = ['string', 'string', 'string', 'int', 'float', 'double', 'bytes', members[5]];
    assert.deepEqual(await Promise.all(values.map(chosen)), expected);
    await assert.rejects(chosen({ int: 'x' }), /must be an integer/);
  });

  it('has durations, and no length before bytes that are the whole value', async () => {
    const duration = schemas('AVRO', '{"type":"fixed","name":"D","size":12,"logicalType":"duration"}');
    const encode = (value: unknown, source = duration) => new Encoder(source).encode(value, { schemaId: 7 });
    const value = { months: 1, days: 2, millis: 2 ** 32 - 1 };
    assert.deepEqual((await new Decoder(duration).decode(await encode(value))).value, value);
    for (const wrong of [{ days: -1 }, { weeks: 1 }]) await assert.rejects(encode(wrong), /months, days and millis/);
    const [source, bytes] = [schemas('AVRO', '"bytes"'), Buffer.from([2, 65])];
    assert.deepEqual(await encode('AkE=', source), Buffer.concat([MARK, bytes]));
    assert.deepEqual((await decode(source, bytes)).value, bytes);
  });

  it('finds types in references', async () => {
    const references = [
      { name: 'a.One', schema: '{"type":"enum","name":"One","namespace":"a","symbols":["X"]}' },
      { name: 'b.Two', schema: '{"type":"record","name":"b.Two","fields":[{"name":"one","type":"a.One"}]}' },
    ];
    const main = '{"type":"record","name":"M","namespace":"b","fields":[{"name":"two","type":"Two"}]}';
    const decoded = await decode(schemas('AVRO', main, references), Buffer.from([0]));
    assert.deepEqual(decoded.value, { two: { one: 'X' } });
  });

  it('ends hostile values and schemas as binary with a reason', async () => {
    const nulls = await decode(
      schemas('AVRO', '{"type":"array","items":"null"}'),
      Buffer.from('feffffffffffff1f00', 'hex'),
    );
    assert.deepEqual([nulls.format, nulls.schemaId], ['binary', 7]);
    assert.match(nulls.reason!, /more than 1000000 values/);
    const list = '{"type":"record","name":"L","fields":[{"name":"next","type":["null","L"]}]}';
    assert.match((await decode(schemas('AVRO', list), Buffer.alloc(100_000, 2))).reason!, /nested more than/);
    assert.match((await decode(schemas('AVRO', '{"type":"record"}'), MARK)).reason!, /cannot be used/);
    assert.match((await decode(schemas('AVRO', '"int"'), Buffer.from([2, 2]))).reason!, /1 bytes are left over/);
    const unknown = await new Decoder(schemas('AVRO', '"int"')).decode(Buffer.from([0, 0, 0, 0, 8, 2]));
    assert.match(unknown.reason!, /no schema 8/);
  });
});

const PROTO = `syntax = "proto3";
package shop;
import "google/protobuf/timestamp.proto";
import "google/protobuf/struct.proto";
import "google/protobuf/wrappers.proto";
import "common/money.proto";
message Other { int32 a = 1; }
message Order {
  enum State { OPEN = 0; PAID = 1; }
  message Line { string sku = 1; sint64 count = 2; }
  int64 id = 1;
  optional string note = 2;
  repeated Line lines = 3;
  map<string, Line> by_name = 4;
  oneof how { string card = 5; bool cash = 6; }
  google.protobuf.Timestamp created_at = 7;
  google.protobuf.Value extra = 8;
  google.protobuf.Int64Value limit = 9;
  State state = 10;
  repeated int32 packed = 11;
  bytes raw = 12;
  common.Money price = 13;
  fixed64 big = 14;
}`;
const MONEY = {
  name: 'common/money.proto',
  schema: 'syntax = "proto3"; package common; message Money { uint64 units = 1; }',
};

describe('Protobuf', () => {
  const source = schemas('PROTOBUF', PROTO, [MONEY]);

  it('reads and writes all kinds of fields', async () => {
    const value = `{"id":-9007199254740993,"note":"x","lines":[{"sku":"a","count":-2}],"by_name":{"k":{"sku":"","count":0}},"cash":false,"created_at":"2026-01-02T03:04:05.678Z","extra":{"a":[1,null,"b"]},"limit":0,"state":"PAID","packed":[1,-1,300],"raw":"AQI=","price":{"units":18446744073709551615},"big":3}`;
    const bytes = await new Encoder(source).encode(parseJson(value), { schemaId: 7, type: 'shop.Order' });
    const decoded = await new Decoder(source).decode(bytes);
    assert.deepEqual([decoded.format, decoded.type], ['protobuf', 'shop.Order']);
    assert.equal(toJson(decoded.value), value);
  });

  it('gives absent fields their default, and leaves out those that can be absent', async () => {
    const decoded = await decode(source, Buffer.from([2, 2]));
    assert.equal(toJson(decoded.value), '{"id":0,"lines":[],"by_name":{},"state":"OPEN","packed":[],"raw":"","big":0}');
  });

  it('finds the message by its indexes, which may be in a header', async () => {
    assert.equal((await decode(source, Buffer.from([0, 8, 5]))).type, 'shop.Other');
    assert.equal((await decode(source, Buffer.from([4, 2, 0]))).type, 'shop.Order.Line');
    assert.match((await decode(source, Buffer.from([2, 8]))).reason!, /no message at 4/);
    const guid = Buffer.concat([Buffer.from([1]), Buffer.from(GUID.replaceAll('-', ''), 'hex'), Buffer.from([0])]);
    const record = { key: null, value: Buffer.from([8, 5]), headers: [{ key: '__value_schema_id', value: guid }] };
    const decoded = await new Decoder(source).value(record);
    assert.deepEqual([decoded.schemaId, decoded.value], [7, { a: 5 }]);
  });

  it('takes the first message if there are no indexes and all fields are known', async () => {
    assert.deepEqual((await decode(source, Buffer.from([8, 5]))).value, { a: 5 });
    assert.equal((await decode(source, Buffer.from([8, 5, 16, 1]))).format, 'binary');
  });

  it('knows the rules of imported messages, groups and extensions', async () => {
    const inner = `syntax = "proto2"; package in; import "common/money.proto";
      message Pay { required int32 id = 1; oneof how { string card = 2; common.Money cash = 3; } extensions 9;
        optional group Note = 4 { required string text = 1; } }`;
    const proto =
      'syntax = "proto2"; import "in.proto"; message M { repeated in.Pay pays = 1; } extend in.Pay { optional int32 tip = 9; }';
    const own = schemas('PROTOBUF', proto, [MONEY, { name: 'in.proto', schema: inner }]);
    const encode = (pay: object) => new Encoder(own).encode({ pays: [pay] }, { schemaId: 7 });
    await assert.rejects(encode({}), /pays\[0\].id is missing/);
    await assert.rejects(encode({ id: 1, note: {} }), /pays\[0\].note.text is missing/);
    await assert.rejects(encode({ id: 1, card: 'a', cash: {} }), /pays\[0\] has both card and cash/);
    const { value } = await new Decoder(own).decode(await encode({ id: 1, note: { text: 'a' }, '[tip]': 2 }));
    assert.deepEqual(value, { pays: [{ id: 1, note: { text: 'a' }, '.tip': 2 }] });
  });

  it('decodes the types of google.type that the registry knows', async () => {
    const proto = `syntax = "proto3"; import "google/type/datetime.proto"; import "google/type/month.proto";
      message M { google.type.DateTime at = 1; google.type.Month month = 2; }`;
    const decoded = await decode(
      schemas('PROTOBUF', proto),
      Buffer.from([0, 0x0a, 6, 0x18, 9, 0x42, 2, 0x08, 60, 0x10, 3]),
    );
    const at = { year: 0, month: 0, day: 9, hours: 0, minutes: 0, seconds: 0, nanos: 0, utc_offset: '60s' };
    assert.deepEqual(decoded.value, { at, month: 'MARCH' });
  });

  it('follows the syntax, the options and the features of a file in presence and packing', async () => {
    const encoded = async (proto: string): Promise<string> => {
      const bytes = await new Encoder(schemas('PROTOBUF', proto)).encode({ a: [1, 2] }, { schemaId: 7 });
      return `${bytes!.subarray(6).toString('hex')} ${toJson((await new Decoder(schemas('PROTOBUF', proto)).decode(bytes)).value)}`;
    };
    const [packed, expanded] = ['0a020102 {"a":[1,2]', '08010802 {"a":[1,2]'];
    for (const [proto, expected] of [
      ['syntax = "proto2"; message M { repeated int32 a = 1; optional int32 b = 2; }', `${expanded}}`],
      ['syntax = "proto2"; message M { repeated int32 a = 1 [packed = true]; }', `${packed}}`],
      ['syntax = "proto3"; message M { repeated int32 a = 1; int32 b = 2; optional int32 c = 3; }', `${packed},"b":0}`],
      ['edition = "2023"; message M { repeated int32 a = 1; int32 b = 2; }', `${packed}}`],
      [
        `edition = "2023"; option features.field_presence = IMPLICIT;
        message M { repeated int32 a = 1 [features = { repeated_field_encoding: EXPANDED }]; int32 b = 2; }`,
        `${expanded},"b":0}`,
      ],
    ] as const)
      assert.equal(await encoded(proto), expected, proto);
  });

  it('shows the types of google.protobuf as JSON does, and reads what has a missing file', async () => {
    const proto = `syntax = "proto3"; package p;
      import "google/protobuf/any.proto"; import "google/protobuf/duration.proto"; import "google/protobuf/field_mask.proto";
      import "confluent/type/decimal.proto"; import "missing.proto";
      message M {
        google.protobuf.Duration d = 1; google.protobuf.FieldMask m = 2; confluent.type.Decimal price = 3; google.protobuf.Any any = 4;
        gone.Type gone = 5; string last = 6;
      }`;
    const own = schemas('PROTOBUF', proto);
    const value = '{"d":"-1.5s","m":"a,b_c","price":-1234567890123456789.01,"gone":"AQI=","last":"x"}';
    const bytes = (await new Encoder(own).encode(parseJson(value), { schemaId: 7 }))!;
    assert.equal(toJson((await new Decoder(own).decode(bytes)).value), value);
    const url = Buffer.from('type.googleapis.com/p.M');
    const any = Buffer.concat([Buffer.from([0x0a, url.length]), url, Buffer.from([0x12, 3, 0x32, 1, 0x79])]);
    const decoded = await decode(own, Buffer.concat([Buffer.from([0, 0x22, any.length]), any]));
    const expected = { any: { '@type': 'type.googleapis.com/p.M', last: 'y' }, last: '' };
    assert.equal(toJson(decoded.value), toJson(expected));
  });

  it('agrees with another implementation on any value', async () => {
    const proto = `syntax = "proto3"; message M { int32 a = 1; uint64 b = 2; sint32 c = 3; double d = 4; string e = 5; repeated sfixed32 f = 6; map<int32, string> g = 7; bool h = 8; M i = 9; }`;
    const type = protobuf.parse(proto, new protobuf.Root()).root.lookupType('M');
    const own = schemas('PROTOBUF', proto);
    const [decoder, encoder] = [new Decoder(own), new Encoder(own)];
    const message = fc.letrec((tie) => ({
      m: fc.record(
        {
          a: fc.integer(),
          b: fc.nat(),
          c: fc.integer(),
          d: fc.double({ noNaN: true, noDefaultInfinity: true }).map((each) => each + 0),
          e: fc.string({ unit: 'grapheme' }),
          f: fc.array(fc.integer()),
          g: fc.dictionary(fc.nat().map(String), fc.string()),
          h: fc.boolean(),
          i: fc.option(tie('m'), { nil: undefined, depthSize: 'small' }),
        },
        { requiredKeys: ['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h'] },
      ),
    })).m;
    await fc.assert(
      fc.property(message, async (value) => {
        const theirs = Buffer.concat([MARK, Buffer.from([0]), type.encode(type.fromObject(value as object)).finish()]);
        const expected = toJson(JSON.parse(JSON.stringify(value)));
        assert.equal(toJson((await decoder.decode(theirs)).value), expected);
        const ours = (await encoder.encode(JSON.parse(JSON.stringify(value)), { schemaId: 7 }))!;
        const options = { defaults: true, longs: Number };
        const read = type.toObject(type.decode(ours.subarray(6)), options);
        assert.deepEqual(read, type.toObject(type.decode(theirs.subarray(6)), options));
      }),
      { seed: 6 },
    );
  });

  it('ends any bytes, quickly', async () => {
    const decoder = new Decoder(source);
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 100 }), async (bytes) => {
        await decoder.decode(Buffer.concat([MARK, Buffer.from([2, 2]), bytes]));
      }),
      { seed: 7, numRuns: 2_000 },
    );
    // 500,000 empty messages with defaults in 1 MB.
    const many = Buffer.alloc(1_000_000);
    for (let at = 0; at < many.length; at += 2) many[at] = 0x1a;
    assert.match(
      (await decode(source, Buffer.concat([Buffer.from([2, 2]), many]))).reason!,
      /more than 1000000 values/,
    );
  });
});

it('reads JSON with a schema', async () => {
  const decoded = await decode(schemas('JSON', '{}'), Buffer.from('{"a":9007199254740993}'));
  assert.deepEqual([decoded.format, decoded.schemaId, decoded.value], ['json-schema', 7, { a: 9007199254740993n }]);
});
