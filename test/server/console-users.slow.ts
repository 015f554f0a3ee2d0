import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { AclOperation, AclResource } from '../../src/api/index.ts';
import { createAcls, deleteAcls, KafkaClient } from '../../src/client/index.ts';
import { AclPermission, type AclRule, PatternType } from '../../src/security/index.ts';
import { Chronik } from '../../src/server/index.ts';
import { freePort } from '../support/free-port.ts';
import { eventually } from '../support/patience.ts';

const SCHEMA = JSON.stringify({ type: 'record', name: 'R', fields: [{ name: 'word', type: 'string' }] });

const allow = (user: string, operation: AclOperation, topic: string): AclRule => ({
  principal: `User:${user}`,
  host: '*',
  operation,
  permission: AclPermission.Allow,
  resourceType: AclResource.Topic,
  resourceName: topic,
  patternType: PatternType.Literal,
});

describe('users who share the threads, engines, indexes and registry of the web process', () => {
  let folder: string;
  let chronik: Chronik;
  let kafka: KafkaClient;

  // biome-ignore lint/suspicious/noExplicitAny: the tests look into it
  async function ask(user: string, path: string, body?: object): Promise<{ status: number; text: string; json: any }> {
    const response = await fetch(`${chronik.consoleUrl}${path}`, {
      headers: { authorization: `Basic ${btoa(`${user}:x`)}`, 'content-type': 'application/json' },
      ...(body === undefined ? {} : { method: 'POST', body: JSON.stringify(body) }),
    });
    const text = await response.text();
    return {
      status: response.status,
      text,
      json: text.startsWith('{') ? JSON.parse(text.trim().split('\n').at(-1)!) : undefined,
    };
  }

  before(async () => {
    folder = await mkdtemp(join(tmpdir(), 'chronik-users-'));
    chronik = await Chronik.start({
      topics: ['inbox', 'outbox'],
      consolePort: 0,
      storage: { folder },
      settings: {
        listeners: `PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:${await freePort()}`,
        'sasl.enabled.mechanisms': 'PLAIN',
        'sasl.jaas.config':
          'org.apache.kafka.common.security.plain.PlainLoginModule required user_admin="x" user_alice="x" user_bob="x";',
        'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
        'super.users': 'User:ANONYMOUS;User:admin',
        'default.searchable': 'true',
        'sql.queries.max': 1,
        'sql.niceness': 0,
      },
    });
    kafka = new KafkaClient([{ host: '127.0.0.1', port: chronik.port }]);
    const { Read, Write, Describe } = AclOperation;
    await createAcls(kafka, [
      allow('alice', Read, 'inbox'),
      allow('alice', Write, 'outbox'),
      allow('alice', Describe, '_schemas'),
      allow('bob', Read, '_schemas'),
      allow('bob', Read, 'outbox'),
    ]);
    assert.equal((await ask('admin', '/subjects/words/versions', { schema: SCHEMA })).json.id, 1);
    for (const topic of ['inbox', 'outbox']) {
      const record = { value: { word: `hello ${topic}` }, valueSchemaId: 1 };
      assert.equal((await ask('admin', `/_api/topics/${topic}/records`, record)).status, 200);
    }
    const indexed = async () =>
      (await ask('admin', '/inbox,outbox/_search?q=word:hello&stream=true')).json.progress.indexed_records;
    await eventually(async () => (await indexed()) === 2, 'both topics are indexed');
  });
  after(async () => {
    kafka.close();
    await chronik.stop();
    await rm(folder, { recursive: true });
  });

  test('a search uses the index, and only the topics that its user may read', async () => {
    const { json } = await ask('alice', '/_search?q=word:hello&stream=true');
    assert.deepEqual(
      [json.hits.hits.map(({ _index }: { _index: string }) => _index), json.progress.indexed_records],
      [['inbox'], 1],
    );
    for (const path of ['/outbox/_count?q=hello', '/in*,outbox/_count?q=hello'])
      assert.match((await ask('alice', path)).text, /needs Read on the topic outbox.*"status":403/);
    assert.doesNotMatch((await ask('bob', '/metrics')).text, /inbox/);
  });

  test('reading a topic is enough to decode it, but not to use the registry', async () => {
    assert.deepEqual((await ask('alice', '/_api/topics/inbox/records')).json.records[0].value, { word: 'hello inbox' });
    const { rows, warnings } = (await ask('alice', '/_sql', { query: 'select word from inbox', timeout_secs: 100 }))
      .json;
    assert.deepEqual([rows, warnings], [[{ word: 'hello inbox' }], undefined]);
    assert.match((await ask('alice', '/schemas/ids/1')).text, /40301.*needs Read on the topic _schemas/);
    assert.equal((await ask('bob', '/schemas/ids/1')).status, 200);
    assert.equal((await ask('bob', '/subjects/other/versions', { schema: '"int"' })).status, 403);
  });

  test("scan threads and the SQL engine never keep another user's login", async () => {
    const query = { query: 'select word from outbox', timeout_secs: 100 };
    const scan = '/_api/topics/outbox/records?search=hello';
    assert.deepEqual((await ask('bob', '/_sql', query)).json.rows, [{ word: 'hello outbox' }]);
    assert.equal((await ask('bob', scan)).json.records.length, 1);
    assert.deepEqual([(await ask('alice', '/_sql', query)).status, (await ask('alice', scan)).status], [403, 403]);
  });

  test('the columns answer only for a user who may read their topic, not for one who may only describe it', async () => {
    const query = { query: 'select count(*), max(word) from outbox', timeout_secs: 100, format: 'events' };
    assert.match((await ask('bob', '/_sql', query)).text, /hello outbox/);
    assert.match((await ask('bob', '/_sql', query)).text, /"scanned_records":0.*"indexed_records":1/);
    assert.match((await ask('alice', '/_sql', query)).text, /"status":403/);
    assert.equal((await ask('alice', '/_api/topics/outbox/records?query=nothing')).status, 403);
  });

  test('a permission that is taken away no longer opens the index', async () => {
    assert.equal((await ask('bob', '/outbox/_count?q=hello')).json.count, 1);
    // The engine has its sample of the topic, and would need no record.
    const count = { query: 'select count(*) from outbox', timeout_secs: 100 };
    assert.equal((await ask('bob', '/_sql', count)).status, 200);
    await createAcls(kafka, [allow('bob', AclOperation.Describe, 'outbox')]);
    await deleteAcls(kafka, allow('bob', AclOperation.Read, 'outbox'));
    assert.equal((await ask('bob', '/_sql', count)).status, 403);
    assert.equal((await ask('bob', '/outbox/_count?q=hello')).status, 403);
  });
});
