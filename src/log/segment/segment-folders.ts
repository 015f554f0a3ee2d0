import type { Disk } from '../disk/disk.ts';

export const PARTITION_FOLDER = /-\d+(\.\d+)?$/;
export const SEGMENT_FILE = /^\d{20}\./;

/** The name of a partition's folder that has segment files; undefined if there is none. Errors: DiskError. */
export async function findSegmentFolder(disk: Disk): Promise<string | undefined> {
  for (const name of await disk.list('')) {
    if (PARTITION_FOLDER.test(name) && (await disk.list(name)).some((file) => SEGMENT_FILE.test(file))) return name;
  }
  return undefined;
}
