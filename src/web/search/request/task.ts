import type { AnalyzerName } from '../../../config/index.ts';
import { type FormerNames, parseJson } from '../../../decoding/index.ts';
import type { Marks } from '../../store/index.ts';
import type { FieldTypes } from '../document/field-types.ts';
import type { Statistics } from '../score/statistics.ts';
import { SearchError } from './search-error.ts';
import type { Ranked } from './sort.ts';

/** A search as it is sent to threads, each of which compiles it for itself. */
export interface SearchTask {
  readonly topic: string;
  /** The request in JSON: its numbers keep all their digits. */
  readonly body: string;
  readonly nowMs: number;
  /** The topic's statistics, if the request has scores. */
  readonly statistics?: Statistics;
  /** The only records that count, for a request with `current` and for a topic with document ids. */
  readonly marks?: Marks | undefined;
  /** What other topics have found: their matches, and the last of their best hits if there are enough. */
  readonly earlier?: { readonly total: number; readonly last: (Ranked & { readonly score: number }) | undefined };
  /** The findings have the offsets of all matches. */
  readonly collectsPlaces?: boolean | undefined;
  readonly formerNames?: FormerNames;
  readonly types?: FieldTypes;
  readonly analyzer: AnalyzerName;
  /** Absent in scrolls, which have no aggregations. */
  readonly aggregationBytesMax?: number;
}

/** Throws SearchError. */
export function parseBody(text: string): unknown {
  if (text.trim() === '') return {};
  try {
    return parseJson(text.replace(/^\ufeff/, ''));
  } catch (error) {
    throw new SearchError(`the request is no JSON: ${(error as Error).message}`);
  }
}
