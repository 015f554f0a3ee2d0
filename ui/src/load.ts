import { useCallback, useEffect, useRef, useState } from 'preact/hooks';
import { request } from './request.ts';

export interface Loaded<Data> {
  /** The last response's data; kept while the next request is pending, or if it fails. */
  readonly data: Data | undefined;
  readonly error: Error | undefined;
  readonly isLoading: boolean;
  readonly reload: () => void;
}

interface LoadOptions {
  /** Asks again after this many milliseconds, while the page is visible. */
  readonly everyMs?: number;
}

/** Loads JSON from the server, and reloads when `path` changes. An undefined path loads nothing. */
export function useLoad<Data>(path: string | undefined, { everyMs }: LoadOptions = {}): Loaded<Data> {
  const [state, setState] = useState<{ path?: string; data?: Data; error?: Error }>({});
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
        try {
          const data = await request<Data>(path, { signal: controller.signal });
          setState({ path, data });
        } catch (error) {
          if (controller.signal.aborted) return;
          setState((before) => ({ ...before, path, error: error as Error }));
        }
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
  }, [path, everyMs, round]);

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
