import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { test } from 'node:test';
import { findOffsets, LATEST, sendRecords } from '../../../src/client/index.ts';
import { produceApi } from '../../../src/protocol/generated/produce.ts';
import { buildBatch } from '../../../src/protocol/index.ts';
import { record, startRegistry } from './support.ts';

type Registry = Awaited<ReturnType<typeof startRegistry>>;
type Entry = readonly [key: object, value: object | null];

/** The producer id that Chronik's registries write with. */
const OWN = { producerId: 0x52_45_47_49_53_54, producerEpoch: 1, baseSequence: 0 };

async function write({ web, send }: Registry, entries: readonly Entry[], producer = {}): Promise<void> {
  // Creates the topic.
  await send('PUT', '/mode', { mode: 'READWRITE' });
  const json = (value: object | null) => value && Buffer.from(JSON.stringify(value));
  const records = buildBatch(
    entries.map(([key, value]) => ({ key: json(key), value: json(value), timestamp: 1_000 })),
    producer,
  );
  const topicData = [{ name: '_schemas', partitionData: [{ index: 0, records }] }];
  const { responses } = await (await web.services.kafka.controller()).ask(
    produceApi,
    { acks: -1, timeoutMs: 5_000, topicData },
    12,
  );
  assert.equal(responses[0]!.partitionResponses[0]!.errorCode, 0);
}

const version = (subject: string, id: number, schema: string, more = {}): Entry => [
  { keytype: 'SCHEMA', subject, version: 1, magic: 1 },
  { subject, version: 1, id, schema, deleted: false, ...more },
];
const md5 = (text: string): string =>
  createHash('md5')
    .update(text)
    .digest('hex')
    .replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
const earlierGuid = (schema: string): string => md5(`["AVRO",[],null,null]${schema}`);

test("a topic of Confluent's keeps its GUIDs, contexts, settings and old schemas", async () => {
  await using registry = await startRegistry();
  const { get, register, send, lookUp, web } = registry;
  const odd = record('a-b.User', ['name', 'string', { default: null }]);
  const unresolved = 'syntax = "proto3";\n\nimport "gone.proto";\n\nmessage M {\n  Gone gone = 1;\n}\n';
  await write(registry, [
    [{ keytype: 'NOOP', magic: 0 }, null],
    version('users', 7, odd, { references: null }),
    version('secret', 8, '"int"', { md5: Buffer.alloc(16, 0xab).toString('base64') }),
    version('proto', 9, unresolved, { schemaType: 'PROTOBUF' }),
    version('json', 10, '{"type":"any"}', { schemaType: 'JSON' }),
    version('broken', 11, '{"type":"record"}'),
    version('cleared', 12, '"long"', { deleted: true }),
    [{ keytype: 'CLEAR_SUBJECT', subject: null, magic: 0 }, { subject: null }],
    [
      { keytype: 'CONTEXT', tenant: 'default', context: '.empty', magic: 0 },
      { tenant: 'default', context: '.empty' },
    ],
    [
      { keytype: 'CONFIG', subject: 'users', magic: 0 },
      { subject: 'users', compatibilityLevel: 'FULL', alias: null },
    ],
  ]);
  assert.deepEqual(await get('/subjects?deleted=true'), ['broken', 'json', 'proto', 'secret', 'users']);
  assert.deepEqual(
    [await get('/contexts'), await get('/config/users')],
    [['.', '.empty'], { compatibilityLevel: 'FULL' }],
  );
  assert.equal((await get('/schemas/ids/7')).guid, md5(odd));
  for (const guid of [md5(odd), earlierGuid(odd)]) assert.equal((await web.services.schemas.byGuid!(guid))?.id, 7);
  assert.equal((await get(`/schemas/guids/${'AB'.repeat(16)}`)).schema, '"int"');
  assert.equal((await register('users', ` ${odd}`)).id, 7);
  assert.equal((await lookUp('proto', unresolved, { schemaType: 'PROTOBUF' })).id, 9);
  assert.equal((await register('json', '{"type": "any"}', { schemaType: 'JSON' })).id, 10);
  assert.equal((await register('broken', '{"type":"record"}')).id, 11);
  assert.equal(await register('broken', '"int"'), 40901);
  await send('DELETE', '/subjects/users/versions/1');
  assert.equal((await get('/subjects/users/versions/1?deleted=true')).guid, md5(odd));
  const added = await register('new', '"bytes"');
  assert.deepEqual([added.id, added.guid], [13, md5('"bytes"')]);
});

test('what Chronik 0.2 wrote keeps its GUIDs and the meaning of its references', async () => {
  await using registry = await startRegistry();
  const { get, register, send } = registry;
  const wheel = record('Wheel');
  const references = [{ name: 'Wheel', subject: 'wheel', version: 1 }];
  await write(
    registry,
    [
      version('wheel', 1, wheel),
      version(':.eu:bike', 1, record('Bike', ['wheel', 'Wheel']), { references }),
      version('odd', 2, '"int"', { metadata: 'text', ruleSet: { domainRules: [1] } }),
    ],
    OWN,
  );
  assert.equal((await get('/schemas/ids/1')).guid, earlierGuid(wheel));
  for (const guid of [earlierGuid(wheel), md5(wheel)])
    assert.equal((await get(`/schemas/guids/${guid}`)).schema, wheel);
  const copy = await register('copy', wheel);
  assert.deepEqual([copy.id, copy.guid], [1, earlierGuid(wheel)]);
  assert.equal((await register('odd', '"long"')).version, 2);
  await register(':.eu:wheel', record('Wheel', ['size', 'int']));
  const bike = ` ${record('Bike', ['wheel', 'Wheel'])}`;
  assert.equal((await registry.lookUp(':.eu:bike', bike, { references })).id, 1);
  assert.equal((await register(':.eu:bike', bike, { references })).version, 1);
  await register(':.eu:bike', undefined, { metadata: { properties: { a: 'b' } } });
  await send('DELETE', '/subjects/:.eu:bike/versions/1');
  for (const number of [1, 2])
    assert.match(
      (await get(`/subjects/:.eu:bike/versions/${number}?deleted=true&format=resolved`)).schema,
      /"name":"Wheel"/,
    );
});

test('Protobuf that Chronik 0.2 stored has the same id in further subjects of its context', async () => {
  await using registry = await startRegistry();
  const more = { schemaType: 'PROTOBUF' };
  const stored = 'syntax = "proto3";\n\npackage a;\n\nmessage M {\n  string b = 2;\n  int32 a = 1;\n}\n';
  await write(registry, [version('first', 5, stored, more)], OWN);
  const sent = 'syntax="proto3"; package a; message M { string b=2; int32 a=1; }';
  const second = await registry.register('second', sent, more);
  assert.deepEqual([second.id, second.guid], [5, (await registry.get('/subjects/first/versions/1')).guid]);
  assert.equal((await registry.register('sorted', sent, more, '?normalize=true')).id, 6);
  assert.equal((await registry.register(':.eu:first', sent, more)).id, 1);
});

const GLOBAL_SETTINGS: readonly Entry[] = [
  [{ keytype: 'CONFIG', subject: null, magic: 0 }, { compatibilityLevel: 'FULL' }],
  [{ keytype: 'MODE', subject: null, magic: 0 }, { mode: 'READONLY' }],
];

test('a global level and mode of Chronik 0.2 protect named contexts until they are removed', async () => {
  await using registry = await startRegistry();
  const { register, send } = registry;
  await write(registry, [version(':.eu:size', 1, '"int"'), ...GLOBAL_SETTINGS], OWN);
  assert.equal(await register(':.eu:other', '"int"'), 42205);
  await send('PUT', '/mode', { mode: 'READWRITE' });
  await send('PUT', '/config', { normalize: true });
  assert.equal(await register(':.eu:size', '"long"'), 40901);
  await send('PUT', '/mode', { mode: 'READONLY' });
  assert.equal(await register(':.eu:other', '"int"'), 42205);
  for (const path of ['/mode', '/config']) await send('DELETE', path);
  await send('PUT', '/config', { compatibility: 'FULL' });
  await send('PUT', '/mode', { mode: 'READONLY' });
  assert.equal((await register(':.eu:size', '"long"')).version, 2);
});

test("a global level and mode of Confluent's are for the default context", async () => {
  await using registry = await startRegistry();
  await write(registry, [version(':.eu:size', 1, '"int"'), ...GLOBAL_SETTINGS]);
  assert.equal((await registry.register(':.eu:size', '"long"')).version, 2);
});

test('equal texts of two types get different ids and GUIDs', async () => {
  await using registry = await startRegistry();
  const text = '{"type":"string","title":"x"}';
  const [avro, json] = [await registry.register('a', text), await registry.register('b', text, { schemaType: 'JSON' })];
  assert.notEqual(avro.id, json.id);
  assert.equal((await registry.get(`/schemas/guids/${avro.guid}`)).schemaType, undefined);
  assert.equal((await registry.get(`/schemas/guids/${json.guid}`)).schemaType, 'JSON');
});

test("of two records that collided in Redpanda's topic, only the one at its expected offset counts", async () => {
  await using registry = await startRegistry();
  await registry.send('PUT', '/mode', { mode: 'READWRITE' });
  const { offset } = (await findOffsets(registry.web.services.kafka, '_schemas', [0], LATEST, true)).get(0)!;
  const records = ['"int"', '"long"'].map((schema, node) => {
    const [key, value] = version('users', 1, schema);
    return {
      key: Buffer.from(JSON.stringify({ ...key, seq: offset, node })),
      value: Buffer.from(JSON.stringify(value)),
    };
  });
  await sendRecords(registry.web.services.kafka, { topic: '_schemas', partition: 0 }, records);
  assert.equal((await registry.get('/schemas/ids/1')).schema, '"int"');
});
