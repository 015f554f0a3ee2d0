import type { WebServices } from '../api/index.ts';
import { scanHints } from '../scan/index.ts';
import type { EngineEvent } from './engine-process.ts';
import { createEngines } from './engines.ts';
import type { EngineQuery } from './messages.ts';
import { SqlError } from './sql-error.ts';

export type QueryEvent =
  | Exclude<EngineEvent, { readonly kind: 'topics' }>
  /** How to make the query faster. Sent before the columns and rows. */
  | { readonly kind: 'hints'; readonly hints: readonly string[] };

/** Runs a query as Engines.run does, and adds the hints for a slow scan to its events, or to its timeout. */
export async function* runQuery(
  services: WebServices,
  query: EngineQuery,
  timeoutMs: number,
  signal: AbortSignal,
): AsyncGenerator<QueryEvent, void> {
  const events = services.host.shared.get(createEngines).run(services, query, timeoutMs, signal);
  let offsets: ReadonlyMap<string, number> = new Map();
  /** Set when the scan begins: the start of the engine takes long, but has nothing to do with the topic. */
  let startMs: number | undefined;
  let scannedRecords = 0;
  let isDue = true;
  const find = (): Promise<string[]> => {
    const scanned = new Map([...offsets].map(([topic, count]) => [topic, Math.min(count, scannedRecords)]));
    return scanHints(services, scanned, startMs === undefined ? 0 : performance.now() - startMs);
  };
  try {
    for await (const event of events) {
      if (event.kind === 'topics') {
        ({ offsets } = event);
        startMs ??= performance.now();
        continue;
      }
      if (event.kind === 'progress') scannedRecords = Math.max(scannedRecords, event.progress.scannedRecords);
      // In PostgreSQL's format, the rows are sent during the scan.
      else if (isDue && (query.format !== 'postgres' || event.kind === 'end')) {
        isDue = false;
        const hints = await find();
        if (hints.length > 0) yield { kind: 'hints', hints };
      }
      yield event;
    }
  } catch (error) {
    if (!(error instanceof SqlError && error.failure.type === 'Timeout')) throw error;
    throw new SqlError({ ...error.failure, hint: [error.failure.hint, ...(await find())].join('\n') });
  }
}
