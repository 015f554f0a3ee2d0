import type { WebServices } from '../../api/index.ts';
import type { QueryHint } from '../advice/hints.ts';
import { isObject } from '../request/json-object.ts';
import type { Searcher } from '../routes/mapping.ts';

/** The newest records of a topic that are looked at, and how long their names are kept. */
const [RECORDS, KEPT_MS] = [20, 10_000];
/** Each topic costs a search, so those after this many are not looked at. */
const TOPICS_MAX = 5;
const KEPT_MAX = 1_000;
const NAMES = ['topic', 'partition', 'offset', 'timestamp', 'key', 'headers'];

/** Knows the topics whose values have a field with the name of one of the record's, such as `timestamp`. */
export class OwnNames {
  readonly #engine: Searcher;
  readonly #byTopicId = new Map<string, { readonly names: readonly string[]; readonly untilMs: number }>();

  constructor(engine: Searcher) {
    this.#engine = engine;
  }

  /** Says which of the two a request has used. `asked`: its names that stand for parts of the record. */
  async hints(
    services: WebServices,
    topics: readonly { readonly name: string | null; readonly topicId: string }[],
    asked: ReadonlySet<string>,
    signal: AbortSignal,
  ): Promise<QueryHint[]> {
    if (!NAMES.some((name) => asked.has(name))) return [];
    const asking = topics
      .slice(0, TOPICS_MAX)
      .map(({ name, topicId }) => this.#namesIn(services, name!, topicId, signal));
    // Advice must not fail a search that has its result.
    const own = (await Promise.all(asking).catch(() => [])).flat();
    return NAMES.filter((name) => asked.has(name) && own.includes(name)).map((name) => ({
      text: `${name} belongs to the record. The value has a field of the same name: write value.${name} for that, or _${name} for the record's.`,
    }));
  }

  async #namesIn(
    services: WebServices,
    topic: string,
    topicId: string,
    signal: AbortSignal,
  ): Promise<readonly string[]> {
    const known = this.#byTopicId.get(topicId);
    if (known !== undefined && known.untilMs > performance.now()) return known.names;
    const body = {
      size: RECORDS,
      track_total_hits: false,
      _source: NAMES.map((name) => `value.${name}`),
      timeout: '5s',
    };
    const { hits } = JSON.parse(await this.#engine.answer(services, topic, body, signal)) as {
      hits: { hits: readonly { _source?: { value?: unknown } }[] };
    };
    const names = hits.hits.flatMap(({ _source }) => (isObject(_source?.value) ? Object.keys(_source.value) : []));
    if (this.#byTopicId.size >= KEPT_MAX) this.#byTopicId.clear();
    // A topic with fewer records is quickly read again, and may just be getting its first ones.
    if (hits.hits.length === RECORDS) this.#byTopicId.set(topicId, { names, untilMs: performance.now() + KEPT_MS });
    return names;
  }
}
