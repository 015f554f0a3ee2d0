import { avroRecords } from '../format/avro-file.ts';
import { type ManifestEntry, Status } from '../format/manifests.ts';
import { schemaOf } from '../format/table-metadata.ts';
import type { ParquetEngine } from '../parquet/engine.ts';
import type { TableFolder } from '../table-folder.ts';
import { Commit, type TableVersion } from './commit.ts';
import { filesToMerge, manifestsToMerge, SMALL_BYTES, type SmallFile } from './merge-plan.ts';

/** Merges the small files and manifests of a table. */
export class Merger {
  /** The small files of each current manifest, by its URL. Manifests never change. */
  #known = new Map<string, readonly Omit<SmallFile, 'manifest'>[]>();

  /** Undefined if nothing is worth merging. */
  async merge(version: TableVersion, folder: TableFolder, engine: ParquetEngine): Promise<Commit | undefined> {
    const { metadata, manifests } = version;
    const sets = filesToMerge(await this.#smallFiles(version, folder), metadata['last-sequence-number']);
    const rewritten = new Set([...sets.flat().map(({ manifest }) => manifest), ...manifestsToMerge(manifests)]);
    if (rewritten.size === 0) return undefined;
    const commit = new Commit(version, folder);
    for (const files of sets) {
      await engine.begin(schemaOf(metadata).fields);
      const paths = files.map(() => engine.newPath());
      for (const [at, { url, sizeBytes }] of files.entries()) await folder.download(url, sizeBytes, paths[at]!);
      await commit.add(await engine.merge(paths), files[0]!.manifest.partition_spec_id, files[0]!.partition);
    }
    const removed = new Set(sets.flat().map(({ url }) => url));
    for (const manifest of rewritten) await commit.rewrite(manifest, removed);
    return commit;
  }

  async #smallFiles({ manifests }: TableVersion, folder: TableFolder): Promise<readonly SmallFile[]> {
    const known = new Map<string, readonly Omit<SmallFile, 'manifest'>[]>();
    for (const { manifest_path: url } of manifests)
      known.set(url, this.#known.get(url) ?? (await smallFilesOf(folder, url)));
    this.#known = known;
    return manifests.flatMap((manifest) => known.get(manifest.manifest_path)!.map((file) => ({ ...file, manifest })));
  }
}

async function smallFilesOf(folder: TableFolder, manifestUrl: string): Promise<Omit<SmallFile, 'manifest'>[]> {
  const entries = await avroRecords<ManifestEntry>(await folder.get(manifestUrl));
  return entries.flatMap(({ status, sequence_number: sequence, data_file: file }) => {
    const { file_path: url, file_size_in_bytes: sizeBytes, partition } = file;
    return status === Status.Deleted || sizeBytes >= SMALL_BYTES ? [] : [{ url, sizeBytes, sequence, partition }];
  });
}
