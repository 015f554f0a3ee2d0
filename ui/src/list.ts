import { useCallback, useEffect, useRef, useState } from 'preact/hooks';
import { type Loaded, useLoad, useSettled } from './load.ts';
import { place, setQuery } from './navigation.ts';
import { withQuery } from './request.ts';

/** Rows that are loaded at once. Scrolling loads the next ones before they are seen. */
const STEP = 100;

interface ListAnswer {
  readonly total: number;
  readonly offset: number;
}

interface List<Row, Answer> extends Loaded<Answer> {
  /** For `Table`. */
  readonly table: {
    readonly rows: readonly Row[];
    readonly rowCount: number;
    readonly firstRow: number;
    readonly view: string;
    readonly onVisible: (first: number, last: number) => void;
  };
}

/**
 * Loads the visible rows of a list that the server filters, sorts and pages. `key` is the response property with the
 * rows. The URL parameters `sort` and `filter` apply.
 */
export function useList<Row, Answer extends ListAnswer = ListAnswer>(
  path: string,
  key: string,
  query: Readonly<Record<string, unknown>> = {},
  everyMs?: number,
): List<Row, Answer> {
  const { sort, filter } = Object.fromEntries(place.value.query);
  /** Identifies the list's content; when it changes, the list starts at the top. */
  const view = withQuery(path, { ...query, sort, filter });
  const [range, setRange] = useState({ view, first: 0, last: STEP });
  const { first, last } = range.view === view ? range : { first: 0, last: STEP };
  const address = withQuery(view, { offset: first, limit: last - first });
  const loaded = useLoad<Answer>(address, everyMs === undefined ? {} : { everyMs });
  const data = loaded.data as (Answer & Readonly<Record<string, readonly Row[]>>) | undefined;
  const onVisible = useCallback(
    (from: number, to: number): void => {
      const next = { view, first: Math.floor(from / STEP) * STEP, last: Math.ceil((to + 1) / STEP) * STEP };
      setRange((before) => (JSON.stringify(before) === JSON.stringify(next) ? before : next));
    },
    [view],
  );
  // A list that has become short does not scroll, so its table no longer reports the visible rows.
  const isPastEnd = data !== undefined && data.offset > 0 && data.total <= STEP;
  useEffect(() => {
    if (isPastEnd) setRange({ view, first: 0, last: STEP });
  }, [isPastEnd, view]);
  return {
    ...loaded,
    table: { rows: data?.[key] ?? [], rowCount: data?.total ?? 0, firstRow: data?.offset ?? 0, view, onVisible },
  };
}

/** Filter text for a `SearchBox`, written to the URL shortly after it is typed. */
export function useFilter(name = 'filter'): { readonly value: string; readonly onInput: (value: string) => void } {
  const inAddress = place.value.query.get(name) ?? '';
  const [value, setValue] = useState(inAddress);
  const settled = useSettled(value, 150);
  const written = useRef(inAddress);
  useEffect(() => {
    if (settled === written.current) return;
    written.current = settled;
    setQuery({ [name]: settled });
  }, [name, settled]);
  // Follows URL changes from links or the back button, without overwriting text that is being typed.
  useEffect(() => {
    if (inAddress === written.current) return;
    written.current = inAddress;
    setValue(inAddress);
  }, [inAddress]);
  return { value, onInput: setValue };
}
