import { fieldName, type Leaf, leavesIn } from '../topic/messages/fields.ts';
import { withMarks } from './marked-text.ts';
import type { Hit } from './use-search.ts';

/** Columns that a table of one topic has until some are chosen. */
const USUAL_COLUMNS = 4;
const [SHORT_LENGTH, TEXT_LENGTH_MAX] = [40, 600];

export interface HitField {
  /** The name in responses, such as `value.status`. */
  readonly fullName: string;
  readonly leaves: Leaf[];
}

export interface HitContent {
  readonly timestamp: number;
  readonly hasValue: boolean;
  /** The fields of key, value and headers, under the names that queries use. */
  readonly fields: ReadonlyMap<string, HitField>;
}

const known = new WeakMap<Hit, HitContent>();

export function contentOf(hit: Hit): HitContent {
  const before = known.get(hit);
  if (before !== undefined) return before;
  const fields = new Map<string, HitField>();
  let [timestamp, hasValue] = [-1, true];
  for (const [path, leaf] of leavesIn(hit._source)) {
    const names = path.filter((part) => typeof part === 'string');
    const fullName = names.join('.');
    const name = names[0] === 'value' ? fieldName(names.slice(1)) : fullName;
    if (fullName === 'timestamp') timestamp = Number(leaf.text);
    else if (path.length === 1 && leaf.kind === 'word' && leaf.text === 'null') hasValue &&= fullName !== 'value';
    else if (fields.get(name)?.leaves.push(leaf) === undefined) fields.set(name, { fullName, leaves: [leaf] });
  }
  known.set(hit, { timestamp, hasValue, fields });
  return { timestamp, hasValue, fields };
}

/** The full names of the fields that these hits have, by their names in queries. */
export function namesIn(hits: readonly Hit[]): ReadonlyMap<string, string> {
  return new Map(hits.flatMap((hit) => [...contentOf(hit).fields].map(([name, { fullName }]) => [name, fullName])));
}

/** Whether a field holds sentences, such as the message of a log line. */
export function hasLongTexts(hits: readonly Hit[], name: string): boolean {
  return hits.some((hit) =>
    contentOf(hit)
      .fields.get(name)
      ?.leaves.some(({ text }) => text.length > SHORT_LENGTH),
  );
}

/**
 * The key, and some fields that most hits have: those with a match, then long texts, then the first. Topics rarely share
 * fields, so several get only the key.
 */
export function usualColumns(hits: readonly Hit[]): readonly string[] {
  const all = namesIn(hits);
  const keys = all.has('key') ? ['key'] : [];
  if (hits.some(({ _index }) => _index !== hits[0]!._index)) return keys;
  const holdsForMost = (name: string, test: (hit: Hit, field: HitField) => boolean): boolean => {
    const passing = hits.filter(
      (hit) => contentOf(hit).fields.has(name) && test(hit, contentOf(hit).fields.get(name)!),
    );
    return 2 * passing.length > hits.length;
  };
  const common = [...all.keys()].filter(
    (name) => /^value(?:\.|$)/.test(all.get(name)!) && holdsForMost(name, () => true),
  );
  const found = common.filter((name) => holdsForMost(name, (hit, field) => fragmentsOf(hit, field).length > 0));
  const best = [...new Set([...keys, ...found, ...common.filter((name) => hasLongTexts(hits, name)), ...common])];
  return [...keys, ...common].filter((name) => best.indexOf(name) < USUAL_COLUMNS);
}

export function fragmentsOf({ highlight = {} }: Hit, { fullName }: HitField): readonly string[] {
  return highlight[fullName] ?? highlight[`${fullName}.keyword`] ?? [];
}

/** The values of a field, with MARK around the words that were found. */
export function markedText(hit: Hit, field: HitField): string {
  const text = field.leaves.map((leaf) => leaf.text).join(', ');
  return withMarks(
    text.length > TEXT_LENGTH_MAX ? `${text.slice(0, TEXT_LENGTH_MAX)}…` : text,
    fragmentsOf(hit, field),
  );
}
