import assert from 'node:assert/strict';
import { test } from 'node:test';
import { AclOperation, AclResource } from '../../src/api/index.ts';
import { chooseAcls, revokedAcls } from '../../src/links/source/acl-choice.ts';
import { scopeOf } from '../../src/links/source/scope.ts';
import { aclText } from '../../src/links/source/source-access.ts';
import { AclPermission, type AclRule, PatternType } from '../../src/security/index.ts';

/** `acl`: as in `Allow Topic shop.*`. */
function ruleOf(acl: string): AclRule {
  const [permission, type, name] = acl.split(' ') as ['Allow' | 'Deny', 'Topic' | 'Group', string];
  const isPrefix = name !== '*' && name.endsWith('*');
  return {
    resourceType: AclResource[type],
    resourceName: isPrefix ? name.slice(0, -1) : name,
    patternType: isPrefix ? PatternType.Prefixed : PatternType.Literal,
    principal: 'User:ann',
    host: '*',
    operation: AclOperation.Read,
    permission: AclPermission[permission],
  };
}

/** Returns the names of the copied ACLs, and `!` if it is reported. */
function copied(acl: string, patterns: string, others: readonly string[] = []): string {
  const scope = scopeOf({ topicPatterns: patterns.split(','), options: { groups: patterns } });
  const choice = chooseAcls([ruleOf(acl)], [], scope, { copies: ['shop.a.eu'], others });
  return [...choice.copied.map((each) => aclText(each).split(' ').at(-1)), ...choice.findings.map(() => '!')].join(' ');
}

test('an ACL within the link is copied as it is, and one outside it is not', () => {
  assert.equal(copied('Allow Topic *', '*', ['__consumer_offsets']), '*');
  assert.equal(copied('Allow Topic shop.b*', 'shop.*', ['shop.own']), 'shop.b*');
  assert.equal(copied('Allow Topic shop.new', 'shop.*'), 'shop.new');
  assert.equal(copied('Allow Topic hr*', 'shop.*'), '');
  assert.equal(copied('Allow Topic _schemas', 'shop.*'), '');
});

test('a wider permission is narrowed to the patterns, or else to the copies', () => {
  assert.equal(copied('Allow Topic *', 'shop.*,stock'), 'shop.* stock !');
  assert.equal(copied('Allow Topic s*', 'shop.*.eu'), 'shop.a.eu !');
  assert.equal(copied('Allow Topic shop.*', 'shop.*', ['shop.own']), 'shop.a.eu !');
  assert.equal(copied('Allow Topic shop.own', 'shop.*', ['shop.own']), '!');
  assert.equal(copied('Allow Group *', 'bill*'), 'bill* !');
});

test('a denial covers every name that the link may copy', () => {
  assert.equal(copied('Deny Topic *', 'shop.*.eu', ['shop.own']), 'shop.* !');
  assert.equal(copied('Deny Topic shop.*', 'shop.*', ['shop.own']), 'shop.*');
});

test('a copied ACL stays while the source has it, and a denial also while it limits a permission of this cluster', () => {
  const [allow, deny] = [ruleOf('Allow Topic shop.*'), ruleOf('Deny Topic shop.secret')];
  const scope = scopeOf({ topicPatterns: ['shop.*'], options: {} });
  const revoked = (theirs: AclRule[], added: AclRule[], others: string[] = []) =>
    revokedAcls(theirs, [allow, deny], added, scope, { copies: ['shop.secret'], others }).revoked;
  assert.deepEqual(revoked([allow, deny], [allow, deny], ['shop.changelog']), []);
  assert.deepEqual(revoked([], [allow, deny]), [allow, deny]);
  assert.deepEqual(revoked([allow], [deny]), [deny]);
  assert.deepEqual(revoked([], [deny]), []);
});
