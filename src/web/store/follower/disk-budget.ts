import { mkdirSync, statfsSync } from 'node:fs';
import { diskReserve, PRIVATE_FOLDER, volumeSize } from '../../../base/index.ts';

/** Disk space left free for the log: a share of the disk, up to a maximum in bytes. */
const FREE_SHARE = 0.05;
const FREE_BYTES_MAX = 10 * 2 ** 30;
/** Maximum share of the disk that parts, marks and vectors take together. */
const STORE_SHARE = 0.5;

/** 'none': the store must not grow. 'short': the log has taken much of what was left for it, so the store must shrink. */
export type Room = 'enough' | 'none' | 'short';

const FIGURES = ['parts', 'vectors', 'marks', 'disk.reserve.bytes'] as const;

/** The space of a node's store. The threads that write it share the figures. */
export class DiskBudget {
  readonly figures: Float64Array;

  constructor(figures: Float64Array = new Float64Array(new SharedArrayBuffer(8 * FIGURES.length))) {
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

  #measure({ totalBytes, freeBytes }: Volume): { readonly spareBytes: number; readonly isShort: boolean } {
    const [parts = 0, vectors = 0, marks = 0, setting = 0] = this.figures;
    // The store gives way well before the node refuses records.
    const reserve = diskReserve(setting, totalBytes);
    const forLog = Math.min(FREE_BYTES_MAX, totalBytes * FREE_SHARE);
    return {
      spareBytes: Math.min(
        freeBytes - Math.max(forLog, 2.5 * reserve),
        totalBytes * STORE_SHARE - parts - vectors - marks,
      ),
      isShort: freeBytes < Math.max(forLog / 2, 2 * reserve),
    };
  }
}

type Volume = ReturnType<typeof volumeSize>;

function volumeOf(folder: string): Volume {
  // The folder may have been deleted.
  mkdirSync(folder, PRIVATE_FOLDER);
  return volumeSize(statfsSync(folder));
}
