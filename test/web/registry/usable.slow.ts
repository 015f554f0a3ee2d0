import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startRegistry } from './support.ts';

const json = { schemaType: 'JSON' };
/** These can be parsed and compared, but no validator can be built from them. */
const UNUSABLE = [
  { patternProperties: { '(': { type: 'string' } } },
  { allOf: [{ $ref: '#' }] },
  { $schema: 'https://json-schema.org/draft/2020-12/schema', items: [{ type: 'string' }] },
].map((schema) => JSON.stringify(schema));

test('a new schema that validation cannot use is refused, also with force and in a compatibility test', async () => {
  await using registry = await startRegistry();
  for (const schema of UNUSABLE) {
    const request = { method: 'POST', body: { schema, ...json } };
    const { body } = await registry.web.request('/subjects/s/versions?force=true', request);
    assert.equal(body.error_code, 42201, schema);
    assert.match(body.message, /values cannot be checked against it/);
    assert.equal(await registry.send('POST', '/compatibility/subjects/s/versions', request.body), 42201);
  }
  assert.deepEqual(await registry.get('/subjects'), []);
});

test('such a schema can be imported, is found again, and is accepted without validateNewSchemas', async () => {
  await using registry = await startRegistry();
  const { register, send } = registry;
  const [schema] = UNUSABLE;
  await send('PUT', '/mode', { mode: 'IMPORT' });
  assert.equal((await register('imported', schema, { ...json, id: 7, version: 1 })).id, 7);
  await send('PUT', '/mode', { mode: 'READWRITE' });
  assert.equal((await register('imported', schema, json)).id, 7);
  await send('PUT', '/config', { validateNewSchemas: false });
  assert.equal((await register('lenient', schema, json)).version, 1);
});
