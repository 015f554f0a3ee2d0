import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import avsc from 'avsc';
import protobuf from 'protobufjs';
import { type Decoded, Decoder, formerNames, type SchemaSource, type StoredSchema } from '../../src/decoding/index.ts';

/** The versions of one subject, whose ids count from 1. Objects are Avro, and texts the messages of proto3. */
class Subject {
  readonly #versions: StoredSchema[] = [];
  readonly source: SchemaSource;
  readonly decoder: Decoder;

  constructor(versions: readonly (object | string)[], name = 'orders-value') {
    this.source = {
      byId: async (id) => this.#versions[id - 1],
      newest: async (subject, count) => (subject === name ? this.#versions.toReversed().slice(0, count) : []),
    };
    this.decoder = new Decoder(this.source, { followsCurrentSchema: true }).forTopic('orders');
    for (const each of versions) this.add(each);
  }

  add(given: object | string): void {
    const isAvro = typeof given === 'object';
    const schema = isAvro ? JSON.stringify(given) : `syntax = "proto3"; ${given}`;
    this.#versions.push({ id: this.#versions.length + 1, type: isAvro ? 'AVRO' : 'PROTOBUF', schema, references: [] });
  }

  /** Decodes a value of the first version. */
  async read(payload: Uint8Array): Promise<Decoded> {
    const indexes = this.#versions[0]!.type === 'AVRO' ? [] : [0];
    return this.decoder.value({ key: null, value: Buffer.from([0, 0, 0, 0, 1, ...indexes, ...payload]), headers: [] });
  }
}

const record = (fields: object[], name = 'Order', more = {}) => ({ type: 'record', name, fields, ...more });
const field = (name: string, type: unknown, more = {}) => ({ name, type, ...more });
const avroType = (schema: object) => avsc.Type.forSchema(schema as never, { wrapUnions: false });
const plainly = (value: unknown): unknown => JSON.parse(JSON.stringify(value));
const colour = (symbols: string[], more = {}) => ({ type: 'enum', name: 'Colour', symbols, ...more });

describe('Avro', () => {
  const item = record([field('sku', 'string')], 'Item');
  const newItem = record([field('code', 'string', { aliases: ['sku'] }), field('qty', 'int', { default: 1 })], 'Line', {
    aliases: ['Item'],
  });
  const changes: readonly (readonly [old: unknown, now: unknown, value: unknown])[] = [
    ['int', 'long', -5],
    ['int', 'double', 2 ** 31 - 1],
    ['long', 'double', 2 ** 40],
    ['float', 'double', 0.1],
    ['string', 'bytes', 'é'],
    ['bytes', 'string', Buffer.from('é')],
    ['int', ['null', 'string', 'long'], 7],
    [['null', 'string'], ['string', 'int', 'null'], 'a'],
    [['int', 'boolean'], ['boolean', 'double'], 3],
    [colour(['RED', 'BLUE']), colour(['BLUE', 'GREY', 'RED']), 'RED'],
    [colour(['RED', 'BLUE']), colour(['BLUE', 'OTHER'], { default: 'OTHER' }), 'RED'],
    [item, newItem, { sku: 'a' }],
    [{ type: 'array', items: item }, { type: 'array', items: ['null', newItem] }, [{ sku: 'a' }, { sku: 'b' }]],
    [{ type: 'map', values: item }, { type: 'map', values: newItem }, { k: { sku: 'a' } }],
    [['null', 'Order'], ['null', 'Order'], { old: { old: null } }],
  ];
  const defaults: readonly (readonly [type: unknown, value: unknown])[] = [
    ['boolean', true],
    ['double', 1.5],
    ['bytes', '\u00ff\u0000'],
    [{ type: 'fixed', name: 'Two', size: 2 }, 'ab'],
    [colour(['RED', 'BLUE']), 'BLUE'],
    [['string', 'null'], 'text'],
    [{ type: 'array', items: 'long' }, [1, 2]],
    [{ type: 'map', values: newItem }, { k: { code: 'a' } }],
  ];

  test('reads older records as another implementation does with the newest schema', async () => {
    const cases = [
      ...changes.map(([old, now, value]) => [
        [field('old', old)],
        [field('now', now, { aliases: ['old'] })],
        { old: value },
      ]),
      ...defaults.map(([type, value]) => [
        [field('id', 'int')],
        [field('new', type, { default: value }), field('id', 'int')],
        { id: 1 },
      ]),
    ] as [object[], object[], unknown][];
    for (const [old, now, value] of cases) {
      const [writer, reader] = [avroType(record(old)), avroType(record(now))];
      const bytes = writer.toBuffer(value);
      const decoded = await new Subject([record(old), record(now)]).read(bytes);
      const expected = reader.fromBuffer(bytes, reader.createResolver(writer));
      assert.deepEqual(
        [plainly(decoded.value), decoded.unresolved],
        [plainly(expected), undefined],
        JSON.stringify(now),
      );
    }
  });

  test('gives defaults their logical types and all digits, and keeps the unit that a time was written in', async () => {
    const time = (unit: string) => ({ type: 'long', logicalType: `timestamp-${unit}` });
    const big = (JSON as unknown as { rawJSON(text: string): unknown }).rawJSON('9007199254740993');
    const subject = new Subject([
      record([field('a', time('millis')), field('b', 'long')]),
      record([
        field('a', time('micros')),
        field('b', time('millis')),
        field('day', { type: 'int', logicalType: 'date' }, { default: 1 }),
        field('big', 'long', { default: big }),
      ]),
    ]);
    const [a, b] = ['1970-01-01T00:00:00.001Z', '1970-01-01T00:00:00.002Z'];
    assert.deepEqual((await subject.read(Buffer.from([2, 4]))).value, {
      a,
      b,
      day: '1970-01-02',
      big: 9007199254740993n,
    });
  });

  test('keeps as written what the newest schema lacks or cannot read, and says why', async () => {
    const first = record([field('id', 'int'), field('colour', colour(['RED']))]);
    for (const [now, why] of [
      [record([field('id', 'int')]), undefined],
      [record([field('id', 'string')]), 'id was int and is string'],
      [record([field('cents', 'int')]), 'cents is new and has no default'],
      [
        record([field('cents', 'int', { default: 'x' })]),
        'the default of cents cannot be used: it does not fit its type',
      ],
      [record([field('colour', colour(['BLUE']))]), 'the enum Colour no longer has RED'],
      [record([], 'Other'), 'the type was Order and is Other'],
      ['message Order {}', 'it is AVRO, not PROTOBUF'],
    ] as const) {
      const { value, unresolved } = await new Subject([first, now]).read(Buffer.from([2, 0]));
      const expected = why && `schema 1 does not fit the newest schema of orders-value: ${why}`;
      assert.deepEqual([value, unresolved], [{ id: 1, colour: 'RED' }, expected]);
    }
  });

  test('a subject that is named after a record type is not followed, with a warning', async () => {
    const versions = [record([field('a', 'int')]), record([field('b', 'int', { aliases: ['a'] })])];
    for (const name of ['Order', 'orders-Order']) {
      const { value, unresolved } = await new Subject(versions, name).read(Buffer.from([2]));
      assert.deepEqual(value, { a: 1 });
      assert.match(unresolved!, /named after its topic/);
    }
  });
});

describe('Protobuf', () => {
  const order = (fields: string, others = '') => `message Order { ${fields} } ${others}`;
  const typeOf = (text: string) =>
    protobuf.parse(`syntax = "proto3"; ${text}`, { keepCase: true }).root.lookupType('Order');

  test('reads older records as another implementation does with the newest schema', async () => {
    const cases: readonly (readonly [string, string, object])[] = [
      [order('int32 a = 1; string b = 2;'), order('string a = 2; int64 b = 1;'), { a: -1, b: 'x' }],
      [
        order('int32 a = 1;'),
        order('bool a = 1; string s = 2; repeated int32 r = 3; map<string, int32> m = 4;'),
        { a: 2 },
      ],
      [order('int64 a = 1;'), order('int32 a = 1;'), { a: 2 ** 32 + 5 }],
      [
        order('bytes a = 1; string b = 2;'),
        order('string a = 1; repeated string b = 2;'),
        { a: Buffer.from('é'), b: 'x' },
      ],
      [
        order('int32 a = 1; E e = 2;', 'enum E { X = 0; Y = 1; }'),
        order('E a = 1; E e = 2;', 'enum E { X = 0; Z = 1; }'),
        { a: 1, e: 1 },
      ],
      [
        order('A one = 1; repeated A all = 2; map<string, A> named = 3;', 'message A { int32 x = 1; }'),
        order('B first = 1; repeated B all = 2; map<string, B> named = 3;', 'message B { int32 y = 1; double z = 2; }'),
        { one: { x: 1 }, all: [{ x: 2 }], named: { k: { x: 3 } } },
      ],
    ];
    for (const [old, now, value] of cases) {
      const bytes = typeOf(old).encode(value).finish();
      const expected = typeOf(now).toObject(typeOf(now).decode(bytes), {
        defaults: true,
        longs: Number,
        enums: String,
      });
      const decoded = await new Subject([old, now]).read(bytes);
      assert.deepEqual([decoded.value, decoded.unresolved], [plainly(expected), undefined], now);
    }
  });

  test('keeps as written what the newest schema lacks or would misread, and says why', async () => {
    for (const [now, why] of [
      [order(''), undefined],
      [order('sint32 id = 1;'), 'id of Order was int32 and is sint32'],
      ['message Other {}', 'there is no message Order'],
    ] as const) {
      const { value, unresolved } = await new Subject([order('int32 id = 1;'), now]).read(Buffer.from([8, 3]));
      assert.deepEqual([value, unresolved?.split(': ')[1]], [{ id: 3 }, why]);
    }
  });

  test('former names come from all versions, except those that a field has now', async () => {
    const versions = [
      ['a', 'b'],
      ['c', 'b'],
      ['d', 'a'],
    ].map(([first, second]) =>
      order('repeated In all = 1;', `message In { int32 ${first} = 1; int32 ${second} = 2; }`),
    );
    const names = await formerNames(new Subject(versions).source, 'orders');
    assert.deepEqual([...names].filter(([former]) => former.startsWith('value.all')).sort(), [
      ['value.all.b', 'value.all.a'],
      ['value.all.c', 'value.all.d'],
    ]);
  });
});

test('a fingerprint changes with the decoded values, and only after the schemas have expired', async () => {
  const fields = [field('id', 'int'), field('colour', colour(['RED']))];
  const proto = (own: string, symbols = '') => `message Order { ${own} } enum E { X = 0; ${symbols} }`;
  const histories = [
    [record(fields), record(fields.toReversed(), 'Order', { doc: 'text' }), false],
    [record(fields), record([...fields, field('note', ['null', 'string'], { default: null })]), false],
    [record(fields), record([field('id', ['null', 'long']), field('colour', colour(['BLUE', 'RED']))]), false],
    [record(fields), record([]), false],
    [record(fields), record([...fields, field('tier', 'int', { default: 0 })]), true],
    [record(fields), record([field('key', 'int', { aliases: ['id'] })]), true],
    [proto('E e = 1;'), proto('E e = 1; optional int32 n = 2; Order next = 3;', 'Y = 1;'), false],
    [proto('E e = 1;'), proto('E e = 1; int32 n = 2;'), true],
    [proto('E e = 1;'), proto('E other = 1;'), true],
  ] as const;
  for (const [old, now, isChanged] of histories) {
    const subject = new Subject([old]);
    const before = await subject.decoder.fingerprint(1);
    subject.add(now);
    assert.equal(await subject.decoder.fingerprint(1), before);
    subject.decoder.expireSchemas();
    assert.equal((await subject.decoder.fingerprint(1)) !== before, isChanged, JSON.stringify(now));
  }
});

test('keys follow their own subject, also with the schema of a value', async () => {
  const versions = [record([field('a', 'int')]), record([field('b', 'int', { aliases: ['a'] })])];
  const { decoder } = new Subject(versions, 'orders-key');
  const seen = new Map<number | string, string>();
  decoder.onSchema = (key, fingerprint) => seen.set(key, fingerprint);
  const bytes = Buffer.from([0, 0, 0, 0, 1, 2]);
  const both = { key: bytes, value: bytes, headers: [] };
  assert.deepEqual([(await decoder.key(both)).value, (await decoder.value(both)).value], [{ b: 1 }, { a: 1 }]);
  assert.equal(new Set(seen.values()).size, 2);
  for (const [key, fingerprint] of seen) assert.equal(await decoder.fingerprint(key), fingerprint);
});
