import { signal } from '@preact/signals';
import { store } from '../../preferences.ts';

/** Queries that this browser remembers. */
export interface KnownQuery {
  readonly query: string;
  /** The name of a saved query. */
  readonly name?: string;
  /** When it was run or saved, milliseconds since 1970. */
  readonly at: number;
}

const HISTORY_MAX = 100;

/** A list in the browser's storage, which all its tabs share. */
function storedList(key: string) {
  const list = signal<readonly KnownQuery[]>([]);
  const read = (): void => {
    try {
      const known = JSON.parse(localStorage.getItem(key) ?? '[]');
      list.value = Array.isArray(known) ? known : [];
    } catch {
      // Without storage, queries last until the page is closed.
    }
  };
  read();
  addEventListener('storage', read);
  const change = (changed: (queries: readonly KnownQuery[]) => readonly KnownQuery[]): void => {
    read();
    list.value = changed(list.value);
    store(key, JSON.stringify(list.value));
  };
  return [list, change] as const;
}

const [history, changeHistory] = storedList('chronik.sql.history');
/** Releases before 0.9.0 saved queries here. */
const [saved, changeSaved] = storedList('chronik.sql.saved');

export { history, saved };

export function remember(query: string): void {
  changeHistory((all) =>
    [{ query, at: Date.now() }, ...all.filter((each) => each.query !== query)].slice(0, HISTORY_MAX),
  );
}

export function forget({ name, query }: KnownQuery): void {
  if (name === undefined) changeHistory((all) => all.filter((each) => each.query !== query));
  else changeSaved((all) => all.filter((each) => each.name !== name));
}
