import { randomUUID } from 'node:crypto';
import { rm } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { type DuckDBAppender, type DuckDBConnection, DuckDBDataChunk, DuckDBInstance } from '@duckdb/node-api';
import type { FileStatistics } from '../format/manifests.ts';
import type { Field } from '../format/schema.ts';
import { addLogicalTypes } from './footer.ts';
import type { RowBuffer } from './row-buffer.ts';
import { definitions, fieldIds, identifier, literal, typeText } from './sql-text.ts';
import { statisticsOf } from './statistics.ts';

/** The last column of the staged rows. No column of a table has a dot in its name. */
const GROUP = identifier('.group');
/** DuckDB keeps a row group in memory while it writes it. */
const ROW_GROUP_MB = 32;
const OPTIONS = [
  'format parquet, compression zstd, compression_level 1',
  // Gives up a dictionary early for columns with many different values.
  'dictionary_size_limit 2000',
  // DuckDB allocates this for each text column in advance; its default of 1 MB ends a table with 350 of them.
  'string_dictionary_page_size_limit 65536',
].join();

/**
 * Each column holds two blocks in memory, and only a database with a file can have small ones. Nothing is committed, and
 * no row group gets full, so the file stays empty.
 */
const STAGING = "block_size 16384, row_group_size 1073741824, storage_version 'v1.2.0'";

export function isOutOfMemory(error: unknown): boolean {
  return /Out of Memory|(could not|failed to) (allocate|pin)/i.test((error as Error).message);
}

/** A Parquet file in the engine's folder. */
export interface LocalFile {
  readonly path: string;
  readonly statistics: FileStatistics;
}

/** Writes Parquet files with DuckDB, for one table at a time. */
export class ParquetEngine {
  readonly #instance: DuckDBInstance;
  readonly #connection: DuckDBConnection;
  readonly #folder: string;
  readonly #options: string;
  readonly #paths: string[] = [];
  #fields: readonly Field[] = [];
  #isBegun = false;
  #staging: { readonly appender: DuckDBAppender; readonly chunk: DuckDBDataChunk } | undefined;

  private constructor(instance: DuckDBInstance, connection: DuckDBConnection, folder: string, scale: number) {
    this.#instance = instance;
    this.#connection = connection;
    this.#folder = folder;
    this.#options = `${OPTIONS}, row_group_size_bytes '${Math.ceil(ROW_GROUP_MB * scale)}MB'`;
  }

  /** `folder` takes the files, and the data that exceeds `memoryBytes`. `scale` is that of the memory plan. */
  static async open(folder: string, memoryBytes: number, scale = 1): Promise<ParquetEngine> {
    const instance = await DuckDBInstance.create(':memory:', {
      memory_limit: `${Math.round(memoryBytes / 1024)}KiB`,
      threads: '1',
      temp_directory: join(folder, 'spill'),
      autoinstall_known_extensions: 'false',
      autoload_known_extensions: 'false',
      enable_external_file_cache: 'false',
      // Required for a limit of row groups in bytes. One thread keeps the order anyway.
      preserve_insertion_order: 'false',
    });
    const connection = await instance.connect();
    await connection.run(`attach ${literal(join(folder, 'staging'))} as staging (${STAGING}); use staging`);
    return new ParquetEngine(instance, connection, folder, scale);
  }

  /** Begins work with these columns, without rows. */
  async begin(fields: readonly Field[]): Promise<void> {
    await this.clear();
    this.#fields = fields;
    this.#isBegun = true;
    await this.#connection.run(`begin; create table staged (${definitions(fields)}, ${GROUP} int)`);
    const appender = await this.#connection.createAppender('staged');
    const types = Array.from({ length: fields.length + 1 }, (_, column) => appender.columnType(column));
    this.#staging = { appender, chunk: DuckDBDataChunk.create(types) };
  }

  /** Takes the rows of a buffer. */
  stage(rows: RowBuffer): void {
    const { appender, chunk } = this.#staging!;
    rows.moveTo(chunk);
    appender.appendDataChunk(chunk);
    appender.flushSync();
    chunk.reset();
  }

  /** Writes the staged rows of one table partition; see RowBuffer. */
  writeGroup(group: number): Promise<LocalFile> {
    return this.#write(`select * exclude (${GROUP}) from staged where ${GROUP} = ${group}`);
  }

  /** Writes the rows of several files into one. Files may lack the newer columns, at any depth. */
  async merge(paths: readonly string[]): Promise<LocalFile> {
    const columns = this.#fields.map(
      ({ name, type }) => `${identifier(name)}::${typeText(type)} as ${identifier(name)}`,
    );
    const reads = (await this.#withSameColumns(paths)).map(
      (files) => `from read_parquet([${files.map(literal).join()}], union_by_name = true, hive_partitioning = false)`,
    );
    return this.#write(`select ${columns.join()} from (${[...reads, 'from staged'].join(' union all by name ')})`);
  }

  /** A path for a file that `clear` deletes. */
  newPath(): string {
    this.#paths.push(join(this.#folder, `${randomUUID()}.parquet`));
    return this.#paths.at(-1)!;
  }

  /** Frees the rows and deletes the files. */
  async clear(): Promise<void> {
    const staging = this.#staging;
    this.#staging = undefined;
    staging?.appender.clear();
    staging?.appender.closeSync();
    if (this.#isBegun) await this.#connection.run('rollback');
    this.#isBegun = false;
    for (const path of this.#paths.splice(0)) await rm(path, { force: true });
  }

  close(): void {
    this.#connection.closeSync();
    this.#instance.closeSync();
  }

  /**
   * DuckDB 2.0.1 fails if one `read_parquet` has files with and without a nested struct. A table only gains columns, so
   * their number tells files apart.
   */
  async #withSameColumns(paths: readonly string[]): Promise<string[][]> {
    const result = await this.#connection.runAndReadAll(
      `select file_name, count(*) from parquet_schema([${paths.map(literal).join()}]) group by all`,
    );
    const counts = new Map(result.getRows().map(([path, count]) => [basename(String(path)), count]));
    return [...Map.groupBy(paths, (path) => counts.get(basename(path))).values()];
  }

  async #write(query: string): Promise<LocalFile> {
    const path = this.newPath();
    await this.#connection.run(
      `copy (${query}) to ${literal(path)} (${this.#options}, field_ids {${fieldIds(this.#fields)}})`,
    );
    await addLogicalTypes(path);
    return { path, statistics: await statisticsOf(this.#connection, query, this.#fields) };
  }
}
