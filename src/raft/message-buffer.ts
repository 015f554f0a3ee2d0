import type { Message } from './message-types.ts';
import type { NodeId } from './types.ts';

const NO_MESSAGES: readonly Message[] = [];
/** Never written to: a full array is replaced. */
const NO_SLOTS: undefined[] = [];

/**
 * Messages that wait to be taken. Keeps its own array, and returns arrays of the exact size, to produce little garbage
 * per step.
 */
export class MessageBuffer {
  #slots: (Message | undefined)[] = NO_SLOTS;
  #count = 0;

  get count(): number {
    return this.#count;
  }

  push(message: Message): void {
    if (this.#count === this.#slots.length) this.#slots = this.#slots.concat(new Array(Math.max(2, this.#count)));
    this.#slots[this.#count] = message;
    this.#count++;
  }

  /** Removes and returns all messages in order, followed by `last` if given. */
  take(last?: Message): readonly Message[] {
    const count = this.#count;
    if (count === 0 && last === undefined) return NO_MESSAGES;
    const taken = new Array<Message>(last === undefined ? count : count + 1);
    for (let i = 0; i < count; i++) {
      taken[i] = this.#slots[i]!;
      this.#slots[i] = undefined;
    }
    if (last !== undefined) taken[count] = last;
    this.#count = 0;
    return taken;
  }

  hasFor(id: NodeId): boolean {
    for (let i = 0; i < this.#count; i++) if (this.#slots[i]!.to === id) return true;
    return false;
  }

  clear(): void {
    this.#slots = NO_SLOTS;
    this.#count = 0;
  }
}
