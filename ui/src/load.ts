import { computed, signal } from '@preact/signals';
import { useCallback, useEffect, useRef, useState } from 'preact/hooks';
import { RequestError, request } from './request.ts';

export interface Loaded<Data> {
  /** The last response's data; kept while the next request is pending, or if its repetition fails. */
  readonly data: Data | undefined;
  readonly error: Error | undefined;
  readonly isLoading: boolean;
  readonly reload: () => void;
}

interface LoadOptions {
  /** Asks again after this many milliseconds, while the page is visible. */
  readonly everyMs?: number;
}

/** Data is outdated if its next answer takes longer than this. */
const OVERDUE_MS = 15_000;

/** Everything that loads data does so again when this number changes. */
export const generation = signal(0);

/** Makes the page load all its data again, as after a change. */
export function refresh(): void {
  generation.value++;
}

const outdated = signal<readonly number[]>([]);
/** When the oldest data arrived that is still shown although it could not be renewed. */
export const outdatedMs = computed(() => (outdated.value.length === 0 ? undefined : Math.min(...outdated.value)));

interface State<Data> {
  readonly path?: string;
  readonly data?: Data;
  readonly arrivedMs?: number;
  readonly error?: Error;
  readonly isOutdated?: boolean;
}

/** Loads JSON from the server, and reloads when `path` changes. An undefined path loads nothing. */
export function useLoad<Data>(path: string | undefined, { everyMs }: LoadOptions = {}): Loaded<Data> {
  const [state, setState] = useState<State<Data>>({});
  const [round, setRound] = useState(0);
  const [isLoading, setLoading] = useState(true);
  const reload = useCallback(() => setRound((each) => each + 1), []);
  const isHidden = useRef(false);

  useEffect(() => {
    if (path === undefined) return;
    const controller = new AbortController();
    let timer: ReturnType<typeof setTimeout> | undefined;
    const ask = async (): Promise<void> => {
      if (!document.hidden) {
        setLoading(true);
        timer = setTimeout(() => setState((before) => ({ ...before, isOutdated: true })), OVERDUE_MS);
        try {
          const data = await request<Data>(path, { signal: controller.signal });
          setState({ path, data, arrivedMs: Date.now() });
        } catch (error) {
          if (controller.signal.aborted) return;
          const isGone = error instanceof RequestError && error.status === 404;
          setState((before) => ({
            ...(before.path === path && !isGone && before),
            error: error as Error,
            isOutdated: true,
          }));
        }
        clearTimeout(timer);
        setLoading(false);
      }
      isHidden.current = document.hidden;
      if (everyMs !== undefined && !controller.signal.aborted) timer = setTimeout(ask, everyMs);
    };
    void ask();
    const onVisible = (): void => {
      if (document.hidden || !isHidden.current) return;
      clearTimeout(timer);
      void ask();
    };
    document.addEventListener('visibilitychange', onVisible);
    return () => {
      controller.abort();
      clearTimeout(timer);
      document.removeEventListener('visibilitychange', onVisible);
    };
  }, [path, everyMs, round, generation.value]);

  const sinceMs = state.isOutdated === true ? state.arrivedMs : undefined;
  useEffect(() => {
    if (sinceMs === undefined) return;
    outdated.value = [...outdated.value, sinceMs];
    return () => {
      outdated.value = outdated.value.toSpliced(outdated.value.indexOf(sinceMs), 1);
    };
  }, [sinceMs]);

  return { data: state.data, error: state.error, isLoading, reload };
}

/** Debounces `value`, for text that is being typed. */
export function useSettled<Value>(value: Value, delayMs = 250): Value {
  const [settled, setSettled] = useState(value);
  useEffect(() => {
    const timer = setTimeout(() => setSettled(value), delayMs);
    return () => clearTimeout(timer);
  }, [value, delayMs]);
  return settled;
}
