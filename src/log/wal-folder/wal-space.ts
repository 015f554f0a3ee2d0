import { bytesText, type Clock, type Logger } from '../../base/index.ts';
import type { Disk, DiskSize } from '../disk/disk.ts';
import type { WalSlots } from '../wal/wal-slots.ts';

/** Files that must still fit, for commits that are larger than a file or cannot wait for one to be freed. */
const RESERVE_FILES = 2;
const WARN_EVERY_MS = 600_000;

export interface WalSpaceOptions {
  readonly disk: Disk;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly slots: Pick<WalSlots, 'sizeBytes' | 'plannedBytes'>;
  readonly slotBytes: number;
  readonly bytesMax: number;
}

/**
 * Watches the free space of a disk that holds only the write-ahead log. Producers need not be refused when it is short:
 * the log stops growing, and reuses its files sooner.
 */
export class WalSpace {
  readonly #options: WalSpaceOptions;
  #size: DiskSize | undefined;
  /** The size that the log can have without using the reserve. */
  #roomBytes = Number.POSITIVE_INFINITY;
  #warnAgainMs = Number.NEGATIVE_INFINITY;

  constructor(options: WalSpaceOptions) {
    this.#options = options;
  }

  /** Undefined if the size of the disk is unknown. */
  get size(): DiskSize | undefined {
    return this.#size;
  }

  hasRoomFor(bytes: number): boolean {
    return this.#options.slots.plannedBytes + bytes <= this.#roomBytes;
  }

  async measure(): Promise<void> {
    const { disk, clock, logger, slots, slotBytes, bytesMax } = this.#options;
    const beforeBytes = slots.sizeBytes;
    this.#size = await disk.space?.();
    const freeBytes = this.#size?.freeBytes ?? Number.POSITIVE_INFINITY;
    this.#roomBytes = freeBytes + Math.min(beforeBytes, slots.sizeBytes) - RESERVE_FILES * slotBytes;
    if (this.#roomBytes >= bytesMax || clock.monotonicMs() < this.#warnAgainMs) return;
    this.#warnAgainMs = clock.monotonicMs() + WARN_EVERY_MS;
    logger.warn(
      { freeBytes },
      `the disk of ${disk.description} has ${bytesText(freeBytes)} free, too little for a write-ahead log of ${bytesText(bytesMax)}: ` +
        'writes may be slower, and fail if it fills up. Free some space there, or lower wal.bytes',
    );
  }
}
