import { memoryPlan } from '../../../config/index.ts';
import { toJson } from '../../../decoding/index.ts';
import type { WebServices } from '../../api/index.ts';
import { scanHints } from '../../scan/index.ts';
import { warningsOf } from '../advice/query-warnings.ts';
import { SearchError } from '../request/search-error.ts';
import { compileRequest } from '../request/search-request.ts';
import { answerOf } from './answer.ts';
import { fruitlessHint, visibleHints } from './query-advice.ts';
import { RunningSearch } from './running-search.ts';
import type { SearchIndex } from './search-index.ts';
import { chosenTopics, type TopicChoice, withRecords } from './topics.ts';

/** Maximum number of concurrent searches; more are refused, as in Elasticsearch. */
const SEARCHES_MAX = 32;

export interface Search {
  readonly running: RunningSearch;
  readonly startMs: number;
  /** Completes the advice of a search that has run. */
  readonly advise?: (signal: AbortSignal) => Promise<void>;
}

/** Runs the searches of all users. */
export class SearchEngine {
  readonly index: SearchIndex | undefined;
  startedCount = 0;
  #count = 0;

  constructor(index: SearchIndex | undefined) {
    this.index = index;
  }

  get runningCount(): number {
    return this.#count;
  }

  /** Checks a request and finds its topics. Throws SearchError, KafkaError. */
  async prepare(services: WebServices, expression: string, body: unknown, choice?: TopicChoice): Promise<Search> {
    const startMs = performance.now();
    const nowMs = Date.now();
    const { aggregationBytesMax } = memoryPlan(services.config);
    const request = compileRequest(body, nowMs, { aggregationBytesMax });
    const chosen = await chosenTopics(services.kafka, expression, { ...choice, needsRead: true });
    const topics = await withRecords(services.kafka, chosen);
    const running = new RunningSearch({
      services,
      index: this.index,
      topics: new Map(topics.map(({ name, topicId }) => [name!, topicId])),
      partitionCounts: new Map(chosen.map(({ name, partitions }) => [name!, partitions.length])),
      request,
      task: { body: toJson(body ?? {}), nowMs, aggregationBytesMax },
    });
    running.advice = warningsOf(visibleHints(request.typed));
    const advise = async (signal: AbortSignal): Promise<void> => {
      const hints = await scanHints(services, running.scanned(), performance.now() - startMs);
      const text = request.typed.find(({ syntax }) => syntax === 'chronik')?.text;
      const isFruitless = text !== undefined && running.isComplete && !request.after && running.findings().total === 0;
      const names = topics.map(({ name }) => name!);
      const found = isFruitless ? warningsOf([await fruitlessHint(this, services, names, text, signal)]) : undefined;
      running.advice = { ...(found?.warnings.length ? found : running.advice), hints };
    };
    return { running, startMs, advise };
  }

  async run({ running, advise }: Search, signal: AbortSignal): Promise<void> {
    if (this.#count >= SEARCHES_MAX)
      throw new SearchError(
        `${SEARCHES_MAX} searches are running: try again in a moment`,
        'es_rejected_execution_exception',
        429,
      );
    this.#count++;
    this.startedCount++;
    try {
      await running.run(signal);
    } finally {
      this.#count--;
    }
    if (!signal.aborted) await advise?.(signal);
  }

  /** Returns the response as JSON. */
  async answer(
    services: WebServices,
    expression: string,
    body: unknown,
    signal: AbortSignal,
    choice?: TopicChoice,
  ): Promise<string> {
    const search = await this.prepare(services, expression, body, choice);
    await this.run(search, signal);
    const { failures, isTimedOut } = search.running;
    if (choice?.needsAll === true && (isTimedOut || failures.length > 0)) {
      const reason = failures[0]?.error.message ?? 'the time is up';
      throw new SearchError(`the answer would be incomplete: ${reason}`, 'search_phase_execution_exception', 503);
    }
    return answerOf(search.running, performance.now() - search.startMs);
  }
}
