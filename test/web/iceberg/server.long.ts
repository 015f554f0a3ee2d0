import assert from 'node:assert/strict';
import { existsSync, globSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { AclOperation, AclResource, type AuditPage } from '../../../src/api/index.ts';
import { silentLogger } from '../../../src/base/index.ts';
import { createLink, KafkaClient, sendRecords } from '../../../src/client/index.ts';
import { createAclsApi } from '../../../src/protocol/generated/create-acls.ts';
import { Chronik } from '../../../src/server/index.ts';
import type { TableStatus } from '../../../src/web/iceberg/table-status.ts';
import { LogSource } from '../../../src/web/iceberg/writing/topic-source.ts';
import { freePort } from '../../support/free-port.ts';
import { eventually } from '../../support/patience.ts';
import { jsonOf, runInProcess } from '../../support/run-command.ts';

const LOGIN_MODULE = 'org.apache.kafka.common.security.plain.PlainLoginModule';
const ENABLED = { 'iceberg.enable': true, 'iceberg.commit.interval.ms': 1_000 };
const TABLES = '/iceberg/v1/namespaces/chronik/tables';
const VIEWS = '/iceberg/v1/namespaces/chronik/views';

const folder = mkdtempSync(join(tmpdir(), 'chronik-test-'));
after(() => rmSync(folder, { recursive: true }));
const storeIn = (name: string) => ({
  'remote.log.storage.system.enable': true,
  'object.store.url': join(folder, name),
});

async function send(chronik: Chronik, topic: string, count: number): Promise<void> {
  const kafka = new KafkaClient([{ host: '127.0.0.1', port: chronik.port }]);
  const records = Array.from({ length: count }, () => ({
    timestamp: Date.now(),
    key: Buffer.from('a'),
    value: Buffer.from('{"a":1}'),
  }));
  await sendRecords(kafka, { topic, partition: 0 }, records).finally(() => kafka.close());
}

test('without an object store the setting is refused, and without a console it is reported', async () => {
  await using plain = await Chronik.start();
  const create = (...settings: string[]) =>
    runInProcess([
      'topic',
      'create',
      'a',
      '-b',
      plain.bootstrapServers,
      ...settings.flatMap((each) => ['--config', each]),
    ]);
  assert.match((await create('iceberg.enable=true')).stderr, /iceberg.enable needs an object store: set /);
  assert.match((await create('iceberg.partition.by=bucket(4, id)')).stderr, /iceberg.partition.by.*day\(\)/);
  assert.match((await create('iceberg.enable=true', 'write.caching=true')).stderr, /combined with write.caching/);
  const errors: string[] = [];
  await using quiet = await Chronik.start({
    settings: storeIn('unused'),
    topics: [{ name: 'a', configs: ENABLED }],
    metricsPort: 0,
    logger: { ...silentLogger, error: (_, message) => void errors.push(message) },
  });
  await eventually(() => errors.length > 0, 'an error is logged');
  assert.match(errors[0]!, /Iceberg table of a: node \d+ serves no console.*search.port/);
  assert.match(await (await fetch(quiet.metricsUrl!)).text(), /^chronik_iceberg_failing\{topic="a"\} 1$/m);
  const { stdout } = await runInProcess(['doctor', '-b', quiet.bootstrapServers]);
  assert.match(stdout, /^PROBLEM: The Iceberg table of a cannot be written\n.*\n {2}Next: chronik iceberg status$/m);
});

describe('the tables of a server', () => {
  let chronik: Chronik;
  before(async () => {
    const topics = [{ name: 'orders', configs: ENABLED }];
    chronik = await Chronik.start({
      storage: { folder: join(folder, 'data') },
      settings: storeIn('store'),
      topics,
      consolePort: 0,
      metricsPort: 0,
    });
  });
  after(() => chronik.stop());

  const run = (...words: string[]) => runInProcess([...words, '-b', chronik.bootstrapServers]);
  const must = async (...words: string[]): Promise<void> =>
    assert.equal((await run(...words)).code, 0, words.join(' '));
  const iceberg = (...words: string[]) => run('iceberg', ...words, '--url', chronik.consoleUrl!);
  const tables = async () =>
    (await jsonOf<{ tables: TableStatus[] }>(['iceberg', 'status', '--url', chronik.consoleUrl!])).tables;
  const withRows = (rows: number) =>
    eventually(
      async () =>
        (await tables()).find((each) => each.name === 'orders' && each.rows === rows && each.lagRecords === 0),
      `${rows} rows`,
    );

  test('are written without a request to the console, and shown by the command and the metrics', async () => {
    await send(chronik, 'orders', 3);
    await eventually(() => globSync(join(folder, 'store/iceberg/orders/*/data/*.parquet')).length > 0, 'a file');
    await withRows(3);
    const { stdout, stderr } = await iceberg('status');
    assert.match(stdout, /^orders +writing +3 +1 /m);
    assert.ok(stderr.includes(`${chronik.consoleUrl}/iceberg, namespace chronik`));
    assert.match(await (await fetch(chronik.metricsUrl!)).text(), /^chronik_iceberg_lag_records\{topic="orders"\} 0$/m);
  });

  test('are served by a catalog that refuses changes', async () => {
    const ask = async (path: string, method = 'GET') => {
      const response = await fetch(`${chronik.consoleUrl}${path}`, { method });
      // biome-ignore lint/suspicious/noExplicitAny: the test looks into it
      return { status: response.status, body: (method === 'HEAD' ? undefined : await response.json()) as any };
    };
    assert.deepEqual((await ask(TABLES)).body, { identifiers: [{ namespace: ['chronik'], name: 'orders' }] });
    assert.equal((await ask(`${TABLES}/orders`)).body.metadata.snapshots[0].summary['total-records'], '3');
    assert.equal((await ask(`${TABLES}/orders`, 'HEAD')).status, 204);
    assert.deepEqual((await ask(VIEWS)).body, { identifiers: [] });
    for (const name of ['orders', 'orders__current'])
      assert.equal((await ask(`${VIEWS}/${name}`)).body.error.type, 'NoSuchViewException');
    assert.equal((await ask(`${TABLES}/none`)).body.error.type, 'NoSuchTableException');
    assert.equal((await ask('/iceberg/v1/namespaces/other/tables')).body.error.type, 'NoSuchNamespaceException');
    for (const method of ['POST', 'DELETE']) assert.equal((await ask(`${TABLES}/orders`, method)).body.error.code, 406);
  });

  test('report what was deleted while they were switched off', async () => {
    await must('config', 'set', 'topic:orders', 'iceberg.enable=false');
    await eventually(() => !existsSync(join(folder, 'data/iceberg.tmp')), 'the writer ends');
    await send(chronik, 'orders', 4);
    await must('topic', 'delete-records', 'orders', '--before-offset', '5', '--yes');
    await must('config', 'set', 'topic:orders', 'iceberg.enable=true');
    assert.equal((await withRows(5)).missedRecords, 2);
  });

  test('learn of records that are deleted after a read was planned', async (t) => {
    const kafka = new KafkaClient([{ host: '127.0.0.1', port: chronik.port }]);
    t.after(() => kafka.close());
    const { topicId } = (await kafka.metadata(['orders'])).topics[0]!;
    const source = new LogSource(kafka, { topic: 'orders', topicId }, async () => []);
    for (const to of [4, 7]) {
      const events = [];
      for await (const event of source.read(0, 0, to))
        events.push('logStart' in event ? event : event.records.at(-1)!.offset);
      assert.deepEqual(events, to === 4 ? [{ logStart: 5 }] : [{ logStart: 5 }, 6]);
    }
  });

  test('are not begun for a topic that is restored from a backup', async () => {
    await must('backup', 'orders', '--to', join(folder, 'backup'));
    const { stderr } = await run('restore', 'orders', '--from', join(folder, 'backup'), '--as', 'copy');
    assert.match(stderr, /copy is restored without iceberg.enable=true/);
    assert.deepEqual(
      (await tables()).map(({ name }) => name),
      ['orders'],
    );
  });

  test('outlive their topics, do not mix with new ones, and can be dropped', async () => {
    assert.match((await iceberg('drop', 'orders')).stderr, /set iceberg.enable=false/);
    await must('config', 'set', 'topic:orders', 'iceberg.commit.interval.ms=3600000');
    await send(chronik, 'orders', 2);
    await must('topic', 'delete', 'orders');
    assert.deepEqual(
      (await tables()).map(({ name, state }) => [name, state]),
      [['orders', 'topic deleted']],
    );
    assert.match(
      (await iceberg('status')).stderr,
      /orders: has no records that were produced after 2.*\n.*missed-offsets/,
    );
    await must('topic', 'create', 'orders', '--config', 'iceberg.enable=true');
    await send(chronik, 'orders', 1);
    await withRows(1);
    const earlier = (await tables())[1]!;
    assert.match(
      `${earlier.name} ${earlier.rows}`,
      /^orders__[\da-f]{8} 7$/,
      'the deletion has written the waiting records',
    );
    const dryRun = await fetch(`${chronik.consoleUrl}/_api/iceberg/${earlier.name}?dryRun=true`, { method: 'DELETE' });
    assert.equal(dryRun.status, 200);
    assert.equal((await fetch(`${chronik.consoleUrl}${TABLES}/${earlier.name}`)).status, 200);
    assert.equal((await iceberg('drop', earlier.name)).code, 0);
    assert.deepEqual([(await tables()).length, existsSync(new URL(earlier.location!))], [1, false]);
    const { entries } = (await (await fetch(`${chronik.consoleUrl}/_api/audit`)).json()) as AuditPage;
    const { kind, name, action, via, values } = entries[0]!;
    assert.deepEqual(
      [kind, name, action, via, values[0]!.before],
      ['topic', 'orders', 'drop-table', 'http', earlier.location],
    );
    assert.deepEqual(
      entries.filter((each) => each.kind === 'broker'),
      [],
      'commits are not audited',
    );
  });
});

for (const isTiered of [false, true]) {
  test(`retention and the deletion of a ${isTiered ? 'tiered ' : ''}topic wait for its table`, async () => {
    const configs = { ...ENABLED, 'retention.ms': 1, 'segment.ms': 1, 'remote.storage.enable': isTiered };
    const options = {
      storage: { folder: join(folder, `waiting-data-${isTiered}`) },
      settings: {
        ...storeIn(`waiting-${isTiered}`),
        'log.retention.check.interval.ms': 50,
        'remote.log.manager.task.interval.ms': 50,
      },
      topics: [
        { name: 'orders', configs },
        { name: 'plain', configs: { ...configs, 'iceberg.enable': false } },
      ],
    };
    const run = ({ bootstrapServers }: Chronik, ...words: string[]) => runInProcess([...words, '-b', bootstrapServers]);
    const expired = (chronik: Chronik, topic: string) =>
      eventually(async () => (await run(chronik, 'consume', topic)).stdout === '', `${topic} expires`);
    {
      // Without a console, nothing writes the table.
      await using chronik = await Chronik.start(options);
      await send(chronik, 'orders', 3);
      for (const _ of ['first round', 'second round']) {
        await send(chronik, 'plain', 3);
        await expired(chronik, 'plain');
      }
      assert.equal((await run(chronik, 'consume', 'orders')).stdout, '{"a":1}\n'.repeat(3));
      const { code, stderr } = await run(chronik, 'topic', 'delete', 'orders');
      assert.deepEqual([code, /not deleted, because its Iceberg table/.test(stderr)], [1, true], stderr);
    }
    await using chronik = await Chronik.start({ ...options, consolePort: 0 });
    await expired(chronik, 'orders');
    const { tables } = await jsonOf<{ tables: TableStatus[] }>(['iceberg', 'status', '--url', chronik.consoleUrl!]);
    assert.deepEqual([tables[0]!.rows, tables[0]!.missedRecords], [3, 0]);
  });
}

test('the deletion of a link with its copies waits for their tables', async () => {
  await using source = await Chronik.start({ topics: ['orders'] });
  await using chronik = await Chronik.start({ settings: storeIn('linked'), consolePort: 0 });
  const run = async (words: string) => {
    const { code, stdout, stderr } = await runInProcess([...words.split(' '), '-b', chronik.bootstrapServers]);
    return code === 0 ? stdout : `failed: ${stderr}`;
  };
  const rows = async () =>
    (await jsonOf<{ tables: TableStatus[] }>(['iceberg', 'status', '--url', chronik.consoleUrl!])).tables[0]?.rows;
  const copied = (count: number) =>
    eventually(async () => (await run('consume orders')) === '{"a":1}\n'.repeat(count), 'the records are copied');
  await send(source, 'orders', 1);
  const kafka = new KafkaClient([{ host: '127.0.0.1', port: chronik.port }]);
  await createLink(kafka, 'move', { bootstrapServers: [source.bootstrapServers], topicPatterns: ['*'] }).finally(() =>
    kafka.close(),
  );
  await copied(1);
  await run('config set topic:orders iceberg.enable=true');
  await eventually(async () => (await rows()) === 1, 'the first commit');
  await send(source, 'orders', 2);
  await copied(3);
  assert.doesNotMatch(await run('link delete move --delete-copies --yes'), /^failed/);
  assert.equal(await rows(), 3);
});

test('the table of a compacted topic has the records that compaction has left, and misses none', async () => {
  await using chronik = await Chronik.start({
    storage: { folder: join(folder, 'compacted-data') },
    settings: { ...storeIn('compacted'), 'log.cleaner.backoff.ms': 50 },
    topics: [{ name: 'stock', configs: { 'cleanup.policy': 'compact', 'segment.bytes': 1_048_576 } }],
    consolePort: 0,
  });
  const run = (...words: string[]) => runInProcess([...words, '-b', chronik.bootstrapServers]);
  const kafka = new KafkaClient([{ host: '127.0.0.1', port: chronik.port }]);
  using _ = { [Symbol.dispose]: () => kafka.close() };
  // Each record fills a segment.
  for (const key of 'aabac') {
    const record = { key: Buffer.from(key), value: Buffer.alloc(600_000, key), timestamp: Date.now() };
    await sendRecords(kafka, { topic: 'stock', partition: 0 }, [record]);
  }
  await run('config', 'set', 'topic:stock', 'min.cleanable.dirty.ratio=0.01');
  const { topicId } = (await kafka.metadata(['stock'])).topics[0]!;
  const source = new LogSource(kafka, { topic: 'stock', topicId }, async () => []);
  await eventually(async () => {
    let count = 0;
    for await (const event of source.read(0, 0, 5)) if ('records' in event) count += event.records.length;
    return count === 3;
  }, 'the log is compacted');
  await run('config', 'set', 'topic:stock', 'iceberg.enable=true');
  const { rows, missedRecords, error } = await eventually(async () => {
    const { tables } = await jsonOf<{ tables: TableStatus[] }>(['iceberg', 'status', '--url', chronik.consoleUrl!]);
    return tables.find((table) => table.lagRecords === 0);
  }, 'the table is complete');
  assert.deepEqual([rows, missedRecords, error], [3, 0, null]);
});

test('with logins, tables are written by the node and need Read on their topic', async () => {
  await using chronik = await Chronik.start({
    topics: ['orders', 'secret'].map((name) => ({ name, configs: { ...ENABLED, 'cleanup.policy': 'compact' } })),
    consolePort: 0,
    settings: {
      ...storeIn('secured'),
      listeners: `PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://localhost:${await freePort()}`,
      'sasl.enabled.mechanisms': 'PLAIN',
      'listener.name.sasl_plaintext.plain.sasl.jaas.config': `${LOGIN_MODULE} required user_alice="a";`,
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:ANONYMOUS',
    },
  });
  const kafka = new KafkaClient([{ host: '127.0.0.1', port: chronik.port }]);
  const allow = { resourceType: AclResource.Topic, host: '*', permissionType: 3, principal: 'User:alice' };
  const creations = [
    { ...allow, resourceName: 'orders', operation: AclOperation.Read },
    { ...allow, resourceName: 'secret', operation: AclOperation.Describe },
  ];
  await kafka.ask(createAclsApi, { creations }).finally(() => kafka.close());
  for (const topic of ['secret', 'orders']) await send(chronik, topic, 2);
  const headers = { authorization: `Basic ${btoa('alice:a')}` };
  const ask = (path: string, method = 'GET') => fetch(`${chronik.consoleUrl}${path}`, { method, headers });
  const shown = await eventually(async () => {
    const { tables } = (await (await ask('/_api/iceberg')).json()) as { tables: TableStatus[] };
    return tables[0]?.rows === 2 && tables;
  }, 'two rows');
  assert.equal(shown.length, 1);
  assert.deepEqual(await (await ask(TABLES)).json(), { identifiers: [{ namespace: ['chronik'], name: 'orders' }] });
  const statuses = await Promise.all(
    ['orders', 'secret', 'none'].map(async (name) => (await ask(`${TABLES}/${name}`)).status),
  );
  assert.deepEqual(statuses, [200, 403, 403]);
  const views = [{ namespace: ['chronik'], name: 'orders__current' }];
  assert.deepEqual(await (await ask(VIEWS)).json(), { identifiers: views });
  for (const [name, status] of Object.entries({ orders: 200, secret: 403, none: 403 }))
    assert.equal((await ask(`${VIEWS}/${name}__current`)).status, status);
  assert.equal((await ask('/_api/iceberg/orders', 'DELETE')).status, 403);
  const refusal = async (authorization: string): Promise<string> => {
    const response = await fetch(`${chronik.consoleUrl}/iceberg/v1/config`, { headers: { authorization } });
    const { error } = (await response.json()) as { error: { type: string; message: string } };
    return `${response.status} ${error.type}: ${error.message}`;
  };
  assert.match(await refusal(''), /^401 NotAuthorizedException: log in with the name and password/);
  assert.match(await refusal('Bearer None'), /^401 NotAuthorizedException: .*auth=/);
});
