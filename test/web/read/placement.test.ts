import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readWhereStored } from '../../../src/web/read/placement.ts';
import { SHARE_OFFSETS_MIN as MANY } from '../../../src/web/read/shares.ts';
import type { ScanRange } from '../../../src/web/scan/index.ts';

/** Node 1 asks, and has partitions 0 and 1. */
const NODES = [
  [1, 2],
  [2, 1],
  [3, 2],
  [3, 4],
];

const rangesOf = (to: number): ScanRange[] => NODES.map((_, partition) => ({ partition, from: 0, to }));

/** The node that has read each range; 0 for a scan. */
async function placed(ranges: readonly ScanRange[], { down = [] as number[], isDivided = false } = {}) {
  const on = (result: number, ranges: readonly ScanRange[]) => [{ ranges, collected: { result } as never }];
  const shares = await readWhereStored<number>(ranges, {
    ownId: 1,
    own: new Set([0, 1]),
    isDivided,
    nodes: async () => NODES,
    here: async (some) => on(1, some),
    there: async (nodeId, some) => (down.includes(nodeId) ? undefined : on(nodeId, some)),
  });
  const each = shares.flatMap(({ ranges, collected }) =>
    ranges.map((range) => ({ ...range, node: collected?.result ?? 0 })),
  );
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
