import { crc32 } from 'node:zlib';
import { durationMs, isAlert, type SavedQuery } from '../../../saved-queries/index.ts';

/** Alerts are spread over up to this part of their interval, so that they do not all wait for each other. */
const SPREAD_MS = 60_000;
/** The searches of one slot can share their reading. */
const SLOTS = 10;
/** After a pause, such as a failover, an alert looks at the windows that it has missed within this time. */
const ALERT_CATCH_UP_MS = 120_000;

/**
 * The time that the next run is for, which is the end of its window. The run is due `delay` later. Schedules tick at
 * the multiples of their interval since 1970, and make up for every window that they have missed and that is whole.
 */
export function nextTick(
  query: SavedQuery,
  progress: Pick<SavedQuery['progress'], 'lastMs' | 'savedMs' | 'wholeFromMs'>,
  nowMs: number,
) {
  const { name, owner, definition, savedMs } = query;
  const [everyMs, readyMs] = [durationMs(definition.every), nowMs - durationMs(definition.delay)];
  // Each change of the user restarts a SQL engine, so the alerts of one owner follow each other.
  const slot = crc32(definition.sql === undefined ? name : owner.name) % SLOTS;
  const phaseMs = isAlert(definition) ? (slot * Math.min(everyMs, SPREAD_MS)) / SLOTS : 0;
  const tickAt = (ms: number): number => Math.floor((ms - phaseMs) / everyMs) * everyMs + phaseMs;
  const { lastMs } = progress;
  const hasWindow = definition.window !== undefined;
  if (hasWindow && !isAlert(definition)) {
    if (lastMs === undefined) return tickAt(readyMs);
    const lost = Object.values((progress.savedMs === savedMs && progress.wholeFromMs) || {});
    return tickAt(lost.reduce((last, ms) => Math.max(last, ms + durationMs(definition.window) - 1), lastMs)) + everyMs;
  }
  if (lastMs === undefined || progress.savedMs !== savedMs) return readyMs;
  return Math.max(tickAt(lastMs) + everyMs, tickAt(readyMs - (hasWindow ? ALERT_CATCH_UP_MS : 0)));
}
