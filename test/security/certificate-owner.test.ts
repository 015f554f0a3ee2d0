import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { before, test } from 'node:test';
import { AclOperation, AclResource } from '../../src/api/index.ts';
import { ConfigError, ServerConfig } from '../../src/config/index.ts';
import {
  AclPermission,
  aclPolicy,
  certificateOwner,
  isEarlierName,
  PatternType,
  withRespelled,
} from '../../src/security/index.ts';
import { createAuthority } from '../../src/security/setup/certificates.ts';

// compat/protocol/access.ts compares names and rules with Apache Kafka. These tests are about what Kafka has no answer to.

let certificate: X509Certificate;
before(async () => {
  certificate = new X509Certificate((await createAuthority('Acme, Inc.')).certificate);
});

/** Subjects of certificates that OpenSSL has made, as release 0.2 spelled them and as Kafka does. */
const SPELLINGS = [
  ['CN=shop,O=Acme\\\\\\, Inc.', 'CN=shop,O=Acme\\, Inc.'],
  ['emailAddress=bob@example.com,CN=bob', '1.2.840.113549.1.9.1=#160f626f62406578616d706c652e636f6d,CN=bob'],
  ['street=Main St,CN=a \\+ OU=b', 'STREET=Main St,CN=a+OU=b'],
  [
    'SN=Lee,GN=Ann,title=Größe,serialNumber=42',
    '2.5.4.4=#0c034c6565,2.5.4.42=#0c03416e6e,2.5.4.12=#0c074772c3b6c39f65,2.5.4.5=#13023432',
  ],
  ['CN=a=b#c\\\\\\;\\\\\\"d\\\\\\"\\\\\\<\\\\\\\\\\\\\\>', 'CN=a\\=b\\#c\\;\\"d\\"\\<\\\\\\>'],
  ['CN=\\\\ #x\\\\ ', 'CN=\\ \\#x\\ '],
  ['O=x,CN=plain', 'O=x,CN=plain'],
  [
    'jurisdictionL=l,jurisdictionST=s,jurisdictionC=DE,unstructuredName=u,organizationIdentifier=o,pseudonym=p,dnQualifier=d,generationQualifier=g,initials=i,name=n,postalCode=1,businessCategory=b,description=a',
    '1.3.6.1.4.1.311.60.2.1.1=#0c016c,1.3.6.1.4.1.311.60.2.1.2=#0c0173,1.3.6.1.4.1.311.60.2.1.3=#13024445,1.2.840.113549.1.9.2=#0c0175,2.5.4.97=#0c016f,2.5.4.65=#0c0170,2.5.4.46=#130164,2.5.4.44=#0c0167,2.5.4.43=#0c0169,2.5.4.41=#0c016e,2.5.4.17=#0c0131,2.5.4.15=#0c0162,2.5.4.13=#0c0161',
  ],
] as const;

const spellingsOf = (name: string, permission: AclPermission): string[] => {
  const topic = { resourceType: AclResource.Topic, patternType: PatternType.Literal, resourceName: 't', host: '*' };
  const acls = withRespelled({ ...topic, principal: `User:${name}`, operation: AclOperation.Read, permission });
  return acls.map(({ principal }) => principal.slice('User:'.length));
};

test('an ACL in the spelling of release 0.2 gets a copy in that of Kafka, and no other does', () => {
  for (const permission of [AclPermission.Allow, AclPermission.Deny]) {
    for (const [earlier, current] of SPELLINGS) {
      assert.ok(spellingsOf(earlier, permission).includes(current), earlier);
      assert.deepEqual(spellingsOf(current, permission), [current]);
    }
    // What a mapping rule has left of a subject.
    assert.equal(spellingsOf(String.raw`acme\\\, inc.`, permission)[1], String.raw`acme\, inc.`);
    for (const name of ['*', 'ada', 'ada+shop@example.com', String.raw`CORP\ada`])
      assert.deepEqual(spellingsOf(name, permission), [name]);
  }
  assert.deepEqual(spellingsOf('a#b', AclPermission.Allow), ['a#b']);
  assert.ok(isEarlierName('a#b', String.raw`a\#b`));
  for (const [earlier, current] of SPELLINGS)
    assert.ok(earlier === current || isEarlierName(earlier, current), earlier);
});

test('a certificate has one name, and settings for the spelling of release 0.2 are refused', () => {
  assert.deepEqual(certificateOwner('DEFAULT')(certificate), { type: 'User', name: String.raw`CN=Acme\, Inc.` });
  assert.match(String(certificateOwner('RULE:^OU=(.*)$/$1/')(certificate)), /^no rule .* matches its certificate/);
  for (const pattern of [String.raw`^CN=(\w+)\\\\\\, Inc.$`, '^emailAddress=([^,]*),.*$', '^telephoneNumber=(.*)$'])
    assert.throws(() => certificateOwner(`RULE:${pattern}/$1/,DEFAULT`), /release 0\.2/);
  const settings = new Map([
    ['authorizer.class.name', 'org.apache.kafka.metadata.authorizer.StandardAuthorizer'],
    ['super.users', `User:${SPELLINGS[0][0]}`],
  ]);
  assert.throws(() => aclPolicy(new ServerConfig(settings)), /write User:CN=shop,O=Acme\\, Inc\./);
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
