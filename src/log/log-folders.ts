import { EntryKind } from '../raft/index.ts';
import { type Disk, isNoRoom } from './disk/disk.ts';
import type { FileCache } from './disk/file-cache.ts';
import type { KeptFolders } from './kept-folders.ts';
import type { LogRegistry } from './log-registry.ts';
import type { DelayedRemovals } from './maintenance/delayed-removals.ts';
import { segmentPath, UNFLUSHED_SUFFIX } from './segment/segment.ts';
import { PARTITION_FOLDER, SEGMENT_FILE } from './segment/segment-folders.ts';
import type { SegmentWriter } from './segment/segment-writer.ts';
import { logKey } from './types.ts';
import type { UnifiedLog } from './unified-log.ts';
import type { WalSlots } from './wal/wal-slots.ts';

const REMOVED_SUFFIX = '.delete';

export interface LogFoldersOptions {
  readonly disk: Disk;
  readonly removals: DelayedRemovals;
  readonly kept: KeptFolders;
  readonly files: FileCache;
  readonly writer: SegmentWriter;
  readonly slots: WalSlots;
}

/** Removes the folders of deleted logs, and hands those of logs that are given up to `KeptFolders`. */
export class LogFolders {
  readonly #options: LogFoldersOptions;

  constructor(options: LogFoldersOptions) {
    this.#options = options;
  }

  /**
   * Writes the batches that only the write-ahead log has, committed or not, to a file beside the segments. Not as a
   * segment, because the log stays as it is if the node crashes now. Errors: DiskError, but none for a full disk.
   */
  async saveUnflushed({ entryLog, segments }: UnifiedLog): Promise<void> {
    const { disk } = this.#options;
    const batches = [...entryLog.unflushed()].filter(({ kind }) => kind === EntryKind.Data);
    if (batches.length === 0) return;
    const bytes = Buffer.concat(batches.map(({ data }) => data));
    const path = segmentPath(segments.folder, batches[0]!.baseOffset).replace(/\.log$/, UNFLUSHED_SUFFIX);
    segments.hasFolder = true;
    try {
      await disk.makeFolder(segments.folder);
      // An interrupted attempt may have left a longer file.
      await disk.remove(path);
      const file = await disk.open(path, { create: true, write: true });
      try {
        await file.write(bytes, 0, bytes.length, 0);
        await file.sync();
      } finally {
        await file.close();
      }
      await disk.syncFolder(segments.folder);
    } catch (error) {
      if (!isNoRoom(error)) throw error;
    }
  }

  /**
   * Renames the folder of a deleted log, so that the name is free at once, and removes it later. `reason`: why the
   * program has given it up, if it has. Runs in the maintenance queue. Errors: DiskError.
   */
  async setAside(log: UnifiedLog, reason: string | undefined): Promise<void> {
    const { files, writer } = this.#options;
    const { folder, hasFolder } = log.segments;
    try {
      // Its newest segments must survive a power loss too.
      if (reason !== undefined) await writer.unsynced.syncFolder(folder);
      if (hasFolder) await this.#freeName(log, reason);
    } finally {
      // Open files may be gone even after a failure. The next log of this name would write to them.
      writer.forgetFolder(folder);
      if (hasFolder) await files.forgetFolder(folder);
    }
  }

  async #freeName(log: UnifiedLog, reason: string | undefined): Promise<void> {
    const { disk, removals, kept, slots } = this.#options;
    const { folder, settings } = log.segments;
    const aside = logKey(log.id) + REMOVED_SUFFIX;
    // List only this folder: with thousands of logs, listing the whole disk takes longer than all the rest.
    if ((await disk.list(folder)).length === 0) {
      await disk.removeFolder(folder);
      return;
    }
    await slots.sync();
    if (reason === undefined) {
      // The target folder can exist already: a crash may have brought the log back after its folder was renamed once.
      await disk.removeFolder(aside);
      try {
        await disk.rename(folder, aside);
        removals.add(aside, settings.fileDeleteDelayMs, () => disk.removeFolder(aside));
      } catch (error) {
        // A full disk may have no room for the longer name.
        if (!isNoRoom(error)) throw error;
        await disk.removeFolder(folder);
      }
    } else await kept.keep(folder, reason);
    await disk.syncFolder('');
  }

  /**
   * At the start, removes the renamed folders of deleted logs, and gives up those of unknown logs. Leaves the folders of
   * `logs`, and all with other files than those of a log. Errors: DiskError.
   */
  async removeStrays(logs: LogRegistry): Promise<void> {
    const { disk, kept, files } = this.#options;
    for (const name of await disk.list('')) {
      const isPartition = name.endsWith(REMOVED_SUFFIX) || PARTITION_FOLDER.test(name);
      const log = isPartition ? logs.inFolder(name) : undefined;
      // Even a log without segments may have the files of an interrupted snapshot.
      if (log !== undefined) log.segments.hasFolder = true;
      if (!isPartition || log !== undefined) continue;
      const contents = await disk.list(name);
      if (contents.length === 0 || !contents.every((file) => SEGMENT_FILE.test(file))) continue;
      if (name.endsWith(REMOVED_SUFFIX)) await disk.removeFolder(name);
      else {
        await kept.keep(name, 'neither the checkpoint nor the write-ahead log names it');
        // Replay may have read its segments. The next log of this name would write to them.
        await files.forgetFolder(name);
        await disk.syncFolder('');
      }
    }
  }
}
