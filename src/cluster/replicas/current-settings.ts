import type { Clock, Logger } from '../../base/index.ts';
import type { LiveConfig, TopicSettings } from '../../config/index.ts';
import type { LogId, Offset, SettingsOf, TimestampMs } from '../../log/index.ts';
import { ApiError, type Metadata, tableNextOffset } from '../../metadata/index.ts';
import type { NodeId } from '../../raft/index.ts';
import type { Partition } from '../../replication/index.ts';
import type { NodeCalls } from '../node-calls.ts';
import type { MajorityClock } from './majority-clock.ts';

const METHOD = 'cluster.settings-end';
const TIMEOUT_MS = 1_000;
/** A pause of retention and compaction is logged when it has lasted this long, and then at this interval. */
const WARN_EVERY_MS = 60_000;

/** Reading the time asks the voters again if their answers are older than this. */
const TIME_AGE_MS_MAX = 1_000;
/** After these retries at a start, the rounds of retention and compaction ask for the time. */
const FIRST_RETRY_MS = 125;
const LAST_RETRY_MS = 8_000;

/** Offsets in the metadata log of a voter, and its time. */
interface Ends {
  /** After the last change of settings that it has applied. */
  readonly applied: Offset;
  /** The same, or after the events that it has not applied, which may be changes too. */
  readonly possible: Offset;
  readonly wallMs: TimestampMs;
}

export interface CurrentSettingsOptions {
  readonly metadata: Metadata;
  /** `__meta`-0. */
  readonly partition: Partition;
  readonly config: LiveConfig;
  readonly calls: NodeCalls;
  readonly clock: Clock;
  readonly time: MajorityClock;
  readonly logger: Logger;
}

/**
 * Provides the settings for retention and compaction, but only while this node knows every committed change of them. It
 * may have been down or cut off when a retention was raised.
 *
 * Any majority of the voters of `__meta` includes one that has such a change in its log. Asking them needs neither a
 * controller nor a write, so retention can still free a full disk. Their answers also set the {@link MajorityClock}.
 */
export class CurrentSettings {
  readonly #options: CurrentSettingsOptions;
  readonly #time: MajorityClock;
  #askedMs = Number.NEGATIVE_INFINITY;
  readonly #stopListening: () => void;
  #isClosed = false;
  /** By the topic's own settings, since all partitions of a topic ask in each round. */
  #resolved = new WeakMap<ReadonlyMap<string, string>, TopicSettings>();
  /** Undefined while the settings are confirmed. */
  #warnAtMs: number | undefined;

  constructor(options: CurrentSettingsOptions) {
    this.#options = options;
    this.#time = options.time;
    options.calls.serve(METHOD, () => this.#ownEnds());
    this.#stopListening = options.config.onChange(() => {
      this.#resolved = new WeakMap();
    });
  }

  /** See LogManager.setCurrentSettings. */
  async confirm(): Promise<SettingsOf | undefined> {
    const { clock, logger } = this.#options;
    const obstacle = await this.#findObstacle();
    if (obstacle === undefined) {
      this.#warnAtMs = undefined;
      return (id) => this.#settingsOf(id);
    }
    const nowMs = clock.monotonicMs();
    this.#warnAtMs ??= nowMs + WARN_EVERY_MS;
    if (nowMs >= this.#warnAtMs) {
      this.#warnAtMs = nowMs + WARN_EVERY_MS;
      logger.warn({}, `retention and compaction are paused on this node: ${obstacle}`);
    }
    return undefined;
  }

  /** Asks the voters for their time, and again for a while if some are still starting, unless `retryMs` is infinite. */
  async compareClocks(retryMs = FIRST_RETRY_MS): Promise<void> {
    const { partition, clock } = this.#options;
    const { voters } = partition.status.membership;
    const { size } = await this.#askAll(voters);
    if (size === voters.length || retryMs > LAST_RETRY_MS) return;
    clock.setTimer(retryMs, () => {
      if (!this.#isClosed) void this.compareClocks(2 * retryMs);
    });
  }

  close(): void {
    this.#isClosed = true;
    this.#stopListening();
  }

  /** The time by which data may expire now. */
  confirmedMs(): TimestampMs {
    const { partition, clock } = this.#options;
    const { voters } = partition.status.membership;
    if (clock.monotonicMs() - this.#askedMs > TIME_AGE_MS_MAX) void this.#askAll(voters);
    return this.#time.nowMs(voters);
  }

  async #askAll(voters: readonly NodeId[]): Promise<ReadonlyMap<NodeId, Ends>> {
    this.#askedMs = this.#options.clock.monotonicMs();
    const ends = new Map<NodeId, Ends>();
    const ask = async (id: NodeId): Promise<void> => {
      const answer = await this.#options.calls.call<null, Ends>(id, METHOD, null, TIMEOUT_MS);
      ends.set(id, answer);
      this.#time.note(id, answer.wallMs);
    };
    await Promise.all(voters.map((id) => ask(id).catch(() => this.#time.forget(id))));
    this.#time.adjustStamps(voters);
    return ends;
  }

  async #findObstacle(): Promise<string | undefined> {
    const { metadata, partition } = this.#options;
    const { voters, votersOutgoing } = partition.status.membership;
    const ends = await this.#askAll([...new Set([...voters, ...votersOutgoing])]);
    const end = Math.max(
      // This node may not know the current voters.
      ...[...ends.values()].map(({ applied }) => applied),
      endOfMajority(voters, ends),
      votersOutgoing.length > 0 ? endOfMajority(votersOutgoing, ends) : 0,
    );
    if (end === Number.POSITIVE_INFINITY)
      return 'no majority of the nodes confirms its settings. Start or reconnect them';
    try {
      await metadata.waitUntilApplied(end, TIMEOUT_MS);
      return undefined;
    } catch (error) {
      if (error instanceof ApiError) return 'it lacks the latest settings. If its disk is full, free some space';
      throw error;
    }
  }

  #ownEnds(): Ends {
    const { appliedEnd, settingsEnd } = this.#options.metadata;
    const { logEndOffset } = this.#options.partition.status;
    const possible = appliedEnd < logEndOffset ? logEndOffset : settingsEnd;
    return { applied: settingsEnd, possible, wallMs: this.#options.clock.wallMs() };
  }

  #settingsOf({ topicId, partition }: LogId): ReturnType<SettingsOf> {
    const { metadata, config } = this.#options;
    const configs = metadata.state.topicById(topicId)?.configs;
    if (configs === undefined) return undefined;
    const settings = this.#resolved.get(configs) ?? config.topicSettings(configs);
    this.#resolved.set(configs, settings);
    if (settings.iceberg === undefined) return settings;
    return { ...settings, neededFrom: tableNextOffset(metadata, topicId, partition) };
  }
}

/**
 * The smallest offset that covers the answers of a majority; infinite without a majority. Not the largest answer, since a
 * deposed controller may have events that are never committed.
 */
function endOfMajority(voters: readonly NodeId[], ends: ReadonlyMap<NodeId, Ends>): Offset {
  const answers = voters.flatMap((id) => ends.get(id)?.possible ?? []).sort((a, b) => a - b);
  return answers[Math.floor(voters.length / 2)] ?? Number.POSITIVE_INFINITY;
}
