import type { HistogramCounts } from '../../base/index.ts';
import { type Index, NO_NODE, type Ready, type Term } from '../../raft/index.ts';
import type { Moment } from '../append/pending-append.ts';
import type { GroupMetrics } from '../metrics.ts';
import type { StepTime } from '../step-time.ts';

/** Measures and counts the elections and commits of a group. */
export class GroupTimes {
  readonly #metrics: GroupMetrics;
  readonly #time: StepTime;
  /** The proposal whose replication is being timed, one at a time (0: none), and when it was made. */
  #timedIndex: Index = 0;
  #timedSince: Moment | undefined;
  #replicationTimes: HistogramCounts | undefined;
  /** This node has started an election, and knows of no leader since. */
  #isElecting = false;
  /** The newest term in which this node led. */
  #ledTerm: Term = 0;

  constructor(metrics: GroupMetrics, time: StepTime) {
    this.#metrics = metrics;
    this.#time = time;
  }

  proposed(index: Index, now: Moment): void {
    this.#metrics.entriesAppended++;
    if (this.#timedIndex > 0) return;
    this.#timedIndex = index;
    this.#timedSince = now;
  }

  committed(index: Index, entries: number): void {
    this.#metrics.entriesCommitted += entries;
    if (this.#timedIndex === 0 || this.#timedIndex > index) return;
    this.#replicationTimes ??= this.#metrics.histogram('replication');
    this.#replicationTimes.observe(this.#time.ms - this.#timedSince!.monotonicMs);
    this.#timedIndex = 0;
  }

  roleChanged({ role, leader }: Ready, term: Term, isAlone: boolean): void {
    const nowMs = this.#time.ms;
    const counts = this.#metrics;
    this.#timedIndex = 0;
    if (role === 'pre-candidate' || role === 'candidate') {
      // A sole voter begins as a candidate.
      if (role === 'pre-candidate' || isAlone) counts.elections++;
      counts.lastElectionMs = nowMs;
      this.#isElecting = true;
    }
    if (leader !== NO_NODE) {
      counts.leaderChanges++;
      if (this.#isElecting) counts.observe('election', nowMs - counts.lastElectionMs);
      this.#isElecting = false;
    }
    if (role === 'leader') {
      counts.electionsWon++;
      counts.leaderSinceMs = nowMs;
      this.#ledTerm = term;
    } else {
      // A leader that is replaced or transfers leadership steps down in a newer term; one without a majority in its
      // own.
      if (counts.leaderSinceMs >= 0 && term === this.#ledTerm) counts.quorumLosses++;
      counts.leaderSinceMs = -1;
    }
  }
}
