import assert from 'node:assert/strict';
import type { Fetched, ReadNetwork, ReadPosition } from '../../../../src/client/index.ts';
import { Decoder } from '../../../../src/decoding/index.ts';
import { buildBatch, type RecordInput, readRecords } from '../../../../src/protocol/index.ts';
import type { LogReader, MakeCollector, Read } from '../../../../src/web/read/index.ts';
import { runCollector } from '../../../../src/web/read/run-collector.ts';
import searchCollector from '../../../../src/web/search/collect/search.worker.ts';
import { type Document, toDocument } from '../../../../src/web/search/document/document.ts';
import type { SearchTask } from '../../../../src/web/search/request/task.ts';
import statisticsCollector from '../../../../src/web/search/score/statistics.worker.ts';
import type { LeaderTools } from '../../../../src/web/store/follower/leader-parts.ts';
import { PartitionIndex } from '../../../../src/web/store/follower/partition-index.ts';
import type { LogSource, StoredPartition } from '../../../../src/web/store/index.ts';
import type { ObjectTools } from '../../../../src/web/store/objects/stored-parts.ts';

export const NO_SCHEMAS = { byId: async () => undefined };

/** One partition in memory with its store in a folder, without a server and its threads. */
export class MemoryLog {
  /** By offset; compaction and aborted transactions leave holes. */
  readonly records: (RecordInput | undefined)[] = [];
  /** Aborted transactions whose batches are still in the log. The last offset of each is its marker. */
  aborted: readonly { readonly from: number; readonly to: number }[] = [];
  /** What the leader knows to be committed. */
  known = Number.POSITIVE_INFINITY;
  /** The offset of a batch whose records cannot be decoded. */
  unreadable = -1;
  /** Where the parts of `facts.leaderId` come from. */
  leader: LeaderTools = { leaderParts: async () => null, partChunk: async () => null };
  /** The object store, for a partition with `facts.objects`. */
  objects: Omit<ObjectTools, keyof LogSource> = {
    readObject: async () => 'down',
    downloadObject: async () => assert.fail(),
    uploadTurn: async () => assert.fail(),
    listObjects: async () => assert.fail(),
    putObject: async () => assert.fail(),
    transfer: { isBusy: false },
    onExchanged() {},
  };
  /** Replaces what the server would say. */
  facts: Partial<StoredPartition> = {};
  /** Parts that the indexer or a search has found damaged. */
  readonly damaged: string[] = [];
  /** Records that searches have read from the log. */
  fetchedCount = 0;
  readonly #folder: string;
  readonly #topic: string;

  constructor(folder: string, topic = 'orders') {
    this.#folder = folder;
    this.#topic = topic;
  }

  get partition(): StoredPartition {
    const place = { topic: this.#topic, topicId: 'id', partition: 0, from: 0, to: this.records.length };
    const log = {
      flushedOffset: -1,
      dataDir: null,
      epochs: [],
      revision: '',
      isExact: true,
      isCompacted: false,
      analyzer: 'standard' as const,
    };
    return { ...place, ...log, folder: this.#folder, ...this.facts };
  }

  append(values: readonly unknown[]): void {
    for (const value of values) this.records.push({ value: Buffer.from(JSON.stringify(value)) });
  }

  open(partRows = 131_072): PartitionIndex {
    const read = async ({ offset }: ReadPosition): Promise<Fetched> => {
      const nextOffset = Math.max(offset, Math.min(this.records.length, this.known));
      const batches = Array.from({ length: nextOffset - offset }, (_, at) => this.#batchAt(offset + at) ?? []).flat();
      const aborted = this.aborted.flatMap(({ from, to }) => (to > offset ? { producerId: 1, firstOffset: from } : []));
      return { offset, bytes: Buffer.concat(batches), aborted, nextOffset } as unknown as Fetched;
    };
    const onDamage = (path: string) => void this.damaged.push(path);
    const tools = {
      network: {} as ReadNetwork,
      fetcher: { read },
      decoder: new Decoder(NO_SCHEMAS),
      partRows,
      ...this.leader,
      ...this.objects,
      onDamage,
    };
    return new PartitionIndex(this.#folder, this.partition, tools);
  }

  async catchUp(index: PartitionIndex): Promise<void> {
    index.update(this.partition);
    while (index.isBehind && (await index.follow(new AbortController().signal)));
  }

  document(offset: number): Document | undefined {
    const record = this.#recordAt(offset);
    return record && (toDocument(record, this.#topic, 0, new Decoder(NO_SCHEMAS)) as Document);
  }

  /** Runs a collector over the parts. The rest is left to the caller. */
  collect<Task, Result>(make: MakeCollector<Task, Result>, task: Task, more: Partial<Read> = {}) {
    const { partition } = this;
    const read = {
      topic: this.#topic,
      analyzer: partition.analyzer,
      partitions: [partition],
      ranges: [{ partition: 0, from: partition.from, to: partition.to }],
      stop: new Int32Array(new SharedArrayBuffer(4)),
      ...more,
    };
    const fetch: LogReader['fetch'] = async (places, visit) => {
      this.fetchedCount += places.length;
      for (const record of places.map(({ offset }) => this.#recordAt(offset))) if (record) await visit(record, 0);
    };
    return runCollector(make, task, read as Read, {
      decoder: new Decoder(NO_SCHEMAS),
      cacheBytes: 2 ** 26,
      shortOffsets: -1,
      onInvalid: ({ path }) => void this.damaged.push(path),
      log: { fetch, report: assert.fail } as unknown as LogReader,
    });
  }

  async search(body: object, more: Partial<SearchTask> = {}, read: Partial<Read> = {}) {
    const { analyzer = this.partition.analyzer } = more;
    const task = { topic: this.#topic, body: JSON.stringify(body), nowMs: 0, analyzer, ...more };
    const { result, rest, indexedRecords } = await this.collect(searchCollector, task, { analyzer, ...read });
    return { findings: result, rest, records: indexedRecords, isComplete: result.isCut !== true };
  }

  async statistics(body: object, more: Partial<SearchTask> = {}) {
    const task = {
      topic: this.#topic,
      body: JSON.stringify(body),
      nowMs: 0,
      analyzer: this.partition.analyzer,
      ...more,
    };
    return (await this.collect(statisticsCollector, task)).result;
  }

  #recordAt(offset: number) {
    const batch = this.#batchAt(offset);
    return batch && [...readRecords(batch, 0, { uncompressedBytesMax: batch.length })][0];
  }

  #batchAt(offset: number): Buffer | undefined {
    const transaction = this.aborted.find(({ from, to }) => from <= offset && offset < to);
    const control = transaction?.to === offset + 1;
    // Version 0 and type 0 are an abort.
    const record = control ? { key: Buffer.alloc(4), value: Buffer.alloc(6) } : this.records[offset];
    const options = transaction && { producerId: 1, producerEpoch: 0, transactional: true, control };
    const batch = record && buildBatch([{ timestamp: offset, ...record }], options);
    batch?.writeBigInt64BE(BigInt(offset), 0);
    if (offset === this.unreadable) batch?.fill(0xff, 61);
    return batch;
  }
}
