import { setTimeout as sleep } from 'node:timers/promises';
import { answerOf } from './answer.ts';
import type { Search, SearchEngine } from './engine.ts';

/** Intervals between lines, chosen so that early hits appear soon and long searches send little. */
const FIRST_MS = 60;
const INTERVAL_MS = 300;

/**
 * Streams the response as JSON lines. Each is a complete response for the records searched so far, with `progress`.
 * `is_running` is false in the last line.
 */
export async function* streamAnswer(
  engine: SearchEngine,
  search: Search,
  signal: AbortSignal,
  hasTexts: boolean,
): AsyncGenerator<string, void> {
  const { running, startMs } = search;
  let isRunning = true;
  let failure: unknown;
  const run = engine.run(search, signal).catch((error: unknown) => {
    failure = error ?? new Error('the search has failed');
  });
  const ended = run.finally(() => {
    isRunning = false;
  });
  const line = (): string => {
    const { scannedRecords, scannedBytes, indexedRecords, totalRecords } = running.progress();
    const progress = {
      scanned_records: scannedRecords,
      scanned_bytes: scannedBytes,
      indexed_records: indexedRecords,
      total_records: totalRecords,
    };
    const more = { progress, is_running: isRunning, is_complete: running.isComplete };
    return `${answerOf(running, performance.now() - startMs, more, hasTexts)}\n`;
  };
  for (let waitMs = FIRST_MS; ;) {
    await Promise.race([ended, sleep(waitMs, undefined, { ref: false })]);
    if (signal.aborted) return;
    if (failure !== undefined) throw failure;
    const isLast = !isRunning;
    const startLineMs = performance.now();
    const text = line();
    // Merging large aggregations is slow, so leave time for other requests.
    waitMs = Math.max(INTERVAL_MS, 10 * (performance.now() - startLineMs));
    yield text;
    if (isLast) return;
  }
}
