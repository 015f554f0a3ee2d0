// A group's move is recorded with the offsets that it has at the source, its bases. What it commits here counts as long
// as the source stays at these offsets. If the group reads on there, the commits here were a trial: it has diverged.
import type { CommittedOffset } from '../../client/index.ts';
import type { GroupName } from '../source/source-group.ts';
import type { LinkedTopic } from '../types.ts';
import type { WrittenOffset } from './offset-sync.ts';
import type { PresentTopic, Sides } from './sides.ts';

const KEY_PREFIX = 'group:';

/** The base of an offset that is not known to continue any of the source. */
const NO_BASE = -1;

interface LeftTopic {
  /** The id of the mirror topic. */
  readonly topicId: string;
  /** By partition: the source offset from which the group continued here. */
  readonly bases: Readonly<Record<number, number>>;
  readonly isDiverged: boolean;
}

/** An offset with the base that is to be stored for it; undefined for none. */
export interface BasedOffset extends WrittenOffset {
  readonly base: number | undefined;
  /** How the group's own offsets differ from the source's. Only a move justifies that. */
  readonly difference: string | undefined;
}

/** What a round of the sync has seen of a group. */
interface Sighting {
  readonly runsAtSource: boolean;
  readonly runsHere: boolean;
  /** See `unmatchedOffset`. */
  readonly unmatched: CommittedOffset | undefined;
}

/** Lists the valid moves among a link's stored values. */
export function recordedMoves(values: ReadonlyMap<string, string>, topics: readonly LinkedTopic[]) {
  const images = new Map(topics.map(({ name, image }) => [name, image]));
  return [...values].flatMap(([key, text]) =>
    (isMoveKey(key) ? parse(text) : []).flatMap(([topic, { topicId, bases, isDiverged }]) => {
      const image = images.get(topic);
      if (isDiverged || image?.id !== topicId) return [];
      const sourceOffsets = image.partitions.map(({ partition }) => bases[partition] ?? NO_BASE);
      return [{ group: key.slice(KEY_PREFIX.length), topic, sourceOffsets }];
    }),
  );
}

function parse(text = '[]'): [string, LeftTopic][] {
  return JSON.parse(text) as [string, LeftTopic][];
}

/** Whether a key among a link's stored values holds a group's move. */
export function isMoveKey(key: string): boolean {
  return key.startsWith(KEY_PREFIX);
}

/** The offsets at which a group left the source, as stored in the metadata when this object was created. */
export class Move {
  readonly #sides: Sides;
  readonly #key: string;
  readonly #text: string | undefined;
  readonly #isShare: boolean;
  readonly #topics: ReadonlyMap<string, LeftTopic>;

  constructor(sides: Sides, { group, isShare }: GroupName, values = sides.store.values(sides.link.name)) {
    this.#sides = sides;
    this.#key = KEY_PREFIX + group;
    this.#text = values.get(this.#key);
    this.#isShare = isShare;
    this.#topics = new Map(parse(this.#text));
  }

  /** Bases an offset for the first member that joins here. The base is undefined if only the sync can know it. */
  atJoin(each: WrittenOffset, hadMembers: boolean, unmatched: CommittedOffset | undefined): BasedOffset {
    const difference = this.#differenceOf(each, unmatched);
    const based = (base: number | undefined): BasedOffset => ({ ...each, difference, base });
    if (difference === undefined) return based(each.committed);
    if (hadMembers && !this.#isShare) return based(NO_BASE);
    return based(this.#baseOf(each) ?? (this.#isShare || !this.#needsRecord(each) ? each.committed : undefined));
  }

  /**
   * Bases an offset in a round of the sync, which records the moves that pass no gate: resets, and consumers without
   * membership. `copied`: the source's offset in the round before, if a consumer here could begin at it.
   */
  inRound(
    each: WrittenOffset,
    copied: number | undefined,
    { runsAtSource, runsHere, unmatched }: Sighting,
  ): BasedOffset {
    const [stored, difference] = [this.#baseOf(each), this.#differenceOf(each, unmatched)];
    const based = (base: number | undefined): BasedOffset => ({ ...each, difference, base });
    if (difference === undefined) {
      if (runsAtSource) return based(undefined);
      if (this.#restsAt(stored, each)) return based(stored);
      return based((runsHere && !each.isRefused) || each.own === each.committed ? each.committed : undefined);
    }
    if (stored !== undefined) return based(stored);
    // A start offset that was mirrored can be above the one that the source reports now.
    if (this.#isShare) return based(runsHere && this.#needsRecord(each) ? NO_BASE : undefined);
    if (runsAtSource) return based(NO_BASE);
    // The gate has admitted these members without an answer from the source.
    if (runsHere && each.isPromoted) return based(each.committed);
    return based(copied ?? (this.#needsRecord(each) ? NO_BASE : each.committed));
  }

  #differenceOf(each: WrittenOffset, unmatched: CommittedOffset | undefined): string | undefined {
    const { topic, partition, own, committed } = each;
    if (each.isAhead) return `it would skip offsets ${committed} to ${own - 1} of ${topic}-${partition}`;
    // A lower offset skips records too, once retention has passed it and auto.offset.reset applies.
    if (each.isKept && !this.#isShare)
      return `it would go back from offset ${committed} to ${own} of ${topic}-${partition}`;
    // A return has advanced the source here, and may have yet to reach the unmatched offset.
    if (each.isPromoted && own >= 0) return undefined;
    return (
      unmatched &&
      `it could skip the offsets before ${unmatched.committed} of ${unmatched.topic}-${unmatched.partition}`
    );
  }

  /**
   * Whether an offset counts as diverged unless a move is recorded. Links of release 0.3.0 recorded none, and after a
   * promotion groups also move while the source is unreachable.
   */
  #needsRecord({ isAhead, isPromoted }: WrittenOffset): boolean {
    return isAhead && !isPromoted && this.#sides.link.hasDepartures === true;
  }

  #baseOf({ topic, topicId, partition }: WrittenOffset): number | undefined {
    const left = this.#topics.get(topic);
    return left?.topicId === topicId ? left.bases[partition] : undefined;
  }

  /**
   * Whether the source's offset is still at `base`. A share group's may be lower: the start offset that Kafka reports
   * can go back when the topic gets new records.
   */
  #restsAt(base: number | undefined, { committed }: WrittenOffset): boolean {
    return base !== undefined && (this.#isShare ? committed <= base : committed === base);
  }

  /** Whether the group has offsets of its own that do not continue the source's. */
  isDiverged(offset: BasedOffset): boolean {
    return offset.difference !== undefined && offset.base !== undefined && !this.#restsAt(offset.base, offset);
  }

  /** Whether the group has taken over this mirror topic, and was not seen at the source since. */
  hasMoved({ name, image }: PresentTopic): boolean {
    const left = this.#topics.get(name);
    return left?.topicId === image.id && !left.isDiverged;
  }

  hasDiverged({ name, image }: PresentTopic): boolean {
    const left = this.#topics.get(name);
    return left?.topicId === image.id && left.isDiverged;
  }

  /** Whether the group had moved to an earlier mirror of the topic, and lost its offsets when that was deleted. */
  isCopiedAgain({ topic, topicId }: { readonly topic: string; readonly topicId: string }): boolean {
    return (this.#topics.get(topic)?.topicId ?? topicId) !== topicId;
  }

  /**
   * Stores the bases. `taken`: topics that the group takes over, even without a source offset. Resolves with false
   * after a concurrent change, since these offsets may then be outdated.
   */
  async store(offsets: readonly BasedOffset[], taken: readonly PresentTopic[] = []): Promise<boolean> {
    const topics = new Map(this.#topics);
    for (const each of taken)
      if (!this.hasMoved(each)) topics.set(each.name, { topicId: each.image.id, bases: {}, isDiverged: false });
    for (const [topic, same] of Map.groupBy(offsets, (each) => each.topic)) {
      const { topicId } = same[0]!;
      const isSameCopy = topics.get(topic)?.topicId === topicId;
      const bases = isSameCopy ? { ...topics.get(topic)!.bases } : {};
      for (const { partition, base } of same) {
        if (base === undefined) delete bases[partition];
        else bases[partition] = base;
      }
      const isDiverged = same.some((each) => this.isDiverged(each));
      if (Object.keys(bases).length > 0) topics.set(topic, { topicId, bases, isDiverged });
      else if (isSameCopy) topics.delete(topic);
    }
    const { store, link } = this.#sides;
    const text = topics.size === 0 ? undefined : JSON.stringify([...topics]);
    if (text === this.#text) return store.value(link.name, this.#key) === text;
    return store.setValue(link.name, this.#key, text ?? null, this.#text ?? null);
  }
}

export function divergedText({ difference }: BasedOffset): string {
  return `${difference}: its offset here does not continue that of the source, as after a trial under its name. Delete the group here to get the offsets of the source, or at the source to keep those here`;
}
