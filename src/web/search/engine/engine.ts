import type { WebServices } from '../../api/index.ts';
import { toJson } from '../../decoding/index.ts';
import { Scanner } from '../../scan/index.ts';
import { SearchError } from '../request/search-error.ts';
import { compileRequest } from '../request/search-request.ts';
import { answerOf } from './answer.ts';
import { RunningSearch, type SearchIndex } from './running-search.ts';
import { chosenTopics, type TopicChoice, withRecords } from './topics.ts';

/** Searches at the same time; more are refused, as Elasticsearch does. */
const SEARCHES_MAX = 32;

export interface Search {
  readonly running: RunningSearch;
  readonly startMs: number;
}

/** Runs searches over topics. */
export class SearchEngine {
  readonly #services: WebServices;
  readonly #index: SearchIndex | undefined;
  #scanner: Scanner | undefined;
  startedCount = 0;
  #count = 0;

  constructor(services: WebServices, index: SearchIndex | undefined) {
    this.#services = services;
    this.#index = index;
  }

  get runningCount(): number {
    return this.#count;
  }

  /** Checks a request and finds its topics. Throws SearchError, KafkaError. */
  async prepare(expression: string, body: unknown, choice?: TopicChoice): Promise<Search> {
    const startMs = performance.now();
    const nowMs = Date.now();
    const request = compileRequest(body, nowMs);
    const chosen = await chosenTopics(this.#services.kafka, expression, choice);
    const topics = await withRecords(this.#services.kafka, chosen);
    this.#scanner ??= new Scanner(this.#services);
    const running = new RunningSearch({
      services: this.#services,
      scanner: this.#scanner,
      index: this.#index,
      topics: topics.map(({ name }) => name!),
      partitions: chosen.reduce((sum, { partitions }) => sum + partitions.length, 0),
      request,
      task: { body: toJson(body ?? {}), nowMs },
    });
    return { running, startMs };
  }

  async run({ running }: Search, signal: AbortSignal): Promise<void> {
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
  }

  /** The answer in JSON. */
  async answer(expression: string, body: unknown, signal: AbortSignal, choice?: TopicChoice): Promise<string> {
    const search = await this.prepare(expression, body, choice);
    await this.run(search, signal);
    return answerOf(search.running, performance.now() - search.startMs);
  }

  async close(): Promise<void> {
    await this.#scanner?.close();
  }
}
