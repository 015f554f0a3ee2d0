import type { TimeUs } from '../world/scheduler.ts';
import { check } from './violation.ts';

/**
 * One client call on a key whose writes have a known total order (positions in a log). The position of a write is where
 * it was placed; the position of a read is the newest write that its answer reflects, 0 for none.
 */
export interface Operation {
  readonly client: number;
  readonly kind: 'write' | 'read';
  readonly key: string;
  readonly invokedUs: TimeUs;
  /** The newest position that any operation on the key had returned before this one began. */
  readonly floor: number;
}

/**
 * Checks linearizability during the run. Since the order of writes is known, a history of a register or an append-only
 * log is linearizable exactly if it can be ordered by position without contradicting real time (Herlihy and Wing; the
 * tests compare this rule with a search over all orders):
 * - An operation that begins after another has returned reflects at least that position, and a write comes after it.
 * - No answer reflects a write that had not begun.
 * An operation that never returns constrains nothing. If its write took effect, reads that show it raise the floor.
 */
export class History {
  answeredCount = 0;
  private readonly floors = new Map<string, number>();
  private readonly begunWrites = new Map<string, number>();

  invoke(client: number, kind: 'write' | 'read', key: string, nowUs: TimeUs): Operation {
    return { client, kind, key, invokedUs: nowUs, floor: this.floors.get(key) ?? 0 };
  }

  /** Called when a write gets its position, possibly long before its answer, or without one. */
  wrote(key: string, position: number): void {
    this.begunWrites.set(key, Math.max(position, this.begunWrites.get(key) ?? 0));
  }

  /** Checks an answer. Throws if the history so far is not linearizable. */
  answer(operation: Operation, position: number): void {
    const { kind, key, client, floor, invokedUs } = operation;
    const isInOrder = kind === 'write' ? position > floor : position >= floor;
    check(isInOrder, 'linearizable history', () => {
      const saw = kind === 'write' ? `was placed at ${position}` : `saw no further than ${position}`;
      return `client ${client}'s ${kind} of ${key}, begun at ${invokedUs} us, ${saw}, though ${floor} had been answered before it began`;
    });
    if (kind === 'read') {
      const newest = this.begunWrites.get(key) ?? 0;
      check(position <= newest, 'linearizable history', () => {
        return `client ${client} read position ${position} of ${key}, but nothing beyond ${newest} was ever written`;
      });
    } else {
      this.wrote(key, position);
    }
    if (position > (this.floors.get(key) ?? 0)) this.floors.set(key, position);
    this.answeredCount++;
  }
}
