import { HttpError } from '../../../base/index.ts';
import { existingTopics, type KafkaClient } from '../../../client/index.ts';
import type { WebServices } from '../../api/index.ts';
import type { ClusterSnapshot, ClusterSnapshots, TopicSnapshot } from '../snapshot/index.ts';

export interface FoundTopic {
  readonly topic: TopicSnapshot;
  readonly snapshot: ClusterSnapshot;
}

/** A topic in the latest snapshot, also one that was created since. Throws if there is none. */
export async function findTopic(client: KafkaClient, snapshots: ClusterSnapshots, name: string): Promise<FoundTopic> {
  const snapshot = await snapshots.latest();
  const topic = snapshot.topics.get(name);
  if (topic !== undefined) return { topic, snapshot };
  // Check that the topic exists first, so that requests for a missing topic do not each trigger a snapshot.
  await existingTopics(client, [name]);
  const next = await snapshots.renew();
  const found = next.topics.get(name);
  if (found === undefined) throw new HttpError(404, `there is no topic ${name}`);
  return { topic: found, snapshot: next };
}

/** The link of each mirror topic. The setting `link.source` has it too, but needs DescribeConfigs. */
export async function linksOfTopics({ host }: WebServices, topics: readonly string[]): Promise<Map<string, string>> {
  return new Map(await host.ownNode.ask('linksOfTopics', topics));
}
