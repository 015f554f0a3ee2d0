import type { Clock, Uuid } from '../../base/index.ts';
import type { LeaderEpoch, Offset } from '../../log/index.ts';
import { packLines, parseLine, type SnapshotFormat, unpackLines } from './packed-lines.ts';

/**
 * Each line is one topic: `[id, [epoch, log start offset and high watermark of partition 0, the same of partition 1,
 * …]]`. Advances begin with the key of the snapshot that they continue, as a string.
 */
const FORMAT: SnapshotFormat = { name: 'chronik-watermarks', version: 1 };
const NUMBERS = 3;
const UNKNOWN: Watermark = { leaderEpoch: -1, startOffset: -1, highWatermark: -1 };

/** The readable offset range of a partition, as reported by its leader in this epoch. */
export interface Watermark {
  readonly leaderEpoch: LeaderEpoch;
  readonly startOffset: Offset;
  readonly highWatermark: Offset;
}

/** The watermarks of all partitions, as plain numbers, since there may be a hundred thousand partitions. */
export class Watermarks {
  readonly #topics = new Map<Uuid, number[]>();
  /** For advances: the key of the snapshot that they continue. */
  #base: string;

  constructor(base = '') {
    this.#base = base;
  }

  /** The number of partitions with a watermark. */
  get size(): number {
    let count = 0;
    for (const numbers of this.#topics.values())
      for (let at = NUMBERS - 1; at < numbers.length; at += NUMBERS) if (numbers[at]! >= 0) count++;
    return count;
  }

  /** Applies `advances` to this snapshot, whose key is `key`. Ignores advances that continue an earlier snapshot. */
  advance(key: string, advances: Watermarks | undefined): this {
    if (advances !== undefined && advances.#base >= key) this.update(advances);
    return this;
  }

  get(topicId: Uuid, partition: number): Watermark | undefined {
    const numbers = this.#topics.get(topicId) ?? [];
    const at = NUMBERS * partition;
    const [leaderEpoch = -1, startOffset = -1, highWatermark = -1] = numbers.slice(at, at + NUMBERS);
    return highWatermark < 0 ? undefined : { leaderEpoch, startOffset, highWatermark };
  }

  /** The number of partitions up to the last one with a watermark. */
  countOf(topicId: Uuid): number {
    return (this.#topics.get(topicId)?.length ?? 0) / NUMBERS;
  }

  /** Merges a watermark and returns whether anything advanced. None of the numbers decreases. */
  note(topicId: Uuid, partition: number, watermark: Watermark): boolean {
    const startOffset = Math.max(watermark.startOffset, this.get(topicId, partition)?.startOffset ?? -1);
    return this.#merge(topicId, partition, { ...watermark, startOffset });
  }

  /**
   * Merges the leaders' latest answers, and returns whether anything changed. Their log starts replace the known ones:
   * those may be of a history that was given up, and a restore drops the records before them. `changed` gets
   * the watermarks that have changed.
   */
  update(latest: Watermarks, changed?: Watermarks): boolean {
    let hasChanged = false;
    for (const [topicId, { length }] of latest.#topics) {
      for (let partition = 0; partition < length / NUMBERS; partition++) {
        const watermark = latest.get(topicId, partition);
        if (watermark === undefined || !this.#merge(topicId, partition, watermark)) continue;
        if (changed !== undefined) changed.#merge(topicId, partition, watermark);
        hasChanged = true;
      }
    }
    return hasChanged;
  }

  #merge(topicId: Uuid, partition: number, { leaderEpoch, startOffset, highWatermark }: Watermark): boolean {
    const known = this.get(topicId, partition) ?? UNKNOWN;
    if (leaderEpoch <= known.leaderEpoch && startOffset === known.startOffset && highWatermark <= known.highWatermark)
      return false;
    const numbers = this.#topics.getOrInsertComputed(topicId, () => []);
    while (numbers.length < NUMBERS * partition) numbers.push(-1);
    numbers[NUMBERS * partition] = Math.max(leaderEpoch, known.leaderEpoch);
    numbers[NUMBERS * partition + 1] = startOffset;
    numbers[NUMBERS * partition + 2] = Math.max(highWatermark, known.highWatermark);
    return true;
  }

  /** Forgets the topics that do not exist any more, and partitions that a recovery has given up. */
  keep(countOf: (topicId: Uuid) => number): void {
    for (const [topicId, numbers] of this.#topics) {
      numbers.splice(NUMBERS * countOf(topicId));
      if (numbers.length === 0) this.#topics.delete(topicId);
    }
  }

  encode(clock: Clock): Promise<Buffer> {
    const lines = [...this.#topics].map(([topicId, numbers]) => [topicId, numbers.slice()] as const);
    return packLines(FORMAT, linesOf(this.#base, lines), clock);
  }

  /** Throws SnapshotError. */
  static decode(body: Buffer): Watermarks {
    const watermarks = new Watermarks();
    for (const line of unpackLines(FORMAT, body)) {
      const value = parseLine<[Uuid, number[]] | string>(line);
      if (typeof value === 'string') watermarks.#base = value;
      else watermarks.#topics.set(...value);
    }
    return watermarks;
  }
}

function* linesOf(base: string, topics: Iterable<readonly [Uuid, readonly number[]]>): Iterable<string> {
  if (base !== '') yield JSON.stringify(base);
  for (const topic of topics) yield JSON.stringify(topic);
}
