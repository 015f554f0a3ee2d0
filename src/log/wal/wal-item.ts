import type { LogError } from '../types.ts';
import type { Frame } from './wal-format.ts';

/** Receives completion callbacks for its frames. */
export interface WalOwner {
  /**
   * The owner's frames replace entries whose bytes in a segment are overwritten next, so they are synced even if others
   * are not: a power loss would otherwise bring back references to these bytes.
   */
  readonly isReplacing?: boolean;
  /** A note of `CommitOwners`, which saves it a map of all owners. */
  lastRow?: number;
  /** `item` is durable, and so is everything that was pushed before it. */
  onItemDurable(item: WalItem): void;
  /** Called once after the `onItemDurable` calls of a commit; the owner reports its progress here. */
  onCommitDurable(): void;
  /** A write failed. `items` are all frames of this owner that are not durable; they are dropped. */
  onItemsFailed(items: readonly WalItem[], error: LogError): void;
}

/** A frame that is queued or written. */
export interface WalItem extends Frame {
  readonly owner: WalOwner;
  /** Generation of the WAL file that holds it; 0 until it is durable. */
  generation: number;
  /** The producer id of a record batch; -1 if it has none. */
  readonly producerId?: number;
}
