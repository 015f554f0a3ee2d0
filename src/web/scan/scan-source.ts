import { existingTopics } from '../../client/index.ts';
import type { WebServices } from '../api/index.ts';
import type { ScanSource } from './types.ts';

/** Looks up where a topic's records are. Call it for each query, since the server keeps writing. Throws KafkaError. */
export async function scanSource(services: WebServices, topic: string): Promise<ScanSource> {
  const [description] = await existingTopics(services.kafka, [topic]);
  return topicSource(services, description!.topicId);
}

export async function topicSource({ node }: WebServices, topicId: string): Promise<ScanSource> {
  const { kafka: address, dataDir, nodeId } = node.facts;
  const source = { address, dataDir, nodeId };
  if (dataDir === null) return source;
  // If the request fails, more records are read through the leader.
  const flushedOffsets = await node.ask('flushedOffsets', topicId).catch(() => undefined);
  return flushedOffsets === undefined ? source : { ...source, flushedOffsets };
}
