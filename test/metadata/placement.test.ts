import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { loopId, ownerOf } from '../../src/metadata/event-loops.ts';
import { placeReplicas } from '../../src/metadata/placement.ts';
import { fc } from '../support/fast-check.ts';

const nodes = (count: number, racks = 0) =>
  Array.from({ length: count }, (_, index) => ({ nodeId: index + 1, rack: racks === 0 ? null : `r${index % racks}` }));

describe('the placement of replicas', () => {
  it('leaders rotate over three nodes', () => {
    assert.deepEqual(placeReplicas(nodes(3), 4, 2, 0), [
      [1, 2],
      [2, 3],
      [3, 1],
      [1, 3],
    ]);
  });

  it('all partitions are placed on the only node', () => {
    assert.deepEqual(placeReplicas(nodes(1), 3, 1, 7), [[1], [1], [1]]);
  });

  it('the numbers of leaders differ by at most one, and replicas are on different nodes', async () => {
    await fc.assert(
      fc.property(
        fc.integer({ min: 1, max: 9 }),
        fc.integer({ min: 1, max: 60 }),
        fc.nat(1000),
        fc.nat(8),
        (count, partitions, start, more) => {
          const factor = 1 + (more % count);
          const placed = placeReplicas(nodes(count), partitions, factor, start);
          const leaders = new Map<number, number>();
          for (const replicas of placed) {
            assert.equal(new Set(replicas).size, factor);
            leaders.set(replicas[0]!, (leaders.get(replicas[0]!) ?? 0) + 1);
          }
          const counts = Array.from({ length: count }, (_, index) => leaders.get(index + 1) ?? 0);
          assert.ok(Math.max(...counts) - Math.min(...counts) <= 1);
        },
      ),
    );
  });

  it('the event loops of a machine share its partitions, and none has two replicas there', async () => {
    await fc.assert(
      fc.property(
        fc.integer({ min: 1, max: 5 }),
        fc.integer({ min: 1, max: 8 }),
        fc.nat(50),
        (machines, loops, start) => {
          const cluster = nodes(machines).flatMap(({ nodeId, rack }) =>
            Array.from({ length: loops }, (_, loop) => ({ nodeId: loopId(nodeId, loop + 1), owner: nodeId, rack })),
          );
          const counts = new Map(cluster.map(({ nodeId }) => [nodeId, 0]));
          for (const replicas of placeReplicas(cluster, machines * loops, machines, start)) {
            const owners = replicas.map((id) => ownerOf(cluster.find(({ nodeId }) => nodeId === id)!));
            assert.equal(new Set(owners).size, machines);
            counts.set(replicas[0]!, counts.get(replicas[0]!)! + 1);
          }
          assert.deepEqual(new Set(counts.values()), new Set([1]));
        },
      ),
    );
  });

  it('the replicas of a partition are on as many racks as possible', async () => {
    await fc.assert(
      fc.property(
        fc.integer({ min: 1, max: 12 }),
        fc.integer({ min: 1, max: 5 }),
        fc.nat(50),
        fc.nat(11),
        (count, racks, start, more) => {
          const factor = 1 + (more % count);
          const cluster = nodes(count, racks);
          const rackOf = new Map(cluster.map(({ nodeId, rack }) => [nodeId, rack]));
          const used = new Set(rackOf.values()).size;
          for (const replicas of placeReplicas(cluster, 20, factor, start)) {
            assert.equal(new Set(replicas.map((node) => rackOf.get(node))).size, Math.min(factor, used));
          }
        },
      ),
    );
  });
});
