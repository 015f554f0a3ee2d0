import assert from 'node:assert/strict';
import { after, before, suite, test } from 'node:test';
import { type AuditPage, auditValuesText } from '../../src/api/index.ts';
import { silentLogger } from '../../src/base/index.ts';
import {
  changeSettings,
  commitOffsets,
  deleteLink,
  deleteRecordsBefore,
  KafkaClient,
  readAudit,
  sendRecords,
  writeShareOffsets,
} from '../../src/client/index.ts';
import { alterPartitionReassignmentsApi } from '../../src/protocol/generated/alter-partition-reassignments.ts';
import { alterUserScramCredentialsApi } from '../../src/protocol/generated/alter-user-scram-credentials.ts';
import { createAclsApi } from '../../src/protocol/generated/create-acls.ts';
import { createTopicsApi } from '../../src/protocol/generated/create-topics.ts';
import { electLeadersApi } from '../../src/protocol/generated/elect-leaders.ts';
import { Chronik } from '../../src/server/index.ts';
import { startTestCluster } from '../../src/server/testing.ts';
import { linkedPair } from '../links/linked-pair.ts';
import { freePort } from '../support/free-port.ts';
import { eventually } from '../support/patience.ts';
import { startServerProcess, withFolder } from '../support/process.ts';
import { jsonOf, runInProcess } from '../support/run-command.ts';

/** The oldest first. */
function lines({ entries }: AuditPage): string[] {
  return entries.toReversed().map(({ action, name, values }) => `${action} ${name}; ${auditValuesText(values)}`);
}

async function run(bootstrap: string, ...args: string[]): Promise<void> {
  const { code, stderr } = await runInProcess(['-b', bootstrap, ...args]);
  assert.equal(code, 0, stderr);
}

suite('the audit of a server with users', () => {
  let chronik: Chronik;
  let kafka: KafkaClient;
  let bootstrap: string;
  before(async () => {
    chronik = await Chronik.start({
      topics: ['orders'],
      consolePort: 0,
      settings: {
        listeners: `PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://localhost:${await freePort()}`,
        'sasl.enabled.mechanisms': 'PLAIN',
        'listener.name.sasl_plaintext.plain.sasl.jaas.config':
          'org.apache.kafka.common.security.plain.PlainLoginModule required user_alice="pw" user_admin="pw";',
        'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
        'super.users': 'User:ANONYMOUS;User:admin',
      },
    });
    bootstrap = `127.0.0.1:${chronik.port}`;
    kafka = new KafkaClient([{ host: '127.0.0.1', port: chronik.port }]);
  });
  after(() => {
    kafka.close();
    return chronik.stop();
  });

  async function statusOf(user: string, path: string, body?: object, method = 'POST'): Promise<number> {
    const authorization = `Basic ${Buffer.from(`${user}:pw`).toString('base64')}`;
    const response = await fetch(`${chronik.consoleUrl}${path}`, {
      headers: { authorization, ...(body === undefined ? {} : { 'content-type': 'application/json' }) },
      ...(body === undefined ? {} : { method, body: JSON.stringify(body) }),
    });
    await response.arrayBuffer();
    return response.status;
  }

  test('has the life of a topic with old and new values, and no validations', async () => {
    await run(bootstrap, 'topic', 'create', 'short', '--partitions', '2', '--config', 'retention.ms=5000');
    const resource = { resourceType: 2, resourceName: 'short' };
    await changeSettings(kafka, resource, [['retention.ms', '6000']], [], true);
    await changeSettings(kafka, resource, [['retention.ms', '7000']], []);
    await run(bootstrap, 'topic', 'delete', 'short');
    const page = await jsonOf<AuditPage>(['-b', bootstrap, 'audit', '--kind', 'topic', 'short']);
    assert.deepEqual(lines(page), [
      'create short; partitions: none -> 2, replicas: none -> 1, retention.ms: none -> 5000',
      'alter short; retention.ms: 5000 -> 7000',
      'delete short; partitions: 2 -> none, replicas: 1 -> none, retention.ms: 7000 -> none',
    ]);
    assert.deepEqual([page.entries[0]!.principal, page.entries[0]!.host], ['User:ANONYMOUS', '127.0.0.1']);
  });

  test('has ACLs, quotas and users, without their passwords', async () => {
    const acl = { resourceType: 2, resourceName: 'orders', principal: 'User:alice', host: '*' };
    await kafka.ask(createAclsApi, { creations: [{ ...acl, operation: 3, permissionType: 3 }] });
    await run(bootstrap, 'quota', 'set', '--user', 'bob', 'producer_byte_rate=1024');
    const credential = { mechanism: 1, iterations: 4_096, salt: Buffer.alloc(16), saltedPassword: Buffer.alloc(32) };
    await kafka.ask(alterUserScramCredentialsApi, { deletions: [], upsertions: [{ name: 'bob', ...credential }] });
    const found = await Promise.all(['acl', 'quota', 'user'].map((kind) => readAudit(kafka, { kind })));
    assert.deepEqual(found.flatMap(lines), [
      'create Topic:orders; User:alice Read from *: none -> Allow',
      'create user=bob; producer_byte_rate: none -> 1024',
      'create bob; SCRAM-SHA-256: none -> (hidden)',
    ]);
  });

  test('has resets of offsets, and sums up those that may be the progress of a consumer', async () => {
    for (const offset of [5, 6, 7, 2])
      await commitOffsets(kafka, 'billing', 'orders', [{ partition: 0, after: offset }]);
    await run(bootstrap, 'group', 'delete', 'billing');
    assert.deepEqual(lines(await readAudit(kafka, { kind: 'group' })), [
      'reset-offsets billing; orders-0: none -> 5',
      'advance-offsets billing; orders-0: 5 -> 7',
      'reset-offsets billing; orders-0: 7 -> 2',
      'delete billing; orders-0: 2 -> none',
    ]);
  });

  test('names the visitor of the console and of the registry', async () => {
    assert.equal(await statusOf('admin', '/_api/topics', { name: 'clicked', partitions: 1 }), 200);
    const [clicked] = (await readAudit(kafka, { filter: 'clicked' })).entries;
    assert.equal(clicked!.principal, 'User:admin');
    assert.match(clicked!.forwardedFor!, /^User:admin from (127\.0\.0\.1|::1)$/);

    assert.equal(await statusOf('admin', '/subjects/orders-value/versions', { schema: '"string"' }), 200);
    assert.equal(await statusOf('admin', '/config/orders-value', { compatibility: 'FULL' }, 'PUT'), 200);
    const schemas = await readAudit(kafka, { kind: 'schema' });
    assert.deepEqual(lines(schemas), [
      'produce _schemas; records: none -> 1, offset: none -> 0',
      'register orders-value; version 1: none -> id 1',
      'produce _schemas; records: none -> 1, offset: none -> 1',
      'alter orders-value; compatibilityLevel: none -> FULL',
    ]);
    assert.deepEqual([schemas.entries[0]!.principal, schemas.entries[0]!.via], ['User:admin', 'registry']);
  });

  test('has records that a client writes to the topic of the schemas', async () => {
    const key = Buffer.from('{"keytype":"CONFIG","subject":null,"magic":0}');
    const record = { key, value: Buffer.from('{"compatibilityLevel":"NONE"}'), timestamp: Date.now() };
    for (const topic of ['_schemas', 'orders']) await sendRecords(kafka, { topic, partition: 0 }, [record]);
    assert.deepEqual(lines(await readAudit(kafka, { filter: 'produce records' })).slice(2), [
      'produce _schemas; records: none -> 1, offset: none -> 2',
    ]);
  });

  test('has deleted records, with the old start', async () => {
    await deleteRecordsBefore(kafka, [{ topic: 'orders', partition: 0, before: 0, after: 1, records: 1 }]);
    assert.deepEqual(lines(await readAudit(kafka, { filter: 'delete-records' })), [
      'delete-records orders; start of orders-0: 0 -> 1',
    ]);
  });

  test('has resets of share groups', async () => {
    for (const after of [1, 0]) await writeShareOffsets(kafka, 'jobs', 'clicked', [{ partition: 0, after }]);
    assert.deepEqual(lines(await readAudit(kafka, { kind: 'group', filter: 'jobs' })), [
      'reset-offsets jobs; clicked-0: none -> 1',
      'reset-offsets jobs; clicked-0: 1 -> 0',
    ]);
  });

  test('is closed to a user with few rights, whose refused changes leave no entry', async () => {
    assert.deepEqual([await statusOf('alice', '/_api/audit'), await statusOf('admin', '/_api/audit')], [403, 200]);
    assert.notEqual(await statusOf('alice', '/_api/topics', { name: 'refused', partitions: 1 }), 200);
    assert.equal((await readAudit(kafka, { filter: 'refused' })).total, 0);
  });
});

test('deleting a topic leaves a line in the log', async () => {
  const messages: string[] = [];
  const logger = {
    ...silentLogger,
    info: (_: object, message: string): void => void messages.push(message),
  };
  await using chronik = await Chronik.start({ topics: ['orders'], logger });
  await run(chronik.bootstrapServers, 'topic', 'delete', 'orders');
  assert.match(messages.join('\n'), /User:ANONYMOUS from \S+: delete topic orders/);
});

test('entries of Kafka requests and cluster commands survive the loss of a node, and a restart of all', async () => {
  await using cluster = await startTestCluster();
  const [first, second] = cluster.brokers as [string, string];
  await run(first, 'topic', 'create', 'orders', '--partitions', '1');
  await run(first, 'cluster', 'rebalance');
  const actions = async (bootstrap: string): Promise<string[]> => {
    const { entries } = await jsonOf<AuditPage>(['-b', bootstrap, 'audit', 'User:ANONYMOUS']);
    return entries.map(({ via, action }) => `${via} ${action}`);
  };
  await cluster.stopNode(1);
  assert.deepEqual(await actions(second), ['admin rebalance', 'kafka create']);
  await Promise.all([2, 3].map((nodeId) => cluster.stopNode(nodeId)));
  await Promise.all([1, 2, 3].map((nodeId) => cluster.startNode(nodeId)));
  assert.deepEqual(await actions(first), ['admin rebalance', 'kafka create']);
});

test('the audit has the life of a link, and the topics that it creates', async () => {
  await using pair = await linkedPair();
  const { source, here } = pair;
  await source.topic('orders', 1);
  await pair.create();
  await here.caughtUp('move', 1);
  await here.done('link pause move');
  await deleteLink(here.client, 'move', true);
  const [created, paused, deleted, ...rest] = lines(await readAudit(here.client, { kind: 'link' }));
  assert.ok(created!.startsWith(`create move; bootstrapServers: none -> ${source.bootstrap}, `), created);
  assert.deepEqual([paused, rest], ['pause move; isPaused: false -> true, topic orders: none -> pause', []]);
  assert.match(deleted!, /^delete move; .*topic orders: none -> deleted$/);
  const { entries } = await readAudit(here.client, { filter: 'orders', kind: 'topic' });
  assert.deepEqual(
    entries.map(({ action, via }) => `${action} by ${via}`),
    ['delete by node', 'create by node'],
  );
  assert.equal((await readAudit(here.client, { kind: 'broker' })).total, 0);
});

test('the audit has reassignments and elections, with the old replicas and leader', async () => {
  await using cluster = await startTestCluster();
  const bootstrap = cluster.brokers[0]!;
  const kafka = new KafkaClient([{ host: '127.0.0.1', port: Number(bootstrap.split(':')[1]) }]);
  using _ = { [Symbol.dispose]: () => kafka.close() };
  const assignments = [{ partitionIndex: 0, brokerIds: [1] }];
  await kafka.ask(createTopicsApi, {
    topics: [{ name: 'orders', numPartitions: -1, replicationFactor: -1, assignments, configs: [] }],
  });
  await run(bootstrap, 'cluster', 'reassign', 'orders:0=1,2');
  const partitions = [{ partitionIndex: 0, replicas: [2, 1] }];
  await kafka.ask(alterPartitionReassignmentsApi, { topics: [{ name: 'orders', partitions }] });
  const reassignments = await readAudit(kafka, { filter: 'reassign' });
  assert.deepEqual(lines(reassignments), [
    'reassign orders; orders-0: 1 -> 1,2',
    'reassign orders; orders-0: 1,2 -> 2,1',
  ]);
  assert.deepEqual(
    reassignments.entries.map(({ via }) => via),
    ['kafka', 'admin'],
  );
  await run(bootstrap, 'cluster', 'transfer-leader', 'orders', '0', '--to', '1');
  await eventually(async () => {
    await kafka.ask(electLeadersApi, { topicPartitions: [{ topic: 'orders', partitions: [0] }] });
    return (await readAudit(kafka, { filter: 'elect-leaders' })).total > 0;
  }, 'the election');
  assert.deepEqual(lines(await readAudit(kafka, { filter: 'leader' })), [
    'transfer-leader orders; partition: none -> 0, nodeId: none -> 1',
    'elect-leaders orders; leader of orders-0: 1 -> 2',
  ]);
});

test('the audit has nodes that join and leave', async (t) => {
  const ports = [await freePort(), await freePort(), await freePort(), await freePort()];
  await withFolder(async (folder) => {
    const flags = (id: number): string[] => [
      ...['raft-cluster', '--node-id', String(id), '--data-dir', `${folder}/${id}`],
      ...['--kafka-port', String(ports[2 * id - 2]), '--raft-addr', `127.0.0.1:${ports[2 * id - 1]}`],
      ...['--metrics-port', '-1', '--search-port', '-1'],
    ];
    await startServerProcess(t, [...flags(1), '--bootstrap']);
    await startServerProcess(t, [...flags(2), '--peers', `1@127.0.0.1:${ports[1]}`]);
    const bootstrap = `127.0.0.1:${ports[0]}`;
    await run(bootstrap, 'cluster', 'add-node', '2');
    await run(bootstrap, 'cluster', 'remove-node', '2');
    const actions = async (): Promise<string[]> => {
      const { entries } = await jsonOf<AuditPage>(['-b', bootstrap, 'audit', '--kind', 'node']);
      return entries
        .filter(({ name }) => name === '2')
        .toReversed()
        .map(({ principal, action, name }) => `${principal} ${action} ${name}`);
    };
    await eventually(async () => (await actions()).includes('Node:1 leave 2'), 'the entry of the removal');
    assert.deepEqual(await actions(), ['Node:1 join 2', 'User:ANONYMOUS remove-node 2', 'Node:1 leave 2']);
  });
});
