import { randomUUID } from 'node:crypto';
import type { Timer } from '../../base/index.ts';
import { heartbeatApi } from '../../protocol/generated/heartbeat.ts';
import { joinGroupApi } from '../../protocol/generated/join-group.ts';
import { leaveGroupApi } from '../../protocol/generated/leave-group.ts';
import { syncGroupApi } from '../../protocol/generated/sync-group.ts';
import { ErrorCode } from '../../protocol/index.ts';
import { ExplainedError, KafkaError } from '../errors.ts';
import type { KafkaClient } from '../kafka-client.ts';
import type { Member } from './group-offsets.ts';

/** The lock of a process that was killed lasts this long. */
const SESSION_MS = 10_000;
const HEARTBEAT_MS = 2_000;
/** Version 0 of a consumer's subscription, without topics and user data. */
const NO_TOPICS = Buffer.from('000000000000ffffffff', 'hex');

/**
 * Runs `work` as the only member of a group, whose commits fail once it has lost that place. The member offers a
 * protocol of its own, so the coordinator refuses all others. Rejects with `whenTaken` if the group has a member.
 */
export async function withGroupLock<Result>(
  shared: KafkaClient,
  groupId: string,
  whenTaken: string,
  work: (member: Member) => Promise<Result>,
): Promise<Result> {
  // A join waits for group.initial.rebalance.delay.ms, and so would all later requests on its connection.
  const client = shared.another();
  const member = { memberId: '', generationId: -1 };
  let timer: Timer | undefined;
  const beat = (): void => {
    timer = client.clock.setTimer(HEARTBEAT_MS, beat);
    client
      .coordinator(groupId)
      .then((coordinator) => coordinator.ask(heartbeatApi, { groupId, ...member }))
      .catch(() => undefined);
  };
  try {
    await client.retry(() => join(client, groupId, member, whenTaken));
    timer = client.clock.setTimer(HEARTBEAT_MS, beat);
    return await work(member);
  } finally {
    timer?.cancel();
    // If this fails, the session ends by itself.
    if (member.memberId !== '') await leave(client, groupId, member).catch(() => undefined);
    client.close();
  }
}

async function join(
  client: KafkaClient,
  groupId: string,
  member: { memberId: string; generationId: number },
  whenTaken: string,
): Promise<void> {
  const coordinator = await client.coordinator(groupId);
  const timeouts = { sessionTimeoutMs: SESSION_MS, rebalanceTimeoutMs: SESSION_MS };
  const protocols = [{ name: `only ${randomUUID()}`, metadata: NO_TOPICS }];
  const request = { groupId, memberId: '', ...timeouts, protocolType: 'consumer', protocols };
  // Later versions first make the caller a pending member, whose leaving would interrupt the holder of the lock.
  const joined = await coordinator.ask(joinGroupApi, request, 3);
  if (joined.errorCode === ErrorCode.INCONSISTENT_GROUP_PROTOCOL)
    throw new ExplainedError(ErrorCode.NON_EMPTY_GROUP, whenTaken);
  if (joined.errorCode !== ErrorCode.NONE) throw new KafkaError(joined.errorCode, undefined, groupId);
  Object.assign(member, { memberId: joined.memberId, generationId: joined.generationId });
  const { errorCode } = await coordinator.ask(syncGroupApi, { groupId, ...member, assignments: [] }, 3);
  if (errorCode !== ErrorCode.NONE) throw new KafkaError(errorCode, undefined, groupId);
}

async function leave(client: KafkaClient, groupId: string, { memberId }: Member): Promise<void> {
  await (await client.coordinator(groupId)).ask(leaveGroupApi, { groupId, memberId }, 2);
}
