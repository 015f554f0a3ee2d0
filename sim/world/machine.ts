import type { Clock, Timer } from '../../src/base/index.ts';
import type { SeededRandom } from './random.ts';
import type { Scheduler, TimeUs } from './scheduler.ts';

/** Maximum number of tasks queued for a paused process. Further ones are dropped, as with full socket buffers. */
const BACKLOG_MAX = 10_000;
/** The wall clock at virtual time 0: 2024-01-01T00:00:00Z. */
const WALL_START_MS = 1_704_067_200_000;

/**
 * A simulated computer. It runs any code on its own clock, and can be stopped, paused or slowed. Code reaches it only
 * through {@link Machine.clock} and {@link Machine.run}, so that nothing from before a restart runs after it.
 */
export class Machine {
  readonly id: number;
  readonly random: SeededRandom;
  isUp = false;
  /** Whether the host runs. It refuses connections to a process that has died; without power there is no answer. */
  isPowered = false;
  isPaused = false;
  /** Number of starts. */
  incarnation = 0;
  /** Maximum delay of each task in microseconds, as on a busy or swapping host. */
  slownessUs = 0;
  private slowUntilUs: TimeUs = 0;
  private readonly scheduler: Scheduler;
  private backlog: (() => void)[] = [];
  private rate = 1;
  private rateSinceUs: TimeUs = 0;
  private localAtRateChangeUs: number;
  private wallOffsetMs = 0;

  constructor(scheduler: Scheduler, random: SeededRandom, id: number) {
    this.scheduler = scheduler;
    this.random = random;
    this.id = id;
    this.localAtRateChangeUs = id * 977_000_000;
  }

  /** Starts the machine. Tasks that were scheduled before are dropped when they are due. */
  start(): void {
    this.incarnation++;
    this.isUp = true;
    this.isPowered = true;
    this.isPaused = false;
    this.backlog = [];
  }

  /** Ends the process, and the host as well unless `isPowered`. */
  stop(isPowered = false): void {
    this.isUp = false;
    this.isPowered = isPowered;
    this.isPaused = false;
    this.backlog = [];
  }

  pause(): void {
    if (this.isUp) this.isPaused = true;
  }

  /** Runs the tasks that arrived during the pause at once, in order: late timers and old messages together. */
  resume(): void {
    if (!this.isPaused) return;
    this.isPaused = false;
    const waiting = this.backlog;
    this.backlog = [];
    const incarnation = this.incarnation;
    for (const task of waiting) this.scheduler.after(0, () => this.runIn(incarnation, task));
  }

  /** Runs `task` now if the machine is up, later if it is paused or slow, and never if it is down. */
  run(task: () => void): void {
    if (!this.isUp) return;
    const { nowUs } = this.scheduler;
    if (this.slownessUs > 0 || this.slowUntilUs > nowUs) {
      const incarnation = this.incarnation;
      // In order, as in one event loop.
      this.slowUntilUs = Math.max(this.slowUntilUs, nowUs + this.random.below(this.slownessUs + 1));
      this.scheduler.after(this.slowUntilUs - nowUs, () => this.runIn(incarnation, task));
    } else {
      this.runIn(this.incarnation, task);
    }
  }

  /**
   * Runs `task` after `delayUs` of virtual (not local) time, unless the machine has restarted. For completions of disks
   * and the like.
   */
  after(delayUs: number, task: () => void): void {
    const incarnation = this.incarnation;
    this.scheduler.after(delayUs, () => this.runIn(incarnation, task));
  }

  /** Must be called by simulated devices when they resume waiting code or call code that awaits. */
  settleSoon(): void {
    this.scheduler.settleSoon();
  }

  /** The machine's own clock: its rate may differ from virtual time, and its wall clock may jump. */
  get clock(): Clock {
    return {
      wallMs: () => WALL_START_MS + this.wallOffsetMs + Math.floor(this.localUs() / 1000),
      monotonicMs: () => this.localUs() / 1000,
      setTimer: (delayMs, callback) => this.setTimer(delayMs, callback),
    };
  }

  /** Microseconds on the monotonic clock of this machine. */
  localUs(): number {
    return this.localAtRateChangeUs + Math.floor((this.scheduler.nowUs - this.rateSinceUs) * this.rate);
  }

  /**
   * Makes the machine's clock run `partsPerMillion` fast, or slow if negative. Timers that are already set do not
   * change.
   */
  setClockRate(partsPerMillion: number): void {
    this.localAtRateChangeUs = this.localUs();
    this.rateSinceUs = this.scheduler.nowUs;
    this.rate = (1_000_000 + partsPerMillion) / 1_000_000;
  }

  jumpWallClock(byMs: number): void {
    this.wallOffsetMs += byMs;
  }

  private setTimer(delayMs: number, callback: () => void): Timer {
    const incarnation = this.incarnation;
    const delayUs = Math.ceil((Math.max(0, delayMs) * 1000) / this.rate);
    let isCancelled = false;
    const event = this.scheduler.after(delayUs, () => {
      this.runIn(incarnation, () => {
        if (!isCancelled) callback();
      });
    });
    return {
      cancel: () => {
        isCancelled = true;
        this.scheduler.cancel(event);
      },
    };
  }

  private runIn(incarnation: number, task: () => void): void {
    if (incarnation !== this.incarnation || !this.isUp) return;
    if (!this.isPaused) task();
    else if (this.backlog.length < BACKLOG_MAX) this.backlog.push(task);
  }
}
