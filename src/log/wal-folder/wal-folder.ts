import type { Timer } from '../../base/index.ts';
import { type DiskLock, isNoRoom, LOCK_FILE } from '../disk/disk.ts';
import { toLogError } from '../errors.ts';
import { LOG_DEFAULTS, type LogManagerOptions } from '../options.ts';
import type { LogError } from '../types.ts';
import type { WalSlots } from '../wal/wal-slots.ts';
import { IN_DATA_FOLDER, IN_WAL_FOLDER, writeCount } from './pair-file.ts';
import { removeWalFiles } from './wal-files.ts';
import { placeWal, type WalNote } from './wal-placement.ts';
import { WalSpace } from './wal-space.ts';

const CHECK_EVERY_MS = 1_000;

/** Keeps the write-ahead log where `walDisk` says, and that folder and the data folder recognizable as a pair. */
export class WalFolder {
  /** Undefined if the log is in the data folder. */
  readonly space: WalSpace | undefined;
  readonly #options: LogManagerOptions;
  #lock: DiskLock | undefined;
  /** The count in the data folder. */
  #count = 0;
  #timer: Timer | undefined;
  #checking = Promise.resolve();
  #isWatching = false;

  constructor(options: LogManagerOptions, slots: WalSlots) {
    this.#options = options;
    const { walDisk: disk, clock, logger } = options;
    const { walSlotBytes: slotBytes = LOG_DEFAULTS.walSlotBytes, walBytesMax = LOG_DEFAULTS.walBytesMax } = options;
    this.space = disk && new WalSpace({ disk, clock, logger, slots, slotBytes, bytesMax: walBytesMax });
  }

  /** Locks and checks the folder, and moves the log if necessary. Errors: DiskError, LogError('damaged'). */
  async open(note: WalNote): Promise<void> {
    const { disk: data, walDisk: wal, findFolder: find = async () => undefined, random, logger } = this.#options;
    if (wal === undefined && !note.isWalOutside) return;
    this.#lock = await wal?.lock(LOCK_FILE);
    this.#count = await placeWal({ data, wal, note, find, random, logger });
    if (wal === undefined) return;
    // At each start, since a crash may have interrupted a move.
    await removeWalFiles(data);
    // Twice: the folder that such a move has left behind may be one count ahead, and must not pass for current.
    await unlessFull(this.#advance().then(() => this.#advance()));
    await this.space?.measure();
  }

  /** Once a second: checks the disk, and raises the count if `progress`, which grows with each write, has changed. */
  watch(progress: () => number, onFatal: (error: LogError) => void): void {
    const { walDisk, clock } = this.#options;
    if (walDisk === undefined) return;
    this.#isWatching = true;
    let counted = -1;
    const check = async (): Promise<void> => {
      const lost = await walDisk.lost?.();
      if (lost !== undefined) throw lost;
      await this.space?.measure();
      const reached = progress();
      if (reached !== counted && (await unlessFull(this.#advance()))) counted = reached;
      if (this.#isWatching) checkLater();
    };
    const checkLater = (): void => {
      this.#timer = clock.setTimer(CHECK_EVERY_MS, () => {
        this.#checking = check().catch((error: unknown) => onFatal(toLogError(error, 'wal.dir cannot be used')));
      });
    };
    checkLater();
  }

  /** Counts the last writes. Call this only after an orderly stop. Errors: DiskError. */
  async finish(): Promise<void> {
    if (!this.#isWatching) return;
    await this.#stopWatching();
    await unlessFull(this.#advance());
  }

  /** Errors: DiskError if the disk was lost meanwhile. */
  async release(): Promise<void> {
    await this.#stopWatching();
    const lock = this.#lock;
    this.#lock = undefined;
    await lock?.release();
  }

  #stopWatching(): Promise<void> {
    this.#isWatching = false;
    this.#timer?.cancel();
    return this.#checking;
  }

  /** Raises both counts by 2, in steps that leave them at most 1 apart. */
  async #advance(): Promise<void> {
    const { disk, walDisk } = this.#options;
    await writeCount(walDisk!, IN_WAL_FOLDER, this.#count + 1);
    await writeCount(disk, IN_DATA_FOLDER, this.#count + 2);
    this.#count += 2;
    await writeCount(walDisk!, IN_WAL_FOLDER, this.#count);
  }
}

/** Returns false if a file system that copies on write had no room: the node must keep running, to free space. */
async function unlessFull(writing: Promise<void>): Promise<boolean> {
  try {
    await writing;
    return true;
  } catch (error) {
    if (isNoRoom(error)) return false;
    throw error;
  }
}
