import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { options } from './support.ts';

describe('settings with the same meaning', () => {
  it('a listener without a host takes that of bind.addr, from whichever source', () => {
    const { kafka, warnings } = options(
      '--config f --listeners PLAINTEXT://:9999',
      {},
      { f: 'bind_addr = "127.0.0.1"' },
    );
    assert.deepEqual([kafka.host, warnings], ['127.0.0.1', []]);
  });

  it('a setting overrides another name for it from a source of lower precedence', () => {
    const file = 'bind_addr = "127.0.0.1"\nkafka_port = 9092\nadvertised_addr = "old:2"\ndata_dir = "/old"';
    const { kafka, advertised, dataDir, warnings } = options(
      '--config f --listeners PLAINTEXT://10.0.0.1:9999 --log-dirs /new',
      { CHRONIK_ADVERTISED_LISTENERS: 'PLAINTEXT://new:1' },
      { f: file },
    );
    assert.deepEqual(
      [kafka, advertised],
      [
        { host: '10.0.0.1', port: 9999 },
        { host: 'new', port: 1 },
      ],
    );
    assert.equal(dataDir, '/new');
    assert.match(
      warnings.join('\n'),
      /data_dir in f, line 4 \(\/old\) is not used: --log-dirs \(\/new\) is set and wins/,
    );
  });

  it('a single part of an address overrides that part of a listener from a source of lower precedence', () => {
    const file = { f: 'listeners = "PLAINTEXT://127.0.0.1:9092"' };
    assert.deepEqual(options('--config f --kafka-port 9192', {}, file).kafka, { host: '127.0.0.1', port: 9192 });
  });

  it('a time overrides one in a smaller unit from a source of lower precedence', () => {
    const file = { f: 'log.retention.ms = 1000\nlog.roll.ms = 1000' };
    const { settings } = options('--config f', { CHRONIK_LOG_RETENTION_HOURS: '24' }, file);
    assert.deepEqual([settings.get('log.retention.ms'), settings.get('log.roll.ms')], [undefined, '1000']);
  });

  it('nodes can share a file and get their ids from the environment', () => {
    const { nodeId } = options('--config f', { CHRONIK_NODE_ID: '2' }, { f: 'broker.id = 1' });
    assert.equal(nodeId, 2);
  });

  it('the port in advertised.addr overrides advertised.port from a source of lower precedence', () => {
    const { advertised } = options('--config f --advertised-addr new:1', {}, { f: 'advertised_port = 2' });
    assert.deepEqual(advertised, { host: 'new', port: 1 });
  });
});

describe('repeated settings', () => {
  it('one of the repeated values is used, and a warning names the other', () => {
    const file = options('--config f', {}, { f: 'num_partitions = 3\nnum.partitions = 4' });
    assert.equal(file.settings.get('num.partitions'), '3');
    assert.match(file.warnings.join(), /num\.partitions in f, line 2 \(4\) is not used/);
    const flags = options('raft-cluster --node-id 1 --raft-addr a:1 --peers 2@b:1 --peers 3@c:1');
    assert.match(flags.warnings.join(), /--peers \(2@b:1\) is not used: --peers \(3@c:1\) is set and wins/);
  });
});

describe('contradictory settings from one source', () => {
  it('a warning names contradictory settings and the one that is used', () => {
    const { kafka, dataDir, warnings } = options('', {
      CHRONIK_LISTENERS: 'PLAINTEXT://127.0.0.1:9095',
      CHRONIK_KAFKA_PORT: '9092',
      CHRONIK_LOG_DIRS: '/a',
      CHRONIK_DATA_DIR: '/b',
    });
    assert.deepEqual([kafka.port, dataDir], [9092, '/b']);
    assert.match(
      warnings[0]!,
      /^CHRONIK_LISTENERS \(.*:9095\) and CHRONIK_KAFKA_PORT \(9092\) differ: the latter counts/,
    );
    assert.match(warnings[1]!, /^CHRONIK_LOG_DIRS \(\/a\) and CHRONIK_DATA_DIR \(\/b\) differ/);
  });

  it('advertised.addr does not contradict the advertised address of another listener', () => {
    const warningsWith = (advertised: string) =>
      options('', {
        CHRONIK_LISTENERS: 'PLAINTEXT://:9092,EXTERNAL://:9094',
        CHRONIK_LISTENER_SECURITY_PROTOCOL_MAP: 'EXTERNAL:PLAINTEXT',
        CHRONIK_ADVERTISED_ADDR: 'inside',
        CHRONIK_ADVERTISED_LISTENERS: advertised,
      }).warnings.filter((warning) => warning.includes('differ'));
    assert.deepEqual(warningsWith('EXTERNAL://outside:9094'), []);
    assert.equal(warningsWith('EXTERNAL://outside:9094,PLAINTEXT://other:9092').length, 1);
  });

  it('an invalid value that is not used does not prevent the start', () => {
    const { advertised, warnings } = options('', {
      CHRONIK_ADVERTISED_ADDR: 'kafka',
      CHRONIK_ADVERTISED_LISTENERS: 'SSL://a:9093,PLAINTEXT://b:9092',
    });
    assert.equal(advertised.host, 'kafka');
    assert.match(warnings.join(), /CHRONIK_ADVERTISED_LISTENERS .* differ/);
  });

  it('settings that agree cause no warning', () => {
    const { warnings } = options('', {
      CHRONIK_LISTENERS: 'PLAINTEXT://127.0.0.1:9095',
      CHRONIK_KAFKA_PORT: '9095',
      CHRONIK_BIND_ADDR: '127.0.0.1',
      CHRONIK_ADVERTISED_LISTENERS: 'PLAINTEXT://kafka:9095',
      CHRONIK_ADVERTISED_ADDR: 'kafka',
    });
    assert.deepEqual(warnings, []);
  });
});
