// Worker thread that keeps the marks of all topics.
import { rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { parentPort, workerData } from 'node:worker_threads';
import { Channel, type ChannelMessage } from '../../../base/index.ts';
import { Fetcher, groupByLeader, type KafkaClient, KafkaError, type ReadNetwork } from '../../../client/index.ts';
import { Decoder } from '../../../decoding/index.ts';
import { offsetForLeaderEpochApi } from '../../../protocol/generated/offset-for-leader-epoch.ts';
import { remoteSchemas } from '../../../schemas/index.ts';
import { FairLimiter, statusOf } from '../../api/index.ts';
import { UserClients } from '../../scan/index.ts';
import { DiskBudget } from '../follower/disk-budget.ts';
import { ownNetwork } from '../follower/log-records.ts';
import type { FromThread, HostMethods } from '../follower/messages.ts';
import { objectsOf, useObjects } from '../objects/object-bytes.ts';
import { namesIn, partsIn } from '../parts/names.ts';
import type { MarkedTopic, MarksMethods, MarksRequest, MarksSetup } from './messages.ts';
import { prefixCache } from './runs.ts';
import { TableFolder } from './table-folder.ts';
import { TableReader } from './table-reader.ts';
import { type MarksTools, TopicMarks } from './topic-marks.ts';

/** Requests that have to read more offsets run one at a time, which limits the memory. */
const MANY_OFFSETS = 2 ** 19;
/** A table leaves the memory when it has not been used for this long. */
const IDLE_MS = 300_000;
/** The files of a topic stay this long after it has left the list, as its parts do. */
const FORGET_MS = 60_000;

const { facts, folder: root, bytesMax, figures } = workerData as MarksSetup;
const tell = (message: FromThread): void => parentPort!.postMessage(message);
const channel: Channel<HostMethods> = new Channel<HostMethods>(tell, {
  marks: (request) => serve(request, (own, kafka) => own.marks(request, readerOf(request, kafka, kafka))),
  known: (request) => serve(request, (own, kafka) => own.known(request.ids, readerOf(request, ofNode, kafka))),
  follow,
} satisfies MarksMethods);
parentPort!.on('message', (message: ChannelMessage) => channel.receive(message));
useObjects(objectsOf(channel));

const ofNode: ReadNetwork = ownNetwork(facts, 'chronik-search', (request) => channel.call('relay', request));
const [clients, schemas, budget] = [new UserClients('chronik-search'), remoteSchemas(channel), new DiskBudget(figures)];
const [cache, largeTurns] = [prefixCache(bytesMax / 8), new FairLimiter(1)];
const tools: MarksTools = {
  // A merge takes as much again.
  bytesMax: bytesMax / 2,
  hasDiskSpace: () => budget.room(root!) !== 'short',
  onProblem: (message) => tell({ kind: 'problem', message }),
};
/** By the names of their folders. The last one was used last. */
const loaded = new Map<string, TopicMarks>();
/** For each folder: the partitions as `follow` has last completed them, and when their topic was last listed. */
const followed = new Map<string, string>();
const listedMs = new Map<string, number>();

setInterval(freeMemory, IDLE_MS / 10).unref();

const nameOf = ({ topicId, kind }: MarkedTopic): string => `${topicId}.${kind}`;

async function use<Result>(topic: MarkedTopic, work: (own: TopicMarks) => Promise<Result>): Promise<Result> {
  const hasFolder = root !== undefined && topic.stored.length > 0;
  const name = hasFolder ? nameOf(topic) : `${nameOf(topic)} in memory`;
  const own =
    loaded.get(name) ?? new TopicMarks(hasFolder ? new TableFolder(join(root, name), cache) : undefined, tools);
  loaded.delete(name);
  loaded.set(name, own);
  own.uses++;
  try {
    return await work(own);
  } finally {
    own.uses--;
    own.usedMs = performance.now();
    freeMemory();
  }
}

function freeMemory(): void {
  let bytes = loaded.values().reduce((sum, { memoryBytes }) => sum + memoryBytes, 0);
  for (const [name, { uses, usedMs, memoryBytes, isSaved }] of loaded) {
    const isInTheWay = bytes > tools.bytesMax && memoryBytes > 0;
    if (uses > 0 || !(isInTheWay || performance.now() - usedMs > IDLE_MS)) continue;
    loaded.delete(name);
    if (!isSaved) followed.delete(name);
    bytes -= memoryBytes;
  }
}

async function serve<Result>(request: MarksRequest, work: (own: TopicMarks, kafka: KafkaClient) => Promise<Result>) {
  try {
    return await use(request, (own) => {
      const run = (): Promise<Result> => clients.use(request.source.address, (kafka) => work(own, kafka));
      return own.unread(request) > MANY_OFFSETS ? largeTurns.run(request.user, run) : run();
    });
  } catch (error) {
    // The channel keeps only the message and the status of an error.
    throw Object.assign(new Error((error as Error).message), { statusCode: statusOf(error) });
  }
}

/** `kafka` has the user's credentials. */
function readerOf(own: MarkedTopic, network: ReadNetwork, kafka?: KafkaClient): TableReader {
  const { topic } = own;
  return new TableReader(own, {
    network,
    fetcher: new Fetcher(network),
    decoder: new Decoder(schemas, { needsRegistry: true, followsCurrentSchema: true, topic }),
    epochEnd: (partition, epoch) => kafka!.retry(() => epochEnd(kafka!, topic, partition, epoch)),
    onInvalid: tell,
  });
}

async function epochEnd(kafka: KafkaClient, topic: string, partition: number, leaderEpoch: number): Promise<number> {
  const [leader] = (
    await groupByLeader(kafka, [{ topic, partition }], (_, error) => {
      throw error;
    })
  ).keys();
  const asked = { topics: [{ topic, partitions: [{ partition, leaderEpoch }] }] };
  const { topics } = await (await kafka.broker(leader!)).ask(offsetForLeaderEpochApi, asked);
  const { errorCode, endOffset } = topics[0]!.partitions[0]!;
  if (errorCode !== 0) throw new KafkaError(errorCode, undefined, `${topic}-${partition}`);
  return endOffset;
}

async function follow({ topics, listed }: Parameters<MarksMethods['follow']>[0]): Promise<boolean> {
  const [hasSpace, names] = [tools.hasDiskSpace(), namesIn(root!)];
  let [hasMore, bytes] = [false, 0];
  for (const name of names) {
    const [nowMs, path] = [performance.now(), join(root!, name)];
    if (listed.has(name.split('.')[0]!) || !listedMs.has(name)) listedMs.set(name, nowMs);
    if ((!hasSpace || nowMs - listedMs.get(name)! > FORGET_MS) && (loaded.get(name)?.uses ?? 0) === 0) {
      rmSync(path, { recursive: true, force: true });
      for (const each of [loaded, followed, listedMs]) each.delete(name);
    }
    for (const file of namesIn(path)) bytes += statSync(join(path, file), { throwIfNoEntry: false })?.size ?? 0;
  }
  budget.note('marks', bytes);
  for (const topic of hasSpace ? topics : []) {
    // Few topics with ids are asked for their current records.
    const other = { ...topic, kind: 'current' } as const;
    const isAsked = topic.kind === 'ids' && (names.includes(nameOf(other)) || loaded.has(nameOf(other)));
    for (const own of isAsked ? [topic, other] : [topic]) if (await followOne(own)) hasMore = true;
  }
  return hasMore;
}

async function followOne(topic: MarkedTopic): Promise<boolean> {
  const name = nameOf(topic);
  const state = String(
    topic.stored.map(({ from, revision, folder }) => [
      from,
      revision,
      partsIn(folder).length,
      partsIn(folder).at(-1)?.next,
    ]),
  );
  if (followed.get(name) === state && loaded.get(name)?.isSaved !== false) return false;
  try {
    const hasMore = await use(topic, (own) => own.follow(readerOf(topic, ofNode)));
    if (!hasMore) followed.set(name, state);
    return hasMore;
  } catch (error) {
    followed.set(name, state);
    tools.onProblem(`the marks of ${topic.topic} do not advance: ${(error as Error).message}`);
    return false;
  }
}
