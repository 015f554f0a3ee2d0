// Decodes the postings of a term: see format.ts.
import { isBitmap, OVERFLOW } from './format.ts';
import { bitCount, newTextSet, type TextSet, textsInSet } from './text-sets.ts';

/** How often a term or a phrase occurs in the texts that have it. */
export interface Frequencies {
  /** In ascending order. */
  readonly texts: Int32Array;
  /** For each of `texts`; undefined if each has it once. */
  readonly counts: Float64Array | undefined;
}

/** The first `count` pairs of a text and a position, in ascending order. */
export interface Occurrences {
  readonly texts: Int32Array;
  readonly positions: Int32Array;
  count: number;
}

/** Reads varints one after the other. */
export class Varints {
  bytes: Uint8Array;
  at: number;

  constructor(bytes: Uint8Array, at: number) {
    this.bytes = bytes;
    this.at = at;
  }

  next(): number {
    const { bytes } = this;
    let byte = bytes[this.at++]!;
    let number = byte & 127;
    for (let shift = 7; byte >= 128; shift += 7) {
      byte = bytes[this.at++]!;
      number |= (byte & 127) << shift;
    }
    return number;
  }
}

/** Finds the positions of a term in any text, without reading those of the texts before it. */
interface Places {
  readonly set: TextSet;
  /** By cell of `set`: the number of texts before it. */
  readonly ranks: Int32Array;
  /** For each text of the term: where its overflow is in the block, if it has one. */
  readonly overflows: Int32Array;
}

/** The postings of a term, as places in its block. Callers must not change what it returns. */
export class Postings {
  readonly #block: Uint8Array;
  /** The number of texts in the column. */
  readonly #textCount: number;
  /** The number of texts that have the term. */
  readonly count: number;
  readonly #textsAt: number;
  readonly #positionsAt: number;
  readonly #hasPositions: boolean;
  /** -1 without overflow. */
  readonly #overflowAt: number;
  /** Set while it keeps what it decodes. */
  #reserve: ((bytes: number) => void) | undefined;
  #decodedBytes = 0;
  #set: TextSet | undefined;
  #frequencies: Frequencies | undefined;
  #places: Places | undefined;

  constructor(
    block: Uint8Array,
    textCount: number,
    count: number,
    textsAt: number,
    positionsAt: number,
    hasPositions: boolean,
    overflowAt: number,
  ) {
    this.#block = block;
    this.#textCount = textCount;
    this.count = count;
    this.#textsAt = textsAt;
    this.#positionsAt = positionsAt;
    this.#hasPositions = hasPositions;
    this.#overflowAt = overflowAt;
  }

  /** The memory that it keeps from being freed. */
  get sizeBytes(): number {
    return this.#block.buffer.byteLength + this.#decodedBytes;
  }

  /** Has it keep what it decodes, and tell `reserve` of all its memory, until `release`. */
  keep(reserve: (bytes: number) => void): void {
    this.#reserve = reserve;
    reserve(this.sizeBytes);
  }

  release(): void {
    this.#reserve?.(-this.sizeBytes);
    this.#reserve = undefined;
  }

  #mayKeep(bytes: number): boolean {
    if (this.#reserve === undefined) return false;
    this.#decodedBytes += bytes;
    this.#reserve(bytes);
    return true;
  }

  /** The position that the term has in all of its texts, as the words of a log's template do. */
  get onlyPosition(): number | undefined {
    return this.#hasPositions ? undefined : this.#block[this.#positionsAt];
  }

  addTo(set: TextSet): TextSet {
    // Few gaps are decoded faster than a whole set is added.
    if (this.#reserve !== undefined && this.count > set.length / 4) addSet(set, this.textSet());
    else if (isBitmap(this.count, this.#textCount)) addBitmap(set, this.#bitmap());
    else addGaps(set, new Varints(this.#block, this.#textsAt), this.count);
    return set;
  }

  textSet(): TextSet {
    if (this.#set !== undefined) return this.#set;
    const set = newTextSet(this.#textCount);
    if (isBitmap(this.count, this.#textCount)) new Uint8Array(set.buffer).set(this.#bitmap());
    else addGaps(set, new Varints(this.#block, this.#textsAt), this.count);
    if (this.#mayKeep(set.byteLength)) this.#set = set;
    return set;
  }

  /** In ascending order. */
  texts(): Int32Array {
    if (this.#frequencies !== undefined) return this.#frequencies.texts;
    if (isBitmap(this.count, this.#textCount)) return textsInSet(this.textSet(), this.count);
    const texts = new Int32Array(this.count);
    const gaps = new Varints(this.#block, this.#textsAt);
    for (let index = 0, text = 0; index < texts.length; index++) texts[index] = text += gaps.next();
    return texts;
  }

  frequencies(): Frequencies {
    if (this.#frequencies !== undefined) return this.#frequencies;
    const found = this.#decodeFrequencies();
    if (this.#mayKeep(found.texts.byteLength + (found.counts?.byteLength ?? 0))) this.#frequencies = found;
    return found;
  }

  #decodeFrequencies(): Frequencies {
    if (this.#overflowAt < 0) return { texts: this.texts(), counts: undefined };
    const counts = new Float64Array(this.count).fill(1);
    const [block, first] = [this.#block, this.#positionsAt];
    const overflow = new Varints(block, this.#overflowAt);
    for (let index = 0; index < counts.length; index++) {
      if (block[first + index] !== OVERFLOW) continue;
      const count = overflow.next();
      counts[index] = count;
      for (let left = count; left > 0; left--) overflow.next();
    }
    return { texts: this.texts(), counts };
  }

  /** Calls `visit` for each occurrence in the texts of a set, in the order of texts and positions. */
  eachOccurrence(within: TextSet, visitor: { visit(text: number, position: number): void }): void {
    const texts = this.#reserve === undefined ? this.texts() : this.frequencies().texts;
    const [block, first, step] = [this.#block, this.#positionsAt, Number(this.#hasPositions)];
    const overflow = new Varints(block, this.#overflowAt);
    for (let index = 0; index < texts.length; index++) {
      const text = texts[index]!;
      const isWanted = ((within[text >> 5]! >>> text) & 1) === 1;
      const single = block[first + step * index]!;
      if (single !== OVERFLOW) {
        if (isWanted) visitor.visit(text, single);
        continue;
      }
      for (let left = overflow.next(), position = 0; left > 0; left--) {
        position += overflow.next();
        if (isWanted) visitor.visit(text, position);
      }
    }
  }

  /** Keeps the occurrences that have this term `distance` positions behind them. Each of their texts must have the term. */
  narrow(found: Occurrences, distance: number): void {
    const only = this.onlyPosition;
    found.count =
      only === undefined
        ? keepFollowed(found, distance, this.#block, this.#positionsAt, this.#knownPlaces())
        : keepAt(found, only - distance);
  }

  #knownPlaces(): Places {
    if (this.#places !== undefined) return this.#places;
    const set = this.textSet();
    const overflows = new Int32Array(this.#overflowAt < 0 ? 0 : this.count);
    findOverflows(overflows, this.#positionsAt, new Varints(this.#block, this.#overflowAt));
    const places = { set, ranks: ranksOf(set), overflows };
    if (this.#mayKeep(set.byteLength + overflows.byteLength)) this.#places = places;
    return places;
  }

  #bitmap(): Uint8Array {
    return this.#block.subarray(this.#textsAt, this.#positionsAt);
  }
}

function ranksOf(set: TextSet): Int32Array {
  const ranks = new Int32Array(set.length);
  for (let cell = 1; cell < set.length; cell++) ranks[cell] = ranks[cell - 1]! + bitCount(set[cell - 1]!);
  return ranks;
}

function findOverflows(overflows: Int32Array, positionsAt: number, overflow: Varints): void {
  for (let index = 0; index < overflows.length; index++) {
    if (overflow.bytes[positionsAt + index] !== OVERFLOW) continue;
    overflows[index] = overflow.at;
    for (let left = overflow.next(); left > 0; left--) overflow.next();
  }
}

function keepAt({ texts, positions, count }: Occurrences, position: number): number {
  let kept = 0;
  for (let at = 0; at < count; at++) {
    const own = positions[at]!;
    texts[kept] = texts[at]!;
    positions[kept] = own;
    kept += Number(own === position);
  }
  return kept;
}

function keepFollowed(
  { texts, positions, count }: Occurrences,
  distance: number,
  block: Uint8Array,
  positionsAt: number,
  { set, ranks, overflows }: Places,
): number {
  const overflow = new Varints(block, 0);
  let kept = 0;
  for (let at = 0; at < count;) {
    const text = texts[at]!;
    const index = ranks[text >> 5]! + bitCount(set[text >> 5]! & ~(-1 << text));
    let position = block[positionsAt + index]!;
    let left = 0;
    if (position === OVERFLOW) {
      overflow.at = overflows[index]!;
      left = overflow.next() - 1;
      position = overflow.next();
    }
    do {
      const own = positions[at]!;
      for (; left > 0 && position < own + distance; left--) position += overflow.next();
      texts[kept] = text;
      positions[kept] = own;
      kept += Number(position === own + distance);
    } while (++at < count && texts[at] === text);
  }
  return kept;
}

function addSet(set: TextSet, other: TextSet): void {
  for (let at = 0; at < other.length; at++) set[at]! |= other[at]!;
}

function addBitmap(set: TextSet, bitmap: Uint8Array): void {
  const view = new DataView(bitmap.buffer, bitmap.byteOffset, bitmap.length);
  const cells = bitmap.length >> 2;
  for (let cell = 0; cell < cells; cell++) set[cell]! |= view.getInt32(4 * cell, true);
  for (let at = 4 * cells; at < bitmap.length; at++) set[cells]! |= bitmap[at]! << (8 * at);
}

function addGaps(set: TextSet, gaps: Varints, count: number): void {
  for (let left = count, text = 0; left > 0; left--) {
    text += gaps.next();
    set[text >> 5]! |= 1 << text;
  }
}
