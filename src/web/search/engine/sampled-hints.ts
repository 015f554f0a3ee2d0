import type { WebServices } from '../../api/index.ts';
import type { QueryHint } from '../advice/hints.ts';
import { longKeysHint, timeHint } from '../advice/value-hints.ts';
import type { Document } from '../document/document.ts';
import { type Field, findField, OWN_EVENT_TIME } from '../document/field.ts';
import { NO_TYPES } from '../document/field-types.ts';
import { RequestFields } from '../document/request-fields.ts';
import { isObject } from '../request/json-object.ts';
import type { SearchRequest } from '../request/search-request.ts';
import type { Searcher } from './mapping.ts';
import { topicTypes } from './topic-types.ts';

/** The newest records of a topic that are looked at, and how long their hints are kept. */
const [RECORDS, KEPT_MS] = [20, 10_000];
/** Each topic costs a search, so those after this many are not looked at. */
const TOPICS_MAX = 5;
const KEPT_MAX = 1_000;
const NAMES = ['topic', 'partition', 'offset', 'timestamp', 'key', 'headers'];
const KEY = findField('key');

/** What a request takes for granted. */
interface Assumptions {
  /** Its names that stand for parts of the record. */
  readonly names: readonly string[];
  readonly times: readonly Field[];
  readonly hasKeyRange: boolean;
}

/** Warns if the newest records of a topic show that a request probably means something else. */
export class SampledHints {
  readonly #engine: Searcher;
  readonly #kept = new Map<string, { readonly hints: readonly QueryHint[]; readonly untilMs: number }>();

  constructor(engine: Searcher) {
    this.#engine = engine;
  }

  async hints(
    services: WebServices,
    topics: readonly { readonly name: string | null; readonly topicId: string }[],
    { asked, compared }: SearchRequest,
    signal: AbortSignal,
  ): Promise<QueryHint[]> {
    const names = NAMES.filter((name) => asked.has(name));
    const times = [...compared.asTimes]
      .map((name) => (name === '@timestamp' ? OWN_EVENT_TIME : findField(name)))
      .filter((field) => field.isContent && !field.name.includes('*'));
    const { hasKeyRange } = compared;
    if (names.length + times.length === 0 && !hasKeyRange) return [];
    const asking = topics
      .slice(0, TOPICS_MAX)
      .map(({ name, topicId }) => this.#hintsIn(services, name!, topicId, { names, times, hasKeyRange }, signal));
    // Advice must not fail a search that has its result.
    return (await Promise.all(asking).catch(() => [])).flat();
  }

  async #hintsIn(
    services: WebServices,
    topic: string,
    topicId: string,
    assumptions: Assumptions,
    signal: AbortSignal,
  ): Promise<readonly QueryHint[]> {
    const { names, hasKeyRange } = assumptions;
    const types = assumptions.times.length === 0 ? NO_TYPES : await topicTypes(services.host, topic, 'standard');
    const fields = new RequestFields(undefined, types);
    const times = assumptions.times.filter(({ asked }) => fields.find(asked).converts === undefined);
    const id = JSON.stringify([topicId, names, times.map(({ asked }) => asked), hasKeyRange]);
    const known = this.#kept.get(id);
    if (known !== undefined && known.untilMs > performance.now()) return known.hints;
    const body = {
      size: RECORDS,
      track_total_hits: false,
      _source: [
        ...names.map((name) => `value.${name}`),
        ...times.map(({ name }) => name),
        ...(hasKeyRange ? ['key'] : []),
      ],
      timeout: '5s',
    };
    const { hits } = JSON.parse(await this.#engine.answer(services, topic, body, signal)) as {
      hits: { hits: readonly { _source?: object }[] };
    };
    const hints = hintsFor(
      { names, times, hasKeyRange },
      hits.hits.map(({ _source = {} }) => _source as Document),
    );
    if (this.#kept.size >= KEPT_MAX) this.#kept.clear();
    // A topic with fewer records is quickly read again, and may just be getting its first ones.
    if (hits.hits.length === RECORDS) this.#kept.set(id, { hints, untilMs: performance.now() + KEPT_MS });
    return hints;
  }
}

function hintsFor({ names, times, hasKeyRange }: Assumptions, records: readonly Document[]): QueryHint[] {
  const leavesOf = (field: Field) => records.flatMap((record) => field.leaves(record));
  const shadowed = names.filter((name) => records.some(({ value }) => isObject(value) && Object.hasOwn(value, name)));
  return [
    ...shadowed.map((name) => ({
      text: `${name} belongs to the record. The value has a field of the same name: write value.${name} for that, or _${name} for the record's.`,
    })),
    ...times.map((field) => timeHint(field, leavesOf(field))),
    hasKeyRange ? longKeysHint(leavesOf(KEY)) : undefined,
  ].filter((hint) => hint !== undefined);
}
