// The SQL engine's process. It runs one query at a time at low priority, and can crash or be killed without affecting
// others.
import { createReadStream, existsSync, readdirSync, rmSync } from 'node:fs';
import { mkdir, rm, stat } from 'node:fs/promises';
import { getPriority, setPriority } from 'node:os';
import { join } from 'node:path';
import { Channel } from '../../base/index.ts';
import { KafkaClient } from '../../client/index.ts';
import { Decoder } from '../../decoding/index.ts';
import { remoteSchemas } from '../../schemas/index.ts';
import { statusOf } from '../api/index.ts';
import type { ScanSource } from '../scan/index.ts';
import { Catalog } from './engine/catalog.ts';
import { DuckThread } from './engine/duck-thread.ts';
import type { EngineParts } from './engine/parts.ts';
import { QueryRun } from './engine/query-run.ts';
import { type Piece, RowOutbox } from './engine/row-outbox.ts';
import type { EngineQuery, EngineQuestions, EngineStart, FromEngine, SqlFailure, ToEngine } from './messages.ts';
import { PostgresQueries } from './postgres/postgres-run.ts';
import { SqlError } from './sql-error.ts';

const THREADS = '/proc/self/task';
const FILE_PIECE_BYTES = 256 * 1024;

const channel = new Channel<EngineQuestions>(send);
let parts: Promise<EngineParts> | undefined;
let running: AbortController | undefined;
let folder = '';
let outbox: RowOutbox | undefined;
let postgresQueries: PostgresQueries | undefined;

process.on('message', (message: ToEngine) => {
  if (channel.receive(message)) return;
  if (message.kind === 'start') {
    parts = open(message.start);
    // The next query reports the error.
    parts.catch(() => {});
  } else if (message.kind === 'query') void run(message.query);
  else if (message.kind === 'cancel') running?.abort();
  else outbox?.taken();
});
process.on('disconnect', () => {
  // Normally the parent removes the folder, but it may have crashed.
  if (folder !== '') rmSync(folder, { recursive: true, force: true });
  process.exit(0);
});
for (const signal of ['SIGINT', 'SIGTERM'] as const) process.on(signal, () => {});

function send(message: FromEngine): void {
  // Ignore failures: they mean that the parent is gone, and `disconnect` follows.
  process.send?.(message, undefined, undefined, () => {});
}

async function open({ address, limits, folder: own, linkFolder }: EngineStart): Promise<EngineParts> {
  folder = own;
  const results = join(own, 'results');
  await mkdir(results, { recursive: true });
  const duck = new DuckThread({ ...limits, spillFolder: join(own, 'spill'), outputFolder: results, linkFolder });
  const kafka = new KafkaClient([address], 'chronik-sql');
  const schemas = remoteSchemas(channel);
  const decoder = new Decoder(schemas, { needsRegistry: true, followsCurrentSchema: true });
  await duck.ready;
  // Lower the priority only now: on a busy machine, loading the engine would exceed the first query's timeout.
  lowerPriority(limits.niceness);
  const findSource = (topic: string): Promise<ScanSource> => channel.call('source', topic);
  const store = linkFolder === null ? undefined : storeIn(linkFolder);
  return {
    store,
    duck,
    kafka,
    decoder,
    send,
    findSource,
    findMarks: (question) => channel.call('marks', question),
    views: () => channel.call('views', null),
    compacted: (topics) => channel.call('compacted', topics),
    catalog: new Catalog(kafka, findSource, decoder, schemas, (topic) => channel.call('timeFields', topic)),
  };
}

function storeIn(linkFolder: string): EngineParts['store'] {
  return {
    folder: linkFolder,
    partitionsOf: (which) => channel.call('storedPartitions', which),
    fill: (filling) => channel.call('fillPart', filling),
    invalidate: (file) => void channel.call('invalidFile', file).catch(() => {}),
    report: (problem) => void channel.call('storeProblem', problem).catch(() => {}),
  };
}

/** On Linux each thread has its own priority, which new threads inherit. */
function lowerPriority(niceness: number): void {
  const threads = existsSync(THREADS) ? readdirSync(THREADS).map(Number) : [process.pid];
  for (const thread of threads) {
    try {
      setPriority(thread, Math.max(niceness, getPriority(thread)));
    } catch {
      // The thread has ended, or the change is not permitted.
    }
  }
}

async function run(query: EngineQuery): Promise<void> {
  const controller = new AbortController();
  running = controller;
  outbox = new RowOutbox(send, controller.signal);
  const file = join(folder, 'results', 'result.parquet');
  const watch = query.format === 'parquet' ? watchSize(file, query.bytesMax, controller) : undefined;
  try {
    const all = await parts!;
    all.decoder.expireSchemas();
    const { postgres } = query;
    postgresQueries ??= new PostgresQueries(all);
    const work =
      postgres === undefined
        ? new QueryRun(all, query, controller.signal).run(outbox, file)
        : postgresQueries.run({ ...query, postgres }, outbox, controller.signal);
    const end = await work.finally(() => {
      if (all.store !== undefined) rmSync(all.store.folder, { recursive: true, force: true });
    });
    if (query.format === 'parquet') await outbox.sendAll(piecesOf(file));
    send({ kind: 'end', end });
  } catch (error) {
    send({ kind: 'failed', failure: failureOf(controller.signal.aborted ? controller.signal.reason : error) });
  } finally {
    clearInterval(watch);
    if (query.format === 'parquet') await rm(file, { force: true });
  }
}

function failureOf(error: unknown): SqlFailure {
  if (error instanceof SqlError) return error.failure;
  const message = error instanceof Error ? error.message : String(error);
  return { status: statusOf(error), type: 'QueryError', message };
}

function watchSize(file: string, bytesMax: number, controller: AbortController): NodeJS.Timeout {
  return setInterval(async () => {
    const size = await stat(file).then(
      (found) => found.size,
      () => 0,
    );
    const message = `the Parquet file is larger than ${Math.round(bytesMax / 1024 / 1024)} MB`;
    if (size > bytesMax) controller.abort(new SqlError({ status: 400, type: 'ResultTooLarge', message }));
  }, 500);
}

async function* piecesOf(file: string): AsyncGenerator<Piece, void> {
  for await (const bytes of createReadStream(file, { highWaterMark: FILE_PIECE_BYTES })) yield { bytes, rowCount: 0 };
}
