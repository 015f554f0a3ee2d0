import assert from 'node:assert/strict';
import { test } from 'node:test';
import { AclOperation, AclResource, CLUSTER_RESOURCE } from '../../src/api/index.ts';
import {
  type AccessQuestion,
  AclPermission,
  type AclRule,
  checkAccess,
  PatternType,
  presetAcls,
  questionProblem,
} from '../../src/security/index.ts';

const { Read, Write, Create, Describe, All } = AclOperation;
const QUESTION = { principal: 'User:alice', operation: Read, resourceType: AclResource.Topic, resourceName: 'orders' };

function rule(fields: Partial<AclRule> = {}): AclRule {
  return { ...QUESTION, host: '*', patternType: PatternType.Literal, permission: AclPermission.Allow, ...fields };
}

function check(acls: readonly AclRule[], question: Partial<AccessQuestion> = {}, allowIfNoAcl = false) {
  const policy = { superUsers: new Set(['User:root']), allowIfNoAcl };
  const { isAllowed, reason, acl } = checkAccess({ ...QUESTION, ...question }, acls, policy);
  return [isAllowed, reason, acl];
}

test('the answer names the ACL or the setting that decides', () => {
  const prefix = rule({ resourceName: 'ord', patternType: PatternType.Prefixed });
  const others = [rule({ principal: 'User:bob' }), rule({ operation: Create, permission: AclPermission.Deny })];
  const deny = rule({ principal: 'User:*', resourceName: '*', operation: All, permission: AclPermission.Deny });
  assert.deepEqual(check([...others, prefix]), [true, 'an ACL allows it', prefix]);
  assert.deepEqual(check([...others, prefix], { operation: Describe }), [true, 'an ACL allows it', prefix]);
  assert.deepEqual(check([...others, prefix], { operation: Write }), [false, 'no ACL allows it', undefined]);
  assert.deepEqual(check([...others, prefix, deny]), [false, 'an ACL denies it', deny]);
  assert.deepEqual(check([deny], { principal: 'User:root' }), [true, 'super.users names the user', undefined]);
  assert.match(String(check([], {}, true)), /^true,the resource has no ACL/);
  assert.deepEqual(check(others, {}, true), [false, 'no ACL allows it', undefined]);
  assert.equal(checkAccess(QUESTION, [], undefined).isAllowed, true);
});

test('a denied Describe prevents the operations for which clients must find the resource', () => {
  const reason = 'an ACL denies Describe, without which clients cannot find it';
  for (const question of [
    {},
    { operation: Write },
    { resourceType: AclResource.Group },
    { resourceType: AclResource.TransactionalId, operation: Write },
  ]) {
    const deny = rule({ ...question, operation: Describe, permission: AclPermission.Deny });
    assert.deepEqual(check([rule(question), deny], question), [false, reason, deny]);
  }
  const deny = rule({ operation: Describe, permission: AclPermission.Deny });
  assert.equal(check([rule({ operation: Create }), deny], { operation: Create })[0], true);
  const ofHost = { ...deny, host: '10.0.0.1' };
  const policy = { superUsers: new Set<string>(), allowIfNoAcl: false };
  assert.deepEqual(checkAccess(QUESTION, [rule(), ofHost], policy).exceptions, [ofHost]);
});

test('permissions on the cluster decide about creating topics and reading the metadata', () => {
  const onCluster = rule({ resourceType: AclResource.Cluster, resourceName: CLUSTER_RESOURCE, operation: Create });
  assert.deepEqual(check([onCluster], { operation: Create }), [true, 'an ACL allows it', onCluster]);
  assert.equal(check([rule({ resourceName: '*' })], { resourceName: '__meta' })[0], false);
});

test('ACLs for some hosts are exceptions, unless the question has a host', () => {
  const deny = rule({ host: '10.0.0.0/8', permission: AclPermission.Deny });
  const acls = [rule(), rule({ host: '192.0.2.1' }), deny];
  const anywhere = checkAccess(QUESTION, acls, { superUsers: new Set(), allowIfNoAcl: false });
  assert.deepEqual([anywhere.isAllowed, anywhere.exceptions], [true, [deny]]);
  assert.deepEqual(check(acls, { host: '10.1.2.3' }), [false, 'an ACL denies it', deny]);
  assert.match(questionProblem({ ...QUESTION, host: 'billing' })!, /must be an IP address/);
  assert.match(questionProblem({ ...QUESTION, operation: All })!, /single operations/);
});

test('ACLs of groups that would change the answer for their members are exceptions', () => {
  const allow = rule({ principal: 'Group:billing' });
  const deny = rule({ principal: 'Group:interns', permission: AclPermission.Deny });
  const exceptionsOf = (...acls: AclRule[]) =>
    checkAccess(QUESTION, acls, { superUsers: new Set(), allowIfNoAcl: false }).exceptions;
  assert.deepEqual(exceptionsOf(allow, deny), [allow]);
  assert.deepEqual(exceptionsOf(allow, deny, rule()), [deny]);
});

test('a preset refuses resources that it has no ACLs for, and prefixes only the given names', () => {
  const choice = { principal: 'User:alice', topics: ['shop.'] };
  assert.equal(presetAcls({ ...choice, preset: 'consumer' }), 'the preset consumer needs a group');
  assert.equal(
    presetAcls({ ...choice, preset: 'producer', groups: ['g'] }),
    'the preset producer has no ACLs for groups',
  );
  assert.deepEqual(presetAcls({ ...choice, preset: 'consumer', groups: ['*'], isPrefixed: true, schemasTopic: '_s' }), [
    rule({ resourceName: 'shop.', patternType: PatternType.Prefixed }),
    rule({ resourceType: AclResource.Group, resourceName: '*' }),
    rule({ resourceName: '_s' }),
  ]);
});
