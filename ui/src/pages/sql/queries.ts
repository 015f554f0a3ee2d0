import { signal } from '@preact/signals';

/** Queries that this browser remembers. */
export interface KnownQuery {
  readonly query: string;
  /** The name of a saved query. */
  readonly name?: string;
  /** When it was run or saved, milliseconds since 1970. */
  readonly at: number;
}

const HISTORY_MAX = 100;

function stored(key: string): readonly KnownQuery[] {
  try {
    const known = JSON.parse(localStorage.getItem(key) ?? '[]');
    return Array.isArray(known) ? known : [];
  } catch {
    return [];
  }
}

function store(key: string, queries: readonly KnownQuery[]): void {
  try {
    localStorage.setItem(key, JSON.stringify(queries));
  } catch {
    // Without storage, queries last until the page is closed.
  }
}

export const history = signal(stored('chronik.sql.history'));
export const saved = signal(stored('chronik.sql.saved'));

export function remember(query: string): void {
  const others = history.value.filter((each) => each.query !== query);
  history.value = [{ query, at: Date.now() }, ...others].slice(0, HISTORY_MAX);
  store('chronik.sql.history', history.value);
}

export function save(name: string, query: string): void {
  const others = saved.value.filter((each) => each.name !== name);
  saved.value = [...others, { name, query, at: Date.now() }].sort((a, b) => (a.name! < b.name! ? -1 : 1));
  store('chronik.sql.saved', saved.value);
}

export function forget(query: KnownQuery): void {
  saved.value = saved.value.filter((each) => each !== query);
  history.value = history.value.filter((each) => each !== query);
  store('chronik.sql.saved', saved.value);
  store('chronik.sql.history', history.value);
}
