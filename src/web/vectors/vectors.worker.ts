// Worker thread that makes and copies this node's vectors.
import { rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parentPort, workerData } from 'node:worker_threads';
import { Channel, type ChannelMessage, isSystemError } from '../../base/index.ts';
import { Fetcher } from '../../client/index.ts';
import { Decoder } from '../../decoding/index.ts';
import { remoteSchemas } from '../../schemas/index.ts';
import type { VectorTopic } from '../api/index.ts';
import { DiskBudget, namesIn, ownNetwork } from '../store/index.ts';
import { folderOf } from './file-names.ts';
import type { VectorHostMethods, VectorList, VectorSetup } from './messages.ts';
import { type FollowerTools, NO_STATUS, TopicFollower } from './topic-follower.ts';
import { UNUSED_MARK, VectorFolder } from './vector-folder.ts';

/** How long the vectors of a topic stay after it is deleted or has `vector.enabled` off, and after its source changed. */
const [FORGET_MS, KEPT_MS] = [60_000, 86_400_000];

/** The topics with vectors, and their followers, by the names of their folders. */
let listed = new Map<string, VectorTopic>();
const followers = new Map<string, TopicFollower>();

const { facts, folder: root, address, figures } = workerData as VectorSetup;
const budget = new DiskBudget(figures);
const channel = new Channel<VectorHostMethods>((message) => parentPort!.postMessage(message));
parentPort!.on('message', (message: VectorList | ChannelMessage) => channel.receive(message) || update(message));
const ask: FollowerTools['ask'] = (name, parameter) => channel.call('ask', { name, parameter }) as never;
const network = ownNetwork(facts, 'chronik-vectors', (request) => ask('relay', request));
const schemas = remoteSchemas(channel);
const tools: FollowerTools = {
  ...{ network, ask, address, schemas },
  fetcher: new Fetcher(network),
  decoder: new Decoder(schemas, { needsRegistry: true, followsCurrentSchema: true }),
  hasRoom: () => budget.room(root) === 'enough',
  onProblem: (message) => void channel.call('warn', message),
};

async function follow(folder: string, own: VectorTopic): Promise<void> {
  const { topic } = own;
  try {
    const follower = new TopicFollower(own, new VectorFolder(join(root, folder)), tools);
    followers.set(folder, follower);
    try {
      while (listed.has(folder)) {
        await follower.round();
        await channel.call('report', { topic, folder, ...follower.status, error: follower.error });
      }
    } finally {
      await follower.finishSteps();
    }
  } catch (error) {
    await channel.call('report', { topic, folder, ...NO_STATUS, error: (error as Error).message });
  } finally {
    followers.delete(folder);
  }
}

function deleteUnused(): void {
  for (const name of namesIn(root).filter((each) => !listed.has(each) && !followers.has(each))) {
    const successor = [...listed].find(([, { topicId }]) => name.startsWith(topicId))?.[0];
    const mark = join(root, name, UNUSED_MARK);
    try {
      const sinceMs = statSync(mark, { throwIfNoEntry: false })?.mtimeMs;
      if (sinceMs === undefined) writeFileSync(mark, '');
      else if (
        successor === undefined
          ? Date.now() - sinceMs > FORGET_MS
          : Date.now() - sinceMs > KEPT_MS && isWorking(successor)
      )
        rmSync(join(root, name), { recursive: true });
    } catch (error) {
      // Something else than a folder, or a full disk.
      if (!isSystemError(error)) throw error;
    }
  }
}

/** A node that was started without its embedding settings must not delete the vectors that it had. */
function isWorking(folder: string): boolean {
  const follower = followers.get(folder);
  return follower?.error === null && follower.status.sizeBytes > 0;
}

function update({ topics }: VectorList): void {
  listed = new Map(topics.map((each) => [folderOf(each.topicId, each.source!), each]));
  for (const [folder, topic] of listed) if (!followers.has(folder)) void follow(folder, topic);
  budget.note(
    'vectors',
    [...followers.values()].reduce((sum, { status }) => sum + status.sizeBytes, 0),
  );
  deleteUnused();
}
