import type { WebServices } from '../api/index.ts';
import { sharedReadPool } from '../read/index.ts';
import { hintFor } from './advice/hints.ts';
import type { FindKind } from './advice/input-kinds.ts';
import { type QueryWarnings, warningsOf } from './advice/query-warnings.ts';
import { SearchEngine } from './engine/engine.ts';
import { fruitlessHint } from './engine/query-advice.ts';

/** What someone looks for in the records of one topic. */
export interface FindInput {
  readonly text: string;
  readonly kind: FindKind;
}

/** The warnings about mistakes that are visible in the input. */
export function findWarnings({ text, kind }: FindInput): QueryWarnings {
  return warningsOf([hintFor(text, kind)]);
}

/** The warnings for an input that no record matches. */
export async function fruitlessWarnings(
  services: WebServices,
  topic: string,
  { text, kind }: FindInput,
  signal: AbortSignal,
): Promise<QueryWarnings> {
  if (kind !== 'q') return warningsOf([hintFor(text, kind, true)]);
  const engine = new SearchEngine(services.host.shared.get(sharedReadPool));
  return warningsOf([(await fruitlessHint(engine, services, [topic], text, signal)) ?? hintFor(text, kind)]);
}
