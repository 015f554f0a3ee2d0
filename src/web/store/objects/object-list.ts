import { isDeepStrictEqual } from 'node:util';
import { isExpired, type PartObject, type SearchablePartition } from '../../api/index.ts';
import { hasDiverged, joinedOffsets, type Offsets } from '../parts/names.ts';
import { FORMAT } from '../parts/part-file.ts';
import type { KnownPart } from '../parts/part-list.ts';

export function kindOf({ analyzer }: Pick<SearchablePartition, 'analyzer'>): string {
  return `${FORMAT}.${analyzer}`;
}

/** The objects that can stand for a partition's records, as far as their keys tell. */
export class ObjectList {
  /** In the order of their first offsets. */
  readonly all: readonly PartObject[];
  /** Their offsets, joined and ascending. */
  readonly spans: readonly Offsets[];
  readonly #basis: ReturnType<typeof basisOf>;
  readonly #byContent: ReadonlyMap<string, PartObject>;
  /** For each object, the highest end up to it. */
  readonly #reaches: number[] = [];

  constructor(listed: Iterable<PartObject>, own: SearchablePartition, nowMs: number) {
    this.#basis = basisOf(own);
    const { kind, end } = this.#basis;
    this.all = [...listed]
      .filter((each) => each.kind === kind && each.next <= end)
      .filter((each) => !isExpired(each, own.from, nowMs) && !hasDiverged(own, each))
      .sort((a, b) => a.first - b.first || a.timeMs - b.timeMs);
    this.#byContent = new Map(this.all.map((each) => [contentOf(each), each]));
    for (const { next } of this.all) this.#reaches.push(Math.max(next, this.#reaches.at(-1) ?? 0));
    this.spans = joinedOffsets(this.all);
  }

  /** Whether a new list of the same objects would be equal. A terabyte has 100,000, so that is costly to make. */
  isCurrent(own: SearchablePartition, nowMs: number): boolean {
    if (!isDeepStrictEqual(this.#basis, basisOf(own))) return false;
    return !this.within({ from: own.from, to: own.from }).some((each) => isExpired(each, own.from, nowMs));
  }

  /** The object with the same columns at the same places. */
  copyOf(part: KnownPart): PartObject | undefined {
    return this.#byContent.get(contentOf(part));
  }

  /** Those that have some of the offsets. */
  within({ from, to }: Offsets): PartObject[] {
    let low = 0;
    for (let high = this.all.length; low < high;) {
      const middle = (low + high) >> 1;
      if (this.#reaches[middle]! <= from) low = middle + 1;
      else high = middle;
    }
    const found: PartObject[] = [];
    for (let at = low; at < this.all.length && this.all[at]!.first < to; at++)
      if (this.all[at]!.next > from) found.push(this.all[at]!);
    return found;
  }

  /**
   * Objects for as many of the offsets as possible, each from the offset on at which the one before it ends. The last
   * may reach beyond them. Newer ones are preferred, since they replace the others.
   */
  cover({ from, to }: Offsets): { readonly object: PartObject; readonly first: number }[] {
    const found: { object: PartObject; first: number }[] = [];
    const candidates = this.within({ from, to });
    let open: PartObject[] = [];
    for (let [first, at] = [from, 0]; first < to;) {
      while (at < candidates.length && candidates[at]!.first <= first) open.push(candidates[at++]!);
      open = open.filter(({ next }) => next > first);
      if (open.length === 0) first = candidates[at]?.first ?? to;
      else {
        const object = open.reduce((a, b) => (b.timeMs > a.timeMs ? b : a));
        found.push({ object, first });
        first = object.next;
      }
    }
    return found;
  }

  /** Whether the store lacks offsets of a part, or has them only in the pieces that the part has merged. */
  lacks(part: KnownPart): boolean {
    if (this.copyOf(part) !== undefined) return false;
    const cover = this.cover({ from: part.first, to: part.next });
    const isWhole =
      cover.every(({ first }, at) => first === (cover[at - 1]?.object.next ?? part.first)) &&
      (cover.at(-1)?.object.next ?? 0) >= part.next;
    return !isWhole || cover.filter(({ object }) => object.first >= part.first && object.next <= part.next).length > 1;
  }
}

/** All that a list takes from its partition. */
function basisOf(own: SearchablePartition) {
  return { kind: kindOf(own), from: own.from, end: Math.min(own.to, own.objects?.to ?? 0), epochs: own.epochs };
}

function contentOf({ first, next, checksum }: Pick<PartObject, 'first' | 'next' | 'checksum'>): string {
  return `${first}-${next}-${checksum}`;
}
