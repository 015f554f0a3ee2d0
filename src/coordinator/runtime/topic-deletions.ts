import { type Clock, runInSteps } from '../../base/index.ts';
import type { DeletedTopic } from './types.ts';

/** Limit for the deleted topics that are remembered for partitions that load later. */
const REMEMBERED_MAX = 1_000;

/**
 * Lets coordinators delete what refers to deleted topics. Only one pass over all partitions runs at a time, for all
 * topics deleted before it started, so that the deletion of thousands of topics takes only a few passes.
 */
export class TopicDeletions {
  readonly #clock: Clock;
  readonly #pass: (topics: readonly DeletedTopic[]) => Iterable<void>;
  readonly #remembered: DeletedTopic[] = [];
  readonly #waiting = new Set<DeletedTopic>();
  #isRunning = false;

  /** `pass` runs over the state of all partitions and yields between its pieces of work. */
  constructor(clock: Clock, pass: (topics: readonly DeletedTopic[]) => Iterable<void>) {
    this.#clock = clock;
    this.#pass = pass;
  }

  /** Starts a pass for the topic immediately unless one is running. */
  add(topic: DeletedTopic): void {
    if (this.#remembered.push({ ...topic, isRepeated: true }) > REMEMBERED_MAX) this.#remembered.shift();
    this.#enqueue([topic]);
  }

  /** Repeats the deletions, because a previous coordinator may not have finished them. */
  repeat(): void {
    this.#enqueue(this.#remembered);
  }

  #enqueue(topics: readonly DeletedTopic[]): void {
    for (const topic of topics) this.#waiting.add(topic);
    if (!this.#isRunning) void this.#run();
  }

  async #run(): Promise<void> {
    this.#isRunning = true;
    while (this.#waiting.size > 0) {
      const topics = [...this.#waiting];
      this.#waiting.clear();
      await runInSteps(this.#clock, this.#pass(topics));
    }
    this.#isRunning = false;
  }
}
