/**
 * Benchmark of SQL over a topic: throughput of some queries, beside the same queries of DuckDB over an export of that topic, and the time
 * that producers wait while an expensive query runs. `node bench/sql.ts [records]` starts a server of its own in a temporary folder.
 */
import { spawn } from 'node:child_process';
import { createWriteStream, rmSync } from 'node:fs';
import { mkdtemp, rm, stat } from 'node:fs/promises';
import { availableParallelism, tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { DuckDBInstance } from '@duckdb/node-api';
import { KafkaClient, sendRecords } from '../src/client/index.ts';
import { createTopicsApi } from '../src/protocol/generated/create-topics.ts';
import { freePort } from '../test/free-port.ts';

const RECORDS = Number(process.argv[2] ?? 1_000_000);
const MB = 1_000_000;
const SENT_RECORDS = 20_000;
/** Times with and without a query take turns, because the machine's speed varies. */
const LATENCY_ROUNDS = 8;
const PRODUCING_MS = 2_000;
const PAUSE_MS = 5;
const RUNS = 3;

const QUERIES: readonly (readonly [name: string, query: string])[] = [
  ['count', 'select count(*) as n from orders'],
  ['one column', 'select sum(total) as total from orders'],
  ['filter', "select count(*) as n from orders where status = 'paid' and total > 500"],
  [
    'groups',
    'select customer, sum(total) as total, max(id) as last from orders group by customer order by total desc limit 10',
  ],
];
const EXPENSIVE = 'select customer, status, count(distinct note), sum(total) from orders group by all order by 4 desc';

const folder = await mkdtemp(join(tmpdir(), 'chronik-bench-sql-'));
const port = await freePort();
const search = await freePort();
const program = fileURLToPath(new URL('../bin/chronik-server', import.meta.url));
const args = [
  '--bind-addr',
  '127.0.0.1',
  '--kafka-port',
  String(port),
  '--search-port',
  String(search),
  '--metrics-port',
  '-1',
];
const server = spawn(program, [...args, '--data-dir', join(folder, 'data'), 'standalone'], { stdio: 'ignore' });
// A time limit or Ctrl-C must not leave the server behind.
for (const signal of ['SIGINT', 'SIGTERM'] as const)
  process.once(signal, () => {
    server.kill();
    server.once('exit', () => {
      rmSync(folder, { recursive: true, force: true });
      process.exit(1);
    });
  });
const kafka = new KafkaClient([{ host: '127.0.0.1', port }]);
const url = `http://127.0.0.1:${search}`;

try {
  await kafka.retry(() => kafka.metadata([]), 60_000).catch(() => sleep(10_000));
  const topics = ['orders', 'latency'].map((name) => ({
    name,
    numPartitions: 1,
    replicationFactor: 1,
    assignments: [],
    configs: [],
  }));
  await kafka.ask(createTopicsApi, { topics, timeoutMs: 30_000 });
  const bytes = await fill();
  print(`${RECORDS} records, ${Math.round(bytes / MB)} MB of JSON, ${availableParallelism()} processors`);
  await compareThroughput(bytes);
  await compareLatency();
} finally {
  kafka.close();
  const ended = new Promise((resolve) => server.once('exit', resolve));
  server.kill();
  await ended;
  await rm(folder, { recursive: true, force: true });
}

function print(line: string): void {
  process.stdout.write(`${line}\n`);
}

async function fill(): Promise<number> {
  let bytes = 0;
  for (let next = 0; next < RECORDS; next += SENT_RECORDS) {
    const records = Array.from({ length: Math.min(SENT_RECORDS, RECORDS - next) }, (_, index) => {
      const id = next + index;
      const order = {
        id,
        customer: `customer-${(id * 7919) % 1_000}`,
        total: ((id * 37) % 100_000) / 100,
        status: ['open', 'paid', 'sent'][id % 3],
        items: [{ sku: `a-${id % 500}`, count: id % 5 }],
        note: `note ${id % 10_000} with some text that nobody reads`,
      };
      const value = Buffer.from(JSON.stringify(order));
      bytes += value.length;
      return { timestamp: Date.now(), value };
    });
    await sendRecords(kafka, { topic: 'orders', partition: 0 }, records);
  }
  return bytes;
}

async function ask(query: string): Promise<void> {
  const body = JSON.stringify({ query, timeout_secs: 3_600 });
  const response = await fetch(`${url}/_sql`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body,
  });
  if (!response.ok) throw new Error(await response.text());
  await response.arrayBuffer();
}

async function fastest(work: () => Promise<unknown>): Promise<number> {
  let least = Number.POSITIVE_INFINITY;
  for (let run = 0; run < RUNS; run++) {
    const startMs = performance.now();
    await work();
    least = Math.min(least, performance.now() - startMs);
  }
  return least;
}

async function compareThroughput(bytes: number): Promise<void> {
  const files = await Promise.all(
    ['parquet', 'ndjson'].map(async (format) => {
      const file = join(folder, `orders.${format}`);
      const query =
        'select * exclude (_topic, _partition, _offset, _timestamp, _timestamp_type, _key, _value, _headers) from orders';
      const response = await fetch(`${url}/_sql?${new URLSearchParams({ query, format, timeout_secs: '3600' })}`);
      await pipeline(Readable.fromWeb(response.body as never), createWriteStream(file));
      return [format, file, (await stat(file)).size] as const;
    }),
  );
  print(files.map(([format, , size]) => `${format} export: ${Math.round(size / MB)} MB`).join(', '));
  const threads = String(Math.max(1, Math.floor(availableParallelism() / 2)));
  const duck = await (await DuckDBInstance.create(':memory:', { threads })).connect();
  print('query        topic                        DuckDB over Parquet   DuckDB over NDJSON');
  for (const [name, query] of QUERIES) {
    const own = await fastest(() => ask(query));
    const others: number[] = [];
    for (const [, file] of files)
      others.push(await fastest(() => duck.run(query.replace('from orders', `from '${file}'`))));
    const rate = `${(RECORDS / own / 1_000).toFixed(2)} M records/s, ${Math.round(bytes / own / 1_000)} MB/s`;
    print(
      `${name.padEnd(12)} ${rate.padEnd(28)} ${others.map((ms) => `${Math.round(ms)} ms (topic: ${Math.round(own)} ms)`.padEnd(21)).join(' ')}`,
    );
  }
}

/** How long a producer waits for its acknowledgement, alone and while an expensive query runs again and again. */
async function compareLatency(): Promise<void> {
  await ask(EXPENSIVE);
  const alone: number[] = [];
  const busy: number[] = [];
  let queries = 0;
  for (let round = 0; round < LATENCY_ROUNDS; round++) {
    alone.push(...(await produceLatencies()));
    let isOver = false;
    const asking = (async () => {
      for (; !isOver; queries++) await ask(EXPENSIVE);
    })();
    busy.push(...(await produceLatencies()));
    isOver = true;
    await asking;
  }
  for (const [name, ms] of [
    ['alone', alone],
    [`with a query (${queries} of them)`, busy],
  ] as const)
    print(`produce ${name}: p50 ${percentile(ms, 0.5)} ms, p99 ${percentile(ms, 0.99)} ms`);
}

async function produceLatencies(): Promise<number[]> {
  const value = Buffer.alloc(1_000, 'x');
  const latencies: number[] = [];
  for (const endMs = performance.now() + PRODUCING_MS; performance.now() < endMs; ) {
    const startMs = performance.now();
    await sendRecords(kafka, { topic: 'latency', partition: 0 }, [{ timestamp: Date.now(), value }]);
    latencies.push(performance.now() - startMs);
    await sleep(PAUSE_MS);
  }
  return latencies;
}

function percentile(values: readonly number[], share: number): string {
  return values.toSorted((a, b) => a - b)[Math.floor(values.length * share)]!.toFixed(2);
}
