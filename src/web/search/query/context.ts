import type { RequestFields } from '../document/request-fields.ts';
import type { Scoring } from '../score/bm25.ts';
import type { DateStyle } from '../time/date-style.ts';
import type { Clause } from './clause.ts';

export interface QueryContext {
  /** The value of `now`, shared by all threads of a search. */
  readonly nowMs: number;
  readonly dates: DateStyle;
  readonly fields: RequestFields;
  /** Undefined if scores are not needed. */
  readonly scoring: Scoring | undefined;
  /** Collects the queries that have a `_name`. */
  readonly named: Map<string, Clause>;
}
