import type { WebServices } from '../../api/index.ts';
import type { QueryHint } from '../advice/hints.ts';
import { ambiguousTerms, longKeysHint, termHint, timeHint } from '../advice/value-hints.ts';
import type { Document } from '../document/document.ts';
import { type Field, findField, OWN_EVENT_TIME } from '../document/field.ts';
import { type FieldTypes, typeOf } from '../document/field-types.ts';
import { RequestFields } from '../document/request-fields.ts';
import { isObject } from '../request/json-object.ts';
import type { SearchRequest } from '../request/search-request.ts';
import type { Searcher } from './mapping.ts';

/** The newest records of a topic that are looked at, and how long their hints are kept. */
const [RECORDS, KEPT_MS] = [20, 10_000];
/** Each topic costs a search, so those after this many are not looked at. */
const TOPICS_MAX = 5;
/** A value that `term` matches by mistake can be rare, so it needs more records. Each field costs a search. */
const [TERM_RECORDS, TERM_FIELDS_MAX] = [500, 4];
const LETTER = /\p{L}/u;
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

/** The search that is advised. */
interface Advised {
  readonly request: SearchRequest;
  /** By topic. */
  readonly types: ReadonlyMap<string, FieldTypes | undefined>;
}

/** Returns what `derive` makes of the newest records of a topic, which have only these fields. */
type Sample = <Result>(
  size: number,
  names: readonly string[],
  derive: (records: readonly Document[]) => Result,
) => Promise<Result>;

/** Warns if the newest records of a topic show that a request probably means something else. */
export class SampledHints {
  readonly #engine: Searcher;
  readonly #kept = new Map<string, { readonly result: unknown; readonly untilMs: number }>();

  constructor(engine: Searcher) {
    this.#engine = engine;
  }

  async hints(
    services: WebServices,
    topics: readonly { readonly name: string | null; readonly topicId: string }[],
    { request, types }: Advised,
    signal: AbortSignal,
  ): Promise<QueryHint[]> {
    const asking = topics.slice(0, TOPICS_MAX).flatMap(({ name, topicId }) => {
      const own = types.get(name!);
      const sampleFor =
        (purpose: unknown): Sample =>
        (size, names, derive) =>
          this.#sample(JSON.stringify([topicId, purpose, names]), size, derive, () => {
            const body = { size, track_total_hits: false, _source: names, timeout: '5s' };
            return this.#engine.answer(services, name!, body, signal);
          });
      return own === undefined ? [] : [assumptionHints(request, own, sampleFor), termHints(request, own, sampleFor)];
    });
    // Advice must not fail a search that has its result.
    return (await Promise.all(asking.map((hints) => hints.catch(() => [])))).flat();
  }

  async #sample<Result>(
    id: string,
    size: number,
    derive: (records: readonly Document[]) => Result,
    search: () => Promise<string>,
  ): Promise<Result> {
    const known = this.#kept.get(id);
    if (known !== undefined && known.untilMs > performance.now()) return known.result as Result;
    const { hits } = JSON.parse(await search()) as { hits: { hits: readonly { _source?: object }[] } };
    const result = derive(hits.hits.map(({ _source = {} }) => _source as Document));
    if (this.#kept.size >= KEPT_MAX) this.#kept.clear();
    // A topic with fewer records is quickly read again, and may just be getting its first ones.
    if (hits.hits.length === size) this.#kept.set(id, { result, untilMs: performance.now() + KEPT_MS });
    return result;
  }
}

async function assumptionHints(
  { asked, compared: { asTimes, hasKeyRange } }: SearchRequest,
  types: FieldTypes,
  sampleFor: (purpose: unknown) => Sample,
): Promise<readonly QueryHint[]> {
  const names = NAMES.filter((name) => asked.has(name));
  const fields = new RequestFields(undefined, types);
  const times = [...asTimes]
    .map((name) => (name === '@timestamp' ? OWN_EVENT_TIME : findField(name)))
    .filter((field) => isNamedContent(field) && fields.find(field.asked).converts === undefined);
  const source = [
    ...names.map((name) => `value.${name}`),
    ...times.map(({ name }) => name),
    ...(hasKeyRange ? ['key'] : []),
  ];
  if (source.length === 0) return [];
  const sample = sampleFor([names, times.map((field) => field.asked), hasKeyRange]);
  return sample(RECORDS, source, (records) => hintsFor({ names, times, hasKeyRange }, records));
}

/** Elasticsearch's `term` means a word or a whole value, as the mapping says. Without one, both match here. */
async function termHints(
  { compared: { terms } }: SearchRequest,
  types: FieldTypes,
  sampleFor: (purpose: unknown) => Sample,
): Promise<readonly QueryHint[]> {
  const isUndeclared = ({ name }: Field): boolean =>
    name.startsWith('value.') && typeOf(types, name.slice('value.'.length)) === undefined;
  const fields = [...terms]
    .flatMap(([asked, own]) => (own.values().some((term) => LETTER.test(term)) ? findField(asked) : []))
    .filter((field) => isNamedContent(field) && !field.isKeyword && isUndeclared(field))
    .slice(0, TERM_FIELDS_MAX);
  const hints = fields.map(async (field) => {
    const ambiguous = await sampleFor('terms')(TERM_RECORDS, [field.name], (records) =>
      ambiguousTerms(records.flatMap((record) => field.leaves(record))),
    );
    return termHint(field.asked, terms.get(field.asked)!, ambiguous) ?? [];
  });
  return (await Promise.all(hints)).flat();
}

function isNamedContent({ isContent, name }: Field): boolean {
  return isContent && !name.includes('*');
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
