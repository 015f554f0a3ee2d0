import type { Disk } from './disk/disk.ts';
import { type LogId, logKey } from './types.ts';
import type { UnifiedLog } from './unified-log.ts';

/** The logs of a node. */
export class LogRegistry {
  /** Number of the next new log. Numbers identify logs in the write-ahead log, and are never reused. */
  nextNumber = 1;
  readonly #disk: Pick<Disk, 'ignoresCase'>;
  readonly #byNumber = new Map<number, UnifiedLog>();
  readonly #byKey = new Map<string, UnifiedLog>();
  readonly #byFolder = new Map<string, UnifiedLog>();

  constructor(disk: Pick<Disk, 'ignoresCase'>) {
    this.#disk = disk;
  }

  get byNumber(): ReadonlyMap<number, UnifiedLog> {
    return this.#byNumber;
  }

  all(): Iterable<UnifiedLog> {
    return this.#byNumber.values();
  }

  find(id: LogId): UnifiedLog | undefined {
    return this.#byKey.get(logKey(id));
  }

  /** The newest log whose folder is this one to the file system. */
  inFolder(folder: string): UnifiedLog | undefined {
    return this.#byFolder.get(this.folderKey(folder));
  }

  /** Equal for names that lead to the same folder. */
  folderKey(folder: string): string {
    return this.#disk.ignoresCase === true ? folder.toLowerCase() : folder;
  }

  /**
   * Chooses the folder of a new log: `orders-0`, as in Kafka. Topics whose names differ only in case must not share one
   * where the file system ignores that: all but the first get `Orders-0.17`, with the number of the log.
   */
  newFolder({ topic, partition }: LogId, number: number): string {
    const usual = `${topic}-${partition}`;
    const other = this.inFolder(usual);
    return other === undefined || other.id.topic === topic ? usual : `${usual}.${number}`;
  }

  add(log: UnifiedLog): void {
    this.#byKey.set(logKey(log.id), log);
    this.#byNumber.set(log.number, log);
    this.#byFolder.set(this.folderKey(log.segments.folder), log);
  }

  /** Removes a deleted log from memory. */
  remove(log: UnifiedLog): void {
    log.entryLog.remove();
    this.#byKey.delete(logKey(log.id));
    this.#byNumber.delete(log.number);
    const { folder } = log.segments;
    if (this.inFolder(folder) === log) this.#byFolder.delete(this.folderKey(folder));
  }
}
