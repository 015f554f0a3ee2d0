// Which recovery points stay, and which objects they need. Pure.
import type { RecoveryPoint } from '../../recovery-points/index.ts';
import {
  isBackupKey,
  manifestsByAge,
  manifestsPrefix,
  parseObjectKey,
  parseTopicKey,
  type Unneeded,
} from '../../tiering/index.ts';
import { partOf } from '../format/keys.ts';

/** Limits the controller's memory, and the versions of each object in the store. */
const EARLIER_POINTS_MAX = 30;

/** The earlier points that stay at `nowMs`, spread evenly over the retention. `points`: oldest first. */
export function retainedPoints(
  points: readonly RecoveryPoint[],
  nowMs: number,
  retentionMs: number,
  intervalMs: number,
): RecoveryPoint[] {
  const spread: RecoveryPoint[] = [];
  for (const point of points) {
    const last = spread.at(-1);
    if (last === undefined || Math.abs(point.timeMs - last.timeMs) >= retentionMs / EARLIER_POINTS_MAX)
      spread.push(point);
    else if ((point.unreported?.length ?? 0) < (last.unreported?.length ?? 0)) spread[spread.length - 1] = point;
  }
  let [ageMs, nextMs] = [0, nowMs];
  const expired = spread.findLastIndex(({ timeMs }) => {
    ageMs += ageStep(nextMs - timeMs, retentionMs, intervalMs);
    nextMs = timeMs;
    return ageMs >= retentionMs;
  });
  return spread.slice(expired + 1);
}

/**
 * How much older the points get between two consecutive ones. The step is limited, so that a wrong clock cannot expire
 * all points at once: with a retention of ten hours, a jump of a year counts as one hour plus one interval.
 */
export function ageStep(elapsedMs: number, retentionMs: number, intervalMs: number): number {
  return Math.min(retentionMs / 10 + intervalMs, Math.abs(elapsedMs));
}

/** Caches the topic ids of each point, since many deleted topics can ask about the same point again and again. */
const topicIdsOf = new WeakMap<RecoveryPoint['parts'], ReadonlySet<string | undefined>>();

function hasTopic(parts: RecoveryPoint['parts'], folder: string): boolean {
  const idIn = (key: string) => parseTopicKey(key)?.topicId;
  if (!topicIdsOf.has(parts)) topicIdsOf.set(parts, new Set(Array.from(parts.keys(), idIn)));
  return topicIdsOf.get(parts)!.has(idIn(folder) ?? '');
}

/**
 * Whether the point names the object, or a manifest that may name it. Reads no manifest, and errs towards keeping.
 *
 * Example: a segment was uploaded for manifest 5, and manifest 9 (`since`) is the first without it. A point that names
 * one of the manifests 5 to 8 needs the segment. A point that names manifest 4 or 9 does not.
 */
export function needs({ parts, clusterId }: RecoveryPoint, { key, since }: Unneeded, ownId: string): boolean {
  const [folder, version] = partOf(key);
  if (version === '') return hasTopic(parts, folder);
  const segment = since === undefined ? undefined : parseObjectKey(key);
  if (segment?.baseOffset === undefined) return parts.get(folder) === version;
  const manifests = manifestsPrefix(segment.id);
  if (!parts.has(manifests)) return false;
  const named = manifests + parts.get(manifests);
  const { term, counter } = parseObjectKey(named)!;
  // Restored segments keep the names of their source, and clocks differ, so neither term nor counter decides alone.
  const isNewer = term > 0 && !isBackupKey(key) && segment.term >= term && segment.counter > counter;
  // `since` orders only this cluster's manifests, so it proves nothing about an inherited point.
  return !isNewer && (clusterId !== ownId || manifestsByAge(named, since!) < 0);
}
