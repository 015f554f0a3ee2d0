import { place, type Query, setQuery } from '../../../navigation.ts';
import { zoneName } from '../../../preferences.ts';
import { type FindKind, kindOf } from '../../../query/syntax.ts';
import { submitQuery, typedText } from '../../../typed-text.ts';
import { narrowed } from './conditions.ts';

/** The state of the Messages tab, which is entirely in the URL. */
export interface View {
  /** `newest`, `oldest`, `live`, an offset, or a time in ISO 8601. */
  readonly start: string;
  readonly partitions: string;
  /** Find sets one of these three: a text, a query, or JavaScript. */
  readonly search: string;
  readonly q: string;
  readonly filter: string;
  /** `read_uncommitted`, or empty. */
  readonly isolation: string;
  /** The zone in which the times of `q` are read; a preference, and not in the URL. */
  readonly timeZone: string;
}

export type StartKind = 'newest' | 'oldest' | 'offset' | 'time' | 'live';

export function readView(): View {
  const { query } = place.value;
  const text = (name: string): string => query.get(name) ?? '';
  return {
    start: text('start') || 'newest',
    partitions: text('partitions'),
    search: text('search'),
    q: text('q'),
    filter: text('filter'),
    isolation: text('isolation'),
    timeZone: text('q') === '' ? '' : zoneName.value,
  };
}

export function startKind(start: string): StartKind {
  if (start === 'oldest' || start === 'live' || start === 'newest') return start;
  return /^\d+$/.test(start) ? 'offset' : 'time';
}

/** The open record; undefined if there is none. */
export function readOpen(): { readonly partition: number; readonly offset: number } | undefined {
  const [partition, offset] = [place.value.query.get('partition'), place.value.query.get('offset')];
  if (partition === null || offset === null || !/^\d+$/.test(partition) || !/^\d+$/.test(offset)) return undefined;
  return { partition: Number(partition), offset: Number(offset) };
}

/** Also opens the Messages tab, since the Keys tab shows records too. */
function queryOf({ start, ...others }: Partial<View>): Query {
  return { tab: null, ...others, ...(start === undefined ? {} : { start: start === 'newest' ? null : start }) };
}

/** Also applies the text in Find, so that the list is what the whole bar says. */
export function changeView(changes: Partial<View>): void {
  const { text, kind } = typedFind();
  submitQuery(queryOf({ ...withFind(text, kind), ...changes }));
}

function typedFind(): ReturnType<typeof findOf> {
  const applied = findOf(readView());
  const text = typedText('find', applied.text)[0].trim();
  return text === applied.text.trim() ? applied : { text, kind: kindOf(text) };
}

/** For a field that applies each keystroke. */
export function adjustView(changes: Partial<View>): void {
  setQuery(queryOf(changes));
}

/** Converts a view to the server's query parameters. */
export function viewQuery(view: View): Record<string, string> {
  const { start, partitions, isolation } = view;
  const found = findOf(view);
  const asked = found.kind === 'q' ? { query: found.text, timeZone: view.timeZone } : { [found.kind]: found.text };
  const query: Record<string, string> = { partitions, isolation };
  Object.assign(query, asked);
  const kind = startKind(start);
  if (kind === 'oldest') query['from'] = 'earliest';
  if (kind === 'offset') query['offset'] = start;
  if (kind === 'time') query['timestamp'] = start;
  return query;
}

export function isFiltered({ search, q, filter }: View): boolean {
  return search !== '' || q !== '' || filter !== '';
}

/** The text in Find, and how it runs. */
export function findOf(view: View): { readonly text: string; readonly kind: FindKind } {
  const kind = view.filter !== '' ? 'filter' : view.q !== '' ? 'q' : 'search';
  return { text: view[kind], kind };
}

export function withFind(text: string, kind: FindKind): Partial<View> {
  return { search: '', q: '', filter: '', [kind]: text };
}

export function find(text: string, kind: FindKind = 'search'): void {
  changeView(withFind(text, kind));
}

/** Narrows the list. `script` and `query` are the same condition. */
export function addCondition(script: string, query: string): void {
  const { text, kind } = narrowed(typedFind(), script, query);
  find(text, kind);
}
