import { setImmediate } from 'node:timers/promises';
import { memoryPlan } from '../../../config/index.ts';
import { toJson } from '../../../decoding/index.ts';
import { FairLimiter, type WebServices } from '../../api/index.ts';
import { sharedSetups } from '../../ingest/index.ts';
import type { ReadPool } from '../../read/index.ts';
import { scanHints } from '../../scan/index.ts';
import { warningsOf } from '../advice/query-warnings.ts';
import { assertReadable } from '../query/compile.ts';
import { SearchError } from '../request/search-error.ts';
import { compileRequest } from '../request/search-request.ts';
import { addAllValues } from './all-values.ts';
import { answerOf } from './answer.ts';
import { splitPointInTime } from './point-in-time.ts';
import { fruitlessHint, visibleHints } from './query-advice.ts';
import { RunningSearch } from './running-search.ts';
import { SampledHints } from './sampled-hints.ts';
import { chosenTopics, sameTopics, type TopicChoice, withRecords } from './topics.ts';

/** Maximum number of searches that run, and that wait for their turn. More are refused, as in Elasticsearch. */
const [RUNNING_MAX, WAITING_MAX] = [32, 1_000];
/** Fewer searches for more than this many hits run at once, since they keep them in heaps that all searches share. */
const [MANY_HITS, LARGE_RUNNING_MAX] = [500, 4];

export interface Search {
  readonly running: RunningSearch;
  readonly startMs: number;
  /** Completes the advice and the aggregations of a search that has run. Throws SearchError. */
  readonly advise?: (signal: AbortSignal) => Promise<void>;
}

/** Runs the searches of all users. */
export class SearchEngine {
  readonly pool: ReadPool | undefined;
  startedCount = 0;
  readonly #sampled = new SampledHints(this);
  readonly #turns = new FairLimiter(RUNNING_MAX);
  readonly #largeTurns: FairLimiter;
  #count = 0;

  /** Without a pool, everything is scanned. `scale`: that of the memory plan. */
  constructor(pool: ReadPool | undefined, scale = 1) {
    this.pool = pool;
    this.#largeTurns = new FairLimiter(Math.max(1, Math.floor(LARGE_RUNNING_MAX * scale)));
  }

  get runningCount(): number {
    return this.#count;
  }

  /** Checks a request and finds its topics. Throws SearchError, KafkaError. */
  async prepare(
    services: WebServices,
    expression: string,
    given: unknown,
    choice?: TopicChoice,
    collectsPlaces = false,
  ): Promise<Search> {
    const startMs = performance.now();
    const nowMs = Date.now();
    const { aggregationBytesMax } = memoryPlan(services.config);
    const { body, pit } = splitPointInTime(given, expression);
    // Most searches name one topic. Asking for its store beside its metadata saves a round trip.
    const stored = this.pool?.partitionsOf(expression);
    const asking = Promise.all([
      pit === undefined
        ? chosenTopics(services.kafka, expression, { ...choice, needsRead: true })
        : sameTopics(services.kafka, pit.topics),
      services.host.shared.get(sharedSetups).current(),
    ]);
    // The request is compiled while the server answers. Its own mistakes are reported first.
    asking.catch(() => {});
    await setImmediate();
    const request = compileRequest(body, nowMs, { aggregationBytesMax });
    const [chosen, setups] = await asking;
    const topics = await withRecords(services.kafka, chosen);
    const running = new RunningSearch({
      services,
      pool: this.pool,
      topics: new Map(topics.map(({ name, topicId }) => [name!, topicId])),
      partitionCounts: new Map(chosen.map(({ name, partitions }) => [name!, partitions.length])),
      described: topics,
      stored,
      setups,
      request,
      pit,
      task: { body: toJson(body ?? {}), nowMs, aggregationBytesMax, collectsPlaces },
    });
    running.advice = warningsOf(visibleHints(request.typed));
    const advise = async (signal: AbortSignal): Promise<void> => {
      if (request.typed.some(({ problem }) => problem) && !request.after && running.findings().total === 0)
        assertReadable(request.typed);
      await addAllValues(running, async (own) => {
        const search = await this.prepare(services, expression, own, choice);
        await this.run(search, signal);
        return search.running;
      });
      const hints = await scanHints(services, running.scanned(), performance.now() - startMs);
      const text = request.typed.find(({ syntax }) => syntax === 'chronik')?.text;
      const isFruitless = text !== undefined && running.isComplete && !request.after && running.findings().total === 0;
      const names = topics.map(({ name }) => name!);
      const found = isFruitless ? await fruitlessHint(this, services, names, text, signal) : undefined;
      const advice = [
        ...(found === undefined ? visibleHints(request.typed) : [found]),
        ...[...request.compared.doubts].map((text) => ({ text })),
        ...(await this.#sampled.hints(services, topics, running, signal)),
      ];
      running.advice = { ...warningsOf(advice), hints };
    };
    return { running, startMs, advise };
  }

  /** As `prepare`. A subclass runs the searches for vectors that the request contains. */
  prepareRanked(
    services: WebServices,
    expression: string,
    body: unknown,
    _signal: AbortSignal,
    choice?: TopicChoice,
  ): Promise<Search> {
    return this.prepare(services, expression, body, choice);
  }

  async run({ running, advise }: Search, signal: AbortSignal): Promise<void> {
    const { user } = running;
    const large = running.request.from + running.request.size > MANY_HITS ? this.#largeTurns : undefined;
    if (this.#count >= RUNNING_MAX + WAITING_MAX && (large ?? this.#turns).isFull(user, 0))
      throw new SearchError(
        `${WAITING_MAX} searches are waiting: try again in a moment`,
        'es_rejected_execution_exception',
        429,
      );
    this.#count++;
    this.startedCount++;
    const turn = large?.enter(user)?.then(() => this.#turns.enter(user)) ?? this.#turns.enter(user);
    try {
      await running.run(signal, turn);
    } finally {
      this.#count--;
      void Promise.resolve(turn).then(() => {
        this.#turns.leave(user);
        large?.leave(user);
      });
    }
    if (!signal.aborted) await advise?.(signal);
  }

  /** Runs a search without its advice. */
  async hasHit(services: WebServices, expression: string, body: object, signal: AbortSignal): Promise<boolean> {
    const { running, startMs } = await this.prepare(services, expression, body);
    await this.run({ running, startMs }, signal);
    return running.findings().total > 0;
  }

  /** Returns the response as JSON. */
  async answer(
    services: WebServices,
    expression: string,
    body: unknown,
    signal: AbortSignal,
    choice?: TopicChoice,
  ): Promise<string> {
    const search = await this.prepareRanked(services, expression, body, signal, choice);
    await this.run(search, signal);
    const { failures, isTimedOut } = search.running;
    if (choice?.needsAll === true && (isTimedOut || failures.length > 0))
      throw incomplete(failures[0]?.error.message ?? 'the time is up');
    return answerOf(search.running, performance.now() - search.startMs);
  }
}

export function incomplete(reason: string): SearchError {
  return new SearchError(`the answer would be incomplete: ${reason}`, 'search_phase_execution_exception', 503);
}
