import type { SentRecord } from '../../../json-records/index.ts';
import { idOf } from '../../search/index.ts';
import { errorAnswer } from '../elastic.ts';
import { pathFilter } from '../filter-path.ts';
import type { Action } from './bulk-lines.ts';

/** What became of an action. */
export interface ItemResult {
  readonly action: Action;
  /** The topic, or the name in the request if it has none. */
  readonly index: string;
  readonly outcome: SentRecord | Error;
  readonly isUpdate: boolean;
}

/** What Filebeat and Logstash ask for. These answers are written directly, which costs a tenth of filtering them. */
const SHORT_PATHS = new Map([
  ['errors', false],
  ['errors,items.*.error,items.*.status', true],
  ['errors,items.*.error,items.*.status,items.*.failure_store', true],
]);

/**
 * Compiles `filter_path` to a function that writes the answer. Vector and Fluent Bit look for the text `"errors":…`, the
 * latter directly before `items` and only in the first 512 KB.
 */
export function answerWriter(
  paths: string | undefined,
): (results: readonly ItemResult[], tookMs: number, warnings: readonly string[]) => string {
  const filter = pathFilter(paths);
  const hasStatuses = SHORT_PATHS.get(paths ?? '');
  return (results, tookMs, warnings) => {
    const errors = `"errors":${results.some(({ outcome }) => outcome instanceof Error)}`;
    if (hasStatuses === false) return `{${errors}}`;
    if (hasStatuses) return `{${errors},"items":[${results.map(shortItem).join(',')}]}`;
    const notes = warnings.length === 0 ? '' : `,"warnings":${JSON.stringify(warnings)}`;
    return filter(`{"took":${Math.round(tookMs)},${errors},"items":[${results.map(wholeItem).join(',')}]${notes}}`);
  };
}

function shortItem({ action, outcome, isUpdate }: ItemResult): string {
  return `{"${action.name}":{${outcome instanceof Error ? failure(outcome) : `"status":${isUpdate ? 200 : 201}`}}}`;
}

function wholeItem({ action: { name, id }, index, outcome, isUpdate }: ItemResult): string {
  if (outcome instanceof Error)
    return `{"${name}":{"_index":${JSON.stringify(index)},"_id":${JSON.stringify(id ?? null)},${failure(outcome)}}}`;
  const { partition, offset } = outcome;
  // The name of a topic needs no escapes.
  const shown = id === undefined ? `"${idOf({ topic: index, partition, offset })}"` : JSON.stringify(id);
  const result = isUpdate ? '"result":"updated","status":200' : '"result":"created","status":201';
  return `{"${name}":{"_index":"${index}","_id":${shown},"_version":1,${result}}}`;
}

/** Logstash retries an item for ever unless its status is 400, 404 or 409. */
function failure(cause: Error): string {
  const { status, error } = errorAnswer(cause);
  return `"status":${status === 413 ? 400 : status},"error":${JSON.stringify({ type: error.type, reason: error.reason })}`;
}
