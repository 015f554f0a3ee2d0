import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { before, test } from 'node:test';
import { AclOperation, AclResource } from '../../src/api/index.ts';
import { ConfigError } from '../../src/config/index.ts';
import { AclAuthorizer, AclPermission, AclSet, certificateOwner, PatternType } from '../../src/security/index.ts';
import { createAuthority } from '../../src/security/setup/certificates.ts';

// compat/protocol/access.ts compares names and rules with Apache Kafka. These tests are about what Kafka has no answer to.

let certificate: X509Certificate;
before(async () => {
  certificate = new X509Certificate((await createAuthority('Acme, Inc.')).certificate);
});
const [NAME, FORMER_NAME] = [String.raw`CN=Acme\, Inc.`, String.raw`CN=Acme\\\, Inc.`];

test('ACLs and super users hold in the spelling of Kafka and in that of release 0.2', () => {
  const principal = certificateOwner('DEFAULT')(certificate);
  assert.ok(typeof principal !== 'string');
  assert.equal(principal.name, NAME);
  const mayRead = (superUser: string, ...rules: readonly (readonly [string, AclPermission])[]): boolean => {
    const acls = new AclSet();
    const topic = { resourceType: AclResource.Topic, patternType: PatternType.Literal, resourceName: 't', host: '*' };
    for (const [user, permission] of rules)
      acls.add({ ...topic, principal: `User:${user}`, operation: AclOperation.Read, permission });
    const authorizer = new AclAuthorizer(acls, () => ({
      superUsers: new Set([`User:${superUser}`]),
      allowIfNoAcl: false,
    }));
    return authorizer.allows({ principal, host: '127.0.0.1' }, AclOperation.Read, AclResource.Topic, 't');
  };
  assert.equal(mayRead('root'), false);
  for (const name of [NAME, FORMER_NAME]) {
    assert.equal(mayRead(name), true);
    assert.equal(mayRead('root', [name, AclPermission.Allow]), true);
    assert.equal(mayRead('root', ['*', AclPermission.Allow], [name, AclPermission.Deny]), false);
  }
});

test('a rule for the spelling of release 0.2 still admits its certificates, and no others', () => {
  assert.deepEqual(certificateOwner(String.raw`RULE:^CN=(\w+)\\\\\\, Inc.$/$1/`)(certificate), {
    type: 'User',
    name: 'Acme',
  });
  assert.match(String(certificateOwner('RULE:^OU=(.*)$/$1/')(certificate)), /^no rule .* matches its certificate/);
});

test('a pattern that cannot be used is named with the reason', () => {
  const reasons = {
    '(a': /not closed/,
    'a)': /not open/,
    '[a': /ends too early/,
    '*a': /repeats nothing/,
    '(?d)a': /flag d/,
  };
  for (const [pattern, reason] of Object.entries(reasons)) {
    assert.throws(
      () => certificateOwner(`DEFAULT,RULE:${pattern}/b/`),
      (error: Error) => error instanceof ConfigError && reason.test(error.message) && error.message.includes(pattern),
    );
  }
});
