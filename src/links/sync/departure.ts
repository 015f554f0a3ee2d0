// A group never skips a record if it continues here from the last offset that it has at the source. So the link stores
// the offset at which a group has left the source, and compares that with the present one.
import type { GroupName } from '../source/source-group.ts';
import type { WrittenOffset } from './offset-copy.ts';
import type { PresentTopic, Sides } from './sides.ts';

const KEY_PREFIX = 'group:';

/** The base of an offset that is not known to continue any of the source. */
export const NO_BASE = -1;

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
}

/** Whether a key among a link's stored values holds a group's departure. */
export function isDepartureKey(key: string): boolean {
  return key.startsWith(KEY_PREFIX);
}

/** The offsets at which a group left the source, as stored in the metadata when this object was created. */
export class Departure {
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
    this.#topics = new Map(JSON.parse(this.#text ?? '[]') as [string, LeftTopic][]);
  }

  baseOf({ topic, topicId, partition }: WrittenOffset): number | undefined {
    const left = this.#topics.get(topic);
    return left?.topicId === topicId ? left.bases[partition] : undefined;
  }

  /**
   * Whether the source's offset is still at `base`. A share group's may be lower: the start offset that Kafka reports
   * can go back when the topic gets new records.
   */
  restsAt(base: number | undefined, { committed }: WrittenOffset): boolean {
    return base !== undefined && (this.#isShare ? committed <= base : committed === base);
  }

  /**
   * Whether the group's offset here is ahead without continuing the source's. The records in between were read here,
   * but perhaps not by the application at the source.
   */
  isDiverged(offset: BasedOffset): boolean {
    return offset.isAhead && offset.base !== undefined && !this.restsAt(offset.base, offset);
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
    for (const { name, image } of taken)
      if (topics.get(name)?.topicId !== image.id) topics.set(name, { topicId: image.id, bases: {}, isDiverged: false });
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

/**
 * Whether a local offset without a stored base counts as diverged. Groups of an older link moved without storing one,
 * and after a promotion groups also move while the source is unreachable.
 */
export function needsDeparture({ link }: Sides, { isPromoted }: WrittenOffset): boolean {
  return link.hasDepartures === true && !isPromoted;
}

export function divergedText({ topic, partition, own, committed }: WrittenOffset): string {
  return `it would skip offsets ${committed} to ${own - 1} of ${topic}-${partition}: its offset here does not continue that of the source, as after a trial under its name. Delete the group here to get the offsets of the source, or at the source to keep those here`;
}
