import { ApiKey, ErrorCode } from '../../src/protocol/index.ts';
import type { WireClient } from '../../test/support/wire-client.ts';
import type { MeasuredServer } from './measured-server.ts';

interface JoinAnswer {
  readonly errorCode: number;
  readonly generationId: number;
  readonly leader: string;
  readonly memberId: string;
  readonly members: readonly { readonly memberId: string }[];
}

/** Lets all members join one classic group, whose leader assigns something to each. */
export async function joinClassicGroup(server: MeasuredServer, group: string, count: number): Promise<void> {
  const clients = await Promise.all(Array.from({ length: count }, () => server.connect()));
  try {
    const joined = await Promise.all(clients.map((client) => joinClassic(client, group)));
    await Promise.all(clients.map((client, index) => synchronize(client, group, joined[index]!)));
    if (!joined.some(({ members }) => members.length === count)) throw new Error(`${group} has not all its members`);
  } finally {
    for (const client of clients) client.close();
  }
}

async function joinClassic(client: WireClient, group: string, memberId = ''): Promise<JoinAnswer> {
  const answer = await client.request<JoinAnswer>(ApiKey.JoinGroup, 5, {
    groupId: group,
    sessionTimeoutMs: 300_000,
    rebalanceTimeoutMs: 300_000,
    memberId,
    protocolType: 'consumer',
    protocols: [{ name: 'range', metadata: Buffer.alloc(64) }],
  });
  if (answer.errorCode === ErrorCode.MEMBER_ID_REQUIRED) return joinClassic(client, group, answer.memberId);
  if (isLoading(answer.errorCode)) return joinClassic(client, group, memberId);
  if (answer.errorCode !== ErrorCode.NONE) throw new Error(`joining ${group}: error ${answer.errorCode}`);
  return answer;
}

async function synchronize(client: WireClient, group: string, joined: JoinAnswer): Promise<void> {
  const { memberId, generationId } = joined;
  const assignments = joined.members.map((member) => ({ memberId: member.memberId, assignment: Buffer.alloc(64) }));
  const body = { groupId: group, generationId, memberId, assignments };
  const { errorCode } = await client.request<{ errorCode: number }>(ApiKey.SyncGroup, 3, body);
  // A member that joined late has started the next generation.
  if (errorCode === ErrorCode.REBALANCE_IN_PROGRESS)
    return synchronize(client, group, await joinClassic(client, group, memberId));
  if (errorCode !== ErrorCode.NONE) throw new Error(`synchronizing ${group}: error ${errorCode}`);
}

interface Owned {
  readonly topicId: string;
  readonly partitions: readonly number[];
}

interface HeartbeatAnswer {
  readonly errorCode: number;
  readonly errorMessage: string | null;
  readonly memberEpoch: number;
  readonly assignment: { readonly topicPartitions: readonly Owned[] } | null;
}

/**
 * Lets all members join one group of the consumer protocol (KIP-848) and waits until they share the topic's partitions.
 */
export async function joinConsumerGroup(
  server: MeasuredServer,
  group: string,
  count: number,
  topic: { readonly name: string; readonly partitions: number },
): Promise<void> {
  const client = await server.connect();
  const members = Array.from({ length: count }, (_, index) => ({
    id: `member-${index}`,
    epoch: 0,
    owned: [] as readonly Owned[],
  }));
  try {
    for (;;) {
      for (const member of members) {
        const joining = member.epoch === 0;
        const answer = await client.request<HeartbeatAnswer>(ApiKey.ConsumerGroupHeartbeat, 0, {
          groupId: group,
          memberId: member.id,
          memberEpoch: member.epoch,
          ...(joining ? { subscribedTopicNames: [topic.name], rebalanceTimeoutMs: 300_000 } : {}),
          topicPartitions: member.owned,
        });
        if (isLoading(answer.errorCode)) continue;
        if (answer.errorCode !== ErrorCode.NONE) throw new Error(`${group}: ${answer.errorMessage}`);
        member.epoch = answer.memberEpoch;
        if (answer.assignment !== null) member.owned = answer.assignment.topicPartitions;
      }
      const owned = members.flatMap((member) => member.owned.flatMap(({ partitions }) => partitions));
      const isStable = members.every(({ epoch }) => epoch > 0 && epoch === members[0]!.epoch);
      if (isStable && owned.length === topic.partitions && new Set(owned).size === owned.length) return;
    }
  } finally {
    client.close();
  }
}

function isLoading(errorCode: number): boolean {
  const codes: readonly number[] = [
    ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
    ErrorCode.COORDINATOR_NOT_AVAILABLE,
    ErrorCode.NOT_COORDINATOR,
  ];
  return codes.includes(errorCode);
}
