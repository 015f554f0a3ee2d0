import { mkdirSync, statfsSync } from 'node:fs';
import { volumeSize } from '../../../base/index.ts';

/** Disk space left free for the log: a share of the disk, up to a maximum in bytes. */
const FREE_SHARE = 0.05;
const FREE_BYTES_MAX = 10 * 2 ** 30;
const CHECK_MS = 5_000;

/** Keeps the index from taking the last space of the disk. */
export class DiskSpace {
  readonly #folder: string;
  readonly #onChange: (hasRoom: boolean) => void;
  #checkedMs = Number.NEGATIVE_INFINITY;
  #hasRoom = true;

  constructor(folder: string, onChange: (hasRoom: boolean) => void) {
    this.#folder = folder;
    this.#onChange = onChange;
  }

  hasRoom(): boolean {
    const nowMs = performance.now();
    if (nowMs - this.#checkedMs < CHECK_MS) return this.#hasRoom;
    this.#checkedMs = nowMs;
    // The folder may have been deleted.
    mkdirSync(this.#folder, { recursive: true });
    const { totalBytes, freeBytes } = volumeSize(statfsSync(this.#folder));
    const hasRoom = freeBytes > Math.min(FREE_BYTES_MAX, totalBytes * FREE_SHARE);
    if (hasRoom !== this.#hasRoom) this.#onChange(hasRoom);
    this.#hasRoom = hasRoom;
    return hasRoom;
  }
}
