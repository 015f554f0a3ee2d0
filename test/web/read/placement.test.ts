import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PASSED_OFFSETS_MIN as LONG, readWhereStored } from '../../../src/web/read/placement.ts';
import { SHARE_OFFSETS_MIN as MANY } from '../../../src/web/read/shares.ts';
import type { ScanRange } from '../../../src/web/scan/index.ts';
import { restOf } from '../../../src/web/store/index.ts';

/** Node 1 asks, and has partitions 0 and 1. */
const NODES = [
  [1, 2],
  [2, 1],
  [3, 2],
  [3, 4],
];

const rangesOf = (to: number): ScanRange[] => NODES.map((_, partition) => ({ partition, from: 0, to }));

interface Cluster {
  readonly down?: readonly number[];
  /** The nodes that answer without a result, as if it is too large. */
  readonly failing?: readonly number[];
  /** By node: the offset at which its parts begin. */
  readonly firsts?: Readonly<Record<number, number>>;
  /** Whether the query leaves all offsets to a scan, although they have parts. */
  readonly needsScan?: boolean;
  readonly isDivided?: boolean;
  readonly mayShare?: boolean;
}

/** The node that has read each range; 0 for a scan. */
async function placed(ranges: readonly ScanRange[], cluster: Cluster = {}) {
  const { down = [], failing = [], firsts = {}, needsScan = false, isDivided = false, mayShare = true } = cluster;
  const on = (result: number, ranges: readonly ScanRange[]) => {
    const unindexed = ranges
      .map(({ partition, from, to }) => ({ partition, from, to: Math.min(to, firsts[result] ?? 0) }))
      .filter(({ from, to }) => from < to);
    const collected = { result, unindexed, rest: needsScan ? ranges : unindexed } as never;
    return [{ ranges, collected: failing.includes(result) ? undefined : collected }];
  };
  const shares = await readWhereStored<number>(ranges, {
    ownId: 1,
    own: new Set([0, 1]),
    mayShare: isDivided ? () => mayShare : undefined,
    nodes: async () => NODES,
    here: async (some) => on(1, some),
    there: async (nodeId, some) => (down.includes(nodeId) ? undefined : on(nodeId, some)),
  });
  const each = shares.flatMap(({ ranges, collected }) => {
    const rest = collected?.rest ?? ranges;
    const read = restOf(ranges, rest).map((range) => ({ ...range, node: collected!.result }));
    return [...read, ...rest.map((range) => ({ ...range, node: 0 }))];
  });
  return each.sort((a, b) => a.partition - b.partition || a.from - b.from);
}

const nodesOf = async (...parameters: Parameters<typeof placed>) =>
  (await placed(...parameters)).map(({ node }) => node);

test('the partitions that this node lacks go to their leaders, unless they have few offsets', async () => {
  assert.deepEqual(await nodesOf(rangesOf(5_000)), [1, 1, 3, 3]);
  assert.deepEqual(await nodesOf(rangesOf(500)), [1, 1, 1, 1]);
});

test('each partition of a node that fails goes to another replica, and in the end to this node', async () => {
  assert.deepEqual(await nodesOf(rangesOf(5_000), { down: [3] }), [1, 1, 2, 4]);
  assert.deepEqual(await nodesOf(rangesOf(5_000), { down: [3, 4] }), [1, 1, 2, 1]);
});

test('the leaders share a large read that visits all offsets', async () => {
  assert.deepEqual(await nodesOf(rangesOf(MANY), { isDivided: true }), [1, 2, 3, 3]);
  assert.deepEqual(await nodesOf(rangesOf(MANY), { isDivided: true, down: [2] }), [1, 1, 3, 3]);
  assert.deepEqual(await nodesOf(rangesOf(MANY - 1), { isDivided: true }), [1, 1, 3, 3]);
  assert.deepEqual(await nodesOf(rangesOf(MANY)), [1, 1, 3, 3]);
});

test('the offsets behind an open transaction are scanned here', async () => {
  const held = { from: 4_000, to: 5_000, open: [] } as never;
  assert.deepEqual(await placed([{ partition: 2, from: 10, to: 5_000, held }]), [
    { partition: 2, from: 10, to: 4_000, node: 3 },
    { partition: 2, from: 4_000, to: 5_000, node: 0 },
  ]);
});

test('the offsets for which a node gives no result go to this node or the next replica, and only then to a scan', async () => {
  assert.deepEqual(await nodesOf(rangesOf(MANY), { isDivided: true, failing: [2] }), [1, 1, 3, 3]);
  assert.deepEqual(await nodesOf(rangesOf(LONG), { failing: [3] }), [1, 1, 2, 4]);
  assert.deepEqual(await nodesOf(rangesOf(LONG), { failing: [1] }), [2, 2, 3, 3]);
  assert.deepEqual(await nodesOf(rangesOf(LONG), { failing: [1, 2, 3, 4] }), [0, 0, 0, 0]);
});

test('a replica that is catching up passes on the offsets that it lacks, unless they are few', async () => {
  const ranges = [{ partition: 0, from: 0, to: 9 * LONG }];
  assert.deepEqual(await placed(ranges, { firsts: { 1: 5 * LONG, 2: LONG } }), [
    { partition: 0, from: 0, to: LONG, node: 0 },
    { partition: 0, from: LONG, to: 5 * LONG, node: 2 },
    { partition: 0, from: 5 * LONG, to: 9 * LONG, node: 1 },
  ]);
  assert.deepEqual(await nodesOf(ranges, { firsts: { 1: LONG - 1 } }), [0, 1]);
  assert.deepEqual(await nodesOf(ranges, { needsScan: true }), [0]);
});

test('the offsets behind an open transaction are not passed on', async () => {
  const held = { from: LONG, to: 3 * LONG, open: [] } as never;
  assert.deepEqual(await placed([{ partition: 0, from: 0, to: 3 * LONG, held }], { failing: [1] }), [
    { partition: 0, from: 0, to: LONG, node: 2 },
    { partition: 0, from: LONG, to: 3 * LONG, node: 0 },
  ]);
});

test('a read whose results are too large to be shared still uses the nodes that have the parts', async () => {
  assert.deepEqual(await nodesOf(rangesOf(MANY), { isDivided: true, mayShare: false }), [1, 1, 3, 3]);
});

test('the rest of a range ends with it, also if later offsets are covered', () => {
  const range = { partition: 0, from: 0, to: 10 };
  assert.deepEqual(restOf([range], [{ partition: 0, from: 20, to: 30 }]), [range]);
});
