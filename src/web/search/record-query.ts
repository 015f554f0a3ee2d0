import { workerFile } from '../../base/index.ts';
import type { Decoder } from '../../decoding/index.ts';
import type { KafkaRecord } from '../../protocol/index.ts';
import type { Matcher } from '../scan/index.ts';
import { type Document, type DocumentFormats, toDocument } from './document/document.ts';
import { RequestFields } from './document/request-fields.ts';
import { NO_MATCH } from './query/clause.ts';
import { compileQuery } from './query/compile.ts';
import { arePlain } from './query/plain-batches.ts';
import { rawFilter } from './query/raw-words.ts';
import { dateStyle } from './time/date-style.ts';

/** A `chronik_query` as a filter for the records of one topic. Plain data, for worker threads. */
export interface QueryFilter extends DocumentFormats {
  readonly topic: string;
  readonly query: string;
  /** The value of `now`, the same in all threads. */
  readonly nowMs: number;
}

interface QueryMatcher extends Matcher {
  match(record: KafkaRecord, partition: number): boolean | Promise<boolean>;
}

/** The worker program for a scan, which takes a QueryFilter as its parameter. */
export function queryProgram(): URL {
  return workerFile('web/search/record-query');
}

/** Matches the records that the console's Search finds with this query. Throws SearchError, whose status is 400. */
export function queryMatcher(filter: QueryFilter, decoder: Decoder): QueryMatcher {
  const { topic, query, nowMs, keyFormat, valueFormat } = filter;
  const context = { nowMs, dates: dateStyle(nowMs), fields: new RequestFields(), scoring: undefined, named: new Map() };
  const clause = compileQuery({ chronik_query: { query } }, context);
  // With a named format, bytes that look like text may be decoded to something else.
  const mayMatch = keyFormat === undefined && valueFormat === undefined ? rawFilter(clause.prefilter) : undefined;
  const isMatch = (document: Document): boolean => clause.score(document) !== NO_MATCH;
  return {
    ...(mayMatch === undefined ? {} : { canSkip: (batches: Buffer) => !mayMatch([batches]) && arePlain(batches) }),
    match(record, partition) {
      const document = toDocument(record, topic, partition, decoder, filter);
      return document instanceof Promise ? document.then(isMatch) : isMatch(document);
    },
  };
}
