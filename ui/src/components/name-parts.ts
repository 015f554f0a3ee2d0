/** Shorter names are not cut in the middle. */
const SHORT = 14;
/** Characters at the end that always stay. */
const END = 8;
const END_MAX = 14;

/** Splits a name into a start that can be shortened and the last words that fit: `stock-level-` and `changes.v2`. */
export function partsOf(name: string): readonly [start: string, end: string] {
  if (name.length <= SHORT) return [name, ''];
  const words = /[._-]([^._-].*)$/s.exec(name.slice(-END_MAX - 1))?.[1] ?? '';
  const end = words.length < END ? name.slice(-END) : words;
  return [name.slice(0, -end.length), end];
}
