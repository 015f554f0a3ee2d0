import { assert, type Clock, Limiter, type Limits, type Random, type Timer, TurnQueue } from '../../base/index.ts';
import { type CampaigningGroup, CampaignQueue } from './campaign-queue.ts';
import type { HeartbeatPace } from './heartbeat-pace.ts';

/** A Raft group, as far as the scheduler needs to know it. */
export interface ScheduledGroup extends CampaigningGroup {
  isScheduled: boolean;
  isQuiesced: boolean;
  /** Whether this node leads; a field, since every tick reads it of all active groups. */
  isLeading: boolean;
  /** Time until the group's next tick. Set it to 0 when `paceMs` may have fallen. */
  restMs: number;
  /** See HeartbeatPace. Anything below the scheduler's interval means every tick. */
  readonly paceMs: number;
  tick(): void;
  pump(): void;
}

export interface SchedulerOptions {
  readonly clock: Clock;
  readonly random: Random;
  readonly tickMs: number;
  readonly pace?: Pick<HeartbeatPace, 'noteActive'>;
  /** Runs a callback at the end of the current turn of the event loop. */
  readonly defer: (callback: () => void) => void;
  readonly limits: Limits;
}

/**
 * Schedules the work of a node's groups. One timer ticks all groups that are not quiesced, and all work that becomes
 * ready in a turn of the event loop is done once at its end. Quiesced groups cost nothing.
 */
export class NodeScheduler {
  readonly loads: Limiter;
  readonly #options: SchedulerOptions;
  readonly #active = new Set<ScheduledGroup>();
  readonly #scheduled: TurnQueue<ScheduledGroup>;
  readonly #campaigns: CampaignQueue;
  #tickTimer: Timer | undefined;
  #tickedMs = 0;
  /** The sockets have been read since the tick was found to be late. */
  #hasReadSockets = false;
  readonly #timers = new Set<Timer>();
  #closed = false;

  constructor(options: SchedulerOptions) {
    this.#options = options;
    this.loads = new Limiter(options.limits.entryLoadsAtOnce);
    const pump = (group: ScheduledGroup): void => {
      if (group.isScheduled && !this.#closed) group.pump();
    };
    this.#scheduled = new TurnQueue(options.clock, pump, options.defer, options.defer);
    this.#campaigns = new CampaignQueue(options.clock, options.random);
  }

  /** Groups that are not quiesced. */
  get activeGroups(): number {
    return this.#active.size;
  }

  /** Hundreds of groups are getting new leaders; see CampaignQueue.isProgressing. */
  get isFailingOver(): boolean {
    return this.#campaigns.isProgressing;
  }

  /** Pumps the group at the end of the current turn of the event loop. */
  schedule(group: ScheduledGroup): void {
    if (group.isScheduled || this.#closed) return;
    group.isScheduled = true;
    this.#scheduled.add(group);
  }

  /** A quiesced group does not tick. */
  setQuiesced(group: ScheduledGroup, isQuiesced: boolean): void {
    if (group.isQuiesced === isQuiesced || this.#closed) return;
    group.isQuiesced = isQuiesced;
    if (isQuiesced) {
      this.#active.delete(group);
      return;
    }
    this.#active.add(group);
    group.restMs = group.paceMs;
    if (this.#tickTimer !== undefined) return;
    this.#tickedMs = this.#options.clock.monotonicMs();
    this.#startTicking();
  }

  remove(group: ScheduledGroup): void {
    this.#active.delete(group);
    group.isQuiesced = true;
    this.#campaigns.remove(group);
  }

  /** Schedules a campaign, because the leader of the group is gone. See CampaignQueue.add. */
  scheduleCampaign(group: ScheduledGroup, rank: number, isBackup = false): void {
    if (!this.#closed) this.#campaigns.add(group, rank, isBackup);
  }

  /** Runs `callback` once, after at least `delayMs`; never after `close`. */
  after(delayMs: number, callback: () => void): void {
    if (this.#closed) return;
    const timer = this.#options.clock.setTimer(delayMs, () => {
      this.#timers.delete(timer);
      callback();
    });
    this.#timers.add(timer);
  }

  close(): void {
    this.#closed = true;
    this.#tickTimer?.cancel();
    this.#campaigns.close();
    for (const timer of this.#timers) timer.cancel();
    this.#timers.clear();
    this.#active.clear();
  }

  #startTicking(): void {
    const { clock, tickMs } = this.#options;
    this.#tickTimer = clock.setTimer(Math.max(0, this.#tickedMs + tickMs - clock.monotonicMs()), () => this.#tick());
  }

  #tick(): void {
    const { clock, tickMs } = this.#options;
    const nowMs = clock.monotonicMs();
    assert(nowMs >= this.#tickedMs, 'time does not go back');
    // Compares sums, as the timer does. The difference may be rounded down, and the timer would fire without end.
    const isDue = nowMs >= this.#tickedMs + tickMs;
    const isLate = nowMs >= this.#tickedMs + 2 * tickMs;
    if (isLate && !this.#hasReadSockets) {
      // The process was suspended, and messages of its peers wait in the sockets. They are read before this timer fires
      // again.
      this.#hasReadSockets = true;
      this.#tickTimer = clock.setTimer(0, () => this.#tick());
      return;
    }
    this.#hasReadSockets = false;
    // One tick, however late it is: the node could not receive anything in the time that it missed.
    if (isDue) {
      const tickedMs = isLate ? nowMs : this.#tickedMs + tickMs;
      this.#tickGroups(tickedMs - this.#tickedMs);
      this.#tickedMs = tickedMs;
    }
    if (this.#active.size === 0 || this.#closed) this.#tickTimer = undefined;
    else this.#startTicking();
  }

  #tickGroups(elapsedMs: number): void {
    // Nobody can have answered a group whose messages still wait to be sent.
    const { isBehind } = this.#scheduled;
    let leaders = 0;
    for (const group of this.#active) if (group.isLeading) leaders++;
    this.#options.pace?.noteActive(this.#active.size, leaders);
    for (const group of this.#active) {
      group.restMs -= elapsedMs;
      if (group.restMs > this.#options.tickMs / 2 || (isBehind && group.isScheduled)) continue;
      group.tick();
      group.restMs = group.paceMs;
    }
  }
}
