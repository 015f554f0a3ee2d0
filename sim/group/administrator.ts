import {
  type ConfChange,
  ConfChangeOp,
  ConfChangeTransition,
  type MembershipConfig,
  type NodeId,
} from '../../src/raft/index.ts';
import type { SeededRandom } from '../world/random.ts';
import { membersOf } from './checks/membership-check.ts';
import type { MembershipRequest } from './plan/faults.ts';
import type { Replica } from './replica.ts';

const VOTERS_MAX = 7;
const NO_CONTEXT = Buffer.alloc(0);

type Part = ConfChange['changes'][number];

/** Translates a membership request into a change that fits the leader's configuration, and proposes it to the leader. */
export class Administrator {
  private readonly random: SeededRandom;
  private readonly nodeIds: readonly NodeId[];
  private readonly hasLog: (id: NodeId) => boolean;

  constructor(random: SeededRandom, nodeIds: readonly NodeId[], hasLog: (id: NodeId) => boolean) {
    this.random = random;
    this.nodeIds = nodeIds;
    this.hasLog = hasLog;
  }

  /** `broken`: nodes with lost disks. While there are any, only {@link Administrator.removeBroken} changes the members. */
  request(change: MembershipRequest, leader: Replica, broken: readonly NodeId[]): void {
    const { membership } = leader.node;
    if (membership.votersOutgoing.length > 0) {
      this.leaveJoint(leader);
      return;
    }
    if (broken.length > 0) return;
    // As in a server, an empty replica begins as a learner: it grants no votes.
    const parts = this.partsFor(change, membership, leader.id).map(({ op, id }) => ({
      op: op === ConfChangeOp.AddVoter && !this.hasLog(id) ? ConfChangeOp.AddLearner : op,
      id,
    }));
    const survivors = membership.voters.filter(
      (id) => !parts.some((part) => part.id === id && part.op !== ConfChangeOp.AddVoter),
    );
    const hasVoters = survivors.length > 0 || parts.some((part) => part.op === ConfChangeOp.AddVoter);
    if (parts.length === 0 || !hasVoters) return;
    const transition = this.random.pick([
      ConfChangeTransition.Auto,
      ConfChangeTransition.Auto,
      ConfChangeTransition.JointImplicit,
      ConfChangeTransition.JointExplicit,
    ]);
    leader.change({ transition, changes: parts, context: NO_CONTEXT });
  }

  /** Leaves a joint configuration that has no automatic leave. */
  leaveJoint(leader: Replica): void {
    const { votersOutgoing, autoLeave } = leader.node.membership;
    if (votersOutgoing.length === 0 || autoLeave) return;
    leader.change({ transition: ConfChangeTransition.Auto, changes: [], context: NO_CONTEXT });
  }

  /** Removes a broken node from the group. */
  removeBroken(leader: Replica, id: NodeId): void {
    const changes = [{ op: ConfChangeOp.Remove, id }];
    leader.change({ transition: ConfChangeTransition.Auto, changes, context: NO_CONTEXT });
  }

  private partsFor(change: MembershipRequest, membership: MembershipConfig, leader: NodeId): Part[] {
    const { voters, learners } = membership;
    const strangers = this.nodeIds.filter((id) => !membersOf(membership).includes(id));
    switch (change) {
      case 'add-voter':
        return voters.length >= VOTERS_MAX ? [] : this.one(ConfChangeOp.AddVoter, strangers);
      case 'add-learner':
        return this.one(ConfChangeOp.AddLearner, strangers);
      case 'promote-learner':
        return this.one(ConfChangeOp.AddVoter, learners);
      case 'demote-voter':
        return this.one(ConfChangeOp.AddLearner, voters);
      case 'remove-voter':
        return this.one(ConfChangeOp.Remove, voters);
      case 'remove-leader':
        return this.one(ConfChangeOp.Remove, [leader]);
      case 'replace-several':
        return this.several();
    }
  }

  private one(op: ConfChangeOp, choices: readonly NodeId[]): Part[] {
    return choices.length === 0 ? [] : [{ op, id: this.random.pick(choices) }];
  }

  private several(): Part[] {
    const ids = this.random.shuffle(this.nodeIds).slice(0, this.random.between(2, 4));
    const ops = [ConfChangeOp.AddVoter, ConfChangeOp.AddVoter, ConfChangeOp.AddLearner, ConfChangeOp.Remove];
    return ids.map((id) => ({ op: this.random.pick(ops), id }));
  }
}
