import { type LiveConfig, ResourceType, type TopicSettings } from '../config/index.ts';
import type { LogId, Offset, SettingsOf } from '../log/index.ts';
import { ApiError, isMajority, type Metadata, type MetadataChange } from '../metadata/index.ts';
import type { NodeId } from '../raft/index.ts';
import type { Partition } from '../replication/index.ts';
import { RpcError } from '../transport/index.ts';
import type { NodeCalls } from './node-calls.ts';
import type { NodeState } from './node-state.ts';

const METHOD = 'cluster.settings-end';
const TIMEOUT_MS = 1_000;

export interface CurrentSettingsOptions {
  readonly node: NodeState;
  readonly metadata: Metadata;
  /** `__meta`-0. */
  readonly partition: Partition;
  readonly config: LiveConfig;
  readonly calls: NodeCalls;
}

/**
 * Provides the settings for retention and compaction, but only while this node knows every committed change of them. It
 * may have been down or cut off when a retention was raised.
 *
 * Any majority of the voters of `__meta` includes one that has such a change in its log. Asking them needs neither a
 * controller nor a write, so retention can still free a full disk.
 */
export class CurrentSettings {
  readonly #options: CurrentSettingsOptions;
  readonly #listeners: readonly (() => void)[];
  /** No event that was applied here changes a setting at or after this offset. */
  #changedEnd: Offset;
  /** By the topic's own settings, since all partitions of a topic ask in each round. */
  #resolved = new WeakMap<ReadonlyMap<string, string>, TopicSettings>();

  constructor(options: CurrentSettingsOptions) {
    const { metadata, config, calls } = options;
    this.#options = options;
    this.#changedEnd = metadata.appliedEnd;
    calls.serve(METHOD, () => this.#settingsEnd());
    this.#listeners = [
      metadata.onChange((change) => {
        if (changesSettings(change)) this.#changedEnd = metadata.appliedEnd + 1;
      }),
      config.onChange(() => {
        this.#resolved = new WeakMap();
      }),
    ];
  }

  /** See LogManager.setCurrentSettings. */
  async confirm(): Promise<SettingsOf | undefined> {
    const { metadata, partition } = this.#options;
    const { voters, votersOutgoing } = partition.status.membership;
    const ends = new Map<NodeId, Offset>();
    await Promise.allSettled(
      [...new Set([...voters, ...votersOutgoing])].map(async (id) => ends.set(id, await this.#ask(id))),
    );
    const hasAnswered = (half: readonly NodeId[]): boolean =>
      isMajority(
        half.filter((id) => ends.has(id)),
        half,
      );
    if (!hasAnswered(voters) || (votersOutgoing.length > 0 && !hasAnswered(votersOutgoing))) return undefined;
    try {
      await metadata.waitUntilApplied(Math.max(...ends.values()), TIMEOUT_MS);
    } catch (error) {
      if (error instanceof ApiError) return undefined;
      throw error;
    }
    return (id) => this.#settingsOf(id);
  }

  close(): void {
    for (const stop of this.#listeners) stop();
  }

  /** The offset after the last event in this node's log that may change a setting. */
  #settingsEnd(): Offset {
    const { appliedEnd } = this.#options.metadata;
    const { logEndOffset } = this.#options.partition.status;
    return appliedEnd < logEndOffset ? logEndOffset : Math.min(this.#changedEnd, appliedEnd);
  }

  async #ask(voter: NodeId): Promise<Offset> {
    const { calls, node } = this.#options;
    try {
      return await calls.call<null, Offset>(voter, METHOD, null, TIMEOUT_MS);
    } catch (error) {
      if (!(error instanceof RpcError) || error.code !== 'refused') throw error;
      // Release 0.4 and earlier tell only how much they have applied.
      const { nodeId, directoryId } = node.record;
      const request = { nodeId, directoryId };
      return (await calls.call<unknown, { end: Offset }>(voter, 'cluster.membership', request, TIMEOUT_MS)).end;
    }
  }

  #settingsOf({ topicId }: LogId): TopicSettings | undefined {
    const { metadata, config } = this.#options;
    const configs = metadata.state.topicById(topicId)?.configs;
    if (configs === undefined) return undefined;
    const settings = this.#resolved.get(configs) ?? config.topicSettings(configs);
    this.#resolved.set(configs, settings);
    return settings;
  }
}

function changesSettings(change: MetadataChange): boolean {
  if (change.kind !== 'configs-changed') return change.kind === 'replaced';
  return change.resourceType === ResourceType.Topic || change.resourceType === ResourceType.Broker;
}
