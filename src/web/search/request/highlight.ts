import type { Document } from '../document/document.ts';
import { eachNamedLeaf, findField } from '../document/field.ts';
import { isText, type Leaf, valueWord } from '../document/values.ts';
import type { Mark } from '../query/clause.ts';
import { type WordSpan, wordSpans } from '../text/words.ts';
import { isObject, listOf, Options } from './json-object.ts';

/** Fragments of text with the words that were found, by the name of the field. */
export type Highlighter = (document: Document) => Readonly<Record<string, readonly string[]>> | undefined;

interface Style {
  readonly before: string;
  readonly after: string;
  readonly fragmentSize: number;
  /** 0: the whole value. */
  readonly fragmentsMax: number;
  readonly encode: (text: string) => string;
  /** Words count whatever field they were looked for in. */
  readonly isAnyField: boolean;
}

/** Fields with a highlight, for each hit. */
const FIELDS_MAX = 50;
const ENTITIES: Readonly<Record<string, string>> = {
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  '"': '&quot;',
  "'": '&#x27;',
};

export function parseHighlight(setting: unknown, marks: readonly Mark[]): Highlighter | undefined {
  if (setting === undefined || setting === null) return undefined;
  const options = new Options(setting, 'highlight');
  const given = options.any('fields');
  const names = isObject(given)
    ? Object.entries(given)
    : listOf(given).flatMap((each) => Object.entries(each as object));
  const style = styleOf(options, undefined);
  options.end();
  const fields = names.map(([name, own]) => {
    const ownOptions = new Options(own ?? {}, 'highlight');
    const ownStyle = styleOf(ownOptions, style);
    ownOptions.end();
    return { field: findField(name), style: ownStyle };
  });
  return (document) => {
    const found: Record<string, string[]> = {};
    let count = 0;
    eachNamedLeaf(document, (name, leaf) => {
      if (typeof leaf === 'boolean' || leaf instanceof Uint8Array || count >= FIELDS_MAX) return;
      const wanted = fields.find(({ field }) => field.covers(name));
      if (wanted === undefined) return;
      const relevant = marks.filter(({ field }) => wanted.style.isAnyField || field.covers(name));
      const text = String(leaf);
      const marked = relevant.length === 0 ? [] : markedIn(leaf, relevant);
      if (marked.length === 0) return;
      found[name] ??= [];
      const left =
        wanted.style.fragmentsMax === 0 ? Number.POSITIVE_INFINITY : wanted.style.fragmentsMax - found[name].length;
      if (left > 0) found[name].push(...fragments(text, marked, wanted.style).slice(0, left));
      count++;
    });
    return count === 0 ? undefined : found;
  };
}

function markedIn(leaf: Exclude<Leaf, Uint8Array>, marks: readonly Mark[]): readonly WordSpan[] {
  const whole = { word: typeof leaf === 'string' ? leaf : valueWord(leaf), from: 0, to: String(leaf).length };
  if (typeof leaf === 'string' && marks.some(({ isWhole }) => isWhole?.(leaf) === true)) return [whole];
  const spans = isText(leaf) ? wordSpans(leaf) : [whole];
  return spans.filter(({ word }) => marks.some(({ isMarked }) => isMarked(word)));
}

function styleOf(options: Options, general: Style | undefined): Style {
  const tag = (name: string): string | undefined => {
    const [first] = listOf(options.any(name));
    return first === undefined ? undefined : String(first);
  };
  const encoder = options.choice('encoder', ['default', 'html']);
  const needsField = options.boolean('require_field_match');
  options.only('order', 'none');
  // They choose how Elasticsearch finds the words, and how much it reads for that.
  options.accept('type', 'max_analyzed_offset');
  return {
    isAnyField: needsField === undefined ? general?.isAnyField === true : !needsField,
    before: tag('pre_tags') ?? general?.before ?? '<em>',
    after: tag('post_tags') ?? general?.after ?? '</em>',
    fragmentSize: options.integer('fragment_size', 0, 2 ** 31 - 1) ?? general?.fragmentSize ?? 150,
    fragmentsMax: options.integer('number_of_fragments', 0, 1_000) ?? general?.fragmentsMax ?? 3,
    encode:
      encoder === 'html'
        ? (text) => text.replace(/[&<>"']/g, (character) => ENTITIES[character]!)
        : (general?.encode ?? ((text) => text)),
  };
}

/** Cuts the text around the words, at the borders of other words. */
function fragments(text: string, marked: readonly WordSpan[], style: Style): readonly string[] {
  const { before, after, fragmentSize, fragmentsMax, encode } = style;
  const isWhole = fragmentsMax === 0 || text.length <= fragmentSize;
  const found: string[] = [];
  for (let next = 0; next < marked.length; ) {
    const from = isWhole ? 0 : border(text, marked[next]!.from - fragmentSize / 4, marked[next]!.from, 1);
    const end = isWhole
      ? text.length
      : border(text, Math.max(from + fragmentSize, marked[next]!.to), marked[next]!.to, -1);
    let fragment = '';
    let at = from;
    for (; next < marked.length && marked[next]!.to <= end; next++) {
      const { from: start, to } = marked[next]!;
      fragment += encode(text.slice(at, start)) + before + encode(text.slice(start, to)) + after;
      at = to;
    }
    found.push(fragment + encode(text.slice(at, end)));
  }
  return found;
}

/** The next space from `at` towards the word at `limit`, so that no word and no character is cut in two. */
function border(text: string, at: number, limit: number, step: 1 | -1): number {
  const start = Math.round(at);
  if (start <= 0) return 0;
  if (start >= text.length) return text.length;
  for (let near = start; near !== limit; near += step) if (/\s/.test(text[near]!)) return step === 1 ? near + 1 : near;
  return limit;
}
