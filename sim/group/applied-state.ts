import type { Entry, Index, MembershipConfig, Snapshot, Term } from '../../src/raft/index.ts';
import type { SafetyChecker, Witness } from './checks/safety.ts';

const STATE_BYTES = 4;
const NO_MEMBERS: MembershipConfig = {
  voters: [],
  votersOutgoing: [],
  learners: [],
  learnersNext: [],
  autoLeave: false,
};

/**
 * The state machine of one replica, in memory: a hash over all applied entries, and the membership. After a restart it
 * begins from a snapshot.
 */
export class AppliedState {
  index: Index = 0;
  membership: MembershipConfig = NO_MEMBERS;
  /** Index at which the membership was set; 0: it came from a snapshot. */
  configuredIndex: Index = 0;
  /** Index of the newest snapshot taken or installed. */
  snapshotIndex: Index = 0;
  private hash = 0;
  private installedIndex: Index = 0;

  install(snapshot: Snapshot): void {
    this.index = snapshot.index;
    this.membership = snapshot.membership;
    this.configuredIndex = 0;
    this.snapshotIndex = snapshot.index;
    this.installedIndex = snapshot.index;
    this.hash = snapshot.index === 0 ? 0 : snapshot.data.readUInt32BE(0);
  }

  /** Returns false if an installed snapshot already covers the entry. */
  apply(entry: Entry, witness: Witness, checker: SafetyChecker): boolean {
    if (entry.index <= this.index && entry.index <= this.installedIndex) return false;
    this.hash = checker.applying(witness, entry, this.hash);
    this.index = entry.index;
    return true;
  }

  configure(membership: MembershipConfig): void {
    this.membership = membership;
    this.configuredIndex = this.index;
  }

  /** Takes a snapshot of everything applied. `term`: the term of the last applied entry. */
  takeSnapshot(term: Term): Snapshot {
    const data = Buffer.alloc(STATE_BYTES);
    data.writeUInt32BE(this.hash);
    this.snapshotIndex = this.index;
    return { index: this.index, term, membership: this.membership, data };
  }
}
