import { Steps, sleep, withTimeout } from '../../base/index.ts';
import {
  type BrokerAddress,
  EARLIEST,
  FetchSession,
  type KafkaClient,
  type KafkaConnection,
  KafkaError,
  LATEST,
  LOAD_WAIT_MS,
  partitionKey,
} from '../../client/index.ts';
import { listOffsetsApi } from '../../protocol/generated/list-offsets.ts';
import { offsetForLeaderEpochApi } from '../../protocol/generated/offset-for-leader-epoch.ts';
import { ErrorCode } from '../../protocol/index.ts';
import { reasonOf } from '../reason.ts';
import type { LinkServices } from '../types.ts';
import type { FetchRate } from './fetch-rate.ts';
import type { PartitionMirror, Route } from './partition-mirror.ts';

const FETCH_WAIT_MS = 500;
/** Shorter fetch wait while a partition is left out, so that it is included again soon. */
const SHORT_WAIT_MS = 20;
/** A partition whose appends take longer is left out of fetches, so that it does not delay the others. */
const COMMIT_WAIT_MS = 100;
const PARTITION_BYTES_MAX = 2 * 1024 * 1024;
/** Longest sleep for the rate limit, which may change. */
const SLEEP_MS_MAX = 500;
const REFRESH_MS_MAX = 5_000;

const { NONE, OFFSET_OUT_OF_RANGE } = ErrorCode;
/** Errors of a leader change, which the next metadata request resolves. */
const MOVED: readonly number[] = [
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
  ErrorCode.FENCED_LEADER_EPOCH,
  ErrorCode.UNKNOWN_LEADER_EPOCH,
  ErrorCode.OFFSET_NOT_AVAILABLE,
];

export interface LaneContext {
  readonly services: LinkServices;
  readonly rate: FetchRate;
  /** This lane's share of the memory for responses. */
  responseBytesMax(): number;
  /** Called when a partition needs a new route. */
  onUnrouted(): void;
  /** Called when the source does not return records that it seems to have. */
  onStalled(copy: PartitionMirror, route: Route): void;
}

/** A partition with the route and position that a request is made for. */
interface Asked {
  readonly copy: PartitionMirror;
  readonly route: Route;
  readonly offset: number;
}

/** Mirrors the partitions that one source broker leads, with one connection and one fetch at a time. */
export class Lane {
  readonly #client: KafkaClient;
  readonly #address: BrokerAddress;
  readonly #context: LaneContext;
  readonly #session: FetchSession;
  readonly #routes = new Map<PartitionMirror, Route>();
  /** Appends of the second-last response. A partition has at most two uncommitted responses. */
  readonly #earlier = new Map<PartitionMirror, Promise<void>>();
  readonly #slow = new Set<PartitionMirror>();
  #refreshedMs = 0;
  #isRunning = false;
  #isClosed = false;

  /** The lane owns `client`, and closes it. */
  constructor(client: KafkaClient, address: BrokerAddress, context: LaneContext) {
    this.#client = client;
    this.#session = new FetchSession(client);
    this.#address = address;
    this.#context = context;
  }

  get isIdle(): boolean {
    return !this.#isRunning;
  }

  add(copy: PartitionMirror, route: Route): void {
    this.#routes.set(copy, route);
    if (this.#isRunning) return;
    this.#isRunning = true;
    void this.#run();
  }

  close(): void {
    this.#isClosed = true;
    this.#client.close();
  }

  async #run(): Promise<void> {
    // Yield once, so that the other partitions of the same metadata response are added first.
    await Promise.resolve();
    while (!this.#isClosed && this.#asked().length > 0) {
      try {
        await this.#round(await this.#client.broker(this.#address));
      } catch (error) {
        const message = `cannot fetch from the source: ${reasonOf(error)}`;
        for (const { copy } of this.#asked()) copy.wait(message);
        this.#context.onUnrouted();
      }
    }
    this.#isRunning = false;
  }

  /** Returns the partitions to fetch, and forgets those that have left this lane. */
  #asked(): Asked[] {
    const asked: Asked[] = [];
    for (const [copy, route] of this.#routes) {
      if (copy.route === route && copy.isActive) asked.push({ copy, route, offset: copy.position });
      else this.#routes.delete(copy);
    }
    return asked;
  }

  async #round(broker: KafkaConnection): Promise<void> {
    const { services, rate } = this.#context;
    const { clock } = services;
    await this.#checkEpochs(
      broker,
      this.#asked().filter(({ route }) => !route.isChecked),
    );
    const { delayMs } = rate;
    if (delayMs > 0) return this.#sleep(Math.min(SLEEP_MS_MAX, Math.ceil(delayMs)));
    await services.partitions.waitForRoom();
    await this.#awaitCommits();
    const all = this.#asked();
    const asked = all.filter(({ copy, route }) => route.isChecked && !this.#slow.has(copy));
    if (asked.length === 0) return this.#sleep(SHORT_WAIT_MS);
    const maxBytes = Math.min(this.#context.responseBytesMax(), rate.responseBytesMax);
    const positions = asked.map(({ copy: { topic, partition, sourceTopicId }, route, offset }) => {
      return { topic, partition, topicId: sourceTopicId, offset, leaderEpoch: route.leaderEpoch };
    });
    // A session omits end offsets that it has sent before, perhaps to the mirror of an earlier term.
    if (asked.some(({ route }) => route.isNew)) this.#session.reset();
    for (const { route } of asked) route.isNew = false;
    await this.#refreshIfDue(broker, asked);
    const isLoading = asked.some(({ route }) => route.isLoading);
    const maxWaitMs = isLoading ? LOAD_WAIT_MS : asked.length < all.length ? SHORT_WAIT_MS : FETCH_WAIT_MS;
    const askedMs = clock.wallMs();
    const { answers, failures, throttleTimeMs } = await this.#session.fetch(broker, positions, {
      maxBytes,
      partitionMaxBytes: PARTITION_BYTES_MAX,
      maxWaitMs,
    });
    const sizeBytes = [...answers.values()].reduce((sum, { records }) => sum + (records?.length ?? 0), 0);
    rate.count(sizeBytes);
    const steps = new Steps(clock);
    const outOfRange: Asked[] = [];
    for (const each of asked) {
      const { copy, route } = each;
      const answer = answers.get(partitionKey(copy));
      if (!this.#isCurrent(each) || (answer === undefined && throttleTimeMs > 0)) continue;
      const failure = failures.get(partitionKey(copy));
      if (failure !== undefined) copy.wait(`cannot fetch from the source: ${failure.message}`);
      else if (answer?.errorCode === OFFSET_OUT_OF_RANGE) outOfRange.push(each);
      else if (answer !== undefined && answer.errorCode !== NONE) this.#fail(copy, answer.errorCode);
      else {
        await copy.take(route, answer, askedMs, steps);
        if (copy.stalledSinceMs !== undefined && sizeBytes < maxBytes / 2) this.#context.onStalled(copy, route);
      }
    }
    await this.#findBounds(broker, outOfRange);
    if (throttleTimeMs > 0) await this.#sleep(throttleTimeMs);
  }

  /**
   * Periodically refreshes log start offsets. A fetch session may not report a new start for an idle partition, and a
   * promotion waits for the start even if no fetch reports it.
   */
  async #refreshIfDue(broker: KafkaConnection, asked: readonly Asked[]): Promise<void> {
    const { clock, config } = this.#context.services;
    const nowMs = clock.monotonicMs();
    if (nowMs - this.#refreshedMs < Math.min(REFRESH_MS_MAX, config.number('link.sync.interval.ms'))) return;
    this.#refreshedMs = nowMs;
    this.#session.refresh();
    const promoting = asked.filter(({ copy }) => copy.isPromoting);
    const starts = promoting.length === 0 ? undefined : await listOffsets(broker, promoting, EARLIEST);
    for (const { copy, route } of promoting) {
      const start = starts!.get(partitionKey(copy));
      if (start?.errorCode === NONE) route.startOffset = start.offset;
    }
  }

  /** Whether a response still applies. After a failed write the log ends earlier, and its epoch is checked again. */
  #isCurrent({ copy, route, offset }: Asked): boolean {
    if (this.#isClosed || copy.route !== route || !copy.isActive) return false;
    if (copy.position !== offset) copy.wait(undefined);
    return copy.route === route;
  }

  /** Waits briefly for the appends of the second-last response, and adds slower partitions to `#slow`. */
  async #awaitCommits(): Promise<void> {
    const slow = this.#slow;
    const commits = Array.from(this.#earlier, ([copy, appending]) => {
      slow.add(copy);
      return appending.then(() => slow.delete(copy));
    });
    if (commits.length > 0) await this.#sleep(COMMIT_WAIT_MS, Promise.all(commits));
    this.#earlier.clear();
    for (const copy of this.#routes.keys()) {
      const { appending } = copy.log;
      if (appending !== undefined && !slow.has(copy)) this.#earlier.set(copy, appending);
    }
  }

  async #checkEpochs(broker: KafkaConnection, asked: readonly Asked[]): Promise<void> {
    for (const { copy, route } of asked) route.isChecked = copy.lastEpoch === undefined || route.leaderEpoch < 0;
    const open = asked.filter(({ route }) => !route.isChecked);
    if (open.length === 0) return;
    const topics = byTopic(open, ({ copy, route }) => {
      return { partition: copy.partition, currentLeaderEpoch: route.leaderEpoch, leaderEpoch: copy.lastEpoch![0] };
    });
    const response = await broker.ask(offsetForLeaderEpochApi, { replicaId: -1, topics });
    const answers = new Map(
      response.topics.flatMap(({ topic, partitions }) =>
        partitions.map((each) => [partitionKey({ topic, partition: each.partition }), each] as const),
      ),
    );
    for (const each of open) {
      if (!this.#isCurrent(each)) continue;
      const answer = answers.get(partitionKey(each.copy));
      if (answer?.errorCode === NONE) each.copy.checkEpoch(each.route, answer);
      else this.#fail(each.copy, answer?.errorCode ?? ErrorCode.NOT_LEADER_OR_FOLLOWER);
    }
  }

  async #findBounds(broker: KafkaConnection, asked: readonly Asked[]): Promise<void> {
    if (asked.length === 0) return;
    const [starts, ends] = [await listOffsets(broker, asked, EARLIEST), await listOffsets(broker, asked, LATEST)];
    for (const each of asked) {
      if (!this.#isCurrent(each)) continue;
      const [start, end] = [starts.get(partitionKey(each.copy)), ends.get(partitionKey(each.copy))];
      if (start?.errorCode === NONE && end?.errorCode === NONE) each.copy.outOfRange(start.offset, end.offset);
      else this.#fail(each.copy, start?.errorCode || end?.errorCode || ErrorCode.NOT_LEADER_OR_FOLLOWER);
    }
  }

  #fail(copy: PartitionMirror, errorCode: number): void {
    copy.wait(MOVED.includes(errorCode) ? undefined : `the source answers ${new KafkaError(errorCode).message}`);
    this.#context.onUnrouted();
  }

  /** Sleeps, but ends early when `until` resolves. */
  async #sleep(delayMs: number, until?: Promise<unknown>): Promise<void> {
    const { clock } = this.#context.services;
    await (until === undefined ? sleep(clock, delayMs) : withTimeout(clock, delayMs, until, () => {}));
  }
}

/** Sends ListOffsets, and returns the results by `partitionKey`. */
async function listOffsets(broker: KafkaConnection, asked: readonly Asked[], timestamp: number) {
  const topics = byTopic(asked, ({ copy, route }) => ({
    partitionIndex: copy.partition,
    currentLeaderEpoch: route.leaderEpoch,
    timestamp,
  }));
  const response = await broker.ask(listOffsetsApi, {
    replicaId: -1,
    topics: topics.map(({ topic, partitions }) => ({ name: topic, partitions })),
  });
  return new Map(
    response.topics.flatMap(({ name, partitions }) =>
      partitions.map((each) => [partitionKey({ topic: name, partition: each.partitionIndex }), each] as const),
    ),
  );
}

function byTopic<Item>(
  asked: readonly Asked[],
  itemOf: (each: Asked) => Item,
): { topic: string; partitions: Item[] }[] {
  return Array.from(
    Map.groupBy(asked, ({ copy }) => copy.topic),
    ([topic, same]) => ({ topic, partitions: same.map(itemOf) }),
  );
}
