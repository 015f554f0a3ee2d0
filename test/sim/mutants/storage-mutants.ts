import type { UnsyncedFate } from '../../../sim/group/plan/faults.ts';
import { EntryDisk } from '../../../sim/group/storage/entry-disk.ts';
import { coreParts, type Parts } from '../../../sim/index.ts';
import { type AppendWork, createRaftNode } from '../../../src/raft/index.ts';
import type { Mutant } from './mutant.ts';

/** Loses the newest synced entry together with a torn write. */
class TailLosingDisk extends EntryDisk {
  override crash(fate: UnsyncedFate): void {
    const wasTorn = fate === 'torn' && this.writtenCount > 0;
    super.crash(fate);
    const { durable } = this;
    if (wasTorn && durable.lastIndex >= durable.firstIndex) durable.truncateFrom(durable.lastIndex);
  }
}

/** Loses the last entry at every crash, so that its index is assigned again. */
class ForgetfulDisk extends EntryDisk {
  override crash(fate: UnsyncedFate): void {
    super.crash(fate);
    const { durable } = this;
    if (durable.lastIndex < durable.firstIndex) return;
    durable.truncateFrom(durable.lastIndex);
    const { hardState } = durable;
    durable.hardState = { ...hardState, commit: Math.min(hardState.commit, durable.lastIndex) };
  }
}

/** Restores an older term after a crash. */
class TermLosingDisk extends EntryDisk {
  override crash(fate: UnsyncedFate): void {
    super.crash(fate);
    const { hardState } = this.durable;
    this.durable.hardState = { ...hardState, term: Math.max(0, hardState.term - 1), vote: 0 };
  }
}

/** Keeps the hard state of a write whose entries are lost, because the two are not stored atomically. */
class SplittingDisk extends EntryDisk {
  override crash(fate: UnsyncedFate): void {
    const last = this.unsynced.findLast((work) => work.hardState !== undefined);
    super.crash(fate);
    if (last?.hardState !== undefined) this.durable.hardState = last.hardState;
  }
}

/** Reports a sync as complete that only covered what the previous one should have. */
class LyingDisk extends EntryDisk {
  private cached: AppendWork[] = [];

  override makeDurable(count: number): AppendWork[] {
    const works = this.unsynced.splice(0, count);
    this.writtenCount -= works.length;
    for (const work of this.cached) this.durable.store(work);
    this.cached = works;
    return works;
  }

  override crash(fate: UnsyncedFate): void {
    this.cached = [];
    super.crash(fate);
  }
}

function onDisk(Disk: typeof EntryDisk): Parts {
  return {
    ...coreParts(createRaftNode),
    createDisk: (plan, random, start) => new Disk(plan.storage, random, start),
  };
}

/** Bugs of storage that does not keep its guarantees. */
export const storageMutants: readonly Mutant[] = [
  {
    name: 'discard synced entries before a torn write',
    bug: 'recovery deletes entries that were synced before the torn write',
    seedsMax: 100,
    parts: onDisk(TailLosingDisk),
  },
  {
    name: 'report a write before it is synced',
    bug: 'a power failure loses an acknowledged write',
    seedsMax: 50,
    parts: onDisk(LyingDisk),
  },
  {
    name: 'reuse an index after a restart',
    bug: 'each start loses the newest entry and reuses its index',
    seedsMax: 50,
    parts: onDisk(ForgetfulDisk),
  },
  {
    name: 'lose the term in a restart',
    bug: 'a restarted node is in a term in which it may have voted already',
    seedsMax: 50,
    parts: onDisk(TermLosingDisk),
  },
  {
    name: 'store the hard state without its entries',
    bug: 'hard state and entries are not stored atomically, so the commit index is beyond the log',
    seedsMax: 500,
    parts: onDisk(SplittingDisk),
  },
];
