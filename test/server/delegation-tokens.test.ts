import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { AclOperation, AclResource } from '../../src/api/index.ts';
import { BrokerConnection, changePasswords, createAcls, KafkaClient } from '../../src/client/index.ts';
import { createDelegationTokenApi } from '../../src/protocol/generated/create-delegation-token.ts';
import { describeDelegationTokenApi } from '../../src/protocol/generated/describe-delegation-token.ts';
import { expireDelegationTokenApi } from '../../src/protocol/generated/expire-delegation-token.ts';
import { renewDelegationTokenApi } from '../../src/protocol/generated/renew-delegation-token.ts';
import { ErrorCode } from '../../src/protocol/index.ts';
import { AclPermission, PatternType } from '../../src/security/index.ts';
import { Chronik } from '../../src/server/index.ts';
import { freePort } from '../support/free-port.ts';

const DAY_MS = 86_400_000;
const user = (principalName: string) => ({ principalType: 'User', principalName });

describe('delegation tokens', () => {
  let chronik: Chronik;
  let port: number;
  const clients: KafkaClient[] = [];
  const connected = (address: number, login?: object): KafkaClient => {
    const security = login === undefined ? {} : { login: { mechanism: 'SCRAM-SHA-512' as const, ...login } as never };
    const client = new KafkaClient([{ host: '127.0.0.1', port: address, security }]);
    clients.push(client);
    return client;
  };
  const as = (name: string): KafkaClient => connected(port, { user: name, password: name });

  before(async () => {
    port = await freePort();
    chronik = await Chronik.start({
      settings: {
        listeners: `PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:${port}`,
        'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
        'super.users': 'User:ANONYMOUS',
        'delegation.token.secret.key': 'of all nodes',
        'connection.failed.authentication.delay.ms': 1,
      },
    });
    const admin = connected(chronik.port);
    for (const name of ['alice', 'bob', 'carol']) await changePasswords(admin, name, name);
    const acl = { patternType: PatternType.Literal, host: '*', permission: AclPermission.Allow };
    const forAlice = { ...acl, resourceType: AclResource.User, resourceName: 'User:alice', principal: 'User:carol' };
    await createAcls(admin, [
      { ...forAlice, operation: AclOperation.CreateTokens },
      { ...forAlice, operation: AclOperation.DescribeTokens },
    ]);
  });
  after(async () => {
    for (const client of clients) client.close();
    await chronik.stop();
  });

  const create = (client: KafkaClient, owner: string | null = null, maxLifetimeMs = -1) =>
    client.ask(createDelegationTokenApi, {
      ownerPrincipalType: owner === null ? null : 'User',
      ownerPrincipalName: owner,
      renewers: [user('bob')],
      maxLifetimeMs,
    });
  const idsOf = async (client: KafkaClient, owners: string[] | null = null): Promise<string[]> => {
    const answer = await client.ask(describeDelegationTokenApi, { owners: owners?.map(user) ?? null });
    assert.equal(answer.errorCode, ErrorCode.NONE);
    return answer.tokens.map(({ tokenId }) => tokenId);
  };

  test('a client logs in with a token as its owner, and cannot get another token with it', async () => {
    const token = await create(as('alice'), null, DAY_MS / 2);
    assert.equal(token.errorCode, ErrorCode.NONE);
    assert.equal(token.principalName, 'alice');
    assert.equal(token.maxTimestampMs - token.issueTimestampMs, DAY_MS / 2);
    const login = { user: token.tokenId, password: token.hmac.toString('base64'), isToken: true };
    for (const mechanism of ['SCRAM-SHA-256', 'SCRAM-SHA-512']) {
      const client = connected(port, { ...login, mechanism });
      assert.equal((await create(client)).errorCode, ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED);
    }
    const refused = { code: ErrorCode.SASL_AUTHENTICATION_FAILED };
    const logIn = (changes: object = {}) => {
      const security = { login: { mechanism: 'SCRAM-SHA-512' as const, ...login, ...changes } };
      return BrokerConnection.open({ host: '127.0.0.1', port }, { clientId: 'test', security });
    };
    for (const wrong of [{ password: 'x' }, { user: 'x' }, { isToken: false }])
      await assert.rejects(logIn(wrong), refused);
    const { hmac } = token;
    const ended = await as('alice').ask(expireDelegationTokenApi, { hmac, expiryTimePeriodMs: -1 });
    assert.equal(ended.errorCode, ErrorCode.NONE);
    await assert.rejects(logIn(), refused);
  });

  test('owners and renewers extend and end tokens, nobody else', async () => {
    const { hmac, maxTimestampMs, tokenId } = await create(as('alice'));
    const renew = (name: string, renewPeriodMs = -1) => as(name).ask(renewDelegationTokenApi, { hmac, renewPeriodMs });
    assert.equal((await renew('carol')).errorCode, ErrorCode.DELEGATION_TOKEN_OWNER_MISMATCH);
    const renewed = await renew('bob', 1_000);
    assert.equal(renewed.errorCode, ErrorCode.NONE);
    assert.ok(renewed.expiryTimestampMs < maxTimestampMs - DAY_MS);
    const unknown = await as('bob').ask(renewDelegationTokenApi, { hmac: Buffer.from('x'), renewPeriodMs: -1 });
    assert.equal(unknown.errorCode, ErrorCode.DELEGATION_TOKEN_NOT_FOUND);
    assert.ok((await idsOf(as('bob'))).includes(tokenId));
    await as('bob').ask(expireDelegationTokenApi, { hmac, expiryTimePeriodMs: 0 });
    await new Promise((resolve) => setTimeout(resolve, 2));
    assert.equal((await renew('alice')).errorCode, ErrorCode.DELEGATION_TOKEN_EXPIRED);
  });

  test('tokens of others need permission', async () => {
    assert.equal((await create(as('bob'), 'alice')).errorCode, ErrorCode.DELEGATION_TOKEN_AUTHORIZATION_FAILED);
    const own = await create(as('alice'));
    const other = await create(as('carol'), 'alice');
    assert.deepEqual([other.errorCode, other.principalName], [ErrorCode.NONE, 'alice']);
    assert.equal(other.tokenRequesterPrincipalName, 'carol');
    assert.ok((await idsOf(as('carol'), ['alice'])).includes(own.tokenId));
    assert.deepEqual(await idsOf(as('carol'), []), []);
    assert.deepEqual(await idsOf(as('carol'), ['nobody']), []);
  });

  test('who has not logged in gets no token', async () => {
    const anonymous = connected(chronik.port);
    assert.equal((await create(anonymous)).errorCode, ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED);
  });
});

test('without a secret there are no tokens', async () => {
  const port = await freePort();
  await using _ = await Chronik.start({
    settings: {
      listeners: `SASL_PLAINTEXT://127.0.0.1:${port}`,
      'sasl.enabled.mechanisms': 'PLAIN',
      'sasl.jaas.config': 'org.apache.kafka.common.security.plain.PlainLoginModule required user_a="a";',
    },
  });
  const security = { login: { mechanism: 'PLAIN' as const, user: 'a', password: 'a' } };
  const client = new KafkaClient([{ host: '127.0.0.1', port, security }]);
  const { errorCode } = await client.ask(describeDelegationTokenApi, { owners: null });
  client.close();
  assert.equal(errorCode, ErrorCode.DELEGATION_TOKEN_AUTH_DISABLED);
});
