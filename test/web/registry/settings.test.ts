import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { AuditActor } from '../../../src/api/index.ts';
import { registryModule } from '../../../src/web/registry/index.ts';
import { startWeb } from '../host/support/web.ts';

const withSettings = (settings: readonly (readonly [string, string])[]) => startWeb([registryModule], {}, { settings });

test('with schema.registry.auth.enabled, the registry asks for a user and password', async () => {
  await using web = await withSettings([
    ['schema.registry.auth.enabled', 'true'],
    ['schema.registry.users', 'reader:s3cret, writer:p:w'],
  ]);
  const ask = async (user?: string) => {
    const headers = user === undefined ? {} : { authorization: `Basic ${Buffer.from(user).toString('base64')}` };
    return web.request('/subjects', { headers });
  };
  const refused = await ask();
  assert.deepEqual([refused.status, refused.body.error_code], [401, 401]);
  assert.match(refused.headers.get('www-authenticate')!, /^Basic/);
  assert.equal((await ask('reader:wrong')).status, 401);
  assert.equal((await ask('reader')).status, 401);
  assert.equal((await ask('reader:s3cret')).status, 200);
  assert.equal((await ask('writer:p:w')).status, 200);
});

test('the audit gets the name of a user of the registry', async () => {
  const settings = [
    ['schema.registry.auth.enabled', 'true'],
    ['schema.registry.users', 'writer:p:w'],
  ] as const;
  const principals: string[] = [];
  const recordChanges = ({ actor }: { readonly actor: AuditActor }) => {
    principals.push(actor.principal);
    return null;
  };
  await using web = await startWeb([registryModule], {}, { settings }, { recordChanges });
  const headers = { authorization: `Basic ${Buffer.from('writer:p:w').toString('base64')}` };
  await web.request('/subjects/orders-value/versions', { method: 'POST', headers, body: { schema: '"string"' } });
  assert.deepEqual(principals, ['User:writer']);
});

test('the server decides the level of subjects, and whether there is a registry', async () => {
  await using web = await withSettings([['schema.compatibility.level', 'FULL']]);
  assert.deepEqual((await web.request('/config')).body, { compatibilityLevel: 'FULL' });
  await using other = await withSettings([['schema.registry.enabled', 'false']]);
  assert.equal((await other.request('/subjects')).status, 404);
});
