import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import {
  ApiKey,
  type ApiVersionsResponse,
  ErrorCode,
  loadApi,
  type SaslAuthenticateResponse,
} from '../../src/protocol/index.ts';
import { Chronik } from '../../src/server/index.ts';
import { errorCodes, FORBIDDEN_REQUESTS, OPEN_APIS } from '../broker/support/forbidden-requests.ts';
import { freePort } from '../support/free-port.ts';
import { eventually } from '../support/patience.ts';
import { WireClient } from '../support/wire-client.ts';

const LOGIN: ReadonlySet<number> = new Set([ApiKey.ApiVersions, ApiKey.SaslHandshake, ApiKey.SaslAuthenticate]);
const API_KEY_MAX = 120;
const LOADING: ReadonlySet<number> = new Set([
  ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
  ErrorCode.COORDINATOR_NOT_AVAILABLE,
  ErrorCode.NOT_COORDINATOR,
]);

/** A request without a body. */
function headerOf(apiKey: number, version: number): Buffer {
  const frame = Buffer.alloc(14);
  frame.writeInt32BE(10);
  frame.writeInt16BE(apiKey, 4);
  frame.writeInt16BE(version, 6);
  frame.writeInt16BE(-1, 12);
  return frame;
}

// The APIs are those that the server says it has: a new one fails here until it has its request in FORBIDDEN_REQUESTS.
describe('every API of Kafka', () => {
  let chronik: Chronik;
  let port: number;
  let openPort: number;
  let apis: ApiVersionsResponse['apiKeys'];
  const clients: WireClient[] = [];

  before(async () => {
    port = await freePort();
    openPort = await freePort();
    chronik = await Chronik.start({
      settings: {
        listeners: `SASL_PLAINTEXT://127.0.0.1:${port},PLAINTEXT://127.0.0.1:${openPort}`,
        'sasl.enabled.mechanisms': 'PLAIN',
        'sasl.jaas.config':
          'org.apache.kafka.common.security.plain.PlainLoginModule required user_admin="admin" user_nobody="nobody";',
        'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
        'super.users': 'User:admin',
        'delegation.token.secret.key': 'x',
      },
    });
    const admin = await loggedIn('admin');
    apis = (await admin.request<ApiVersionsResponse>(ApiKey.ApiVersions, 0, {})).apiKeys;
    const created = await admin.request(ApiKey.CreateTopics, 7, {
      topics: [{ name: 'secret', numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }],
      timeoutMs: 60_000,
    });
    assert.deepEqual(errorCodes(created), []);
    const offset = {
      ...group,
      generationIdOrMemberEpoch: -1,
      topics: [{ name: 'secret', partitions: [{ partitionIndex: 0, committedMetadata: null }] }],
    };
    const transaction = { transactionalId: 'secret', transactionTimeoutMs: 60_000, producerId: -1, producerEpoch: -1 };
    // Creates the topics of the coordinators.
    for (const keyType of [0, 1])
      await until(admin, ApiKey.FindCoordinator, 4, { keyType, coordinatorKeys: ['secret'] });
    await until(admin, ApiKey.OffsetCommit, 9, offset);
    await until(admin, ApiKey.InitProducerId, 4, transaction);
    assert.deepEqual(
      errorCodes(await admin.request(ApiKey.CreateDelegationToken, 3, { renewers: [], maxLifetimeMs: -1 })),
      [],
    );
  });
  after(async () => {
    for (const client of clients) client.close();
    await chronik.stop();
  });

  const group = { groupId: 'secret', memberId: '' };

  async function connected(to = port): Promise<WireClient> {
    const client = await WireClient.connect(to);
    clients.push(client);
    return client;
  }

  async function loggedIn(name: string): Promise<WireClient> {
    const client = await connected();
    await client.request(ApiKey.SaslHandshake, 1, { mechanism: 'PLAIN' });
    const authBytes = Buffer.from(`\0${name}\0${name}`);
    const { errorCode } = await client.request<SaslAuthenticateResponse>(ApiKey.SaslAuthenticate, 2, { authBytes });
    assert.equal(errorCode, 0);
    return client;
  }

  /** The coordinators may have to load first. */
  async function until(client: WireClient, apiKey: number, version: number, body: object): Promise<void> {
    await eventually(async () => {
      const [errorCode] = errorCodes(await client.request(apiKey, version, body));
      assert.ok(errorCode === undefined || LOADING.has(errorCode), `error ${errorCode} of ${apiKey}`);
      return errorCode === undefined;
    }, `the coordinator answers ${apiKey}`);
  }

  /** Newer versions of these identify topics by id. */
  const versionOf = (apiKey: number, maxVersion: number): number =>
    apiKey === ApiKey.Produce || apiKey === ApiKey.Fetch ? 12 : apiKey === ApiKey.OffsetCommit ? 9 : maxVersion;

  async function refuses(client: WireClient, notLoggedIn = false): Promise<void> {
    for (const { apiKey, maxVersion } of apis) {
      if (OPEN_APIS.has(apiKey)) continue;
      const name = (await loadApi(apiKey))!.name;
      const forbidden = FORBIDDEN_REQUESTS[apiKey];
      assert.ok(forbidden !== undefined, `${name} has a request in forbidden-requests.ts that must be refused`);
      const [body, errorCode] = forbidden;
      const response = await client.request(apiKey, versionOf(apiKey, maxVersion), body).catch((error: Error) => {
        throw new Error(`${name}: ${error.message}`);
      });
      const isAboutTokens = apiKey >= ApiKey.CreateDelegationToken && apiKey <= ApiKey.DescribeDelegationToken;
      const expected = notLoggedIn && isAboutTokens ? ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED : errorCode;
      const text = JSON.stringify(response);
      assert.deepEqual(
        [...new Set(errorCodes(response))],
        expected === undefined ? [] : [expected],
        `${name}: ${text}`,
      );
      if (expected === undefined) assert.doesNotMatch(text, /secret|admin/, name);
    }
  }

  test('refuses a user without permissions', async () => refuses(await loggedIn('nobody')));

  test('refuses clients without a name on a listener without logins', async () => {
    await refuses(await connected(openPort), true);
  });

  test('disconnects clients that have not logged in', async () => {
    for (const { apiKey, maxVersion } of apis) {
      if (LOGIN.has(apiKey)) continue;
      const client = await connected();
      client.write(headerOf(apiKey, maxVersion));
      await client.waitForClose();
    }
  });

  test('is one that the server names', async () => {
    const known = new Set(apis.map(({ apiKey }) => apiKey));
    for (let apiKey = 0; apiKey < API_KEY_MAX; apiKey++) {
      if (known.has(apiKey)) continue;
      const admin = await loggedIn('admin');
      admin.write(headerOf(apiKey, (await loadApi(apiKey))?.minVersion ?? 0));
      await admin.waitForClose();
    }
  });
});
