import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { options, refusal } from './support.ts';

/** The server.properties of Apache Kafka 4, without its comments. */
const SAMPLE = `
process.roles=broker,controller
node.id=1
controller.quorum.bootstrap.servers=localhost:9093
listeners=PLAINTEXT://:9092,CONTROLLER://:9093
inter.broker.listener.name=PLAINTEXT
advertised.listeners=PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093
controller.listener.names=CONTROLLER
listener.security.protocol.map=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT,SASL_SSL:SASL_SSL
num.network.threads=3
log.dirs=/tmp/kraft-combined-logs
num.partitions=1
offsets.topic.replication.factor=1
transaction.state.log.min.isr=1
log.retention.hours=168
`;

const read = (file: string | Uint8Array, line = '') =>
  options(`--config server.properties ${line}`, {}, { 'server.properties': file });
const refused = (file: string) => refusal('--config server.properties', {}, { 'server.properties': file });

describe('Kafka\u2019s server.properties', () => {
  it('Kafka\u2019s sample server.properties starts a standalone server, with one warning for each setting without effect', () => {
    const { mode, nodeId, kafka, advertised, dataDir, warnings } = read(SAMPLE);
    assert.deepEqual([mode, nodeId, dataDir], ['standalone', 1, '/tmp/kraft-combined-logs']);
    assert.deepEqual(
      [kafka, advertised],
      [
        { host: '*', port: 9092 },
        { host: 'localhost', port: 9092 },
      ],
    );
    assert.deepEqual(
      warnings.map((line) => line.split(' ')[0]),
      ['num.network.threads', 'transaction.state.log.min.isr'],
    );
  });

  it('a properties file is recognized whatever its name', () => {
    const { kafka } = options('--config broker.conf', {}, { 'broker.conf': SAMPLE });
    assert.equal(kafka.port, 9092);
  });

  it('properties files have the syntax of java.util.Properties', () => {
    const { settings } = read(
      String.raw`! a comment
  num.partitions : 3
log.retention.hours 24
log.cleanup.policy=delete,\
                   compact
broker.rack = K\u00f6ln\:1
max.connections=1
max.connections=2`.replaceAll('\n', '\r\n'),
    );
    assert.deepEqual(
      ['num.partitions', 'log.retention.hours', 'log.cleanup.policy', 'broker.rack', 'max.connections'].map((name) =>
        settings.get(name),
      ),
      ['3', '24', 'delete,compact', 'Köln:1', '2'],
    );
  });

  it('a properties file is UTF-8, and a no-break space counts as a blank only around the name', () => {
    assert.equal(read('\u00a0broker.rack\u00a0=\u00a0Köln\u00a01').settings.get('broker.rack'), 'Köln\u00a01');
    assert.throws(() => read(Buffer.from('broker.rack=Köln', 'latin1')), /line 1 is not UTF-8/);
  });

  it('unknown names in a properties file are ignored with a warning', () => {
    const { warnings } = read('zookeeper.session.timeout.ms=18000\nnum.partitons=3');
    assert.match(
      warnings[0]!,
      /^zookeeper\.session\.timeout\.ms in server\.properties, line 1, is not a setting .* has no effect\.$/,
    );
    assert.match(warnings[1]!, /Did you mean num\.partitions\?$/);
  });

  it('the file of a quorum member starts a cluster member with the same peers', () => {
    const voters = 'controller.quorum.voters=1@a:9093,2@b:9093,3@c:9093';
    const { mode, raft, peers } = read(
      `process.roles=broker,controller\nnode.id=2\nlisteners=PLAINTEXT://:9092,CONTROLLER://:9093\n${voters}`,
    );
    assert.deepEqual([mode, raft], ['cluster', { host: '*', port: 9093 }]);
    assert.deepEqual(
      peers.map(({ nodeId, host, raftPort }) => [nodeId, host, raftPort]),
      [
        [1, 'a', 9093],
        [2, 'b', 9093],
        [3, 'c', 9093],
      ],
    );
    assert.equal(read(`node.id=2\n${voters}`, '--cluster-enabled false').mode, 'standalone');
  });

  it('the file of a broker with ZooKeeper starts a standalone server with a warning, also without a broker id', () => {
    const { mode, nodeId, warnings } = read('broker.id=-1\nzookeeper.connect=zk1:2181,zk2:2181');
    assert.deepEqual([mode, nodeId], ['standalone', 1]);
    assert.match(warnings.join(), /^zookeeper\.connect .*runs alone unless cluster\.peers names the members/);
  });

  it('listeners override the address settings of old Kafka versions', () => {
    const old = 'port=9095\nhost.name=127.0.0.1\nadvertised.host.name=kafka.example\nadvertised.port=19095\n';
    const { kafka, advertised, warnings } = read(old);
    assert.deepEqual(kafka, { host: '127.0.0.1', port: 9095 });
    assert.deepEqual([advertised, warnings], [{ host: 'kafka.example', port: 19095 }, []]);
    const both = read(`${old}listeners=PLAINTEXT://:9096\nadvertised.listeners=PLAINTEXT://other:9097`);
    assert.deepEqual(
      [both.kafka, both.advertised],
      [
        { host: '*', port: 9096 },
        { host: 'other', port: 9097 },
      ],
    );
    assert.equal(both.warnings.length, 4);
  });

  it('the settings of a quorum member start a cluster member from environment variables too', () => {
    const { mode, peers, advertised, warnings } = options('', {
      CHRONIK_NODE_ID: '1',
      CHRONIK_PROCESS_ROLES: 'broker,controller',
      CHRONIK_LISTENERS: 'PLAINTEXT://:9092,CONTROLLER://:9093',
      CHRONIK_ADVERTISED_LISTENERS: 'PLAINTEXT://kafka1:9092',
      CHRONIK_CONTROLLER_LISTENER_NAMES: 'CONTROLLER',
      CHRONIK_CONTROLLER_QUORUM_VOTERS: '1@kafka1:9093,2@kafka2:9093,3@kafka3:9093',
    });
    assert.deepEqual([mode, peers.length, advertised.host, warnings], ['cluster', 3, 'kafka1', []]);
  });

  it('a file is rejected if the node could not do what it says', () => {
    const cases: readonly [string, RegExp][] = [
      ['process.roles=controller', /every node serves clients and votes/],
      ['process.roles=broker\nnode.id=4', /a cluster whose members are not named\. Name them all in cluster\.peers/],
      ['controller.quorum.bootstrap.servers=a:9093,b:9093', /Name them all in cluster\.peers/],
      ['authorizer.class.name=com.example.MyAuthorizer', /other authorizers are Java classes/],
      [`broker.rack=\${env:RACK}`, /there are no config providers/],
      ['num.partitions=many', /^Invalid value "many" for num\.partitions in server\.properties, line 1: /],
      ['num.partitions=3 # three', /a comment cannot follow a value here/],
    ];
    for (const [file, expected] of cases) assert.match(refused(file), expected);
  });
});
