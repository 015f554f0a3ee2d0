import type { Disk, DiskFile } from '../../src/log/index.ts';

export type FileOperation = 'read' | 'write' | 'sync';

/** Called before an operation on a file, which waits for the result. `bytes`: what a write stores at `position`. */
export type DiskWatcher = (
  operation: FileOperation,
  path: string,
  written?: { readonly position: number; readonly bytes: Buffer },
) => Promise<void> | undefined;

/** The disk, with `watch` before each read, write and sync. */
export function watchedDisk(disk: Disk, watch: DiskWatcher): Disk {
  return {
    description: disk.description,
    blockBytes: disk.blockBytes,
    persistent: disk.persistent,
    allocate: (sizeBytes) => disk.allocate(sizeBytes),
    open: async (path, options) => watchedFile(await disk.open(path, options), path, watch),
    list: (folder) => disk.list(folder),
    makeFolder: (path) => disk.makeFolder(path),
    rename: (from, to) => disk.rename(from, to),
    remove: (path) => disk.remove(path),
    removeFolder: (path) => disk.removeFolder(path),
    syncFolder: (path) => disk.syncFolder(path),
    lock: (name) => disk.lock(name),
    space: async () => disk.space?.(),
  };
}

function watchedFile(file: DiskFile, path: string, watch: DiskWatcher): DiskFile {
  const after = <T>(wait: Promise<void> | undefined, act: () => Promise<T>): Promise<T> => wait?.then(act) ?? act();
  return {
    write: (buffer, offset, length, position) => {
      const bytes = buffer.subarray(offset, offset + length);
      return after(watch('write', path, { position, bytes }), () => file.write(buffer, offset, length, position));
    },
    read: (...what) => after(watch('read', path), () => file.read(...what)),
    sync: () => after(watch('sync', path), () => file.sync()),
    truncate: (sizeBytes) => file.truncate(sizeBytes),
    sizeBytes: () => file.sizeBytes(),
    close: () => file.close(),
  };
}
