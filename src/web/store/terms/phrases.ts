// Finds phrases by the positions of their terms.
import { type PhraseWord, sloppyCount } from '../../values/index.ts';
import { grown } from '../columns/texts.ts';
import type { Frequencies, Occurrences, Postings } from './postings.ts';
import { bothSets, NO_TEXTS, newTextSet, type TextSet, textsInSet } from './text-sets.ts';

/** Up to this many positions are sorted by insertion. */
const INSERTED_MAX = 32;

export const NO_FREQUENCIES: Frequencies = { texts: new Int32Array(0), counts: undefined };

/** A position in a phrase, with the terms that fit there: one, or in the last slot those that have a prefix. */
export interface Slot {
  readonly at: number;
  readonly postings: readonly Postings[];
}

/** `slop`: see `sloppyCount`. `tick` gets the amount of work before each step of it. */
export function phraseIn(
  slots: readonly Slot[],
  slop: number,
  textCount: number,
  tick: (count: number) => void,
): Frequencies {
  let candidates: TextSet | undefined;
  const rarestFirst = slots.toSorted((a, b) => a.postings[0]!.count - b.postings[0]!.count);
  for (const postings of new Set(rarestFirst.map((slot) => slot.postings))) {
    const own =
      postings.length === 1
        ? postings[0]!.textSet()
        : postings.reduce((set, each) => each.addTo(set), newTextSet(textCount));
    candidates = candidates === undefined ? own : bothSets(candidates, own);
    if (candidates === NO_TEXTS) return NO_FREQUENCIES;
  }
  return slop === 0 ? exactPhrase(rarestFirst, candidates!, tick) : sloppyPhrase(slots, slop, candidates!, tick);
}

function onlyPositionOf({ postings }: Slot): number | undefined {
  return postings.length === 1 ? postings[0]!.onlyPosition : undefined;
}

/** Lists the occurrences of one slot, and keeps those that each other slot has beside it. */
function exactPhrase(slots: readonly Slot[], candidates: TextSet, tick: (count: number) => void): Frequencies {
  const texts = textsInSet(candidates);
  const first =
    slots.find(({ postings }) => postings.length > 1) ??
    slots.find((slot) => onlyPositionOf(slot) !== undefined) ??
    slots[0]!;
  const start = (onlyPositionOf(first) ?? Number.NaN) - first.at;
  const open = slots.filter((slot) => slot !== first && onlyPositionOf(slot) !== start + slot.at);
  if (open.length === 0 && start >= 0) return { texts, counts: undefined };
  const found = new SlotPositions(first, candidates, texts, undefined);
  for (const { at, postings } of open) {
    tick(1 + (found.count >> 6));
    postings[0]!.narrow(found, at - first.at);
    if (found.count === 0) return NO_FREQUENCIES;
  }
  return frequenciesOf(found, first.at);
}

/** Leaves out positions before `positionMin`, where a phrase that begins with any term has no room. */
function frequenciesOf({ texts, positions, count }: Occurrences, positionMin: number): Frequencies {
  let counts: Float64Array | undefined;
  let kept = 0;
  for (let at = 0; at < count; at++) {
    if (positions[at]! < positionMin) continue;
    if (kept === 0 || texts[at] !== texts[kept - 1]) texts[kept++] = texts[at]!;
    else {
      counts ??= new Float64Array(count).fill(1);
      counts[kept - 1]!++;
    }
  }
  return { texts: texts.subarray(0, kept), counts: counts?.subarray(0, kept) };
}

function sloppyPhrase(
  slots: readonly Slot[],
  slop: number,
  candidates: TextSet,
  tick: (count: number) => void,
): Frequencies {
  const texts = textsInSet(candidates);
  const decoded = new Map<Slot['postings'], SlotPositions>();
  const words = slots.map((slot) => {
    tick(texts.length >> 4);
    const word = new SlotPositions(slot, candidates, texts, decoded.get(slot.postings));
    decoded.set(slot.postings, word);
    return word;
  });
  const counts = new Float64Array(texts.length);
  let found = 0;
  for (let index = 0; index < texts.length; index++) {
    if (index % 64 === 0 || words.length > 64) tick(words.length);
    for (let at = 0; at < words.length; at++) words[at]!.seek(texts[index]!);
    const count = sloppyCount(words, slop);
    if (count === 0) continue;
    texts[found] = texts[index]!;
    counts[found++] = count;
  }
  return { texts: texts.subarray(0, found), counts: counts.subarray(0, found) };
}

/** The occurrences of a slot's terms in the candidates. `from` and `to` are those of the text that was sought last. */
class SlotPositions implements PhraseWord, Occurrences {
  readonly at: number;
  positions: Int32Array;
  from = 0;
  to = 0;
  texts: Int32Array;
  count = 0;

  /** `same`: an earlier slot with the same postings. */
  constructor({ at, postings }: Slot, candidates: TextSet, texts: Int32Array, same: SlotPositions | undefined) {
    this.at = at;
    if (same !== undefined) {
      [this.positions, this.texts, this.count] = [same.positions, same.texts, same.count];
      return;
    }
    this.positions = new Int32Array(texts.length);
    this.texts = new Int32Array(texts.length);
    const only = postings.length === 1 ? postings[0]!.onlyPosition : undefined;
    if (only !== undefined) {
      this.positions.fill(only);
      this.texts.set(texts);
      this.count = texts.length;
      return;
    }
    for (const each of postings) each.eachOccurrence(candidates, this);
    if (postings.length > 1) this.#sort(32 * candidates.length);
  }

  visit(text: number, position: number): void {
    if (this.count === this.positions.length) {
      this.positions = grown(this.positions);
      this.texts = grown(this.texts);
    }
    this.texts[this.count] = text;
    this.positions[this.count++] = position;
  }

  /** Each candidate must be sought, in ascending order. */
  seek(text: number): void {
    let to = this.to;
    this.from = to;
    while (to < this.count && this.texts[to] === text) to++;
    this.to = to;
  }

  /** A counting sort by text. The few positions of each are then in the order of their terms. */
  #sort(textCount: number): void {
    const [texts, positions, count] = [this.texts, this.positions, this.count];
    const starts = new Int32Array(textCount + 1);
    for (let at = 0; at < count; at++) starts[texts[at]! + 1]!++;
    for (let text = 1; text < textCount; text++) starts[text]! += starts[text - 1]!;
    [this.texts, this.positions] = [new Int32Array(count), new Int32Array(count)];
    for (let at = 0; at < count; at++) {
      const place = starts[texts[at]!]!++;
      this.texts[place] = texts[at]!;
      this.positions[place] = positions[at]!;
    }
    for (let from = 0, to = 0; from < count; from = to) {
      to = starts[this.texts[from]!]!;
      sortRange(this.positions, from, to);
    }
  }
}

function sortRange(numbers: Int32Array, from: number, to: number): void {
  if (to - from > INSERTED_MAX) numbers.subarray(from, to).sort();
  else
    for (let next = from + 1; next < to; next++) {
      const number = numbers[next]!;
      let at = next;
      for (; at > from && numbers[at - 1]! > number; at--) numbers[at] = numbers[at - 1]!;
      numbers[at] = number;
    }
}
