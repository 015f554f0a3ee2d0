import assert from 'node:assert/strict';
import { silentLogger } from '../../../src/base/index.ts';
import { ServerConfig, type TopicSettings } from '../../../src/config/index.ts';
import {
  type AbortedTransaction,
  encodeLogStart,
  encodeRemoteHead,
  type LogManager,
  memoryDisk,
  type PartitionLog,
  type RemoteHead,
} from '../../../src/log/index.ts';
import { memoryStore, type ObjectStore } from '../../../src/object-store/index.ts';
import { batchHeader, iterateBatches, readRecords } from '../../../src/protocol/index.ts';
import { EntryKind } from '../../../src/raft/index.ts';
import { decodeManifest, RemoteReads } from '../../../src/tiering/index.ts';
import type { UploadedPartition } from '../../../src/tiering/upload/types.ts';
import { batch, marker, noOp } from '../../log/batches.ts';
import { ManualClock } from '../../log/manual-clock.ts';
import { ID, openOn, SMALL, Writer } from '../../log/opened.ts';
import { newCopier, type TestCopier } from './support.ts';

const TRANSACTIONAL = 0x10;
const BASE = {
  'remote.storage.enable': 'true',
  'remote.copy.interval.ms': '-1',
  'retention.ms': '-1',
  'segment.bytes': '1000',
  'delete.retention.ms': '1000',
  'min.cleanable.dirty.ratio': '0',
  'file.delete.delay.ms': '0',
};

export interface Written {
  readonly offset: number;
  readonly key: string;
  readonly value: string | null;
}

/** What a consumer with read_committed gets. */
export interface View {
  readonly startOffset: number;
  readonly endOffset: number;
  readonly records: readonly Written[];
  /** Offsets of transactional batches after which their producer has no marker. */
  readonly unended: readonly number[];
}

/** Real logs with the same entries, a real copier for the one that leads, and a store in memory. */
export class Replicas implements UploadedPartition {
  readonly topic = ID.topic;
  readonly topicId = ID.topicId;
  readonly partition = ID.partition;
  readonly isLeader = true;
  readonly clock = new ManualClock(1_750_000_000_000);
  readonly store: ObjectStore = memoryStore(this.clock);
  leaderEpoch = 1;
  settings!: TopicSettings;
  readonly #configs = new Map(Object.entries(BASE));
  readonly #nodes: { readonly manager: LogManager; readonly writer: Writer }[] = [];
  readonly #sequences = new Map<number, number>();
  readonly #copier: TestCopier = newCopier(this.clock, [this], { store: this.store });
  readonly #reads = new RemoteReads({
    store: this.store,
    clock: this.clock,
    logger: silentLogger,
    settings: () => ({
      requestsMax: 10,
      waitingMax: 100,
      bytesPerSecondMax: Number.MAX_SAFE_INTEGER,
      waitMsMax: 500,
      indexBytesMax: 1 << 20,
      memoryBytesMax: 32 << 20,
    }),
    cache: undefined,
  });
  #leader = 0;
  /** Whether log starts are entries, as from feature level 8 on. */
  commitsStart = false;
  #proposedStart = 0;

  static async open(configs: Record<string, string | number | boolean>, count = 1): Promise<Replicas> {
    const replicas = new Replicas();
    for (let node = 0; node < count; node++) await replicas.#add();
    replicas.set(configs);
    return replicas;
  }

  async #add(): Promise<void> {
    const never = Number.MAX_SAFE_INTEGER;
    const manager = await openOn(memoryDisk(), {
      ...SMALL,
      clock: this.clock,
      commitsLogStart: () => this.commitsStart,
      openRemote: (id, head) => this.#reads.open(id, head),
      maintenance: () => ({ retentionCheckMs: never, cleanerBackoffMs: never, producerCheckMs: never }),
    });
    const writer = await Writer.open(manager);
    writer.log.setStartProposer((offset) => {
      if (writer.log === this.log) this.#proposedStart = offset;
    });
    this.#nodes.push({ manager, writer });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#copier.copier.close();
    for (const { manager } of this.#nodes) await manager.close();
    await this.#reads.close();
  }

  get log(): PartitionLog {
    return this.logOf(this.#leader);
  }

  get remoteHead(): RemoteHead | undefined {
    return this.log.remoteHead;
  }

  logOf(node: number): PartitionLog {
    return this.#nodes[node]!.writer.log;
  }

  set(configs: Record<string, string | number | boolean>): void {
    for (const [name, value] of Object.entries(configs)) this.#configs.set(name, String(value));
    this.settings = new ServerConfig().topicSettings(new Map(this.#configs));
    for (const { writer } of this.#nodes) writer.log.updateSettings(this.settings);
  }

  lead(node: number): void {
    this.#leader = node;
    this.leaderEpoch++;
  }

  /** Four records fill a segment. With `producerId`, the record is part of a transaction. */
  async write(
    key: string,
    value: string | null,
    { producerId, timestamp = this.clock.wallMs() }: { producerId?: number | undefined; timestamp?: number } = {},
  ): Promise<Written> {
    const offset = this.log.logEndOffset;
    const options = { baseOffset: offset, term: this.leaderEpoch, keys: [key], timestamps: [timestamp] };
    const baseSequence = this.#sequences.get(producerId ?? -1) ?? 0;
    this.#sequences.set(producerId ?? -1, baseSequence + 1);
    const producer =
      producerId === undefined ? {} : { producerId, producerEpoch: 0, baseSequence, attributes: TRANSACTIONAL };
    await this.#append(batch({ ...options, ...producer, values: [value?.padEnd(170) ?? null] }));
    return { offset, key, value };
  }

  /** Returns the offset of the marker. */
  async end(producerId: number, commit: boolean): Promise<number> {
    const baseOffset = this.log.logEndOffset;
    const timestamps = [this.clock.wallMs()];
    await this.#append(
      marker({ baseOffset, term: this.leaderEpoch, producerId, producerEpoch: 0, timestamps }, commit),
    );
    return baseOffset;
  }

  async #append(data: Buffer): Promise<void> {
    for (const { writer } of this.#nodes) await writer.appendBatch(Buffer.from(data), this.leaderEpoch);
  }

  async deleteBefore(offset: number): Promise<void> {
    if (this.commitsStart) await this.#commit(encodeLogStart(offset));
    else for (const { writer } of this.#nodes) await writer.log.deleteRecordsBefore(offset);
  }

  async copy(): Promise<void> {
    await this.#copier.run();
    assert.deepEqual(this.#copier.warnings, []);
  }

  /** Retention and compaction. */
  async maintain(node = this.#leader): Promise<void> {
    await this.#nodes[node]!.manager.runPeriodicTasks();
    const start = this.#proposedStart;
    this.#proposedStart = 0;
    if (start > 0) await this.deleteBefore(start);
  }

  /** Replaces the log of a node by a snapshot of the leader's. */
  async sendSnapshot(node: number): Promise<void> {
    this.log.append([noOp(this.log.lastIndex + 1, this.leaderEpoch)]);
    await this.log.resume();
    // Flushes the log: a snapshot has only what is in segments.
    (await this.log.copySegments(0, true)).release();
    const snapshot = await this.log.exportSnapshot();
    const install = await this.logOf(node).installSnapshot(snapshot.manifest);
    for (const [at, { sizeBytes }] of install.segments.entries()) {
      if (sizeBytes > 0) await install.write(at, 0, await snapshot.read(at, 0, sizeBytes));
    }
    await install.finish();
    snapshot.release();
  }

  async view(node = this.#leader): Promise<View> {
    const log = this.logOf(node);
    const { logStartOffset: startOffset, lastStableOffset: endOffset } = log;
    const fetches: Fetched[] = [];
    for (let offset = startOffset; offset < log.highWatermark;) {
      const read = await log.read({ offset, endOffset: log.highWatermark, bytesMax: 1 << 20, atLeastOneBatch: true });
      assert.ok(read.nextOffset > offset, `nothing at ${offset}`);
      const batches = batchesOf(Buffer.concat(read.buffers));
      read.release();
      const aborted = read.abortedTransactions?.() ?? (await log.abortedTransactions(offset, read.nextOffset));
      fetches.push({ batches, aborted });
      offset = read.nextOffset;
    }
    return viewOf(fetches, startOffset, endOffset);
  }

  /** What the manifest describes. */
  async stored(): Promise<View> {
    const head = this.remoteHead;
    if (head === undefined || head.manifest === '') return { startOffset: 0, endOffset: 0, records: [], unended: [] };
    const { startOffset, endOffset, segments } = decodeManifest(await this.store.get(head.manifest), head.manifest);
    const batches: Buffer[] = [];
    for (const { key, recordsBytes } of segments) {
      batches.push(...batchesOf((await this.store.get(key)).subarray(0, recordsBytes)));
    }
    const remote = this.#reads.open(ID, () => head);
    const aborted = batches.length === 0 ? [] : await remote.abortedTransactions(startOffset, endOffset);
    return viewOf([{ batches, aborted }], startOffset, endOffset);
  }

  confirmLeadership = async (): Promise<boolean> => true;

  async proposeRemoteHead(head: RemoteHead): Promise<boolean> {
    await this.#commit(encodeRemoteHead(head));
    return true;
  }

  async #commit(data: Buffer): Promise<void> {
    for (const { writer } of this.#nodes) {
      const index = writer.log.lastIndex + 1;
      writer.log.append([{ index, term: this.leaderEpoch, kind: EntryKind.Remote, data }]);
      await writer.log.resume();
      // A start is written once its entry is durable.
      await writer.log.resume();
    }
  }

  onStateChange(): () => void {
    return () => {};
  }
}

interface Fetched {
  readonly batches: readonly Buffer[];
  readonly aborted: readonly AbortedTransaction[];
}

function batchesOf(bytes: Buffer): readonly Buffer[] {
  return [...iterateBatches(bytes)].map((at) => bytes.subarray(at));
}

/** As Kafka's consumer: skips the batches of a producer from the start of an aborted transaction to its next marker. */
function viewOf(fetches: readonly Fetched[], startOffset: number, endOffset: number): View {
  const open = new Map<number, number>();
  const records: Written[] = [];
  for (const { batches, aborted } of fetches) {
    const waiting = new Set(aborted);
    const skipped = new Set<number>();
    for (const bytes of batches) {
      const [offset, producerId] = [batchHeader.baseOffset(bytes, 0), batchHeader.producerId(bytes, 0)];
      if (offset < startOffset) continue;
      for (const each of waiting) if (each.firstOffset <= offset && waiting.delete(each)) skipped.add(each.producerId);
      if (batchHeader.isControl(bytes, 0)) {
        skipped.delete(producerId);
        open.delete(producerId);
        continue;
      }
      if (batchHeader.isTransactional(bytes, 0)) open.set(producerId, offset);
      if (offset >= endOffset || skipped.has(producerId)) continue;
      for (const { key, value } of readRecords(bytes, 0, { uncompressedBytesMax: 1 << 20 }))
        records.push({ offset, key: String(key), value: value && String(value).trimEnd() });
    }
  }
  return { startOffset, endOffset, records, unended: [...open.values()] };
}

/** The value that a consumer has for a key after reading everything; null if it has none. */
export function valueIn({ records }: View, key: string): string | null {
  return records.findLast((record) => record.key === key)?.value ?? null;
}
