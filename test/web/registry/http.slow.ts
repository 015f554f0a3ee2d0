import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { registryModule } from '../../../src/web/registry/index.ts';
import { startWeb, type TestWeb } from '../host/support/web.ts';

const user = (...fields: unknown[]) => JSON.stringify({ type: 'record', name: 'User', fields });
const name = { name: 'name', type: 'string' };

let web: TestWeb;
before(async () => {
  web = await startWeb([registryModule]);
});
after(() => web[Symbol.asyncDispose]());

async function send(method: string, path: string, body?: unknown) {
  const { status, body: answer } = await web.request(path, { method, body });
  return status === 200 ? answer : [status, answer.error_code];
}
const register = (subject: string, schema: string, more = {}) =>
  send('POST', `/subjects/${encodeURIComponent(subject)}/versions`, { schema, ...more });

test('a registered schema is found by its id, its subject and its text', async () => {
  const schema = user(name);
  const { id } = await register('users-value', schema);
  assert.equal(
    (await send('GET', `/schemas/ids/${id}`)).schema,
    '{"type":"record","name":"User","fields":[{"name":"name","type":"string"}]}',
  );
  const latest = await send('GET', '/subjects/users-value/versions/latest');
  assert.deepEqual([latest.subject, latest.version, latest.id], ['users-value', 1, id]);
  const found = await send('POST', '/subjects/users-value?normalize=False&deleted=false', { schema: ` ${schema} ` });
  assert.deepEqual([found.version, found.id], [1, id]);
  assert.equal((await register('users-value', schema)).version, 1);
  assert.equal((await web.services.schemas.byId(id))?.type, 'AVRO');
  assert.equal(await web.services.schemas.byId(9999), undefined);
});

test('the same schema has the same id in every subject', async () => {
  const schema = user(name, { name: 'same', type: 'int' });
  const first = await register('same-1', schema);
  const second = await register('same-2', schema);
  assert.equal(first.id, second.id);
  assert.deepEqual(await send('GET', `/schemas/ids/${first.id}/subjects`), ['same-1', 'same-2']);
  assert.deepEqual(await send('GET', `/schemas/ids/${first.id}/versions`), [
    { subject: 'same-1', version: 1 },
    { subject: 'same-2', version: 1 },
  ]);
});

test('an incompatible schema is refused with a reason', async () => {
  await register('strict', user(name));
  const { status, body } = await web.request('/subjects/strict/versions', {
    method: 'POST',
    body: { schema: user(name, { name: 'age', type: 'int' }) },
  });
  assert.equal(status, 409);
  assert.equal(body.error_code, 40901);
  assert.match(body.message, /READER_FIELD_MISSING_DEFAULT_VALUE.*'age'/);
  assert.equal((await register('strict', user(name, { name: 'age', type: 'int', default: 0 }))).version, 2);
});

test('deleted schemas can be read by id until they are deleted permanently', async () => {
  const { id } = await register('old', user(name, { name: 'old', type: 'int' }));
  assert.deepEqual(await send('DELETE', '/subjects/old?permanent=true'), [404, 40405]);
  assert.deepEqual(await send('DELETE', '/subjects/old'), [1]);
  assert.deepEqual(await send('DELETE', '/subjects/old'), [404, 40404]);
  assert.deepEqual(await send('GET', '/subjects/old/versions'), [404, 40401]);
  assert.deepEqual(await send('GET', '/subjects/old/versions?deleted=true'), [1]);
  assert.equal((await send('GET', `/schemas/ids/${id}`)).schema.includes('old'), true);
  assert.deepEqual(await send('DELETE', '/subjects/old?permanent=true'), [1]);
  assert.deepEqual(await send('GET', `/schemas/ids/${id}`), [404, 40403]);
  const next = await register('old', user(name, { name: 'older', type: 'int' }));
  assert.deepEqual([next.version, next.id > id], [1, true]);
});

test('names of subjects can contain any characters', async () => {
  for (const subject of ['a/b c?d#e%f', 'ä中😀', 'x:y']) {
    const { id } = await register(subject, user(name, { name: 'odd', type: 'int' }));
    assert.equal((await send('GET', `/subjects/${encodeURIComponent(subject)}/versions/1`)).id, id);
    assert.equal((await send('GET', '/subjects')).includes(subject), true);
  }
});

test('each mistake has the status and code that clients expect', async () => {
  await register('codes', user(name));
  const expected: readonly (readonly [method: string, path: string, body: unknown, answer: [number, number]])[] = [
    ['GET', '/subjects/none/versions', undefined, [404, 40401]],
    ['GET', '/subjects/codes/versions/9', undefined, [404, 40402]],
    ['GET', '/subjects/codes/versions/x', undefined, [422, 42202]],
    ['GET', '/subjects/codes/versions/0', undefined, [422, 42202]],
    ['GET', '/schemas/ids/99999', undefined, [404, 40403]],
    ['GET', '/config/codes', undefined, [404, 40408]],
    ['GET', '/mode/codes', undefined, [404, 40409]],
    ['PUT', '/config', { compatibility: 'SOME' }, [422, 42203]],
    ['PUT', '/mode', { mode: 'SOME' }, [422, 42204]],
    ['PUT', '/mode/codes', { mode: 'IMPORT' }, [422, 42205]],
    ['POST', '/subjects/codes', { schema: user(name, { name: 'b', type: 'int' }) }, [404, 40403]],
    ['POST', '/subjects/none', { schema: user(name) }, [404, 40401]],
    ['POST', '/subjects/codes/versions', { schema: '{"type": "recor"}' }, [422, 42201]],
    ['POST', '/subjects/codes/versions', { schema: '"string"', schemaType: 'XML' }, [422, 42201]],
    ['POST', '/subjects/none/versions', {}, [422, 42201]],
    ['POST', '/subjects/codes/versions', { schema: '"string"', id: 7 }, [422, 42205]],
    ['DELETE', '/subjects/codes/versions/1?permanent=true', undefined, [404, 40407]],
  ];
  for (const [method, path, body, answer] of expected)
    assert.deepEqual(await send(method, path, body), answer, `${method} ${path}`);
});

test('schemas reference others, which cannot be deleted meanwhile', async () => {
  await register('base', JSON.stringify({ type: 'fixed', name: 'n.Hash', size: 16 }));
  const references = [{ name: 'n.Hash', subject: 'base', version: 1 }];
  assert.deepEqual(await register('uses', '{"type":"array","items":"n.Hash"}'), [422, 42201]);
  const { id } = await register('uses', '{"type":"array","items":"n.Hash"}', { references });
  assert.deepEqual(await send('GET', '/subjects/base/versions/1/referencedby'), [id]);
  assert.deepEqual(await send('DELETE', '/subjects/base'), [422, 42206]);
  const resolved = await send('GET', `/schemas/ids/${id}?format=resolved`);
  assert.match(resolved.schema, /"size":16/);
  assert.deepEqual(
    (await web.services.schemas.byId(id))?.references.map((each) => each.name),
    ['n.Hash'],
  );
  await send('DELETE', '/subjects/uses');
  assert.deepEqual(await send('DELETE', '/subjects/base'), [1]);
});

test('schemas are imported with their ids and versions', async () => {
  await send('PUT', '/mode/imported', { mode: 'IMPORT' });
  const schema = user(name, { name: 'imported', type: 'int' });
  assert.deepEqual(await register('imported', schema), [422, 42205]);
  const { id, version } = await register('imported', schema, { id: 5000, version: 7 });
  assert.deepEqual([id, version], [5000, 7]);
  assert.deepEqual(await register('imported', user(name), { id: 5000, version: 8 }), [422, 42205]);
  assert.deepEqual(await send('DELETE', '/mode/imported'), { mode: 'IMPORT' });
  // What was read can be sent back to another subject.
  const answer = await send('GET', '/subjects/imported/versions/7');
  const copy = await register('copied', answer.schema, answer);
  assert.deepEqual([copy.id, copy.version], [5000, 1]);
  assert.equal((await register('copied-2', user({ name: 'next', type: 'int' }))).id, 5001);
});

test('a subject has the settings of all subjects until it has its own', async () => {
  const level = async (path: string) => (await send('GET', path)).compatibilityLevel;
  await register('levels', user(name));
  assert.equal(await level('/config/levels?defaultToGlobal=true'), 'BACKWARD');
  assert.deepEqual(await send('PUT', '/config/levels', { compatibility: 'none' }), { compatibility: 'NONE' });
  assert.equal(await level('/config/levels'), 'NONE');
  assert.equal((await register('levels', '"int"')).version, 2);
  await send('PUT', '/mode/levels', { mode: 'READONLY' });
  assert.deepEqual(await register('levels', '"long"'), [422, 42205]);
  await send('DELETE', '/mode/levels');
  await send('DELETE', '/config/levels');
  assert.deepEqual(await send('GET', '/config/levels'), [404, 40408]);
  await send('PUT', '/config/other', { alias: 'levels', compatibility: 'NONE' });
  assert.deepEqual(await send('PUT', '/config/other', { compatibility: null }), { alias: 'levels' });
  assert.deepEqual(await send('GET', '/subjects/other/versions'), [1, 2]);
});

test('a context has ids of its own', async () => {
  const schema = user(name, { name: 'context', type: 'int' });
  const { id } = await register(':.sales:orders', schema);
  assert.equal(id, 1);
  assert.deepEqual(await send('GET', '/contexts'), ['.', '.sales']);
  assert.deepEqual(await send('GET', '/contexts/.sales/subjects'), [':.sales:orders']);
  assert.equal((await send('GET', '/contexts/.sales/subjects/orders/versions/1')).id, 1);
  assert.match((await send('GET', '/schemas/ids/1?subject=:.sales:')).schema, /context/);
  // Records do not say their context: the default one counts.
  const { schemas } = web.services;
  assert.match((await schemas.latest!(':.sales:orders'))!.schema, /context/);
  assert.doesNotMatch((await schemas.byId(1))!.schema, /context/);
});

test('metadata and rules are kept, and go on to the next version', async () => {
  const metadata = { properties: { owner: 'shop' }, tags: { 'User.name': ['PII'] } };
  const ruleSet = {
    domainRules: [{ name: 'r', kind: 'CONDITION', mode: 'WRITE', type: 'CEL', expr: 'true', disabled: false }],
  };
  await register('contract', user(name), { metadata, ruleSet });
  await register('contract', user(name, { name: 'b', type: 'int', default: 0 }));
  const latest = await send('GET', '/subjects/contract/metadata?key=owner&value=shop');
  assert.deepEqual([latest.version, latest.metadata, latest.ruleSet], [2, metadata, ruleSet]);
});

test('the console is told what a change would do, and nothing happens', async () => {
  await register('preview', user(name));
  const path = '/_api/schemas/subjects/preview';
  const wrong = { schema: user(name, { name: 'b', type: 'int' }) };
  const { refusal } = await send('POST', `${path}/versions?dryRun=true`, wrong);
  assert.match(refusal, /The field 'b' .* in the new schema has no default value and is missing in version 1/);
  const invalid = await send('POST', `${path}/versions?dryRun=true`, { schema: '{"type": "recor"}' });
  assert.match(invalid.refusal, /Undefined schema: recor/);
  const right = { schema: user(name, { name: 'b', type: 'int', default: 0 }) };
  assert.match((await send('POST', `${path}/versions?dryRun=true`, right)).effects[0], /Registers version 2/);
  assert.match((await send('DELETE', `${path}?dryRun=true`)).effects[0], /the only version of preview/);
  const settings = { compatibility: 'FULL', mode: 'READONLY' };
  assert.equal((await send('PUT', `${path}/settings?dryRun=true`, settings)).effects.length, 2);
  assert.deepEqual(await send('GET', '/config/preview'), [404, 40408]);
  await send('PUT', `${path}/settings`, settings);
  assert.match((await send('DELETE', `${path}?dryRun=true`)).refusal, /read-only mode/);
  assert.deepEqual(await send('DELETE', path), [422, 42205]);
  await send('PUT', `${path}/settings`, { compatibility: null, mode: null });
  const subject = await send('GET', path);
  assert.deepEqual([subject.versions.length, subject.compatibilitySource, subject.ownMode], [1, 'default', null]);
  const list = await send('GET', '/_api/schemas/subjects?filter=PREV&sort=-id&limit=1');
  assert.deepEqual([list.total, list.subjects[0].subject], [1, 'preview']);
});

test('the console deletes for good only on request, however often a deletion is repeated', async () => {
  await register('repeated', user(name));
  const path = '/_api/schemas/subjects/repeated';
  for (const address of [`${path}/versions/1`, `${path}/versions/1`, path]) await send('DELETE', address);
  assert.equal((await send('GET', path)).versions.length, 1);
  assert.equal((await send('DELETE', `${path}?permanent=true&dryRun=true`)).confirm, 'repeated');
  await send('DELETE', `${path}?permanent=true`);
  assert.deepEqual(await send('GET', path), [404, 40401]);
});

test("Confluent's routes ignore unknown options, and those of the console refuse them", async () => {
  assert.ok((await send('POST', '/subjects/newer-client/versions?new=1', { schema: user(name), newer: 1 })).id > 0);
  assert.deepEqual(await send('PUT', '/_api/schemas/settings', { compatibility: 'FULL', newer: 1 }), [400, 400]);
});

test('clients may send no body with the type of one', async () => {
  await register('empty', user(name));
  const headers = { 'content-type': 'application/vnd.schemaregistry.v1+json' };
  const { status, headers: answered } = await web.request('/subjects/empty', { method: 'DELETE', headers });
  assert.equal(status, 200);
  assert.match(answered.get('content-type')!, /^application\/vnd\.schemaregistry\.v1\+json/);
});

test('with the lenient policy, optional properties of JSON Schema come and go', async () => {
  const schema = (properties: object, more = {}) =>
    [JSON.stringify({ type: 'object', properties, ...more }), { schemaType: 'JSON' }] as const;
  const [a, b] = [{ a: { type: 'string' } }, { b: { type: 'string' } }];
  await register('lenient', ...schema(a));
  assert.deepEqual(await register('lenient', ...schema({ ...a, ...b })), [409, 40901]);
  await send('PUT', '/config/lenient', { compatibility: 'FULL', compatibilityPolicy: 'LENIENT' });
  assert.equal((await register('lenient', ...schema({ ...a, ...b }))).version, 2);
  assert.equal((await register('lenient', ...schema(b))).version, 3);
  assert.deepEqual(await register('lenient', ...schema({ ...a, ...b }, { required: ['a'] })), [409, 40901]);
});
