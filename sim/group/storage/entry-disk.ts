import { assert } from '../../../src/base/index.ts';
import type { AppendWork, Entry, EntryLoad, Index, Snapshot, Storage, Term } from '../../../src/raft/index.ts';
import type { Machine } from '../../world/machine.ts';
import type { SeededRandom } from '../../world/random.ts';
import type { GroupStart } from '../group-start.ts';
import type { UnsyncedFate } from '../plan/faults.ts';
import type { StoragePlan } from '../plan/plan.ts';
import { EntryLog } from './entry-log.ts';
import type { AppendListener, DiskCondition, ReplicaDisk, ReplicaStorage } from './replica-disk.ts';

const COMPACT_RETRY_US = 50_000;

/** Interval at which a hung disk is checked. */
const HANG_POLL_US = 10_000;

/**
 * Durable storage of whole append works. It behaves like a perfect log, so that the core is tested alone and a failure
 * is a failure of the core. Works become durable in order; one sync covers all works that were written when it began.
 */
export class EntryDisk implements ReplicaDisk {
  readonly condition: DiskCondition = { delayUs: 0, isHung: false, failsNextSync: false, isFull: false };
  durable = new EntryLog();
  /** Append works received and not synced, oldest first. */
  unsynced: AppendWork[] = [];
  /** How many of `unsynced` have been written. */
  writtenCount = 0;
  /** How long a work may wait in memory. */
  readonly flushMs: number;
  protected readonly random: SeededRandom;
  private readonly plan: StoragePlan;
  private isDamaged = false;

  constructor(plan: StoragePlan, random: SeededRandom, start: GroupStart | undefined, flushMs = 0) {
    this.flushMs = flushMs;
    this.plan = plan;
    this.random = random;
    if (start === undefined) return;
    this.durable.restart(start.snapshot);
    this.durable.append(start.entries);
    this.durable.hardState = start.hardState;
  }

  open(machine: Machine, listener: AppendListener, done: (storage: ReplicaStorage | undefined) => void): void {
    done(this.isDamaged ? undefined : new EntryStorage(this, this.plan, this.random, machine, listener));
  }

  crash(fate: UnsyncedFate): void {
    for (const work of this.unsynced.slice(0, this.survivorCount(fate))) this.durable.store(work);
    this.unsynced = [];
    this.writtenCount = 0;
  }

  erase(term: Term): void {
    this.durable = new EntryLog();
    this.durable.hardState = { term, vote: 0, commit: 0 };
  }

  rot(): boolean {
    this.isDamaged = true;
    return true;
  }

  /** Stores the first `count` works after a successful sync. */
  makeDurable(count: number): AppendWork[] {
    const works = this.unsynced.splice(0, count);
    this.writtenCount -= works.length;
    for (const work of works) this.durable.store(work);
    return works;
  }

  /**
   * How many of the unsynced works recovery finds complete. A torn work fails its checksum, and everything after it is
   * lost.
   */
  protected survivorCount(fate: UnsyncedFate): number {
    switch (fate) {
      case 'all-lost':
        return 0;
      case 'all-kept':
        return this.writtenCount;
      case 'prefix-kept':
        return this.random.below(this.writtenCount + 1);
      case 'torn':
        return Math.max(0, this.writtenCount - 1);
    }
  }
}

function hasOnlyResponses({ entries, hardState, snapshot }: AppendWork): boolean {
  return entries.length === 0 && hardState === undefined && snapshot === undefined;
}

class EntryStorage implements ReplicaStorage {
  readonly forCore: Storage;
  readonly handedOut: EntryLog;
  readonly startSnapshot: Snapshot;
  readonly startsApplied = false;
  readonly startChanges = [];
  private readonly disk: EntryDisk;
  private readonly plan: StoragePlan;
  private readonly random: SeededRandom;
  private readonly machine: Machine;
  private readonly listener: AppendListener;
  /** Works that do not come from the core. */
  private readonly ownWorks = new Set<AppendWork>();
  private isWriting = false;
  /** The last work that must be written without delay. */
  private due: AppendWork | undefined;

  constructor(disk: EntryDisk, plan: StoragePlan, random: SeededRandom, machine: Machine, listener: AppendListener) {
    this.disk = disk;
    this.plan = plan;
    this.random = random;
    this.machine = machine;
    this.listener = listener;
    this.handedOut = disk.durable.copy();
    this.startSnapshot = disk.durable.snapshot;
    const seen = plan.showsUnsynced ? this.handedOut : disk.durable;
    const membership = this.startSnapshot.membership;
    // Like the real log: the stored commit index may lag behind the membership, whose change is committed.
    const hardState = { ...seen.hardState, commit: Math.max(seen.hardState.commit, this.startSnapshot.index) };
    this.forCore = {
      initialState: () => ({ hardState, membership }),
      get firstIndex() {
        return seen.firstIndex;
      },
      get lastIndex() {
        return seen.lastIndex;
      },
      term: (index) => seen.term(index),
      entries: (from, to, bytesMax) => {
        if (from <= seen.lastIndex - plan.entriesAtHand) return undefined;
        return seen.entries(from, to, bytesMax);
      },
      confChangeHistory: () => this.handedOut.confChanges(),
      snapshot: () => this.newestSnapshot(seen),
    };
  }

  private newestSnapshot(seen: EntryLog): Snapshot | undefined {
    if (this.random.permille(this.plan.snapshotMissingPermille)) return undefined;
    if (seen.snapshot.index >= this.listener.configuredIndex) return seen.snapshot;
    this.listener.snapshotWanted();
    return undefined;
  }

  append(work: AppendWork): void {
    this.handedOut.store(work);
    this.disk.unsynced.push(work);
    if (work.mayWait) this.machine.after(this.disk.flushMs * 1000, () => this.flushTo(work));
    else this.flushTo(work);
  }

  private flushTo(work: AppendWork): void {
    const { unsynced } = this.disk;
    if (unsynced.indexOf(work) <= unsynced.indexOf(this.due!)) return;
    this.due = work;
    if (!this.isWriting) this.write();
  }

  get nextOffset(): number {
    return 0;
  }

  committed(): void {}

  configured(index: Index): void {
    if (this.plan.storesMembership !== true || this.handedOut.hardState.commit >= index) return;
    const hardState = { ...this.handedOut.hardState, commit: index };
    const work = { hardState, mustSync: true, mayWait: false, snapshot: undefined, entries: [], responses: [] };
    this.ownWorks.add(work);
    this.append(work);
  }

  get isMembershipDurable(): boolean {
    return this.disk.durable.hardState.commit >= this.listener.configuredIndex;
  }

  get hasRoom(): boolean {
    return true;
  }

  verifyReads(): void {}

  compact(snapshot: Snapshot, keepEntries: number): void {
    this.machine.after(this.syncTimeUs(), () => {
      if (this.disk.condition.isFull) {
        // The replica takes no second snapshot of the same state, and a peer may wait for this one.
        this.machine.after(COMPACT_RETRY_US, () => this.compact(snapshot, keepEntries));
        return;
      }
      this.disk.durable.compact(snapshot, keepEntries);
      this.handedOut.compact(snapshot, keepEntries);
    });
  }

  load(load: EntryLoad, done: (entries: readonly Entry[] | undefined) => void): void {
    this.machine.after(this.syncTimeUs(), () => {
      const log = this.disk.durable;
      const isHeld = load.from >= log.firstIndex && load.to <= log.lastIndex + 1;
      done(isHeld && !this.random.permille(50) ? log.entries(load.from, load.to, load.bytesMax) : undefined);
    });
  }

  private write(): void {
    if (!this.listener.reached('before-write')) return;
    this.isWriting = true;
    const { disk } = this;
    let count = Math.min(disk.unsynced.length, this.plan.writesPerSyncMax);
    // As in the real log, a work that has only responses needs no write of its own.
    while (count < disk.unsynced.length && hasOnlyResponses(disk.unsynced[count]!)) count++;
    this.later(this.plan.writeUs, () => {
      if (disk.condition.isFull) {
        this.listener.failed();
        return;
      }
      disk.writtenCount = count;
      if (!this.listener.reached('before-sync')) return;
      const needsSync = disk.unsynced.slice(0, count).some((work) => work.mustSync);
      this.later(needsSync ? this.syncTimeUs() : 0, () => this.synced(count));
    });
  }

  private synced(count: number): void {
    const { disk } = this;
    if (disk.condition.failsNextSync) {
      disk.condition.failsNextSync = false;
      this.listener.failed();
      return;
    }
    const works = disk.makeDurable(count);
    assert(works.length === count, 'what was written is there to be synced');
    if (!this.listener.reached('after-sync')) return;
    this.isWriting = false;
    if (disk.unsynced.includes(this.due!)) this.write();
    for (const work of works) if (!this.ownWorks.delete(work)) this.listener.durable(work);
  }

  private later(delayUs: number, task: () => void): void {
    const { condition } = this.disk;
    this.machine.after(delayUs + condition.delayUs, () => {
      if (condition.isHung) this.later(HANG_POLL_US, task);
      else task();
    });
  }

  private syncTimeUs(): number {
    return this.random.heavyTailed(this.plan.syncUs, this.plan.syncUsMax);
  }
}
