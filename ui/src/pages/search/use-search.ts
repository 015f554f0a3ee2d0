import { useCallback, useEffect, useRef, useState } from 'preact/hooks';
import type { AnswerNotes } from '../../components/index.ts';
import { keep, kept } from '../../kept.ts';
import { generation } from '../../load.ts';
import { requestLines, withQuery } from '../../request.ts';

export interface Hit {
  readonly _index: string;
  /** JSON text: numbers keep all their digits. */
  readonly _source: string;
  readonly highlight?: Readonly<Record<string, readonly string[]>>;
  readonly sort: readonly unknown[];
}

/** `topic-partition-offset`. Unlike `_id`, no document can choose it. */
export function placeOf({ sort }: Hit): string {
  return String(sort.at(-1));
}

export interface RecordPlace {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
}

export function recordOf(hit: Hit): RecordPlace {
  const [, partition, offset] = /-(\d+)-(\d+)$/.exec(placeOf(hit))!.map(Number);
  return { topic: hit._index, partition: partition!, offset: offset! };
}

export interface Bucket {
  readonly key: number | string;
  readonly doc_count: number;
}

export interface Answer extends AnswerNotes {
  readonly took: number;
  readonly timed_out: boolean;
  readonly hits: {
    readonly total?: { readonly value: number; readonly relation: 'eq' | 'gte' };
    readonly hits: readonly Hit[];
  };
  readonly aggregations?: {
    readonly times: { readonly buckets: readonly Bucket[]; readonly interval: string };
    readonly topics: { readonly buckets: readonly Bucket[]; readonly sum_other_doc_count: number };
  };
  readonly progress: {
    readonly scanned_records: number;
    readonly indexed_records: number;
    readonly total_records: number;
  };
  readonly is_running: boolean;
  readonly is_complete: boolean;
}

export interface Search {
  readonly answer: Answer | undefined;
  readonly error: Error | undefined;
  readonly isRunning: boolean;
  readonly stop: () => void;
}

type Line = Answer | { readonly error: { readonly reason: string } };

export function searchPath(topics: string): string {
  return topics === '' ? '_search' : `${encodeURIComponent(topics)}/_search`;
}

/** Sends a search and calls `onAnswer` with each partial response. */
export async function runSearch(
  topics: string,
  body: unknown,
  signal: AbortSignal,
  onAnswer: (answer: Answer) => void,
): Promise<void> {
  await requestLines<Line>(
    withQuery(searchPath(topics), { stream: true, values: 'text' }),
    { method: 'POST', body, signal },
    (line) => {
      if ('error' in line) throw new Error(line.error.reason);
      onAnswer(line);
    },
  );
}

/** Searches whenever `body`, a JSON text, changes. An undefined body sends no request. Back shows the former answer. */
export function useSearch(topics: string, body: string | undefined): Search {
  const [answer, setAnswer] = useState<Answer>();
  const [error, setError] = useState<Error>();
  const [isRunning, setRunning] = useState(body !== undefined);
  const running = useRef<AbortController>(undefined);
  useEffect(() => {
    setError(undefined);
    // The previous search's hits would look like matches.
    const key = JSON.stringify([topics, body, generation.value]);
    let last = kept<Answer>(key);
    setAnswer(last);
    setRunning(body !== undefined && last === undefined);
    if (body === undefined || last !== undefined) return;
    const controller = new AbortController();
    running.current = controller;
    const onAnswer = (answer: Answer): void => {
      last = answer;
      setAnswer(answer);
    };
    runSearch(topics, JSON.parse(body), controller.signal, onAnswer).then(
      () => {
        if (controller.signal.aborted) return;
        keep(key, last);
        setRunning(false);
      },
      (reason: Error) => {
        if (controller.signal.aborted) return;
        setRunning(false);
        setAnswer(undefined);
        setError(reason);
      },
    );
    return () => controller.abort();
  }, [topics, body, generation.value]);
  const stop = useCallback(() => {
    running.current?.abort();
    setRunning(false);
  }, []);
  return { answer, error, isRunning, stop };
}
