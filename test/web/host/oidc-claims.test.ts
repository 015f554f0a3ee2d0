import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Claims, userOfClaims } from '../../../src/web/host/login/oidc-claims.ts';

const userOf = (claims: Claims, groupsClaim = 'groups', userClaim = 'sub') =>
  userOfClaims({ sub: 'a', ...claims }, { userClaim, groupsClaim, userPrefix: 'sso:', requiredClaims: new Map() });

test('groups are a list or one text, in a claim that may be nested or have dots in its name', () => {
  assert.deepEqual(userOf({}).groups, ['(unknown)']);
  assert.deepEqual(userOf({ groups: [] }).groups, []);
  assert.deepEqual(userOf({ groups: 'x, y' }).groups, ['x, y']);
  assert.deepEqual(userOf({ groups: ['x'] }, '').groups, []);
  assert.deepEqual(userOf({}, 'constructor').groups, ['(unknown)']);
  assert.deepEqual(userOf({ realm_access: { roles: ['x', 'x'] } }, 'realm_access.roles').groups, ['x']);
  assert.deepEqual(userOf({ 'https://a.example/groups': ['x'] }, 'https://a.example/groups').groups, ['x']);
});

test('a user is refused if groups would be lost', () => {
  const uuids = (length: number) => Array.from({ length }, () => crypto.randomUUID());
  assert.equal(userOf({ groups: uuids(200) }).groups.length, 200);
  assert.throws(() => userOf({ groups: uuids(300) }), /more than 8000 characters/);
  assert.throws(() => userOf({ groups: [{ name: 'x' }] }), /not a list of texts/);
  assert.throws(() => userOf({ _claim_names: { groups: 'src1' } }), /with a reference/);
});

test('the name is a plain text, and an address must be verified', () => {
  for (const sub of [undefined, 7, '', ' ', 'a\nb', 'a'.repeat(256)])
    assert.throws(() => userOf({ sub }), /console\.oidc\.user\.claim/);
  const email = 'ada@example.com';
  assert.equal(userOf({ email, email_verified: true }, '', 'email').name, `sso:${email}`);
  for (const email_verified of [false, 'false', undefined])
    assert.throws(() => userOf({ email, email_verified }, '', 'email'), /has not verified/);
});
