import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RecordSides } from '../../../src/decoding/index.ts';
import { record, startRegistry } from './support.ts';

const [pet, car, bike] = ['Pet', 'Car', 'Bike'].map((name) => record(name)) as [string, string, string];

test('an id means the schema of the context that has the subject', async () => {
  await using registry = await startRegistry();
  const { get, register } = registry;
  await register('pets-value', pet);
  await register(':.eu:cars-value', car);
  assert.equal((await get('/schemas/ids/1')).schema, pet);
  assert.equal((await get('/schemas/ids/1?subject=cars-value')).schema, car);
  assert.equal((await get('/schemas/ids/1?subject=unknown-value')).schema, pet);
  assert.equal(await get('/schemas/ids/1?subject=:.us:cars-value'), 40403);
  assert.equal(await get('/contexts/.us/schemas/ids/1'), 40403);
  assert.deepEqual(await get('/schemas/ids/1/versions?subject=cars-value'), [
    { subject: ':.eu:cars-value', version: 1 },
  ]);
  assert.equal((await get('/subjects/cars-value/versions/latest')).subject, ':.eu:cars-value');
  // Known here a moment ago as another context's.
  await register(':.us:bikes-value', bike);
  assert.equal((await get('/schemas/ids/1?subject=bikes-value')).schema, bike);
});

test('records are decoded and encoded in the context of their topic', async () => {
  await using registry = await startRegistry();
  await registry.register('refunds-value', record('Refund', ['cents', 'int']));
  await registry.register(':.eu:visits-value', record('Visit', ['minutes', 'int']));
  const sides = new RecordSides(registry.web.services.schemas);
  const bytes = await sides
    .forTopic('visits')
    .encoder.encode({ minutes: 7 }, { format: 'schema', subject: 'visits-value' });
  const decoded = async (topic: string) => JSON.stringify((await sides.forTopic(topic).decoder.decode(bytes)).value);
  assert.deepEqual([await decoded('visits'), await decoded('refunds')], ['{"minutes":7}', '{"cents":7}']);
  await assert.rejects(
    sides.forTopic('refunds').encoder.encode({ cents: 7 }, { format: 'schema', subject: 'visits-value' }),
    /means a schema of another context/,
  );
});

test('decoders get no schema for an id that several named contexts have', async () => {
  await using registry = await startRegistry();
  await registry.register(':.eu:cars-value', car);
  assert.equal((await registry.web.services.schemas.byId(1))?.schema, car);
  await registry.register(':.us:bikes-value', bike);
  assert.equal(await registry.web.services.schemas.byId(1), undefined);
});

test('a reference is in the context of its schema, and is read anew when it is replaced', async () => {
  await using registry = await startRegistry();
  const { get, register, send } = registry;
  const wheel = (type: string): string => record('Wheel', ['size', type]);
  const references = [{ name: 'Wheel', subject: 'wheel', version: 1 }];
  const withWheel = record('Bike', ['wheel', 'Wheel']);
  const sizeOf = async (subject: string) =>
    /"size","type":"(\w+)"/.exec((await get(`/subjects/${subject}/versions/1?format=resolved`)).schema)![1];
  await register('wheel', wheel('int'));
  await register('bike', withWheel, { references });
  assert.equal(await register(':.eu:bike', withWheel, { references }), 42201);
  await register(':.eu:wheel', wheel('long'));
  await register(':.eu:bike', withWheel, { references });
  assert.deepEqual([await sizeOf('bike'), await sizeOf(':.eu:bike')], ['int', 'long']);
  assert.equal(
    (await get('/subjects/:.eu:bike/versions/1?referenceFormat=qualified')).references[0].subject,
    ':.eu:wheel',
  );
  assert.equal(await send('DELETE', '/subjects/:.eu:wheel'), 42206);
  for (const subject of ['bike', 'wheel'])
    for (const query of ['', '?permanent=true']) await send('DELETE', `/subjects/${subject}${query}`);
  await register('wheel', wheel('string'));
  await register('bike', withWheel, { references });
  assert.equal(await sizeOf('bike'), 'string');
});

test('lists are for one context unless they ask for all', async () => {
  await using registry = await startRegistry();
  const { get, register, send } = registry;
  for (const subject of ['cars', ':.eu:cars', ':.eu2:vans']) await register(subject, car);
  const subjectsOf = async (query: string) =>
    (await get(`/schemas${query}`)).map(({ subject }: { subject: string }) => subject);
  assert.deepEqual(await subjectsOf(''), ['cars']);
  assert.deepEqual(await subjectsOf('?subjectPrefix=:*:ca'), [':.eu:cars', 'cars']);
  assert.deepEqual(await get('/subjects?subjectPrefix=:.eu:'), [':.eu:cars']);
  assert.deepEqual(await get('/contexts?contextPrefix=.eu&offset=1'), ['.eu2']);
  const { guid } = await get('/schemas/ids/1');
  assert.deepEqual(
    (await get(`/schemas/guids/${guid}/ids`)).map(({ context }: { context: string }) => context),
    ['.', '.eu', '.eu2'],
  );
  assert.equal(await send('DELETE', '/contexts/.eu'), 42211);
  for (const query of ['', '?permanent=true']) await send('DELETE', `/subjects/:.eu:cars${query}`);
  assert.equal((await fetch(`${registry.web.url}/contexts/.eu`, { method: 'DELETE' })).status, 204);
  assert.deepEqual(await get('/contexts'), ['.', '.eu2']);
});

test('settings come from the subject, its context, and the global context', async () => {
  await using registry = await startRegistry();
  const { get, register, send } = registry;
  const level = async (subject: string) => (await get(`/config/${subject}?defaultToGlobal=true`)).compatibilityLevel;
  await send('PUT', '/config/:.__GLOBAL:', { compatibility: 'NONE' });
  await send('PUT', '/config', { compatibility: 'FULL' });
  await send('PUT', '/contexts/.eu/config', { compatibility: 'FORWARD' });
  assert.deepEqual([await level('a'), await level(':.eu:a'), await level(':.us:a')], ['FULL', 'FORWARD', 'NONE']);
  assert.equal(await register(':.__GLOBAL:a', car), 42208);
  for (const place of [':.eu:', ':.eu:a', ':.us:a']) await send('PUT', `/mode/${place}`, { mode: 'READONLY' });
  await send('DELETE', '/mode/:.eu:?recursive=true');
  assert.deepEqual([await get('/mode/:.eu:a'), await get('/mode/:.us:a')], [40409, { mode: 'READONLY' }]);
});
