import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { AclOperation, AclResource } from '../../src/api/index.ts';
import { changePasswords, createAcls, deleteAcls, KafkaClient, sendRecords } from '../../src/client/index.ts';
import { ApiKey, ErrorCode, type FetchResponse, type SaslAuthenticateResponse } from '../../src/protocol/index.ts';
import { AclPermission, PatternType } from '../../src/security/index.ts';
import { Chronik } from '../../src/server/index.ts';
import { freePort } from '../support/free-port.ts';
import { within } from '../support/patience.ts';
import { WireClient } from '../support/wire-client.ts';

describe('what a client may do ends', () => {
  let chronik: Chronik;
  let port: number;
  let admin: KafkaClient;
  const clients: WireClient[] = [];
  const read = {
    resourceType: AclResource.Topic,
    resourceName: 'orders',
    patternType: PatternType.Literal,
    principal: 'User:alice',
    host: '*',
    operation: AclOperation.Read,
    permission: AclPermission.Allow,
  };

  before(async () => {
    port = await freePort();
    chronik = await Chronik.start({
      topics: ['orders'],
      settings: {
        listeners: `PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:${port}`,
        'sasl.enabled.mechanisms': 'PLAIN',
        'sasl.server.max.receive.size': 1_000,
        'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
        'super.users': 'User:ANONYMOUS',
        'connection.failed.authentication.delay.ms': 1,
      },
    });
    admin = new KafkaClient([{ host: '127.0.0.1', port: chronik.port }]);
    await changePasswords(admin, 'alice', 'a');
  });
  after(async () => {
    for (const client of clients) client.close();
    admin.close();
    await chronik.stop();
  });

  async function logIn(): Promise<{ client: WireClient; errorCode: number }> {
    const client = await WireClient.connect(port);
    clients.push(client);
    await client.request(ApiKey.SaslHandshake, 1, { mechanism: 'PLAIN' });
    const authBytes = Buffer.from('\0alice\0a');
    const { errorCode } = await client.request<SaslAuthenticateResponse>(ApiKey.SaslAuthenticate, 2, { authBytes });
    return { client, errorCode };
  }

  const fetchOf = (fetchOffset: number, maxWaitMs: number, session = { sessionId: 0, sessionEpoch: 0 }) => ({
    maxWaitMs,
    minBytes: 1,
    maxBytes: 1 << 20,
    ...session,
    topics:
      session.sessionId === 0
        ? [{ topic: 'orders', partitions: [{ partition: 0, fetchOffset, partitionMaxBytes: 1 << 20 }] }]
        : [],
    forgottenTopicsData: [],
  });
  const errorOf = ({ responses }: FetchResponse): number | undefined => responses[0]?.partitions[0]?.errorCode;

  test('when an ACL is removed, also in an open fetch session and for a fetch that waits', async () => {
    await createAcls(admin, [read]);
    const { client } = await logIn();
    const first = await client.request<FetchResponse>(ApiKey.Fetch, 12, fetchOf(0, 0));
    assert.equal(errorOf(first), ErrorCode.NONE);
    const session = { sessionId: first.sessionId, sessionEpoch: 1 };
    await client.send(ApiKey.Fetch, 12, fetchOf(0, 60_000, session));
    const other = await logIn();
    await deleteAcls(admin, read);
    await sendRecords(admin, { topic: 'orders', partition: 0 }, [{ value: Buffer.from('secret'), timestamp: 1 }]);
    const waited = await within(client.receive<FetchResponse>(ApiKey.Fetch, 12), 'the fetch is answered');
    assert.equal(errorOf(waited.body), ErrorCode.TOPIC_AUTHORIZATION_FAILED);
    const next = fetchOf(0, 0, { ...session, sessionEpoch: 2 });
    const later = await client.request<FetchResponse>(ApiKey.Fetch, 12, next);
    assert.notEqual(errorOf(later), ErrorCode.NONE);
    assert.ok(!JSON.stringify(later).includes('secret'));
    const fresh = await other.client.request<FetchResponse>(ApiKey.Fetch, 12, fetchOf(0, 0));
    assert.equal(errorOf(fresh), ErrorCode.TOPIC_AUTHORIZATION_FAILED);
  });

  test('a user who is deleted cannot log in again, and who is connected stays until then, as in Kafka', async () => {
    const { client } = await logIn();
    await changePasswords(admin, 'alice', null);
    assert.equal((await logIn()).errorCode, ErrorCode.SASL_AUTHENTICATION_FAILED);
    assert.equal(errorOf(await client.request(ApiKey.Fetch, 12, fetchOf(0, 0))), ErrorCode.TOPIC_AUTHORIZATION_FAILED);
    await changePasswords(admin, 'alice', 'a');
  });

  test('who logs in again on a connection stays the same user', async () => {
    await changePasswords(admin, 'bob', 'b');
    const again = async (login: string): Promise<SaslAuthenticateResponse> => {
      const { client } = await logIn();
      await client.request(ApiKey.SaslHandshake, 1, { mechanism: 'PLAIN' });
      return client.request(ApiKey.SaslAuthenticate, 2, { authBytes: Buffer.from(login) });
    };
    assert.equal((await again('\0alice\0a')).errorCode, ErrorCode.NONE);
    const { errorCode, errorMessage } = await again('\0bob\0b');
    assert.equal(errorCode, ErrorCode.SASL_AUTHENTICATION_FAILED);
    assert.match(errorMessage!, /Cannot change principals/);
  });

  test('a login has a limit for its size', async () => {
    const client = await WireClient.connect(port);
    clients.push(client);
    const head = Buffer.alloc(4);
    head.writeInt32BE(1_001);
    client.write(head);
    await within(client.waitForClose(), 'the server closes the connection');
  });
});
