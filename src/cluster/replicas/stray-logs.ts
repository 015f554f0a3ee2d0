import type { Clock, Logger, Timer } from '../../base/index.ts';
import { type LogId, logKey } from '../../log/index.ts';
import type { Metadata } from '../../metadata/index.ts';
import type { ReplicaOpener } from './replica-opener.ts';

/** Delay before the controller is asked again whether logs may be deleted. */
const CONFIRM_AGAIN_MS = 1_000;

export interface StrayLogsOptions {
  readonly metadata: Metadata;
  readonly replicas: ReplicaOpener;
  /**
   * Resolves when this node has applied everything that was committed at the time of the call; rejects if that cannot
   * be found out now. Undefined on a node that leads the metadata alone, which always has all of it.
   */
  readonly confirm: (() => Promise<void>) | undefined;
  /** Whether the local metadata assigns the log to this node. */
  readonly isAssigned: (id: LogId) => boolean;
  /** Reopens a log that turned out to be assigned to this node. */
  readonly reopen: (id: LogId) => Promise<void>;
  /** Runs a deletion after the openings and deletions of the topic that were started before. */
  readonly inOrder: (topic: string, work: () => Promise<void>) => Promise<void>;
  readonly clock: Clock;
  readonly logger: Logger;
}

/**
 * Logs on this node without an assignment in the local metadata. They are not in use, and are deleted once it is
 * certain that the metadata is current: the partition may have been assigned to this node again.
 */
export class StrayLogs {
  readonly #options: StrayLogsOptions;
  readonly #logs = new Map<string, LogId>();
  /** Deletions that the disk has refused. They are repeated without a confirmation, which is a write too. */
  readonly #refused: LogId[] = [];
  #refusedTimer: Timer | undefined;
  #isStarted = false;
  #deleting: Promise<void> | undefined;
  #retry: Timer | undefined;
  #closed = false;

  constructor(options: StrayLogsOptions) {
    this.#options = options;
  }

  add(id: LogId): void {
    // A copy, so that a confirmation applies only to the entries that were there before it.
    this.#logs.set(logKey(id), { ...id });
  }

  /** Keeps a log that is used again. */
  remove(id: LogId): void {
    this.#logs.delete(logKey(id));
  }

  /** Deletes the logs that can never be needed again, without asking the controller. */
  async deleteAll(isObsolete: (id: LogId) => boolean): Promise<void> {
    const obsolete = [...this.#logs.values()].filter(isObsolete);
    for (const id of obsolete) this.remove(id);
    await Promise.all(obsolete.map((id) => this.#deleteOrRetry(id)));
  }

  /** Allows deletions from now on, since this node has current metadata. */
  start(): void {
    this.#isStarted = true;
  }

  /** Deletes all logs that are still not assigned to this node once the controller has confirmed it. */
  sweep(): Promise<void> {
    if (this.#logs.size === 0 || !this.#isStarted) return Promise.resolve();
    this.#deleting ??= this.#deleteConfirmed().finally(() => {
      this.#deleting = undefined;
      if (this.#logs.size === 0 || this.#closed) return;
      this.#retry?.cancel();
      this.#retry = this.#options.clock.setTimer(CONFIRM_AGAIN_MS, () => void this.sweep());
    });
    return this.#deleting;
  }

  close(): void {
    this.#closed = true;
    this.#refusedTimer?.cancel();
    this.#retry?.cancel();
  }

  /** A deletion is a write, which a full disk can refuse. */
  async #deleteOrRetry(id: LogId): Promise<void> {
    try {
      await this.#options.replicas.delete(id);
    } catch (error) {
      const { topic, partition } = id;
      this.#options.logger.warn({ topic, partition, err: error }, `cannot delete ${topic}-${partition}; trying again`);
      if (this.#closed) return;
      this.add(id);
      this.#refused.push(this.#logs.get(logKey(id))!);
      this.#refusedTimer ??= this.#options.clock.setTimer(CONFIRM_AGAIN_MS, () => this.#repeatRefused());
    }
  }

  #repeatRefused(): void {
    this.#refusedTimer = undefined;
    for (const id of this.#refused.splice(0)) {
      void this.#options.inOrder(id.topic, async () => {
        // A log that was opened and retired meanwhile has another entry, and needs a confirmation again.
        if (this.#closed || this.#logs.get(logKey(id)) !== id || this.#options.isAssigned(id)) return;
        this.remove(id);
        await this.#deleteOrRetry(id);
      });
    }
  }

  async #deleteConfirmed(): Promise<void> {
    const { confirm, isAssigned, reopen, inOrder, logger } = this.#options;
    // Logs that are added while this waits for the confirmation need a later one.
    const logs = [...this.#logs.values()];
    try {
      await confirm?.();
    } catch (error) {
      logger.debug({ err: error }, 'cannot find out now whether logs may be deleted; asking again');
      return;
    }
    for (const id of logs) {
      if (this.#closed || this.#logs.get(logKey(id)) !== id) continue;
      this.remove(id);
      if (isAssigned(id)) await reopen(id);
      else await inOrder(id.topic, () => this.#delete(id));
    }
  }

  async #delete(id: LogId): Promise<void> {
    const { metadata, isAssigned, logger } = this.#options;
    // The partition may have been assigned to this node again, and opened, while this was queued.
    if (isAssigned(id)) return;
    const { topic, topicId, partition } = id;
    const reason = metadata.state.topicById(topicId) === undefined ? 'its topic was deleted' : 'the replica moved away';
    logger.info(
      { event: 'stray log deleted', topic, topicId, partition },
      `deleting the log of ${topic}-${partition}: ${reason}`,
    );
    await this.#deleteOrRetry(id);
  }
}
