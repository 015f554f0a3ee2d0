import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { describe, test } from 'node:test';
import { AclOperation, AclResource } from '../../src/api/index.ts';
import {
  AclAuthorizer,
  AclPermission,
  type AclRule,
  AclSet,
  matchesFilter,
  PatternType,
  problemOf,
} from '../../src/security/index.ts';
import { fc } from '../support/fast-check.ts';

const { Topic, Group } = AclResource;
const { All, Read, Write, Create, Delete, Alter, Describe, DescribeConfigs, AlterConfigs } = AclOperation;

function rule(fields: Partial<AclRule>): AclRule {
  return {
    resourceType: Topic,
    patternType: PatternType.Literal,
    resourceName: 'orders',
    principal: 'User:alice',
    host: '*',
    operation: Read,
    permission: AclPermission.Allow,
    ...fields,
  };
}

function authorizerOf(rules: readonly AclRule[], allowIfNoAcl = false): AclAuthorizer {
  const acls = new AclSet();
  for (const each of rules) acls.add(each);
  return new AclAuthorizer(acls, () => ({ superUsers: new Set(['User:root']), allowIfNoAcl }));
}

function client(name = 'alice', host = '10.0.0.1') {
  return { principal: { type: 'User', name }, host };
}

const deny = { permission: AclPermission.Deny } as const;
const prefixed = { patternType: PatternType.Prefixed } as const;

describe('ACLs', () => {
  test('without a matching ACL a resource is closed, or open if the policy says so', () => {
    assert.equal(authorizerOf([]).allows(client(), Read, Topic, 'orders'), false);
    assert.equal(authorizerOf([], true).allows(client(), Read, Topic, 'orders'), true);
    const others = [rule({ principal: 'User:bob' })];
    assert.equal(authorizerOf(others, true).allows(client(), Read, Topic, 'orders'), false, 'the topic has an ACL');
    assert.equal(authorizerOf(others, true).allows(client(), Read, Topic, 'payments'), true);
  });

  test('super users may do everything', () => {
    assert.equal(
      authorizerOf([rule({ ...deny, principal: 'User:*', operation: All })]).allows(
        client('root'),
        Write,
        Topic,
        'orders',
      ),
      true,
    );
  });

  test('denying comes before allowing, from every pattern', () => {
    for (const denying of [
      rule(deny),
      rule({ ...deny, ...prefixed, resourceName: 'ord' }),
      rule({ ...deny, resourceName: '*' }),
      rule({ ...deny, principal: 'User:*' }),
      rule({ ...deny, operation: All }),
    ])
      assert.equal(authorizerOf([rule({}), denying]).allows(client(), Read, Topic, 'orders'), false);
    assert.equal(
      authorizerOf([rule({}), rule({ ...deny, host: '10.0.0.2' })]).allows(client(), Read, Topic, 'orders'),
      true,
    );
  });

  test('permission to read, write, delete or alter includes describing; a prohibition does not', () => {
    for (const operation of [Read, Write, Delete, Alter])
      assert.equal(authorizerOf([rule({ operation })]).allows(client(), Describe, Topic, 'orders'), true);
    assert.equal(authorizerOf([rule({ operation: Create })]).allows(client(), Describe, Topic, 'orders'), false);
    assert.equal(
      authorizerOf([rule({ operation: AlterConfigs })]).allows(client(), DescribeConfigs, Topic, 'orders'),
      true,
    );
    const both = [rule({ operation: Describe }), rule({ ...deny, operation: Read })];
    assert.equal(authorizerOf(both).allows(client(), Describe, Topic, 'orders'), true);
  });

  test('patterns, principals and hosts', () => {
    const authorizer = authorizerOf([
      rule({ ...prefixed, resourceName: 'log-' }),
      rule({ resourceName: '*', principal: 'User:bob', host: '10.0.0.1' }),
      rule({ resourceType: Group, resourceName: '*' }),
    ]);
    assert.equal(authorizer.allows(client(), Read, Topic, 'log-1'), true);
    assert.equal(authorizer.allows(client(), Read, Topic, 'log'), false);
    assert.equal(authorizer.allows(client('bob'), Read, Topic, 'anything'), true);
    assert.equal(authorizer.allows(client('bob', '10.0.0.2'), Read, Topic, 'anything'), false);
    assert.equal(authorizer.allows(client(), Read, Group, 'anything'), true);
  });

  test('any resource of a kind', () => {
    const anyOf = (rules: readonly AclRule[], name = 'alice') =>
      authorizerOf(rules).allows(client(name), Write, Topic, null);
    const write = rule({ operation: Write });
    assert.equal(anyOf([]), false);
    assert.equal(anyOf([write]), true);
    assert.equal(anyOf([write], 'bob'), false);
    assert.equal(anyOf([write, rule({ ...deny, operation: Write })]), false);
    assert.equal(anyOf([write, rule({ ...deny, ...prefixed, resourceName: 'o', operation: All })]), false);
    assert.equal(anyOf([write, rule({ ...deny, ...prefixed, resourceName: 'x', operation: All })]), true);
    assert.equal(anyOf([write, rule({ ...deny, resourceName: '*', operation: Write })]), false);
    assert.equal(anyOf([rule({ ...deny, resourceName: '*', operation: All })], 'root'), true);
  });

  test('a change affects clients that have asked before', () => {
    const acls = new AclSet();
    const authorizer = new AclAuthorizer(acls, () => ({ superUsers: new Set(), allowIfNoAcl: false }));
    const alice = client();
    assert.equal(authorizer.allows(alice, Read, Topic, 'orders'), false);
    acls.add(rule({}));
    authorizer.changed();
    assert.equal(authorizer.allows(alice, Read, Topic, 'orders'), true);
    acls.delete(rule({}));
    authorizer.changed();
    assert.equal(authorizer.allows(alice, Read, Topic, 'orders'), false);
  });

  test('filters match as Kafka describes them', () => {
    const any = {
      resourceType: 1,
      patternType: 1,
      resourceName: null,
      principal: null,
      host: null,
      operation: 1,
      permission: 1,
    };
    const prefix = rule({ ...prefixed, resourceName: 'ord' });
    const everything = rule({ resourceName: '*' });
    assert.ok([rule({}), prefix, everything].every((each) => matchesFilter(each, any)));
    const match = { ...any, patternType: 2, resourceName: 'orders' };
    assert.ok([rule({}), prefix, everything].every((each) => matchesFilter(each, match)));
    assert.equal(matchesFilter(rule({ resourceName: 'other' }), match), false);
    assert.equal(matchesFilter(prefix, { ...any, resourceName: 'orders' }), false);
    assert.equal(matchesFilter(everything, { ...any, patternType: 3, resourceName: 'orders' }), false);
  });

  test('invalid ACLs are refused', () => {
    assert.equal(problemOf(rule({})), undefined);
    for (const wrong of [
      { operation: 1 },
      { resourceType: 1 },
      { patternType: 2 },
      { permission: 1 },
      { resourceName: '' },
      { principal: 'alice' },
      { resourceType: 4 },
    ])
      assert.notEqual(problemOf({ ...rule({}), ...wrong }), undefined, JSON.stringify(wrong));
  });

  test('600 decisions are those of Apache Kafka’s authorizer', () => {
    type Recorded = [boolean, string, string, AclOperation, AclResource, string, [number, ...unknown[]][], boolean];
    const file = new URL('../data/acl-decisions.json', import.meta.url);
    const { decisions } = JSON.parse(readFileSync(file, 'utf8')) as { decisions: Recorded[] };
    assert.ok(decisions.length >= 600);
    for (const [allowIfNoAcl, user, host, operation, resource, name, acls, expected] of decisions) {
      const rules = acls.map(
        ([resourceType, resourceName, patternType, principal, itsHost, itsOperation, permission]) =>
          ({
            resourceType,
            resourceName,
            patternType,
            principal,
            host: itsHost,
            operation: itsOperation,
            permission,
          }) as AclRule,
      );
      const answer = authorizerOf(rules, allowIfNoAcl).allows(client(user, host), operation, resource, name || null);
      assert.equal(answer, expected, JSON.stringify([allowIfNoAcl, user, host, operation, resource, name, acls]));
    }
  });

  const name = fc.constantFrom('a', 'ab', 'abc', 'b', '*');
  const anyRule = fc.record({
    resourceType: fc.constantFrom(Topic, Group),
    patternType: fc.constantFrom(PatternType.Literal, PatternType.Prefixed),
    resourceName: name,
    principal: fc.constantFrom('User:alice', 'User:bob', 'User:*'),
    host: fc.constantFrom('*', '10.0.0.1', '10.0.0.2'),
    operation: fc.constantFrom(All, Read, Write, Describe, Alter),
    permission: fc.constantFrom(AclPermission.Allow, AclPermission.Deny),
  });
  const question = fc.tuple(
    fc.constantFrom('alice', 'bob'),
    fc.constantFrom(Read, Write, Describe),
    fc.constantFrom('a', 'ab', 'abc', 'b'),
  );

  test('the order of ACLs does not matter, and removing a prohibition never removes a permission', async () => {
    await fc.assert(
      fc.property(fc.array(anyRule, { maxLength: 8 }), fc.nat(), question, (rules, index, [user, operation, topic]) => {
        const ask = (some: readonly AclRule[]) => authorizerOf(some).allows(client(user), operation, Topic, topic);
        const answer = ask(rules);
        assert.equal(ask(rules.toReversed()), answer);
        const removed = rules[index % Math.max(1, rules.length)];
        if (removed?.permission !== AclPermission.Deny || !answer) return;
        assert.equal(ask(rules.filter((each) => each !== removed)), true);
      }),
      { seed: 21, numRuns: 1_000 },
    );
  });
});
