import type { Clock, Logger, Timer } from '../../base/index.ts';
import type { Metadata } from '../../metadata/index.ts';
import { ApiError } from '../../metadata/index.ts';
import type { NodeId } from '../../raft/index.ts';
import type { Partition } from '../../replication/index.ts';
import type { ControllerChannel } from '../controller/controller-channel.ts';
import { type LeaderlessReport, type LeaderReport, type LeaderReports, REPORTS_PER_CALL } from './leader-reports.ts';

/** How long a report waits for others that can be sent with it. */
const GATHER_MS = 10;
const RETRY_MS = 200;
const CALL_TIMEOUT_MS = 5_000;
/**
 * Delay before a partition is reported as leaderless. Elections and leadership transfers are over by then; meanwhile
 * clients should still be told the last leader.
 */
const LEADERLESS_AFTER_MS = 1_500;

export interface LeaderReporterOptions {
  readonly nodeId: NodeId;
  readonly channel: ControllerChannel;
  readonly metadata: Metadata;
  readonly clock: Clock;
  readonly logger: Logger;
  /** All partitions that this node leads. */
  readonly led: () => Iterable<Partition>;
}

/**
 * Reports the partitions that this node leads to the controller: changes, in batches, until they are acknowledged, and
 * all partitions to a new controller. It also reports partitions that this node led last and that have no leader for
 * lack of a majority, since no other node would. Makes one call at a time; the number of waiting reports is limited by
 * the partitions of this node.
 */
export class LeaderReporter {
  readonly #options: LeaderReporterOptions;
  readonly #pending = new Set<Partition>();
  /** Partitions that this node does not lead any more, and since when; oldest first. Another node may lead them. */
  readonly #formerlyLed = new Map<Partition, number>();
  /** The newest membership that is known to be stored; see Partition.storeMembership. */
  readonly #stored = new WeakMap<Partition, Partition['status']['membership']>();
  #timer: Timer | undefined;
  #leaderlessTimer: Timer | undefined;
  #calling = false;
  #closed = false;

  constructor(options: LeaderReporterOptions) {
    this.#options = options;
  }

  /** Schedules a report after a change of a partition that this node leads, or has just stopped leading. */
  changed(partition: Partition): void {
    this.#formerlyLed.delete(partition);
    if (partition.status.isLeader) {
      this.#pending.add(partition);
      this.#schedule(GATHER_MS);
    } else {
      this.#pending.delete(partition);
      this.#formerlyLed.set(partition, this.#options.clock.monotonicMs());
      this.#scheduleLeaderless();
    }
  }

  /**
   * Reports everything again, since a new controller does not know the reports that its predecessor had not written.
   */
  reportAll(): void {
    for (const partition of this.#options.led()) this.#pending.add(partition);
    this.#schedule(0);
  }

  close(): void {
    this.#closed = true;
    this.#timer?.cancel();
    this.#leaderlessTimer?.cancel();
  }

  #scheduleLeaderless(): void {
    const { clock } = this.#options;
    const [oldestMs] = this.#formerlyLed.values();
    if (oldestMs === undefined || this.#leaderlessTimer !== undefined || this.#closed) return;
    this.#leaderlessTimer = clock.setTimer(
      Math.max(GATHER_MS, oldestMs + LEADERLESS_AFTER_MS - clock.monotonicMs()),
      () => {
        this.#leaderlessTimer = undefined;
        for (const [partition, sinceMs] of this.#formerlyLed) {
          if (clock.monotonicMs() - sinceMs < LEADERLESS_AFTER_MS) break;
          this.#formerlyLed.delete(partition);
          if (this.#isLeaderless(partition)) this.#pending.add(partition);
        }
        this.#schedule(0);
        this.#scheduleLeaderless();
      },
    );
  }

  /** Whether this node knows no leader of the partition, while the metadata names this node as its leader. */
  #isLeaderless({ topicId, partition, status }: Partition): boolean {
    const { metadata, nodeId } = this.#options;
    return status.leaderId === -1 && metadata.state.topicById(topicId)?.partitions[partition]?.leaderId === nodeId;
  }

  /**
   * Whether the controller may act on the membership. Removed replicas are deleted then, so the remaining ones must not
   * fall back to a membership that needs them when they lose power or this leader. Reports again once that is so.
   */
  #isStored(partition: Partition): boolean {
    const { metadata, clock } = this.#options;
    const { membership } = partition.status;
    const { target, lost = [] } = metadata.state.assignment(partition.topicId, partition.partition) ?? {};
    if ((target === undefined && lost.length === 0) || this.#stored.get(partition) === membership) return true;
    if (membership.votersOutgoing.length > 0) return false;
    const again = (): void => {
      if (!this.#closed && partition.status.isLeader) this.changed(partition);
    };
    const finish = (isStored: boolean): void => {
      if (!isStored) return void clock.setTimer(RETRY_MS, again);
      this.#stored.set(partition, membership);
      again();
    };
    partition.storeMembership().then(finish, () => finish(false));
    return false;
  }

  #schedule(delayMs: number): void {
    if (this.#timer !== undefined || this.#calling || this.#closed || this.#pending.size === 0) return;
    this.#timer = this.#options.clock.setTimer(delayMs, () => {
      this.#timer = undefined;
      void this.#call();
    });
  }

  async #call(): Promise<void> {
    const { channel, logger, metadata } = this.#options;
    const batch: Partition[] = [];
    for (const partition of this.#pending) {
      if (batch.length === REPORTS_PER_CALL) break;
      this.#pending.delete(partition);
      if (partition.status.isLeader || this.#isLeaderless(partition)) batch.push(partition);
    }
    if (batch.length === 0) return;
    this.#calling = true;
    let again = GATHER_MS;
    try {
      const leaderless = batch.filter(({ status }) => !status.isLeader).map(leaderlessReport);
      const reports = batch.filter(({ status }) => status.isLeader).map((each) => report(each, this.#isStored(each)));
      const request: LeaderReports = { reports, leaderless, appliedEnd: metadata.appliedEnd };
      await channel.call('controller.leaders', request, { timeoutMs: CALL_TIMEOUT_MS, idempotent: true });
      // Leadership may have been lost during the call, after which the metadata names this node as leader.
      for (const partition of batch) if (!partition.status.isLeader) this.changed(partition);
    } catch (error) {
      if (!(error instanceof ApiError)) throw error;
      if (!this.#closed) logger.debug({ err: error }, 'cannot report leaders to the controller; trying again');
      for (const partition of batch) this.#pending.add(partition);
      again = RETRY_MS;
    } finally {
      this.#calling = false;
    }
    this.#schedule(again);
  }
}

function leaderlessReport({ topicId, partition, status }: Partition): LeaderlessReport {
  return [topicId, partition, status.leaderEpoch];
}

/** A membership that is not stored yet is reported as still changing. */
function report({ topicId, partition, status }: Partition, isStored: boolean): LeaderReport {
  const { leaderEpoch, isr, membership, target } = status;
  const { voters, votersOutgoing, learners, learnersNext, epoch = 0 } = membership;
  const all = [...new Set([...voters, ...votersOutgoing])];
  const learning = [...learners, ...learnersNext];
  return [topicId, partition, leaderEpoch, isr, all, learning, votersOutgoing.length > 0 || !isStored, target, epoch];
}
