import type { Clock, Logger, Timer, Uuid } from '../../base/index.ts';
import type { Metadata } from '../../metadata/index.ts';
import { ApiError } from '../../metadata/index.ts';
import type { NodeId } from '../../raft/index.ts';
import type { Partition } from '../../replication/index.ts';
import type { ControllerChannel } from '../controller/controller-channel.ts';

const RETRY_MS = 1_000;
/** Failed attempts before an error is logged: a group without a leader may elect one soon. */
const ATTEMPTS_BEFORE_LOGGED = 5;
const CALL_TIMEOUT_MS = 5_000;
const NO_LEADER = 'Its group has no leader that could remove it.';

/** Tells the controller that the sender's replica of a partition is damaged. */
export interface DamagedReplica {
  readonly topicId: Uuid;
  readonly partition: number;
}

export interface DamageReporterOptions {
  readonly nodeId: NodeId;
  readonly channel: ControllerChannel;
  readonly metadata: Metadata;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Reports damaged replicas of this node to the controller. At most one report for each damaged replica is waiting. */
export class DamageReporter {
  readonly #options: DamageReporterOptions;
  readonly #timers = new Set<Timer>();
  #closed = false;

  constructor(options: DamageReporterOptions) {
    this.#options = options;
  }

  /**
   * Reports the damage. Resolves when the metadata on this node says that the group removes the replica, or that this
   * node has none any more. Retries while the group cannot do without the replica, since other replicas may come back.
   * Ends once the replica is closed, because the controller would take a report for its successor. Never rejects.
   */
  async report(replica: Partition, isOpen: () => boolean): Promise<void> {
    const { channel, metadata, nodeId } = this.#options;
    const { topicId, partition } = replica;
    const request: DamagedReplica = { topicId, partition };
    let attempts = 0;
    while (
      !this.#closed &&
      isOpen() &&
      metadata.state.assignment(topicId, partition)?.holders.includes(nodeId) === true
    ) {
      try {
        await channel.call('controller.replica-damaged', request, { timeoutMs: CALL_TIMEOUT_MS, idempotent: true });
        void this.#logOutcome(replica);
        return;
      } catch (error) {
        if (!(error instanceof ApiError)) throw error;
        if (++attempts === ATTEMPTS_BEFORE_LOGGED) this.#logOffline(replica, error.message);
        await this.#pause();
      }
    }
  }

  close(): void {
    this.#closed = true;
    for (const timer of this.#timers) timer.cancel();
  }

  /** The controller decides by the last report of the leader. The group may have come to need the replica since. */
  async #logOutcome(replica: Partition): Promise<void> {
    const { metadata, nodeId, logger } = this.#options;
    const { topic, topicId, partition } = replica;
    const assignment = () => metadata.state.assignment(topicId, partition);
    let checksWithoutLeader = 0;
    while (!this.#closed && assignment()?.lost.includes(nodeId) === true) {
      if (metadata.state.topicById(topicId)!.partitions[partition]!.leaderId >= 0) checksWithoutLeader = 0;
      else if (++checksWithoutLeader === ATTEMPTS_BEFORE_LOGGED) this.#logOffline(replica, NO_LEADER);
      await this.#pause();
    }
    if (this.#closed || assignment()?.holders.includes(nodeId) !== true) return;
    logger.warn(
      { event: 'replica rebuild', topic, partition },
      `the replica of ${topic}-${partition} is rebuilt from the others`,
    );
  }

  #logOffline(replica: Partition, reason: string): void {
    const { topic, partition, status } = replica;
    this.#options.logger.error(
      { topic, partition },
      `${topic}-${partition} stays offline on this node: ${status.failure?.message}. It cannot be rebuilt: ${reason} ${this.#remedy(replica)}`,
    );
  }

  #remedy({ topic, topicId, partition }: Partition): string {
    const { state } = this.#options.metadata;
    const restore = 'restore that file from a copy and start again';
    if (state.assignment(topicId, partition)?.holders.length !== 1) {
      return `Bring the other replicas back, or ${restore}. If they are lost or damaged too, see chronik-server --recover, or chronik cluster restart-partition if none is intact`;
    }
    const hasOtherNode = new Set([...state.members.values()].map(({ nodeId, owner }) => owner ?? nodeId)).size > 1;
    const giveUp = hasOtherNode
      ? `give up the partition's records with: chronik cluster restart-partition ${topic} ${partition}`
      : 'delete the topic';
    return `Either ${restore}, or ${giveUp}`;
  }

  #pause(): Promise<void> {
    return new Promise((resolve) => {
      const timer = this.#options.clock.setTimer(RETRY_MS, () => {
        this.#timers.delete(timer);
        resolve();
      });
      this.#timers.add(timer);
    });
  }
}
