// Which recovery points stay, and which objects they need. Pure.
import type { RecoveryPoint } from '../../copies/index.ts';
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
  }
  // The age of a point is the sum of the steps since. Each is limited, so that a wrong clock does not end all points.
  const stepMsMax = retentionMs / 10 + intervalMs;
  let [ageMs, nextMs] = [0, nowMs];
  const expired = spread.findLastIndex(({ timeMs }) => {
    ageMs += Math.min(stepMsMax, Math.abs(nextMs - timeMs));
    nextMs = timeMs;
    return ageMs >= retentionMs;
  });
  return spread.slice(expired + 1);
}

/** Many deleted topics can wait for one point, and each is asked about again and again. */
const topicIdsOf = new WeakMap<RecoveryPoint['parts'], ReadonlySet<string | undefined>>();

function hasTopic(parts: RecoveryPoint['parts'], folder: string): boolean {
  const idIn = (key: string) => parseTopicKey(key)?.topicId;
  if (!topicIdsOf.has(parts)) topicIdsOf.set(parts, new Set(Array.from(parts.keys(), idIn)));
  return topicIdsOf.get(parts)!.has(idIn(folder) ?? '');
}

/** Whether the point names the object, or a manifest that may name it. Reads no manifest, and errs towards keeping. */
export function needs({ parts }: RecoveryPoint, { key, since }: Unneeded): boolean {
  const [folder, version] = partOf(key);
  if (version === '') return hasTopic(parts, folder);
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
