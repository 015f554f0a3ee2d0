import type { Fetched, ReadNetwork, ReadPosition } from '../../../../src/client/index.ts';
import { Decoder } from '../../../../src/decoding/index.ts';
import { buildBatch, type RecordInput, readRecords } from '../../../../src/protocol/index.ts';
import { type Document, type Place, toDocument } from '../../../../src/web/search/document/document.ts';
import { searchIndexes } from '../../../../src/web/search/index/index-search.ts';
import { countInIndexes } from '../../../../src/web/search/index/index-statistics.ts';
import type { SearchTask } from '../../../../src/web/search/request/task.ts';
import { TableCache } from '../../../../src/web/search/table/table-cache.ts';
import type { LeaderTools } from '../../../../src/web/store/follower/leader-parts.ts';
import { PartitionIndex } from '../../../../src/web/store/follower/partition-index.ts';
import type { StoredPartition } from '../../../../src/web/store/index.ts';

export const NO_SCHEMAS = { byId: async () => undefined };

/** One partition in memory with its store in a folder, without a server and its threads. */
export class MemoryLog {
  /** By offset; compaction and aborted transactions leave holes. */
  readonly records: (RecordInput | undefined)[] = [];
  /** What the leader knows to be committed. */
  known = Number.POSITIVE_INFINITY;
  /** The offset of a batch whose records cannot be decoded. */
  unreadable = -1;
  /** Where the parts of `facts.leaderId` come from. */
  leader: LeaderTools = { leaderParts: async () => null, partChunk: async () => null };
  /** Replaces what the server would say. */
  facts: Partial<StoredPartition> = {};
  /** Parts that the indexer or a search has found damaged. */
  readonly damaged: string[] = [];
  readonly #folder: string;
  readonly #topic: string;
  readonly #tables = new TableCache(2 ** 26);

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
      return { offset, bytes: Buffer.concat(batches), aborted: [], nextOffset } as unknown as Fetched;
    };
    const onDamage = (path: string) => void this.damaged.push(path);
    const tools = {
      network: {} as ReadNetwork,
      fetcher: { read },
      decoder: new Decoder(NO_SCHEMAS),
      partRows,
      ...this.leader,
      onDamage,
    };
    return new PartitionIndex(this.#folder, this.partition, tools);
  }

  async catchUp(index: PartitionIndex): Promise<void> {
    index.update(this.partition);
    while (index.isBehind && (await index.follow(new AbortController().signal)));
  }

  document(offset: number): Document | undefined {
    const batch = this.#batchAt(offset);
    const [record] = batch === undefined ? [] : readRecords(batch, 0, { uncompressedBytesMax: batch.length });
    return record && (toDocument(record, this.#topic, 0, new Decoder(NO_SCHEMAS)) as Document);
  }

  get tools() {
    const read = async (places: readonly Place[], visit: (document: Document) => void): Promise<void> => {
      for (const document of places.map(({ offset }) => this.document(offset))) if (document) visit(document);
    };
    return {
      records: { read },
      tables: this.#tables,
      fingerprintOf: async () => '',
      onInvalid: ({ path }: { path: string }) => void this.damaged.push(path),
    };
  }

  get lookUp() {
    const { partition } = this;
    const ranges = [{ partition: 0, from: partition.from, to: partition.to }];
    return {
      topic: this.#topic,
      analyzer: partition.analyzer,
      partitions: [partition],
      ranges,
      stop: new Int32Array(new SharedArrayBuffer(4)),
    };
  }

  search(body: object, more: Partial<SearchTask> = {}) {
    const { analyzer = this.partition.analyzer } = more;
    return searchIndexes(
      { ...this.lookUp, analyzer },
      { topic: this.#topic, body: JSON.stringify(body), nowMs: 0, analyzer, ...more },
      this.tools,
    );
  }

  async statistics(body: object) {
    const task = { topic: this.#topic, body: JSON.stringify(body), nowMs: 0, analyzer: this.partition.analyzer };
    return (await countInIndexes(this.lookUp, task, this.tools)).statistics;
  }

  #batchAt(offset: number): Buffer | undefined {
    const record = this.records[offset];
    const batch = record && buildBatch([{ timestamp: offset, ...record }]);
    batch?.writeBigInt64BE(BigInt(offset), 0);
    if (offset === this.unreadable) batch?.fill(0xff, 61);
    return batch;
  }
}
