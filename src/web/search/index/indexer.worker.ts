// Low-priority worker thread that writes this node's search indexes.

import { readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parentPort, workerData } from 'node:worker_threads';
import { Channel, lowerThreadPriority } from '../../../base/index.ts';
import { Fetcher, KafkaClient } from '../../../client/index.ts';
import { Decoder } from '../../../decoding/index.ts';
import { remoteSchemas } from '../../../schemas/index.ts';
import { nodeNetwork, type SearchablePartition } from '../../api/index.ts';
import { DiskSpace } from './disk-space.ts';
import type { FromIndexer, HostMethods, ToIndexer, WorkerSetup } from './messages.ts';
import { PartitionIndex } from './partition-index.ts';

/** Idle time after which files are closed. */
const RELEASE_MS = 30_000;
/** A partition that is not listed for this long has left this node, or no longer needs an index. */
const FORGET_MS = 60_000;
const PAUSE_WITHOUT_RECORDS_MS = 500;
const PAUSE_AFTER_ERROR_MS = 5_000;
const REPORT_MS = 1_000;

interface Followed {
  readonly index: PartitionIndex;
  namedMs: number;
  busyMs: number;
  /** End of the pause after an error. */
  pausedUntilMs: number;
}

const { folder, facts, fileRecords } = workerData as WorkerSetup;
const channel = new Channel<HostMethods>(tell);
const network =
  facts.login === undefined
    ? new KafkaClient([facts.kafka], 'chronik-search')
    : nodeNetwork(facts.nodeId, (request) => channel.call('relay', request));
const tools = {
  network,
  fetcher: new Fetcher(network),
  decoder: new Decoder(remoteSchemas(channel), { followsCurrentSchema: true }),
  fileRecords,
  onDamage: (path: string) =>
    tell({ kind: 'problem', message: `the search index file ${path} is damaged or outdated, and is built again` }),
};
const followed = new Map<string, Followed>();
lowerThreadPriority();
const signal = new AbortController().signal;
/** Time of the latest list of partitions. */
let listedMs = 0;
/** End of the pause after an index could not be opened. */
let openAgainMs = 0;
let wake = Promise.withResolvers<void>();

function tell(message: FromIndexer): void {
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
    entry.index.update(partition);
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
    followed.set(name, { index, namedMs: nowMs, busyMs: nowMs, pausedUntilMs: 0 });
  } catch (error) {
    openAgainMs = nowMs + PAUSE_AFTER_ERROR_MS;
    const problem = `cannot open the search index in ${join(folder, name)}: ${(error as Error).message}`;
    tell({ kind: 'problem', message: `${problem}. Trying again; delete the folder to have the index rebuilt` });
  }
}

/** Deletes the folders of partitions that left this node while it was not running. */
function deleteStrangers(listed: ReadonlySet<string>): void {
  for (const name of readdirSync(folder))
    if (!followed.has(name) && !listed.has(name)) rmSync(join(folder, name), { recursive: true, force: true });
}

parentPort!.on('message', (message: ToIndexer) => {
  if (channel.receive(message)) return;
  try {
    if (message.kind === 'partitions') update(message.partitions);
    else for (const { index } of followed.values()) index.dropPath(message.path);
  } catch (error) {
    tell({ kind: 'problem', message: `cannot use the search index in ${folder}: ${(error as Error).message}` });
  }
  wake.resolve();
});

const space = new DiskSpace(folder, (hasRoom) => {
  const message = hasRoom
    ? 'search indexes go on'
    : 'search indexes wait: the disk is almost full, and new records are scanned';
  tell({ kind: 'problem', message });
});

/** One step for each partition that has something to do. Returns whether any had. */
async function round(): Promise<boolean> {
  let isBusy = false;
  if (followed.size === 0 || !space.hasRoom()) return false;
  for (const [name, entry] of followed) {
    const nowMs = performance.now();
    if (entry.pausedUntilMs > nowMs) continue;
    try {
      // Each fetch from a deleted topic would hold up the other indexes until its retries end.
      if (entry.index.isBehind && entry.namedMs >= listedMs) {
        const hasAdvanced = await entry.index.follow(signal);
        entry.busyMs = performance.now();
        if (hasAdvanced) isBusy = true;
        else entry.pausedUntilMs = entry.busyMs + PAUSE_WITHOUT_RECORDS_MS;
      } else if (nowMs - entry.busyMs > RELEASE_MS) entry.index.release();
    } catch (error) {
      entry.index.release();
      entry.pausedUntilMs = performance.now() + PAUSE_AFTER_ERROR_MS;
      tell({ kind: 'problem', message: `the search index of ${name} does not advance: ${(error as Error).message}` });
    }
  }
  return isBusy;
}

let reportedMs = 0;
for (;;) {
  const isBusy = await round();
  const mayTidy = !isBusy && followed.size > 0 && space.hasRoom();
  const isTidying = mayTidy && [...followed.values()].some(({ index }) => index.tidy());
  if (performance.now() - reportedMs >= REPORT_MS) {
    tell({ kind: 'states', states: [...followed.values()].map(({ index }) => index.state()) });
    reportedMs = performance.now();
  }
  // Yield, because messages are received only between steps.
  if (isBusy || isTidying) await sleep(0);
  else {
    wake = Promise.withResolvers();
    await wake.promise;
  }
}
