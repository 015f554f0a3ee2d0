// Turns one run of a schedule or an alert into what is to be committed.
import { counted, HttpError, listed } from '../../../base/index.ts';
import { isObject, parseJson, toJson } from '../../../decoding/index.ts';
import {
  ANONYMOUS,
  type Change,
  type Commit,
  durationMs,
  type Group,
  isAlert,
  lasting,
  nextGroups,
  type Progress,
  type RunReport,
  type SavedQuery,
} from '../../../saved-queries/index.ts';
import type { WebServices } from '../../api/index.ts';
import { CLUSTER_TABLES } from '../../sql/index.ts';
import { activeButGone, deletedSince, firstPart, newRecords, offsetCount, positionsAfter } from '../new-records.ts';
import {
  conditionsOf,
  GROUPS_MAX,
  lacking,
  measure,
  NO_LABEL,
  RUN_LIMITS,
  type Run,
  rowsOf,
  searchOf,
  sqlRows,
  subjectOf,
  tooManyGroups,
  topicsIn,
} from '../results.ts';
import { fieldOf, find, textOf } from '../searches.ts';
import { openOutput, outputOf, type Row } from './output.ts';
import { nextTick } from './ticks.ts';
import { checkWindow } from './window-losses.ts';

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
  /** The topics that its rows and groups tell about. */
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
  const read = await (isAlert(definition) ? alertOutcome(query, run, atMs) : scheduleOutcome(run));
  checkTopics(query, read.topics);
  const { known, loss: lossSince } = await checkRecords(query, run, read.topics, atMs);
  const loss = all?.loss ?? lossSince;
  // A figure without the lost records would be wrong, and could resolve an alert. With new records, the next run reads
  // those that are left. Only the matches of a search are right by themselves.
  const copiesMatches = records !== undefined && definition.sql === undefined && !isAlert(definition);
  const isSkipped = loss !== undefined && !copiesMatches;
  const outcome: Outcome = isSkipped
    ? {
        topics: [...new Set([...read.topics, ...(query.reads ?? [])])],
        rows: [],
        notified: [],
        progress: {},
        report: {},
      }
    : read;
  const { error: _, windowStart: _start, wholeFromMs: _whole, ...kept } = before;
  const health = healthOf(query, loss, atMs);
  const rows = [...changeRows(query, health.changes, atMs), ...outcome.rows];
  const progress: Progress = {
    ...kept,
    ...outcome.progress,
    ...health.progress,
    ...known,
    serial: before.serial + 1,
    savedMs,
    lastMs: atMs,
    ...(records !== undefined && { positions: positionsAfter(isSkipped ? firstPart(records, 0) : records) }),
    ...(loss !== undefined && { loss: { message: loss, atMs: Date.now() } }),
  };
  const partitions = rows.length > 0 ? await openOutput(services.kafka, definition) : 1;
  const commit = {
    name,
    savedMs,
    reads: outcome.topics.toSorted(),
    ...withNotices(query, progress, [...health.notified, ...outcome.notified], atMs),
    ...outputOf(definition, rows, { partitions, serial: progress.serial, timestamp: atMs }),
  };
  const hasMore = all !== undefined && !isSkipped && offsetCount(records!) < offsetCount(all);
  return { commit, report: outcome.report, hasMore };
}

/** Finds what was deleted of the records that a run has read. `known` is for the progress. */
async function checkRecords(query: SavedQuery, run: Run, topics: readonly string[], atMs: number) {
  const [{ definition, savedMs, progress }, { services, scope }] = [query, run];
  const isContinued = progress.savedMs === savedMs;
  if (scope.window !== undefined) {
    const nextMs = nextTick(query, { lastMs: atMs, savedMs }, atMs) - durationMs(definition.window);
    const names = (definition.sql === undefined ? await topicsIn(run) : topics).filter(
      (topic) => topic !== CLUSTER_TABLES,
    );
    return checkWindow(services, names, progress, { fromMs: scope.window.fromMs, nextMs, isContinued });
  }
  if (scope.records === undefined) return { known: {}, loss: undefined };
  const names = scope.records.topics.map(({ topic }) => topic);
  const [gone] = isContinued ? activeButGone(progress.positions ?? {}, names) : [];
  const loss = gone && `${gone} was deleted, so its last records may not have been read`;
  return { known: {}, loss: loss ?? (await deletedSince(services.kafka, scope.records)) };
}

/** A failed run changes no group and no position. `partitions` is that of the alert's topic, if it can be written. */
export function failureOf(query: SavedQuery, message: string, atMs: number, partitions: number | undefined): Commit {
  const { name, definition, savedMs, reads, progress: before } = query;
  const health = healthOf(query, message, atMs);
  const serial = before.serial + 1;
  const rows = partitions === undefined ? [] : changeRows(query, health.changes, atMs);
  return {
    name,
    savedMs,
    reads,
    ...withNotices(query, { ...before, ...health.progress, serial }, health.notified, atMs),
    ...outputOf(definition, rows, { partitions: partitions ?? 1, serial, timestamp: atMs }),
  };
}

/** Begins, continues or ends the state `error`. `changes` are for the topic, and `notified` for the receivers. */
function healthOf(
  { progress: { error }, mutedUntilMs }: SavedQuery,
  message: string | undefined,
  atMs: number,
): Pick<Outcome, 'progress' | 'notified'> & { readonly changes: readonly Change[] } {
  const [sinceMs, wasNotified] = [error?.sinceMs ?? atMs, error?.isNotified === true];
  if (message === undefined) {
    const changes: Change[] = error ? [{ state: 'recovered', labels: {}, value: null, sinceMs }] : [];
    return { progress: {}, changes, notified: wasNotified ? changes : [] };
  }
  const change: Change = { state: 'error', labels: {}, value: null, sinceMs, message };
  const isNews = mutedUntilMs === null && !wasNotified;
  return {
    progress: { error: { message, sinceMs, isNotified: isNews || wasNotified } },
    changes: error ? [] : [change],
    notified: isNews ? [change] : [],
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

/**
 * Somebody else may own a view that the query uses, and must not make it copy a topic that only its owner may read.
 * Nor may a view take the place of a deleted topic of its name.
 */
function checkTopics({ definition: { sql, into }, reads }: SavedQuery, topics: readonly string[]): void {
  if (into !== undefined && topics.includes(into)) throw new HttpError(400, `it would read its own topic ${into}`);
  if (sql === undefined || reads === null) return;
  const added = topics.filter((topic) => !reads.includes(topic));
  if (added.length > 0)
    throw new HttpError(409, `a view has changed, so that it now reads ${listed(added)}: save it again to allow that`);
  const lost = reads.filter((topic) => !topics.includes(topic));
  if (lost.length > 0)
    throw new HttpError(409, `because of a view, it no longer reads ${listed(lost)}: save it again to allow that`);
}

async function scheduleOutcome(run: Run): Promise<Outcome> {
  const { rows: values, isTruncated, topics, warnings } = await rowsOf(run);
  const { rowsMax, bytesMax } = RUN_LIMITS;
  if (isTruncated) throw new TooMuchError(400, `a run can write ${counted(rowsMax, 'row')} and ${bytesMax >> 20} MB`);
  const keyOf = (value: string, names: readonly string[]): string => {
    const row = parseJson(value);
    const parts = names.map((name) => fieldOf(row, name));
    // Such matches would share one key, so that compaction would delete all but the last.
    const missing = names[parts.indexOf(undefined)];
    if (missing !== undefined)
      throw new HttpError(
        400,
        `a match lacks the key ${missing}: to skip those, add _exists_:${missing} to the search`,
      );
    return parts.length === 1 ? textOf(parts[0]) : toJson(parts);
  };
  const { key } = run.definition;
  const rows = values.map((value) => ({ key: key === undefined ? null : keyOf(value, key), value }));
  return { topics, rows, notified: [], progress: { groups: [] }, report: { rows: rows.length, warnings } };
}

async function alertOutcome(query: SavedQuery, run: Run, atMs: number): Promise<Outcome> {
  const { definition, progress, mutedUntilMs } = query;
  const { values, topics, warnings } = await measure(run);
  const subject = subjectOf(definition);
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
  // Lines and silent groups may stem from a topic that was deleted since, which still decides who sees them.
  const hasPast = next.groups.some((group) => group.lines !== undefined || !current.has(keyOf(group)));
  return {
    topics: definition.sql === undefined && hasPast ? [...new Set([...topics, ...(query.reads ?? [])])] : topics,
    rows: changeRows(query, next.changes, atMs),
    notified: next.notified.map(withLines),
    progress: { subject, groups: next.groups.map(withLines) },
    report: { values: Object.fromEntries(active.map((key) => [key, current.get(key) ?? null])), warnings },
  };
}

/** The newest matches of a group. */
async function linesOf(run: Run, { labels }: Change): Promise<string[]> {
  const hitsOf = async (filters: readonly object[]) =>
    (await find(run.services, { ...searchOf(run), filters }, { size: LINES }, run.signal)).hits.hits;
  const exact = await hitsOf(
    Object.entries(labels).map(([field, label]) =>
      label === NO_LABEL ? lacking(field) : { term: { [`${field}.keyword`]: label } },
    ),
  );
  // `==` also finds times and a record's own fields, but not every name can stand before it. The alert fires anyway.
  const equal = conditionsOf(labels).map((query) => ({ chronik_query: { query } }));
  const hits = exact.length > 0 ? exact : await hitsOf(equal).catch(() => []);
  return hits.map(({ _source: { timestamp, value } }) => {
    const message = isObject(value) ? MESSAGE_FIELDS.map((name) => value[name]).find((each) => each) : undefined;
    const line = `${new Date(timestamp).toJSON()} ${textOf(message ?? value)}`;
    return line
      .slice(0, LINE_LENGTH)
      .toWellFormed()
      .replaceAll(/\p{Cc}+/gu, ' ');
  });
}

/**
 * The records have no matching lines, since those who read them may not be allowed to read the lines. All users share
 * the default topic, and a right to it says nothing about their topics, so it gets only what the metrics show too.
 */
function changeRows({ name, definition, owner }: SavedQuery, changes: readonly Change[], atMs: number): Row[] {
  const isShared = definition.into === undefined && owner.name !== ANONYMOUS;
  return (isAlert(definition) ? changes : []).map(({ state, labels, value, sinceMs, message }) => {
    const [time, since] = [atMs, sinceMs].map((ms) => new Date(ms).toJSON());
    const details = isShared ? {} : { labels, value, message };
    return { key: name, value: JSON.stringify({ alert: name, state, time, since, ...details }) };
  });
}

/** A receiver that was added since the last run gets what the others already know, once the query is not muted. */
function withNotices(
  { definition: { notify = [] }, mutedUntilMs }: SavedQuery,
  progress: Progress,
  news: readonly Change[],
  atMs: number,
): Pick<Commit, 'progress' | 'notices'> {
  const isKnown = (receiver: string): boolean => progress.receivers?.includes(receiver) === true;
  const receivers = mutedUntilMs === null ? notify : notify.filter(isKnown);
  const notices = receivers.flatMap((receiver) => {
    const changes = isKnown(receiver) ? news : lasting(progress);
    return changes.length === 0 ? [] : { receiver, serial: progress.serial, atMs, changes };
  });
  return { progress: { ...progress, receivers }, notices };
}
