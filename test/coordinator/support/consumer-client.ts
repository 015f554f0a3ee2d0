import type { Uuid } from '../../../src/base/index.ts';
import {
  type ConsumerHeartbeatCommand,
  type ConsumerHeartbeatResult,
  heartbeatConsumerGroup,
} from '../../../src/coordinator/group/core/index.ts';
import type { PartitionsByTopic } from '../../../src/coordinator/group/records/assignment.ts';
import { ErrorCode } from '../../../src/protocol/index.ts';
import { CALLER, type CoreHarness } from './core-harness.ts';

export const GROUP = 'g';

/**
 * A scripted member of a consumer group that follows its assignment: owns what it is assigned and gives up everything
 * else.
 */
export class ConsumerClient {
  readonly harness: CoreHarness;
  readonly memberId: string;
  readonly defaults: Partial<ConsumerHeartbeatCommand>;
  memberEpoch = 0;
  owned: PartitionsByTopic = new Map();
  /** The last response. The member gives up and takes partitions immediately. */
  lastResult: ConsumerHeartbeatResult | undefined;

  constructor(harness: CoreHarness, memberId: string, defaults: Partial<ConsumerHeartbeatCommand> = {}) {
    this.harness = harness;
    this.memberId = memberId;
    this.defaults = defaults;
  }

  send(overrides: Partial<ConsumerHeartbeatCommand> = {}): ConsumerHeartbeatResult {
    const isJoining = (overrides.memberEpoch ?? this.memberEpoch) === 0;
    const command: ConsumerHeartbeatCommand = {
      groupId: GROUP,
      memberId: this.memberId,
      memberEpoch: this.memberEpoch,
      instanceId: null,
      rackId: null,
      rebalanceTimeoutMs: isJoining ? 60_000 : -1,
      subscribedTopicNames: isJoining ? ['t'] : null,
      subscribedTopicRegex: null,
      serverAssignor: null,
      reported: isJoining ? new Map() : null,
      mayDescribe: () => true,
      ...(isJoining || this.defaults.instanceId ? this.defaults : {}),
      ...overrides,
    };
    return this.harness.ask<ConsumerHeartbeatResult>((reply) =>
      heartbeatConsumerGroup(this.harness.core, CALLER, command, reply),
    ).result;
  }

  /**
   * Sends a heartbeat that reports the owned partitions, as real members do, and takes over the assignment of the
   * response.
   */
  heartbeat(overrides: Partial<ConsumerHeartbeatCommand> = {}): ConsumerHeartbeatResult {
    const result = this.send({ reported: this.memberEpoch === 0 ? new Map() : this.owned, ...overrides });
    this.lastResult = result;
    if (result.errorCode === ErrorCode.NONE) {
      this.memberEpoch = result.memberEpoch;
      if (result.assignment !== null) this.owned = result.assignment;
    } else if (result.errorCode === ErrorCode.FENCED_MEMBER_EPOCH || result.errorCode === ErrorCode.UNKNOWN_MEMBER_ID) {
      this.memberEpoch = 0;
      this.owned = new Map();
    }
    return result;
  }

  partitions(topicId: Uuid): readonly number[] {
    return this.owned.get(topicId) ?? [];
  }
}

/** Lets all members send heartbeats until nothing changes any more. */
export function converge(clients: readonly ConsumerClient[], rounds = 12): void {
  for (let round = 0; round < rounds; round++) for (const client of clients) client.heartbeat();
}
