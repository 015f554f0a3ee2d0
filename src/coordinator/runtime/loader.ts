import { type Clock, type Limits, type Logger, Steps } from '../../base/index.ts';
import type { Offset, Pin } from '../../log/index.ts';
import {
  batchHeader,
  CodecError,
  ControlType,
  iterateBatches,
  readControlRecord,
  readRecords,
} from '../../protocol/index.ts';
import type { Partition } from '../../replication/index.ts';
import type { CoordinatorDefinition } from './types.ts';

/** Partitions that are loaded at the same time. Each read takes up to 1 MiB. */
export const LOADS_AT_ONCE = 4;
const UNCOMPRESSED_BYTES_MAX = 64 << 20;

interface LoadOptions<Core, Rec> {
  readonly definition: CoordinatorDefinition<Core, Rec>;
  readonly partition: Partition;
  readonly clock: Clock;
  readonly defer: (callback: () => void) => void;
  readonly logger: Logger;
  /** True when the result of the load is no longer needed. */
  readonly isCancelled: () => boolean;
  readonly limits: Limits;
}

/** Totals of one load of a partition. */
export interface LoadedData {
  readonly records: number;
  readonly sizeBytes: number;
}

/** Replays a coordinator partition. Pauses between steps for other work. */
export class PartitionLoader<Core, Rec> {
  readonly #options: LoadOptions<Core, Rec>;
  readonly #partition: Partition;
  readonly #steps: Steps;

  constructor(options: LoadOptions<Core, Rec>) {
    this.#options = options;
    this.#partition = options.partition;
    this.#steps = new Steps(options.clock, options.defer, LOADS_AT_ONCE);
  }

  /** Resolves when the log is committed to `endOffset`: a new leader may have records that are not. */
  waitForCommit(endOffset: Offset): Promise<void> {
    const partition = this.#partition;
    const isReached = () => partition.status.highWatermark >= endOffset || this.#options.isCancelled();
    if (isReached()) return Promise.resolve();
    return new Promise((resolve) => {
      const end = partition.onAdvance(() => {
        if (!isReached() && partition.status.isLeader) return;
        end();
        resolve();
      });
    });
  }

  /** Applies all records below `endOffset` to `core`. Rejects with LogError if the log cannot be read. */
  async replay(core: Core, endOffset: Offset): Promise<LoadedData> {
    // An old record followed by a compacted rest is a history that never was, and cores derive state from the sequence.
    const pin = await this.#partition.holdCompaction?.();
    try {
      return await this.#replay(core, endOffset, pin);
    } finally {
      pin?.release();
    }
  }

  async #replay(core: Core, endOffset: Offset, pin: Pin | undefined): Promise<LoadedData> {
    const partition = this.#partition;
    let offset = partition.status.logStartOffset;
    let records = 0;
    let sizeBytes = 0;
    this.#steps.begin();
    while (offset < endOffset && !this.#options.isCancelled()) {
      const pending = partition.read(offset, this.#options.limits.coordinatorReadBytes, true, false);
      const read = pending instanceof Promise ? await pending : pending;
      if (pending instanceof Promise) this.#steps.begin();
      try {
        for (const buffer of read.buffers) records += await this.#applyBatches(core, buffer);
        sizeBytes += read.sizeBytes;
        if (read.sizeBytes > 0 && pin?.progress() === false)
          throw new Error('The load took so long that the log may have been compacted meanwhile');
        // A read from a slow object store returns nothing at first, and later what has arrived meanwhile.
        if (read.nextOffset === offset && offset >= partition.status.localStartOffset) break;
        offset = read.nextOffset;
      } finally {
        read.release();
      }
    }
    return { records, sizeBytes };
  }

  async #applyBatches(core: Core, buffer: Buffer): Promise<number> {
    const { definition } = this.#options;
    let count = 0;
    for (const at of iterateBatches(buffer)) {
      if (batchHeader.isControl(buffer, at)) {
        this.#applyControlBatch(core, buffer, at);
        // Compaction leaves a day's markers without the records between them.
        if (this.#steps.isOver) await this.#steps.next();
        continue;
      }
      const transaction = batchHeader.isTransactional(buffer, at) ? producerOf(buffer, at) : undefined;
      for (const { key, value, offset } of readRecords(buffer, at, { uncompressedBytesMax: UNCOMPRESSED_BYTES_MAX })) {
        if (key === null) continue;
        const record = this.#decode(key, value, offset);
        if (record !== undefined) definition.replay(core, record, transaction);
        count += 1;
        if (this.#steps.isOver) await this.#steps.next();
      }
    }
    return count;
  }

  /** Applies the marker of a transaction. Other control batches mean nothing to a coordinator. */
  #applyControlBatch(core: Core, buffer: Buffer, at: number): void {
    if (!batchHeader.isTransactional(buffer, at)) return;
    const { type, coordinatorEpoch } = readControlRecord(buffer, at);
    if (type !== ControlType.Commit && type !== ControlType.Abort) return;
    const committed = type === ControlType.Commit;
    this.#options.definition.replayTransactionEnd?.(core, { ...producerOf(buffer, at), coordinatorEpoch, committed });
  }

  /** A record that cannot be decoded is skipped, so that it does not make the whole partition unavailable. */
  #decode(key: Buffer, value: Buffer | null, offset: Offset): Rec | undefined {
    try {
      return this.#options.definition.codec.decode(key, value);
    } catch (error) {
      if (!(error instanceof CodecError)) throw error;
      const { topic, partition, status } = this.#partition;
      this.#options.logger.error(
        { topic, partition, term: status.leaderEpoch, offset, err: error },
        'skipped a coordinator record that cannot be decoded',
      );
      return undefined;
    }
  }
}

function producerOf(buffer: Buffer, at: number): { producerId: number; producerEpoch: number } {
  return { producerId: batchHeader.producerId(buffer, at), producerEpoch: batchHeader.producerEpoch(buffer, at) };
}
