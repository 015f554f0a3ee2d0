import assert from 'node:assert/strict';
import { BackgroundScheduler, DEFAULT_LIMITS } from '../../../src/base/index.ts';
import type { TopicSettings } from '../../../src/config/index.ts';
import { ServerConfig } from '../../../src/config/index.ts';
import type { RemoteHead, SegmentsToUpload, SegmentToUpload } from '../../../src/log/index.ts';
import { memoryStore, type ObjectStore } from '../../../src/object-store/index.ts';
import { batchHeader, buildBatch } from '../../../src/protocol/index.ts';
import { decodeManifest, type RemoteManifest } from '../../../src/tiering/index.ts';
import { NodeUploader, type NodeUploaderOptions } from '../../../src/tiering/upload/index.ts';
import type { UploadedPartition } from '../../../src/tiering/upload/types.ts';
import type { ManualClock } from '../../log/manual-clock.ts';

export const DAY_MS = 24 * 3_600_000;

const SETTINGS = {
  remoteEnabled: true,
  remoteCopyDisabled: false,
  remoteDeleteOnDisable: false,
  remoteCopyLagMs: 0,
  remoteCopyLagBytes: -1,
  remoteCopyIntervalMs: -1,
  remoteSource: '',
  isLinked: false,
  fileDeleteDelayMs: 0,
};

interface FakeSegment {
  baseOffset: number;
  nextOffset: number;
  bytes: Buffer;
  maxTimestamp: number;
  isClosed: boolean;
}

/** A partition whose log is a list of segments; every head that is proposed is committed unless a test says otherwise. */
export class FakePartition implements UploadedPartition {
  readonly topic: string;
  readonly topicId = 'AAAAAAAAAAAAAAAAAAAAAQ';
  readonly partition = 0;
  isLeader = true;
  leaderEpoch = 5;
  settings: TopicSettings;
  remoteHead: RemoteHead | undefined;
  segments: FakeSegment[] = [];
  deletedOffset = 0;
  compactedTo = 0;
  pins = 0;
  /** Called when copies are asked for. */
  onCopy: (() => void) | undefined;
  /** Replaces the commit of a head. */
  onHead: ((head: RemoteHead) => boolean) | undefined;
  readonly #clock: ManualClock;
  readonly #listeners = new Set<() => void>();

  constructor(clock: ManualClock, settings: Partial<TopicSettings> = {}, topic = 'orders') {
    this.topic = topic;
    this.#clock = clock;
    this.settings = { ...new ServerConfig().topicSettings(new Map()), ...SETTINGS, ...settings };
  }

  get end(): number {
    return this.segments.at(-1)?.nextOffset ?? 0;
  }

  /** Appends a batch of `count` records with about `sizeBytes`. */
  append(count = 10, sizeBytes = 1000): void {
    const timestamp = this.#clock.wallMs();
    const value = Buffer.alloc(Math.max(1, Math.floor(sizeBytes / count) - 10), 'x');
    const batch = buildBatch(Array.from({ length: count }, () => ({ value, timestamp })));
    batchHeader.setBaseOffset(batch, 0, this.end);
    const open = this.segments.at(-1);
    if (open === undefined || open.isClosed) {
      const baseOffset = this.end;
      this.segments.push({
        baseOffset,
        nextOffset: baseOffset,
        bytes: Buffer.alloc(0),
        maxTimestamp: -1,
        isClosed: false,
      });
    }
    const segment = this.segments.at(-1)!;
    segment.bytes = Buffer.concat([segment.bytes, batch]);
    segment.nextOffset += count;
    segment.maxTimestamp = timestamp;
  }

  roll(): void {
    if (this.segments.length > 0) this.segments.at(-1)!.isClosed = true;
  }

  /** Appends segments of one batch each, and an open one. */
  fill(segments: number, sizeBytes = 1000): void {
    for (let count = 0; count < segments; count++) {
      this.append(10, sizeBytes);
      this.roll();
    }
    this.append(1);
  }

  setLeader(isLeader: boolean, epoch = this.leaderEpoch): void {
    this.isLeader = isLeader;
    this.leaderEpoch = epoch;
    for (const listener of this.#listeners) listener();
  }

  confirmLeadership = async (): Promise<boolean> => this.isLeader;

  proposeRemoteHead = async (head: RemoteHead): Promise<boolean> => {
    if (!(this.onHead?.(head) ?? this.isLeader)) return false;
    this.remoteHead = head;
    return true;
  };

  onStateChange(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  get log(): UploadedPartition['log'] {
    const { topic, topicId, partition, segments, remoteHead, deletedOffset } = this;
    const localStartOffset = segments[0]?.baseOffset ?? 0;
    const hasGap = remoteHead === undefined || localStartOffset > remoteHead.endOffset;
    return {
      id: { topic, topicId, partition },
      failure: undefined,
      localStartOffset,
      logStartOffset: hasGap ? localStartOffset : Math.max(remoteHead.startOffset, deletedOffset),
      deletedOffset,
      highWatermark: this.end,
      lastStableOffset: this.end,
      compactedTo: this.compactedTo,
      closeDueSegments: async () => Number.POSITIVE_INFINITY,
      sizeBytes: segments.reduce((sum, { bytes }) => sum + bytes.length, 0),
      copySegments: async (from, withOpen = false) => this.#copies(from, withOpen),
      extentFrom: (offset) => {
        const extent = this.#from(offset).map((segment) => ({
          ...segment,
          sizeBytes: segment.bytes.length,
          writtenMs: segment.maxTimestamp,
        }));
        const sizeBytes = extent.reduce((sum, segment) => sum + segment.sizeBytes, 0);
        return {
          sizeBytesMin: sizeBytes - ((extent[0]?.baseOffset ?? offset) < offset ? extent[0]!.sizeBytes : 0),
          sizeBytes,
          closed: extent.filter(({ isClosed }) => isClosed),
        };
      },
      // Only for partitions with transactions.
      read: () => assert.fail('the log is read'),
      abortedTransactions: () => [],
      epochsIn: (from, to) => (from < to ? [[this.leaderEpoch, from]] : []),
    };
  }

  #from(offset: number): readonly FakeSegment[] {
    return this.segments.filter(({ nextOffset }) => nextOffset > offset);
  }

  #copies(from: number, withOpen: boolean): SegmentsToUpload {
    this.pins++;
    this.onCopy?.();
    const segments = this.#from(from)
      .filter(({ isClosed }) => isClosed || withOpen)
      .map((segment): SegmentToUpload => copyOf(segment, from));
    return { segments, release: () => void this.pins-- };
  }
}

function copyOf(segment: FakeSegment, from: number): SegmentToUpload {
  const { baseOffset, nextOffset, bytes, maxTimestamp } = { ...segment };
  let [position, offset] = [0, baseOffset];
  while (batchHeader.lastOffset(bytes, position) < from) {
    offset = batchHeader.lastOffset(bytes, position) + 1;
    position += batchHeader.sizeBytes(bytes, position);
  }
  const rest = bytes.subarray(position);
  return {
    baseOffset: offset,
    nextOffset,
    sizeBytes: rest.length,
    maxTimestamp,
    maxTimestampOffset: offset,
    writtenMs: maxTimestamp,
    abortedTransactions: [],
    from: async (later) => copyOf({ ...segment, nextOffset, bytes }, later),
    read: async (at) => {
      // The log lends its memory, and uses it for something else afterwards.
      const lent = Buffer.concat([rest.subarray(at, at + 300_000), Buffer.alloc(1)]);
      return { bytes: lent.subarray(0, -1), release: () => void lent.fill(0) };
    },
  };
}

export interface TestCopier {
  readonly copier: NodeUploader;
  readonly store: ObjectStore;
  readonly clock: ManualClock;
  readonly warnings: string[];
  /** Looks at all partitions until nothing is left to do now. */
  run(): Promise<void>;
}

export function newCopier(
  clock: ManualClock,
  partitions: readonly UploadedPartition[],
  options: Partial<NodeUploaderOptions> = {},
): TestCopier {
  const store = options.store ?? memoryStore(clock);
  const warnings: string[] = [];
  const note = (_fields: unknown, message: string): void => void warnings.push(message);
  const copier = new NodeUploader({
    limits: DEFAULT_LIMITS,
    partitions: () => partitions,
    store,
    clock,
    random: { next: () => 0.5, bytes: (length) => Buffer.alloc(length) },
    logger: { debug() {}, info: note, warn: note, error: note, fatal: note },
    settings: () => ({ intervalMs: 30_000, partitionsMax: 10, bytesPerSecondMax: 2 ** 63, orphanSearchMs: DAY_MS }),
    neededFrom: () => Number.POSITIVE_INFINITY,
    configsOf: () => ({ 'remote.storage.enable': 'true' }),
    confirmSettings: async () => true,
    confirmedMs: () => clock.wallMs(),
    hasTakenOver: () => false,
    points: NO_POINTS,
    mayDelete: () => true,
    isReplaced: () => false,
    defer: (callback) => void setImmediate(callback),
    background: new BackgroundScheduler(clock, setImmediate),
    hasTopic: () => true,
    deletedTopics: { list: () => [], forget: async () => {} },
    ...options,
  });
  const run = async (): Promise<void> => {
    for (let round = 0; round < 3; round++) {
      await copier.look();
      await copier.idle();
    }
  };
  return { copier, store, clock, warnings, run };
}

export async function keysOf(store: ObjectStore): Promise<string[]> {
  const keys: string[] = [];
  for await (const { key } of store.list('')) keys.push(key);
  return keys;
}

export async function manifestOf(store: ObjectStore, { remoteHead }: FakePartition): Promise<RemoteManifest> {
  return decodeManifest(await store.get(remoteHead!.manifest), remoteHead!.manifest);
}

/**
 * Checks that the store has exactly the objects that the partition's head needs, and in them the records of the log, and
 * returns their first and last offsets.
 */
export async function checkCopies(store: ObjectStore, partition: FakePartition): Promise<string[]> {
  const manifest = await manifestOf(store, partition);
  const expected = [partition.remoteHead!.manifest, ...manifest.segments.map(({ key }) => key)].sort();
  const keys = await keysOf(store);
  if (keys.join() !== expected.join()) throw new Error(`the store has ${keys.join(', ')}, not ${expected.join(', ')}`);
  const ranges: string[] = [];
  for (const { key, baseOffset, nextOffset, recordsBytes, indexBytes } of manifest.segments) {
    const object = await store.get(key);
    if (object.length !== recordsBytes + indexBytes) throw new Error(`${key} has ${object.length} bytes`);
    let next = baseOffset;
    for (let at = 0; at < recordsBytes; at += batchHeader.sizeBytes(object, at)) {
      const offset = batchHeader.baseOffset(object, at);
      if (partition.settings.cleanupCompact ? offset < next : offset !== next)
        throw new Error(`${key} lacks offset ${next}`);
      if (batchHeader.computeCrc(object, at) !== batchHeader.crc(object, at)) throw new Error(`${key} is damaged`);
      next = batchHeader.lastOffset(object, at) + 1;
    }
    if (next !== nextOffset) throw new Error(`${key} ends at ${next}, not ${nextOffset}`);
    ranges.push(`${baseOffset}-${nextOffset - 1}`);
  }
  return ranges;
}

export const NO_POINTS: NodeUploaderOptions['points'] = {
  clusterId: () => undefined,
  release: async (objects) => objects.map(({ key }) => key),
  confirmStore: async () => {},
};
