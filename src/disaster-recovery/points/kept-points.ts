// Which recovery points stay, and which objects they need. Pure.
import type { RecoveryPoint } from '../../copies/index.ts';
import { isBackupKey, manifestsByAge, manifestsPrefix, parseObjectKey, type Unneeded } from '../../tiering/index.ts';
import { partOf } from '../format/keys.ts';

/** Limits the controller's memory, and the versions of each object in the store. */
const EARLIER_POINTS_MAX = 30;

/** The earlier points that stay at `nowMs`, spread evenly over the retention. `points`: oldest first. */
export function retainedPoints(points: readonly RecoveryPoint[], nowMs: number, retentionMs: number): RecoveryPoint[] {
  const kept: RecoveryPoint[] = [];
  for (const point of points) {
    const isApart = kept.every(({ timeMs }) => Math.abs(point.timeMs - timeMs) >= retentionMs / EARLIER_POINTS_MAX);
    // A point from a clock that was far ahead must not stay for ever.
    if (isApart && Math.abs(nowMs - point.timeMs) < retentionMs) kept.push(point);
  }
  return kept;
}

/** Whether the point names the object, or a manifest that may name it. Reads no manifest, and errs towards keeping. */
export function needs({ parts }: RecoveryPoint, { key, since }: Unneeded): boolean {
  const [folder, version] = partOf(key);
  if (version === '') return [...parts.keys()].some((name) => name.startsWith(folder));
  const segment = since === undefined ? undefined : parseObjectKey(key);
  if (segment?.baseOffset === undefined) return parts.get(folder) === version;
  const manifests = manifestsPrefix(segment.id);
  if (!parts.has(manifests)) return false;
  const named = manifests + parts.get(manifests);
  const { term, counter } = parseObjectKey(named)!;
  // Restored segments keep the names of their source, and clocks differ, so neither number decides alone.
  const isNewer = term > 0 && !isBackupKey(key) && segment.term >= term && segment.counter > counter;
  return !isNewer && manifestsByAge(named, since!) < 0;
}
