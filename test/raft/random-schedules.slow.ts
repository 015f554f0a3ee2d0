import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ConfChangeOp, type ConfChangeTransition } from '../../src/raft/index.ts';
import { fc } from '../support/fast-check.ts';
import { Cluster, type Member } from './cluster.ts';
import { SafetyWatch } from './safety.ts';

/** These members take no snapshots, and never delete their logs. */
const rules = { skipsEarlierMemberships: () => false };
const VOTERS = 3;
const JOINERS = 2;

/** One step of a schedule. `pick` selects one of the existing nodes or messages. */
const step = fc.record({
  kind: fc.oneof(
    { weight: 20, arbitrary: fc.constant('deliver' as const) },
    { weight: 12, arbitrary: fc.constant('sync' as const) },
    { weight: 3, arbitrary: fc.constant('tick' as const) },
    { weight: 3, arbitrary: fc.constant('propose' as const) },
    { weight: 2, arbitrary: fc.constantFrom('settle' as const, 'change' as const, 'leave' as const) },
    {
      weight: 1,
      arbitrary: fc.constantFrom('lose', 'repeat', 'restart', 'campaign', 'transfer', 'read'),
    },
  ),
  pick: fc.nat(1000),
});
type Step = typeof step extends fc.Arbitrary<infer T> ? T : never;

function memberAt(cluster: Cluster, pick: number): Member {
  return cluster.members[pick % cluster.members.length]!;
}

/** Usually a leader, if there is one. */
function addressee(cluster: Cluster, pick: number): Member {
  const leaders = cluster.leaders();
  return leaders.length === 0 || pick % 7 === 0
    ? memberAt(cluster, pick)
    : cluster.member(leaders[pick % leaders.length]!);
}

function run(cluster: Cluster, { kind, pick }: Step): void {
  const { messages } = cluster;
  const at = messages.length === 0 ? -1 : pick % messages.length;
  const member = memberAt(cluster, pick);
  switch (kind) {
    case 'deliver':
    case 'lose':
    case 'repeat': {
      if (at < 0) break;
      const message = messages[at]!;
      if (kind !== 'repeat') messages.splice(at, 1);
      if (kind !== 'lose') cluster.member(message.to).node.step(message);
      break;
    }
    case 'sync':
      for (let i = 0; i <= pick % 3; i++) member.sync();
      break;
    case 'settle':
      cluster.settle();
      break;
    case 'tick':
      for (let i = 0; i <= pick % 12; i++) member.node.tick();
      break;
    case 'propose':
      addressee(cluster, pick).node.propose(Buffer.from(String(pick)));
      break;
    case 'restart':
      member.restart();
      break;
    case 'campaign':
      member.node.campaign();
      break;
    case 'transfer':
      addressee(cluster, pick).node.transferLeader(cluster.members[pick % VOTERS]!.id);
      break;
    case 'read':
      addressee(cluster, pick).node.readIndex();
      break;
    default:
      addressee(cluster, pick).node.proposeConfChange({
        transition: (kind === 'leave' ? 0 : pick % 3) as ConfChangeTransition,
        changes: kind === 'leave' ? [] : changesOf(cluster, pick),
        context: Buffer.alloc(0),
      });
  }
  cluster.collect();
}

function changesOf({ members }: Cluster, pick: number): { op: ConfChangeOp; id: number }[] {
  const ops = Object.values(ConfChangeOp);
  const single = { op: ops[pick % ops.length]!, id: members[pick % members.length]!.id };
  return pick % 2 === 0
    ? [single]
    : [single, { op: ConfChangeOp.AddVoter, id: members[(pick >> 3) % members.length]!.id }];
}

for (const [name, options] of [
  ['with checkQuorum', {}],
  ['without checkQuorum', { checkQuorum: false }],
  [
    'with small limits and quiescence',
    { appendBytesMax: 40, inflightMessagesMax: 2, applyBytesMax: 50, quiesceAfterTicks: 4 },
  ],
] as const) {
  test(`whatever the schedule, the core ${name} stays safe, and goes on when all is well again`, async () => {
    await fc.assert(
      fc.property(fc.array(step, { minLength: 200, maxLength: 1500, size: 'max' }), fc.integer(), (schedule, seed) => {
        let state = seed >>> 0;
        const random = (): number => {
          state = (state * 1664525 + 1013904223) >>> 0;
          return state / 2 ** 32;
        };
        // Ids from 0 and from 1 are equally good.
        const firstId = seed & 1;
        const cluster = new Cluster(VOTERS, { ...options, random, rules }, 0, firstId);
        const { membership } = cluster.node(firstId);
        for (let i = 0; i < JOINERS; i++) cluster.add(firstId + VOTERS + i, membership, { ...options, random, rules });
        const watch = new SafetyWatch(cluster);
        for (const each of schedule) {
          run(cluster, each);
          watch.check();
        }
        watch.checkLogs();
        recover(cluster, watch, 'checkQuorum' in options);
      }),
      // Limits the time for shrinking a failure.
      { numRuns: 60, plugins: [fc.interruptAfterTimeLimit(30_000)] },
    );
  });
}

/**
 * All messages arrive and all disks work: within a limited time, there is one leader, and all voters apply what it
 * appends. Without checkQuorum, a leader that was removed while it was cut off may keep its role, since the others do
 * not answer it (`keepsRemovedLeaders`).
 */
function recover(cluster: Cluster, watch: SafetyWatch, keepsRemovedLeaders: boolean): void {
  cluster.settle();
  for (let round = 0; round < 60; round++) {
    cluster.tick(5);
    watch.check();
    const leaders = cluster.members.filter(({ node }) => node.role === 'leader');
    const leader = leaders.sort((one, other) => other.node.term - one.node.term)[0];
    if (leader === undefined || (leaders.length > 1 && !keepsRemovedLeaders)) continue;
    const result = leader.node.propose(Buffer.from('done'));
    cluster.tick(12);
    watch.check();
    const { voters } = leader.node.membership;
    if (result.outcome !== 'appended' || leader.node.role !== 'leader') continue;
    const isDone = voters.every((id) => cluster.member(id).applied.length >= result.index);
    if (isDone) {
      watch.checkLogs();
      return;
    }
  }
  assert.fail('the cluster did not recover');
}
