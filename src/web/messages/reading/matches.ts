import { counted, HttpError, workerFile } from '../../../base/index.ts';
import { formerNames } from '../../../decoding/index.ts';
import type { WebServices } from '../../api/index.ts';
import { heldIn, type ScanEvent, type ScanHit, Scanner, type ScanProgress } from '../../scan/index.ts';
import { findSkips, type QueryFilter, queryMatcher, queryProgram, topicTypes } from '../../search/index.ts';
import type { MessagesContext } from '../context.ts';
import { type Filter, type FilterMatcher, makeFilter } from '../filter/make-filter.ts';
import { FilterError } from '../filter/sandbox.ts';
import type { FilterFaults } from '../filter/script-matcher.ts';
import type { FoundRecord } from './found-record.ts';
import type { Place } from './place.ts';
import type { Formats } from './preview.ts';

type RecordFilter = Filter | QueryFilter;

export interface AskedFilter extends Formats {
  readonly filter?: string;
  readonly search?: string;
  readonly query?: string;
  readonly timeZone?: string;
}

/** Undefined: every record matches. Throws HttpError if the filter or the query has a mistake. */
export async function readFilter(
  topic: string,
  { filter = '', search = '', query = '', timeZone, keyFormat, valueFormat }: AskedFilter,
  { schemas, host, sides }: MessagesContext,
): Promise<RecordFilter | undefined> {
  if (query.trim() !== '') {
    if (filter.trim() !== '' || search !== '')
      throw new HttpError(400, 'query cannot be combined with filter or search: use one of them');
    const analyzer = await host.ownNode.ask('analyzer', topic);
    const asked = {
      topic,
      keyFormat,
      valueFormat,
      query,
      timeZone,
      nowMs: Date.now(),
      analyzer,
      types: await topicTypes(host, topic, analyzer),
      formerNames: await formerNames(schemas, topic),
    };
    try {
      queryMatcher(asked, schemas);
    } catch (error) {
      throw new HttpError(400, `the query: ${(error as Error).message}`);
    }
    return asked;
  }
  if (filter.trim() === '') return search === '' ? undefined : { topic, keyFormat, valueFormat, text: search };
  const found = { topic, keyFormat, valueFormat, script: filter };
  try {
    await makeFilter(found, sides.decoder);
  } catch (error) {
    if (error instanceof FilterError) throw new HttpError(400, error.message);
    throw error;
  }
  return found;
}

/** A matcher for this thread. */
export async function localMatcher(filter: RecordFilter, { schemas, sides }: MessagesContext): Promise<FilterMatcher> {
  return 'query' in filter ? queryMatcher(filter, schemas) : makeFilter(filter, sides.decoder);
}

/** Looks for matching records, in worker threads. Waits while others look. */
export async function* scanMatches(
  { searches }: MessagesContext,
  services: WebServices,
  filter: RecordFilter,
  { order, ranges, readUncommitted }: Place,
  hitsMax: number,
  signal: AbortSignal,
): AsyncGenerator<ScanEvent, void> {
  const matcher = {
    program: 'query' in filter ? queryProgram() : workerFile('web/messages/filter'),
    parameter: filter,
  };
  const turn = searches.enter(services.user?.name);
  if (turn !== undefined) await turn;
  try {
    const task = { hitsMax, isNewestFirst: order === 'newest', readUncommitted };
    const skips = 'query' in filter ? await findSkips(services, { ...task, filter }, ranges, signal) : [];
    if (!signal.aborted)
      yield* new Scanner(services).scan(
        { topic: filter.topic, ranges, skips, order, matcher, hitsMax, readUncommitted, held: heldIn(ranges) },
        signal,
      );
  } finally {
    searches.leave(services.user?.name);
  }
}

export function foundHit({ partition, offset, timestampMs, key, value, headers }: ScanHit): FoundRecord {
  const record = {
    offset,
    timestamp: timestampMs,
    key: key && asBuffer(key),
    value: value && asBuffer(value),
    headers: headers.map((each) => ({ key: each.key, value: each.value && asBuffer(each.value) })),
  };
  return { partition, record };
}

function asBuffer({ buffer, byteOffset, byteLength }: Uint8Array): Buffer {
  return Buffer.from(buffer, byteOffset, byteLength);
}

/** The records for which a filter has thrown an error. Each thread has its own summary. */
export function faultsOf(summaries: readonly unknown[] = []): FilterFaults | undefined {
  const faults = summaries.filter((each) => each !== undefined) as FilterFaults[];
  if (faults.length === 0) return undefined;
  return { count: faults.reduce((sum, { count }) => sum + count, 0), first: faults[0]!.first };
}

/** Sentences about the records that a scan could not judge. */
export function unjudged(faults: FilterFaults | undefined, unreadable?: ScanProgress['unreadable']): string[] {
  const sentences: string[] = [];
  if (faults !== undefined) {
    const { message, partition, offset } = faults.first;
    sentences.push(
      `The filter throws an error for ${counted(faults.count, 'record')}, first at offset ${offset} of partition ${partition}: ${message}. Use ?. for fields that some records lack.`,
    );
  }
  if (unreadable !== undefined) {
    const { count, partition, offset, reason } = unreadable;
    sentences.push(
      `${counted(count, 'batch', 'batches')} cannot be read, first at offset ${offset} of partition ${partition}: ${reason}.`,
    );
  }
  return sentences;
}
