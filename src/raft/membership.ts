import { assert } from '../base/index.ts';
import { encodeConfChange } from './conf-change-codec.ts';
import { reconfigure } from './configuration.ts';
import type { Core } from './core.ts';
import { type ConfChange, ConfChangeTransition, type MembershipConfig } from './membership-types.ts';
import { proposeConfChange } from './proposals.ts';
import { confirmReads } from './reads.ts';
import { broadcastAppend, maybeCommit } from './replication.ts';
import { becomeFollower, trackSelf } from './roles.ts';
import { NO_NODE } from './types.ts';

// Changes of the membership (dissertation, chapter 4). They take effect when they are applied, as in etcd.

/** Applies a committed change. */
export function applyConfChange(core: Core, change: ConfChange): MembershipConfig {
  const result = reconfigure(core.tracker.membership, change);
  assert(result.ok, `a committed membership change can be carried out${result.ok ? '' : `: ${result.reason}`}`);
  core.tracker.switchTo(result.membership, result.added, core.log.lastIndex);
  onMembershipChanged(core);
  return result.membership;
}

/** Updates the leader's state after a change of the configuration. */
function onMembershipChanged(core: Core): void {
  const { self, tracker } = core;
  if (core.role !== 'leader') return;
  if (self === undefined || self.isLearner) {
    // This node stayed leader to commit its own removal (dissertation, 4.2.2). Now the others can lead.
    if (core.settings.stepDownOnRemoval) becomeFollower(core, core.term, NO_NODE);
    return;
  }
  // If one change removed and added this node, its progress was reset.
  trackSelf(core, self);
  // With a smaller quorum, more reads may be confirmed and more entries committed at once: a sole voter waits for no
  // response.
  confirmReads(core);
  maybeCommit(core);
  broadcastAppend(core);
  const { leadTransferee } = core;
  if (leadTransferee !== NO_NODE && !tracker.allVoters.some(({ id }) => id === leadTransferee)) {
    core.leadTransferee = NO_NODE;
  }
}

/** The leader leaves a joint configuration by itself when it is applied, and tries again until that succeeds. */
export function maybeLeaveJoint(core: Core): void {
  if (core.role !== 'leader' || !core.tracker.membership.autoLeave) return;
  if (core.rules.isConfChangePending(core.pendingConfIndex, core.log.applied)) return;
  const leave: ConfChange = { transition: ConfChangeTransition.Auto, changes: [], context: Buffer.alloc(0) };
  proposeConfChange(core, leave, encodeConfChange(leave));
}
