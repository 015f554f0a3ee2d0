import { type Clock, IntervalTask, type Logger } from '../../base/index.ts';
import type { ObjectStore } from '../../object-store/index.ts';
import { isExpired, type PartObject, parsePartKey } from '../../web/api/index.ts';

/** The time between two listings of a partition that has parts, unless orphans are searched more often. */
const SWEEP_MS = 30 * 60_000;
const CHECK_MS = 60_000;
/** A former leader gives up an upload within this time. */
const LATE_UPLOADS_MS = 3_600_000;
const BATCH_MAX = 1_000;

/** A partition that this node leads, and that uses the object store or has used it. */
export interface SweptPartition {
  readonly prefix: string;
  /** The offsets whose parts are wanted now. Empty if the topic is compacted, or not searchable, or has left the store. */
  wanted(): { readonly from: number; readonly to: number };
  confirmLeadership(): Promise<boolean>;
}

export interface PartSweepOptions {
  /** Refuses deletions if another cluster owns it. */
  readonly store: Pick<ObjectStore, 'list' | 'remove'>;
  readonly partitions: () => Iterable<SweptPartition>;
  readonly orphanSearchMs: () => number;
  readonly clock: Clock;
  readonly logger: Logger;
}

interface Times {
  readonly sweptMs: number;
  /** When the partition last had parts, or could get some. */
  readonly usedMs: number;
}

/**
 * Deletes the parts of search indexes from the object store. The node does it, because its web process may not run. It
 * decides by the keys alone, so it finds what crashes and former leaders have left.
 */
export function sweepParts(options: PartSweepOptions): IntervalTask {
  const { clock, logger, orphanSearchMs } = options;
  /** By prefix. An entry outlasts a short loss of the leadership, so that frequent elections delay no deletion. */
  const known = new Map<string, Times & { readonly ledMs: number }>();
  const intervalMs = (): number => Math.min(CHECK_MS, orphanSearchMs());
  const run = async (signal: AbortSignal): Promise<void> => {
    const paceMs = Math.min(SWEEP_MS, orphanSearchMs());
    for (const partition of [...options.partitions()]) {
      if (signal.aborted) return;
      const [{ prefix }, { from, to }, nowMs] = [partition, partition.wanted(), clock.monotonicMs()];
      // A new leader does not know when the last sweep was, so one is due at its next check.
      let { sweptMs, usedMs }: Times = known.get(prefix) ?? { sweptMs: nowMs + intervalMs() - paceMs, usedMs: nowMs };
      if (from < to) usedMs = nowMs;
      if (nowMs - sweptMs >= (sweptMs - usedMs < LATE_UPLOADS_MS ? paceMs : orphanSearchMs()))
        try {
          if ((await sweep(partition, options, paceMs, signal)) > 0) usedMs = nowMs;
          sweptMs = nowMs;
        } catch (error) {
          // The uploads report a store that fails.
          logger.debug({ err: error }, `the parts in ${prefix} are swept later`);
        }
      known.set(prefix, { sweptMs, usedMs, ledMs: nowMs });
    }
    for (const [prefix, { ledMs }] of known) if (clock.monotonicMs() - ledMs > LATE_UPLOADS_MS) known.delete(prefix);
  };
  // A request to the store must not delay the stop of the node.
  const untilAbort = (signal: AbortSignal): Promise<void> =>
    new Promise((resolve) => {
      const end = (): void => {
        signal.removeEventListener('abort', end);
        resolve();
      };
      signal.addEventListener('abort', end);
      void run(signal).then(end);
    });
  return new IntervalTask({ clock, intervalMs, run: untilAbort });
}

/** Returns the number of objects that it has found. */
async function sweep(
  partition: SweptPartition,
  { store, clock }: PartSweepOptions,
  paceMs: number,
  signal: AbortSignal,
): Promise<number> {
  const objects: PartObject[] = [];
  for await (const { key } of store.list(partition.prefix)) {
    signal.throwIfAborted();
    const object = parsePartKey(key);
    if (object !== undefined) objects.push(object);
  }
  if (objects.length === 0) return 0;
  // A former leader would take the newest parts for those of an abandoned history.
  if (!(await partition.confirmLeadership())) throw new Error('another node leads the partition');
  const keys = unneededParts(objects, partition.wanted(), clock.wallMs(), paceMs).map(({ key }) => key);
  for (let at = 0; at < keys.length; at += BATCH_MAX) {
    signal.throwIfAborted();
    await store.remove(keys.slice(at, at + BATCH_MAX));
  }
  return objects.length;
}

/**
 * The objects outside the wanted offsets, and those whose offsets others have too. An older object may be the damaged
 * one that is just being replaced in pieces, so it displaces a newer one only after `patienceMs`.
 */
export function unneededParts(
  objects: readonly PartObject[],
  { from, to }: ReturnType<SweptPartition['wanted']>,
  nowMs: number,
  patienceMs: number,
): PartObject[] {
  const unneeded = new Set(objects.filter((each) => each.next > to || isExpired(each, from, nowMs)));
  for (const group of overlapping(objects.filter((each) => !unneeded.has(each))))
    for (const object of group.toSorted((a, b) => a.timeMs - b.timeMs)) {
      const isSettled = Math.abs(nowMs - object.timeMs) >= patienceMs;
      let reached = Math.max(object.first, from);
      for (const other of group) {
        const mayReplace = other.timeMs > object.timeMs || (isSettled && other.kind === object.kind);
        if (other !== object && mayReplace && other.first <= reached && !unneeded.has(other))
          reached = Math.max(reached, other.next);
      }
      if (reached >= object.next) unneeded.add(object);
    }
  return [...unneeded];
}

/** Groups of objects that are connected by common offsets, each in the order of its first offsets. */
function overlapping(objects: readonly PartObject[]): PartObject[][] {
  const groups: PartObject[][] = [];
  let end = 0;
  for (const object of objects.toSorted((a, b) => a.first - b.first)) {
    if (object.first < end) groups.at(-1)!.push(object);
    else groups.push([object]);
    end = Math.max(end, object.next);
  }
  return groups;
}
