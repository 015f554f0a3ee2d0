import type { Clock, Random, Timer } from '../../base/index.ts';
import { NO_NODE, type Role, type Term } from '../../raft/index.ts';

/** A Raft group, as far as its campaigns need to know it. */
export interface CampaigningGroup {
  readonly leaderId: number;
  readonly role: Role;
  readonly isRefusedCandidate: boolean;
  readonly term: Term;
  campaign(): void;
  /** See RaftGroup. */
  postponeElection(ms: number): void;
}

interface PlannedCampaign {
  readonly group: CampaigningGroup;
  /** Another replica campaigns first. */
  readonly isBackup: boolean;
  dueMs: number;
  attemptsLeft: number;
  /** While it waits behind hundreds of others: when to see again whether its group has a leader. */
  lookMs: number;
  /** The newest term in which this node has campaigned, or has let another node campaign. */
  term: Term;
}

/** Interval in which due campaigns are started, in milliseconds. */
const INTERVAL_MS = 10;
/** A longer interval counts as this much. */
const INTERVAL_MS_MAX = 30;
/** Campaigns started per interval. A node that lost a peer has other work as well, such as sending heartbeats. */
const STARTS_PER_INTERVAL = 50;
/**
 * Campaigns that wait for their result. With more, votes would take longer than `RETRY_MS` on a busy node, and new
 * attempts would end those that are about to succeed.
 */
const RUNNING_MAX = 256;
/**
 * Campaigns that are looked at in each interval. The others wait behind them, or the work would grow with their square.
 */
const PLANNED_MAX = 10_240;
/** Replicas campaign one after the other, this many milliseconds apart, so that they do not split the votes. */
const RANK_DELAY_MS = 40;
/** Replicas of a higher rank wait no longer than this one. */
const RANK_MAX = 5;
/**
 * A campaign fails if other nodes have not noticed yet that their leader is gone. So there are several attempts, about
 * `RETRY_MS` apart.
 */
const ATTEMPTS = 4;
const RETRY_MS = 250;
/** Looking at thousands of waiting groups in each interval would take longer than their elections. */
const LOOK_MS = 100;

/**
 * The campaigns of a node's groups that have lost their leader. When there are hundreds, no fixed delay can keep the
 * replicas of a group apart, since each node works at its own speed. So only the first replica of each group campaigns,
 * for as long as groups get their leaders that way.
 */
export class CampaignQueue {
  readonly #clock: Clock;
  readonly #random: Random;
  #planned: PlannedCampaign[] = [];
  #later: PlannedCampaign[] = [];
  #timer: Timer | undefined;
  /** Set when there are more campaigns than can start at once, until none is left: when a group last got its leader. */
  #progressMs: number | undefined;
  /** When the election timeouts of the waiting groups are postponed again. */
  #postponeAtMs = 0;
  #lostMs = 0;

  constructor(clock: Clock, random: Random) {
    this.#clock = clock;
    this.#random = random;
  }

  /** There are more campaigns than can start at once, and groups keep getting their leaders. */
  get isProgressing(): boolean {
    return this.#progressMs !== undefined && this.#nowMs - this.#progressMs < RETRY_MS;
  }

  /**
   * The lower the `rank` of this node among the remaining replicas, the sooner it campaigns. It does so again while the
   * group has no leader, up to `ATTEMPTS` times. `isBackup`: another replica has a lower rank.
   */
  add(group: CampaigningGroup, rank: number, isBackup: boolean): void {
    const nowMs = this.#nowMs;
    const dueMs = nowMs + Math.min(rank, RANK_MAX) * RANK_DELAY_MS + this.#random.next() * 30;
    const queue = this.#planned.length < PLANNED_MAX ? this.#planned : this.#later;
    queue.push({ group, isBackup, dueMs, attemptsLeft: ATTEMPTS, lookMs: nowMs, term: group.term });
    if (this.#planned.length > STARTS_PER_INTERVAL) this.#progressMs ??= nowMs;
    this.#startTimer();
  }

  remove(group: CampaigningGroup): void {
    this.#planned = this.#planned.filter((each) => each.group !== group);
    this.#later = this.#later.filter((each) => each.group !== group);
  }

  close(): void {
    this.#timer?.cancel();
    this.#planned = [];
    this.#later = [];
  }

  /** The queue's clock, which leaves out long delays of its timer: on a busy node, elections take longer too. */
  get #nowMs(): number {
    return this.#clock.monotonicMs() - this.#lostMs;
  }

  #startTimer(): void {
    const latestMs = this.#nowMs + INTERVAL_MS_MAX;
    this.#timer ??= this.#clock.setTimer(INTERVAL_MS, () => {
      this.#lostMs += Math.max(0, this.#nowMs - latestMs);
      this.#timer = undefined;
      this.#startDue();
      if (this.#planned.length > 0) this.#startTimer();
      else this.#progressMs = undefined;
    });
  }

  #startDue(): void {
    const nowMs = this.#nowMs;
    const count = this.#planned.length;
    const planned = this.#planned.filter((campaign) => !this.#isSeenLed(campaign, nowMs));
    if (planned.length < count && this.#progressMs !== undefined) this.#progressMs = nowMs;
    const { isProgressing } = this;
    const waiting = planned.filter(({ attemptsLeft }) => attemptsLeft === ATTEMPTS);
    if (isProgressing) this.#postponeTimeouts(waiting, this.#clock.monotonicMs());
    const running = planned.filter(({ attemptsLeft, dueMs }) => attemptsLeft < ATTEMPTS && dueMs > nowMs).length;
    let room = Math.min(STARTS_PER_INTERVAL, RUNNING_MAX - running);
    for (const campaign of planned) {
      if (room <= 0) break;
      if (campaign.dueMs > nowMs) continue;
      if (isProgressing && campaign.isBackup && campaign.attemptsLeft === ATTEMPTS) continue;
      if (campaign.group.leaderId !== NO_NODE) {
        campaign.lookMs = nowMs;
        continue;
      }
      if (this.#attempt(campaign)) room--;
      campaign.dueMs = nowMs + RETRY_MS * (0.7 + this.#random.next());
    }
    this.#planned = planned.filter(({ attemptsLeft }) => attemptsLeft > 0);
    this.#planned.push(...this.#later.splice(0, PLANNED_MAX - this.#planned.length));
  }

  #isSeenLed(campaign: PlannedCampaign, nowMs: number): boolean {
    if (this.#progressMs !== undefined && campaign.attemptsLeft === ATTEMPTS) {
      if (nowMs < campaign.lookMs) return false;
      campaign.lookMs = nowMs + LOOK_MS;
    }
    return campaign.group.leaderId !== NO_NODE;
  }

  /** Election timeouts would start all campaigns that wait at once, on every replica. */
  #postponeTimeouts(waiting: readonly PlannedCampaign[], nowMs: number): void {
    if (nowMs < this.#postponeAtMs) return;
    this.#postponeAtMs = nowMs + RETRY_MS;
    for (const { group } of [...waiting, ...this.#later]) group.postponeElection(0);
  }

  /** Returns false if it is another node's turn. */
  #attempt(campaign: PlannedCampaign): boolean {
    const { group } = campaign;
    if (group.role === 'follower' && group.term > campaign.term) {
      // Another node campaigns, and the votes for it may still be on their way to disk.
      campaign.term = group.term;
      return false;
    }
    // A new campaign would discard the votes that are still on their way. But after a split vote, the one that is
    // missing is that of the node that is gone.
    if (group.role !== 'candidate' || group.isRefusedCandidate) group.campaign();
    campaign.term = group.term + 1;
    campaign.attemptsLeft--;
    return true;
  }
}
