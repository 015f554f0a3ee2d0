import type { Clock } from '../../base/index.ts';

/** Throughput is measured over windows of this length. */
const WINDOW_MS = 500;
/** Windows that a comparison uses of each way. */
const MEASURED_WINDOWS = 3;
/** After a switch, one window is ignored: the second writes of earlier batches are caught up, or not yet due. */
const SETTLING_WINDOWS = 1;
/** Windows between trials: multiplied each time that a trial confirms the choice. */
const INTERVAL_WINDOWS_MIN = 6;
const INTERVAL_WINDOWS_MAX = 600;
const INTERVAL_GROWTH = 4;
/** If both ways were about as fast, a small change of the load can reverse the result. */
const CLOSE_RATIO = 0.8;
const CLOSE_INTERVAL_WINDOWS_MAX = 60;
/** After a pause has cut a trial short, a load that lasts this many windows longer than that one gets the next. */
const OUTLASTING_WINDOWS = 2;
/** Direct writes cost more CPU and latency, so they must be this much faster to be chosen. */
const GAIN_MIN = 1.1;
/** Below this share of its last measured throughput, the write-ahead log can take the load again. */
const LIGHT_LOAD_SHARE = 0.7;

export interface SmallBatchPolicyOptions {
  readonly clock: Clock;
  /** With smaller commits on average, producers are not waiting for the disk's throughput. */
  readonly heavyCommitBytes: number;
  /** Called when the choice changes, with the last throughput of both ways in bytes per second. */
  readonly onChanged: (isDirect: boolean, directRate: number, walRate: number) => void;
}

/**
 * Decides whether small batches of busy logs are written directly to their segments too. That halves the bytes, but
 * takes a synced write for each log: faster on a volume with a throughput limit, and slower on a disk that is limited
 * by its syncs. Nothing tells the two apart beforehand, so under heavy load the other way is tried from time to time.
 */
export class SmallBatchPolicy {
  readonly #options: SmallBatchPolicyOptions;
  #prefersDirect = false;
  #isTrial = false;
  #intervalWindows = INTERVAL_WINDOWS_MIN;
  /** Windows until the current trial ends, or the next one begins. */
  #windowsLeft = INTERVAL_WINDOWS_MIN;
  /** Windows since the heavy load began. */
  #loadWindows = 0;
  /** The length of the longest load that has ended within a trial, since the last complete one. */
  #cutAtWindows: number | undefined;
  /** Bytes per second in the latest windows. */
  #rates: number[] = [];
  #directRate = 0;
  #walRate = 0;
  #windowStartMs = 0;
  #windowBytes = 0;
  #windowCommits = 0;

  constructor(options: SmallBatchPolicyOptions) {
    this.#options = options;
  }

  get isDirect(): boolean {
    return this.#prefersDirect !== this.#isTrial;
  }

  /** Called before each commit with the size of its payloads. */
  noteCommit(bytes: number): void {
    const nowMs = this.#options.clock.monotonicMs();
    const elapsedMs = nowMs - this.#windowStartMs;
    if (elapsedMs >= WINDOW_MS) {
      // A much longer window contains a pause of the producers, and says nothing about the disk.
      if (elapsedMs < 2 * WINDOW_MS) this.#endWindow((1000 * this.#windowBytes) / elapsedMs);
      else this.#measureAgain();
      this.#windowStartMs = nowMs;
      this.#windowBytes = 0;
      this.#windowCommits = 0;
    }
    this.#windowBytes += bytes;
    this.#windowCommits++;
  }

  #endWindow(rate: number): void {
    if (!this.isDirect && this.#windowBytes <= this.#windowCommits * this.#options.heavyCommitBytes) {
      // In a trial of the write-ahead log, small commits show that it keeps up.
      if (this.#isTrial) this.#choose(false);
      else this.#measureAgain();
      return;
    }
    this.#rates = [...this.#rates, rate].slice(-MEASURED_WINDOWS);
    this.#windowsLeft--;
    this.#loadWindows++;
    if (this.#rates.length < MEASURED_WINDOWS) return;
    const meanRate = this.#rates.reduce((sum, each) => sum + each) / MEASURED_WINDOWS;
    if (this.isDirect) this.#directRate = meanRate;
    else this.#walRate = meanRate;
    if (this.#isTrial) {
      const gainMin = this.#prefersDirect ? 1 : GAIN_MIN;
      if (this.#windowsLeft <= 0) this.#choose(this.#directRate > gainMin * this.#walRate, true);
    } else if (this.#prefersDirect && meanRate < LIGHT_LOAD_SHARE * this.#walRate) this.#choose(false);
    else if (this.#windowsLeft <= 0 || this.#outlastsBursts) {
      this.#isTrial = true;
      this.#windowsLeft = SETTLING_WINDOWS + MEASURED_WINDOWS;
    }
  }

  get #outlastsBursts(): boolean {
    return this.#cutAtWindows !== undefined && this.#loadWindows >= this.#cutAtWindows + OUTLASTING_WINDOWS;
  }

  /** Gives up the measurement. A trial counts as lost, or short bursts would pay for one each. */
  #measureAgain(): void {
    this.#rates = [];
    if (this.#isTrial) {
      const longest = Math.max(this.#loadWindows, this.#cutAtWindows ?? 0);
      this.#choose(this.#prefersDirect);
      this.#cutAtWindows = longest;
    }
    this.#loadWindows = 0;
    this.#windowsLeft = Math.max(this.#windowsLeft, SETTLING_WINDOWS + MEASURED_WINDOWS);
  }

  #choose(isDirect: boolean, isMeasured = false): void {
    const hasChanged = isDirect !== this.#prefersDirect;
    const rates = [this.#directRate, this.#walRate];
    const isClose = Math.min(...rates) > CLOSE_RATIO * Math.max(...rates);
    // Two clear wins of direct writes show a limited disk, on which each further trial would write everything twice.
    const grown = isDirect && isMeasured && !isClose ? INTERVAL_WINDOWS_MAX : this.#intervalWindows * INTERVAL_GROWTH;
    this.#intervalWindows = hasChanged
      ? INTERVAL_WINDOWS_MIN
      : Math.min(isClose ? CLOSE_INTERVAL_WINDOWS_MAX : INTERVAL_WINDOWS_MAX, grown);
    this.#windowsLeft = this.#intervalWindows;
    this.#prefersDirect = isDirect;
    this.#isTrial = false;
    this.#cutAtWindows = undefined;
    if (hasChanged) this.#options.onChanged(isDirect, this.#directRate, this.#walRate);
  }
}
