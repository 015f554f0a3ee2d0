import type { Grant, SendBudget } from './budget.ts';
import type { Outbox } from './outbox.ts';

/** The rest of the send queue is for the message that exceeds the budget, and for those without entries. */
const QUEUE_SHARE = 3 / 4;

/** The budget of one outgoing data connection: what the peer has granted, as far as the send queue has room for it. */
export class GrantedBudget implements SendBudget {
  grant: Grant = { totalBytesMax: 0, sizeBytes: Number.POSITIVE_INFINITY };
  sentBytes = 0;
  readonly #outbox: Outbox;
  readonly #queueBytesMax: number;

  constructor(outbox: Outbox, queueBytesMax: number) {
    this.#outbox = outbox;
    this.#queueBytesMax = queueBytesMax * QUEUE_SHARE;
  }

  get sizeBytes(): number {
    return Math.min(this.grant.sizeBytes, this.#queueBytesMax);
  }

  get freeBytes(): number {
    return Math.min(this.grant.totalBytesMax - this.sentBytes, this.#queueBytesMax - this.#outbox.bytes);
  }
}
