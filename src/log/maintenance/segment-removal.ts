import { type Disk, DiskError } from '../disk/disk.ts';
import type { FileCache } from '../disk/file-cache.ts';
import { SEGMENT_SUFFIXES, type Segment } from '../segment/segment.ts';
import type { SegmentWriter } from '../segment/segment-writer.ts';
import type { WalSlots } from '../wal/wal-slots.ts';
import type { DelayedRemovals } from './delayed-removals.ts';
import type { Flusher } from './flusher.ts';
import type { MaintainedLog } from './maintained-log.ts';

const REMOVED_SUFFIX = '.deleted';

export interface SegmentRemovalOptions {
  readonly disk: Disk;
  readonly removals: DelayedRemovals;
  readonly files: FileCache;
  readonly writer: SegmentWriter;
  readonly slots: WalSlots;
  readonly flusher: Flusher;
}

/** Removes the files of segments that left their log, after Kafka's `file.delete.delay.ms`. */
export class SegmentRemoval {
  readonly #options: SegmentRemovalOptions;

  constructor(options: SegmentRemovalOptions) {
    this.#options = options;
  }

  /** Renames the files at once, except those whose names other segments of the log have by then. Errors: DiskError. */
  async remove(log: MaintainedLog, removed: readonly Segment[]): Promise<void> {
    const { disk, removals, files, writer, slots, flusher } = this.#options;
    // The frames that say so must not be lost.
    if (removed.length > 0) await flusher.queue.run(() => slots.sync());
    for (const segment of removed) {
      const paths = await flusher.queue.run(async () => {
        // The log was deleted with its folder, and another log may have the name now.
        if (log.entryLog.removed) return [];
        // Compaction or a snapshot has given the name to another segment.
        const { baseOffset, path } = segment;
        if (log.segments.all.some((other) => other.baseOffset === baseOffset && other.path === path)) return [];
        writer.forget(path);
        return setSegmentAside(disk, files, segment);
      });
      const delayMs = flusher.diskFull === undefined ? log.segments.settings.fileDeleteDelayMs : 0;
      for (const path of paths) removals.add(path, delayMs, () => disk.remove(path));
    }
  }
}

/**
 * Renames the `.log` file of a segment that is no longer in the log, and removes its other files. Returns the new
 * paths, to be removed when nobody can need them any more.
 */
export async function setSegmentAside(disk: Disk, files: FileCache, segment: Segment): Promise<readonly string[]> {
  const aside: string[] = [];
  for (const suffix of SEGMENT_SUFFIXES) {
    const path = segment.filePath(suffix);
    // A segment from compaction or a snapshot may have taken the name, and been removed since.
    if (suffix === '.log' && (await exists(disk, path))) {
      await disk.rename(path, path + REMOVED_SUFFIX);
      aside.push(path + REMOVED_SUFFIX);
    } else await disk.remove(path);
    await files.forget(path);
  }
  return aside;
}

async function exists(disk: Disk, path: string): Promise<boolean> {
  try {
    await (await disk.open(path, {})).close();
    return true;
  } catch (error) {
    if (error instanceof DiskError && error.code === 'ENOENT') return false;
    throw error;
  }
}
