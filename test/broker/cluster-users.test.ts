import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PrivateResource, PrivateStore } from '../../src/metadata/index.ts';
import { scramCredentialLater } from '../../src/security/index.ts';
import { AdminServices } from './support/admin-services.ts';

test('a user is gone when a node of release 0.8.0 has deleted its password, but not the prepared one', async () => {
  const { services } = await AdminServices.start();
  const { users } = services;
  const credential = await scramCredentialLater('SCRAM-SHA-256', 'secret', 4_096, Buffer.from('salt'));
  await users.change('ada', 'SCRAM-SHA-256', credential);
  await users.setPrepared('ada', credential);
  assert.deepEqual([users.names(), users.hasPassword('ada')], [['ada'], true]);
  await PrivateStore.ofText(PrivateResource.User, services).put('ada', new Map([['SCRAM-SHA-256', null]]));
  assert.deepEqual([users.names(), users.hasPassword('ada'), users.passwordsOf('ada', 'A')], [[], false, undefined]);
});
