import { randomInt } from 'node:crypto';
import { areEqual, Texts, viewOf } from './texts.ts';

/** Random, so that no records can be written whose texts all collide. */
const SEED = randomInt(2 ** 30);

/** Numbers different texts in the order in which they come, by their bytes. */
export class TextTable {
  readonly texts = new Texts();
  /** Pairs of a hash and a number plus 1. At most half of them are in use. */
  #slots = new Int32Array(2 * 64);

  /** Estimated memory, with the room that arrays have for growth. */
  get bytes(): number {
    return 2 * this.texts.encoded.length + 32 * this.texts.length;
  }

  /** The number of a text, which is added if it is new; -1 if it may not be. */
  numberOf(source: DataView, from: number, to: number, mayAdd = true): number {
    let hash = Math.imul(SEED + to - from, 0x9e3779b1);
    for (let at = from; at < to - 4; at += 4) {
      hash = Math.imul(hash ^ source.getInt32(at, true), 0x85ebca6b);
      hash ^= hash >>> 15;
    }
    let last = 0;
    if (to - from >= 4) last = source.getInt32(to - 4, true);
    else for (let at = from; at < to; at++) last = (last << 8) | source.getUint8(at);
    hash = Math.imul(hash ^ last, 0x85ebca6b);
    hash = Math.imul(hash ^ (hash >>> 16), 0x7feb352d);
    hash ^= hash >>> 15;
    const slots = this.#slots;
    const mask = slots.length - 2;
    let slot = (hash << 1) & mask;
    for (; slots[slot + 1] !== 0; slot = (slot + 2) & mask)
      if (slots[slot] === hash && this.isAt(slots[slot + 1]! - 1, source, from, to)) return slots[slot + 1]! - 1;
    if (!mayAdd) return -1;
    const { texts } = this;
    texts.add(source, from, to);
    slots[slot] = hash;
    slots[slot + 1] = texts.length;
    if (4 * texts.length > slots.length) this.#grow();
    return texts.length - 1;
  }

  numberOfString(text: string): number {
    const bytes = Buffer.from(text);
    return this.numberOf(viewOf(bytes), 0, bytes.length);
  }

  isAt(number: number, source: DataView, from: number, to: number): boolean {
    const { texts } = this;
    const at = texts.startOf(number);
    return texts.endOf(number) - at === to - from && areEqual(texts.view, at, source, from, to - from);
  }

  #grow(): void {
    const old = this.#slots;
    const slots = new Int32Array((old.length < 2 ** 18 ? 4 : 2) * old.length);
    const mask = slots.length - 2;
    for (let at = 0; at < old.length; at += 2) {
      if (old[at + 1] === 0) continue;
      let slot = (old[at]! << 1) & mask;
      while (slots[slot + 1] !== 0) slot = (slot + 2) & mask;
      slots[slot] = old[at]!;
      slots[slot + 1] = old[at + 1]!;
    }
    this.#slots = slots;
  }
}
