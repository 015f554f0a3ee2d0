// Worker thread that writes this node's parts.

import { rmSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parentPort, workerData } from 'node:worker_threads';
import { Channel } from '../../../base/index.ts';
import { Fetcher } from '../../../client/index.ts';
import { Decoder } from '../../../decoding/index.ts';
import { remoteSchemas } from '../../../schemas/index.ts';
import type { SearchablePartition } from '../../api/index.ts';
import { LINK_FOLDER, MARKS_FOLDER, namesIn } from '../parts/names.ts';
import { DiskBudget, type Room } from './disk-budget.ts';
import { ownNetwork } from './log-records.ts';
import type { FromThread, HostMethods, IndexerMethods, IndexerSetup, PartitionState, ToIndexer } from './messages.ts';
import { type IndexTools, PartitionIndex } from './partition-index.ts';

/** A partition that is not listed for this long has left this node, or no longer needs an index. */
const FORGET_MS = 60_000;
const PAUSE_WITHOUT_RECORDS_MS = 500;
const PAUSE_AFTER_ERROR_MS = 5_000;
const REPORT_MS = 1_000;
const EVICTION_WARNING_MS = 86_400_000;
/** Evicted parts are built again while the store could grow by this share besides, so that they are not evicted at once. */
const HEADROOM = 0.1;

interface Followed {
  readonly index: PartitionIndex;
  readonly topicId: string;
  readonly title: string;
  namedMs: number;
  /** End of the pause after an error. */
  pausedUntilMs: number;
}

const { folder, facts, partRows, figures } = workerData as IndexerSetup;
const budget = new DiskBudget(figures);
const channel = new Channel<HostMethods & IndexerMethods>(tell);
const network = ownNetwork(facts, 'chronik-search', (request) => channel.call('relay', request));
const tools: IndexTools = {
  leaderParts: (which) => channel.call('leaderParts', which),
  partChunk: (chunk) => channel.call('partChunk', chunk),
  readObject: (range) => channel.call('readObject', range),
  downloadObject: (object) => channel.call('downloadObject', object),
  uploadTurn: (bytes) => channel.call('uploadTurn', bytes),
  listObjects: (which) => channel.call('listObjects', which),
  putObject: (object) => channel.call('putObject', object),
  transfer: { isBusy: false },
  onExchanged(problem) {
    if (problem !== undefined) tell({ kind: 'problem', message: problem });
    // Not only between steps, which can take seconds: queries may be waiting for stubs.
    exchange();
    if (withoutStubs.values().some((index) => index.hasStubs)) tellStates();
    wake.resolve();
  },
  network,
  fetcher: new Fetcher(network),
  decoder: new Decoder(remoteSchemas(channel), { followsCurrentSchema: true }),
  partRows,
  onDamage: (path: string) =>
    tell({
      kind: 'problem',
      message: `the search index file ${path} is damaged or of another release, and is built again`,
    }),
};
const followed = new Map<string, Followed>();
const signal = new AbortController().signal;
/** Time of the latest list of partitions. */
let listedMs = 0;
/** End of the pause after an index could not be opened. */
let openAgainMs = 0;
let wake = Promise.withResolvers<void>();

function tell(message: FromThread): void {
  parentPort!.postMessage(message);
}

function nameOf({ topicId, partition }: SearchablePartition): string {
  return `${topicId}-${partition}`;
}

function update(partitions: readonly SearchablePartition[]): void {
  const nowMs = performance.now();
  if (nowMs >= openAgainMs) for (const each of partitions) if (!followed.has(nameOf(each))) open(each, nowMs);
  for (const partition of partitions) {
    const entry = followed.get(nameOf(partition));
    if (entry === undefined) continue;
    entry.namedMs = nowMs;
    attempt(() => entry.index.update(partition));
  }
  listedMs = nowMs;
  for (const [name, { index, namedMs }] of followed) {
    if (nowMs - namedMs < FORGET_MS) continue;
    index.delete();
    followed.delete(name);
  }
  if (nowMs > FORGET_MS) deleteStrangers(new Set(partitions.map(nameOf)));
}

/** An index that cannot be opened now keeps its files, and does not hold up the others. */
function open(partition: SearchablePartition, nowMs: number): void {
  const name = nameOf(partition);
  try {
    const index = new PartitionIndex(join(folder, name), partition, tools);
    const title = `${partition.topic}-${partition.partition}`;
    withoutStubs.add(index);
    followed.set(name, { index, topicId: partition.topicId, title, namedMs: nowMs, pausedUntilMs: 0 });
  } catch (error) {
    openAgainMs = nowMs + PAUSE_AFTER_ERROR_MS;
    const problem = `cannot open the search index in ${join(folder, name)}: ${(error as Error).message}`;
    tell({ kind: 'problem', message: `${problem}. Trying again; delete the folder to have the index rebuilt` });
  }
}

/** Deletes the folders of partitions that left this node while it was not running. */
function deleteStrangers(listed: ReadonlySet<string>): void {
  for (const name of namesIn(folder))
    if (name !== LINK_FOLDER && name !== MARKS_FOLDER && !followed.has(name) && !listed.has(name))
      rmSync(join(folder, name), { recursive: true, force: true });
}

function attempt(work: () => void): void {
  try {
    work();
  } catch (error) {
    tell({ kind: 'problem', message: `cannot use the search index in ${folder}: ${(error as Error).message}` });
  }
}

/** Messages take effect between steps, so that no file is deleted while it is written. */
let listed: readonly SearchablePartition[] | undefined;
let queried: ReadonlySet<string> = new Set();
const invalid = new Map<string, boolean>();

parentPort!.on('message', (message: ToIndexer) => {
  if (channel.receive(message)) return;
  if (message.kind === 'partitions') ({ partitions: listed, queried } = message);
  else invalid.set(message.path, message.kind === 'damaged');
  wake.resolve();
});

function takeMessages(): void {
  const partitions = listed;
  listed = undefined;
  if (partitions !== undefined) attempt(() => update(partitions));
  for (const [path, isDamaged] of invalid)
    attempt(() => followed.get(basename(dirname(path)))?.index.dropPath(path, isDamaged));
  invalid.clear();
}

const ROOM_MESSAGES: Readonly<Record<Room, string>> = {
  enough: 'search indexes go on',
  none: 'search indexes wait, and new records are scanned: the disk is almost full, or other derived data takes half of it',
  short: 'search indexes are deleted, and records are scanned: the log needs the last space of the disk',
};
const EVICTION_MESSAGE =
  'the oldest parts of the search indexes leave the disk, and their records are scanned: add disk space, or shorten the retention';
let room: Room = 'enough';
let reportedMs = Number.NEGATIVE_INFINITY;
let warnedMs = Number.NEGATIVE_INFINITY;

/** The indexes that were last reported without their stubs. */
let withoutStubs = new Set<PartitionIndex>();

function tellStates(): { readonly index: PartitionIndex; readonly state: PartitionState }[] {
  const all = [...followed.values()].map(({ index }) => ({ index, state: index.state() }));
  withoutStubs = new Set(all.flatMap(({ index, state }) => (state.hasStubs ? [] : index)));
  tell({ kind: 'states', states: all.map(({ state }) => state) });
  return all;
}

/** The partitions take turns, since only one of them can upload at a time. */
let turn = 0;

function exchange(): void {
  // The files of a deleted topic must not return to the object store.
  const all = [...followed.values()].filter(({ namedMs }) => namedMs >= listedMs && room !== 'short');
  turn++;
  for (const at of all.keys()) attempt(() => all[(at + turn) % all.length]!.index.exchange());
}

/** Reports the states, and keeps the indexes within their share of the disk. */
function report(): void {
  if (performance.now() - reportedMs < REPORT_MS) return;
  reportedMs = performance.now();
  const sizes = new Map(tellStates().map(({ index, state }) => [index, state.sizeBytes]));
  const before = room;
  try {
    makeRoom(sizes);
  } finally {
    room = budget.room(folder);
    if (room !== before) tell({ kind: 'problem', message: ROOM_MESSAGES[room] });
  }
}

/** The oldest parts of the largest indexes leave the disk, so that new records of all topics are indexed. */
function makeRoom(sizes: Map<PartitionIndex, number>): void {
  const all = [...sizes.keys()];
  let bytes = sizes.values().reduce((sum, size) => sum + size, 0);
  budget.note('parts', bytes);
  const spareBytes = budget.spareBytes(folder);
  for (const index of all) index.refillBytes = (spareBytes - HEADROOM * bytes) / 2;
  // Parts stay if even an empty store would have no room, unless the log needs their space.
  const goals: readonly Room[] = spareBytes + bytes > 0 ? ['enough'] : ['enough', 'none'];
  while (sizes.size > 0 && !goals.includes(budget.room(folder))) {
    const [largest, size] = sizes.entries().reduce((a, b) => (b[1] > a[1] ? b : a));
    const { bytes: freed, isStored } = largest.evictOldest();
    if (freed === 0) sizes.delete(largest);
    else sizes.set(largest, size - freed);
    bytes -= freed;
    budget.note('parts', bytes);
    if (freed === 0 || isStored || performance.now() - warnedMs < EVICTION_WARNING_MS) continue;
    warnedMs = performance.now();
    tell({ kind: 'problem', message: EVICTION_MESSAGE });
  }
  if (budget.room(folder) === 'short') for (const index of all) index.dropAll();
}

/** One step for each partition that has something to do. Returns whether any had. */
async function round(step: (entry: Followed) => boolean | Promise<boolean>): Promise<boolean> {
  let isBusy = false;
  for (const [name, entry] of followed) {
    takeMessages();
    attempt(report);
    if (room !== 'enough' || !followed.has(name) || entry.pausedUntilMs > performance.now()) continue;
    try {
      if (await step(entry)) isBusy = true;
    } catch (error) {
      entry.pausedUntilMs = performance.now() + PAUSE_AFTER_ERROR_MS;
      tell({
        kind: 'problem',
        message: `the search index of ${entry.title} does not advance: ${(error as Error).message}`,
      });
    }
  }
  return isBusy;
}

async function follow(entry: Followed): Promise<boolean> {
  const use = queried.has(entry.topicId) ? 'queried' : 'unused';
  if (!entry.index.isBehind || entry.index.isEarly(use)) return false;
  // Each fetch from a deleted topic would hold up the other indexes until its retries end.
  if (entry.namedMs < listedMs) return false;
  const hasAdvanced = await entry.index.follow(signal, use);
  if (!hasAdvanced) entry.pausedUntilMs = performance.now() + PAUSE_WITHOUT_RECORDS_MS;
  return hasAdvanced;
}

for (;;) {
  wake = Promise.withResolvers();
  takeMessages();
  exchange();
  const isBusy = (await round(follow)) || (await round(({ index }) => index.tidy()));
  attempt(report);
  // Yield, because messages are received only between steps.
  await (isBusy ? sleep(0) : wake.promise);
}
