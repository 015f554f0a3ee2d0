import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import {
  ConfigSource,
  describeBroker,
  describeClusterDefaults,
  describeGroup,
  describeTopic,
  invalidBrokerConfigs,
  invalidGroupConfigs,
  invalidTopicConfig,
  invalidTopicConfigs,
  ServerConfig,
} from '../../src/config/index.ts';
import { groupSchema } from '../../src/config/schema/index.ts';

const map = (entries: Record<string, string>): ReadonlyMap<string, string> => new Map(Object.entries(entries));

describe('live settings', () => {
  it('settings have their documented defaults', () => {
    const config = new ServerConfig();
    assert.equal(config.number('message.max.bytes'), 1_048_588);
    assert.equal(config.boolean('auto.create.topics.enable'), true);
    assert.deepEqual(config.list('group.consumer.assignors'), ['uniform', 'range']);
    assert.equal(config.number('group.initial.rebalance.delay.ms'), 0);
    assert.equal(config.string('broker.rack'), '');
  });

  it('blanks around a dynamic value, which validation accepts, do not change its meaning', () => {
    const config = new ServerConfig();
    config.setDynamic(map({ 'auto.create.topics.enable': ' True ', 'compression.type': 'lz4 ' }), map({}));
    assert.equal(config.boolean('auto.create.topics.enable'), true);
    assert.equal(config.string('compression.type'), 'lz4');
    assert.equal(config.topicSettings(map({ 'remote.storage.enable': 'true ' })).remoteEnabled, true);
    const name = 'share.isolation.level';
    assert.equal(config.groupText(map({ [name]: 'read_committed ' }), name), 'read_committed');
  });

  it('a value is described as Kafka prints it, however it was spelled', () => {
    for (const [name, spelled, printed] of [
      ['cleanup.policy', 'delete, compact', 'delete,compact'],
      ['preallocate', 'TRUE', 'true'],
      ['retention.ms', '+9223372036854775807 ', '9223372036854775807'],
    ] as const) {
      const [row] = describeTopic(new ServerConfig(), map({ [name]: spelled }), [name]);
      assert.deepEqual([row?.value, row?.synonyms[0]?.value], [printed, printed]);
    }
  });

  it('reading an unknown setting fails an assertion', () => {
    assert.throws(() => new ServerConfig().number('no.such.name'), /AssertionError/);
    assert.throws(() => new ServerConfig().string('no.such.name'), /AssertionError/);
  });

  it('a setting with several units is converted to each of them', () => {
    const retention = (settings: Record<string, string>): number =>
      new ServerConfig(map(settings)).number('log.retention.ms');
    assert.equal(retention({}), 604_800_000);
    assert.equal(retention({ 'log.retention.hours': '1' }), 3_600_000);
    assert.equal(retention({ 'log.retention.hours': '1', 'log.retention.minutes': '2' }), 120_000);
    assert.equal(retention({ 'log.retention.minutes': '2', 'log.retention.ms': '3' }), 3);
    assert.equal(retention({ 'log.retention.hours': '-1' }), -1);
    assert.equal(new ServerConfig(map({ 'log.retention.minutes': '90' })).number('log.retention.hours'), 1.5);
  });

  it('dynamic values of a broker override those of the cluster, and these override static ones', () => {
    const config = new ServerConfig(map({ 'log.segment.bytes': '2000000' }));
    let changes = 0;
    const stop = config.onChange(() => changes++);
    assert.equal(config.number('log.segment.bytes'), 2_000_000);
    config.setDynamic(map({ 'log.segment.bytes': '3000000' }), map({}));
    assert.equal(config.number('log.segment.bytes'), 3_000_000);
    assert.equal(config.topicSettings(new Map()).segmentBytesMax, 3_000_000);
    config.setDynamic(map({ 'log.segment.bytes': '3000000' }), map({ 'log.segment.bytes': '4000000' }));
    assert.equal(config.topicSettings(new Map()).segmentBytesMax, 4_000_000);
    stop();
    config.setDynamic(map({}), map({}));
    assert.equal(config.number('log.segment.bytes'), 2_000_000);
    assert.equal(changes, 2);
  });

  it('settings of a topic override those of the server', () => {
    const config = new ServerConfig(map({ 'log.retention.hours': '2', 'log.cleanup.policy': 'compact' }));
    const settings = config.topicSettings(
      map({ 'max.message.bytes': '5000', 'message.timestamp.type': 'LogAppendTime' }),
    );
    assert.equal(settings.retentionMs, 7_200_000);
    assert.deepEqual([settings.cleanupCompact, settings.cleanupDelete], [true, false]);
    assert.equal(settings.maxMessageBytes, 5000);
    assert.equal(settings.timestampType, 'LogAppendTime');
    assert.ok(settings.timestampBeforeMsMax > 2 ** 62, 'the largest long stays without a limit');
  });

  it('blanks around a value are ignored', () => {
    const overrides = map({ 'compression.type': ' zstd', 'message.timestamp.type': 'LogAppendTime ' });
    const config = new ServerConfig();
    assert.equal(invalidTopicConfigs(overrides, config), undefined);
    const { compressionType, timestampType } = config.topicSettings(overrides);
    assert.deepEqual([compressionType, timestampType], ['zstd', 'LogAppendTime']);
  });

  it('settings of a group are kept within the limits of the server', () => {
    const config = new ServerConfig();
    assert.equal(config.groupNumber(new Map(), 'consumer.session.timeout.ms'), 45_000);
    assert.equal(
      config.groupNumber(map({ 'consumer.session.timeout.ms': '50000' }), 'consumer.session.timeout.ms'),
      50_000,
    );
    assert.equal(
      config.groupNumber(map({ 'consumer.session.timeout.ms': '90000' }), 'consumer.session.timeout.ms'),
      60_000,
    );
  });
});

describe('invalid dynamic values', () => {
  it('an invalid topic setting is rejected with what is allowed', () => {
    const cases: readonly [string, string, RegExp | undefined][] = [
      ['retention.ms', '-1', undefined],
      ['retention.ms', '-2', /whole number of at least -1/],
      ['retention.ms', '9223372036854775807', undefined],
      ['retention.ms', '9223372036854775808', /\(long\)/],
      ['segment.bytes', '2147483648', /\(int\)/],
      ['segment.bytes', '1000', /at least 1048576/],
      ['retention.ms', '1.5', /whole number/],
      ['min.cleanable.dirty.ratio', '1.5', /a number from 0 to 1/],
      ['min.cleanable.dirty.ratio', 'NaN', /a number/],
      ['cleanup.policy', 'compact,delete', undefined],
      ['cleanup.policy', '', undefined],
      ['cleanup.policy', 'shred', /a list of compact, delete/],
      ['compression.gzip.level', '0', /-1 or a whole number from 1 to 9/],
      ['preallocate', 'TRUE', undefined],
      ['preallocate', 'yes', /true or false/],
      ['leader.replication.throttled.replicas', '0:1,1:2', undefined],
      ['leader.replication.throttled.replicas', 'all', /partition:broker/],
      ['retension.ms', '5', /Unknown topic config name: retension\.ms\. Did you mean retention\.ms\?/],
    ];
    for (const [name, value, expected] of cases) {
      const problem = invalidTopicConfig(name, value);
      if (expected === undefined) assert.equal(problem, undefined, `${name}=${value}`);
      else assert.match(problem ?? 'allowed', expected, `${name}=${value}`);
    }
  });

  it('an object store for a topic needs one for the server, and limits that fit', () => {
    const problem = (topic: Record<string, string>, server: Record<string, string>) =>
      invalidTopicConfigs(new Map(Object.entries(topic)), new ServerConfig(new Map(Object.entries(server))));
    const withStore = { 'remote.log.storage.system.enable': 'true' };
    assert.match(problem({ 'remote.storage.enable': 'true' }, {}) ?? '', /needs an object store/);
    assert.equal(problem({ 'remote.storage.enable': 'true' }, withStore), undefined);
    const longer = { 'remote.storage.enable': 'true', 'retention.ms': '1000', 'local.retention.ms': '2000' };
    assert.match(
      problem(longer, withStore) ?? '',
      /local\.retention\.ms \(2000\) must not exceed retention\.ms \(1000\)/,
    );
  });

  it('settings that contradict each other are rejected', () => {
    const config = new ServerConfig();
    const lags = map({ 'min.compaction.lag.ms': '10', 'max.compaction.lag.ms': '5' });
    assert.match(invalidTopicConfigs(lags, config)!, /must not exceed max\.compaction\.lag\.ms/);
    assert.match(
      invalidGroupConfigs(map({ 'consumer.session.timeout.ms': '70000' }), config)!,
      /max\.session\.timeout\.ms is 60000/,
    );
    assert.equal(invalidGroupConfigs(map({ 'consumer.session.timeout.ms': '50000' }), config), undefined);
  });

  it('broker settings that cannot be changed, or only for a single broker, are rejected', () => {
    assert.match(
      invalidBrokerConfigs(map({ 'num.partitions': '3' }), true)!,
      /Cannot change num\.partitions while the server runs/,
    );
    assert.match(invalidBrokerConfigs(map({ 'sasl.kerberos.service.name': 'x' }), false)!, /name the broker/);
    assert.equal(invalidBrokerConfigs(map({ 'sasl.kerberos.min.time.before.relogin': '58000' }), true), undefined);
    assert.match(invalidBrokerConfigs(map({ 'log.cleaner.backoff.ms': 'x' }), false)!, /whole number/);
    assert.match(invalidBrokerConfigs(map({ 'log.retention.ms': '0' }), false)!, /at least 1, or -1 for no limit/);
  });
});

describe('described settings', () => {
  it('a topic setting is described with its value, source and synonyms in Kafka\u2019s order', () => {
    const config = new ServerConfig(map({ 'log.retention.hours': '24', 'message.max.bytes': '7000' }));
    const rows = describeTopic(config, map({ 'max.message.bytes': '5000' }), [
      'max.message.bytes',
      'retention.ms',
      'absent',
    ]);
    assert.deepEqual(
      rows.map(({ name, value, source, type }) => [name, value, source, type]),
      [
        ['max.message.bytes', '5000', ConfigSource.Topic, 3],
        ['retention.ms', '86400000', ConfigSource.Static, 5],
      ],
    );
    assert.deepEqual(
      rows[0]!.synonyms.map((synonym) => [synonym.name, synonym.value, synonym.source]),
      [
        ['max.message.bytes', '5000', 1],
        ['message.max.bytes', '7000', 4],
        ['message.max.bytes', '1048588', 5],
      ],
    );
    assert.deepEqual(
      rows[1]!.synonyms.map((synonym) => [synonym.name, synonym.value, synonym.source]),
      [
        ['log.retention.hours', '24', 4],
        ['log.retention.hours', '168', 5],
      ],
    );
  });

  it('the limits of write.caching come from the topic, else from the server', () => {
    const limits = (topic: Record<string, string>, server = {}) =>
      new ServerConfig(map(server)).topicSettings(map({ 'write.caching': 'true', ...topic })).writeCaching;
    assert.equal(limits({})?.flushMs, 100);
    assert.equal(limits({}, { 'log.flush.scheduler.interval.ms': '30' })?.flushMs, 30);
    assert.equal(limits({ 'flush.ms': '60000' })?.flushMs, 1_000);
    assert.equal(limits({}, { 'log.flush.interval.messages': '7' })?.flushRecords, 7);
    for (const name of ['flush.ms', 'flush.bytes']) assert.equal(limits({ [name]: '0' }), undefined);
    assert.equal(limits({ 'write.caching': 'false' }), undefined);
  });

  it('all 56 topic settings are described, with documentation', () => {
    const rows = describeTopic(new ServerConfig(), new Map(), null);
    assert.equal(rows.length, 56);
    assert.ok(rows.every((row) => row.documentation.length > 10 && row.source === ConfigSource.Default));
  });

  it('every described value of a topic can be set again, also the largest', () => {
    const rows = describeTopic(new ServerConfig(), new Map(), null);
    for (const { name, value } of rows) assert.equal(invalidTopicConfig(name, value!), undefined);
    assert.equal(rows.find(({ name }) => name === 'flush.ms')?.value, '9223372036854775807');
  });

  it('descriptions of broker settings hide passwords and mark read-only settings', () => {
    const config = new ServerConfig(map({ 'ssl.key.password': 'secret', 'node.id': '3' }));
    const [password] = describeBroker(config, ['ssl.key.password']);
    assert.deepEqual([password?.value, password?.sensitive, password?.synonyms[0]?.value], [null, true, null]);
    assert.equal(describeBroker(config, ['node.id'])[0]?.readOnly, true);
    assert.equal(describeBroker(config, ['log.segment.bytes'])[0]?.readOnly, false);
    assert.ok(describeBroker(config, null).length > 340);
  });

  it('of the dynamic defaults, only those that were set are described', () => {
    const config = new ServerConfig();
    assert.deepEqual(describeClusterDefaults(config, null), []);
    config.setDynamic(map({ 'log.segment.bytes': '3000000' }), map({}));
    const [row] = describeClusterDefaults(config, null);
    assert.deepEqual(
      [row?.name, row?.value, row?.source],
      ['log.segment.bytes', '3000000', ConfigSource.DynamicDefault],
    );
  });

  it('a group without settings of its own is described with those of the server', () => {
    const rows = describeGroup(new ServerConfig(), map({ 'consumer.session.timeout.ms': '50000' }), null);
    assert.equal(rows.length, groupSchema.size);
    const row = rows.find(({ name }) => name === 'consumer.session.timeout.ms');
    assert.deepEqual([row?.value, row?.source, row?.synonyms.length], ['50000', ConfigSource.Group, 2]);
  });
});

it('open segments are uploaded hourly, unless a lag delays uploads and no interval is chosen', () => {
  const intervalOf = (topic: Record<string, string>, broker: Record<string, string> = {}): number =>
    new ServerConfig(map(broker)).topicSettings(map(topic)).remoteCopyIntervalMs;
  const lag = { 'remote.copy.lag.ms': '86400000' };
  assert.equal(intervalOf({}), 3_600_000);
  assert.equal(intervalOf(lag), -1);
  assert.equal(intervalOf({ ...lag, 'remote.copy.interval.ms': '3600000' }), 3_600_000);
  assert.equal(intervalOf(lag, { 'log.remote.copy.interval.ms': '60000' }), 60_000);
});
