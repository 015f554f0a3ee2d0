import type { Subject } from '../comparison/setups.ts';
import type { Figures } from '../metrics.ts';

/** Produce requests that a Java producer has in flight for each node. */
const IN_FLIGHT = 5;
const SERIES = {
  requests: /^chronik_request_duration_seconds_count\{.*"Produce".*\} (\S+)$/m,
  requestSeconds: /^chronik_request_duration_seconds_sum\{.*"Produce".*\} (\S+)$/m,
  writes: /^chronik_wal_sync_duration_seconds_count\S* (\S+)$/m,
  writeSeconds: /^chronik_wal_sync_duration_seconds_sum\S* (\S+)$/m,
};

async function counters({ bootstrap }: Subject): Promise<Figures> {
  const port = Number(bootstrap.split(',')[0]!.split(':')[1]) + 1000;
  const text = await (await fetch(`http://127.0.0.1:${port}/metrics`)).text();
  const values = Object.entries(SERIES).map(([name, pattern]) => [name, Number(pattern.exec(text)?.[1] ?? 0)]);
  return { ...Object.fromEntries(values), ms: performance.now() };
}

/**
 * Adds where the time of a produce request goes, as means from the metrics of the first node. `cycleMs` follows from
 * Little's law; what `inServerMs` leaves of it is spent in the client and in the sockets.
 */
export async function withRequestTime(
  subject: Subject,
  producers: number,
  load: () => Promise<Figures>,
): Promise<Figures> {
  const before = await counters(subject);
  const figures = await load();
  const after = await counters(subject);
  const grown = (name: string): number => after[name]! - before[name]!;
  return {
    ...figures,
    cycleMs: (producers * IN_FLIGHT * grown('ms')) / grown('requests'),
    inServerMs: (1000 * grown('requestSeconds')) / grown('requests'),
    walWriteMs: (1000 * grown('writeSeconds')) / grown('writes'),
    requestsPerWrite: grown('requests') / grown('writes'),
  };
}
