import type { Clock, Logger, Timer, Uuid } from '../../base/index.ts';
import type { TopicSettings } from '../../config/index.ts';
import { type LogId, logKey } from '../../log/index.ts';
import type { TopicImage } from '../../metadata/index.ts';
import type { NodeId, Term } from '../../raft/index.ts';
import type { Losses, Partition } from '../../replication/index.ts';
import type { ReplicaTarget } from './local-replica.ts';
import type { ReplicaOpener } from './replica-opener.ts';

/** Delay before a replica is opened again after a failure, for example on a full disk. */
const RETRY_MS = 1_000;

export interface ReplicaToOpen extends ReplicaTarget {
  readonly partition: number;
  /** The first voters of the group, if this replica may start it. */
  readonly initialVoters: readonly NodeId[];
  /** See OpenDetails. */
  readonly leaderEpoch: Term;
  readonly mayBeOutdated: boolean;
  readonly founders: readonly NodeId[];
  readonly losses: Losses | undefined;
}

export interface ReplicaOpeningsOptions {
  readonly opener: ReplicaOpener;
  /** Called when the topic has replicas that should be opened again. */
  readonly retry: (topic: TopicImage) => void;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Opens replicas, and tries again every second while that fails. */
export class ReplicaOpenings {
  readonly #options: ReplicaOpeningsOptions;
  /** Replicas that could not be opened, by logKey. The error is logged only once. */
  readonly #failed = new Set<string>();
  readonly #retries = new Map<Uuid, Timer>();
  #closed = false;

  constructor(options: ReplicaOpeningsOptions) {
    this.#options = options;
  }

  /** Opens replicas of a topic and returns those that could be opened. */
  async open<Replica extends ReplicaToOpen>(
    topic: TopicImage,
    replicas: readonly Replica[],
    settings: TopicSettings,
  ): Promise<readonly (readonly [Partition, Replica])[]> {
    const opened = await Promise.all(replicas.map((replica) => this.#openOne(topic, replica, settings)));
    if (opened.includes(undefined)) this.#retryLater(topic);
    return opened.filter((each) => each !== undefined);
  }

  /** Forgets the failures of a deleted topic. */
  forget({ name, id, partitions }: TopicImage): void {
    if (this.#failed.size === 0) return;
    for (const { partition } of partitions) this.#failed.delete(logKey({ topic: name, topicId: id, partition }));
  }

  close(): void {
    this.#closed = true;
    for (const timer of this.#retries.values()) timer.cancel();
  }

  async #openOne<Replica extends ReplicaToOpen>(
    { name: topic, id: topicId }: TopicImage,
    replica: Replica,
    settings: TopicSettings,
  ): Promise<readonly [Partition, Replica] | undefined> {
    const { opener, logger } = this.#options;
    const { partition, target, initialVoters, firstHead, leaderEpoch, mayBeOutdated, founders, losses } = replica;
    const id: LogId = { topic, topicId, partition };
    try {
      const opened = await opener.open(id, settings, target.voters, initialVoters, {
        ...target,
        firstHead,
        leaderEpoch,
        mayBeOutdated,
        founders,
        losses,
      });
      if (this.#failed.size > 0) this.#failed.delete(logKey(id));
      return [opened, replica];
    } catch (error) {
      const key = logKey(id);
      if (!this.#failed.has(key))
        logger.error({ topic, partition, err: error }, `cannot open ${topic}-${partition}; trying again every second`);
      this.#failed.add(key);
      return undefined;
    }
  }

  #retryLater(topic: TopicImage): void {
    if (this.#closed || this.#retries.has(topic.id)) return;
    const timer = this.#options.clock.setTimer(RETRY_MS, () => {
      this.#retries.delete(topic.id);
      this.#options.retry(topic);
    });
    this.#retries.set(topic.id, timer);
  }
}
