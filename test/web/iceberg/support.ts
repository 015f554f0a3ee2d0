import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after } from 'node:test';
import { DuckDBInstance } from '@duckdb/node-api';
import type { IcebergSettings } from '../../../src/config/index.ts';
import { Encoder, parseJson } from '../../../src/decoding/index.ts';
import { memoryStore, type ObjectStore } from '../../../src/object-store/index.ts';
import type { KafkaRecord } from '../../../src/protocol/index.ts';
import type { SchemaSource, SchemaType, StoredSchema } from '../../../src/schemas/index.ts';
import type { IcebergTable, TablePointer, TableReport } from '../../../src/web/api/index.ts';
import { avroRecords } from '../../../src/web/iceberg/format/avro-file.ts';
import { type DataFile, type ManifestEntry, Status } from '../../../src/web/iceberg/format/manifests.ts';
import { schemaOf } from '../../../src/web/iceberg/format/table-metadata.ts';
import { ParquetEngine } from '../../../src/web/iceberg/parquet/engine.ts';
import { typeText } from '../../../src/web/iceberg/parquet/sql-text.ts';
import { TableFolder } from '../../../src/web/iceberg/table-folder.ts';
import { ENGINE_BYTES } from '../../../src/web/iceberg/writer-messages.ts';
import { loadVersion, type TableVersion } from '../../../src/web/iceberg/writing/commit.ts';
import { TableWriter, type WriterParts } from '../../../src/web/iceberg/writing/table-writer.ts';
import type { ReadEvent, TopicSource } from '../../../src/web/iceberg/writing/topic-source.ts';

export const START_MS = Date.UTC(2026, 0, 31, 12);
export const MINUTE_MS = 60_000;

// biome-ignore lint/suspicious/noExplicitAny: tests look into it
export type Row = Record<string, any>;

type Read = (files: readonly Buffer[], query?: string) => Promise<Row[]>;

/** Opens DuckDB for the tests of one file, and returns a function that makes a topic with a table. */
export async function tableMaker(
  engineBytes = ENGINE_BYTES,
): Promise<(settings?: Partial<IcebergSettings>) => TestTable> {
  const folder = mkdtempSync(join(tmpdir(), 'chronik-test-'));
  const engine = await ParquetEngine.open(folder, engineBytes);
  const instance = await DuckDBInstance.create(':memory:', { threads: '1', autoinstall_known_extensions: 'false' });
  const connection = await instance.connect();
  await connection.run("set TimeZone='UTC'");
  after(() => {
    engine.close();
    connection.closeSync();
    instance.closeSync();
    rmSync(folder, { recursive: true });
  });
  let count = 0;
  const read: Read = async (files, query = 'from chronik.orders') => {
    const paths = files.map(() => join(folder, `read-${count++}`));
    for (const [index, path] of paths.entries()) writeFileSync(path, files[index]!);
    const sql = query
      .replace(/chronik\."?orders"?/, 'read_parquet(FILES, union_by_name = true)')
      .replace('FILES', `['${paths.join("','")}']`);
    const result = await connection.runAndReadAll(`select to_json(t)::varchar from (${sql}) t`);
    return result
      .getRows()
      .map(([text]) => parseJson(String(text).replaceAll(/(?<=[:,[])(NaN|-?Infinity)\b/g, '"$1"')) as Row);
  };
  return (settings) => new TestTable(engine, read, settings);
}

/** A topic, a registry, a store and a pointer in memory, on a virtual clock. */
export class TestTable implements TopicSource {
  readonly store = memoryStore();
  readonly warnings: string[] = [];
  /** The next offset and the records of each partition. */
  readonly partitions: { start: number; end: number; records: KafkaRecord[]; error?: Error | undefined }[] = [];
  settings: IcebergSettings;
  pointer: TablePointer | null = null;
  nowMs = START_MS;
  readonly #schemas: StoredSchema[] = [];
  readonly #engine: ParquetEngine;
  readonly #read: Read;
  #writer: TableWriter | undefined;

  constructor(engine: ParquetEngine, read: Read, settings: Partial<IcebergSettings> = {}) {
    this.#engine = engine;
    this.#read = read;
    this.settings = {
      commitIntervalMs: MINUTE_MS,
      partitionBy: 'day(_timestamp)',
      snapshotRetentionMs: 3_600_000,
      ...settings,
    };
  }

  get table(): IcebergTable {
    const { pointer, settings } = this;
    return {
      id: 'c/t',
      topic: 'orders',
      topicId: 't',
      hasTopic: true,
      isForeign: false,
      isCompacted: false,
      pointer,
      settings,
      writerId: 1,
    };
  }

  get registry(): SchemaSource {
    return { byId: async (id) => this.#schemas[id - 1] };
  }

  mayRemove = true;
  readonly remove = async (keys: readonly string[], store: ObjectStore = this.store): Promise<boolean> => {
    if (this.mayRemove) await store.remove(keys);
    return this.mayRemove;
  };

  readonly swap = async (from: TablePointer | null, to: TablePointer | null): Promise<boolean> => {
    if (JSON.stringify(from) !== JSON.stringify(this.pointer)) return false;
    this.pointer = to;
    return true;
  };

  newWriter(parts: Partial<WriterParts> = {}): TableWriter {
    return new TableWriter(this.table, {
      store: this.store,
      engine: this.#engine,
      schemas: this.registry,
      source: this,
      swap: this.swap,
      remove: (keys) => this.remove(keys, parts.store),
      clock: { wallMs: () => this.nowMs, monotonicMs: () => this.nowMs },
      logger: { warn: (_, message) => void this.warnings.push(message) },
      ...parts,
    });
  }

  /** Lets the commit interval pass, and gives a writer turns until it pauses. */
  async write(other?: TableWriter): Promise<TableReport> {
    this.#writer ??= this.newWriter();
    const writer = other ?? this.#writer;
    this.nowMs += MINUTE_MS;
    for (;;) {
      const report = await writer.turn(this.table);
      if (!writer.isDue) return report;
    }
  }

  /** Sends values, each a Buffer, JSON text or null, and writes them. */
  async append(...values: readonly (Buffer | string | null)[]): Promise<void> {
    for (const value of values) this.send(value);
    assert.equal((await this.write()).error, null);
  }

  send(value: Buffer | string | null, more: Partial<KafkaRecord> = {}, partition = 0): void {
    this.partitions[partition] ??= { start: 0, end: 0, records: [] };
    const log = this.partitions[partition];
    const bytes = typeof value === 'string' ? Buffer.from(value) : value;
    log.records.push({ offset: log.end++, timestamp: START_MS, key: null, headers: [], value: bytes, ...more });
  }

  /** Registers a schema, and returns a function that encodes JSON text with it. */
  register(type: SchemaType, schema: string | object): (json: string) => Promise<Buffer> {
    const id = this.#schemas.length + 1;
    this.#schemas.push({
      id,
      type,
      schema: typeof schema === 'string' ? schema : JSON.stringify(schema),
      references: [],
    });
    return async (json) => (await new Encoder(this.registry).encode(parseJson(json), { schemaId: id }))!;
  }

  async bounds() {
    return this.partitions.map(({ start, end, error }) => error ?? { start, end });
  }

  async *read(partition: number, from: number, to: number): AsyncGenerator<ReadEvent, void> {
    const { start, records } = this.partitions[partition]!;
    yield { logStart: start };
    yield { records: records.filter(({ offset }) => offset >= Math.max(from, start) && offset < to) };
  }

  get folder(): TableFolder {
    return new TableFolder(this.store, this.pointer!.location);
  }

  version(): Promise<TableVersion> {
    return loadVersion(this.folder, this.pointer!);
  }

  /** The columns for values, with their types in SQL. */
  async columns(): Promise<Record<string, string>> {
    const fields = schemaOf((await this.version()).metadata)
      .fields.slice(8)
      .filter(({ name }) => !/^_(schema_id|record_type)$/.test(name));
    return Object.fromEntries(fields.map(({ name, type }) => [name, typeText(type).replaceAll('"', '')]));
  }

  async files(): Promise<DataFile[]> {
    const entries: ManifestEntry[] = [];
    for (const { manifest_path } of (await this.version()).manifests)
      entries.push(...(await avroRecords<ManifestEntry>(await this.folder.get(manifest_path))));
    return entries.flatMap(({ status, data_file }) => (status === Status.Deleted ? [] : [data_file]));
  }

  /** The rows of the current snapshot, by partition and offset. */
  async rows(): Promise<Row[]> {
    const rows: Row[] = [];
    for (const { file_path } of await this.files())
      rows.push(...(await this.#read([await this.folder.get(file_path)])));
    return rows.sort((a, b) => a['_kafka_partition'] - b['_kafka_partition'] || a['_offset'] - b['_offset']);
  }

  /** Runs SQL on the table `chronik.orders`, or on the list `FILES`. */
  async query(sql: string): Promise<Row[]> {
    return this.#read(await Promise.all((await this.files()).map(({ file_path }) => this.folder.get(file_path))), sql);
  }

  /** The rows without nulls, and without the columns that every record, or every one with a schema, fills. */
  async values(): Promise<Row[]> {
    const isShown = ([name, value]: [string, unknown]): boolean =>
      value !== null && !/^_(kafka_partition|offset|timestamp|headers|is_tombstone|schema_id|record_type)$/.test(name);
    return (await this.rows()).map((row) => Object.fromEntries(Object.entries(row).filter(isShown)));
  }

  /** Asserts that the table has each record of the topic once. */
  async assertComplete(): Promise<void> {
    const wanted = this.partitions.flatMap(({ records }, partition) =>
      records.map(({ offset }) => [partition, offset]),
    );
    assert.deepEqual(
      (await this.rows()).map((row) => [row['_kafka_partition'], row['_offset']]),
      wanted,
    );
    assert.equal(this.pointer!.rows, wanted.length);
  }

  async keys(): Promise<string[]> {
    const keys: string[] = [];
    for await (const { key } of this.store.list('')) keys.push(key);
    return keys;
  }
}

/** Passes each call of a store, except for listings, through `around`. */
export function intercepted(store: ObjectStore, around: <T>(call: () => Promise<T>) => Promise<T>): ObjectStore {
  return {
    description: store.description,
    put: (...given) => around(() => store.put(...given)),
    upload: (...given) => around(() => store.upload(...given)),
    get: (...given) => around(() => store.get(...given)),
    remove: (...given) => around(() => store.remove(...given)),
    list: (...given) => store.list(...given),
    copy: (...given) => store.copy(...given),
    close: () => store.close(),
  };
}
