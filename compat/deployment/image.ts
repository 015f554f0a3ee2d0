// Builds the container image and uses it, with a read-only root and a user that it does not know. Needs root, and runs the containers in a
// network namespace of their own. `node compat/run.ts deployment/image [FOLDER]` keeps the build in FOLDER, and uses it again.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { chownSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { parse } from 'yaml';
import { Container } from './image/container.ts';
import { withImage } from './image/with-image.ts';

/** Not loopback, as the address from which a published port is reached. */
const OUTSIDE = '192.0.2.1';
const USER = '12345:54321';

withImage(import.meta.filename, useImage);

async function ask(url: string, body?: object): Promise<{ status: number; text: string }> {
  const headers = { 'content-type': 'application/json', accept: body === undefined ? 'text/html' : '*/*' };
  const response = await fetch(url, {
    headers,
    ...(body === undefined ? {} : { method: 'POST', body: JSON.stringify(body) }),
  });
  return { status: response.status, text: await response.text() };
}

function servicesOf(path: string): [string, { environment: Record<string, string>; volumes: string[] }][] {
  const text = readFileSync(join(import.meta.dirname, '../..', path), 'utf8').replaceAll(/\$\{\w+:-(\w+)\}/g, '$1');
  return Object.entries(parse(text, { merge: true }).services);
}

function useImage(work: string): void {
  execFileSync('ip', ['link', 'set', 'lo', 'up']);
  execFileSync('ip', ['address', 'add', `${OUTSIDE}/32`, 'dev', 'lo']);
  writeFileSync(join(work, 'hosts'), `127.0.0.1 localhost\n${OUTSIDE} one broker kafka node1 node2 node3\n`);
  const chronik = (words: string, input?: string): string =>
    Container.run(work, ['chronik', ...words.split(' ')], input);
  const timeout = 120_000;
  useTools(work, timeout);
  useSeeds(work, timeout);
  useForeignFolder(work, timeout);

  test('the image serves records, console, SQL and registry, stops by a signal and keeps its data', {
    timeout,
  }, async () => {
    assert.ok('11092/tcp' in Container.config(work).ExposedPorts);
    const options = { name: 'one', user: USER, volumes: { '/data': 'single' } };
    const web = `http://${OUTSIDE}:11092`;
    const record = { records: [{ value: { n: 100 } }] };
    {
      await using first = new Container(work, options);
      await first.started;
      chronik('produce orders', '{"n":9}\n{"n":10}\n');
      assert.match((await ask(`${web}/`)).text, /<div id="app">/);
      assert.match(
        (await ask(`${web}/_sql`, { query: 'select max(n) as n from orders' })).text,
        /"rows":\[\{"n":10\}\]/,
      );
      assert.match((await ask(`${web}/subjects/s/versions`, { schema: '"string"' })).text, /"id":1/);
      assert.match((await ask(`${web}/orders/_search`, { query: { term: { n: 9 } } })).text, /"total":\{"value":1,/);
      assert.match(first.log, /CHRONIK_CONSOLE_CHANGES=all/);
      assert.match((await ask(`${web}/_api/access`)).text, /"mayChange":false.*CHRONIK_CONSOLE_CHANGES=all/);
      assert.equal((await ask(`${web}/_api/topics/orders/records`, record)).status, 403);
      assert.deepEqual(
        first.lines.filter(({ level }) => !(Number(level) < 40)),
        [],
      );
      assert.equal(await first.stop(), 0);
    }
    await using second = new Container(work, { ...options, environment: { CHRONIK_CONSOLE_CHANGES: 'all' } });
    await second.started;
    assert.equal((await ask(`${web}/_api/topics/orders/records`, record)).status, 200);
    assert.equal(chronik('consume orders'), '{"n":9}\n{"n":10}\n{"n":100}\n');
    assert.equal(await second.stop(), 0);
  });

  for (const image of ['apache', 'confluent', 'bitnami']) {
    test(`the image replaces that of ${image} in a compose file`, { timeout }, async () => {
      const [name, { environment, volumes }] = servicesOf(`test/deploy/compose/${image}.yaml`)[0]!;
      const path = volumes[0]!.split(':')[1]!;
      await using server = new Container(work, {
        name,
        user: USER,
        environment,
        volumes: { '/data': `${image}-unnamed`, [path]: image },
      });
      await server.started;
      const [inside, outside] = {
        apache: ['broker:19092', 9092],
        confluent: ['broker:29092', 9092],
        bitnami: ['kafka:9092', 9094],
      }[image]!;
      chronik(`-b ${inside} produce swapped`, 'one\n');
      assert.equal(chronik(`-b localhost:${outside} consume swapped`), 'one\n');
      assert.match((await ask(`http://${OUTSIDE}:11092/_sql`, { query: 'select _value from swapped' })).text, /"one"/);
      assert.equal(await server.stop(), 0);
      assert.deepEqual(readdirSync(join(work, 'volumes', `${image}-unnamed`)), []);
    });
  }

  test("the image starts as Testcontainers' KafkaContainer starts it, and applies a seed", { timeout }, async () => {
    // The variables, command, script and log line are those of org.testcontainers.kafka.KafkaHelper and KafkaContainer.
    const environment = {
      CLUSTER_ID: '4L6g3nShT-eMCtK--X86sw',
      KAFKA_LISTENERS: 'CONTROLLER://0.0.0.0:9094,BROKER://0.0.0.0:9093,PLAINTEXT://0.0.0.0:9092',
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'BROKER:PLAINTEXT,PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT',
      KAFKA_INTER_BROKER_LISTENER_NAME: 'BROKER',
      KAFKA_PROCESS_ROLES: 'broker,controller',
      KAFKA_CONTROLLER_LISTENER_NAMES: 'CONTROLLER',
      KAFKA_NODE_ID: '1',
      KAFKA_CONTROLLER_QUORUM_VOTERS: '1@localhost:9094',
      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: '1',
      KAFKA_OFFSETS_TOPIC_NUM_PARTITIONS: '1',
      KAFKA_TRANSACTION_STATE_LOG_REPLICATION_FACTOR: '1',
      KAFKA_TRANSACTION_STATE_LOG_MIN_ISR: '1',
      KAFKA_LOG_FLUSH_INTERVAL_MESSAGES: '9223372036854775807',
      KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS: '0',
      KAFKA_CREATE_TOPICS: 'listed:3:1:compact',
      CHRONIK_SEED_FILE: '/tmp/seed.yaml',
    };
    const script = '/tmp/testcontainers_start.sh';
    const copied = join(work, 'volumes/copied');
    mkdirSync(copied, { recursive: true });
    writeFileSync(join(copied, 'seed.yaml'), 'topics: [{name: seeded, records: [{value: one}]}]');
    const options = {
      name: 'kafka',
      user: USER,
      environment,
      volumes: { '/data': 'testcontainers', '/tmp': 'copied' },
    };
    await using server = new Container(work, options, [
      'sh',
      '-c',
      `while [ ! -f ${script} ]; do sleep 0.1; done; ${script}`,
    ]);
    const advertised = 'PLAINTEXT://localhost:9092,BROKER://kafka:9093';
    const text = `#!/bin/bash\nexport KAFKA_ADVERTISED_LISTENERS=${advertised}\n/etc/kafka/docker/run \n`;
    writeFileSync(join(copied, 'testcontainers_start.sh'), text, { mode: 0o777 });
    await server.started;
    assert.match(server.log, /Transitioning from RECOVERY to RUNNING/);
    assert.equal(chronik('-b localhost:9092 consume seeded'), 'one\n');
    assert.match(chronik('-b kafka:9093 topic list'), /listed\s+3/);
  });

  for (const [path, bootstrap] of [
    ['deploy/compose.yaml', 'localhost:9192'],
    ['test/deploy/compose/three-nodes.yaml', 'localhost:39092'],
  ] as const) {
    test(`the three nodes of ${path} form a cluster`, { timeout }, async () => {
      await using nodes = new AsyncDisposableStack();
      const all = servicesOf(path).map(([name, { environment }], index) => {
        // Containers would each have these ports for themselves.
        const ports = path.startsWith('deploy')
          ? {}
          : { CHRONIK_METRICS_PORT: '-1', CHRONIK_SEARCH_PORT: `${11_092 + index}` };
        const volumes = { '/data': `${bootstrap}-${name}` };
        return nodes.use(new Container(work, { name, user: USER, environment: { ...environment, ...ports }, volumes }));
      });
      await Promise.all(all.map(({ started }) => started));
      chronik(`-b ${bootstrap} topic create replicated --replication-factor 3`);
      chronik(`-b ${bootstrap} produce replicated`, 'kept\n');
      assert.equal(await all[0]!.stop(), 0);
      assert.equal(chronik(`-b ${bootstrap} consume replicated`), 'kept\n');
    });
  }
}

function useTools(work: string, timeout: number): void {
  test("health checks and init steps find the tools of Kafka's images", { timeout }, async () => {
    const options = { name: 'kafka', user: USER, volumes: { '/var/lib/redpanda/data': 'redpanda' } };
    await using server = new Container(work, options, ['redpanda', 'start', '--advertise-kafka-addr kafka:9092']);
    const run = (...command: string[]): string =>
      Container.run(work, [...Container.config(work).Entrypoint, ...command]);
    const broker = '--bootstrap-server=kafka:9092';
    assert.equal(run('kafka-topics', broker, '--create', '--topic', 'early'), 'Created topic early.\n');
    await server.started;
    for (const folder of ['', '/opt/kafka/bin/', '/opt/bitnami/kafka/bin/'])
      assert.match(run(`${folder}kafka-topics.sh`, broker, '--list'), /^early$/m);
    assert.match(run('/bin/kafka-broker-api-versions', broker), /^kafka:9092 \(id: 1 /);
    run(
      'sh',
      '-c',
      'nc -z kafka 9092 && cub kafka-ready -b kafka:9092 1 20 && rpk cluster health | grep Healthy:.*true',
    );
    run('sh', '-c', ': > /dev/tcp/kafka/9092');
    assert.throws(() => run('kafka-server-start.sh'), /has no program kafka-server-start/);
    assert.match(
      run('/opt/bitnami/scripts/kafka/entrypoint.sh', '/etc/confluent/docker/run', '--version'),
      /^chronik-server/,
    );
    assert.equal((await ask(`http://${OUTSIDE}:8081/subjects/s/versions`, { schema: '"string"' })).status, 200);
    assert.equal(await server.stop(), 0);
  });
}

function useSeeds(work: string, timeout: number): void {
  test("Redpanda's brokers join their seed, which may start last", { timeout }, async () => {
    await using nodes = new AsyncDisposableStack();
    const start = (id: number): Container => {
      const name = `node${id}`;
      const options = { name, user: USER, volumes: { '/var/lib/redpanda/data': `seeded-${id}` } };
      const environment = { CHRONIK_METRICS_PORT: '-1', CHRONIK_SEARCH_PORT: `${11_091 + id}` };
      const addresses = `--kafka-addr ${name}:${id}9092 --rpc-addr ${name}:3314${id} --schema-registry-addr ${name}:808${id}`;
      const command = ['redpanda', 'start', addresses, id === 1 ? '' : '--seeds node1:33141'];
      return nodes.use(new Container(work, { ...options, environment }, command));
    };
    const all = [3, 2, 1].map(start);
    await Promise.all(all.map(({ started }) => started));
    const run = (words: string, input?: string): string => Container.run(work, words.split(' '), input);
    run('rpk topic create replicated -r 3 --brokers node1:19092');
    run('chronik -b node1:19092 produce replicated', 'kept\n');
    assert.equal(await all[2]!.stop(), 0);
    assert.equal(run('chronik -b node3:39092 consume replicated'), 'kept\n');
    await start(1).started;
    assert.equal(run('chronik -b node1:19092 consume replicated'), 'kept\n');
  });
}

function useForeignFolder(work: string, timeout: number): void {
  test('a bind mount of another user is refused with a line that works', { timeout }, async () => {
    const folder = join(work, 'volumes/foreign');
    mkdirSync(folder, { recursive: true, mode: 0o755 });
    chownSync(folder, 1001, 0);
    const options = { name: 'kafka', volumes: { '/bitnami/kafka': 'foreign' } };
    await using refused = new Container(work, { ...options, user: '1000:1000' });
    await assert.rejects(refused.started, /bitnami.kafka belongs to user 1001 .* as user 1000. Add user: "1001:0"/);
    await using server = new Container(work, { ...options, user: '1001:0' });
    await server.started;
  });
}
