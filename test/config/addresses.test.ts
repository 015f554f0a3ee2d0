import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { parseBootstrap } from '../../src/config/addresses.ts';
import { ServerConfig } from '../../src/config/index.ts';
import { options, refusal } from './support.ts';

describe('IPv6 addresses', () => {
  it('the address to listen on can be IPv6, with or without brackets', () => {
    for (const address of ['::1', '[::1]']) {
      const { kafka, advertised, settings } = options(`--bind-addr ${address}`);
      assert.deepEqual([kafka.host, advertised.host], ['::1', '::1']);
      assert.equal(settings.get('listeners'), 'PLAINTEXT://[::1]:9092');
      assert.deepEqual(options(`--set listeners=PLAINTEXT://${address}:9095`).kafka, { host: '::1', port: 9095 });
    }
  });

  it('the advertised address can be IPv6, with or without brackets', () => {
    assert.deepEqual(options('--advertised-addr 2001:db8::7').advertised, { host: '2001:db8::7', port: 9092 });
    assert.deepEqual(options('--advertised-addr [2001:db8::7]').advertised, { host: '2001:db8::7', port: 9092 });
    assert.deepEqual(options('--advertised-addr [2001:db8::7]:19092').advertised, { host: '2001:db8::7', port: 19092 });
    assert.deepEqual(options('--advertised-addr 2001:db8:0:0:0:0:0:7').advertised.host, '2001:db8:0:0:0:0:0:7');
    assert.match(refusal('--advertised-addr ::'), /must name a host that clients can connect to/);
  });

  it('addresses of cluster members can be IPv6, with or without brackets', () => {
    for (const peers of ['[::1]:9092:9093,[2001:db8::2]:9092:9093', '::1:9092:9093,2001:db8::2:9092:9093']) {
      const { raft, peers: known } = options(`raft-cluster --node-id 1 --cluster-peers ${peers}`);
      assert.equal(raft?.port, 9093);
      assert.deepEqual(
        known.map(({ host, kafkaPort, raftPort }) => [host, kafkaPort, raftPort]),
        [
          ['::1', 9092, 9093],
          ['2001:db8::2', 9092, 9093],
        ],
      );
    }
    const joined = options('raft-cluster --node-id 1 --raft-addr :::5001 --peers 2@[2001:db8::2]:5001:9092');
    assert.deepEqual(joined.raft, { host: '::', port: 5001 });
    assert.deepEqual(joined.peers[1], { nodeId: 2, host: '2001:db8::2', raftPort: 5001, kafkaPort: 9092 });
    assert.match(
      refusal('raft-cluster --node-id 1 --raft-addr a:5001 --peers 2@2001:db8::2:5001:9092'),
      /in brackets, 2@\[2001:db8::2:5001\]:9092 or 2@\[2001:db8::2\]:5001:9092/,
    );
  });

  it('a bootstrap address can be IPv6, with or without brackets', () => {
    for (const [text, host, port] of [
      ['::1', '::1', 9092],
      ['[::1]', '::1', 9092],
      ['[::1]:9095', '::1', 9095],
      ['::1:9095', '::1', 9095],
      ['fe80::1%eth0:9095', 'fe80::1%eth0', 9095],
      ['kafka', 'kafka', 9092],
      ['PLAINTEXT://kafka:9095', 'kafka', 9095],
      ['SASL_SSL://kafka:9095', 'kafka', 9095],
      ['my-listener://[::1]:9095', '::1', 9095],
    ] as const) {
      assert.deepEqual(parseBootstrap(text, '--bootstrap', 9092), { host, port }, text);
    }
  });
});

describe('invalid addresses', () => {
  for (const [line, expected] of [
    ['--advertised-addr http://kafka:9092', /must be host or host:port/],
    ['--advertised-addr $HOST', /must be host or host:port/],
    ['--advertised-addr kafka:70000', /must be host or host:port/],
    ['--bind-addr 0.0.0.0:9092', /must be an address without a port\. Set kafka\.port/],
  ] as const) {
    it(line, () => assert.match(refusal(line), expected));
  }
});

describe('listeners', () => {
  const both = 'PLAINTEXT://127.0.0.1:9095,CONTROLLER://127.0.0.1:9096';

  it('besides the listener for clients there can be one for controllers, which a cluster member uses for Raft', () => {
    assert.deepEqual(options(`--listeners ${both}`).kafka, { host: '127.0.0.1', port: 9095 });
    const named = `--listeners INTERNAL://:9095,RAFT://:9096 --controller-listener-names RAFT --listener-security-protocol-map INTERNAL:PLAINTEXT,RAFT:PLAINTEXT`;
    assert.deepEqual(options(named).kafka, { host: '*', port: 9095 });
    const member = options(`raft-cluster --node-id 1 --listeners ${both} --peers 2@b:9096`);
    assert.deepEqual(member.raft, { host: '127.0.0.1', port: 9096 });
  });

  it('there can be several listeners, each with its protocol and its address for clients', () => {
    const map = '--listener-security-protocol-map INSIDE:PLAINTEXT,OUTSIDE:SASL_SSL';
    const { kafka, listeners } = options(
      `--listeners INSIDE://:9092,OUTSIDE://[::1]:0 --advertised-listeners OUTSIDE://kafka.example:443,INSIDE://node-1:9092 ${map}`,
    );
    assert.deepEqual(kafka, { host: '*', port: 9092 });
    const all = listeners.map(({ name, protocol, address, advertised }) => [name, protocol, address.port, advertised]);
    assert.deepEqual(all, [
      ['INSIDE', 'PLAINTEXT', 9092, { host: 'node-1', port: 9092 }],
      ['OUTSIDE', 'SASL_SSL', 0, { host: 'kafka.example', port: 443 }],
    ]);
    const [, second] = options('--listeners PLAINTEXT://:9092,SSL://:9093').listeners;
    assert.deepEqual(second!.advertised, { host: 'localhost', port: 9093 });
  });

  it('listeners that cannot be served are rejected', () => {
    assert.match(
      refusal('--listeners INSIDE://:9092'),
      /INSIDE has no protocol: add INSIDE:PROTOCOL to listener\.security/,
    );
    assert.match(refusal('--listeners CONTROLLER://:9093'), /names no listener for clients/);
    assert.match(refusal('--listeners SSL://:9093,SSL://:9094'), /names the listener SSL twice/);
    assert.match(refusal('--listeners SSL://:9093,PLAINTEXT://:9093'), /port 9093 is both/);
    const advertised = '--advertised-listeners SSL://a:9093,OTHER://a:9094';
    assert.match(refusal(`--listeners SSL://:9093,PLAINTEXT://:9092 ${advertised}`), /listeners has no listener OTHER/);
  });

  it('security settings can be set for one listener and one mechanism', () => {
    const { settings, warnings } = options(
      '--set listener.name.sasl_ssl.scram-sha-256.sasl.jaas.config=x --set listener.name.ssl.ssl.client.auth=required',
    );
    assert.deepEqual(warnings, []);
    const config = new ServerConfig(settings);
    assert.equal(config.listenerText('SASL_SSL', 'sasl.jaas.config', 'SCRAM-SHA-256'), 'x');
    assert.equal(config.listenerText('SASL_SSL', 'sasl.jaas.config', 'PLAIN'), '');
    assert.deepEqual(
      [config.listenerText('SSL', 'ssl.client.auth'), config.listenerText('OTHER', 'ssl.client.auth')],
      ['required', 'none'],
    );
    assert.match(refusal('--set listener.name.ssl.nonsense=1'), /Unknown setting/);
  });
});
