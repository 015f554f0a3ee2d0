import type { Metadata } from '../../src/metadata/index.ts';
import type { Index, MembershipConfig, Term } from '../../src/raft/index.ts';
import type { RaftPartition } from '../../src/replication/index.ts';
import { check } from '../run/violation.ts';
import type { BrokerNode } from './broker-node.ts';

/** What the replicas of one Raft group have shown, also those that are down or deleted by now. */
export interface GroupFacts {
  readonly topic: string;
  readonly topicId: string;
  readonly partition: number;
  /** The newest applied membership, and its index. */
  membership: MembershipConfig;
  membershipIndex: Index;
  /** The highest commit index, and a term in or before which it was committed. */
  commitIndex: Index;
  commitTerm: Term;
  /** The offset before which records are on the disks of a majority. */
  committedOffset: number;
  /** Terms of committed entries, by index. */
  readonly terms: (Term | undefined)[];
  readonly leaders: Map<Term, number>;
}

export interface ReplicaListener {
  /** Called for each working replica at each look. */
  onReplica(replica: RaftPartition, node: BrokerNode): void;
  onMembership(group: GroupFacts, before: MembershipConfig): void;
}

/** Looks at every replica of a cluster, also on nodes that do not serve yet, and checks Raft's invariants. */
export class ReplicaWatch {
  readonly groups = new Map<string, GroupFacts>();
  /** The newest that any node has served with. */
  metadata: Metadata | undefined;
  private readonly nodes: readonly BrokerNode[];
  private readonly listener: ReplicaListener;
  private readonly checkedTo = new WeakMap<RaftPartition, Index>();

  constructor(nodes: readonly BrokerNode[], listener: ReplicaListener) {
    this.nodes = nodes;
    this.listener = listener;
  }

  /** Throws InvariantViolation. */
  look(): void {
    for (const { server } of this.nodes) {
      const metadata = server?.parts.node.metadata;
      if (metadata && metadata.appliedEnd >= (this.metadata?.appliedEnd ?? 0)) this.metadata = metadata;
    }
    for (const [replica, node] of this.replicas()) {
      const group = this.groupOf(replica);
      this.checkCommitted(group, replica, node);
      if (replica.isLeader) checkLeader(group, replica, node);
      this.noteMembership(group, replica, node);
      this.listener.onReplica(replica, node);
    }
  }

  /** For a cluster that begins again on empty disks. */
  forget(): void {
    this.groups.clear();
    this.metadata = undefined;
  }

  /** The replicas that take part in their groups. */
  *replicas(): Iterable<readonly [RaftPartition, BrokerNode]> {
    for (const node of this.nodes) {
      for (const replica of node.replicas?.all() ?? []) {
        if (replica.log.failure === undefined && replica.group.failure === undefined) yield [replica, node];
      }
    }
  }

  termOf(topic: string, partition: number): Term {
    return Math.max(0, ...this.nodes.map(({ replicas }) => replicas?.get(topic, partition)?.leaderEpoch ?? 0));
  }

  groupOf({ topic, topicId, partition, log }: RaftPartition): GroupFacts {
    const key = `${topicId}-${partition}`;
    const present = this.groups.get(key);
    if (present !== undefined) return present;
    const { membership } = log;
    const progress = { membershipIndex: 0, commitIndex: 0, commitTerm: 0, committedOffset: 0 };
    const group = { topic, topicId, partition, membership, ...progress, terms: [], leaders: new Map() };
    this.groups.set(key, group);
    return group;
  }

  private checkCommitted(group: GroupFacts, replica: RaftPartition, { id }: BrokerNode): void {
    const { log } = replica;
    const checkedTo = this.checkedTo.get(replica) ?? 0;
    check(log.lastIndex >= checkedTo, 'committed entries are never truncated', () => {
      return `${nameOf(group)}: n${id} had committed entry ${checkedTo}, and now ends at ${log.lastIndex}`;
    });
    for (let index = Math.max(checkedTo, log.firstIndex); index <= log.commitIndex; index++) {
      const term = log.termAt(index);
      group.terms[index] ??= term;
      check(group.terms[index] === term, 'state machine safety', () => {
        return `${nameOf(group)}: n${id} has committed entry ${index} of term ${term}, another node one of term ${group.terms[index]}`;
      });
    }
    this.checkedTo.set(replica, log.commitIndex);
    if (log.commitIndex <= group.commitIndex) return;
    group.commitIndex = log.commitIndex;
    group.commitTerm = replica.leaderEpoch;
    group.committedOffset = log.committedOffset;
  }

  private noteMembership(group: GroupFacts, { log }: RaftPartition, node: BrokerNode): void {
    const { membership, membershipIndex } = log;
    if (membershipIndex > group.membershipIndex) {
      const before = group.membership;
      group.membership = membership;
      group.membershipIndex = membershipIndex;
      this.listener.onMembership(group, before);
    }
    if (log.lastIndex === 0 && group.committedOffset > 0)
      node.onState('a replica is empty while its group has records');
    if (membership.voters.includes(node.id) && !membersOf(group.membership).includes(node.id)) {
      node.onState('a former member runs with its old log');
    }
  }
}

function checkLeader(group: GroupFacts, { log, leaderEpoch: term }: RaftPartition, node: BrokerNode): void {
  const { commitIndex, commitTerm, leaders } = group;
  check((leaders.get(term) ?? node.id) === node.id, 'election safety', () => {
    return `${nameOf(group)}: n${node.id} and n${leaders.get(term)} have led in term ${term}`;
  });
  leaders.set(term, node.id);
  if (term < commitTerm) {
    node.onState('a deposed leader still leads');
    return;
  }
  const expected = group.terms[commitIndex];
  const isSame = commitIndex < log.firstIndex || expected === undefined || log.termAt(commitIndex) === expected;
  check(log.lastIndex >= commitIndex && isSame, 'leader completeness', () => {
    return `${nameOf(group)}: n${node.id} leads in term ${term} without the committed entry ${commitIndex}`;
  });
}

export function membersOf({ voters, votersOutgoing, learners }: MembershipConfig): readonly number[] {
  return [...voters, ...votersOutgoing, ...learners];
}

export function nameOf({ topic, partition }: Pick<GroupFacts, 'topic' | 'partition'>): string {
  return `${topic}-${partition}`;
}
