import { consumerGroupHeartbeatApi } from '../../../../src/protocol/generated/consumer-group-heartbeat.ts';
import { type ConsumerGroupHeartbeatResponseTopicPartitions, ErrorCode } from '../../../../src/protocol/index.ts';
import { type Action, perClient } from '../client.ts';
import { drawEpoch, REBALANCE_TIMEOUT_MS, setMember } from './groups.ts';

const assignmentsOf = perClient(() => new Map<string, readonly ConsumerGroupHeartbeatResponseTopicPartitions[]>());
/** The slots whose last answer had a new epoch. Only a member that has missed this answer sends its former epoch. */
const raisedOf = perClient(() => new Set<string>());

/** A member of a consumer group (KIP-848) joins, confirms its assignment, changes its subscription, or leaves. */
export const heartbeatConsumer: Action = async (client) => {
  const { random } = client;
  const group = client.name('consumer');
  const number = random.below(2);
  const slot = `consumer ${number}`;
  const known = client.members.get(slot);
  const { memberId, instanceId } = known ?? {
    memberId: `member-${number}-${random.below(1_000)}`,
    instanceId: number === 0 ? 'static' : null,
  };
  const subscribedTopicNames = random.pick([['a'], ['a'], ['a', 'b'], ['b']]).map((name) => client.name(name));
  const memberEpoch =
    known === undefined
      ? client.mostly(0, 1, -1)
      : client.chance(85)
        ? drawEpoch(client, raisedOf(client).has(slot) ? known : { ...known, formerEpoch: known.epoch })
        : random.pick([0, -1, -2]);
  if (known !== undefined && memberEpoch === 0) client.remark('joins again');
  // Unlike the uniform assignor, the range assignor has only one correct result.
  const joining = {
    subscribedTopicNames,
    rebalanceTimeoutMs: REBALANCE_TIMEOUT_MS,
    serverAssignor: client.mostly('range', 'nonsense'),
    topicPartitions: [],
  };
  const staying = {
    subscribedTopicNames: client.chance(15) ? subscribedTopicNames : null,
    topicPartitions: client.chance(80) ? (assignmentsOf(client).get(slot) ?? []) : null,
  };
  if (memberEpoch > 0 && staying.subscribedTopicNames !== null && staying.topicPartitions === null)
    client.remark('subscribes without confirming');
  const request = { groupId: group, memberId, instanceId, memberEpoch, ...(memberEpoch === 0 ? joining : staying) };
  const answer = await client.ask(consumerGroupHeartbeatApi, client.version(consumerGroupHeartbeatApi), request, {
    to: { group },
  });
  if (answer.errorCode !== ErrorCode.NONE) return;
  if (answer.assignment !== null) assignmentsOf(client).set(slot, answer.assignment.topicPartitions);
  if (answer.memberEpoch === known?.epoch) raisedOf(client).delete(slot);
  else raisedOf(client).add(slot);
  if (memberEpoch < 0) client.members.delete(slot);
  else setMember(client, slot, { memberId, instanceId, epoch: answer.memberEpoch });
};
