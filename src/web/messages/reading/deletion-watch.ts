import { HttpError } from '../../../base/index.ts';
import { EARLIEST, findOffsets, type KafkaClient } from '../../../client/index.ts';
import type { Place } from './place.ts';

/** An offset that was passed over is compared with the start of the log this soon, before retention gets there anyway. */
const CHECK_MS = 1_000;

/** Notices records that are deleted before a long read gets to them. Readers pass over those without an error. */
export class DeletionWatch {
  readonly #kafka: KafkaClient;
  readonly #topic: string;
  readonly #place: Place;
  readonly #next: Map<number, number>;
  /** In each partition, the lowest offset that was passed over since the last check. */
  readonly #passed = new Map<number, number>();
  #checkedMs = performance.now();

  constructor(kafka: KafkaClient, topic: string, place: Place) {
    this.#kafka = kafka;
    this.#topic = topic;
    this.#place = place;
    this.#next = new Map(place.ranges.map(({ partition, from }) => [partition, from]));
  }

  /** Takes each record that was read. Rejects with HttpError. */
  async note(partition: number, offset: number): Promise<void> {
    // Backwards, deleted records are only missed at the end.
    if (this.#place.order === 'newest') return;
    this.#passTo(partition, offset);
    this.#next.set(partition, offset + 1);
    if (performance.now() - this.#checkedMs > CHECK_MS) await this.#check();
  }

  /** `isAll`: the read did not end at a limit. Rejects with HttpError. */
  async end(isAll: boolean): Promise<void> {
    if (isAll) for (const { partition, to } of this.#place.ranges) this.#passTo(partition, to);
    await this.#check();
  }

  #passTo(partition: number, offset: number): void {
    const next = this.#next.get(partition)!;
    if (offset > next && !this.#passed.has(partition)) this.#passed.set(partition, next);
  }

  async #check(): Promise<void> {
    this.#checkedMs = performance.now();
    if (this.#passed.size === 0) return;
    const starts = await findOffsets(this.#kafka, this.#topic, [...this.#passed.keys()], EARLIEST, true);
    for (const [partition, offset] of this.#passed) {
      if (starts.get(partition)!.offset <= offset) continue;
      throw new HttpError(409, `records of ${this.#topic}-${partition} were deleted while they were read: try again`);
    }
    this.#passed.clear();
  }
}
