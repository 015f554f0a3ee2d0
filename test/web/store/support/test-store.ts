import assert from 'node:assert/strict';
import { globSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { silentLogger } from '../../../../src/base/index.ts';
import { changeSettings, createTopics, sendRecords } from '../../../../src/client/index.ts';
import { ResourceType } from '../../../../src/config/index.ts';
import type { RecordInput } from '../../../../src/protocol/index.ts';
import { searchModule } from '../../../../src/web/elastic/index.ts';
import { createServices, WebServer } from '../../../../src/web/host/index.ts';
import { messagesModule } from '../../../../src/web/messages/index.ts';
import { registryModule } from '../../../../src/web/registry/index.ts';
import { resolveRange } from '../../../../src/web/scan/index.ts';
import { sqlModule } from '../../../../src/web/sql/index.ts';
import { sharedStore } from '../../../../src/web/store/index.ts';
import { eventually } from '../../../support/patience.ts';
import { type DiskServer, startDiskServer } from '../../scan/support/disk-server.ts';

/** How much of an answer came from the store. */
export type Source = 'store' | 'both' | 'scan';

// biome-ignore lint/suspicious/noExplicitAny: tests look into it
type Json = any;

const MODULES = [sqlModule, searchModule, messagesModule, registryModule];

/** A server whose topics are searchable, with two web servers: one has the store, and the other can only scan. */
export class TestStore implements AsyncDisposable {
  folder!: string;
  disk!: DiskServer;
  readonly #stack = new AsyncDisposableStack();
  readonly #urls: string[] = [];

  static async start(settings: (folder: string) => Record<string, string | number | boolean> = () => ({})) {
    const store = new TestStore();
    const folder = await mkdtemp(join(tmpdir(), 'chronik-store-'));
    store.#stack.defer(() => rm(folder, { recursive: true, force: true }));
    store.folder = join(folder, 'data');
    const all = { 'default.searchable': 'true', ...settings(folder) };
    store.disk = store.#stack.use(await startDiskServer(store.folder, { settings: all }));
    for (const dataDir of [store.folder, null]) {
      const { facts, ask } = store.disk.services.node;
      // With the default niceness, a query gets a hundredth of a busy machine. A second engine would have its own types.
      const own = {
        ...facts,
        dataDir,
        settings: [
          ...Object.entries(all).map(([name, value]) => [name, String(value)] as const),
          ['sql.niceness', '0'],
          ['sql.queries.max', '1'],
        ] as const,
      };
      const services = createServices({ facts: own, ask }, silentLogger);
      const web = await WebServer.create(services, MODULES);
      store.#stack.defer(() => web.close().finally(() => services.kafka.close()));
      store.#urls.push(await web.app.listen({ host: '127.0.0.1', port: 0 }));
      store.#statusOf ??= (topic) => services.host.shared.get(sharedStore).statusOf(topic);
    }
    return store;
  }

  #statusOf: ((topic: string) => { readonly lagRecords: number } | undefined) | undefined;

  get kafka() {
    return this.disk.services.kafka;
  }

  async create(name: string, partitions = 1, settings: Record<string, string | number | boolean> = {}): Promise<void> {
    const entries = Object.entries(settings).map(([key, value]) => [key, String(value)] as const);
    await createTopics(this.kafka, [{ name, partitions, replicationFactor: 1, settings: entries }]);
  }

  async alter(name: string, settings: Record<string, string | boolean>): Promise<void> {
    const entries = Object.entries(settings).map(([key, value]) => [key, String(value)] as const);
    await changeSettings(this.kafka, { resourceType: ResourceType.Topic, resourceName: name }, entries, []);
  }

  wordFiles(): string[] {
    return globSync('search/*/*.parquet', { cwd: this.folder });
  }

  send(topic: string, records: readonly RecordInput[], partition = 0): Promise<number[]> {
    return sendRecords(
      this.kafka,
      { topic, partition },
      records.map((each) => ({ timestamp: Date.now(), ...each })),
    );
  }

  /** Registers a schema, and returns the bytes that name it before a value. */
  async register(subject: string, schema: { schema: string; schemaType?: string }): Promise<Buffer> {
    const { id } = JSON.parse(await this.#text(0, `/subjects/${subject}/versions`, schema));
    await eventually(
      async () => (await this.#text(1, `/subjects/${subject}/versions/latest`)).includes(`"id":${id}`),
      'the schema',
    );
    return Buffer.of(0, 0, 0, id >> 8, id);
  }

  /** Waits until the columns alone answer for the topic. */
  async covers(topic: string): Promise<void> {
    await eventually(async () => {
      if (this.#statusOf!(topic)?.lagRecords !== 0) return false;
      const ranges = await resolveRange(this.kafka, topic, {});
      const { progress } = (await this.#text(0, `/${topic}/_search?stream=true&size=0&track_total_hits=true`))
        .trim()
        .split('\n')
        .map((line) => JSON.parse(line))
        .at(-1);
      return progress.indexed_records === ranges.reduce((sum, { from, to }) => sum + to - from, 0);
    }, `the store covers ${topic}`);
  }

  /** Runs a query with and without the store, and checks that columns, rows, warnings and errors are the same. */
  async sql(query: string, more = ''): Promise<{ rows: Json[]; warnings: string[]; error: Json; source: Source }> {
    const body = `{"query":${JSON.stringify(query)},"format":"events","timeout_secs":100${more}}`;
    const [stored, scanned] = (await Promise.all([0, 1].map((at) => this.#text(at, '/_sql', body)))).map((text) => {
      const events: Json[] = text
        .trim()
        .split('\n')
        .map((line) => JSON.parse(line));
      const all = (name: string) => events.flatMap((each) => each[name] ?? []);
      const { indexed_records: indexedRecords = 0, scanned_records: scannedRecords = 0 } = all('progress').at(-1) ?? {};
      const source: Source = indexedRecords === 0 ? 'scan' : scannedRecords === 0 ? 'store' : 'both';
      return {
        answer: { columns: all('columns'), rows: all('rows'), warnings: all('warnings'), error: all('error')[0] },
        source,
      };
    });
    assert.deepEqual(
      stored!.answer,
      scanned!.answer,
      `${query}\n${JSON.stringify(stored).slice(-500)}\n${JSON.stringify(scanned).slice(-500)}`,
    );
    return { ...stored!.answer, source: stored!.source };
  }

  /** The same for a search. Sums depend in their last digits on the order in which parts are added. */
  async search(topic: string, body: object): Promise<{ answer: Json; source: Source }> {
    const texts = await Promise.all(
      [0, 1].map((at) => this.#text(at, `/${topic}/_search?stream=true&timeout=100s`, body)),
    );
    const rounded = (_: string, each: unknown) =>
      typeof each === 'number' && !Number.isInteger(each) ? Number(each.toPrecision(10)) : each;
    const [stored, scanned] = texts.map((text) => JSON.parse(text.trim().split('\n').at(-1)!, rounded));
    const essence = ({ hits, aggregations, warnings, error }: Json) => ({ hits, aggregations, warnings, error });
    assert.deepEqual(essence(stored), essence(scanned), JSON.stringify(body));
    const { indexed_records: indexed = 0, scanned_records: read = 0 } = stored.progress ?? {};
    return { answer: stored, source: indexed === 0 ? 'scan' : read === 0 ? 'store' : 'both' };
  }

  /** The same for the console's Find. Returns the places of the matches, and how many bytes were read for them. */
  async find(topic: string, query: string, more = ''): Promise<{ places: string[]; bytes: readonly number[] }> {
    const path = `/_api/topics/${topic}/records/search?query=${encodeURIComponent(query)}${more}`;
    const [stored, scanned] = (await Promise.all([0, 1].map((at) => this.#text(at, path)))).map((text) => {
      const lines: Json[] = text
        .trim()
        .split('\n')
        .map((line) => JSON.parse(line));
      assert.equal(lines.at(-1).isComplete, true, text.slice(-300));
      const places = lines
        .flatMap(({ records }) => records)
        .map(({ partition, offset }: Json) => `${partition}-${offset}`);
      return { places, bytes: lines.at(-1).progress.scannedBytes };
    });
    assert.deepEqual(stored!.places, scanned!.places, query);
    return { places: stored!.places, bytes: [stored!.bytes, scanned!.bytes] };
  }

  /** The same for a look-up of a key. `path` is `key` or `key/history`. */
  async key(topic: string, query: Record<string, string>, path = 'key'): Promise<Json> {
    const address = `/_api/topics/${topic}/${path}?${new URLSearchParams(query)}`;
    const [stored, scanned] = await Promise.all([0, 1].map(async (at) => JSON.parse(await this.#text(at, address))));
    assert.deepEqual(stored, scanned, address);
    return stored;
  }

  /** The body of any request to the server that has the store. */
  async ask(path: string, body?: object): Promise<Json> {
    return JSON.parse(await this.#text(0, path, body));
  }

  /** The items of a `_bulk` request with these actions and documents. */
  async bulk(index: string, lines: readonly object[], server = 0): Promise<Json[]> {
    const body = lines.map((line) => `${JSON.stringify(line)}\n`).join('');
    const { items } = JSON.parse(await this.#text(server, `/${index}/_bulk`, body));
    return items.map((item: object) => Object.values(item)[0]);
  }

  async #text(server: number, path: string, body?: object | string): Promise<string> {
    const text = typeof body === 'object' ? JSON.stringify(body) : body;
    const post = { method: 'POST', headers: { 'content-type': 'application/json' }, body: text! };
    return (await fetch(this.#urls[server] + path, text === undefined ? {} : post)).text();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#stack.disposeAsync();
  }
}

export const json = (value: unknown, more: RecordInput = {}): RecordInput => ({
  value: Buffer.from(typeof value === 'string' ? value : JSON.stringify(value)),
  ...more,
});
