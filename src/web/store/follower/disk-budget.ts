import { mkdirSync, statfsSync } from 'node:fs';
import { diskReserve, PRIVATE_FOLDER, volumeSize } from '../../../base/index.ts';

/** Disk space left free for the log: a share of the disk, up to a maximum in bytes. */
const FREE_SHARE = 0.05;
const FREE_BYTES_MAX = 10 * 2 ** 30;
/** Maximum share of the disk that parts, marks and vectors take together. */
const STORE_SHARE = 0.5;

/** 'none': the store must not grow. 'short': the log has taken much of what was left for it, so the store must shrink. */
export type Room = 'enough' | 'none' | 'short';

const FIGURES = ['parts', 'vectors', 'marks', 'disk.reserve.bytes', 'search.disk.bytes'] as const;

/** The space of a node's store. The threads that write it share the figures. */
export class DiskBudget {
  readonly figures: Float64Array;

  constructor(figures: Float64Array = newFigures()) {
    this.figures = figures;
  }

  note(name: (typeof FIGURES)[number], bytes: number): void {
    this.figures[FIGURES.indexOf(name)] = bytes;
  }

  room(folder: string): Room {
    return this.roomOn(volumeOf(folder));
  }

  roomOn(volume: Volume): Room {
    const { spareBytes, isShort } = this.#measure(volume);
    return isShort ? 'short' : spareBytes > 0 ? 'enough' : 'none';
  }

  /** By how much the store may grow; negative if it is too large. */
  spareBytes(folder: string): number {
    return this.#measure(volumeOf(folder)).spareBytes;
  }

  /** The space for files that exist only during a query. */
  temporaryBytes(folder: string): number {
    return this.#measure(volumeOf(folder)).unusedBytes;
  }

  #measure({
    totalBytes,
    freeBytes,
  }: Volume): Record<'spareBytes' | 'unusedBytes', number> & { readonly isShort: boolean } {
    const [parts = 0, vectors = 0, marks = 0, setting = 0, bytesMax = -1] = this.figures;
    // The store gives way well before the node refuses records.
    const reserve = diskReserve(setting, totalBytes);
    const forLog = Math.min(FREE_BYTES_MAX, totalBytes * FREE_SHARE);
    const unusedBytes = freeBytes - Math.max(forLog, 2.5 * reserve);
    return {
      unusedBytes,
      spareBytes: Math.min(
        unusedBytes,
        Math.min(totalBytes * STORE_SHARE, bytesMax < 0 ? totalBytes : bytesMax) - parts - vectors - marks,
      ),
      isShort: freeBytes < Math.max(forLog / 2, 2 * reserve),
    };
  }
}

function newFigures(): Float64Array {
  const figures = new Float64Array(new SharedArrayBuffer(8 * FIGURES.length));
  figures[FIGURES.indexOf('search.disk.bytes')] = -1;
  return figures;
}

type Volume = ReturnType<typeof volumeSize>;

function volumeOf(folder: string): Volume {
  // The folder may have been deleted.
  mkdirSync(folder, PRIVATE_FOLDER);
  return volumeSize(statfsSync(folder));
}
