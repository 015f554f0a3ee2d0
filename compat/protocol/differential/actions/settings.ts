import { ResourceType } from '../../../../src/config/index.ts';
import { alterConfigsApi } from '../../../../src/protocol/generated/alter-configs.ts';
import { describeConfigsApi } from '../../../../src/protocol/generated/describe-configs.ts';
import { incrementalAlterConfigsApi } from '../../../../src/protocol/generated/incremental-alter-configs.ts';
import type { Action, Client } from '../client.ts';
import { metadataApplied } from '../propagation.ts';

type Values = Readonly<Record<string, readonly string[]>>;

/** The settings that decide what becomes of a batch. Sizes are far from those of batches, which vary with the compressor. */
export const RECORD_SETTINGS: Values = {
  'compression.type': ['producer', 'uncompressed', 'gzip', 'snappy', 'lz4', 'zstd'],
  'cleanup.policy': ['delete', 'compact', 'compact,delete', 'delete, compact', ''],
  'message.timestamp.type': ['CreateTime', 'LogAppendTime'],
  'message.timestamp.before.max.ms': ['3600000', '9223372036854775807'],
  'message.timestamp.after.max.ms': ['0', '86400000'],
  'max.message.bytes': ['2000', '100000'],
  'max.decompressed.message.bytes': ['30', '2000', '100000'],
};

/** No value lets retention or compaction remove a record while a sequence runs. */
export const TOPIC_SETTINGS: Values = {
  ...RECORD_SETTINGS,
  'retention.ms': ['-1', '86400000 ', '+0172800000'],
  'retention.bytes': ['-1', '1000000000'],
  'segment.bytes': ['1048576', '1048575', '2147483648'],
  'min.compaction.lag.ms': ['0', '172800000'],
  'max.compaction.lag.ms': ['86400000', '0'],
  'min.cleanable.dirty.ratio': ['0.25', '1', '.50', '0.0001', '1.5'],
  'compression.gzip.level': ['-1', '0', '9'],
  'unclean.leader.election.enable': ['TRUE', 'false'],
  'leader.replication.throttled.replicas': ['*', '0:1, 1:1', '0'],
  'no.such.setting': ['1'],
};

const GROUP_SETTINGS: Values = {
  'consumer.session.timeout.ms': ['50000', ' 60000', '1000'],
  'consumer.heartbeat.interval.ms': ['6000', '20000'],
  'consumer.assignor.offload.enable': ['false'],
  'share.renew.acknowledge.enable': ['FALSE'],
  'share.auto.offset.reset': ['earliest', 'by_duration:PT1H', 'none'],
  'share.isolation.level': ['read_committed', 'READ_COMMITTED'],
  'share.delivery.count.limit': ['2', '11'],
  'streams.num.standby.replicas': ['1', '3'],
  'streams.heartbeat.interval.ms': ['6000', '1'],
  'no.such.setting': ['1'],
};

const Operation = { Set: 0, Delete: 1, Append: 2, Subtract: 3 } as const;

export function drawSettings(
  client: Client,
  values: Values,
  min: number,
  max: number,
): { name: string; value: string }[] {
  return client.some(Object.keys(values), min, max).map((name) => ({ name, value: client.random.pick(values[name]!) }));
}

function drawResource(client: Client): [resource: { resourceType: number; resourceName: string }, Values] {
  return client.chance(70)
    ? [{ resourceType: ResourceType.Topic, resourceName: client.topic() }, TOPIC_SETTINGS]
    : [{ resourceType: ResourceType.Group, resourceName: client.name('configured') }, GROUP_SETTINGS];
}

export const changeRecordSettings: Action = async (client) => {
  const configs = drawSettings(client, RECORD_SETTINGS, 1, 2).map((each) => ({
    ...each,
    configOperation: Operation.Set,
  }));
  const resources = [{ resourceType: ResourceType.Topic, resourceName: client.topic(), configs }];
  await client.ask(incrementalAlterConfigsApi, 1, { resources, validateOnly: false });
  await metadataApplied(client);
};

export const alterSettings: Action = async (client) => {
  const [resource, values] = drawResource(client);
  const configs = drawSettings(client, values, 1, 2).map(({ name, value }) => ({
    name,
    value: client.mostly(value, 'nonsense', null),
    configOperation: client.chance(name === 'cleanup.policy' ? 25 : 75)
      ? Operation.Set
      : client.random.pick(Object.values(Operation)),
  }));
  if (configs.some(({ value }) => value === null)) client.remark('malformed');
  const request = { resources: [{ ...resource, configs }], validateOnly: client.chance(10) };
  if (client.chance(25)) await client.ask(alterConfigsApi, client.version(alterConfigsApi), request);
  else await client.ask(incrementalAlterConfigsApi, client.version(incrementalAlterConfigsApi), request);
  await metadataApplied(client);
};

export const describeSettings: Action = (client) => {
  const [resource, values] = drawResource(client);
  const resources = [{ ...resource, configurationKeys: Object.keys(values) }];
  return client.ask(describeConfigsApi, client.version(describeConfigsApi), {
    resources,
    includeSynonyms: client.chance(50),
  });
};
