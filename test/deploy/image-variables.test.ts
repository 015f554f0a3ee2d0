import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { parse } from 'yaml';
import { parseServerOptions, type ServerOptions } from '../../src/config/index.ts';
import { noFile } from '../config/support.ts';

function optionsOf(
  environment: Record<string, unknown>,
  files: Record<string, string> = {},
  args = ['standalone'],
): ServerOptions {
  const texts = Object.entries({ CHRONIK_CONTAINER: true, ...environment }).map(([name, value]) => [
    name,
    String(value),
  ]);
  const readFile = (path: string) => files[path] ?? noFile(path);
  const parsed = parseServerOptions(args, Object.fromEntries(texts), readFile, 'box');
  return (parsed as { options: ServerOptions }).options;
}

function composed(name: string): Record<string, unknown> {
  const { services } = parse(readFileSync(new URL(`compose/${name}.yaml`, import.meta.url), 'utf8'), { merge: true });
  return (Object.values(services)[0] as { environment: Record<string, unknown> }).environment;
}

const listenersOf = ({ listeners }: ServerOptions) =>
  listeners.map(
    ({ name, address, advertised }) => `${name} ${address.host}:${address.port} ${advertised.host}:${advertised.port}`,
  );
const mounts = (path: string) => ({ '/proc/self/mounts': `/dev/a /data ext4 rw\n/dev/a ${path} ext4 rw\n` });

test('typical compose files give the listeners that Kafka would have', () => {
  assert.deepEqual(listenersOf(optionsOf(composed('apache'))), [
    'OUTSIDE *:9092 localhost:9092',
    'INSIDE *:19092 broker:19092',
  ]);
  assert.deepEqual(listenersOf(optionsOf(composed('confluent'))), [
    'PLAINTEXT *:29092 broker:29092',
    'PLAINTEXT_HOST *:9092 localhost:9092',
  ]);
  assert.deepEqual(listenersOf(optionsOf(composed('bitnami'))), [
    'PLAINTEXT *:9092 box:9092',
    'EXTERNAL *:9094 localhost:9094',
  ]);
  assert.deepEqual(listenersOf(optionsOf({ KAFKA_CFG_LISTENERS: 'PLAINTEXT://:9092' })), ['PLAINTEXT *:9092 box:9092']);
  assert.deepEqual(listenersOf(optionsOf({})), ['PLAINTEXT *:9092 localhost:9092']);
  assert.deepEqual(
    optionsOf(composed('three-nodes')).peers.map(({ nodeId }) => nodeId),
    [1, 2, 3],
  );
});

test('the HTTP ports are the exposed ones, unless a listener has them', () => {
  const { metricsPort, searchPort } = optionsOf(composed('confluent'));
  assert.deepEqual([metricsPort, searchPort], [10_092, 11_092]);
  assert.equal(optionsOf({ KAFKA_LISTENERS: 'PLAINTEXT://:11092' }).searchPort, 13_092);
});

test('each variable without an effect is named', () => {
  const text = optionsOf(composed('confluent')).warnings.join('\n');
  for (const name of ['ZOOKEEPER_CONNECT', 'CONFLUENT_LICENSE_TOPIC_REPLICATION_FACTOR', 'JMX_PORT', 'HEAP_OPTS'])
    assert.match(text, new RegExp(`KAFKA_${name}`));
});

test("a vendor's setting is not taken for a mistyped one", () => {
  for (const name of ['LICENSE_TOPIC_REPLICATION_FACTOR', 'BALANCER_TOPIC_REPLICATION_FACTOR'])
    assert.match(optionsOf({ [`KAFKA_CONFLUENT_${name}`]: 1 }).warnings.join(), /has no effect\.$/);
  assert.match(optionsOf({ KAFKA_OFFSET_TOPIC_REPLICATON_FACTOR: 1 }).warnings.join(), /Did you mean offsets\.topic/);
});

test('CHRONIK_ wins over KAFKA_CFG_, and that over KAFKA_; outside the image both have no effect', () => {
  const partitions = (environment: Record<string, unknown>) => optionsOf(environment).settings.get('num.partitions');
  assert.equal(partitions({ KAFKA_CFG_NUM_PARTITIONS: 2, KAFKA_NUM_PARTITIONS: 3 }), '2');
  assert.equal(partitions({ KAFKA_CFG_NUM_PARTITIONS: 2, CHRONIK_NUM_PARTITIONS: 4 }), '4');
  assert.equal(partitions({ KAFKA_NUM_PARTITIONS: 3, CHRONIK_CONTAINER: false }), undefined);
  assert.equal(optionsOf({ ...composed('confluent'), CHRONIK_ADVERTISED_ADDR: 'far' }).advertised.host, 'far');
});

test('the variables that Kubernetes makes for a service named kafka are no settings', () => {
  const { warnings, kafka } = optionsOf({
    KAFKA_PORT: 'tcp://10.0.0.7:9092',
    KAFKA_SERVICE_HOST: '10.0.0.7',
    KAFKA_SERVICE_PORT_CLIENT: 9092,
    KAFKA_PORT_9092_TCP_PORT: 9092,
    KAFKA_HEADLESS_PORT: 'tcp://10.0.0.8:9092',
  });
  assert.deepEqual([warnings, kafka.port], [[], 9092]);
});

test('data goes to the volume of Kafka, unless /data is in use', () => {
  assert.equal(optionsOf({}, mounts('/etc/hosts')).dataDir, '/data');
  assert.equal(optionsOf({}, mounts('/var/lib/kafka/data')).dataDir, '/var/lib/kafka/data');
  assert.equal(optionsOf({}, mounts('/bitnami')).dataDir, '/bitnami/kafka/data');
  assert.equal(optionsOf({ KAFKA_LOG_DIRS: '/logs' }, mounts('/bitnami')).dataDir, '/logs');
  assert.equal(optionsOf({ KAFKA_LOG_DIRS: '/logs', CHRONIK_DATA_DIR: '/own' }).dataDir, '/own');
  assert.equal(optionsOf({ KAFKA_LOG_DIRS: '/logs' }, { '/data/format': '2' }).dataDir, '/data');
});

test('key stores, their passwords and users are found as the images find them', () => {
  const { settings } = optionsOf(
    {
      KAFKA_SSL_KEYSTORE_FILENAME: 'keys.jks',
      KAFKA_SSL_KEYSTORE_CREDENTIALS: 'password',
      KAFKA_CLIENT_USERS: 'ann,bo',
      KAFKA_CLIENT_PASSWORDS: 'a"1,b2',
      KAFKA_LISTENER_NAME_SASL__HOST_PLAIN_SASL_JAAS_CONFIG: 'x',
    },
    { '/etc/kafka/secrets/password': 'secret\n' },
  );
  assert.equal(settings.get('ssl.keystore.location'), '/etc/kafka/secrets/keys.jks');
  assert.equal(settings.get('ssl.keystore.password'), 'secret');
  assert.match(settings.get('sasl.jaas.config')!, / user_ann="a\\"1" user_bo="b2";$/);
  assert.equal(settings.get('listener.name.sasl.host.plain.sasl.jaas.config'), 'x');
});

test('what would give several lonely nodes is refused', () => {
  assert.throws(
    () => optionsOf({ ...composed('confluent'), KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 3 }),
    /CHRONIK_CLUSTER_PEERS/,
  );
  assert.throws(() => optionsOf({ ...composed('apache'), KAFKA_PROCESS_ROLES: 'controller' }), /KAFKA_PROCESS_ROLES/);
  assert.throws(() => optionsOf({ ...composed('apache'), KAFKA_PROCESS_ROLES: 'broker' }), /KAFKA_PROCESS_ROLES/);
});

test('a mounted server.properties counts: below the variables for Apache, instead of them for Bitnami', () => {
  const text = [
    '\ufeffadvertised.listeners=OUT://far:9092',
    'listener.security.protocol.map=OUT:SASL_PLAINTEXT',
    'log.dirs=/logs',
    'num.partitions=5',
  ].join('\r\n');
  const variables = { KAFKA_LISTENERS: 'OUT://:9095', KAFKA_NUM_PARTITIONS: 2 };
  const apache = optionsOf(variables, { '/mnt/shared/config/server.properties': text });
  assert.deepEqual(listenersOf(apache), ['OUT *:9095 far:9092']);
  assert.equal(apache.settings.get('listener.security.protocol.map'), 'OUT:SASL_PLAINTEXT');
  assert.deepEqual([apache.dataDir, apache.settings.get('num.partitions'), apache.warnings], ['/logs', '2', []]);

  const bitnami = optionsOf(variables, { '/bitnami/kafka/config/server.properties': text });
  assert.deepEqual([listenersOf(bitnami), bitnami.settings.get('num.partitions')], [['OUT *:9092 far:9092'], '5']);
  assert.match(bitnami.warnings.join(), /no effect: KAFKA_LISTENERS, KAFKA_NUM_PARTITIONS/);

  const forbidden = () => {
    throw Object.assign(new Error('permission denied'), { code: 'EACCES' });
  };
  assert.throws(
    () => parseServerOptions(['standalone'], { CHRONIK_CONTAINER: 'true' }, forbidden),
    /Cannot read .*server.properties: permission denied/,
  );
});

test("Bitnami's SSL listeners need a client certificate unless told otherwise, and find the mounted files", () => {
  const certs = '/opt/bitnami/kafka/config/certs/kafka';
  const endings = ['keystore.jks', 'truststore.jks', 'keystore.key', 'keystore.pem', 'truststore.pem'];
  const files = Object.fromEntries(endings.map((ending) => [`${certs}.${ending}`, ending]));
  const secured = { KAFKA_CFG_LISTENERS: 'out://:9092', KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP: 'OUT:SSL' };
  const settings = (more: object) => optionsOf({ ...secured, ...more }, files).settings;
  const jks = settings({ KAFKA_CERTIFICATE_PASSWORD: 'word' });
  assert.deepEqual(
    ['client.auth', 'keystore.location', 'truststore.location', 'truststore.password'].map((name) =>
      jks.get(`ssl.${name}`),
    ),
    ['required', `${certs}.keystore.jks`, `${certs}.truststore.jks`, 'word'],
  );
  const pem = settings({
    KAFKA_TLS_TYPE: 'PEM',
    KAFKA_TLS_CLIENT_AUTH: 'none',
    KAFKA_TLS_OUT_CLIENT_AUTH: 'requested',
  });
  assert.deepEqual(
    ['client.auth', 'keystore.key', 'keystore.certificate.chain', 'truststore.location'].map((name) =>
      pem.get(`ssl.${name}`),
    ),
    ['none', 'keystore.key', 'keystore.pem', `${certs}.truststore.pem`],
  );
  assert.equal(pem.get('listener.name.out.ssl.client.auth'), 'requested');
  assert.equal(optionsOf({ KAFKA_LISTENERS: 'SSL://:9092' }).settings.get('ssl.client.auth'), undefined);
});

test("Bitnami's JAAS file replaces KAFKA_CLIENT_USERS", () => {
  const path = '/bitnami/kafka/config/kafka_jaas.conf';
  const { settings, warnings } = optionsOf({ KAFKA_CLIENT_USERS: 'a', KAFKA_CLIENT_PASSWORDS: 'b' }, { [path]: '' });
  assert.deepEqual(
    [settings.get('java.security.auth.login.config'), settings.get('sasl.jaas.config')],
    [path, undefined],
  );
  assert.match(warnings.join(), /KAFKA_CLIENT_USERS has no effect/);
});

test('an empty value turns the check of host names off, and a dash in the name of a listener is kept', () => {
  const { settings } = optionsOf({
    KAFKA_SSL_ENDPOINT_IDENTIFICATION_ALGORITHM: '',
    KAFKA_NUM_PARTITIONS: '',
    'KAFKA_LISTENER_NAME_SSL-INTERNAL_SSL_CLIENT_AUTH': 'required',
  });
  assert.equal(settings.get('ssl.endpoint.identification.algorithm'), '');
  assert.equal(settings.get('num.partitions'), undefined);
  assert.equal(settings.get('listener.name.ssl.internal.ssl.client.auth'), 'required');
});

test('a volume that gets no data is reported', () => {
  const warned = (...args: Parameters<typeof optionsOf>) => optionsOf(...args).warnings.join();
  assert.match(
    warned({}, { ...mounts('/var/lib/kafka'), '/data/format': '2' }),
    /volume at .var.lib.kafka is not used/,
  );
  assert.match(warned({ KAFKA_LOG_DIRS: '/bitnami2' }, mounts('/bitnami')), /bitnami2 is in no volume/);
  assert.equal(warned({ KAFKA_LOG_DIRS: '/bitnami/logs' }, mounts('/bitnami')), '');
  assert.equal(optionsOf({}, mounts('/tmp/kafka-logs')).dataDir, '/tmp/kafka-logs');
});

test('a file that cannot be read is not taken for absent', () => {
  const parse = (unreadable: string) =>
    parseServerOptions(['standalone'], { CHRONIK_CONTAINER: 'true', KAFKA_LOG_DIRS: '/logs' }, (path) => {
      if (path === unreadable) throw Object.assign(new Error('i/o error'), { code: 'EIO' });
      return noFile(path);
    }) as { options: ServerOptions };
  assert.deepEqual([parse('').options.dataDir, parse('/data/format').options.dataDir], ['/logs', '/data']);
  assert.throws(() => parse('/mnt/shared/config/server.properties'), /Cannot read .*server.properties: i.o error/);
});

test('the volumes of wurstmeister, Debezium and Redpanda are used, and an unknown one is reported', () => {
  const dockerfile = readFileSync(new URL('../../deploy/Dockerfile', import.meta.url), 'utf8');
  for (const path of ['/kafka', '/kafka/data', '/var/lib/redpanda', '/var/lib/redpanda/data']) {
    assert.ok(optionsOf(zooKeeper(1), mounts(path)).dataDir.startsWith(path), path);
    assert.ok(dockerfile.includes(` ${path} `), path);
  }
  assert.equal(optionsOf({}, mounts('/kafka')).dataDir, '/data');
  assert.equal(optionsOf(zooKeeper(1), { '/proc/self/mounts': '/dev/a /kafka ext4 ro,relatime' }).dataDir, '/data');
  const warned = (path: string) =>
    optionsOf({ KAFKA_NODE_ID: 1, CHRONIK_WAL_DIR: '/wal' }, mounts(path)).warnings.join();
  assert.match(warned('/srv/logs'), /volume at .srv.logs gets no records/);
  for (const path of ['/', '/etc/hosts', '/dev/shm', '/etc/kafka/secrets', '/init.sh', '/wal'])
    assert.equal(warned(path), '');
});

const zooKeeper = (id: number | '', address = '') => ({
  KAFKA_ZOOKEEPER_CONNECT: 'keeper:2181',
  KAFKA_BROKER_ID: id,
  KAFKA_ADVERTISED_LISTENERS: address && `PLAINTEXT://${address}`,
});
const quorum = (id: number, host: string, controller: string) => ({
  KAFKA_NODE_ID: id,
  KAFKA_LISTENERS: 'PLAINTEXT://:9092,CONTROLLER://:9093',
  KAFKA_ADVERTISED_LISTENERS: `PLAINTEXT://${host}:9092`,
  [`KAFKA_CONTROLLER_QUORUM_${controller.includes('@') ? 'VOTERS' : 'BOOTSTRAP_SERVERS'}`]: controller,
});

test('a member of a cluster runs alone only if it is told to, or has done so before', () => {
  const peers = { CHRONIK_CLUSTER_PEERS: '1@a:9092:9900,2@b:9092:9900,102@c:9092:9900' };
  for (const member of [
    zooKeeper(2),
    zooKeeper(2, 'localhost:9093'),
    zooKeeper(102, 'kafka-b:9092'),
    zooKeeper('', 'kafka2:9092'),
    { ...zooKeeper(1), ...peers },
    { ZOOKEEPER_CONNECT: 'keeper:2181', BROKER_ID: 3 },
    quorum(2, 'b', 'a:9093'),
    quorum(1, 'b', 'a:9093'),
    quorum(2, 'localhost', 'a:9093'),
    quorum(1, 'localhost', 'localhost:9193'),
    quorum(2, 'b', '1@a:9093'),
    { ...quorum(1, 'a', '1@a:9093,2@b:9093'), ...peers },
    { KAFKA_PROCESS_ROLES: 'broker', ...peers },
  ]) {
    const lines = /CHRONIK_CLUSTER_ENABLED=true and CHRONIK_CLUSTER_PEERS=1@.*CHRONIK_CLUSTER_ENABLED=false/;
    assert.throws(() => optionsOf(member), lines, JSON.stringify(member));
    assert.equal(optionsOf({ ...member, CHRONIK_CLUSTER_ENABLED: false }).mode, 'standalone');
    assert.match(optionsOf(member, { '/data/format': '5' }).warnings.join(), lines);
  }
  assert.equal(optionsOf({ ...zooKeeper(2), ...peers, CHRONIK_CLUSTER_ENABLED: true }).advertised.host, 'b');
  const file = { 'a.properties': 'broker.id=2\nzookeeper.connect=keeper:2181' };
  assert.throws(
    () => optionsOf({ CHRONIK_CONTAINER: false }, file, ['-c', 'a.properties']),
    /line 1 is 2.*cluster\.peers=/,
  );
});

test('a voter that listens on another port than the others expect is refused', () => {
  const voter = (controller: string) =>
    optionsOf({
      ...quorum(1, 'a', '1@a:9093,2@b:9093'),
      KAFKA_LISTENERS: `PLAINTEXT://:9092,CONTROLLER://${controller}`,
    });
  assert.throws(() => voter('a:19093'), /VOTERS names a:9093. In KAFKA_LISTENERS, change port 19093 to 9093/);
  for (const controller of ['a:9093', ':19093']) assert.equal(voter(controller).mode, 'cluster');
});

test('a single server starts, whatever its id and however it names itself', () => {
  for (const single of [
    ...[-1, 0, 1, 101, 1001].map((id) => zooKeeper(id)),
    zooKeeper(1, 'kafka2:9092'),
    zooKeeper(2, 'kafka:29092'),
    zooKeeper(42, 'localhost:9092'),
    zooKeeper(2, 'host.docker.internal:9092'),
    quorum(1, 'my-kafka', 'kafka:9093'),
    quorum(2, 'a', 'a:9093'),
    quorum(2, 'a', 'box.example:9093'),
    quorum(2, 'a', '127.0.0.1:9093'),
    quorum(1, 'localhost', 'service:9093'),
    quorum(7, 'a', '7@service:9093'),
  ])
    assert.equal(optionsOf(single).mode, 'standalone');
});

test('without listeners, the container is advertised where the other image does so', () => {
  const host = (environment: Record<string, unknown>) => optionsOf(environment).advertised.host;
  for (const each of [{ ALLOW_PLAINTEXT_LISTENER: 'yes' }, { KAFKA_CFG_NODE_ID: 0 }, { ZOOKEEPER_CONNECT: 'keeper' }]) {
    assert.equal(host(each), 'box');
    assert.equal(host({ ...each, ADVERTISED_HOST_NAME: 'far' }), 'far');
    assert.equal(host({ ...each, CHRONIK_ADVERTISED_PORT: 1234 }), 'localhost');
  }
  assert.equal(host({ KAFKA_CREATE_TOPICS: 'a:1:1' }), 'localhost');
});

test("a file for Debezium advertises HOST_NAME, or else the container's IP address", () => {
  const files = { '/etc/hosts': '127.0.0.1\tlocalhost box\nfd00::5\tbox\n172.18.0.4\tkeeper\n172.18.0.5\tbox\n' };
  const host = (more: object) => optionsOf({ ZOOKEEPER_CONNECT: 'keeper', ...more }, files).advertised.host;
  assert.equal(host({}), '172.18.0.5');
  assert.equal(host({ HOST_NAME: 'kafka' }), 'kafka');
  assert.equal(host({ HOST_NAME: '0.0.0.0', ADVERTISED_HOST_NAME: 'far' }), 'far');
  assert.equal(optionsOf({ KAFKA_CFG_NODE_ID: 0 }, files).advertised.host, 'box');
});

test('commands and files that another image would use are refused', () => {
  assert.throws(() => optionsOf({ HOSTNAME_COMMAND: 'hostname' }), /HOSTNAME_COMMAND.*KAFKA_ADVERTISED_HOST_NAME/);
  assert.equal(optionsOf({ HOSTNAME_COMMAND: 'hostname', KAFKA_ADVERTISED_HOST_NAME: 'a' }).advertised.host, 'a');
  assert.throws(() => optionsOf({}, { '/etc/redpanda/.bootstrap.yaml': 'enable_sasl: true' }), /yaml is not read/);
  assert.throws(() => optionsOf({}, mounts('/docker-entrypoint-initdb.d/topics.sh')), /are not run/);
  assert.throws(() => optionsOf({}, { '/kafka/data/1/meta.properties': 'version=1' }), /Use a new volume/);
  assert.match(
    optionsOf({ RACK_COMMAND: 'true' }, { '/data/format': '5' }).warnings.join(),
    /RACK_COMMAND is not used/,
  );
  const path = '/opt/kafka/config/server.properties';
  assert.throws(() => optionsOf({}, { [path]: 'node.id=5' }), /Mount it at .mnt.shared/);
  assert.equal(optionsOf({ CHRONIK_CONFIG: path }, { [path]: 'node.id=5' }).nodeId, 5);
});

test('the flags of redpanda start are applied, named as without effect, or refused', () => {
  const start = (...flags: string[]) => optionsOf({}, {}, ['redpanda', 'start', ...flags]);
  const options = start(
    '--kafka-addr in://0.0.0.0:9092,out://0.0.0.0:19092',
    '--advertise-kafka-addr=in://panda,out://localhost:19092',
    '--overprovisioned --node-id',
    '0',
    '--set redpanda.auto_create_topics_enabled=false --smp 1',
  );
  assert.deepEqual(listenersOf(options), ['IN 0.0.0.0:9092 panda:9092', 'OUT 0.0.0.0:19092 localhost:19092']);
  assert.deepEqual(
    ['node.id', 'auto.create.topics.enable', 'schema.registry.port'].map((name) => options.settings.get(name)),
    ['0', 'false', '8081'],
  );
  assert.equal(options.warnings[0], 'These options for Redpanda have no effect: --overprovisioned, --smp.');
  assert.deepEqual(listenersOf(start()), ['PLAINTEXT 0.0.0.0:9092 127.0.0.1:9092']);
  assert.equal(optionsOf({ REDPANDA_ADVERTISE_KAFKA_ADDRESS: 'panda:9092' }).advertised.host, 'panda');
  assert.throws(() => start('--advertise-rpc-addr b:33145 --seeds a:33145'), /--seeds names a:33145.*:9092:33145/);
  assert.throws(() => start('--set redpanda.enable_sasl=true'), /Cannot use --set enable_sasl/);
  assert.throws(() => start('--kafka-addr 0.0.0.0:9092|sasl'), /Cannot use \|sasl/);
});

test("Redpanda's brokers create a cluster, or join that of their seeds", () => {
  const start = (flags: string, environment = {}) => optionsOf(environment, {}, ['redpanda', 'start', flags]);
  for (const [own, flags, expected] of [
    ['panda-0', '', '0 creates 0@panda-0'],
    ['panda', '--seeds panda:33145', '0 creates 0@panda'],
    ['panda-2', '--seeds panda-0', '2 with 0@panda-0,2@panda-2'],
    ['panda2', '--seeds panda', '2 with 0@panda,2@panda2'],
    ['panda3', '--seeds panda1 --node-id 2', '2 with 0@panda1,2@panda3'],
    ['second', '--seeds first --node-id 1', '1 with 0@first,1@second'],
    ['p2.net', '--seeds p1.net,p2.net,p3.net', '2 with 1@p1.net,2@p2.net,3@p3.net'],
  ]) {
    const { mode, nodeId, bootstrap, peers, raft } = start(`--advertise-rpc-addr ${own} ${flags}`);
    const members = peers.map((peer) => `${peer.nodeId}@${peer.host}`).join();
    assert.deepEqual(
      [mode, raft?.port, `${nodeId} ${bootstrap ? 'creates' : 'with'} ${members}`],
      ['cluster', 33_145, expected],
    );
  }
  assert.match(start('--rpc-addr panda-0').warnings.join(), /can join this one with --seeds panda-0:33145/);
  assert.throws(() => start('--rpc-addr c --seeds a,b --node-id 2'), /CHRONIK_CLUSTER_PEERS/);
  for (const alone of [
    start(''),
    start('--rpc-addr 0.0.0.0 --advertise-rpc-addr localhost'),
    start('--rpc-addr panda-1 --seeds panda-0', { CHRONIK_CLUSTER_ENABLED: false }),
  ])
    assert.equal(alone.mode, 'standalone');
  const own = { CHRONIK_CLUSTER_ENABLED: true, CHRONIK_RAFT_PEERS: '5@a:33145,6@b:33145' };
  assert.equal(start('--rpc-addr a --node-id 5', own).bootstrap, false);
});
