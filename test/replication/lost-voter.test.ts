import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  ConfChangeOp,
  ConfChangeTransition,
  EntryKind,
  encodeConfChange,
  type MemberChange,
} from '../../src/raft/index.ts';
import { type Losses, lostVoterOf, type VoterLog } from '../../src/replication/members/lost-voter.ts';

const { AddLearner, AddVoter, Remove } = ConfChangeOp;
const LOSSES: Losses = { holders: [1, 2], lost: [2], epoch: 2 };

/** The log of node 1, which votes with node 2, and has this change as its uncommitted entry 6. */
function logWith(changes: readonly MemberChange[], epoch = 1): VoterLog {
  const data = encodeConfChange({ transition: ConfChangeTransition.Auto, changes, context: Buffer.alloc(0), epoch });
  return {
    failure: undefined,
    replicaId: 0,
    membership: { voters: [1, 2], votersOutgoing: [], learners: [], learnersNext: [], autoLeave: false },
    membershipIndex: 2,
    commitIndex: 5,
    confChangesAfter: () => (changes.length === 0 ? [] : [{ index: 6, term: 2, kind: EntryKind.ConfChange, data }]),
  };
}

test('a lost voter is removed only if no membership in the log has a quorum without this replica', () => {
  const lostAfter = (...changes: MemberChange[]) => lostVoterOf(logWith(changes), 1, LOSSES);
  assert.equal(lostAfter(), 2);
  assert.equal(lostAfter({ op: AddLearner, id: 3 }), 2);
  assert.equal(lostAfter({ op: Remove, id: 2 }), 2);
  assert.equal(lostAfter({ op: Remove, id: 1 }), undefined);
  assert.equal(lostAfter({ op: AddVoter, id: 3 }), undefined);
  assert.equal(lostAfter({ op: AddVoter, id: 3 }, { op: Remove, id: 1 }), undefined);
});

test('a lost voter stays if the log and the metadata are not about the same group', () => {
  const others: Partial<Losses>[] = [
    { replicaIds: { 1: 1 } },
    { replicaIds: { 2: 1 } },
    { holders: [1, 2, 3] },
    { lost: [1, 2] },
  ];
  for (const other of others) assert.equal(lostVoterOf(logWith([]), 1, { ...LOSSES, ...other }), undefined);
  assert.equal(lostVoterOf(logWith([{ op: AddVoter, id: 1 }], 3), 1, LOSSES), undefined);
});

test('a log in doubt continues alone only when it has committed the epoch of that doubt', () => {
  const log = logWith([{ op: AddVoter, id: 1 }]);
  assert.equal(lostVoterOf(log, 1, { ...LOSSES, doubtEpoch: 1 }), undefined);
  assert.equal(lostVoterOf({ ...log, commitIndex: 6 }, 1, { ...LOSSES, doubtEpoch: 1 }), 2);
});

test('a lost voter stays while the last committed change may have removed a third voter', () => {
  const log = { ...logWith([{ op: AddVoter, id: 1 }], 2), commitIndex: 6 };
  const withThird = (replicaId: number) => ({ ...LOSSES, holders: [1, 2, 3], replicaIds: { 3: replicaId } });
  assert.equal(lostVoterOf(log, 1, withThird(1)), undefined);
  assert.equal(lostVoterOf(log, 1, withThird(2)), 2);
});

test('a lost voter stays while it may have committed the last change, and more, as the only voter', () => {
  const log = { ...logWith([{ op: AddVoter, id: 1 }]), commitIndex: 6 };
  assert.equal(lostVoterOf(log, 1, { ...LOSSES, growthEpoch: 1 }), undefined);
  assert.equal(lostVoterOf(log, 1, { ...LOSSES, growthEpoch: 2 }), 2);
});
