// Keeps retention from deleting records that a restore has just brought back.
import { bytesText, type Clock, period } from '../base/index.ts';
import { type ObjectStore, ObjectStoreError } from '../object-store/index.ts';
import { batchHeader } from '../protocol/index.ts';
import { expiresSoon, prolongedMs } from '../recovery-points/index.ts';
import type { RemoteManifest, RemoteSegment } from '../tiering/index.ts';
import { BackupError, isDamage } from './errors.ts';
import { MANIFESTS_AT_ONCE } from './importer.ts';
import { batchAt } from './same-records.ts';
import { inParallel } from './workers.ts';

export interface Extent {
  /** Age of the oldest of the partitions' first records; -Infinity if none has a time. */
  readonly ageMs: number;
  /** Size of the largest partition, roughly. */
  readonly partitionBytes: number;
}

/** Measures the saved records from `offsets` on, by partition. */
export async function extentOf(
  store: ObjectStore,
  manifests: readonly RemoteManifest[],
  offsets: readonly number[],
  { clock, signal }: { readonly clock: Clock; readonly signal: AbortSignal },
): Promise<Extent> {
  let [oldestMs, partitionBytes] = [Number.POSITIVE_INFINITY, 0];
  await inParallel(MANIFESTS_AT_ONCE, manifests, async ({ partition, startOffset, segments }) => {
    const from = Math.max(startOffset, offsets[partition] ?? 0);
    const rest = segments.filter(({ nextOffset }) => nextOffset > from);
    if (rest.length === 0) return;
    const timeMs = await timeAt(store, rest[0]!, from, signal);
    if (timeMs >= 0) oldestMs = Math.min(oldestMs, timeMs);
    partitionBytes = Math.max(
      partitionBytes,
      rest.reduce((sum, { recordsBytes }) => sum + recordsBytes, 0),
    );
  });
  return { ageMs: clock.wallMs() - oldestMs, partitionBytes };
}

/** The manifest has only the newest time of a segment, which can span weeks. */
async function timeAt(store: ObjectStore, segment: RemoteSegment, offset: number, signal: AbortSignal) {
  try {
    const timeMs = batchHeader.maxTimestamp(await batchAt(store, segment, offset, signal), 0);
    return timeMs >= 0 ? timeMs : segment.maxTimestamp;
  } catch (error) {
    // The restore of the partition reports that.
    if (!(isDamage(error) || error instanceof ObjectStoreError)) throw error;
    return segment.maxTimestamp;
  }
}

interface Protection {
  readonly name: string;
  /** Settings from the user, which apply as they are. */
  readonly given: Readonly<Record<string, string>>;
  /** Whether the restore chooses the topic's settings. */
  readonly mayRaise: boolean;
  readonly onNote: (text: string) => void;
}

/** Returns the higher limits that the records need. Throws BackupError if the user has to choose them. */
export function protectRecords(
  { ageMs, partitionBytes }: Extent,
  limits: { readonly ms: number; readonly bytes: number },
  { name, given, mayRaise, onNote }: Protection,
): Record<string, string> {
  const threats = [
    // An existing topic is refused only for records that are overdue.
    (mayRaise ? expiresSoon(ageMs, limits.ms) : limits.ms >= 0 && ageMs > limits.ms) && {
      setting: 'retention.ms',
      limit: limits.ms,
      needed: prolongedMs(ageMs, limits.ms),
      effect: `keeps records for ${period(limits.ms)}, and its oldest restored ones are ${period(ageMs)} old`,
    },
    limits.bytes >= 0 &&
      partitionBytes > limits.bytes && {
        setting: 'retention.bytes',
        limit: limits.bytes,
        needed: partitionBytes + limits.bytes,
        effect: `keeps ${bytesText(limits.bytes)} of each partition, and gets up to ${bytesText(partitionBytes)}`,
      },
  ].filter((each) => each !== false);
  const higher: Record<string, string> = {};
  for (const { setting, limit, needed, effect } of threats) {
    if (setting in given) {
      onNote(`${name} ${effect}: the oldest are deleted again. To keep them, add --config ${setting}=-1`);
    } else if (mayRaise) {
      higher[setting] = String(needed);
      onNote(
        `${name} ${effect}, so it gets ${setting}=${needed}. "chronik config set topic:${name} ${setting}=${limit}" lets them expire`,
      );
    } else {
      throw new BackupError(
        `${name} ${effect}. Add --config ${setting}=-1 to keep them, or --config ${setting}=${limit} to let them expire`,
      );
    }
  }
  return higher;
}
