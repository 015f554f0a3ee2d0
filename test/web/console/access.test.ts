import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { accessModule } from '../../../src/web/console/index.ts';
import { startWeb, type TestWeb } from '../host/support/web.ts';

let web: TestWeb;
before(async () => {
  const settings = {
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users': 'User:ANONYMOUS',
  };
  web = await startWeb(
    [accessModule],
    { topics: ['log-1', 'log-2', 'orders'], settings },
    { settings: Object.entries(settings) },
  );
});
after(() => web[Symbol.asyncDispose]());

const change = async (method: string, path: string, body?: unknown) => {
  const answer = await web.request(path, { method, ...(body === undefined ? {} : { body }) });
  assert.equal(answer.status, 200, JSON.stringify(answer.body));
  return answer.body;
};
const read = async (what: string) => (await web.request(`/_api/access/${what}`)).body[what];

test('users are created, get other passwords and are deleted, and no answer has a password', async () => {
  const path = '/_api/access/users/al%2Fice';
  const preview = await change('PUT', `${path}?dryRun=true`, {});
  assert.match(preview.effects[0], /^al\/ice can log in/);
  assert.deepEqual(await read('users'), []);
  assert.equal((await web.request(path, { method: 'PUT', body: {} })).status, 400);
  const created = await change('PUT', path, { password: 'open sesame' });
  assert.doesNotMatch(JSON.stringify([created, await read('users')]), /sesame/);
  assert.deepEqual(await read('users'), [{ name: 'al/ice', mechanisms: ['SCRAM-SHA-256', 'SCRAM-SHA-512'], acls: 0 }]);
  assert.match((await change('PUT', `${path}?dryRun=true`, {})).effects[0], /is replaced/);
  const put = async (address: string) =>
    (await web.request(address, { method: 'PUT', body: { password: 'x' } })).status;
  assert.deepEqual([await put(`${path}?exists=false`), await put(`${path}2?exists=true`)], [409, 404]);
  const deleted = await change('DELETE', `${path}?dryRun=true`);
  assert.equal(deleted.confirm, 'al/ice');
  assert.equal((await read('users')).length, 1);
  await change('DELETE', path);
  assert.deepEqual(await read('users'), []);
  assert.equal((await web.request(path, { method: 'DELETE' })).status, 404);
});

test('an ACL says before what it changes, also beside others', async () => {
  const path = '/_api/access/acls';
  const acl = {
    principal: 'bob',
    operation: 'Read',
    resourceType: 'Topic',
    resourceName: 'log-',
    patternType: 'Prefixed',
  };
  const preview = await change('POST', `${path}?dryRun=true`, acl);
  assert.deepEqual(preview.effects, ['bob may read all topics that begin with log-. That is 2 topics now.']);
  assert.match(preview.command, /^chronik acl add --principal User:bob --operation Read --topic log- --prefixed/);
  assert.deepEqual(await read('acls'), []);
  await change('POST', path, acl);
  assert.deepEqual((await change('POST', path, acl)).effects, [], 'it is there already');
  const denying = { ...acl, principal: '*', permission: 'Deny' };
  await change('POST', path, denying);
  const again = await change('POST', `${path}?dryRun=true`, { ...acl, resourceName: 'log-1', patternType: 'Literal' });
  assert.deepEqual(again.warnings, ['Another ACL denies it, and denying comes first.']);
  assert.equal((await read('acls')).length, 2);
  const query = new URLSearchParams({ ...denying, principal: 'User:*' });
  const end = await change('DELETE', `${path}?${query}&dryRun=true`);
  assert.match(end.effects[0], /^The ACL ends\. Then other ACLs say who may read all topics that begin with log-\./);
  await change('DELETE', `${path}?${query}`);
  assert.deepEqual(
    (await read('acls')).map(({ sentence }: { sentence: string }) => sentence),
    ['bob may read all topics that begin with log-.'],
  );
  const wrong = await web.request(path, { method: 'POST', body: { ...acl, resourceName: undefined } });
  assert.equal(wrong.status, 400);
  const host = await web.request(`${path}?dryRun=true`, { method: 'POST', body: { ...acl, host: 'billing' } });
  assert.deepEqual([host.status, /must be an IP address/.test(host.body.error)], [400, true]);
});

test('a preset creates the ACLs that are missing, and the check names the one that decides', async () => {
  const path = '/_api/access/acls/presets';
  const preset = { preset: 'consumer', principal: 'carol', topics: ['orders'], groups: ['billing'] };
  const check = (operation: string) =>
    change(
      'GET',
      `/_api/access/acls/check?principal=carol&resourceType=Topic&resourceName=orders&operation=${operation}`,
    );
  const preview = await change('POST', `${path}?dryRun=true`, preset);
  assert.deepEqual(preview.effects, ['carol may read the topic orders.', 'carol may read the group billing.']);
  assert.match(preview.command, /^chronik acl add --principal User:carol --preset consumer --topic orders --group bil/);
  assert.equal((await check('Read')).sentence, 'carol may not read the topic orders, because no ACL allows it.');
  await change('POST', path, preset);
  const { isAllowed, acl } = await check('Describe');
  assert.deepEqual([isAllowed, acl.sentence], [true, 'carol may read the topic orders.']);
  const all = await change('POST', `${path}?dryRun=true`, { preset: 'producer', principal: 'carol', topics: ['*'] });
  assert.match(all.warnings.join(), /change and delete all schemas/);
  assert.equal((await change('POST', path, { ...preset, hasSchemas: true })).effects.length, 1);
  assert.equal((await web.request(path, { method: 'POST', body: { ...preset, host: 'billing' } })).status, 400);
});

test('quotas are set and removed', async () => {
  const path = '/_api/access/quotas';
  const entity = { user: 'bob', 'client-id': null };
  const set = { entity, values: { producer_byte_rate: 1_048_576 } };
  const expected = ['bob with every client id without a quota of its own may write 1.0 MB a second on each node.'];
  assert.deepEqual((await change('PUT', `${path}?dryRun=true`, set)).effects, expected);
  await change('PUT', path, set);
  assert.deepEqual((await read('quotas'))[0].values, { producer_byte_rate: 1_048_576 });
  assert.deepEqual((await change('PUT', path, set)).effects, []);
  await change('PUT', path, { entity, values: { producer_byte_rate: null } });
  assert.deepEqual(await read('quotas'), []);
  const wrong = { entity: { ip: '10.0.0.1' }, values: { producer_byte_rate: 1 } };
  assert.equal((await web.request(path, { method: 'PUT', body: wrong })).status, 400);
});
