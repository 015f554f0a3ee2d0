import { type LiveConfig, ResourceType } from '../../config/index.ts';
import type { MetadataView } from '../../metadata/index.ts';
import type { StreamsSettings } from './core/index.ts';

/** The current settings of streams groups: those of the broker, most of which a group can override. */
export class LiveStreamsSettings implements StreamsSettings {
  readonly #config: LiveConfig;
  readonly #metadata: MetadataView;

  constructor(config: LiveConfig, metadata: MetadataView) {
    this.#config = config;
    this.#metadata = metadata;
  }

  /** Whether clients may use the protocol of KIP-1071. */
  get isOffered(): boolean {
    return this.#config.list('group.coordinator.rebalance.protocols').includes('streams');
  }
  get sizeMax(): number {
    return this.#config.number('group.streams.max.size');
  }

  sessionTimeoutMs(groupId: string): number {
    return this.#number(groupId, 'streams.session.timeout.ms');
  }

  heartbeatIntervalMs(groupId: string): number {
    return this.#number(groupId, 'streams.heartbeat.interval.ms');
  }

  initialRebalanceDelayMs(groupId: string): number {
    return this.#number(groupId, 'streams.initial.rebalance.delay.ms');
  }

  standbyReplicas(groupId: string): number {
    return this.#number(groupId, 'streams.num.standby.replicas');
  }

  taskOffsetIntervalMs(groupId: string): number {
    return this.#number(groupId, 'streams.task.offset.interval.ms');
  }

  acceptableRecoveryLag(groupId: string): number {
    return this.#number(groupId, 'streams.acceptable.recovery.lag');
  }

  rackTags(groupId: string): readonly string[] {
    const tags = this.#config.groupText(this.#overrides(groupId), 'streams.rack.aware.assignment.tags');
    return tags.split(',').flatMap((tag) => tag.trim() || []);
  }

  #number(groupId: string, name: string): number {
    return this.#config.groupNumber(this.#overrides(groupId), name);
  }

  #overrides(groupId: string): ReadonlyMap<string, string> {
    return this.#metadata.dynamicConfigs(ResourceType.Group, groupId);
  }
}
