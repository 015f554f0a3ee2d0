import { type Disk, DiskError } from '../disk/disk.ts';
import type { FileCache } from '../disk/file-cache.ts';
import { ENTRIES_SUFFIXES, SEGMENT_SUFFIXES, type Segment } from './segment.ts';
import type { SegmentSet } from './segment-set.ts';

const REMOVED_SUFFIX = '.deleted';

type Segments = Pick<SegmentSet, 'folder' | 'all'>;

/**
 * Renames the files of compacted and received segments to their final names, which replaced segments may have had. Can
 * be repeated after a crash: skips files that are already renamed. Errors: DiskError.
 */
export async function finishSwaps(disk: Disk, files: FileCache, { folder, all }: Segments): Promise<void> {
  const waiting = all.filter((segment) => segment.swapNumber !== 0);
  if (waiting.length === 0) return;
  const names = new Set(await disk.list(folder));
  try {
    for (const segment of waiting) {
      // Any `.entries` files here belong to the replaced segment. The new segment has all its entries in its image.
      for (const suffix of ENTRIES_SUFFIXES) {
        await disk.remove(segment.finalPath(suffix));
        await files.forget(segment.finalPath(suffix));
      }
      // The `.log` file last: after a failure it must be where the segment expects it. Indexes can be built again.
      for (const suffix of SEGMENT_SUFFIXES.toReversed()) {
        const from = segment.filePath(suffix);
        if (!names.has(from.split('/').at(-1)!)) continue;
        const to = segment.finalPath(suffix);
        await disk.rename(from, to);
        await files.forget(from);
        await files.forget(to);
      }
      segment.swapNumber = 0;
    }
  } finally {
    // The next checkpoint relies on the new names.
    await disk.syncFolder(folder);
  }
}

/**
 * Removes the files of segments that left the log, except those whose names its segments have now. Errors: DiskError.
 */
export async function removeReplaced(
  disk: Disk,
  files: FileCache,
  segments: Segments,
  replaced: readonly Segment[],
): Promise<void> {
  const present = new Set(segments.all.map((segment) => segment.path));
  for (const segment of replaced) if (!present.has(segment.path)) await removeFiles(disk, files, segment);
}

/** Removes the files of a segment that is not in the log. Errors: DiskError. */
export async function removeFiles(disk: Disk, files: FileCache, segment: Segment): Promise<void> {
  for (const suffix of SEGMENT_SUFFIXES) {
    await disk.remove(segment.filePath(suffix));
    await files.forget(segment.filePath(suffix));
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
    if (suffix === '.log' && (await renamePresent(disk, path))) aside.push(path + REMOVED_SUFFIX);
    else await disk.remove(path);
    await files.forget(path);
  }
  return aside;
}

/** False if there is no such file, or a full disk has no room for its longer name. */
async function renamePresent(disk: Disk, path: string): Promise<boolean> {
  try {
    await (await disk.open(path, {})).close();
    await disk.rename(path, path + REMOVED_SUFFIX);
    return true;
  } catch (error) {
    if (error instanceof DiskError && (error.code === 'ENOENT' || error.code === 'ENOSPC')) return false;
    throw error;
  }
}
