import type { Disk } from '../disk/disk.ts';
import type { FileCache } from '../disk/file-cache.ts';
import { draftNumber, isUnfinished, SEGMENT_SUFFIXES, segmentPath, UNFLUSHED_SUFFIX } from '../segment/segment.ts';
import type { SegmentWriter } from '../segment/segment-writer.ts';
import type { UnifiedLog } from '../unified-log.ts';

export interface SweepOptions {
  readonly disk: Disk;
  readonly files: FileCache;
  readonly writer: SegmentWriter;
  readonly syncWal: () => Promise<void>;
}

/** Removes stray files, and stays due if that fails. Runs in the maintenance queue. */
export async function sweep(options: SweepOptions, log: UnifiedLog): Promise<void> {
  log.segments.mayHaveStrays = false;
  try {
    await removeStrays(options, log);
  } catch (error) {
    log.segments.mayHaveStrays = true;
    throw error;
  }
}

/**
 * Removes the files in a log's folder that belong to none of its segments, which a crash left of retention and
 * compaction.
 */
async function removeStrays({ disk, files, writer, syncWal }: SweepOptions, log: UnifiedLog): Promise<void> {
  const { entryLog, segments, owner } = log;
  const names = await disk.list(segments.folder);
  const known = new Set(
    [...segments.all, ...owner.inDoubtSegments].flatMap((segment) =>
      SEGMENT_SUFFIXES.map((suffix) => segment.filePath(suffix).split('/').at(-1)!),
    ),
  );
  // Files of direct segment writes found at the start; they become segments when their entries are flushed.
  for (const { segmentBase } of entryLog.unflushed()) {
    if (segmentBase !== -1) known.add(segmentPath(segments.folder, segmentBase).split('/').at(-1)!);
  }
  // A crash would bring back references to truncated entries in such files.
  for (const base of entryLog.isReplacing ? segments.replayedBases : []) {
    if (base < entryLog.flushedOffset) continue;
    known.add(segmentPath(segments.folder, base).split('/').at(-1)!);
    segments.mayHaveStrays = true;
  }
  const { unfinished } = segments;
  const isStray = (name: string): boolean =>
    /^\d{20}\./.test(name) && !known.has(name) && !isUnfinished(name, unfinished) && !name.endsWith(UNFLUSHED_SUFFIX);
  const strays = names.filter(isStray);
  for (const name of strays) segments.skipDraft(draftNumber(name));
  // The frame that has replaced them must not be lost.
  if (strays.length > 0) await syncWal();
  let failure: unknown;
  for (const name of strays) {
    const path = `${segments.folder}/${name}`;
    writer.forget(path);
    await disk.remove(path).catch((error: unknown) => {
      failure ??= error;
    });
    // A later segment of this name would be written to the removed file.
    await files.forget(path);
  }
  if (failure !== undefined) throw failure;
}
