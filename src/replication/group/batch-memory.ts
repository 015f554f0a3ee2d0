import { type BufferPool, SmallCopies, type TransferableBuffer } from '../../base/index.ts';
import type { Index } from '../../raft/index.ts';

/**
 * A batch that fills less than this share of its buffer is copied, so that the log's limits match the memory it uses.
 */
const SHARE_OF_MEMORY_MIN = 0.9;

/** Reference-counted memory of a batch that outlives its request: used by the log and by each message to a peer. */
class BatchLease {
  readonly bytes: Buffer;
  readonly #giveBack: () => void;
  #holders = 1;
  /** Referenced by an unknown holder: left to the garbage collector instead of returned to the pool. */
  isShared = false;

  constructor(bytes: Buffer, giveBack: () => void) {
    this.bytes = bytes;
    this.#giveBack = giveBack;
  }

  retain(): void {
    this.#holders++;
  }

  release(): void {
    this.#holders--;
    if (this.#holders === 0 && !this.isShared) this.#giveBack();
  }
}

/**
 * The memory that contains a batch, and the function that the log calls when it no longer needs it (`AppendOptions`).
 */
export interface KeptBatch {
  readonly bytes: Buffer;
  readonly onReleased: (() => void) | undefined;
}

/** Keeps the batch in `memory`, which contains it. Undefined if the batch must be copied instead. */
export function takeOwnership(batch: Buffer, memory: TransferableBuffer | undefined): KeptBatch | undefined {
  if (memory === undefined || batch.length < memory.sizeBytes * SHARE_OF_MEMORY_MIN) return undefined;
  return { bytes: batch, onReleased: memory.take() };
}

/**
 * Keeps the batches that a leader with peers proposes. The memory of a request returns to its connection with the
 * response, but a message to a slow peer may still need the batch then. The log and all peers share one copy; all but
 * the smallest copies return to a pool when none of them needs it any more.
 */
export class BatchMemory {
  readonly #pool: BufferPool;
  readonly #leases = new Map<Index, BatchLease>();
  readonly #small = new SmallCopies();

  constructor(pool: BufferPool) {
    this.#pool = pool;
  }

  /** Copies a batch that will be proposed at `index`, or keeps it in `memory`, which contains it. */
  keep(index: Index, data: Buffer, memory: TransferableBuffer | undefined): KeptBatch {
    const giveBack = this.#pool.holds(data.length) ? takeOwnership(data, memory)?.onReleased : undefined;
    const lease = giveBack === undefined ? this.#copy(data) : new BatchLease(data, giveBack);
    if (lease === undefined) return { bytes: this.#small.copy(data), onReleased: undefined };
    this.#leases.set(index, lease);
    const onReleased = (): void => {
      if (this.#leases.get(index) === lease) this.#leases.delete(index);
      lease.release();
    };
    return { bytes: lease.bytes, onReleased };
  }

  #copy(data: Buffer): BatchLease | undefined {
    const copy = this.#pool.copy(data);
    return copy && new BatchLease(copy.bytes, copy.lease.release);
  }

  /**
   * Retains the batches among `entries` for a message. Returns the function that releases them; undefined if there are
   * none.
   */
  retain(entries: readonly { readonly index: Index; readonly data: Buffer }[]): (() => void) | undefined {
    if (this.#leases.size === 0) return undefined;
    let held: BatchLease[] | undefined;
    for (const { index, data } of entries) {
      const lease = this.#leases.get(index);
      if (lease === undefined || lease.bytes !== data) continue;
      lease.retain();
      if (held === undefined) held = [lease];
      else held.push(lease);
    }
    if (held === undefined) return undefined;
    const leases = held;
    return () => {
      for (const lease of leases) lease.release();
    };
  }

  /**
   * Leaves the batches in use to the garbage collector: after a change of leadership, the Raft node may use entries for
   * longer than the log does.
   */
  detach(): void {
    for (const lease of this.#leases.values()) lease.isShared = true;
    if (this.#leases.size > 0) this.#leases.clear();
  }
}
