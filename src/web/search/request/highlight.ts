import type { Analyzer, WordSpan } from '../../values/index.ts';
import { isText, type Leaf, valueWord } from '../../values/index.ts';
import type { Document } from '../document/document.ts';
import { eachNamedLeaf } from '../document/field.ts';
import type { RequestFields } from '../document/request-fields.ts';
import type { Mark } from '../query/clause.ts';
import { isObject, listOf, Options } from './json-object.ts';
import { bestPassages, type Passage, passagesOf } from './passages.ts';

/** Fragments of text with the words that were found, by the name of the field. */
export type Highlighter = (document: Document) => Readonly<Record<string, readonly string[]>> | undefined;

interface Style {
  readonly before: string;
  readonly after: string;
  readonly fragmentSize: number;
  /** 0: the whole value. */
  readonly fragmentsMax: number;
  readonly encode: (text: string) => string;
  /** Highlights words regardless of the field in which they were searched. */
  readonly isAnyField: boolean;
}

/** The matches in the values of one field. */
interface Marked {
  readonly style: Style;
  readonly passages: Passage[];
  length: number;
}

/** Maximum highlighted fields per hit. */
const FIELDS_MAX = 50;
const ENTITIES: Readonly<Record<string, string>> = {
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  '"': '&quot;',
  "'": '&#x27;',
  '/': '&#x2F;',
};

export function parseHighlight(
  setting: unknown,
  marks: readonly Mark[],
  names: RequestFields,
  analyzer: Analyzer,
): Highlighter | undefined {
  if (setting === undefined || setting === null) return undefined;
  const options = new Options(setting, 'highlight');
  const given = options.any('fields');
  const entries = isObject(given)
    ? Object.entries(given)
    : listOf(given).flatMap((each) => Object.entries(each as object));
  const style = styleOf(options, undefined);
  options.end();
  const fields = entries.map(([name, own]) => {
    const ownOptions = new Options(own ?? {}, 'highlight');
    const ownStyle = styleOf(ownOptions, style);
    ownOptions.end();
    return { field: names.find(name), style: ownStyle };
  });
  const hasKeywords = marks.some(({ field }) => field.isKeyword);
  return (document) => {
    const found = new Map<string, Marked>();
    const add = (name: string, leaf: Exclude<Leaf, Uint8Array>, isKeyword: boolean): void => {
      const wanted = fields.find(
        ({ field }) =>
          (field.isKeyword === isKeyword || (isKeyword && field.asked.endsWith('*'))) && field.covers(name),
      );
      if (wanted === undefined) return;
      const { style } = wanted;
      const relevant = marks.filter(({ field }) =>
        style.isAnyField ? !isKeyword || field.isKeyword : field.isKeyword === isKeyword && field.covers(name),
      );
      if (relevant.length === 0) return;
      const label = isKeyword && /(?:\.keyword|\*)$/.test(wanted.field.asked) ? `${name}.keyword` : name;
      const own = found.getOrInsertComputed(label, () => ({ style, passages: [], length: 0 }));
      const text = String(leaf);
      const marked = markedIn(leaf, relevant, analyzer);
      const before = own.length;
      own.length += text.length + 1;
      if (marked.length === 0) return;
      if (style.fragmentsMax === 0 || isKeyword) own.passages.push({ text, from: 0, to: text.length, marked, before });
      else for (const passage of passagesOf(text, marked, style.fragmentSize, before)) own.passages.push(passage);
    };
    eachNamedLeaf(document, (name, leaf) => {
      if (typeof leaf === 'boolean' || leaf instanceof Uint8Array) return;
      add(name, leaf, false);
      if (hasKeywords) add(name, leaf, true);
    });
    const shown = [...found].filter(([, { passages }]) => passages.length > 0).slice(0, FIELDS_MAX);
    return shown.length === 0 ? undefined : Object.fromEntries(shown.map(([name, each]) => [name, fragmentsOf(each)]));
  };
}

function markedIn(leaf: Exclude<Leaf, Uint8Array>, marks: readonly Mark[], analyzer: Analyzer): readonly WordSpan[] {
  const whole = { word: typeof leaf === 'string' ? leaf : valueWord(leaf), from: 0, to: String(leaf).length };
  if (typeof leaf === 'string' && marks.some(({ isWhole }) => isWhole?.(leaf) === true)) return [whole];
  const spans = isText(leaf) ? analyzer.spans(leaf) : [whole];
  const inPhrases = new Set<WordSpan>();
  for (const { length, fits } of marks.flatMap(({ phrase }) => phrase ?? []))
    for (let at = 0; at + length <= spans.length; at++) {
      let count = 0;
      while (count < length && fits(spans[at + count]!.word, count)) count++;
      if (count === length) for (const span of spans.slice(at, at + length)) inPhrases.add(span);
    }
  return spans.filter((span) => inPhrases.has(span) || marks.some(({ isMarked }) => isMarked(span.word)));
}

function styleOf(options: Options, general: Style | undefined): Style {
  const tag = (name: string): string | undefined => {
    const [first] = listOf(options.any(name));
    return first === undefined ? undefined : String(first);
  };
  const encoder = options.choice('encoder', ['default', 'html']);
  const needsField = options.boolean('require_field_match');
  options.only('order', 'none');
  options.only('type', 'unified');
  // This option only limits how much text Elasticsearch analyzes.
  options.accept('max_analyzed_offset');
  const [before, after] = [tag('pre_tags'), tag('post_tags')];
  if (general === undefined && before !== undefined && after === undefined)
    throw options.wrong('post_tags', 'given together with [pre_tags]');
  return {
    isAnyField: needsField === undefined ? general?.isAnyField === true : !needsField,
    before: before ?? general?.before ?? '<em>',
    after: after ?? general?.after ?? '</em>',
    fragmentSize: options.integer('fragment_size', 0, 2 ** 31 - 1) ?? general?.fragmentSize ?? 100,
    fragmentsMax: options.integer('number_of_fragments', 0, 1_000) ?? general?.fragmentsMax ?? 5,
    encode:
      encoder === 'html'
        ? (text) => text.replace(/[&<>"'/]/g, (character) => ENTITIES[character]!)
        : ((encoder === undefined ? general?.encode : undefined) ?? ((text) => text)),
  };
}

function fragmentsOf({ style, passages, length }: Marked): readonly string[] {
  const { before, after, fragmentsMax, encode } = style;
  const chosen = fragmentsMax === 0 ? passages : bestPassages(passages, fragmentsMax, length - 1);
  return chosen.map(({ text, from, to, marked }) => {
    let fragment = '';
    let at = from;
    for (const word of marked) {
      fragment += encode(text.slice(at, word.from)) + before + encode(text.slice(word.from, word.to)) + after;
      at = word.to;
    }
    return (fragment + encode(text.slice(at, to))).trim();
  });
}
