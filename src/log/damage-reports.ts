import type { Clock } from '../base/index.ts';
import { type LogId, logKey, type TimestampMs } from './types.ts';

const REPAIRED_KEPT_MS = 24 * 3_600_000;

/**
 * - `offline`: the replica is out of service. It is rebuilt as soon as the other replicas are a majority.
 * - `unrepaired`: some records cannot be read. The replica serves all others, and keeps voting.
 * - `repaired`: the records were restored or skipped, or the replica was rebuilt.
 */
type DamageState = 'offline' | 'unrepaired' | 'repaired';

export interface DamageReport {
  readonly topic: string;
  readonly partition: number;
  readonly state: DamageState;
  /** When the replica entered this state. */
  readonly sinceMs: TimestampMs;
  /** Names the file and the position. */
  readonly message: string;
}

/** The newest damage of each log since the start of the process. Repairs are listed for a day. */
export class DamageReports {
  /** Damage found since the start; repeated findings in one log count once until it is repaired. */
  foundCount = 0;
  /** Called for each `unrepaired` report. */
  onFound: (() => void) | undefined;
  readonly #clock: Clock;
  readonly #reports = new Map<string, { readonly report: DamageReport; readonly isOver: () => boolean }>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** `isOver`: whether the damaged data has been deleted since. */
  found(id: LogId, state: 'offline' | 'unrepaired', message: string, isOver: () => boolean): void {
    const known = this.#reports.get(logKey(id));
    if (known === undefined || known.report.state === 'repaired' || known.isOver()) this.foundCount++;
    this.#set(id, state, message, isOver);
    if (state === 'unrepaired') this.onFound?.();
  }

  repaired(id: LogId, message: string): void {
    const untilMs = this.#clock.monotonicMs() + REPAIRED_KEPT_MS;
    this.#set(id, 'repaired', message, () => this.#clock.monotonicMs() > untilMs);
  }

  /** Repaired damage comes last. */
  list(): readonly DamageReport[] {
    for (const [key, { isOver }] of this.#reports) if (isOver()) this.#reports.delete(key);
    const reports = [...this.#reports.values()].map(({ report }) => report);
    return reports.sort((a, b) => Number(a.state === 'repaired') - Number(b.state === 'repaired'));
  }

  #set(id: LogId, state: DamageState, message: string, isOver: () => boolean): void {
    const report = { topic: id.topic, partition: id.partition, state, sinceMs: this.#clock.wallMs(), message };
    this.#reports.set(logKey(id), { report, isOver });
  }
}
