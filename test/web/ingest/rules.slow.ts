import assert from 'node:assert/strict';
import { after, before, suite, test } from 'node:test';
import { Chronik } from '../../../src/server/index.ts';
import { freePort } from '../../support/free-port.ts';

/** A request of each way in, with one line for this topic. */
const WAYS: Record<string, (topic: string) => [path: string, body: string, headers: object]> = {
  bulk: (topic) => [`/${topic}/_bulk`, '{"index":{}}\n{"n":1}\n', { 'content-type': 'application/x-ndjson' }],
  otlp: (topic) => ['/v1/logs', '{"resourceLogs":[{"scopeLogs":[{"logRecords":[{}]}]}]}', { 'x-chronik-topic': topic }],
  csv: (topic) => [`/_api/topics/${topic}/records`, 'n\n1\n', { 'content-type': 'text/csv' }],
};

const DAY_MS = 86_400_000;
const template = (pattern: string, inner = {}) => ({ index_patterns: [pattern], template: inner });
const policy = (age: string) => ({ policy: { phases: { delete: { min_age: age, actions: { delete: {} } } } } });
const named = (name: string) => ({ settings: { 'lifecycle.name': name } });
const aged = (age: string) => ({ lifecycle: { data_retention: age } });

suite('logs and files obey the rules of producers', () => {
  let chronik: Chronik;
  before(async () => {
    chronik = await Chronik.start({
      topics: ['app-old', 'other'],
      consolePort: 0,
      settings: {
        listeners: `SASL_PLAINTEXT://127.0.0.1:${await freePort()}`,
        'sasl.enabled.mechanisms': 'PLAIN',
        'sasl.jaas.config':
          'org.apache.kafka.common.security.plain.PlainLoginModule required user_admin="x" user_writer="x" user_creator="x";',
        'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
        'super.users': 'User:admin',
      },
    });
    for (const [principal, operation] of [
      ['writer', 'Write'],
      ['creator', 'Write'],
      ['creator', 'Create'],
    ])
      await administer('/_api/access/acls', {
        principal,
        operation,
        resourceType: 'Topic',
        resourceName: 'app-',
        patternType: 'Prefixed',
      });
  });
  after(() => chronik.stop());

  async function ask(user: string, path: string, body?: string, headers = {}) {
    const response = await fetch(chronik.consoleUrl + path, {
      ...(body !== undefined && { method: 'POST', body }),
      headers: { authorization: `Basic ${btoa(`${user}:x`)}`, 'content-type': 'application/json', ...headers },
    });
    return { status: response.status, text: await response.text() };
  }

  async function administer(path: string, body?: object) {
    const { status, text } = await ask('admin', path, body && JSON.stringify(body));
    assert.ok(status < 300, text);
    return JSON.parse(text);
  }

  const countIn = async (topic: string): Promise<number> =>
    (await administer(`/_api/topics/${topic}/records`)).records.length;

  const status = async (user: string, path: string, body: object) =>
    (await ask(user, path, JSON.stringify(body))).status;

  async function install(user: string, setups: Record<string, object>): Promise<void> {
    for (const [path, body] of Object.entries(setups)) assert.equal(await status(user, path, body), 200, path);
  }

  /** Lets the administrator's shipper create the topic. */
  async function retentionOfNew(topic: string): Promise<number> {
    assert.equal((await ask('admin', `/${topic}/_bulk`, '{"index":{}}\n{"text":"two words"}\n')).status, 200);
    const sql = `select value from chronik.settings where name = '${topic}' and setting = 'retention.ms'`;
    return Number((await administer('/_sql', { query: sql })).rows[0].value);
  }

  test('a user who may only write learns of known ids, and one who may only describe changes and learns nothing', async () => {
    const line = '{"create":{"_id":"a"}}\n{"n":1}\n';
    const acl = { principal: 'writer', operation: 'Describe', resourceType: 'Topic', patternType: 'Literal' };
    await administer('/_api/access/acls', { ...acl, resourceName: 'closed' });
    await ask('admin', '/closed/_bulk', '{"index":{}}\n{}\n');
    assert.equal((await ask('writer', '/closed/_bulk', line)).status, 403);
    const query = "select value from chronik.settings where name = 'closed' and setting = 'document.ids'";
    assert.notEqual((await administer('/_sql', { query })).rows[0]?.value, 'true');
    await ask('admin', '/closed/_bulk', line);
    assert.equal((await ask('writer', '/closed/_bulk', line)).status, 403);
    for (const expected of [201, 409])
      assert.match((await ask('creator', '/app-ids/_bulk', line)).text, new RegExp(`"status":${expected}`));
    assert.equal((await ask('creator', '/app-ids/_count')).status, 403);
    assert.equal((await administer('/app-ids/_count')).count, 1);
  });

  test('a user who may not create a topic sets no retention for it, whichever part comes last', async () => {
    await install('writer', {
      '/_component_template/part': { template: named('first') },
      '/_index_template/composed': { ...template('app-composed', named('second')), composed_of: ['part'] },
      '/_ilm/policy/first': policy('1ms'),
      '/_index_template/early': template('app-early', named('late')),
      '/_ilm/policy/all': { policy: { phases: {} } },
      '/_index_template/endless': template('app-endless', named('all')),
    });
    await install('admin', { '/_ilm/policy/late': policy('1h') });
    await install('creator', { '/_index_template/made': template('app-made', named('late')) });
    const retentions = await Promise.all(['app-composed', 'app-early', 'app-endless', 'app-made'].map(retentionOfNew));
    assert.deepEqual(retentions, [7 * DAY_MS, 7 * DAY_MS, 7 * DAY_MS, 3_600_000]);
  });

  test("an administrator's retention holds against templates of any priority", async () => {
    await install('admin', { '/_index_template/year': template('app-year-*', aged('365d')) });
    await install('writer', { '/_index_template/plain': { ...template('app-year-a'), priority: 9 } });
    await install('creator', { '/_index_template/day': { ...template('app-year-b', aged('1d')), priority: 9 } });
    for (const topic of ['app-year-a', 'app-year-b']) assert.equal(await retentionOfNew(topic), 365 * DAY_MS);
  });

  test('a template does not apply to the topics that are denied to its owner', async () => {
    const topics = { resourceType: 'Topic', resourceName: 'app-logs-audit', patternType: 'Prefixed' };
    await administer('/_api/access/acls', { principal: 'creator', operation: 'Write', permission: 'Deny', ...topics });
    const inner = { ...aged('1d'), mappings: { properties: { text: { type: 'keyword' } } } };
    await install('creator', { '/_index_template/logs': { ...template('app-logs-*', inner), priority: 1 } });
    const effects = async (topic: string) => [
      await retentionOfNew(topic),
      (await administer(`/${topic}/_count?q=text:words`)).count,
    ];
    assert.deepEqual(await effects('app-logs-shop'), [DAY_MS, 0]);
    assert.deepEqual(await effects('app-logs-audit'), [7 * DAY_MS, 1]);
  });

  test("one user's mappings leave room for those of others", async () => {
    const fields = Array.from({ length: 950 }, (_, at) => [`${at}`.padEnd(1_000, 'x'), { type: 'keyword' }]);
    const mapping = { properties: Object.fromEntries(fields) };
    for (let at = 0; at < 17; at++) await administer('/_api/topics', { name: `app-wide-${at}` });
    const refused = await ask('writer', '/app-wide-*/_mapping', JSON.stringify(mapping));
    assert.match(`${refused.status} ${refused.text}`, /^400 .*the limit is/);
    assert.equal(await status('creator', '/app-old/_mapping', mapping), 200);
  });

  test("a template needs rights on its topics, and nobody replaces another's pipeline", async () => {
    assert.equal(await status('writer', '/_index_template/own', template('app-*')), 200);
    assert.equal(await status('writer', '/_index_template/all', template('*')), 403);
    assert.equal(await status('admin', '/_index_template/hidden', template('other')), 200);
    assert.equal((await ask('writer', '/_index_template/hidden')).status, 404);
    assert.equal((await ask('writer', '/_index_template/own')).status, 200);
    const [brief, long] = ['1d', '30d'].map(aged);
    assert.equal(await status('writer', '/_index_template/brief', template('app-new', brief)), 403);
    assert.equal(await status('creator', '/_index_template/long', template('app-old', long)), 403);
    const [scrub, empty] = [{ processors: [{ remove: { field: 'a' } }] }, { processors: [] }];
    for (const [user, name, body, expected] of [
      ['admin', 'shared', scrub, 200],
      ['writer', 'shared', scrub, 200],
      ['writer', 'shared', empty, 403],
      ['creator', 'own', scrub, 200],
      ['writer', 'own', empty, 200],
    ] as const)
      assert.equal(await status(user, `/_ingest/pipeline/${name}`, body), expected);
    assert.deepEqual(JSON.parse((await ask('creator', '/_ingest/pipeline')).text), { shared: scrub, own: scrub });
  });

  for (const [name, way] of Object.entries(WAYS)) {
    test(`${name} needs Write on the topic, and Create for a missing one`, async () => {
      const [topic, before] = [`app-${name}`, await countIn('app-old')];
      assert.equal((await ask('writer', ...way('app-old'))).status, 200);
      assert.equal((await ask('creator', ...way('other'))).status, 403);
      const refused = await ask('writer', ...way(topic));
      assert.deepEqual([refused.status, refused.text.includes('needs Create')], [403, true], refused.text);
      assert.equal((await ask('creator', ...way(topic))).status, 200);
      assert.deepEqual(await Promise.all(['app-old', 'other', topic].map(countIn)), [before + 1, 0, 1]);
      assert.equal((await administer(`/_api/topics/${topic}`)).isSearchable, true);
    });

    test(`${name} stores nothing that schema validation refuses, and says why`, async () => {
      const topic = `app-strict-${name}`;
      await administer('/_api/topics', { name: topic, settings: { 'confluent.value.schema.validation': 'true' } });
      const { text } = await ask('writer', ...way(topic));
      assert.match(text, /"(reason|errorMessage|error)":"[^"]*schema/);
      assert.equal(await countIn(topic), 0);
    });
  }
});
