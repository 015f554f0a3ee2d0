import { parseJson } from '../../decoding/index.ts';
import { SearchError } from './search-error.ts';

/** A search as it is sent to threads, each of which compiles it for itself. */
export interface SearchTask {
  readonly topic: string;
  /** The request in JSON: its numbers keep all their digits. */
  readonly body: string;
  readonly nowMs: number;
}

/** Throws SearchError. */
export function parseBody(text: string): unknown {
  if (text.trim() === '') return {};
  try {
    return parseJson(text);
  } catch (error) {
    throw new SearchError(`the request is no JSON: ${(error as Error).message}`);
  }
}
