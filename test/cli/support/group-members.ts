import { ErrorCode } from '../../../src/protocol/index.ts';
import type { WireClient } from '../../support/wire-client.ts';

const API = { findCoordinator: 10, joinGroup: 11, syncGroup: 14, consumerHeartbeat: 68 };

interface Join {
  readonly protocolType: string;
  readonly protocol: string;
  readonly metadata: Buffer;
  readonly assignment: Buffer;
}

interface JoinAnswer {
  readonly errorCode: number;
  readonly memberId: string;
  readonly generationId: number;
}

/** A member of a classic group that says exactly these bytes; it stays until its connection is closed and its session over. */
export async function joinClassic(client: WireClient, groupId: string, join: Join): Promise<string> {
  await client.request(API.findCoordinator, 2, { key: groupId, keyType: 0 });
  const { protocolType, protocol: name, metadata, assignment } = join;
  const enter = (memberId: string): Promise<JoinAnswer> =>
    client.request(API.joinGroup, 5, {
      groupId,
      sessionTimeoutMs: 60_000,
      rebalanceTimeoutMs: 60_000,
      memberId,
      groupInstanceId: null,
      protocolType,
      protocols: [{ name, metadata }],
    });
  let answer = await enter('');
  // The first answers are: wait until the coordinator has read its groups, and: come again with this id.
  while (answer.errorCode !== ErrorCode.NONE) answer = await enter(answer.memberId);
  const { memberId, generationId } = answer;
  const assignments = [{ memberId, assignment }];
  await client.request(API.syncGroup, 3, { groupId, generationId, memberId, groupInstanceId: null, assignments });
  return memberId;
}

/** A member of a group with the newer protocol (KIP-848). */
export async function joinModern(client: WireClient, groupId: string, topic: string): Promise<void> {
  await client.request(API.findCoordinator, 2, { key: groupId, keyType: 0 });
  const memberId = 'AAAAAAAAAAAAAAAAAAAAAQ';
  const beat = (memberEpoch: number): Promise<{ errorCode: number; memberEpoch: number; assignment: unknown }> =>
    client.request(API.consumerHeartbeat, 1, {
      groupId,
      memberId,
      memberEpoch,
      instanceId: null,
      rackId: null,
      rebalanceTimeoutMs: 60_000,
      subscribedTopicNames: [topic],
      subscribedTopicRegex: null,
      serverAssignor: null,
      topicPartitions: [],
    });
  let answer = await beat(0);
  while (answer.errorCode !== ErrorCode.NONE || answer.assignment === null) answer = await beat(answer.memberEpoch);
}
