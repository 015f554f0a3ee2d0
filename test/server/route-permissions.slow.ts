import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { Chronik } from '../../src/server/index.ts';
import { modules, WebServer } from '../../src/web/host/index.ts';
import { freePort } from '../support/free-port.ts';
import { lonelyServices } from '../web/host/support/web.ts';

/** What everybody may see who has logged in: facts about the software, and lists of what the user may see, which are empty here. */
const OPEN = [
  /^GET \/(health|openapi\.json|metrics|_session|_api\/access|_cluster\/health|_cat\/health|_license|_nodes\/ingest)?$/,
  /^GET \/(schemas\/types|v1\/metadata\/(id|version|deployment))$/,
  /^GET \/_api\/(groups|groups\/:group\/lag|transactions|transactions\/hanging|topics|partitions|operations|queries|settings\/resources)$/,
  /^(GET|POST) \/_(search|count|msearch|field_caps|refresh)$/,
  // They list the topics that the user may read.
  /^GET \/(_mappings|_resolve\/index\/:topic)$/,
  // Without a body it has no searches; with one it is the route of POST.
  /^GET \/:topic\/_msearch$/,
  // Without an id they have no topics; a test below has one.
  /^(GET|POST|DELETE) \/_search\/scroll(\/\*)?$/,
  /^DELETE \/_pit$/,
  // Its tools use the other routes; test/web/mcp/ calls them with few permissions.
  /^(GET|POST) \/mcp$/,
  // They list the tables that the user may read; test/web/iceberg/ has some.
  /^GET \/(_api\/iceberg|iceberg\/v1\/(config|namespaces))$/,
  // Refuses everybody, with Iceberg's status for unsupported operations.
  / \/iceberg\/v1\/\*$/,
  // There are no partitions that the user may see.
  /^POST \/_api\/cluster\/preferred-leaders$/,
  /^GET \/(_vector\/topics|_mapping|_cat\/indices|_sql\/tables)$/,
];
/** Answers that are the same for everyone, because nothing of the kind is possible. */
const IMPOSSIBLE = [
  / \/_vector\/:topic\/(backfill|index)$/,
  /^((PUT|POST|DELETE) \/:topic\/_doc\/:id|DELETE \/:topic)$/,
  / (\/:topic)?\/_(alias|settings|stats|mget|update_by_query|delete_by_query)$/,
  /^POST \/v1\/(traces|metrics)$/,
];

const query = { query: 'select * from secret' };
const search = '{}\n{}\n';
const bulk = { body: '{"index":{"_index":"secret"}}\n{}\n' };
const acl = { principal: 'nobody', operation: 'All', resourceType: 'Topic', resourceName: 'secret' };
const compatibility = { compatibility: 'NONE' };
/** Requests that are valid for those who may send them, where the address alone is not enough. */
const REQUESTS: Readonly<Record<string, { readonly path?: string; readonly body?: unknown }>> = {
  'POST /_api/groups/:group/offsets': { body: { to: 'earliest', topic: 'secret' } },
  'POST /_api/transactions/hanging': { body: { topic: 'secret', partition: 0, startOffset: 0 } },
  'GET /_api/topics/:topic/records/:partition/:offset': { path: '/_api/topics/secret/records/0/0' },
  'GET /_api/topics/:topic/records/search': { path: '/_api/topics/secret/records/search?search=a' },
  'GET /_api/topics/:topic/key': { path: '/_api/topics/secret/key?key=a' },
  'GET /_api/topics/:topic/key/history': { path: '/_api/topics/secret/key/history?key=a' },
  'POST /_api/topics/:topic/records': { body: { records: [{ value: 'a' }] } },
  'POST /_api/topics': { body: { name: 'secret-2' } },
  'POST /_api/topics/:topic/partitions': { body: { count: 2 } },
  'POST /_api/topics/:topic/delete-records': { body: { all: true } },
  'POST /_api/schemas/subjects/:subject/versions': { body: { schema: '"string"' } },
  'POST /_api/cluster/leader': { body: { topic: 'secret', partition: 0, nodeId: 1 } },
  'POST /_api/cluster/reassignments': { body: { moves: [{ topic: 'secret', partition: 0, replicas: [1] }] } },
  'POST /_api/nodes/:node': { path: '/_api/nodes/2' },
  'DELETE /_api/nodes/:node': { path: '/_api/nodes/1' },
  'DELETE /_api/nodes/:node/removal': { path: '/_api/nodes/1/removal' },
  'POST /_api/access/acls': { body: acl },
  'POST /_api/access/acls/presets': { body: { preset: 'producer', principal: 'nobody', topics: ['secret'] } },
  'GET /_api/access/acls/check': {
    path: `/_api/access/acls/check?${new URLSearchParams({ ...acl, operation: 'Read' })}`,
  },
  'DELETE /_api/access/acls': { path: `/_api/access/acls?${new URLSearchParams(acl)}` },
  'PUT /_api/access/quotas': { body: { entity: { user: 'a' }, values: { producer_byte_rate: 1 } } },
  'DELETE /_api/operations/:id': { path: '/_api/operations/1' },
  'GET /iceberg/v1/namespaces/:namespace/views/:view': { path: '/iceberg/v1/namespaces/chronik/views/secret__current' },
  'GET /_api/settings': { path: '/_api/settings?type=topic&name=secret' },
  'PATCH /_api/settings': { path: '/_api/settings?type=topic&name=secret', body: { 'retention.ms': '1' } },
  'GET /schemas/ids/:id': { path: '/schemas/ids/1' },
  'GET /schemas/ids/:id/schema': { path: '/schemas/ids/1/schema' },
  'GET /schemas/ids/:id/subjects': { path: '/schemas/ids/1/subjects' },
  'GET /schemas/ids/:id/versions': { path: '/schemas/ids/1/versions' },
  'PUT /config': { body: compatibility },
  'PUT /config/:subject': { body: compatibility },
  'PUT /mode': { body: { mode: 'READONLY' } },
  'PUT /mode/:subject': { body: { mode: 'READONLY' } },
  'POST /_msearch': { body: search },
  'POST /:topic/_msearch': { body: search },
  'GET /_field_caps': { path: '/_field_caps?fields=*' },
  'POST /_field_caps': { path: '/_field_caps?fields=*' },
  'GET /:topic/_field_caps': { path: '/secret/_field_caps?fields=*' },
  'POST /:topic/_field_caps': { path: '/secret/_field_caps?fields=*' },
  'GET /:topic/_doc/:id': { path: '/secret/_doc/secret-0-0' },
  'GET /:topic/_source/:id': { path: '/secret/_source/secret-0-0' },
  'POST /:topic/_doc': { body: { a: 1 } },
  'POST /:topic/events': { body: { a: 1 } },
  'POST /_bulk': bulk,
  'PUT /_bulk': bulk,
  'POST /:topic/_bulk': bulk,
  'PUT /:topic/_bulk': bulk,
  'POST /v1/logs': { body: { resourceLogs: [{ scopeLogs: [{ logRecords: [{}] }] }] } },
  'POST /_sql': { body: query },
  'GET /_sql': { path: '/_sql?query=select%20*%20from%20secret' },
  'POST /_sql/explain': { body: query },
  'PUT /_api/queries/:name': { body: { topics: 'secret', search: 'a' } },
  'POST /_api/queries/:name/mute': { body: { for: '1h' } },
  'POST /_api/alert-preview': { body: { topics: 'secret', search: 'a', above: 0 } },
  'POST /_api/search/follow': { body: { topics: 'secret' } },
  'POST /_api/search/around': { body: { topic: 'secret', partition: 0, offset: 0 } },
};

// The routes come from the web process itself: a new one fails here until it refuses a user without permissions, or is in a list above.
describe('every route of the console, search, SQL and schema registry', () => {
  let chronik: Chronik;
  let routes: readonly (readonly [method: string, url: string])[];

  before(async () => {
    const services = lonelyServices();
    const web = await WebServer.create(services, modules);
    routes = web.description.routes.flatMap(({ method, url }) =>
      [method].flat().flatMap((each) => (each === 'HEAD' ? [] : [[each, url] as const])),
    );
    await web.close();
    services.kafka.close();
    chronik = await Chronik.start({
      topics: ['secret', 'empty'],
      consolePort: 0,
      settings: {
        listeners: `SASL_PLAINTEXT://127.0.0.1:${await freePort()}`,
        'sasl.enabled.mechanisms': 'PLAIN',
        'sasl.jaas.config':
          'org.apache.kafka.common.security.plain.PlainLoginModule required user_admin="x" user_nobody="x" user_watcher="x";',
        'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
        'super.users': 'User:admin',
      },
    });
    const registered = await ask('POST', '/subjects/secret/versions', 'admin', { schema: '"string"' });
    assert.equal(registered.status, 200);
    assert.equal((await ask('POST', '/secret/_doc', 'admin', { word: 'secret' })).status, 201);
  });
  after(() => chronik.stop());

  async function ask(method: string, path: string, user: string | undefined, body?: unknown) {
    const authorization = `Basic ${Buffer.from(`${user}:x`).toString('base64')}`;
    const isText = typeof body === 'string';
    const response = await fetch(`${chronik.consoleUrl}${path}`, {
      method,
      headers: {
        ...(user === undefined ? {} : { authorization }),
        ...(body === undefined ? {} : { 'content-type': isText ? 'application/x-ndjson' : 'application/json' }),
      },
      ...(body === undefined ? {} : { body: isText ? body : JSON.stringify(body) }),
    });
    return { status: response.status, text: await response.text() };
  }

  /** The request for a route; those of contexts are those of the schema registry again. */
  function requestOf(
    method: string,
    url: string,
  ): { readonly name: string; readonly path: string; readonly body: unknown } {
    const context = url.startsWith('/contexts/:context/') ? '/contexts/secret' : '';
    const name = `${method} ${context === '' ? url : url.slice('/contexts/:context'.length)}`;
    const usual = name
      .split(' ')[1]!
      .replaceAll(/:\w+(\([^)]*\))?/g, 'secret')
      .replace('*', 'x');
    const { path = usual, body = method === 'POST' || method === 'PUT' ? {} : undefined } = REQUESTS[name] ?? {};
    return { name, path: context + path, body };
  }

  test('has a description that asks for a login', async () => {
    const { security, components } = JSON.parse((await ask('GET', '/openapi.json', 'nobody')).text);
    assert.deepEqual(security, [{ login: [] }, { token: [] }]);
    assert.equal(components.securitySchemes.login.scheme, 'basic');
    assert.equal(components.securitySchemes.token.scheme, 'bearer');
  });

  test('asks who has not logged in for a name and a password', async () => {
    for (const [method, url] of routes) {
      const { path, body } = requestOf(method, url);
      assert.equal((await ask(method, path, undefined, body)).status, 401, `${method} ${url}`);
    }
  });

  test("does not let a user without permissions continue another user's scroll", async () => {
    // More records than the first page has.
    assert.equal((await ask('POST', '/secret/_doc', 'admin', { word: 'secret' })).status, 201);
    const first = await ask('POST', '/secret/_search?scroll=1m', 'admin', { size: 1 });
    const body = { scroll_id: JSON.parse(first.text)._scroll_id };
    assert.equal((await ask('POST', '/_search/scroll', 'nobody', body)).status, 403);
    assert.equal((await ask('POST', '/_search/scroll', 'admin', body)).status, 200);
  });

  test("does not let a user without permissions search another user's point in time", async () => {
    const body = { pit: { id: JSON.parse((await ask('POST', '/secret/_pit?keep_alive=1m', 'admin', {})).text).id } };
    assert.equal((await ask('POST', '/_search', 'nobody', body)).status, 403);
    assert.equal((await ask('POST', '/_search', 'admin', body)).status, 200);
  });

  test("shows the columns of an empty topic's schema only to those who may read the topic", async () => {
    const schema = JSON.stringify({ type: 'record', name: 'R', fields: [{ name: 'salary', type: 'int' }] });
    assert.equal((await ask('POST', '/subjects/empty-value/versions', 'admin', { schema })).status, 200);
    const rule = { ...acl, principal: 'watcher', operation: 'Describe', resourceName: 'empty' };
    const added = await ask('POST', '/_api/access/acls', 'admin', rule);
    assert.ok(added.status < 300, added.text);
    for (const user of ['watcher', 'admin']) {
      const { status, text } = await ask('POST', '/_sql', user, { query: 'describe empty', timeout_secs: 60 });
      assert.deepEqual([status, text.includes('salary')], [200, user === 'admin'], text);
    }
  });

  test('refuses a user without permissions, or shows nothing', async () => {
    const wrong: string[] = [];
    for (const [method, url] of routes) {
      const { name, path, body } = requestOf(method, url);
      const { status, text } = await ask(method, path, 'nobody', body);
      const isOpen = OPEN.some((pattern) => pattern.test(name));
      // What a user may not see appears not to exist. Of several searches, each has its own error.
      const isRefused = status === 403 || status === 404 || text.includes('"type":"security_exception"');
      const isRight = isOpen
        ? !text.includes('secret')
        : isRefused || (IMPOSSIBLE.some((pattern) => pattern.test(name)) && status === 400);
      if (!isRight) wrong.push(`${method} ${url}: ${status} ${text.slice(0, 200)}`);
    }
    assert.deepEqual(wrong, []);
  });
});
