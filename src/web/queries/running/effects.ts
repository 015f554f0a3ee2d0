// Turns one run of a schedule or an alert into what is to be committed.
import { crc32 } from 'node:zlib';
import { counted, HttpError, listed } from '../../../base/index.ts';
import { isObject, parseJson, toJson } from '../../../decoding/index.ts';
import {
  type Change,
  type Commit,
  durationMs,
  type Group,
  isAlert,
  nextGroups,
  type Progress,
  type RunReport,
  type SavedQuery,
} from '../../../saved-queries/index.ts';
import type { WebServices } from '../../api/index.ts';
import { CLUSTER_TABLES } from '../../sql/index.ts';
import { firstPart, newRecords, offsetCount, positionsAfter } from '../new-records.ts';
import {
  GROUPS_MAX,
  lacking,
  measure,
  NO_LABEL,
  RUN_LIMITS,
  type Run,
  rowsOf,
  searchOf,
  sqlRows,
  tooManyGroups,
  topicsIn,
} from '../results.ts';
import { fieldOf, find, textOf } from '../searches.ts';
import { openOutput, outputOf, type Row } from './output.ts';

/** The groups of an alert are in the metadata. */
const GROUPS_LENGTH_MAX = 128 * 1024;
/** Limits for the matching lines of firing groups, which are in the metadata too. */
const [SAMPLED_GROUPS, LINES, LINE_LENGTH] = [10, 3, 300];
const MESSAGE_FIELDS = ['message', 'msg', 'body', 'log'];

export interface Effect {
  readonly commit: Commit;
  readonly report: RunReport;
  /** The run has read only a part of the new records. */
  readonly hasMore: boolean;
}

/** Half as many new records might have worked. */
export class TooMuchError extends HttpError {}

interface Outcome {
  readonly topics: readonly string[];
  readonly rows: readonly Row[];
  readonly notified: readonly Change[];
  readonly progress: Partial<Progress>;
  readonly report: RunReport;
}

/** Runs a query for the time `atMs`. `share` is the part of the new records that it reads. */
export async function effectOf(
  query: SavedQuery,
  services: WebServices,
  { atMs, share, signal }: { readonly atMs: number; readonly share: number; readonly signal: AbortSignal },
): Promise<Effect> {
  const { name, definition, savedMs, progress: before } = query;
  const window =
    definition.window === undefined ? undefined : { fromMs: atMs - durationMs(definition.window), toMs: atMs };
  const hasWorked = before.savedMs === savedMs && before.error === undefined;
  const whole: Run = { services, name, definition, scope: { window }, signal, isScheduled: true, hasWorked };
  const all = definition.newRecords ? await unreadRecords(query, whole) : undefined;
  const records = all && firstPart(all, share);
  const run = { ...whole, scope: { window, records } };
  const outcome = await (isAlert(definition) ? alertOutcome(query, run, atMs) : scheduleOutcome(run));
  checkTopics(query, outcome.topics);
  const { error, ...kept } = before;
  const recovered: Change[] = error ? [{ state: 'recovered', labels: {}, value: null, sinceMs: error.sinceMs }] : [];
  const rows = [...changeRows(query, recovered, atMs), ...outcome.rows];
  const progress: Progress = {
    ...kept,
    ...outcome.progress,
    serial: before.serial + 1,
    savedMs,
    lastMs: atMs,
    ...(records !== undefined && { positions: positionsAfter(records) }),
    ...(all?.loss !== undefined && { loss: { message: all.loss, atMs } }),
  };
  const partitions = rows.length > 0 ? await openOutput(services.kafka, definition) : 1;
  const commit = {
    name,
    savedMs,
    progress,
    reads: outcome.topics.toSorted(),
    notices: noticesOf(query, [...(error?.isNotified ? recovered : []), ...outcome.notified], atMs),
    ...outputOf(definition, rows, { partitions, serial: progress.serial, timestamp: atMs }),
  };
  return { commit, report: outcome.report, hasMore: all !== undefined && offsetCount(records!) < offsetCount(all) };
}

/** A failed run changes no group and no position. `partitions` is that of the alert's topic, if it can be written. */
export function failureOf(query: SavedQuery, message: string, atMs: number, partitions: number | undefined): Commit {
  const { name, definition, savedMs, reads, progress: before, mutedUntilMs } = query;
  const sinceMs = before.error?.sinceMs ?? atMs;
  const change: Change = { state: 'error', labels: {}, value: null, sinceMs, message };
  const isNews = mutedUntilMs === null && before.error?.isNotified !== true;
  const error = { message, sinceMs, isNotified: isNews || before.error?.isNotified === true };
  const serial = before.serial + 1;
  const rows = before.error === undefined && partitions !== undefined ? changeRows(query, [change], atMs) : [];
  return {
    name,
    savedMs,
    reads,
    progress: { ...before, serial, error },
    notices: noticesOf(query, isNews ? [change] : [], atMs),
    ...outputOf(definition, rows, { partitions: partitions ?? 1, serial, timestamp: atMs }),
  };
}

/** A schedule begins with all records, and an alert with those since it was saved. */
async function unreadRecords({ definition, reads, progress, savedMs }: SavedQuery, run: Run) {
  const topics =
    definition.sql === undefined
      ? await topicsIn(run)
      : (reads ?? (await sqlRows(run, RUN_LIMITS, true)).topics).filter((topic) => topic !== CLUSTER_TABLES);
  const start = isAlert(definition) ? { timestampMs: savedMs } : 'earliest';
  return newRecords(run.services.kafka, topics, progress.positions ?? {}, start);
}

/** Somebody else may own a view that the query uses, and must not make it copy a topic that only its owner may read. */
function checkTopics({ definition: { sql, into }, reads }: SavedQuery, topics: readonly string[]): void {
  if (into !== undefined && topics.includes(into)) throw new HttpError(400, `it would read its own topic ${into}`);
  const added = sql === undefined || reads === null ? [] : topics.filter((topic) => !reads.includes(topic));
  if (added.length > 0)
    throw new HttpError(409, `a view has changed, so that it now reads ${listed(added)}: save it again to allow that`);
}

async function scheduleOutcome(run: Run): Promise<Outcome> {
  const { rows: values, isTruncated, topics, warnings } = await rowsOf(run);
  const { rowsMax, bytesMax } = RUN_LIMITS;
  if (isTruncated) throw new TooMuchError(400, `a run can write ${counted(rowsMax, 'row')} and ${bytesMax >> 20} MB`);
  const keyOf = (value: string, names: readonly string[]): string => {
    const row = parseJson(value);
    const parts = names.map((name) => fieldOf(row, name) ?? null);
    return parts.length === 1 ? textOf(parts[0]) : toJson(parts);
  };
  const { key } = run.definition;
  const rows = values.map((value) => ({ key: key === undefined ? null : keyOf(value, key), value }));
  return { topics, rows, notified: [], progress: { groups: [] }, report: { rows: rows.length, warnings } };
}

async function alertOutcome(query: SavedQuery, run: Run, atMs: number): Promise<Outcome> {
  const { definition, progress, mutedUntilMs } = query;
  const { values, topics, warnings } = await measure(run);
  const subject = crc32(JSON.stringify([definition.sql, definition.topics, definition.search, definition.by]));
  const isOtherSubject = subject !== progress.subject;
  const next = nextGroups(progress.groups ?? [], values, {
    definition,
    atMs,
    isMuted: mutedUntilMs !== null,
    isOtherSubject,
  });
  if (next.groups.length > GROUPS_MAX || JSON.stringify(next.groups).length > GROUPS_LENGTH_MAX) throw tooManyGroups();
  const keyOf = ({ labels }: Pick<Group, 'labels'>): string => JSON.stringify(labels);
  const room = SAMPLED_GROUPS - next.groups.filter(({ lines }) => lines !== undefined).length;
  const sampled =
    definition.sql === undefined ? next.notified.filter((each) => each.state === 'firing' && each.value) : [];
  const samples = new Map<string, { readonly lines: string[] }>();
  for (const change of sampled.slice(0, room)) samples.set(keyOf(change), { lines: await linesOf(run, change) });
  const withLines = <Each extends Group | Change>(each: Each): Each => ({ ...each, ...samples.get(keyOf(each)) });
  const current = new Map(values.map((each) => [keyOf(each), each.value]));
  const active = next.groups.filter(({ state }) => state !== 'ok').map(keyOf);
  return {
    topics,
    rows: changeRows(query, next.changes, atMs),
    notified: next.notified.map(withLines),
    progress: { subject, groups: next.groups.map(withLines) },
    report: { values: Object.fromEntries(active.map((key) => [key, current.get(key) ?? null])), warnings },
  };
}

/** The newest matches of a group. */
async function linesOf(run: Run, { labels }: Change): Promise<string[]> {
  const filters = Object.entries(labels).map(([field, label]) =>
    label === NO_LABEL ? lacking(field) : { term: { [`${field}.keyword`]: label } },
  );
  const { hits } = await find(run.services, { ...searchOf(run), filters }, { size: LINES }, run.signal);
  return hits.hits.map(({ _source: { timestamp, value } }) => {
    const message = isObject(value) ? MESSAGE_FIELDS.map((name) => value[name]).find((each) => each) : undefined;
    const line = `${new Date(timestamp).toJSON()} ${textOf(message ?? value)}`;
    return line
      .slice(0, LINE_LENGTH)
      .toWellFormed()
      .replaceAll(/\p{Cc}+/gu, ' ');
  });
}

/** The records have no matching lines, since those who read them may not be allowed to read the lines. */
function changeRows({ name, definition }: SavedQuery, changes: readonly Change[], atMs: number): Row[] {
  return (isAlert(definition) ? changes : []).map(({ state, labels, value, sinceMs, message }) => {
    const [time, since] = [atMs, sinceMs].map((ms) => new Date(ms).toJSON());
    return { key: name, value: JSON.stringify({ alert: name, state, labels, value, time, since, message }) };
  });
}

function noticesOf({ definition, progress }: SavedQuery, changes: readonly Change[], atMs: number): Commit['notices'] {
  const receivers = changes.length === 0 ? [] : (definition.notify ?? []);
  return receivers.map((receiver) => ({ receiver, serial: progress.serial + 1, atMs, changes }));
}
