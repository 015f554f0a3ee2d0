import type { Overrides } from './types.ts';
import { isTrue } from './values.ts';

export const DOCUMENT_IDS = 'document.ids';

/** The setting `document.ids` of a topic; null until somebody, or the first document with an id, has set it. */
export function documentIdsOf(overrides: Overrides): boolean | null {
  const value = overrides.get(DOCUMENT_IDS);
  return value === undefined ? null : isTrue(value);
}
