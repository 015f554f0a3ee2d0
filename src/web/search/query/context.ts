import type { Analyzer } from '../../values/index.ts';
import type { Field } from '../document/field.ts';
import type { RequestFields } from '../document/request-fields.ts';
import type { SearchError } from '../request/search-error.ts';
import type { Scoring } from '../score/bm25.ts';
import type { DateStyle } from '../time/date-style.ts';
import type { Clause } from './clause.ts';

/** A query that someone has written as text. */
export interface TypedQuery {
  readonly text: string;
  readonly syntax: 'chronik' | 'lucene';
  /** Why the text is no query. It is then searched as it is, and this is the answer if no record has it. */
  problem?: SearchError;
}

export interface QueryContext {
  /** The value of `now`, shared by all threads of a search. */
  readonly nowMs: number;
  readonly dates: DateStyle;
  readonly fields: RequestFields;
  readonly analyzer: Analyzer;
  /**
   * The query is in the console's syntax. Its stop words must occur as they are written; otherwise they are left out,
   * or stand for any word in a phrase.
   */
  readonly isConsole?: boolean;
  /** Collects the values of the option `analyzer`, which must name that of the topic. */
  readonly askedAnalyzers?: Set<string>;
  /** Replaces `dates` for the record's timestamp. Times in values are shown as they are written, and read that way. */
  readonly recordDates?: DateStyle | undefined;
  /** Collects the texts, which are checked for likely mistakes. */
  readonly typed?: TypedQuery[];
  /** Undefined if scores are not needed. */
  readonly scoring: Scoring | undefined;
  /** Collects the queries that have a `_name`. */
  readonly named: Map<string, Clause>;
}

/** How the dates that a query compares with this field are read. */
export function datesFor({ place }: Field, { dates, recordDates = dates }: QueryContext): DateStyle {
  return place === 'timestamp' ? recordDates : dates;
}
