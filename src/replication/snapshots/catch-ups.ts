import type { Clock } from '../../base/index.ts';
import type { Index, NodeId } from '../../raft/index.ts';
import type { SnapshotGroup } from './snapshot-types.ts';

/** A follower that comes no closer to the end of the log for this long must not fill its leader's disk. */
const STALLED_MS_MAX = 30_000;

interface CatchUp {
  readonly group: SnapshotGroup;
  readonly peer: NodeId;
  /** The end of the log at the last check. */
  lastIndex: Index;
  /** The smallest number of entries that the follower has lacked, and when that was. */
  closest: number;
  closestMs: number;
  release: () => void;
}

/**
 * Keeps the entries that follow a snapshot until its follower has them. If the copy took longer than the records are
 * retained, the follower would otherwise need one snapshot after another.
 */
export class CatchUps {
  readonly #clock: Clock;
  readonly #all = new Set<CatchUp>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** `peer` has received the snapshot at `index`. */
  begin(group: SnapshotGroup, peer: NodeId, index: Index): void {
    for (const each of this.#all) if (each.group === group && each.peer === peer) this.#end(each);
    const { lastIndex } = group.log;
    const release = group.log.keepEntries(index + 1);
    this.#all.add({
      group,
      peer,
      lastIndex,
      closest: lastIndex - index,
      closestMs: this.#clock.monotonicMs(),
      release,
    });
  }

  /** Periodic task: releases the entries that followers have received, or will not get. */
  check(): void {
    const nowMs = this.#clock.monotonicMs();
    for (const each of this.#all) {
      const { log, members } = each.group;
      const match = members.find(({ id }) => id === each.peer)?.match;
      if (match === undefined || match >= each.lastIndex || nowMs - each.closestMs > STALLED_MS_MAX) {
        this.#end(each);
        continue;
      }
      each.lastIndex = log.lastIndex;
      if (log.lastIndex - match >= each.closest) continue;
      each.release();
      Object.assign(each, { closest: log.lastIndex - match, closestMs: nowMs, release: log.keepEntries(match + 1) });
    }
  }

  forget(group: SnapshotGroup): void {
    for (const each of this.#all) if (each.group === group) this.#end(each);
  }

  #end(catchUp: CatchUp): void {
    this.#all.delete(catchUp);
    catchUp.release();
  }
}
