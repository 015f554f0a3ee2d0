import {
  endInitialization,
  heartbeatShareGroup,
  type ShareHeartbeatCommand,
  type ShareHeartbeatResult,
} from '../../../src/coordinator/group/core/index.ts';
import type { PartitionsByTopic } from '../../../src/coordinator/group/records/assignment.ts';
import { ErrorCode } from '../../../src/protocol/index.ts';
import { CALLER, type CoreHarness } from './core-harness.ts';

export const GROUP = 'g';

/** A scripted member of a share group. It starts the states of partitions as the handler does, unless told otherwise. */
export class ShareClient {
  readonly harness: CoreHarness;
  readonly memberId: string;
  topics: readonly string[];
  memberEpoch = 0;
  assigned: PartitionsByTopic = new Map();
  initializes = true;

  constructor(harness: CoreHarness, memberId: string, topics: readonly string[] = ['t']) {
    this.harness = harness;
    this.memberId = memberId;
    this.topics = topics;
  }

  heartbeat(overrides: Partial<ShareHeartbeatCommand> = {}): ShareHeartbeatResult {
    const { harness, memberId, memberEpoch } = this;
    const command: ShareHeartbeatCommand = {
      groupId: GROUP,
      memberId,
      memberEpoch,
      rackId: null,
      subscribedTopicNames: memberEpoch === 0 ? this.topics : null,
      ...overrides,
    };
    const result = harness.ask<ShareHeartbeatResult>((reply) =>
      heartbeatShareGroup(harness.core, CALLER, command, reply),
    ).result;
    if (result.errorCode === ErrorCode.NONE) {
      this.memberEpoch = Math.max(0, result.memberEpoch);
      if (result.assignment !== null) this.assigned = result.assignment;
    } else {
      this.memberEpoch = 0;
      this.assigned = new Map();
    }
    if (result.initialization !== undefined && this.initializes) this.initialize(result.initialization.partitions);
    return result;
  }

  initialize(done: PartitionsByTopic): number {
    const { core } = this.harness;
    return this.harness.ask<number>((reply) => endInitialization(core, core.shareGroup(GROUP)!, done, reply)).result;
  }

  leave(): ShareHeartbeatResult {
    return this.heartbeat({ memberEpoch: -1 });
  }

  partitions(topicId: string): readonly number[] {
    return this.assigned.get(topicId) ?? [];
  }
}
