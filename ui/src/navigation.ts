import { signal } from '@preact/signals';

/** A parsed console URL: `#/topics/orders?partition=0` has the path `['topics', 'orders']`. */
export interface Place {
  readonly path: readonly string[];
  readonly query: URLSearchParams;
  /** Identifies the entry in the browser's history. */
  readonly entry: number;
  /** Another site may have chosen the address, so a query in it waits until the user submits it. */
  readonly isHeld: boolean;
}

export type Query = Readonly<Record<string, string | number | boolean | null | undefined>>;

/** The entry is negative for a held place, so that reloads and Back keep it held. */
function read(isOwn = true): Place {
  const [path = '', query = ''] = location.hash.replace(/^#\/?/, '').split('?', 2);
  if (typeof history.state !== 'number') history.replaceState(Math.random() - (isOwn || query === '' ? 0 : 1), '');
  return {
    path: path.split('/').filter(Boolean).map(decoded),
    query: new URLSearchParams(query),
    entry: history.state,
    isHeld: history.state < 0,
  };
}

function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

/** Another site can hide its referrer, so only the server can tell that the user has entered the address. */
function isOpenedByUser(): boolean {
  const [page] = performance.getEntriesByType('navigation') as PerformanceNavigationTiming[];
  return page?.serverTiming?.some(({ name }) => name === 'entered') || document.referrer.startsWith(`${origin}/`);
}

/** The current location. It determines everything that a view shows, so that URLs can be shared. */
export const place = signal<Place>(read(isOpenedByUser()));
let clickedLink: string | undefined;
addEventListener('click', ({ target }) => (clickedLink = (target as Element).closest('a')?.href), { capture: true });
addEventListener('popstate', () => {
  // Only in a secure context does the opener policy keep other windows from changing the address.
  place.value = read(isSecureContext || location.href === clickedLink);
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
export function pushQuery(changes: Query, isHeld = place.value.isHeld): void {
  push(hrefWith(changes), isHeld);
}

function push(address: string, isHeld = false): void {
  if (address !== hrefWith({})) history.pushState(null, '', address);
  else if (isHeld !== place.value.isHeld) history.replaceState(null, '');
  place.value = read(!isHeld);
}

function hrefWith(changes: Query): string {
  const { path, query } = place.value;
  return href(path, { ...Object.fromEntries(query), ...changes });
}
