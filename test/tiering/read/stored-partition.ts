import type { SeededRandom } from '../../../sim/world/random.ts';
import type { LogId, Offset, RemoteHead } from '../../../src/log/index.ts';
import type { ObjectStore } from '../../../src/object-store/index.ts';
import { batchHeader } from '../../../src/protocol/index.ts';
import {
  encodeManifest,
  encodeSegmentIndex,
  manifestKey,
  partitionPrefix,
  type RemoteSegment,
  SegmentIndexBuilder,
  segmentKey,
} from '../../../src/tiering/index.ts';
import { batch } from '../../log/batches.ts';

export const ID: LogId = { topic: 'orders', topicId: 'AAAAAAAAAAAAAAAAAAAABw', partition: 0 };

/** An aborted transaction as the index of a segment has it. */
export interface Aborted {
  readonly producerId: number;
  readonly firstOffset: Offset;
  readonly lastOffset: Offset;
}

/** Batches of a random size, in epochs 1 to 4. One in ten is larger than `bytesMax`. */
export function randomBatches(random: SeededRandom, count: number, bytesMax: number): Buffer[] {
  const batches: Buffer[] = [];
  let baseOffset = 0;
  for (let at = 0; at < count; at++) {
    const term = 1 + Math.floor((at * 4) / count);
    const records = random.between(1, 5);
    const bytes = random.below(10) === 0 ? bytesMax : random.below(bytesMax / 4);
    const values = Array.from({ length: records }, () => 'x'.repeat(Math.ceil(bytes / records)));
    const timestamps = values.map(() => 1_000 + at * 10 + random.below(30));
    batches.push(batch({ baseOffset, term, values, timestamps }));
    baseOffset += records;
  }
  return batches;
}

/** Stores a partition as a leader does: segments of random sizes, and a manifest for all of them. */
export class StoredPartition {
  readonly batches: readonly Buffer[];
  head: RemoteHead = { startOffset: 0, endOffset: 0, sizeBytes: 0, manifest: '', epochs: [] };
  readonly #store: ObjectStore;
  #aborted: readonly Aborted[];
  #segments: RemoteSegment[] = [];
  #counter = 0;

  constructor(store: ObjectStore, batches: readonly Buffer[], aborted: readonly Aborted[] = []) {
    this.#store = store;
    this.batches = batches;
    this.#aborted = aborted;
  }

  get segments(): readonly RemoteSegment[] {
    return this.#segments;
  }

  /** Copies the next `count` batches as one segment, and commits a new head. */
  async add(count: number): Promise<void> {
    const from = this.batches.findIndex((each) => batchHeader.baseOffset(each, 0) >= this.head.endOffset);
    this.#segments.push(await this.#copy(this.batches.slice(from, from + count)));
    await this.#commit();
  }

  /** Copies all segments again under other names, as after a compaction, and removes the old ones. */
  async replace(aborted = this.#aborted): Promise<void> {
    this.#aborted = aborted;
    const old = [...this.#segments.map(({ key }) => key), this.head.manifest];
    this.#segments = await Promise.all(
      this.#segments.map(({ baseOffset, nextOffset }) =>
        this.#copy(
          this.batches.filter((each) => {
            const offset = batchHeader.baseOffset(each, 0);
            return offset >= baseOffset && offset < nextOffset;
          }),
        ),
      ),
    );
    await this.#commit();
    await this.#store.remove(old);
  }

  async #copy(batches: readonly Buffer[]): Promise<RemoteSegment> {
    const baseOffset = batchHeader.baseOffset(batches[0]!, 0);
    const nextOffset = batchHeader.lastOffset(batches.at(-1)!, 0) + 1;
    const builder = new SegmentIndexBuilder();
    let recordsBytes = 0;
    let recordsCount = 0;
    let [maxTimestamp, maxTimestampOffset] = [-1, -1];
    for (const each of batches) {
      builder.add(recordsBytes, batchHeader.baseOffset(each, 0), batchHeader.maxTimestamp(each, 0));
      if (batchHeader.maxTimestamp(each, 0) > maxTimestamp) {
        maxTimestamp = batchHeader.maxTimestamp(each, 0);
        maxTimestampOffset = batchHeader.lastOffset(each, 0);
      }
      recordsBytes += each.length;
      recordsCount += batchHeader.recordsCount(each, 0);
    }
    const aborted = this.#aborted.filter((each) => each.lastOffset >= baseOffset && each.firstOffset < nextOffset);
    const index = encodeSegmentIndex(builder.build(baseOffset, nextOffset, aborted));
    const key = segmentKey(partitionPrefix(ID), baseOffset, { term: 4, counter: this.#counter++ });
    await this.#store.put(key, Buffer.concat([...batches, index]));
    return {
      key,
      baseOffset,
      nextOffset,
      recordsBytes,
      recordsCount,
      indexBytes: index.length,
      maxTimestamp,
      maxTimestampOffset,
      copiedMs: 0,
    };
  }

  async #commit(): Promise<void> {
    const endOffset = this.#segments.at(-1)!.nextOffset;
    const epochs: [number, Offset][] = [];
    for (const each of this.batches) {
      const [epoch, offset] = [batchHeader.partitionLeaderEpoch(each, 0), batchHeader.baseOffset(each, 0)];
      if (offset < endOffset && epochs.at(-1)?.[0] !== epoch) epochs.push([epoch, offset]);
    }
    const manifest = manifestKey(ID, { term: 4, counter: this.#counter++ });
    const segments = this.#segments;
    const common = { startOffset: 0, endOffset, epochs };
    await this.#store.put(manifest, encodeManifest({ version: 1, ...ID, ...common, configs: {}, segments }));
    const sizeBytes = segments.reduce((sum, { recordsBytes }) => sum + recordsBytes, 0);
    this.head = { ...common, sizeBytes, manifest };
  }
}
