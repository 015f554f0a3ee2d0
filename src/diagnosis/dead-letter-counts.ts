import {
  committedOffsets,
  deadLetterOf,
  EARLIEST,
  eachRecord,
  existingTopics,
  Fetcher,
  type KafkaClient,
  KafkaError,
  mayRead,
  offsetsAt,
  partitionKey,
  type ReadPosition,
  resumeOffset,
  visibleRecords,
} from '../client/index.ts';
import { ErrorCode } from '../protocol/index.ts';

const FETCH_BYTES = 1024 * 1024;
/** Maximum bytes read per count; the next count continues from there. */
const LOOK_BYTES_MAX = 8 * FETCH_BYTES;
const RETRY_MS = 2_000;
/** Maximum number of partitions with cached counts. */
const KEPT_MAX = 10_000;

/** The dead letters of a share group that have not been redriven. */
export interface WaitingLetters {
  readonly count: number;
  /** False if the count is a lower bound. */
  readonly isComplete: boolean;
}

/** The group's dead letters in the offset range [from, next). */
interface Counted {
  readonly from: number;
  readonly next: number;
  readonly count: number;
}

/** Counts dead letters by reading them, because groups can share a topic. Later counts read only new records. */
export class DeadLetterCounts {
  readonly #client: KafkaClient;
  readonly #bytesMax: number;
  readonly #known = new Map<string, Counted>();

  constructor(client: KafkaClient, bytesMax = LOOK_BYTES_MAX) {
    this.#client = client;
    this.#bytesMax = bytesMax;
  }

  /** Resolves with an explanation instead if the dead letters cannot be counted. */
  async of(group: string, topic: string): Promise<WaitingLetters | string> {
    try {
      return await this.#count(group, topic);
    } catch (error) {
      if (!(error instanceof KafkaError)) return `${(error as Error).message}.`;
      if (error.is(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)) return `The topic ${topic} does not exist.`;
      if (error.is(ErrorCode.TOPIC_AUTHORIZATION_FAILED)) return `Counting needs Read on the topic ${topic}.`;
      if (error.is(ErrorCode.GROUP_AUTHORIZATION_FAILED))
        return `Counting needs Describe on the group ${group}.redrive.`;
      return `${error.message}.`;
    }
  }

  async #count(group: string, topic: string): Promise<WaitingLetters> {
    const client = this.#client;
    const described = (await existingTopics(client, [topic], true))[0]!;
    if (!mayRead(described)) throw new KafkaError(ErrorCode.TOPIC_AUTHORIZATION_FAILED);
    const { topicId } = described;
    const places = described.partitions.map(({ partitionIndex: partition }) => ({ topic, topicId, partition }));
    const [starts, committed] = await Promise.all([
      offsetsAt(client, places, EARLIEST),
      committedOffsets(client, `${group}.redrive`),
    ]);
    const progress = new Map(committed.map((each) => [partitionKey(each), each]));
    const fetcher = new Fetcher(client, { retryTimeoutMs: RETRY_MS });
    const budget = { bytes: this.#bytesMax };
    const total = { count: 0, isComplete: true };
    if (this.#known.size > KEPT_MAX) this.#known.clear();
    for (const place of places) {
      const start = starts.get(partitionKey(place))!;
      if (start instanceof KafkaError) throw start;
      const from = Math.max(start, await resumeOffset(client, fetcher, place, progress.get(partitionKey(place))));
      const { count, isComplete } = await this.#countFrom(fetcher, group, { ...place, offset: from }, budget);
      total.count += count;
      total.isComplete &&= isComplete;
    }
    return total;
  }

  async #countFrom(
    fetcher: Fetcher,
    group: string,
    position: ReadPosition,
    budget: { bytes: number },
  ): Promise<WaitingLetters> {
    const from = position.offset;
    const key = `${position.topicId} ${position.partition} ${group}`;
    const known = this.#known.get(key);
    let { next, count } = known?.from === from ? known : { next: from, count: 0 };
    let isComplete = false;
    while (!isComplete && budget.bytes > 0) {
      const fetched = await fetcher.read({ ...position, offset: next }, { maxBytes: FETCH_BYTES, maxWaitMs: 0 });
      for (const record of eachRecord(visibleRecords(fetched))) {
        const letter = deadLetterOf(record);
        if (letter?.source === 'share-group' && letter.name === group) count++;
      }
      budget.bytes -= fetched.bytes.length;
      isComplete = fetched.nextOffset >= fetched.lastStableOffset;
      // The object store has not delivered the records yet.
      if (fetched.nextOffset === next) break;
      next = fetched.nextOffset;
      this.#known.set(key, { from, next, count });
    }
    return { count, isComplete };
  }
}
