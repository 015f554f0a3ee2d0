import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type ClusterFault, makeClusterPlan, runCluster, SOUND_CLUSTER } from '../../sim/cluster/index.ts';
import { Trace } from '../../sim/index.ts';

/** Enough for a quick check; `npm run sim` runs more. */
const SEEDS = 2;

test(`${SEEDS} runs of whole clusters under faults violate no invariant`, async () => {
  let acknowledged = 0;
  for (let seed = 1; seed <= SEEDS; seed++) {
    const { failure, acknowledgedCount } = await runCluster(makeClusterPlan(seed));
    assert.equal(failure, undefined, `seed ${seed}: ${failure?.message}`);
    acknowledged += acknowledgedCount;
  }
  assert.ok(acknowledged > 100, `only ${acknowledged} records were acknowledged`);
});

test('transactions of both protocols are visible whole or not at all, and each input takes effect once', async () => {
  const drawn = makeClusterPlan(3, 3);
  const transactions = {
    producers: 2,
    chain: 2,
    protocol: 0,
    sharedId: true,
    partitions: 2,
    timeoutMs: 500,
    thinkMs: 20,
  } as const;
  const { failure, transactionCount } = await runCluster({ ...drawn, load: { ...drawn.load, transactions } });
  assert.equal(failure, undefined, failure?.message);
  assert.ok(transactionCount > 20, `only ${transactionCount} transactions were committed`);
});

test('a share group accepts every record once under faults', async () => {
  const drawn = makeClusterPlan(32, 3);
  const { transactions: _others, ...load } = drawn.load;
  const { failure, sharedCount } = await runCluster({ ...drawn, load: { ...load, shareConsumers: 3 } });
  assert.equal(failure, undefined, failure?.message);
  assert.ok(sharedCount > 100, `only ${sharedCount} records were accepted`);
});

test('the retry delay of a share group holds under faults', async () => {
  const drawn = makeClusterPlan(33, 3);
  const { transactions: _others, ...load } = drawn.load;
  const { failure, sharedCount } = await runCluster({
    ...drawn,
    load: { ...load, shareConsumers: 3, shareBackoffMs: 1000 },
  });
  assert.equal(failure, undefined, failure?.message);
  assert.ok(sharedCount > 100, `only ${sharedCount} records were accepted`);
});

test('a cluster with node 0 violates no invariant under faults', async () => {
  const plan = makeClusterPlan(63);
  assert.deepEqual([plan.nodes.firstId, plan.nodes.nodes], [0, 3]);
  const { failure, acknowledgedCount } = await runCluster(plan);
  assert.equal(failure, undefined, failure?.message);
  assert.ok(acknowledgedCount > 0);
});

test('a seed always gives the same run of a cluster, whether its trace is recorded or not', async () => {
  for (const nodes of [1, 3]) {
    const plan = makeClusterPlan(7, nodes);
    const plain = await runCluster(plan);
    const told = await runCluster(plan, SOUND_CLUSTER, new Trace(true));
    assert.equal(told.traceHash, plain.traceHash);
    assert.equal(told.eventCount, plain.eventCount);
    assert.ok(told.lines.length > 100 && plain.lines.length === 0);
  }
});

test('a node finds its damaged segments, and repairs them from the other replicas', async () => {
  const drawn = makeClusterPlan(3, 3);
  const nodes = { ...drawn.nodes, replicationFactor: 3, minInsyncReplicas: 2, segmentBytes: 8_192, tailBytes: 131_072 };
  const load = { ...drawn.load, producers: 3, thinkMs: 10, recordBytesMax: 1_000, windowMax: 5 };
  const rot = (segment: number): ClusterFault => {
    return { atMs: 3_000, kind: 'rot', node: 2, segment, position: 100, downMs: 100 };
  };
  const faults = Array.from({ length: 20 }, (_, segment) => rot(segment));
  const { failure, lines } = await runCluster(
    { ...drawn, nodes, load, faults, chaosMs: 6_000 },
    SOUND_CLUSTER,
    new Trace(true),
  );
  assert.equal(failure, undefined, failure?.message);
  assert.ok(lines.some((line) => line.includes('"event":"damage repaired"')));
});
