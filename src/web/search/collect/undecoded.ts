// A value that cannot be decoded has no fields, so it would drop out of matches and sums unnoticed.
import { BROKEN_JSON, OPAQUE } from '../../store/index.ts';
import type { Document } from '../document/document.ts';
import { findField, namesOf } from '../document/field.ts';
import { conditions } from '../query/prefilter.ts';
import { rawFilter } from '../query/raw-words.ts';
import type { SearchRequest } from '../request/search-request.ts';

export interface UndecodedRecord {
  readonly partition: number;
  readonly offset: number;
  readonly reason: string;
}

const ALL_FIELDS = findField('*');

/** Tests whether such a record could have changed the answer. Undefined if the request reads no values. */
export function undecodedTest({
  needed,
  clause: { prefilter },
  analyzer,
  aggregations,
}: SearchRequest): ((document: Document, reason: string) => boolean) | undefined {
  const names = needed.flatMap(({ name }) => namesOf(name));
  const readsFields = names.some((name) => name.startsWith('value.'));
  if (!readsFields && !names.includes('*') && !names.includes('value')) return undefined;
  const places = conditions(prefilter).map((each) => (each.kind === 'maybe' ? each.of : each));
  const hasWords = rawFilter(prefilter, analyzer);
  return (document, reason) => {
    if (places.some((each) => each.kind === 'place' && !each.matches(document))) return false;
    // A topic may well hold pictures, so bytes that claim no format count only where they are missing from a figure.
    if (reason === OPAQUE) return readsFields && !aggregations.isEmpty;
    if (reason !== BROKEN_JSON) return true;
    // Its words are searched as those of any text.
    const text = (): Buffer => Buffer.from(ALL_FIELDS.leaves(document.whole?.() ?? document).join(' '));
    return readsFields && hasWords?.([text()]) !== false;
  };
}
