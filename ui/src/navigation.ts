import { signal } from '@preact/signals';

/** A parsed console URL: `#/topics/orders?partition=0` has the path `['topics', 'orders']`. */
export interface Place {
  readonly path: readonly string[];
  readonly query: URLSearchParams;
  /** Identifies the entry in the browser's history. */
  readonly entry: number;
}

export type Query = Readonly<Record<string, string | number | boolean | null | undefined>>;

function read(): Place {
  const [path = '', query = ''] = location.hash.replace(/^#\/?/, '').split('?', 2);
  if (typeof history.state !== 'number') history.replaceState(Math.random(), '');
  return {
    path: path.split('/').filter(Boolean).map(decoded),
    query: new URLSearchParams(query),
    entry: history.state,
  };
}

function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

/** The current location. It determines everything that a view shows, so that URLs can be shared. */
export const place = signal<Place>(read());
addEventListener('popstate', () => {
  place.value = read();
});

/** The URL of a view, for links. Omits empty parameters. */
export function href(path: readonly (string | number)[], query: Query = {}): string {
  const parameters = new URLSearchParams();
  for (const [name, value] of Object.entries(query)) {
    if (value !== undefined && value !== null && value !== '' && value !== false) parameters.set(name, String(value));
  }
  const text = parameters.toString();
  return `#/${path.map((part) => encodeURIComponent(part)).join('/')}${text === '' ? '' : `?${text}`}`;
}

export function go(path: readonly (string | number)[], query: Query = {}): void {
  push(href(path, query));
}

/** Changes parts of the query without a step for Back: for typing, columns, the sort, and what is open. */
export function setQuery(changes: Query): void {
  history.replaceState(history.state, '', hrefWith(changes));
  place.value = read();
}

/** Changes parts of the query as a step that Back undoes: for a tab, and for whatever chooses the rows. */
export function pushQuery(changes: Query): void {
  push(hrefWith(changes));
}

function push(address: string): void {
  if (address !== hrefWith({})) history.pushState(null, '', address);
  place.value = read();
}

function hrefWith(changes: Query): string {
  const { path, query } = place.value;
  return href(path, { ...Object.fromEntries(query), ...changes });
}
