import type { Scoring } from '../score/bm25.ts';
import type { DateStyle } from '../time/date-style.ts';
import type { Clause } from './clause.ts';

export interface QueryContext {
  /** The value of `now`, shared by all threads of a search. */
  readonly nowMs: number;
  readonly dates: DateStyle;
  /** Undefined where only matches count, and not how good they are. */
  readonly scoring: Scoring | undefined;
  /** Gets the queries that have a `_name`. */
  readonly named: Map<string, Clause>;
}
