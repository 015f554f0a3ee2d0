// Fields have no mapping, so only their values show that a comparison does not mean what it seems to.

import { dateOf, type Leaf, numberOf, wordsOf } from '../../values/index.ts';
import type { Field } from '../document/field.ts';
import type { QueryHint } from './hints.ts';

/** Milliseconds of 1973 and 5138. A time of today in another unit is outside. */
const [MS_MIN, MS_MAX] = [1e11, 1e14];
const MICROS_MAX = 1e17;
const SHOWN_MAX = 40;
const EIGHT_BYTES_IN_BASE64 = /^[\w+/]{10}[AEIMQUYcgkosw048]=$/;

/** For a field that a request uses as a time. */
export function timeHint({ asked, name }: Field, leaves: readonly Leaf[]): QueryHint | undefined {
  // Zero usually stands for no time.
  const odd = leaves
    .map((leaf) => Number(numberOf(leaf)))
    .find((each) => each > 0 && (each < MS_MIN || each >= MS_MAX));
  if (odd !== undefined) {
    const [unit, short] =
      odd < MS_MIN ? ['seconds', 's'] : odd < MICROS_MAX ? ['microseconds', 'us'] : ['nanoseconds', 'ns'];
    const setting = `time.fields=${name.replace(/^value\./, '')}:${short}`;
    return {
      text: `${asked} is used as a time, so its numbers count as milliseconds since 1970, but ${odd} looks like ${unit}. If so, give the topic the setting ${setting}.`,
    };
  }
  const other = leaves.find(
    (leaf) => typeof leaf === 'string' && leaf !== '' && (dateOf(leaf) ?? numberOf(leaf)) === undefined,
  );
  if (other === undefined) return undefined;
  return {
    text: `${asked} is used as a time, but has text that is not read as one, such as ${JSON.stringify(String(other).slice(0, SHOWN_MAX))}. Such values are left out; SQL's strptime reads other notations.`,
  };
}

/** For a request that compares keys with a range of numbers. `keys`: as a response shows them. */
export function longKeysHint(keys: readonly Leaf[]): QueryHint | undefined {
  if (!keys.some((key) => typeof key === 'string' && EIGHT_BYTES_IN_BASE64.test(key))) return undefined;
  return {
    text: 'Binary keys of 8 bytes are compared as long numbers. A range misses the few large ones whose bytes are also text: compare a field of the value instead, or the key with one number.',
  };
}

/** The values that are also a word of a longer value, each with such a value. */
export function ambiguousTerms(leaves: readonly Leaf[]): Map<string, string> {
  const texts = new Set(leaves.filter((leaf) => typeof leaf === 'string'));
  const found = new Map<string, string>();
  for (const text of texts) {
    const words = wordsOf(text);
    for (const word of words.length > 1 ? words : [])
      if (texts.has(word) && !found.has(word)) found.set(word, text.slice(0, SHOWN_MAX));
  }
  return found;
}

/** For `term` or `terms` on a field without a declared type. `ambiguous`: see `ambiguousTerms`. */
export function termHint(
  asked: string,
  terms: ReadonlySet<string>,
  ambiguous: ReadonlyMap<string, string>,
): QueryHint | undefined {
  const found = ambiguous.entries().find(([term]) => terms.has(term));
  if (found === undefined) return undefined;
  const [term, longer] = found.map((text) => JSON.stringify(text));
  return {
    text: `${asked} has no declared type, so the term ${term} also matches as a word of ${longer}. For whole values only, write ${asked}.keyword, or declare the field a keyword.`,
  };
}
