import { workerFile } from '../../../base/index.ts';
import { HttpError, type WebServices } from '../../api/index.ts';
import { type ScanEvent, type ScanHit, Scanner } from '../../scan/index.ts';
import type { MessagesContext } from '../context.ts';
import { type Filter, makeFilter } from '../filter/make-filter.ts';
import { FilterError } from '../filter/sandbox.ts';
import type { FoundRecord } from './found-record.ts';
import type { Place } from './place.ts';
import type { Formats } from './preview.ts';

/** Undefined: every record matches. Throws HttpError if the filter is no JavaScript. */
export async function readFilter(
  topic: string,
  { filter, search, keyFormat, valueFormat }: Formats & { readonly filter?: string; readonly search?: string },
  { sides }: MessagesContext,
): Promise<Filter | undefined> {
  if (filter === undefined || filter.trim() === '')
    return search === undefined || search === '' ? undefined : { topic, keyFormat, valueFormat, text: search };
  const found = { topic, keyFormat, valueFormat, script: filter };
  try {
    await makeFilter(found, sides.decoder);
  } catch (error) {
    if (error instanceof FilterError) throw new HttpError(400, error.message);
    throw error;
  }
  return found;
}

/** Looks for matching records, in worker threads. Waits while others look. */
export async function* scanMatches(
  { searches }: MessagesContext,
  services: WebServices,
  filter: Filter,
  { order, ranges }: Place,
  hitsMax: number,
  signal: AbortSignal,
): AsyncGenerator<ScanEvent, void> {
  const matcher = { program: workerFile('web/messages/filter'), parameter: filter };
  const turn = searches.enter();
  if (turn !== undefined) await turn;
  try {
    if (!signal.aborted)
      yield* new Scanner(services).scan({ topic: filter.topic, ranges, order, matcher, hitsMax }, signal);
  } finally {
    searches.leave();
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
