import type { WebServices } from '../../api/index.ts';
import { hintFor, type QueryHint, smallOperatorHint, unknownFieldHint } from '../advice/hints.ts';
import { translate } from '../query/comparisons.ts';
import type { TypedQuery } from '../query/context.ts';
import { mappingOf, type Searcher, typesIn } from '../routes/mapping.ts';

/** The fields of each topic cost a search, so they are not looked up for more. */
const TOPICS_MAX = 5;

/** Hints for mistakes that are visible in the texts of a search. */
export function visibleHints(typed: readonly TypedQuery[]): (QueryHint | undefined)[] {
  return typed.map(({ text, syntax, problem }) => {
    if (problem !== undefined)
      return { text: `This is searched as text, exactly as typed, since it is no query: ${problem.message}` };
    return syntax === 'chronik' ? hintFor(text, 'q') : smallOperatorHint(text);
  });
}

/** For a query that has found nothing: a field that the newest records lack, or else a visible mistake. */
export async function fruitlessHint(
  engine: Searcher,
  services: WebServices,
  topics: readonly string[],
  text: string,
  signal: AbortSignal,
): Promise<QueryHint | undefined> {
  const visible = hintFor(text, 'q', true);
  if (topics.length > TOPICS_MAX || translate(text).fields.length === 0) return visible;
  // Advice must not fail a search that has its result.
  const mappings = await Promise.all(topics.map((topic) => mappingOf(engine, services, topic, signal))).catch(() => []);
  const known = mappings.flatMap((mapping) => typesIn(mapping, '').map(([name]) => name));
  return (known.includes('value') ? unknownFieldHint(text, known) : undefined) ?? visible;
}
