import { useCallback, useEffect, useRef, useState } from 'preact/hooks';
import { generation } from '../../../load.ts';
import { type Loaded, Loader } from './loader.ts';
import { Tail, type Tailed } from './tail.ts';
import { isFiltered, type View } from './view.ts';

const NOTHING: Loaded = { records: [], isLoading: true, isEnd: false, earlierCount: 0 };

interface Records {
  readonly loaded: Loaded;
  /** Whether the records still belong to the previous view. */
  readonly isStale: boolean;
  readonly more: () => void;
  /** Loads what comes before the first record. */
  readonly before: () => void;
  readonly stop: () => void;
}

/**
 * The records of a view; null loads nothing. Except in a search, the previous view's records stay until the first new
 * ones arrive.
 */
export function useRecords(topic: string, view: View | null, previewLength: number): Records {
  const key = JSON.stringify([topic, view, generation.value]);
  const [state, setState] = useState({ key, loaded: NOTHING, isStale: false });
  const loader = useRef<Loader>(undefined);
  useEffect(() => {
    if (view === null) return;
    const mine = new Loader(topic, view, previewLength, (loaded) => {
      if (loader.current !== mine) return;
      // In a search, the previous view's records would look like matches.
      const isEmpty = !isFiltered(view) && loaded.isLoading && loaded.records.length === 0;
      setState((before) =>
        isEmpty && before.loaded.records.length > 0
          ? { key, loaded: { ...loaded, records: before.loaded.records }, isStale: true }
          : { key, loaded, isStale: false },
      );
    });
    loader.current = mine;
    void mine.more();
    return () => mine.close();
  }, [key]);
  useEffect(() => {
    if (loader.current !== undefined) loader.current.previewLength = previewLength;
  }, [previewLength]);
  const more = useCallback(() => void loader.current?.more(), []);
  const before = useCallback(() => void loader.current?.before(), []);
  const stop = useCallback(() => loader.current?.stop(), []);
  // The page is drawn once with the new view before the effect has begun to load it.
  if (state.key !== key && view !== null && isFiltered(view))
    return { loaded: NOTHING, isStale: false, more, before, stop };
  return { loaded: state.loaded, isStale: state.isStale, more, before, stop };
}

const SILENT: Tailed = { records: [], heldCount: 0, perSecond: 0, skipped: 0, isConnected: false };

/** New records as they arrive; null follows nothing. */
export function useTail(topic: string, view: View | null, isHeld: boolean, previewLength: number): Tailed {
  const [tailed, setTailed] = useState(SILENT);
  const tail = useRef<Tail>(undefined);
  // A tail that works is current, and would lose its records.
  const [retries, setRetries] = useState(0);
  useEffect(() => {
    if (tailed.error !== undefined) setRetries(retries + 1);
  }, [generation.value]);
  useEffect(() => {
    if (view === null) return;
    setTailed(SILENT);
    const mine = new Tail(topic, view, previewLength, setTailed);
    tail.current = mine;
    return () => mine.close();
  }, [topic, JSON.stringify(view), retries]);
  useEffect(() => tail.current?.hold(isHeld), [isHeld, tailed.isConnected]);
  useEffect(() => tail.current?.setPreviewLength(previewLength), [previewLength]);
  return tailed;
}
