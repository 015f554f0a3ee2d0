import assert from 'node:assert/strict';
import { test } from 'node:test';
import { EMPTY_MEMBERSHIP, reconfigure } from '../../src/raft/configuration.ts';
import {
  type ConfChange,
  ConfChangeOp,
  ConfChangeTransition,
  changesToSoleVoter,
  FORCED_TERM_STEP,
  type MembershipConfig,
} from '../../src/raft/index.ts';
import { Cluster } from './cluster.ts';

const REPLACE_ONE: ConfChange = {
  transition: ConfChangeTransition.Auto,
  changes: [
    { op: ConfChangeOp.Remove, id: 1 },
    { op: ConfChangeOp.AddVoter, id: 4 },
  ],
  context: Buffer.alloc(0),
};

test('valid changes lead from any membership to the survivor as the only member', () => {
  const cases: readonly (readonly [Partial<MembershipConfig>, readonly ConfChange[]])[] = [
    [{}, []],
    [{ voters: [1] }, []],
    [{ voters: [1, 2, 3], learners: [4] }, []],
    [{ voters: [2, 3], learners: [1] }, []],
    [{ voters: [2, 3], votersOutgoing: [1, 2, 4], learnersNext: [4] }, []],
    [{ voters: [1, 2, 3] }, [REPLACE_ONE]],
  ];
  for (const [members, pending] of cases) {
    let membership: MembershipConfig = { ...EMPTY_MEMBERSHIP, ...members };
    for (const change of [...pending, ...changesToSoleVoter(membership, pending, 1)]) {
      const result = reconfigure(membership, change);
      assert.ok(result.ok, JSON.stringify(members));
      membership = result.membership;
    }
    assert.deepEqual(membership, { ...EMPTY_MEMBERSHIP, voters: [1] });
  }
});

test('replicas whose logs end before a forced change elect no leader, even if it has missed some terms', () => {
  const cluster = new Cluster(3);
  for (const member of cluster.members) {
    member.storage.hardState = { term: FORCED_TERM_STEP - 10, vote: 0, commit: 0 };
    member.restart();
  }
  cluster.tick(50);
  assert.deepEqual(cluster.leaders(), []);
});
