// Worker thread of a Scanner: looks through one slice of a partition at a time.
import { parentPort, workerData } from 'node:worker_threads';
import { Channel, HttpError, lowerThreadPriority } from '../../base/index.ts';
import type { KafkaClient } from '../../client/index.ts';
import { remoteSchemas, type SchemaMethods } from '../../schemas/index.ts';
import { statusOf } from '../api/index.ts';
import type { MakeMatcher, Matcher } from './matcher.ts';
import { PartitionReader } from './reading/partition-reader.ts';
import { readBlocking } from './reading/segment-file.ts';
import { UserClients } from './user-clients.ts';
import { CallWatch } from './work/call-watch.ts';
import type { ScanMethods, ScanTask, SliceOrder, SliceResult } from './work/messages.ts';
import { SliceScan } from './work/slice-scan.ts';
import { WatchedMatcher } from './work/watched-matcher.ts';

/** Added to the niceness of the web process, which is above that of the server. */
const NICENESS = 5;
/** Time between two summaries of a matcher. */
const SUMMARY_MS = 250;

interface TaskState {
  readonly matcher: Promise<Matcher | undefined>;
  summaryMs: number;
}

const tasks = new Map<number, TaskState>();
const clients = new UserClients('chronik-scan');
const watch = new CallWatch(workerData as SharedArrayBuffer);
const methods: ScanMethods = {
  scan: (order) => clients.use(order.task.source.address, (kafka) => scanSlice(kafka, order)).catch(withStatus),
  finish: (taskId) => finish(taskId).catch(withStatus),
};
const channel = new Channel<SchemaMethods>((message) => {
  const bytes = (message as { readonly value?: Partial<SliceResult> }).value?.packed?.bytes;
  parentPort!.postMessage(message, bytes === undefined ? [] : [bytes.buffer]);
}, methods);
const schemas = remoteSchemas(channel);

function taskState(task: ScanTask): TaskState {
  const known = tasks.get(task.id);
  if (known !== undefined) return known;
  const state = { matcher: makeMatcher(task), summaryMs: performance.now() };
  tasks.set(task.id, state);
  return state;
}

async function makeMatcher({ matcher }: ScanTask): Promise<Matcher | undefined> {
  if (matcher === undefined) return undefined;
  const program = (await import(matcher.program)) as { default: MakeMatcher };
  return program.default(matcher.parameter, { schemas });
}

async function scanSlice(kafka: KafkaClient, order: SliceOrder): Promise<SliceResult> {
  const { task, range } = order;
  const { topic, topicId, readUncommitted, source } = task;
  const state = taskState(task);
  const matcher = await state.matcher;
  const { partition } = range;
  const flushedOffset = source.flushedOffsets?.[partition] ?? -1;
  const { dataDir } = source;
  const local = dataDir === null ? undefined : { dataDir, flushedOffset, read: readBlocking, reusesBuffers: true };
  const read = { topic, topicId, partition, readUncommitted, held: source.held?.get(partition) };
  const reader = new PartitionReader(kafka, read, range, local);
  try {
    const watched = new WatchedMatcher(matcher, watch, topic, partition);
    const result = await new SliceScan(order, reader, watched).run();
    if (matcher?.summary === undefined) return result;
    if (performance.now() - state.summaryMs < SUMMARY_MS) return { ...result, hasSummary: true };
    state.summaryMs = performance.now();
    return { ...result, hasSummary: true, summary: matcher.summary() };
  } finally {
    reader.close();
  }
}

async function finish(taskId: number): Promise<unknown> {
  const state = tasks.get(taskId);
  tasks.delete(taskId);
  const matcher = await state?.matcher.catch(() => undefined);
  return matcher?.summary?.();
}

function withStatus(error: unknown): never {
  throw new HttpError(statusOf(error), error instanceof Error ? error.message : String(error));
}

parentPort!.on('message', (message) => channel.receive(message));

lowerThreadPriority(NICENESS);
