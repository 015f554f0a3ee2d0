import type { Disk } from './disk/disk.ts';
import type { FileCache } from './disk/file-cache.ts';
import type { LogRegistry } from './log-registry.ts';
import type { DelayedRemovals } from './maintenance/delayed-removals.ts';
import { PARTITION_FOLDER, SEGMENT_FILE } from './segment/segment-folders.ts';
import type { SegmentWriter } from './segment/segment-writer.ts';
import { logKey } from './types.ts';
import type { UnifiedLog } from './unified-log.ts';
import type { WalSlots } from './wal/wal-slots.ts';

const REMOVED_SUFFIX = '.delete';

export interface LogFoldersOptions {
  readonly disk: Disk;
  readonly removals: DelayedRemovals;
  readonly files: FileCache;
  readonly writer: SegmentWriter;
  readonly slots: WalSlots;
}

/** Removes the folders of deleted logs. */
export class LogFolders {
  readonly #options: LogFoldersOptions;

  constructor(options: LogFoldersOptions) {
    this.#options = options;
  }

  /**
   * Renames the folder of a deleted log, so that the name is free at once, and removes it later. Runs in the
   * maintenance queue. Errors: DiskError.
   */
  async setAside(log: UnifiedLog): Promise<void> {
    const { disk, removals, files, writer, slots } = this.#options;
    const { folder, hasFolder, settings } = log.segments;
    writer.forgetFolder(folder);
    if (!hasFolder) return;
    const aside = logKey(log.id) + REMOVED_SUFFIX;
    // List only this folder: with thousands of logs, listing the whole disk takes longer than all the rest.
    if ((await disk.list(folder)).length === 0) {
      await disk.removeFolder(folder);
      return;
    }
    await slots.sync();
    // The target folder can exist already: a crash may have brought the log back after its folder was renamed once.
    await disk.removeFolder(aside);
    await disk.rename(folder, aside);
    await files.forgetFolder(folder);
    await disk.syncFolder('');
    removals.add(aside, settings.fileDeleteDelayMs, () => disk.removeFolder(aside));
  }

  /**
   * At the start, removes the folders of deleted logs, renamed or not. Keeps those of `logs`, and all folders with
   * other files than those of a log. Errors: DiskError.
   */
  async removeStrays(logs: LogRegistry): Promise<void> {
    const { disk } = this.#options;
    for (const name of await disk.list('')) {
      const isPartition = name.endsWith(REMOVED_SUFFIX) || PARTITION_FOLDER.test(name);
      const log = isPartition ? logs.inFolder(name) : undefined;
      // Even a log without segments may have the files of an interrupted snapshot.
      if (log !== undefined) log.segments.hasFolder = true;
      if (!isPartition || log !== undefined) continue;
      const files = await disk.list(name);
      if (files.length > 0 && files.every((file) => SEGMENT_FILE.test(file))) await disk.removeFolder(name);
    }
  }
}
