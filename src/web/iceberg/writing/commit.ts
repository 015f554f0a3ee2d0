import { randomBytes } from 'node:crypto';
import { minOf } from '../../../base/index.ts';
import type { TablePointer } from '../../api/index.ts';
import { avroRecords } from '../format/avro-file.ts';
import {
  type DataFile,
  liveFiles,
  type Manifest,
  type ManifestEntry,
  manifestFile,
  manifestListFile,
  manifestSummary,
  Status,
} from '../format/manifests.ts';
import type { PartitionValues } from '../format/partition-spec.ts';
import { schemaOf, successor, type TableMetadata, withSnapshot } from '../format/table-metadata.ts';
import type { LocalFile } from '../parquet/engine.ts';
import type { TableFolder } from '../table-folder.ts';
import { offsetsOf } from './progress.ts';

/** Maximum number of entries in a manifest, which is read and written as a whole. */
export const MANIFEST_ENTRIES = 500;

/** A committed version of a table. */
export interface TableVersion {
  readonly pointer: TablePointer;
  readonly metadata: TableMetadata;
  /** The manifests of the current snapshot. */
  readonly manifests: readonly Manifest[];
}

export async function loadVersion(folder: TableFolder, pointer: TablePointer): Promise<TableVersion> {
  const metadata = JSON.parse((await folder.get(pointer.metadata!)).toString()) as TableMetadata;
  const list = metadata.snapshots.at(-1)?.['manifest-list'];
  return { pointer, metadata, manifests: list === undefined ? [] : await avroRecords(await folder.get(list)) };
}

/** Writes the files of a table's next version. Nobody sees them until the pointer is replaced. */
export class Commit {
  /** Changes of schema, spec and properties go here. */
  metadata: TableMetadata;
  readonly #base: TableVersion;
  readonly #folder: TableFolder;
  readonly #snapshotId = Number(randomBytes(8).readBigUInt64BE() >> 12n) + 1;
  readonly #sequence: number;
  #manifests: Manifest[];
  /** Entries that are in no manifest yet, by spec id. */
  readonly #entries = new Map<number, ManifestEntry[]>();
  readonly #added = { files: 0, rows: 0, sizeBytes: 0 };
  readonly #removed = { files: 0, rows: 0, sizeBytes: 0 };
  #isRewrite = false;

  constructor(base: TableVersion, folder: TableFolder) {
    this.metadata = base.metadata;
    this.#base = base;
    this.#folder = folder;
    this.#sequence = base.metadata['last-sequence-number'] + 1;
    this.#manifests = base.manifests.filter((manifest) => liveFiles(manifest) > 0);
  }

  /** Uploads a data file. Its columns and its spec must be in `metadata`. */
  async add({ path, statistics }: LocalFile, specId: number, partition: PartitionValues): Promise<void> {
    const url = this.#newFile('parquet');
    const sizeBytes = await this.#folder.upload(url, path);
    const file: DataFile = {
      content: 0,
      file_path: url,
      file_format: 'PARQUET',
      partition,
      file_size_in_bytes: sizeBytes,
      ...statistics,
    };
    count(this.#added, file);
    const numbers = { sequence_number: this.#sequence, file_sequence_number: this.#sequence };
    await this.#enter(specId, { status: Status.Added, snapshot_id: this.#snapshotId, ...numbers, data_file: file });
  }

  /** Moves the entries of a manifest to new ones, and removes the files with these URLs. */
  async rewrite(manifest: Manifest, removed: ReadonlySet<string>): Promise<void> {
    this.#isRewrite = true;
    this.#manifests = this.#manifests.filter((each) => each !== manifest);
    for (const entry of await avroRecords<ManifestEntry>(await this.#folder.get(manifest.manifest_path))) {
      if (entry.status === Status.Deleted) continue;
      const isRemoved = removed.has(entry.data_file.file_path);
      if (isRemoved) count(this.#removed, entry.data_file);
      const change = isRemoved
        ? { status: Status.Deleted, snapshot_id: this.#snapshotId }
        : { status: Status.Existing };
      await this.#enter(manifest.partition_spec_id, { ...entry, ...change });
    }
  }

  /** Writes the remaining files, and returns the version for the pointer to name. */
  async finish(nowMs: number, retentionMs: number, changes: Partial<TablePointer> = {}): Promise<TableVersion> {
    const base = this.#base.pointer;
    const [added, removed] = [this.#added, this.#removed];
    if (this.#isRewrite && added.rows !== removed.rows)
      throw new Error(`merged files have ${added.rows} rows instead of ${removed.rows}`);
    const totals = {
      files: base.files + added.files - removed.files,
      rows: base.rows + added.rows - removed.rows,
      sizeBytes: base.sizeBytes + added.sizeBytes - removed.sizeBytes,
    };
    // Readers refuse a history that goes back in time, and the previous writer's clock may be ahead.
    const timeMs = Math.max(nowMs, this.metadata['last-updated-ms'] + 1);
    if (added.files > 0 || this.#isRewrite) await this.#addSnapshot(timeMs, totals);
    const metadata = successor(this.metadata, base.metadata, timeMs, retentionMs);
    const url = this.#newFile('metadata.json');
    await this.#folder.put(url, Buffer.from(JSON.stringify(metadata)));
    const pointer = {
      ...base,
      ...changes,
      ...totals,
      nextOffsets: offsetsOf(metadata),
      version: base.version + 1,
      metadata: url,
    };
    return { pointer, metadata, manifests: this.#manifests };
  }

  async #addSnapshot(timeMs: number, totals: Totals): Promise<void> {
    for (const specId of [...this.#entries.keys()]) await this.#writeManifest(specId);
    const list = this.#newFile('list.avro');
    await this.#folder.put(list, await manifestListFile(this.#manifests));
    const [added, removed] = [this.#added, this.#removed];
    const summary = {
      operation: this.#isRewrite ? 'replace' : 'append',
      'added-data-files': added.files,
      'added-records': added.rows,
      'added-files-size': added.sizeBytes,
      'deleted-data-files': removed.files,
      'deleted-records': removed.rows,
      'removed-files-size': removed.sizeBytes,
      'total-data-files': totals.files,
      'total-records': totals.rows,
      'total-files-size': totals.sizeBytes,
      'total-delete-files': 0,
      'total-position-deletes': 0,
      'total-equality-deletes': 0,
    };
    const parentId = this.metadata['current-snapshot-id'];
    this.metadata = withSnapshot(this.metadata, {
      'snapshot-id': this.#snapshotId,
      ...(parentId === undefined ? {} : { 'parent-snapshot-id': parentId }),
      'sequence-number': this.#sequence,
      'timestamp-ms': timeMs,
      'manifest-list': list,
      summary: Object.fromEntries(Object.entries(summary).map(([name, value]) => [name, String(value)])),
      'schema-id': this.metadata['current-schema-id'],
    });
  }

  async #enter(specId: number, entry: ManifestEntry): Promise<void> {
    const entries = this.#entries.getOrInsertComputed(specId, () => []);
    if (entries.push(entry) === MANIFEST_ENTRIES) await this.#writeManifest(specId);
  }

  async #writeManifest(specId: number): Promise<void> {
    const entries = this.#entries.get(specId)!;
    this.#entries.delete(specId);
    const [schema, spec] = [schemaOf(this.metadata), this.metadata['partition-specs'][specId]!];
    const [url, content] = [this.#newFile('avro'), await manifestFile(schema, spec, entries)];
    await this.#folder.put(url, content);
    const live = entries.filter(({ status }) => status !== Status.Deleted);
    this.#manifests.push({
      manifest_path: url,
      manifest_length: content.length,
      content: 0,
      sequence_number: this.#sequence,
      min_sequence_number: minOf(
        live.map((entry) => entry.sequence_number),
        this.#sequence,
      ),
      added_snapshot_id: this.#snapshotId,
      ...manifestSummary(schema, spec, entries),
    });
  }

  #newFile(extension: Parameters<TableFolder['newFile']>[1]): string {
    return this.#folder.newFile(this.#base.pointer.version + 1, extension);
  }
}

interface Totals {
  files: number;
  rows: number;
  sizeBytes: number;
}

function count(totals: Totals, file: DataFile): void {
  totals.files++;
  totals.rows += file.record_count;
  totals.sizeBytes += file.file_size_in_bytes;
}
