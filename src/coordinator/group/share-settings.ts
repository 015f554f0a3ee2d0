import { isTrue, type LiveConfig, type OffsetReset, parseOffsetReset, ResourceType } from '../../config/index.ts';
import type { MetadataView } from '../../metadata/index.ts';

/** The settings of a share group for the delivery of records. */
export interface ShareGroupSettings {
  /** The group's starting position in a partition whose stored start offset is -1. */
  readonly offsetReset: OffsetReset;
  readonly isReadCommitted: boolean;
  /** Number of times that a record is delivered. */
  readonly deliveriesMax: number;
  readonly lockDurationMs: number;
  /** Delay after the first failed delivery, and the limit of its doubling. 0: no delays. */
  readonly backoffMs: number;
  readonly backoffMsMax: number;
  /** Limit for the records of a partition that are delivered and not finished. */
  readonly locksMax: number;
  readonly allowsRenewal: boolean;
  /** The topic for dead letters; '' if there is none. */
  readonly deadLetterTopic: string;
  /** Required prefix of the dead-letter topic's name. */
  readonly deadLetterPrefix: string;
  /** Whether that topic is created when it does not exist. */
  readonly createsDeadLetterTopic: boolean;
  /** Whether dead letters contain the original key and value. */
  readonly copiesDeadLetters: boolean;
}

/** The effective settings of a share group: its own, or else those of the broker, within the broker's bounds. */
export function shareGroupSettings(
  config: LiveConfig,
  metadata: Pick<MetadataView, 'dynamicConfigs'>,
  groupId: string,
): ShareGroupSettings {
  const own = metadata.dynamicConfigs(ResourceType.Group, groupId);
  const isOn = (name: string): boolean => isTrue(config.groupText(own, name));
  return {
    offsetReset: parseOffsetReset(config.groupText(own, 'share.auto.offset.reset')) ?? 'latest',
    isReadCommitted: config.groupText(own, 'share.isolation.level') === 'read_committed',
    deliveriesMax: config.groupNumber(own, 'share.delivery.count.limit'),
    lockDurationMs: config.groupNumber(own, 'share.record.lock.duration.ms'),
    backoffMs: Number(config.groupText(own, 'share.retry.backoff.ms')),
    backoffMsMax: Number(config.groupText(own, 'share.retry.backoff.max.ms')),
    locksMax: config.groupNumber(own, 'share.partition.max.record.locks'),
    allowsRenewal: isOn('share.renew.acknowledge.enable'),
    deadLetterTopic: config.groupText(own, 'errors.deadletterqueue.topic.name'),
    deadLetterPrefix: config.string('errors.deadletterqueue.topic.name.prefix'),
    createsDeadLetterTopic: config.boolean('errors.deadletterqueue.auto.create.topics.enable'),
    copiesDeadLetters: isOn('errors.deadletterqueue.copy.record.enable'),
  };
}
