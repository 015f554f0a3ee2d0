import type { Clock, Logger, Timer, Uuid } from '../base/index.ts';
import type { Metadata } from '../metadata/index.ts';
import { ApiError } from '../metadata/index.ts';
import type { NodeId } from '../raft/index.ts';
import type { Partition } from '../replication/index.ts';
import type { ControllerChannel } from './controller-channel.ts';

const RETRY_MS = 1_000;
/** Failed attempts before an error is logged: a group without a leader may elect one soon. */
const ATTEMPTS_BEFORE_LOGGED = 5;
const CALL_TIMEOUT_MS = 5_000;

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
   * Never rejects.
   */
  async report({ topic, topicId, partition, status }: Partition): Promise<void> {
    const { channel, metadata, nodeId, logger } = this.#options;
    const request: DamagedReplica = { topicId, partition };
    let attempts = 0;
    while (!this.#closed && metadata.state.assignment(topicId, partition)?.holders.includes(nodeId) === true) {
      try {
        await channel.call('controller.replica-damaged', request, { timeoutMs: CALL_TIMEOUT_MS, idempotent: true });
        logger.warn({ topic, partition }, `the replica of ${topic}-${partition} is rebuilt from the others`);
        return;
      } catch (error) {
        if (!(error instanceof ApiError)) throw error;
        if (++attempts === ATTEMPTS_BEFORE_LOGGED) {
          logger.error(
            { topic, partition },
            `${topic}-${partition} stays offline on this node: ${status.failure?.message}. It cannot be rebuilt: ${error.message} ${this.#remedy(topic, request)}`,
          );
        }
        await this.#pause();
      }
    }
  }

  close(): void {
    this.#closed = true;
    for (const timer of this.#timers) timer.cancel();
  }

  #remedy(topic: string, { topicId, partition }: DamagedReplica): string {
    const { state } = this.#options.metadata;
    const restore = 'restore that file from a copy and start again';
    if (state.assignment(topicId, partition)?.holders.length !== 1) {
      return `Bring the other replicas back, or ${restore}. If they are lost or damaged too, see chronik-server --recover`;
    }
    const hasOtherNode = new Set([...state.members.values()].map(({ nodeId, owner }) => owner ?? nodeId)).size > 1;
    const giveUp = hasOtherNode
      ? `stop this node and give up the partition's records with: chronik cluster restart-partition ${topic} ${partition}`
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
