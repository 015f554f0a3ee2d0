// Generated logs of containers, with searches that an operator sends. Each line follows from its number.

const FIRST_MS = Date.UTC(2026, 5, 1);
/** The time from one line to the next. */
const STEP_MS = 20;
const APPS = ['api', 'auth', 'billing', 'cart', 'images', 'ingress', 'orders', 'reports', 'scheduler', 'worker'];
const CLIENTS = ['Mozilla/5.0 (X11; Linux x86_64) Firefox/141.0', 'okhttp/4.12.0', 'curl/8.5.0', 'Go-http-client/2.0'];

export function hash(line: number, salt: number): number {
  let x = Math.imul(line ^ Math.imul(salt + 1, 0x9e3779b9), 0x85ebca6b);
  x = Math.imul(x ^ (x >>> 13), 0xc2b2ae35);
  return (x ^ (x >>> 16)) >>> 0;
}

/** Small numbers are more frequent. */
export const skewed = (line: number, salt: number, limit: number): number =>
  Math.floor(limit ** (hash(line, salt) / 2 ** 32));
export const timeOf = (line: number): string => new Date(FIRST_MS + line * STEP_MS).toISOString();
const requestOf = (line: number): string => `r${hash(line, 1).toString(36)}x${hash(line, 2).toString(36)}`;

function messageOf(line: number): readonly [level: string, text: string] {
  const [kind, id, ms] = [hash(line, 3) % 100, skewed(line, 4, 5_000_000), skewed(line, 5, 3_000)];
  if (kind < 55) return ['INFO', `GET /v2/items/${id}?page=${kind} 200 ${ms}ms ${CLIENTS[kind % CLIENTS.length]}`];
  if (kind < 80) return ['INFO', `Job ${id} of queue q${kind} finished after ${ms} ms`];
  if (kind < 92) return ['DEBUG', `Renewed the lease of session ${id}, which now expires in ${ms} seconds`];
  if (kind < 98) return ['WARN', `Pool is exhausted: ${kind} requests have waited ${ms} ms for a connection`];
  return ['ERROR', `java.sql.SQLException: deadlock detected while updating row ${id} at Store.save(Store.java:${ms})`];
}

export function logLine(line: number): string {
  const [level, message] = messageOf(line);
  const app = APPS[skewed(line, 6, APPS.length + 1) - 1];
  const [pod, address] = [hash(line, 7) % 12, skewed(line, 8, 60_000)];
  return (
    `{"time":"${timeOf(line)}","level":"${level}","request":"${requestOf(line)}","message":"${message}",` +
    `"client":"10.8.${address >> 8}.${address & 255}","bytes":${skewed(line, 9, 900_000)},` +
    `"kubernetes":{"namespace":"shop","app":"${app}","pod":"${app}-6d9f7c-${pod}"}}`
  );
}

/** Each has the number of its round in it, so that no cache knows the answer. */
export function logSearches(lines: number): Readonly<Record<string, (round: number) => object>> {
  const since = (line: number) => ({ range: { time: { gte: timeOf(line) } } });
  const count = (query: object) => ({ size: 0, track_total_hits: true, query });
  const both = (must: object, round: number) => ({ bool: { must, filter: since(round) } });
  const by = (query: object, aggregation: object) => ({ ...count(query), aggs: { by: aggregation } });
  return {
    'a rare word': (round) => ({ query: { match: { request: requestOf(hash(round, 10) % lines) } } }),
    'a word, the newest 50': (round) => ({
      size: 50,
      query: both({ match: { message: 'deadlock' } }, round),
      sort: [{ time: 'desc' }],
    }),
    'a phrase, counted': (round) => count(both({ match_phrase: { message: 'pool is exhausted' } }, round)),
    'a prefix, counted': (round) => count({ prefix: { message: `${100 + round}` } }),
    'warnings by hour': (round) =>
      by(both({ term: { 'level.keyword': 'WARN' } }, round), {
        date_histogram: { field: 'time', fixed_interval: '1h' },
      }),
    'the last 100,000 lines by pod': (round) =>
      by(since(lines - 100_000 + round), { terms: { field: 'kubernetes.pod.keyword', size: 200 } }),
    'the busiest clients': (round) =>
      by(since(round), { terms: { field: 'client.keyword', size: 5, shard_size: 1_000 } }),
  };
}
