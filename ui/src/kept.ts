// What a view has loaded, and how far it is scrolled, belongs to the entry in the browser's history, so that Back restores it.
import { useEffect, useMemo, useRef } from 'preact/hooks';
import { place } from './navigation.ts';

/** Answers can be large, so only the latest entries keep theirs. */
const ENTRIES_MAX = 20;
/** How long a view may take to load the rows at its former position. */
const LOADING_MS = 5_000;

const entries = new Map<number, Map<string, unknown>>();

export function kept<Value>(key: string): Value | undefined {
  return entries.get(place.peek().entry)?.get(key) as Value | undefined;
}

export function keep(key: string, value: unknown): void {
  const { entry } = place.peek();
  const own = entries.get(entry) ?? new Map();
  entries.delete(entry);
  entries.set(entry, own.set(key, value));
  if (entries.size > ENTRIES_MAX) entries.delete(entries.keys().next().value!);
}

addEventListener('scroll', () => keep('scroll', scrollY), { passive: true });

/** Shows a new view from its beginning, also to screen readers, and a former one where the user has left it. */
export function useViewStart(): void {
  const view = place.value.path.join('/');
  const top = useMemo(() => kept<number>('scroll') ?? 0, [view]);
  const shown = useRef(view);
  useEffect(() => {
    if (shown.current === view) return;
    shown.current = view;
    const main = document.getElementById('main')!;
    main.focus({ preventScroll: true });
    scrollTo(0, top);
    if (top === 0) return;
    const growing = new ResizeObserver(() => scrollTo(0, top));
    const ended = new AbortController();
    const signal = AbortSignal.any([ended.signal, AbortSignal.timeout(LOADING_MS)]);
    growing.observe(main);
    signal.addEventListener('abort', () => growing.disconnect());
    for (const input of ['wheel', 'pointerdown', 'keydown']) addEventListener(input, () => ended.abort(), { signal });
    return () => ended.abort();
  }, [view]);
}
