import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { BrokerNode } from '../../sim/cluster/broker-node.ts';
import type { ClusterPlan } from '../../sim/cluster/cluster-plan.ts';
import { FaultTolerance } from '../../sim/cluster/fault-tolerance.ts';
import type { GroupFacts, ReplicaWatch } from '../../sim/cluster/replica-watch.ts';
import type { Excuse } from '../../sim/run/excuses.ts';
import { Trace } from '../../sim/run/trace.ts';
import { InvariantViolation } from '../../sim/run/violation.ts';
import type { SimWorld } from '../../sim/world/host.ts';

const LOST: Excuse = 'a voter that has lost data is dropped without a replacement';
const REPAIRABLE: Excuse = 'a voter with repairable damage is dropped without a replacement';
const IDS = [1, 2, 3];
const membershipOf = (voters: readonly number[]) => ({ voters, votersOutgoing: [] });

/** Three nodes with the two partitions of a topic. Tests damage node 3, and play its recovery. */
function cluster() {
  const groups = [0, 1].map((partition) => ({ topic: 't', topicId: 'id', partition, membership: membershipOf(IDS) }));
  const replicaOf = () => ({
    topicId: 'id',
    hasCaughtUp: true,
    membership: membershipOf(IDS),
    log: { failure: undefined as Error | undefined },
  });
  const nodes = IDS.map((id) => {
    const own = groups.map(replicaOf);
    const replicas = { get: (_: string, partition: number) => own[partition] };
    return { id, own, replicas, further: [], server: {} as object | undefined, isBooted: true, oldFoldersFound: 0 };
  });
  const assignment = { replicas: IDS, lost: [] as number[] };
  const watch = { groups: new Map(groups.entries()), metadata: { state: { assignment: () => assignment } }, look() {} };
  const trace = new Trace();
  const tolerance = new FaultTolerance(
    { nodes: { nodes: 3, replicationFactor: 3 } } as ClusterPlan,
    {} as SimWorld,
    nodes as unknown as BrokerNode[],
    watch as unknown as ReplicaWatch,
    trace,
  );

  /** After the next look, the partition drops a voter. Returns the excuse, or undefined if the check fails. */
  const excuseFor = (partition: number, dropped = 3): Excuse | undefined => {
    tolerance.look();
    const group = groups[partition]! as unknown as GroupFacts;
    const before = group.membership;
    group.membership = { ...before, voters: IDS.filter((id) => id !== dropped) };
    trace.excused.clear();
    try {
      tolerance.checkVoters(group, before);
    } catch (error) {
      assert.ok(
        error instanceof InvariantViolation && error.invariant === 'a move keeps enough voters',
        error as Error,
      );
      return undefined;
    } finally {
      group.membership = before;
    }
    assert.equal(trace.excused.size, 1, 'the excuse is counted');
    return [...trace.excused.keys()][0];
  };
  const victim = nodes[2]!;
  return { tolerance, assignment, victim, node: victim as unknown as BrokerNode, excuseFor };
}

test('a flipped bit excuses the drop of that replica only, until the bit is gone', () => {
  for (const excuse of [LOST, REPAIRABLE]) {
    const { tolerance, node, excuseFor } = cluster();
    let isGone = false;
    assert.equal(excuseFor(0), undefined);
    if (excuse === LOST) assert.ok(tolerance.admitsRot(node, 't-0', () => isGone));
    else tolerance.noteRepairableDamage(node, 't-0', () => isGone);
    assert.deepEqual([excuseFor(0), excuseFor(0, 2), excuseFor(1)], [excuse, undefined, undefined]);
    isGone = true;
    assert.equal(excuseFor(0), undefined);
  }
});

test('an excuse for damage lasts until the replica is a voter with all records, and does not return', () => {
  const setbacks: readonly ((parts: ReturnType<typeof cluster>, isOn: boolean) => unknown)[] = [
    ({ victim }, isOn) => Object.assign(victim, { server: isOn ? undefined : {} }),
    ({ victim }, isOn) => Object.assign(victim.own[0]!, { hasCaughtUp: !isOn }),
    ({ victim }, isOn) => Object.assign(victim.own[0]!.log, { failure: isOn ? new Error('damaged') : undefined }),
    ({ assignment }, isOn) => Object.assign(assignment, { lost: isOn ? [3] : [] }),
  ];
  for (const setback of setbacks) {
    const parts = cluster();
    parts.tolerance.noteRepairableDamage(parts.node, 't-0', () => true);
    const excuses = [true, false, true].map((isOn) => {
      setback(parts, isOn);
      return parts.excuseFor(0);
    });
    assert.deepEqual(excuses, [REPAIRABLE, undefined, undefined], String(setback));
  }
});

test('a lost disk excuses the drop of each replica of its node, until all of them are rebuilt', () => {
  const { tolerance, node, victim, excuseFor } = cluster();
  assert.ok(tolerance.admitsWipe(node));
  victim.own[1]!.hasCaughtUp = false;
  assert.deepEqual([excuseFor(0), excuseFor(1), excuseFor(0, 2)], [LOST, LOST, undefined]);
  victim.own[1]!.hasCaughtUp = true;
  assert.deepEqual([excuseFor(0), excuseFor(1)], [undefined, undefined]);
});

test('an outdated or absent folder is an excuse until the node has found it and is rebuilt', () => {
  for (const admits of ['admitsOldCopy', 'admitsAbsentDisk'] as const) {
    const { tolerance, node, victim, excuseFor } = cluster();
    assert.ok(tolerance[admits](node));
    assert.equal(excuseFor(0), LOST);
    victim.oldFoldersFound++;
    victim.own[1]!.hasCaughtUp = false;
    assert.equal(excuseFor(0), LOST);
    victim.own[1]!.hasCaughtUp = true;
    assert.equal(excuseFor(0), undefined);
  }
});
