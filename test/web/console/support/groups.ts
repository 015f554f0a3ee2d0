import assert from 'node:assert/strict';
import {
  ErrorCode,
  type MetadataResponse,
  type ShareGroupHeartbeatResponse,
  type StreamsGroupHeartbeatResponse,
} from '../../../../src/protocol/index.ts';
import { ShareConsumer } from '../../../broker/share/support/share-consumer.ts';
import { joinClassic } from '../../../cli/support/group-members.ts';
import { COUNTING } from '../../../coordinator/support/streams-client.ts';
import type { WireClient } from '../../../support/wire-client.ts';

const METADATA = 3;
const FIND_COORDINATOR = 10;
const SHARE_GROUP_HEARTBEAT = 76;
const STREAMS_GROUP_HEARTBEAT = 88;
const MEMBER = 'AAAAAAAAAAAAAAAAAAAACA';
const PASSING: ReadonlySet<number> = new Set([ErrorCode.NOT_COORDINATOR, ErrorCode.COORDINATOR_LOAD_IN_PROGRESS]);

/** What members of classic groups say: version 0, one topic (with these partitions), no user data. */
function embedded(topic: string, partitions?: readonly number[]): Buffer {
  const name = Buffer.from(topic);
  const bytes = Buffer.alloc(2 + 4 + 2 + name.length + (partitions === undefined ? 0 : 4 + 4 * partitions.length) + 4);
  let at = bytes.writeInt16BE(0, 0);
  at = bytes.writeInt32BE(1, at);
  at = bytes.writeInt16BE(name.length, at);
  at += name.copy(bytes, at);
  if (partitions !== undefined) {
    at = bytes.writeInt32BE(partitions.length, at);
    for (const partition of partitions) at = bytes.writeInt32BE(partition, at);
  }
  bytes.writeInt32BE(-1, at);
  return bytes;
}

/** A classic consumer that reads only some partitions of a topic. Returns its member id. */
export function joinAsConsumer(
  wire: WireClient,
  group: string,
  topic: string,
  partitions: readonly number[],
): Promise<string> {
  const [metadata, assignment] = [embedded(topic), embedded(topic, partitions)];
  return joinClassic(wire, group, { protocolType: 'consumer', protocol: 'range', metadata, assignment });
}

/** A member of a share group that has its partitions, and can fetch. */
export async function joinShareGroup(wire: WireClient, groupId: string, topic: string): Promise<ShareConsumer> {
  const { topics } = await wire.request<MetadataResponse>(METADATA, 12, { topics: [{ name: topic }] });
  await wire.request(FIND_COORDINATOR, 2, { key: groupId, keyType: 0 });
  const request = { groupId, memberId: MEMBER, memberEpoch: 0, subscribedTopicNames: [topic] };
  for (;;) {
    const answer = await wire.request<ShareGroupHeartbeatResponse>(SHARE_GROUP_HEARTBEAT, 1, request);
    assert.ok(answer.errorCode === 0 || PASSING.has(answer.errorCode), answer.errorMessage ?? '');
    if ((answer.assignment?.topicPartitions.length ?? 0) > 0) break;
  }
  return new ShareConsumer(wire, groupId, MEMBER, topics[0]!.topicId);
}

/** Closes the session of a share consumer, and leaves the group. */
export async function leaveShareGroup(consumer: ShareConsumer): Promise<void> {
  consumer.epoch = -1;
  await consumer.fetch();
  const request = { groupId: consumer.groupId, memberId: MEMBER, memberEpoch: -1, subscribedTopicNames: null };
  await consumer.client.request(SHARE_GROUP_HEARTBEAT, 1, request);
}

/** A Kafka Streams client that reads the topic `in`, groups and counts. */
export async function joinStreamsGroup(wire: WireClient, groupId: string): Promise<void> {
  await wire.request(FIND_COORDINATOR, 2, { key: groupId, keyType: 0 });
  const request = {
    groupId,
    memberId: 'streams-member',
    memberEpoch: 0,
    endpointInformationEpoch: -1,
    processId: 'process',
    activeTasks: [],
    standbyTasks: [],
    warmupTasks: [],
    rebalanceTimeoutMs: 60_000,
    topology: COUNTING,
    clientTags: [],
  };
  for (;;) {
    const answer = await wire.request<StreamsGroupHeartbeatResponse>(STREAMS_GROUP_HEARTBEAT, 1, request);
    if (answer.errorCode === ErrorCode.NONE) return;
    assert.ok(PASSING.has(answer.errorCode), answer.errorMessage ?? '');
  }
}
