import { useCallback, useEffect, useRef, useState } from 'preact/hooks';
import { generation } from '../../load.ts';
import { zoneName } from '../../preferences.ts';
import { requestLines } from '../../request.ts';

export interface ResultColumn {
  readonly name: string;
  readonly type: string;
}

/** A row with its position in the result. All values are strings, so that numbers keep their digits. */
export interface ResultRow {
  readonly index: number;
  readonly cells: readonly (string | null)[];
}

export interface Progress {
  readonly scanned_records: number;
  readonly scanned_bytes: number;
  readonly total_records: number;
}

export interface Problem {
  readonly error: string;
  readonly error_type?: string;
  readonly position?: number;
  readonly hint?: string;
}

export interface Run {
  /** The query that ran; the editor's text may have changed since. */
  readonly query: string;
  /** The options of the request, which downloads repeat. */
  readonly options: { readonly time_zone: string; readonly allow_partial: boolean };
  readonly columns: readonly ResultColumn[];
  readonly rows: readonly ResultRow[];
  readonly progress?: Progress;
  readonly end?: { readonly truncated: boolean; readonly execution_time_ms: number };
  readonly warnings?: readonly string[];
  readonly hints?: readonly string[];
  readonly problem?: Problem;
  readonly isStopped?: boolean;
}

interface Line {
  readonly columns?: readonly ResultColumn[];
  readonly rows?: readonly (readonly (string | null)[])[];
  readonly progress?: Progress;
  readonly end?: Run['end'];
  readonly warnings?: readonly string[];
  readonly hints?: readonly string[];
  readonly error?: Problem;
}

/** Runs the query whenever it, the time zone or the page's generation changes. Returns its result so far. */
export function useRun(
  query: string,
  allowsPartial: boolean,
): { run: Run | undefined; isRunning: boolean; stop: () => void } {
  const [run, setRun] = useState<Run>();
  const [isRunning, setRunning] = useState(false);
  const controller = useRef<AbortController>(undefined);
  const stop = useCallback(() => controller.current?.abort(), []);

  const start = async (): Promise<void> => {
    const own = new AbortController();
    controller.current = own;
    const options = { time_zone: zoneName.value, allow_partial: allowsPartial };
    let current: Run = { query, options, columns: [], rows: [] };
    const change = (more: Partial<Run>): void => {
      current = { ...current, ...more };
      if (controller.current === own) setRun(current);
    };
    const onLine = ({ columns, rows, progress, end, warnings, hints, error }: Line): void => {
      if (columns !== undefined) change({ columns });
      if (progress !== undefined) change({ progress });
      if (end !== undefined) change({ end });
      if (warnings !== undefined) change({ warnings });
      if (hints !== undefined) change({ hints });
      if (error !== undefined) change({ problem: error });
      if (rows === undefined) return;
      const from = current.rows.length;
      change({ rows: [...current.rows, ...rows.map((cells, index) => ({ index: from + index, cells }))] });
    };
    setRunning(true);
    change({});
    try {
      const body = { query, ...options, format: 'events' };
      await requestLines<Line>('_sql', { method: 'POST', body, signal: own.signal }, onLine);
    } catch (error) {
      if (own.signal.aborted) change({ isStopped: true });
      else change({ problem: { error: (error as Error).message } });
    }
    if (controller.current === own) setRunning(false);
  };
  useEffect(() => {
    if (query.trim() !== '') void start();
    return stop;
  }, [query, allowsPartial, zoneName.value, generation.value]);

  const isAsked = run?.query === query;
  return { run: isAsked ? run : undefined, isRunning: isAsked && isRunning, stop };
}
