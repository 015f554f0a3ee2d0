import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { PartitionImage } from '../../src/metadata/index.ts';
import { restartGate } from '../../src/server/health/restart-gate.ts';

const LOOP = 1_000_002;

function gateOf(
  nodeId: number,
  change: Partial<PartitionImage>,
  { down = 0, minInsync = 1, voters = [1, 2, 3, 4, 5] } = {},
) {
  const image = { partition: 0, leaderId: 1, replicas: [1, 2, 3], isr: [1, 2, 3], ...change };
  const metadata = {
    topics: () => [{ name: 'orders', partitions: [image], configs: new Map() }],
    brokers: new Set([1, 2, 3, 4, 5, LOOP].filter((id) => id !== down)),
    state: { ownerOf: (id: number) => id % 1_000_000, metadataMembers: { voters, lost: [] } },
  };
  return Object.assign(restartGate(nodeId, metadata as never, { number: () => minInsync }), { image });
}

test('a node waits once for the replicas of all its event loops', () => {
  const gate = gateOf(2, { replicas: [1, LOOP, 3], isr: [1, 3] });
  assert.equal(gate('any'), 'replicas are catching up: 1, such as orders-0');
  gate.image.isr = [1, LOOP, 3];
  assert.equal(gate('any'), undefined);
  gate.image.isr = [1];
  assert.equal(gate('any'), undefined);
});

test('the gate is closed while stopping another node would stop a partition or the metadata', () => {
  assert.match(gateOf(2, { isr: [1, 2] })('any')!, /orders-0, cannot spare node 1/);
  assert.match(gateOf(4, { isr: [1, 2] })('any')!, /cannot spare nodes 1 and 2/, 'without a replica on this node');
  assert.match(gateOf(2, {}, { down: 3 })('any')!, /cannot spare node 1/, 'with an outdated ISR');
  assert.match(gateOf(2, { leaderId: -1 })('any')!, /cannot spare/, 'during an election');
  assert.match(gateOf(2, {}, { down: 4, voters: [1, 2, 4] })('any')!, /the metadata cannot spare node 1/);
  const fourOfFive = { replicas: [1, 2, 3, 4, 5], isr: [1, 2, 3, 4] };
  assert.equal(gateOf(2, fourOfFive)('any'), undefined);
  assert.match(gateOf(2, fourOfFive, { minInsync: 4 })('any')!, /cannot spare/);
});

test('the gate waits neither for a move, nor for a partition that can never spare a node', () => {
  assert.equal(gateOf(4, { replicas: [1, 2, 4, 3], addingReplicas: [4], removingReplicas: [3] })('any'), undefined);
  assert.equal(gateOf(2, { replicas: [1, 2], isr: [1, 2] })('any'), undefined);
  assert.equal(gateOf(2, {}, { minInsync: 3 })('any'), undefined);
});

test('in a restart from the highest id down, only the lowest node in sync is ready while one is behind', () => {
  const ready = (isr: number[]) => [1, 2, 3].filter((id) => gateOf(id, { isr })('lower') === undefined);
  assert.deepEqual([ready([1, 2]), ready([1, 3]), ready([2, 3])], [[1], [1], [2]]);
});
