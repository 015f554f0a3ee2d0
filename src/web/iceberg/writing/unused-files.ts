import { avroRecords } from '../format/avro-file.ts';
import { type Manifest, type ManifestEntry, Status } from '../format/manifests.ts';
import { type Remove, type TableFolder, versionOf } from '../table-folder.ts';
import type { TableVersion } from './commit.ts';

/** Besides the oldest snapshot, only this many of the newest are read. It covers the time between two cleanups. */
const NEWEST_SNAPSHOTS = 24;

/**
 * Deletes the files of expired snapshots and of failed commits. This needs no clock, and is safe beside other writers
 * and with an outdated version: a file can enter the table only with the commit of the version in its name. Returns
 * false if some have to wait.
 */
export async function removeUnusedFiles(
  remove: Remove,
  { pointer, metadata }: TableVersion,
  folder: TableFolder,
): Promise<boolean> {
  const used = new Set([pointer.metadata!, ...metadata['metadata-log'].map((each) => each['metadata-file'])]);
  const lists = metadata.snapshots.map((snapshot) => snapshot['manifest-list']);
  // No file returns to the table, so the snapshots between these use only files of the oldest, and of their own versions.
  const unread = lists.splice(1, Math.max(0, lists.length - 1 - NEWEST_SNAPSHOTS));
  const [first, last] = [unread[0], unread.at(-1)].map((url) => (url === undefined ? -1 : versionOf(url)!));
  const mayBeUsed = (url: string, version: number): boolean =>
    used.has(url) || (version >= first! && version <= last! && !url.endsWith('.metadata.json'));
  for (const list of lists) {
    used.add(list);
    for (const { manifest_path: manifest } of await avroRecords<Manifest>(await folder.get(list))) {
      if (used.has(manifest)) continue;
      used.add(manifest);
      for (const { status, data_file } of await avroRecords<ManifestEntry>(await folder.get(manifest)))
        if (status !== Status.Deleted) used.add(data_file.file_path);
    }
  }
  return folder.sweep(remove, (url, version) => version <= pointer.version && !mayBeUsed(url, version));
}
