import type { AppendWork } from '../../../src/raft/index.ts';
import type { SimulatedDisk } from '../../world/disk.ts';
import type { SeededRandom } from '../../world/random.ts';
import { explainRecovery } from '../checks/recovery-check.ts';
import type { RotPlace } from '../plan/faults.ts';
import { EntryLog } from './entry-log.ts';

const SEGMENT = /\/\d{20}\.log$/;
/** The index by which the log finds batches. */
const INDEX = /\/\d{20}\.raft$/;
const BESIDE_SEGMENT = /\/\d{20}\.(raft|index|timeindex|entries|entries-copy)$/;

const IS_FILE_FOR: Readonly<Record<RotPlace, (path: string) => boolean>> = {
  'hard-state': (path) => path.endsWith('.wal'),
  snapshot: (path) => !path.endsWith('.wal') && !IS_FILE_FOR.log(path),
  log: (path) => SEGMENT.test(path) || BESIDE_SEGMENT.test(path),
  segment: (path) => SEGMENT.test(path),
  index: (path) => INDEX.test(path),
};

/** One write to the write-ahead log, without its padding. */
interface Write {
  readonly path: string;
  readonly position: number;
  readonly bytes: Buffer;
  /** The works that were reported durable between the start of this write and that of the next. */
  readonly works: AppendWork[];
}

/** Flips bits in the files of a real log, and knows what the next recovery may lose because of that. */
export class LogRot {
  /** A bit was flipped, and no recovery has shown since that it does no harm. */
  isPending = false;
  private readonly disk: SimulatedDisk;
  private readonly random: SeededRandom;
  /** The last two, since the newest may not have reached the disk. Oldest first. */
  private writes: Write[] = [];
  /** What was durable before `writes`. */
  private older = new EntryLog();
  /** The position in `writes` of the one with the flipped bit; -1 if the bit is elsewhere. */
  private hit = -1;
  private inSegment: { readonly path: string; readonly at: number; readonly byte: number } | undefined;

  constructor(disk: SimulatedDisk, random: SeededRandom) {
    this.disk = disk;
    this.random = random;
  }

  /** Called before each write to the write-ahead log that is not only zeros. */
  noteWrite(path: string, position: number, bytes: Buffer): void {
    if (this.isPending) return;
    this.writes.push({ path, position, bytes: Buffer.from(bytes.subarray(0, usedBytes(bytes))), works: [] });
    if (this.writes.length > 2) for (const work of this.writes.shift()!.works) this.older.store(work);
  }

  noteDurable(work: AppendWork): void {
    const newest = this.writes.at(-1);
    if (newest === undefined) this.older.store(work);
    else newest.works.push(work);
  }

  /**
   * Called when a recovery has found the log correct. From then on, a flipped bit excuses nothing, unless it is still in
   * a segment: recovery does not read the records that compaction has taken out of the Raft log.
   */
  recovered(log: EntryLog): void {
    this.older = log.copy();
    // The last write of an earlier process stays the last until this one writes.
    this.writes = this.isPending ? [] : this.writes.map((write) => ({ ...write, works: [] }));
    this.isPending = this.isInSegment();
    if (!this.isPending) this.inSegment = undefined;
    this.hit = -1;
  }

  /** Returns the kind of file that was hit; undefined if the place has no data. */
  flip(place: RotPlace): 'segment' | 'index' | 'other' | undefined {
    const paths = this.disk
      .paths()
      .filter((path) => IS_FILE_FOR[place](path) && usedBytes(this.disk.contents(path)) > 0);
    if (paths.length === 0) return undefined;
    const path = this.random.pick(paths);
    this.flipAt(path, this.random.below(usedBytes(this.disk.contents(path))), 1 << this.random.below(8));
    if (SEGMENT.test(path)) return 'segment';
    return INDEX.test(path) ? 'index' : 'other';
  }

  /** Returns false if there is no such write. */
  flipLastWrite(): boolean {
    const last = this.writes.at(-1);
    if (last === undefined || !this.isOnDisk(last)) return false;
    this.flipAt(last.path, last.position + last.bytes.length - 1, 1);
    return true;
  }

  /** Whether the flipped bit is in the last write on the disk. Must be asked before recovery changes the files. */
  isInLastWrite(): boolean {
    return this.hit !== -1 && !this.writes.slice(this.hit + 1).some((write) => this.isOnDisk(write));
  }

  /** Whether the flipped bit is in a segment that has not been deleted or written again. */
  isInSegment(): boolean {
    if (this.inSegment === undefined) return false;
    const { path, at, byte } = this.inSegment;
    return this.disk.paths().includes(path) && this.disk.contents(path)[at] === byte;
  }

  /** Whether `found` is a correct result of recovery if the write with the flipped bit never happened. */
  explains(found: EntryLog, unsynced: readonly AppendWork[], hasFailed: boolean): boolean {
    const synced = this.older.copy();
    for (const work of this.writes.slice(0, this.hit).flatMap(({ works }) => works)) synced.store(work);
    const lost = this.writes.slice(this.hit).flatMap(({ works }) => works);
    return explainRecovery(synced, [...lost, ...unsynced], found, hasFailed) === undefined;
  }

  private flipAt(path: string, at: number, mask: number): void {
    this.hit = this.writes.findLastIndex(
      (write) => write.path === path && at >= write.position && at < write.position + write.bytes.length,
    );
    this.isPending = true;
    this.disk.rot(path, at, mask);
    if (SEGMENT.test(path)) this.inSegment = { path, at, byte: this.disk.contents(path)[at]! };
  }

  private isOnDisk({ path, position, bytes }: Write): boolean {
    if (!this.disk.paths().includes(path)) return false;
    return bytes.equals(this.disk.contents(path).subarray(position, position + bytes.length));
  }
}

/** The length without the zeros at the end. */
function usedBytes(bytes: Buffer): number {
  return bytes.findLastIndex((byte) => byte !== 0) + 1;
}
