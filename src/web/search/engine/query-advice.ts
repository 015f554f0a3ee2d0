import type { WebServices } from '../../api/index.ts';
import { hintFor, type QueryHint, smallOperatorHint, unknownFieldHint } from '../advice/hints.ts';
import { substringQueries } from '../advice/substrings.ts';
import { translate } from '../query/comparisons.ts';
import type { TypedQuery } from '../query/context.ts';
import { mappingsOf, type Searcher, typesIn } from './mapping.ts';
import { chosenTopics } from './topics.ts';

/** The fields of each topic cost a read, so they are looked up only until all of the query's are known. */
const TOPICS_AT_ONCE = 5;
const PROBE_TIMEOUT = '1s';

/** Hints for mistakes that are visible in the texts of a search. */
export function visibleHints(typed: readonly TypedQuery[]): (QueryHint | undefined)[] {
  return typed.map(({ text, syntax, problem }) => {
    if (problem !== undefined)
      return { text: `This is searched as text, exactly as typed, since it is no query: ${problem.message}` };
    return syntax === 'chronik' ? hintFor(text, 'q') : smallOperatorHint(text);
  });
}

interface Prober extends Searcher {
  hasHit(services: WebServices, topics: string, body: object, signal: AbortSignal): Promise<boolean>;
}

/**
 * For a query that has found nothing: a visible mistake, a query that finds its text within words, or an unknown field.
 * There is none if the query has hits outside the times, partitions or offsets to which its search was limited.
 */
export async function fruitlessHint(
  engine: Prober,
  services: WebServices,
  topics: readonly string[],
  text: string,
  signal: AbortSignal,
): Promise<QueryHint | undefined> {
  const finds = async (query: string): Promise<boolean> => {
    // The newest records come first, and the first hit ends the search.
    const body = {
      query: { chronik_query: { query } },
      size: 1,
      track_total_hits: false,
      _source: false,
      timeout: PROBE_TIMEOUT,
    };
    // Advice must not fail a search that has its result.
    return topics.length > 0 && (await engine.hasHit(services, topics.join(','), body, signal).catch(() => false));
  };
  const mistake = await mistakeHint(engine, services, topics, text, signal);
  const hint = mistake?.fix === undefined ? ((await substringHint(text, finds)) ?? mistake) : mistake;
  return hint === undefined || (await finds(text)) ? undefined : hint;
}

async function substringHint(text: string, finds: (query: string) => Promise<boolean>): Promise<QueryHint | undefined> {
  for (const query of substringQueries(text)) {
    if (!(await finds(query))) continue;
    return {
      text: 'Search compares whole words and keywords, and records have this text only within longer ones.',
      fix: { label: `Use ${query}`, text: query, kind: 'q' },
    };
  }
  return undefined;
}

async function mistakeHint(
  engine: Searcher,
  services: WebServices,
  topics: readonly string[],
  text: string,
  signal: AbortSignal,
): Promise<QueryHint | undefined> {
  const visible = hintFor(text, 'q', true);
  if (translate(text).fields.length === 0) return visible;
  const known = new Set<string>();
  let hint: QueryHint | undefined;
  for (let at = 0; at < topics.length; at += TOPICS_AT_ONCE) {
    const asking = chosenTopics(services.kafka, topics.slice(at, at + TOPICS_AT_ONCE).join(','), { needsRead: true });
    // Advice must not fail a search that has its result.
    const mappings = await asking.then((some) => mappingsOf(engine, services, some, signal)).catch(() => undefined);
    if (mappings === undefined) return visible;
    for (const mapping of mappings.values()) for (const [name] of typesIn(mapping, '')) known.add(name);
    if (!known.has('value')) continue;
    hint = unknownFieldHint(text, [...known]);
    if (hint === undefined) break;
  }
  return hint ?? visible;
}
