import assert from 'node:assert/strict';
import { test } from 'node:test';
import { record, startRegistry } from './support.ts';

const user = record('User', ['name', 'string']);
const rule = (name: string, more = {}) => ({
  name,
  kind: 'TRANSFORM',
  mode: 'WRITEREAD',
  type: 'ENCRYPT',
  disabled: false,
  ...more,
});
const tagged = (entityPath: string, tags: string[], entityType = 'sr_field') => ({
  schemaEntity: { entityPath, entityType },
  tags,
});

test('defaults and overrides of the configuration reach each new version', async () => {
  await using registry = await startRegistry();
  const { get, register, send, lookUp } = registry;
  await register('users', user);
  await send('PUT', '/config/users', {
    defaultMetadata: { properties: { owner: 'nobody', tier: 'low' } },
    overrideMetadata: { tags: { 'User.name': ['PII'] } },
    defaultRuleSet: { domainRules: [rule('check')] },
    overrideRuleSet: { domainRules: [rule('encrypt', { tags: ['PII'] })] },
  });
  const own = {
    metadata: { properties: { owner: 'shop' } },
    ruleSet: { domainRules: [rule('encrypt', { disabled: true })] },
  };
  const { version, metadata, ruleSet } = await register('users', user, own);
  assert.deepEqual(
    [version, metadata],
    [2, { tags: { 'User.name': ['PII'] }, properties: { owner: 'shop', tier: 'low' } }],
  );
  assert.deepEqual(ruleSet, { domainRules: [rule('check'), rule('encrypt', { tags: ['PII'] })] });
  // A producer that sends only the text must get the version with the rules.
  assert.equal((await register('users', user)).version, 2);
  assert.equal((await lookUp('users', user, own)).version, 2);
  assert.equal((await get('/subjects/users/metadata?key=owner&value=shop&key=tier&value=low')).version, 2);
  assert.equal((await get('/schemas?ruleType=ENCRYPT')).length, 1);
  assert.deepEqual(Object.keys(await get('/config/users')).length, 5);
});

test('metadata or rules alone make a version with the latest text', async () => {
  await using registry = await startRegistry();
  await registry.register('users', user);
  const added = await registry.register('users', undefined, {
    ruleSet: { domainRules: [{ name: 'r', type: 'ENCRYPT' }] },
  });
  assert.deepEqual([added.version, added.schema, added.ruleSet], [2, user, { domainRules: [rule('r')] }]);
});

test('what would have no effect is refused by name', async () => {
  await using registry = await startRegistry();
  const refusals = [
    ['PUT', '/config', { compatibilty: 'FULL' }, 42203, /compatibilty/],
    ['PUT', '/config', { aliasForDeks: 'x' }, 42203, /aliasForDeks/],
    ['PUT', '/config', { compatibilityPolicy: 'LOGICAL' }, 42203, /LOGICAL/],
    ['PUT', '/config', { overrideRuleSet: { domainRule: [] } }, 42210, /overrideRuleSet.domainRule is unknown/],
    [
      'PUT',
      '/config',
      { defaultRuleSet: { migrationRules: [rule('r')] } },
      42210,
      /migrationRules\[0\].mode is WRITEREAD/,
    ],
    [
      'POST',
      '/subjects/a/versions',
      { schema: user, ruleSet: { domainRules: [rule('r'), rule('r')] } },
      42210,
      /two rules/,
    ],
    [
      'POST',
      '/subjects/a/versions',
      { schema: user, metadata: { tags: { a: 'PII' } } },
      42201,
      /metadata.tags must be/,
    ],
    ['POST', '/subjects/a/versions', { schema: user, schemaTagsToAdd: [tagged('User.age', ['A'])] }, 42201, /User.age/],
    ['POST', '/subjects/a/versions?format=logical', { schema: user }, 422, /format=logical/],
    ['POST', '/subjects/a%0Ab/versions', { schema: user }, 42208, /control character/],
    ['GET', '/schemas?lifecycle=STRONG', undefined, 422, /lifecycle/],
  ] as const;
  for (const [method, path, body, code, message] of refusals) {
    const { body: answer } = await registry.web.request(path, { method, body });
    assert.equal(answer.error_code, code, path);
    assert.match(answer.message, message);
  }
  assert.deepEqual(await registry.get('/subjects'), []);
});

test('a schema is compared with the group that it will be in', async () => {
  await using registry = await startRegistry();
  const { register, send } = registry;
  await send('PUT', '/config', { compatibilityGroup: 'major' });
  await send('PUT', '/config/users', { normalize: false });
  await register('users', user, { metadata: { properties: { major: '1' } } });
  assert.equal(await register('users', '"int"'), 40901);
  assert.deepEqual(await send('POST', '/compatibility/subjects/users/versions', { schema: '"int"' }), {
    is_compatible: false,
  });
  assert.equal((await register('users', '"int"', { metadata: { properties: { major: 2 } } })).version, 2);
  assert.equal((await register('users', '"string"', {}, '?force=true')).version, 3);
});

test('a version in a registration must be the next one', async () => {
  await using registry = await startRegistry();
  const { register, lookUp } = registry;
  await register('users', user);
  assert.equal(await register('users', user, { version: 17 }), 42201);
  const second = await register('users', user, { version: 2 });
  assert.deepEqual([second.id, second.metadata], [2, { properties: { 'confluent:version': '2' } }]);
  assert.equal(await register('users', user, { version: 2 }), 42201);
  assert.equal((await register('users', user, { version: -1 })).version, 2);
  assert.equal((await lookUp('users', user)).version, 1);
});

test('reserved names are protected with validateFields', async () => {
  await using registry = await startRegistry();
  const reserving = (names: string) => ({ metadata: { properties: { 'confluent:reserved': names } } });
  await registry.send('PUT', '/config', { validateFields: true });
  assert.equal(await registry.register('users', user, reserving('age, name')), 40901);
  assert.equal((await registry.register('users', user, reserving('age'))).version, 1);
  assert.equal(await registry.register('users', user, reserving('')), 40901);
});

test('tags are written into schemas of each type, found, and removed', async () => {
  await using registry = await startRegistry();
  const { get, register, send } = registry;
  const schemas = [
    ['AVRO', record('n.User', ['home', ['null', JSON.parse(record('Home', ['street', 'string']))]]), 'n.Home.street'],
    [
      'JSON',
      '{"type":"object","properties":{"home":{"oneOf":[{"type":"object","properties":{"street":{}}},{"type":"null"}]}}}',
      'object.home.oneof.1.object.street',
    ],
    ['PROTOBUF', 'syntax = "proto3"; message User { message Home { string street = 1; } }', 'User.Home.street'],
  ] as const;
  for (const [schemaType, schema, path] of schemas) {
    const first = await register(schemaType, schema, { schemaType });
    await register(schemaType, schema, { schemaType, schemaTagsToAdd: [tagged(path, ['PII', 'OLD'])] });
    const retag = (body: object) => send('POST', `/subjects/${schemaType}/versions/latest/tags`, body);
    const third = await retag({ tagsToRemove: [tagged(path, ['OLD'])], rulesToMerge: { domainRules: [rule('r')] } });
    assert.deepEqual([third.version, third.ruleSet], [3, { domainRules: [rule('r')] }]);
    assert.deepEqual((await get(`/schemas/ids/${third.id}?findTags=*`)).schemaTags, [tagged(path, ['PII'])]);
    assert.equal((await register(schemaType, schema, { schemaType, propagateSchemaTags: true })).schema, third.schema);
    const plain = await retag({ tagsToRemove: [tagged(path, ['PII'])], rulesToRemove: ['r'] });
    assert.deepEqual([plain.schema, plain.ruleSet], [first.schema, {}]);
  }
});
