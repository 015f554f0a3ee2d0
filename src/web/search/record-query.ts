import { workerFile } from '../../base/index.ts';
import type { AnalyzerName } from '../../config/index.ts';
import { Decoder, type FormerNames, type SchemaSource } from '../../decoding/index.ts';
import type { KafkaRecord } from '../../protocol/index.ts';
import type { Matcher } from '../scan/index.ts';
import { Analyzer } from '../values/index.ts';
import { type Document, type DocumentFormats, toDocument } from './document/document.ts';
import type { Field } from './document/field.ts';
import type { FieldTypes } from './document/field-types.ts';
import { needsOf } from './document/needs.ts';
import { RequestFields } from './document/request-fields.ts';
import { type Clause, NO_MATCH } from './query/clause.ts';
import { translate } from './query/comparisons.ts';
import { assertReadable, compileWithHints } from './query/compile.ts';
import { RawCheck } from './query/raw-check.ts';
import { dateStyle } from './time/date-style.ts';

/** A `chronik_query` as a filter for the records of one topic. Plain data, for worker threads. */
export interface QueryFilter extends DocumentFormats {
  readonly topic: string;
  readonly query: string;
  /** The value of `now`, the same in all threads. */
  readonly nowMs: number;
  readonly formerNames: FormerNames;
  readonly types?: FieldTypes;
  readonly analyzer: AnalyzerName;
  /** The zone of times that are compared with the timestamp. Default: UTC. */
  readonly timeZone?: string | undefined;
}

interface QueryMatcher extends Matcher {
  match(record: KafkaRecord, partition: number): boolean | Promise<boolean>;
}

/** The worker program for a scan, which takes a QueryFilter as its parameter. */
export function queryProgram(): URL {
  return workerFile('web/search/record-query');
}

export function queryClause(filter: QueryFilter): { readonly clause: Clause; readonly needed: readonly Field[] } {
  const { query, nowMs } = filter;
  const context = {
    nowMs,
    dates: dateStyle(nowMs),
    fields: new RequestFields(filter.formerNames, filter.types),
    analyzer: new Analyzer(filter.analyzer),
    scoring: undefined,
    named: new Map(),
    typed: [],
  };
  const clause = compileWithHints({ chronik_query: { query, time_zone: filter.timeZone } }, context);
  // Matches are sent as they are found, so a mistake cannot wait until none was. Without conditions, it is a text.
  if (translate(query).hasCondition || /\b(?:AND|OR|NOT)\b|\s[=!]==?\s/.test(query)) assertReadable(context.typed);
  return { clause, needed: context.fields.needed };
}

/** Matches the records that the console's Search finds with this query. Throws SearchError, whose status is 400. */
export function queryMatcher(filter: QueryFilter, schemas: SchemaSource): QueryMatcher {
  const { topic, keyFormat, valueFormat } = filter;
  const { clause, needed } = queryClause(filter);
  const decoder = new Decoder(schemas, { needsRegistry: true, followsCurrentSchema: true });
  const options = { keyFormat, valueFormat, needs: needsOf(needed) };
  // With a named format, bytes that look like text may be decoded to something else.
  const raw =
    keyFormat === undefined && valueFormat === undefined
      ? RawCheck.of(clause.prefilter, new Analyzer(filter.analyzer), decoder.forTopic(topic))
      : undefined;
  // Reading a few fields costs no more than searching the bytes of a single record.
  const rawForRecords = options.needs?.value.fields === undefined ? raw : undefined;
  const isMatch = (document: Document): boolean => clause.score(document) !== NO_MATCH;
  return {
    ...(raw === undefined ? {} : { canSkip: (batches: Buffer) => raw.canSkip(batches) }),
    match(record, partition) {
      if (rawForRecords?.canSkipRecord(record) === true) return false;
      const document = toDocument(record, topic, partition, decoder, options);
      return document instanceof Promise ? document.then(isMatch) : isMatch(document);
    },
  };
}
