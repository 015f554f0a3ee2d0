import assert from 'node:assert/strict';
import { test } from 'node:test';
import protobuf from 'protobufjs';
import { protobufTypes } from '../../../src/schemas/index.ts';
import { record, startRegistry } from './support.ts';

const PROTOBUF = { schemaType: 'PROTOBUF' };

test('an Avro schema is found with references written out, and attributes in another order', async () => {
  await using registry = await startRegistry();
  const { register, lookUp } = registry;
  const tyre = record('Tyre', ['price', { type: 'bytes', logicalType: 'decimal', precision: 5, scale: 2 }]);
  await register('tyre', tyre);
  await register('seat', record('Seat'));
  const references = ['Tyre', 'Seat'].map((name) => ({ name, subject: name.toLowerCase(), version: 1 }));
  const van = (first: unknown, second: unknown): string => record('Van', ['tyre', first], ['seat', second]);
  const { id } = await register('van', van('Tyre', 'Seat'), { references }, '?normalize=true');
  const reordered = record('Tyre', ['price', { scale: 2, precision: 5, type: 'bytes', logicalType: 'decimal' }]);
  assert.equal((await register('van', van(JSON.parse(reordered), JSON.parse(record('Seat'))))).id, id);
  assert.equal((await lookUp('van', van('Tyre', 'Seat'), { references }, '?normalize=true')).id, id);
  assert.equal(await lookUp('tyre', tyre.replace('"scale":2', '"scale":3')), 40403);
  assert.equal((await lookUp('tyre', `\uFEFF${tyre.replaceAll(',', ',\r\n')}`)).id, 1);
});

test('a map of Protobuf is the same as its entries, unless those move other messages', async () => {
  await using registry = await startRegistry();
  const { register, lookUp, get } = registry;
  const entry = 'message TagsEntry { option map_entry = true; string key = 1; int32 value = 2; }';
  const file = (body: string): string => `syntax = "proto3"; package p; message M { ${body} }`;
  const { id } = await register('m', file('map<string, int32> tags = 1; message Inner {}'), PROTOBUF);
  assert.equal(
    (await lookUp('m', file(`repeated .p.M.TagsEntry tags = 1; message Inner {} ${entry}`), PROTOBUF)).id,
    id,
  );
  assert.equal((await lookUp('m', (await get(`/schemas/ids/${id}?format=serialized`)).schema, PROTOBUF)).id, id);
  // As a compiler has it: the entry is where the field is.
  const compiled = await register('source', file(`repeated TagsEntry tags = 1; ${entry} message Inner {}`), PROTOBUF);
  const descriptor = (await get(`/schemas/ids/${compiled.id}?format=serialized`)).schema;
  const second = await register('m', descriptor, PROTOBUF);
  assert.deepEqual([second.version, second.schema], [2, undefined]);
  const { schema } = await get(`/schemas/ids/${second.id}`);
  const types = await protobufTypes(schema, []);
  assert.deepEqual([types.at([0, 1])?.name, types.at([0])?.fields[0]?.keyType], ['p.M.Inner', 'string']);
  assert.equal(protobuf.parse(schema).root.lookupType('p.M').fieldsArray.length, 1);
});

test('everyday requests for first and deleted versions', async () => {
  await using registry = await startRegistry();
  const { register, send, get } = registry;
  assert.deepEqual(await send('POST', '/compatibility/subjects/s/versions/latest', { schema: '"int"' }), {
    is_compatible: true,
  });
  assert.equal(await send('POST', '/compatibility/subjects/s/versions/1', { schema: '"int"' }), 40402);
  for (const schema of ['"int"', '"long"', '"double"']) await register('s', schema);
  await register('gone', '"int"');
  await send('DELETE', '/subjects/gone');
  for (const version of [3, 2]) assert.equal(await send('DELETE', '/subjects/s/versions/latest'), version);
  assert.deepEqual(await get('/subjects?deletedOnly=true'), ['gone']);
  assert.deepEqual(await get('/subjects/s/versions?deletedOnly=true'), [2, 3]);
  assert.deepEqual(await get('/subjects/s/versions?deletedAsNegative=true'), [1, -2, -3]);
  assert.equal((await get('/subjects/s/versions/latest?deleted=true')).version, 1);
  assert.equal((await get('/subjects/gone/versions/latest?deleted=true')).deleted, true);
});

test('an import takes old schemas as they are, in the place of deleted ones', async () => {
  await using registry = await startRegistry();
  const { register, send, lookUp } = registry;
  await register('old', '"int"');
  await send('DELETE', '/subjects/old');
  await send('PUT', '/config', { normalize: true });
  assert.deepEqual(await send('PUT', '/mode', { mode: 'IMPORT' }), { mode: 'IMPORT' });
  const odd = record('User', ['e-mail', 'string', { default: null, z: 1, a: 2 }]);
  assert.equal((await register('users', odd, { id: 1, version: 4 })).schema, odd);
  await send('PUT', '/mode', { mode: 'READWRITE' });
  assert.deepEqual([(await register('users', odd)).version, (await lookUp('users', odd)).version], [4, 4]);
  assert.equal(await register('others', odd), 42201);
  await send('PUT', '/config', { validateNewSchemas: false });
  assert.equal((await register('others', odd)).version, 1);
});

test('every route of the registry describes its answer', async () => {
  await using registry = await startRegistry();
  type Operation = { tags?: string[]; responses: Record<string, { content?: Record<string, { schema: object }> }> };
  const operations = Object.entries(registry.paths as Record<string, Record<string, Operation>>).flatMap(
    ([path, methods]) =>
      Object.values(methods)
        .filter(({ tags }) => tags?.includes('schema registry'))
        .map(({ responses }) => ({ path, responses })),
  );
  assert(operations.length > 60);
  for (const { path, responses } of operations)
    if (!path.endsWith('/schema') && responses[204] === undefined)
      assert('type' in responses[200]!.content!['application/json']!.schema, path);
  for (const path of ['/schemas/types', '/v1/metadata/id', '/v1/metadata/version', '/v1/metadata/deployment', '/mode'])
    await registry.get(path);
});
