import { CommitOwners } from './commit-owners.ts';
import type { FrameQueue } from './wal.ts';
import type { WalItem } from './wal-item.ts';

/**
 * Replaces the write-ahead log on a disk that does not outlive the process: reports frames as durable in the next turn
 * of the event loop.
 */
export class VolatileQueue implements FrameQueue {
  readonly generation = 0;
  readonly nextSequence = 0;
  readonly queuedBytes = 0;
  readonly awaitedSequence = undefined;
  readonly isCommitFull = false;
  readonly #defer: (callback: () => void) => void;
  readonly #owners = new CommitOwners();
  #pending: WalItem[] = [];

  constructor(defer: (callback: () => void) => void) {
    this.#defer = defer;
  }

  push(item: WalItem): void {
    this.#pending.push(item);
    if (this.#pending.length > 1) return;
    this.#defer(() => {
      this.#owners.begin(this.#pending);
      this.#pending = [];
      this.#owners.notify();
    });
  }

  drained(): Promise<void> {
    return new Promise((resolve) => this.#defer(resolve));
  }
}
