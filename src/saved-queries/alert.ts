// The states of an alert, without I/O.
import { type Definition, durationMs, isAlert } from './definition.ts';
import type { Change, Group, ListedQuery, Measurement, Notice, Progress, SavedQuery } from './types.ts';

/** An alert on silence or on a low value forgets a group that has had no value for so long, such as a retired service. */
const FORGET_MS = 7 * 86_400_000;

interface Run {
  readonly definition: Definition;
  readonly atMs: number;
  readonly isMuted: boolean;
  /** The groups stem from another query, so that a missing one is not silent. */
  readonly isOtherSubject: boolean;
}

/** Applies a complete result. `changes` are for the topic, and `notified` for the receivers. */
export function nextGroups(
  before: readonly Group[],
  measured: readonly Measurement[],
  { definition, atMs, isMuted, isOtherSubject }: Run,
): { readonly groups: Group[]; readonly changes: Change[]; readonly notified: Change[] } {
  const byLabels = <Each extends Measurement>(all: readonly Each[]) =>
    new Map(all.map((each) => [JSON.stringify(each.labels), each]));
  // Users who see the present query may not be allowed to read the lines of the former one.
  const kept = isOtherSubject ? before.map(({ lines: _, ...group }) => group) : before;
  const [known, found] = [byLabels(kept), byLabels(measured)];
  const watchesAbsence = definition.above === undefined;
  const next = { groups: [] as Group[], changes: [] as Change[], notified: [] as Change[] };
  for (const [key, { labels }] of new Map<string, Measurement>([...known, ...found])) {
    const value = found.get(key)?.value ?? null;
    const old = known.get(key) ?? { labels, value, state: 'ok', sinceMs: atMs };
    const isOld = old.state !== 'ok' && atMs - old.sinceMs >= FORGET_MS;
    const isForgotten = watchesAbsence && !found.has(key) && (isOtherSubject || isOld);
    if (isForgotten || !isMet(definition, value)) {
      const reason = isOtherSubject ? 'the query has changed' : 'it has had no records for a week';
      const message = isForgotten ? { message: `the group is no longer watched: ${reason}` } : {};
      const change = { labels, value, state: 'resolved', sinceMs: old.sinceMs, ...message } as const;
      if (old.state !== 'ok') next.changes.push(change);
      if (old.isNotified) next.notified.push(change);
      if (watchesAbsence && !isForgotten)
        next.groups.push(old.state === 'ok' ? old : { labels, value, state: 'ok', sinceMs: atMs });
      continue;
    }
    const metMs = old.state === 'ok' ? 0 : atMs - old.sinceMs;
    const state = old.state === 'firing' || metMs >= durationMs(definition.for) ? 'firing' : 'pending';
    const group = state === old.state ? old : ({ labels, value, state, sinceMs: atMs } as Group);
    const change = { labels, value, state, sinceMs: group.sinceMs } as const;
    if (group !== old) next.changes.push(change);
    // A group that began to fire while the alert was muted is reported when that ends.
    const isNews = state === 'firing' && !group.isNotified && !isMuted;
    if (isNews) next.notified.push(change);
    next.groups.push(isNews ? { ...group, isNotified: true } : group);
  }
  return next;
}

function isMet({ above, below }: Definition, value: number | null): boolean {
  if (above !== undefined) return value !== null && value > above;
  return value === null || (below === undefined ? value === 0 : value < below);
}

/** What the receivers were told, and is still so. */
export function lasting({ groups = [], error }: Progress): Change[] {
  const firing = groups.flatMap((group): Change[] => (group.isNotified ? [{ ...group, state: 'firing' }] : []));
  return error?.isNotified ? [...firing, { ...error, state: 'error', labels: {}, value: null }] : firing;
}

/**
 * Ends what the receivers know and no run would end: `next` replaces the definition, or without it, the query is deleted.
 * Returns the progress and all notices that then wait; undefined if these stay as they are.
 */
export function retire(
  { definition: former, progress, notices }: SavedQuery,
  next: Definition | undefined,
  atMs: number,
): Pick<SavedQuery, 'progress' | 'notices'> | undefined {
  const known = progress.receivers ?? [];
  const receivers = known.filter((receiver) => next?.notify?.includes(receiver));
  const keepsGroups = next !== undefined && isAlert(next);
  const hasNoneToEnd = keepsGroups || !progress.groups?.some(({ isNotified }) => isNotified);
  if (receivers.length === known.length && (known.length === 0 || hasNoneToEnd)) return undefined;
  const serial = progress.serial + 1;
  const reason = keepsGroups ? 'this receiver was removed from it' : 'its definition has changed';
  const message = next === undefined ? 'it was deleted' : reason;
  const isDropped = (notice: Notice): boolean => notice.former === undefined && !receivers.includes(notice.receiver);
  const last = known.flatMap((receiver): Notice[] => {
    // A receiver that is removed may be broken for good, so of what waits for it, only the ends are kept.
    const waiting = notices
      .flatMap((notice) => (notice.receiver === receiver && isDropped(notice) ? notice.changes : []))
      .filter(({ state }) => state === 'resolved' || state === 'recovered');
    const ended = lasting(progress)
      .filter(({ state }) => !receivers.includes(receiver) || (state === 'firing' && !keepsGroups))
      .map(({ state, labels, sinceMs }): Change => {
        return { state: state === 'error' ? 'recovered' : 'resolved', labels, value: null, sinceMs, message };
      });
    const bySubject = new Map([...waiting, ...ended].map((each) => [JSON.stringify([each.state, each.labels]), each]));
    return bySubject.size === 0 ? [] : [{ receiver, serial, atMs, changes: [...bySubject.values()], former }];
  });
  return {
    progress: { ...progress, serial, receivers, ...(!keepsGroups && { groups: [] }) },
    notices: [...notices.filter((notice) => !isDropped(notice)), ...last],
  };
}

export function stateOf({ definition, progress, savedMs }: SavedQuery): ListedQuery['state'] {
  if (definition.every === undefined) return null;
  if (progress.error !== undefined) return 'error';
  const states = new Set(isAlert(definition) ? progress.groups?.map(({ state }) => state) : []);
  if (states.has('firing')) return 'firing';
  return states.has('pending') ? 'pending' : progress.savedMs === savedMs ? 'ok' : 'new';
}
