import { ResourceType } from '../../../src/config/index.ts';
import { describeConfigsApi } from '../../../src/protocol/generated/describe-configs.ts';
import { incrementalAlterConfigsApi } from '../../../src/protocol/generated/incremental-alter-configs.ts';
import { listOffsetsApi } from '../../../src/protocol/generated/list-offsets.ts';
import { metadataApi } from '../../../src/protocol/generated/metadata.ts';
import { ErrorCode } from '../../../src/protocol/index.ts';
import { expect } from '../../../test/support/system/expect.ts';
import { type Client, perClient } from './client.ts';
import { eventually, type Place } from './connections.ts';

/** Any setting would do that takes every number. */
const MARK = 'streams.initial.rebalance.delay.ms';
const marksOf = perClient(() => ({ count: 0 }));

/**
 * Waits until every broker has applied the metadata written so far, by writing a mark behind it. Kafka shows a change
 * before its logs and its authorizer have it, so only a second mark proves that the first one is applied.
 */
export async function metadataApplied(client: Client): Promise<void> {
  const resource = { resourceType: ResourceType.Group, resourceName: client.name('marks') };
  for (let round = 0; round < 2; round++) {
    const value = `${++marksOf(client).count}`;
    const resources = [
      { ...resource, configs: [{ name: MARK, configOperation: 0, value }], configurationKeys: [MARK] },
    ];
    await client.quietly(incrementalAlterConfigsApi, { resources, validateOnly: false });
    for (const broker of client.connections.brokers) {
      const isShown = await eventually(async () => {
        const { results } = await client.quietly(describeConfigsApi, { resources }, broker);
        return results[0]!.configs[0]?.value === value;
      });
      expect(isShown, `broker ${broker} does not apply new metadata`);
    }
  }
}

/** If the topic exists, learns its id, and waits until all partitions are served and in sync. */
export async function topicServed(client: Client, topic: string): Promise<void> {
  await metadataApplied(client);
  for (const broker of client.connections.brokers) {
    const isServed = await eventually(async () => {
      const { topics } = await client.quietly(metadataApi, { topics: [{ name: topic }] }, broker);
      const { errorCode, topicId, partitions } = topics[0]!;
      if (errorCode !== ErrorCode.NONE) return true;
      client.topicIds.set(topic, topicId);
      client.normalForm.alias(topicId, topic);
      for (const { partitionIndex: partition, isrNodes, replicaNodes } of partitions)
        if (isrNodes.length < replicaNodes.length || (await endOffset(client, { topic, partition })) < 0) return false;
      return true;
    });
    expect(isServed, `${topic} is not served`);
  }
}

/** The high watermark; -1 if the partition does not exist. */
export function endOffset(client: Client, place: Place): Promise<number> {
  return offsetAt(client, place, -1);
}

export function startOffset(client: Client, place: Place): Promise<number> {
  return offsetAt(client, place, -2);
}

async function offsetAt(client: Client, place: Place, timestamp: number): Promise<number> {
  const topics = [{ name: place.topic, partitions: [{ partitionIndex: place.partition, timestamp }] }];
  return (await client.quietly(listOffsetsApi, { replicaId: -1, topics }, place)).topics[0]!.partitions[0]!.offset;
}
