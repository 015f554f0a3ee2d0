import assert from 'node:assert/strict';
import { test } from 'node:test';
import { AclOperation, AclResource } from '../../src/api/index.ts';
import { createAclsHandler } from '../../src/broker/handlers/create-acls.ts';
import { deleteAclsHandler } from '../../src/broker/handlers/delete-acls.ts';
import { describeAclsHandler } from '../../src/broker/handlers/describe-acls.ts';
import { ClusterAcls } from '../../src/broker/security/cluster-acls.ts';
import { createAclsApi } from '../../src/protocol/generated/create-acls.ts';
import { deleteAclsApi } from '../../src/protocol/generated/delete-acls.ts';
import { describeAclsApi } from '../../src/protocol/generated/describe-acls.ts';
import { ErrorCode } from '../../src/protocol/index.ts';
import { AdminServices } from './support/admin-services.ts';

const alice = {
  resourceType: AclResource.Topic,
  resourceName: 'orders: "new"\n',
  resourcePatternType: 3,
  principal: 'User:alice=1,a',
  host: '::1',
  operation: AclOperation.Write,
  permissionType: 3,
};
const everything = {
  resourceTypeFilter: 1,
  resourceNameFilter: null,
  patternTypeFilter: 1,
  principalFilter: null,
  hostFilter: null,
  operation: 1,
  permissionType: 1,
};

test('without an authorizer there are no ACLs', async () => {
  const broker = await AdminServices.start();
  const created = await broker.ask(createAclsApi, createAclsHandler, 3, { creations: [alice] });
  assert.deepEqual(created.results[0]!.errorCode, ErrorCode.SECURITY_DISABLED);
  const described = await broker.ask(describeAclsApi, describeAclsHandler, 3, everything);
  assert.equal(described.errorCode, ErrorCode.SECURITY_DISABLED);
});

test('ACLs are part of the metadata: created once, listed, in effect at once, and deleted', async () => {
  const broker = await AdminServices.start();
  const acls = new ClusterAcls(broker.services, { superUsers: new Set(), allowIfNoAcl: false });
  Object.assign(broker.services, { acls });
  const client = { principal: { type: 'User', name: 'alice=1,a' }, host: '::1' };
  const mayWrite = (): boolean =>
    acls.authorizer.allows(client, AclOperation.Write, AclResource.Topic, alice.resourceName);

  assert.equal(mayWrite(), false);
  const read = { ...alice, operation: AclOperation.Read };
  const wrong = { ...alice, operation: 1 };
  for (const version of [1, 3]) {
    const { results } = await broker.ask(createAclsApi, createAclsHandler, version, {
      creations: [alice, wrong, read],
    });
    assert.deepEqual(
      results.map(({ errorCode }) => errorCode),
      [ErrorCode.NONE, ErrorCode.INVALID_REQUEST, ErrorCode.NONE],
    );
  }
  assert.equal(mayWrite(), true);

  const { resources } = await broker.ask(describeAclsApi, describeAclsHandler, 3, everything);
  assert.equal(resources.length, 1);
  assert.deepEqual(resources[0], {
    resourceType: AclResource.Topic,
    resourceName: alice.resourceName,
    patternType: 3,
    acls: [alice, read].map(({ principal, host, operation, permissionType }) => {
      return { principal, host, operation, permissionType };
    }),
  });
  // A node that starts later finds them.
  const later = new ClusterAcls(broker.services, { superUsers: new Set(), allowIfNoAcl: false });
  assert.equal(later.authorizer.allows(client, AclOperation.Write, AclResource.Topic, alice.resourceName), true);

  const filters = [
    { ...everything, operation: AclOperation.Write },
    { ...everything, operation: 99 },
  ];
  const { filterResults } = await broker.ask(deleteAclsApi, deleteAclsHandler, 3, { filters });
  assert.deepEqual(
    filterResults.map(({ errorCode, matchingAcls }) => [errorCode, matchingAcls.length]),
    [
      [ErrorCode.NONE, 1],
      [ErrorCode.INVALID_REQUEST, 0],
    ],
  );
  assert.equal(mayWrite(), false);
  assert.equal((await broker.ask(describeAclsApi, describeAclsHandler, 3, everything)).resources[0]!.acls.length, 1);
});

test('a stored Deny in the spelling of release 0.2 holds for its certificate, until it is deleted', async () => {
  const broker = await AdminServices.start();
  const acls = new ClusterAcls(broker.services, { superUsers: new Set(['User:root']), allowIfNoAcl: false });
  const rule = {
    resourceType: AclResource.Topic,
    patternType: 3,
    resourceName: 't',
    host: '*',
    operation: AclOperation.Read,
  } as const;
  await acls.create([
    { ...rule, principal: 'User:*', permission: 3 },
    { ...rule, principal: String.raw`User:CN=Acme\\\, Inc.`, permission: 2 },
  ]);
  const name = String.raw`CN=Acme\, Inc.`;
  const mayRead = () =>
    acls.authorizer.allows(
      { principal: { type: 'User', name }, host: '::1' },
      AclOperation.Read,
      AclResource.Topic,
      't',
    );
  assert.equal(mayRead(), false);
  await acls.delete([{ ...rule, principal: `User:${name}`, permission: 2 }]);
  assert.equal(mayRead(), true);
});

test('a Deny in the spelling of release 0.2 holds for any string type, attribute and case, and for no other value', async () => {
  const cases = [
    // UTF8String with PrintableString, then T61String, BMPString and IA5String.
    ['GN=Jürgen,SN=Meier', '2.5.4.42=#0c074ac3bc7267656e,2.5.4.4=#13054d65696572', false],
    ['GN=Jü,CN=t', '2.5.4.42=#14024afc,CN=t', false],
    ['GN=Jü,CN=b', '2.5.4.42=#1e04004a00fc,CN=b', false],
    ['SN=Lee,CN=i', '2.5.4.4=#16034c6565,CN=i', false],
    ['telephoneNumber=12,CN=p', '2.5.4.20=#13023132,CN=p', false],
    ['sn=lee,cn=l', '2.5.4.4=#0c034c6565,cn=l', false],
    ['SN=LEE,CN=U', '2.5.4.4=#0C034C6565,CN=U', false],
    // A UniversalString, which is not decoded.
    ['SN=L,CN=r', '2.5.4.4=#1c040000004c,CN=r', false],
    // What a rule has left of a subject.
    ['Lee', '#0c034c6565', false],
    ['O=b', 'O\\=b', false],
    ['SN=Lee,CN=v', '2.5.4.4=#0c034c656f,CN=v', true],
    ['SN=Lee,CN=k', '2.5.4.42=#0c034c6565,CN=k', true],
    ['SN=Lee,CN=c', '2.5.4.4=#0c036c6565,CN=c', true],
    ['CN=Bob', 'CN=bob', true],
  ] as const;
  const broker = await AdminServices.start();
  const start = () => new ClusterAcls(broker.services, { superUsers: new Set(), allowIfNoAcl: false });
  const { Read } = AclOperation;
  const rule = {
    resourceType: AclResource.Topic,
    patternType: 3,
    resourceName: 't',
    host: '*',
    operation: Read,
  } as const;
  await start().create([
    { ...rule, principal: 'User:*', permission: 3 },
    ...cases.map(([name]) => ({ ...rule, principal: `User:${name}`, permission: 2 }) as const),
  ]);
  const { authorizer } = start();
  for (const [, name, mayRead] of cases) {
    const client = { principal: { type: 'User', name }, host: '::1' } as const;
    assert.equal(authorizer.allows(client, Read, AclResource.Topic, 't'), mayRead, name);
  }
  assert.match(broker.warnings.join('\n'), /^the Deny for User:telephoneNumber=12,CN=p also holds [^\n]*$/);
});
