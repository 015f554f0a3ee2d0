import assert from 'node:assert/strict';
import { after, suite, test } from 'node:test';
import { createTopics, describeSettings, existingTopics, ResourceType } from '../../../src/client/index.ts';
import { searchModule } from '../../../src/web/elastic/index.ts';
import { startAnsweredWeb, startWeb } from '../host/support/web.ts';
import { valuesIn } from './support/stored.ts';

const web = await startAnsweredWeb([searchModule]);
const DAY_MS = 86_400_000;

const put = (path: string, body: object) => web.request(path, { method: 'PUT', body });
const policy = (age: string) => ({ policy: { phases: { delete: { min_age: age, actions: { delete: {} } } } } });
const template = (pattern: string, inner: object) => ({ index_patterns: [pattern], template: inner });

/** Returns the status or the error of each document. */
async function ship(path: string, ...documents: readonly string[]): Promise<(number | string)[]> {
  const body = documents.map((each) => `{"create":{}}\n${each}\n`).join('');
  const response = await fetch(web.url + path, { method: 'POST', body });
  const { items } = (await response.json()) as { items: { create: { status: number; error?: { reason: string } } }[] };
  return items.map(({ create }) => create.error?.reason ?? create.status);
}

async function retentionOf(topic: string): Promise<number> {
  const resource = { resourceType: ResourceType.Topic, resourceName: topic };
  return Number((await describeSettings(web.services.kafka, [resource], ['retention.ms']))[0]![0]!.value);
}

async function assertRefused(path: string, body: object, reason: RegExp): Promise<void> {
  const answer = await put(path, body);
  assert.match(`${answer.status} ${answer.body.error?.reason}`, new RegExp(`^400 .*${reason.source}`));
}

suite('what shippers install', () => {
  after(() => web[Symbol.asyncDispose]());

  test('a pipeline removes, renames and sets fields before they are stored', async () => {
    const processors = [
      { remove: { field: 'user.password' } },
      { rename: { field: 'msg', target_field: 'log.text', ignore_missing: true } },
      { set: { field: 'card', value: '***' } },
    ];
    await put('/_ingest/pipeline/scrub', { processors });
    assert.deepEqual((await web.request('/_ingest/pipeline/scrub')).body, { scrub: { processors } });
    const statuses = await ship(
      '/scrubbed/_bulk?pipeline=scrub',
      '{"user":{"password":"a","id":12345678901234567890},"msg":1.50,"card":"4111"}',
      '{"user.password":"b","user":[{"password":"c"}]}',
      '{"user":{}}',
    );
    assert.deepEqual(statuses, [201, 201, 'the pipeline [scrub] fails: field [user.password] does not exist']);
    assert.deepEqual(await valuesIn(web, 'scrubbed'), [
      '{"user":{"id":12345678901234567890},"card":"***","log":{"text":1.50}}',
      '{"user":[{}],"card":"***"}',
    ]);
  });

  test('a missing pipeline fails the whole request, so that the shipper keeps its lines', async () => {
    await put('/_ingest/pipeline/gone', { processors: [] });
    await web.request('/_ingest/pipeline/gone', { method: 'DELETE' });
    const body = '{"create":{}}\n{}\n{"create":{"pipeline":"gone"}}\n{}\n';
    const response = await fetch(`${web.url}/waiting/_bulk`, { method: 'POST', body });
    assert.match(`${response.status} ${await response.text()}`, /^404 .*pipeline with id \[gone\] does not exist/);
    assert.deepEqual(await valuesIn(web, 'waiting'), []);
  });

  test('a pipeline is refused while a node would not run it', async () => {
    const members = ['0.10.0', '0.8.0', '0.9.0'].map((release, nodeId) => ({ nodeId, release }));
    const answers = { clusterStatus: () => ({ members }) as never, changeSetups: () => null };
    await using mixed = await startWeb([searchModule], {}, {}, answers);
    const install = () =>
      mixed.request('/_ingest/pipeline/x', { method: 'PUT', body: { processors: [{ remove: { field: 'a' } }] } });
    const { status, body } = await install();
    assert.match(`${status} ${body.error?.reason}`, /^503 node 1 runs release 0.8.0/);
    members[1]!.release = '0.9.0';
    assert.equal((await install()).status, 200);
  });

  test("a removal that is added to the pipeline of Filebeat's module is applied, and masking is refused", async () => {
    const name = 'filebeat-9.1.0-nginx-access-pipeline';
    const parsing = [{ grok: { field: 'message', patterns: ['%{IP:peer}'] } }, { remove: { field: 'message' } }];
    await put(`/_ingest/pipeline/${name}`, { processors: [...parsing, { remove: { field: 'token' } }] });
    await ship(`/module/_bulk?pipeline=${name}`, '{"message":"a","token":"b"}');
    assert.deepEqual(await valuesIn(web, 'module'), ['{"message":"a"}']);
    for (const mask of [{ redact: {} }, { gsub: { field: 'message', pattern: 'pw=.*', replacement: 'pw=*' } }])
      await assertRefused(`/_ingest/pipeline/${name}`, { processors: [mask, ...parsing] }, /is not supported/);
  });

  test('what would not be applied is refused by name, and not stored', async () => {
    const mapped = (mappings: object) => template('x', { mappings });
    for (const [path, body, reason] of [
      ['/_ingest/pipeline/x', { processors: [{ gsub: { field: 'a' } }] }, /\[gsub\]/],
      ['/_ingest/pipeline/x', { processors: [{ remove: { field: 'a', if: 'true' } }] }, /\[if\]/],
      ['/_ingest/pipeline/x', { processors: [{ set: { field: '_index', value: 'a' } }] }, /\[field\]/],
      ['/_ingest/pipeline/x', { processors: [], on_failure: [] }, /\[on_failure\]/],
      ['/_ilm/policy/x', { policy: { phases: { cold: { actions: { downsample: {} } } } } }, /\[downsample\]/],
      ['/_index_template/x', template('x', { settings: { 'index.default_pipeline': 'a' } }), /\[default_pipeline\]/],
      ['/_index_template/x', template('x', { aliases: { a: {} } }), /\[aliases\]/],
      ['/_index_template/x', { index_patterns: 'x', composed_of: ['gone'] }, /\[gone\]/],
      ['/_index_template/x', mapped({ _source: { excludes: ['password'] } }), /\[excludes\]/],
      ['/_index_template/x', mapped({ dynamic: 'strict' }), /\[dynamic\]/],
      ['/_index_template/x', mapped({ properties: { a: { type: 'date', format: 'dd.MM.yy' } } }), /\[format\]/],
      ['/_template/x', { index_patterns: 'x', mappings: { properties: { a: { copy_to: 'b' } } } }, /\[copy_to\]/],
    ] as const) {
      await assertRefused(path, body, reason);
      assert.equal((await web.request(path)).status, 404);
    }
  });

  test('a new topic gets the partitions and the retention of its template', async () => {
    await put('/_ilm/policy/year', policy('365d'));
    await put('/_ilm/policy/all', { policy: { phases: { hot: { actions: { rollover: { max_age: '30d' } } } } } });
    await put('/_component_template/wide', { template: { settings: { index: { number_of_shards: '3' } } } });
    const settings = { 'index.lifecycle.name': 'year' };
    await put('/_index_template/a', { ...template('a-2027.*', { settings }), composed_of: ['wide'], priority: 2 });
    await put('/_index_template/b', template('a-*', { settings: { lifecycle: { name: 'all' } } }));
    await put('/_index_template/c', template('c', { lifecycle: { data_retention: '2d' } }));
    for (const index of ['a-2027.01.05', 'a-other', 'c', 'd']) await ship(`/${index}/_bulk`, '{}');
    const retentions = await Promise.all(['a-daily', 'a-other', 'c', 'd'].map(retentionOf));
    assert.deepEqual(retentions, [365 * DAY_MS, -1, 2 * DAY_MS, 7 * DAY_MS]);
    assert.equal((await existingTopics(web.services.kafka, ['a-daily']))[0]!.partitions.length, 3);
    assert.match((await web.request('/_ilm/policy/year', { method: 'DELETE' })).body.error.reason, /in use/);
  });

  test('a policy lengthens the retention of existing topics, and never shortens it', async () => {
    await createTopics(web.services.kafka, [{ name: 'old', partitions: 1, replicationFactor: 1, settings: [] }]);
    await put('/_index_template/old', template('old', { settings: { 'lifecycle.name': 'later' } }));
    await put('/_ilm/policy/later', policy('30d'));
    assert.equal(await retentionOf('old'), 30 * DAY_MS);
    await assertRefused('/_ilm/policy/later', policy('1d'), /chronik topic alter old --config retention.ms=86400000/);
    assert.equal(await retentionOf('old'), 30 * DAY_MS);
  });

  test('a policy that loses its delete phase stops deleting, and one that never had it changes no topic', async () => {
    await createTopics(web.services.kafka, [{ name: 'kept', partitions: 1, replicationFactor: 1, settings: [] }]);
    await put('/_index_template/kept', template('kept', { settings: { 'lifecycle.name': 'kept' } }));
    const retentions = [];
    for (const body of [{ policy: { phases: {} } }, policy('30d'), { policy: { phases: {} } }]) {
      await put('/_ilm/policy/kept', body);
      retentions.push(await retentionOf('kept'));
    }
    assert.deepEqual(retentions, [7 * DAY_MS, 30 * DAY_MS, -1]);
  });

  test("a template's policy replaces that of its component, also while it is missing", async () => {
    await put('/_ilm/policy/replaced', policy('1ms'));
    await put('/_component_template/brief', { template: { settings: { 'lifecycle.name': 'replaced' } } });
    const settings = { 'lifecycle.name': 'missing' };
    await put('/_index_template/both', { ...template('both', { settings }), composed_of: ['brief'] });
    await ship('/both/_bulk', '{}');
    assert.equal(await retentionOf('both'), 7 * DAY_MS);
  });
});
