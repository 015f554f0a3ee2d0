import { avroRecords } from '../format/avro-file.ts';
import { type Manifest, type ManifestEntry, Status } from '../format/manifests.ts';
import type { Remove, TableFolder } from '../table-folder.ts';
import type { TableVersion } from './commit.ts';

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
  for (const { 'manifest-list': list } of metadata.snapshots) {
    used.add(list);
    for (const { manifest_path: manifest } of await avroRecords<Manifest>(await folder.get(list))) {
      if (used.has(manifest)) continue;
      used.add(manifest);
      for (const { status, data_file } of await avroRecords<ManifestEntry>(await folder.get(manifest)))
        if (status !== Status.Deleted) used.add(data_file.file_path);
    }
  }
  return folder.sweep(remove, (url, version) => version <= pointer.version && !used.has(url));
}
