import { assert, NO_ITEMS } from '../../base/index.ts';
import { EntryKind } from '../../raft/index.ts';
import type { WalItem } from './wal-item.ts';

const NONE = -1;

/**
 * The items of a durable commit, by their owners. Notifies each owner in one step, however its items are spread. One
 * object serves all commits, one after the other.
 */
export class CommitOwners {
  #items: readonly WalItem[] = NO_ITEMS;
  /** The first row of each owner. */
  #firsts = new Int32Array(0);
  /** For each row, the next one of its owner. */
  #next = new Int32Array(0);
  #count = 0;
  #notified = 0;

  begin(items: readonly WalItem[]): void {
    assert(this.isDone, 'commits are reported in their order');
    this.#items = items;
    this.#count = 0;
    this.#notified = 0;
    if (items.length > this.#next.length) {
      this.#firsts = new Int32Array(2 * items.length);
      this.#next = new Int32Array(2 * items.length);
    }
    for (let row = 0; row < items.length; row++) {
      const { owner } = items[row]!;
      // The owner's note is from an earlier commit, unless this one has an item of it there.
      const last = owner.lastRow ?? row;
      if (last < row && items[last]!.owner === owner) this.#next[last] = row;
      else this.#firsts[this.#count++] = row;
      this.#next[row] = NONE;
      owner.lastRow = row;
    }
  }

  get isDone(): boolean {
    return this.#notified === this.#count;
  }

  /** Notifies the next `count` owners. Returns how many of them have written no records, as in an election. */
  notify(count = Number.POSITIVE_INFINITY): number {
    let others = 0;
    for (const end = Math.min(this.#count, this.#notified + count); this.#notified < end;) {
      const first = this.#firsts[this.#notified++]!;
      const { owner } = this.#items[first]!;
      let hasRecords = false;
      for (let row = first; row !== NONE; row = this.#next[row]!) {
        const item = this.#items[row]!;
        hasRecords ||= item.kind === EntryKind.Data;
        owner.onItemDurable(item);
      }
      owner.onCommitDurable();
      if (!hasRecords) others++;
    }
    if (this.isDone) this.#items = NO_ITEMS;
    return others;
  }
}
