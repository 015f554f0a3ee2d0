import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { nodeForReplica, type PlanDisk, type PlanPartition } from '../../src/cluster/balance/layout.ts';
import { type Plan, type PlanInput, planLayout } from '../../src/cluster/balance/planner.ts';
import { fc } from '../support/fast-check.ts';

type Members = PlanInput['members'];
type Replicas = readonly (readonly number[])[];

const MB = 2 ** 20;
const ownerOf = (member: number): number => member % 100;

function nodes(count: number, racks = 0): Members {
  return Array.from({ length: count }, (_, at) => ({ nodeId: at + 1, rack: racks === 0 ? null : `r${at % racks}` }));
}

function disk(totalMegabytes: number, freeMegabytes: number, fields: Partial<PlanDisk> = {}): PlanDisk {
  return { state: 'ok', totalBytes: totalMegabytes * MB, freeBytes: freeMegabytes * MB, reserveBytes: 0, ...fields };
}

function partitionsOf(all: Replicas, fields: Partial<PlanPartition> = {}): readonly PlanPartition[] {
  return all.map((replicas) => ({ replicas, sizeBytes: 0, freedom: 'any', ...fields }));
}

/** Partitions that rotate over the nodes 1 to `nodeCount`. */
function striped(count: number, factor: number, nodeCount: number): Replicas {
  return Array.from({ length: count }, (_, at) => Array.from({ length: factor }, (_, n) => ((at + n) % nodeCount) + 1));
}

function plan(
  members: Members,
  partitions: readonly PlanPartition[],
  more: Partial<PlanInput> = {},
): Plan & { readonly pieces: number } {
  const work = planLayout({ members, partitions, ownerOf, disks: new Map(), gone: new Set(), ...more });
  for (let pieces = 1; ; pieces++) {
    const piece = work.next();
    if (piece.done === true) return { ...piece.value, pieces };
  }
}

function held(members: Members, all: Replicas, weight: (at: number) => number = () => 1): number[] {
  return members.map(({ nodeId }) =>
    all.reduce((sum, replicas, at) => sum + (replicas.includes(nodeId) ? weight(at) : 0), 0),
  );
}

const led = (members: Members, all: Replicas): number[] =>
  members.map(({ nodeId }) => all.filter(([first]) => first === nodeId).length);
const spread = (values: readonly number[]): number => Math.max(...values) - Math.min(...values);
const copied = (before: Replicas, after: Replicas): number =>
  after.reduce((sum, replicas, at) => sum + replicas.filter((node) => !before[at]!.includes(node)).length, 0);
const racksOf = (members: Members, replicas: readonly number[]): number =>
  new Set(replicas.map((node) => members.find(({ nodeId }) => nodeId === node)!.rack)).size;

/** Up to seven nodes with one or two event loops, and partitions at random places. */
const clusters = fc
  .record({
    count: fc.integer({ min: 1, max: 7 }),
    racks: fc.integer({ min: 0, max: 3 }),
    loops: fc.integer({ min: 1, max: 2 }),
    seeds: fc.array(
      fc.record({
        shuffle: fc.array(fc.nat(1_000), { minLength: 7, maxLength: 7 }),
        factor: fc.nat(6),
        megabytes: fc.oneof(fc.constant(0), fc.nat(500)),
        isFixed: fc.nat(4).map((drawn) => drawn === 4),
      }),
      { minLength: 1, maxLength: 30 },
    ),
  })
  .map(({ count, racks, loops, seeds }) => {
    const first = nodes(count, racks);
    const further = first.map(({ nodeId, rack }) => ({ nodeId: nodeId + 100, rack, owner: nodeId }));
    const members: Members = loops === 1 ? first : [...first, ...further];
    const partitions = seeds.map(({ shuffle, factor, megabytes, isFixed }): PlanPartition => {
      const ids = first.map(({ nodeId }) => nodeId).sort((a, b) => shuffle[a - 1]! - shuffle[b - 1]! || a - b);
      const replicas = ids.slice(0, 1 + (factor % count));
      return { replicas, sizeBytes: megabytes * MB, freedom: isFixed ? 'repair' : 'any' };
    });
    return { members, partitions };
  });

describe('the planner', () => {
  it('a new node gets its share of replicas and leaders, and nothing else moves', () => {
    for (const sizeBytes of [0, 100 * MB]) {
      const before = striped(12, 2, 3);
      const { replicas } = plan(nodes(4), partitionsOf(before, { sizeBytes }));
      assert.equal(copied(before, replicas), 6);
      assert.deepEqual(held(nodes(4), replicas), [6, 6, 6, 6]);
      assert.deepEqual(led(nodes(4), replicas), [3, 3, 3, 3]);
    }
  });

  it('bytes count, also when the numbers of replicas are even', () => {
    const partitions = [
      ...partitionsOf([[1], [1]], { sizeBytes: 100 * MB }),
      ...partitionsOf([[2], [2]], { sizeBytes: 10 }),
    ];
    const { replicas } = plan(nodes(2), partitions);
    assert.deepEqual(held(nodes(2), replicas.slice(0, 2)), [1, 1]);
    assert.deepEqual(held(nodes(2), replicas), [2, 2]);
  });

  it('a higher replication factor adds replicas and spreads the leaders', () => {
    const { replicas } = plan(nodes(3), partitionsOf(striped(6, 1, 1)), { replicationFactor: 3 });
    assert.deepEqual(held(nodes(3), replicas), [6, 6, 6]);
    assert.deepEqual(led(nodes(3), replicas), [2, 2, 2]);
  });

  it('replicas of a node that is gone are replaced, and healthy nodes lose none while one is left', () => {
    const members = nodes(4).filter(({ nodeId }) => nodeId !== 3);
    const partitions = [...partitionsOf(striped(6, 3, 3)), ...partitionsOf([[3]], { freedom: 'none' })];
    const { replicas, incomplete } = plan(members, partitions, { gone: new Set([3]) });
    assert.deepEqual(held(nodes(4), replicas), [6, 6, 1, 6]);
    assert.deepEqual(incomplete, [6]);
  });

  it('nothing moves while a node with replicas is away', () => {
    const before = [[9, 1], [1], [1], [1]];
    assert.deepEqual(plan(nodes(2), partitionsOf(before)).replicas, before);
  });

  it('a disk is filled to 80 % by balancing, and to 85 % by repairs', () => {
    const disks = new Map([[4, disk(1_000, 265)]]);
    const partitions = partitionsOf(striped(12, 3, 3), { sizeBytes: 20 * MB });
    assert.equal(held(nodes(4), plan(nodes(4), partitions, { disks }).replicas)[3], 3);
    const repaired = plan(nodes(4).slice(1), partitions, { disks, gone: new Set([1]) });
    assert.equal(held(nodes(4), repaired.replicas)[3], 5);
    assert.equal(repaired.incomplete.length, 7);
  });

  it('a large reserve leaves less room', () => {
    const disks = new Map([[4, disk(1_000, 645, { reserveBytes: 300 * MB })]]);
    const partitions = partitionsOf(striped(12, 3, 3), { sizeBytes: 20 * MB });
    assert.equal(held(nodes(4), plan(nodes(4), partitions, { disks }).replicas)[3], 2);
  });

  it('a node at its reserve gets no replica, however small, and no leadership', () => {
    const disks = new Map([[3, disk(100, 5, { state: 'reserve', reserveBytes: 10 * MB })]]);
    const repaired = plan(nodes(3).slice(1), partitionsOf([[1, 2]]), { disks, gone: new Set([1]) });
    assert.deepEqual(repaired.incomplete, [0]);
    const followed = Array.from({ length: 4 }, () => [1, 2, 3]);
    assert.deepEqual(led(nodes(3), plan(nodes(3), partitionsOf(followed), { disks }).replicas), [2, 2, 0]);
    const racked = nodes(3).map(({ nodeId }) => ({ nodeId, rack: nodeId === 3 ? 'b' : 'a' }));
    assert.deepEqual(plan(racked, partitionsOf([[1, 2]]), { disks }).replicas, [[1, 2]]);
  });

  it('replicas leave a full disk, although the nodes have the same bytes', () => {
    const disks = new Map([[1, disk(100, 2)]]);
    const { replicas } = plan(nodes(2), partitionsOf(striped(12, 1, 2), { sizeBytes: 10 * MB }), { disks });
    assert.deepEqual(held(nodes(2), replicas), [4, 8]);
  });

  it('a replica does not go to a member that it must avoid', () => {
    const before = striped(4, 1, 1);
    assert.deepEqual(plan(nodes(2), partitionsOf(before, { avoid: [2] })).replicas, before);
  });

  it('replicas that share a rack are spread', () => {
    const members = nodes(4, 3);
    const { replicas } = plan(members, partitionsOf([[1, 2, 4]]));
    assert.equal(racksOf(members, replicas[0]!), 3);
  });

  it('an additional replica goes to another rack if possible, then to the member with the least load', () => {
    const loads = new Map([
      [2, 9],
      [3, 0],
      [4, 5],
    ]);
    assert.equal(nodeForReplica(nodes(4, 2), [1], loads, ownerOf), 4);
    assert.equal(nodeForReplica(nodes(4, 2), [1, 2, 3, 4], loads, ownerOf), undefined);
  });

  it('10,000 partitions of different sizes end within 10 % of balance, in small pieces of work', () => {
    const sizeOf = (at: number): number => (1 + ((at * 37) % 200)) * MB;
    const before = striped(10_000, 3, 5);
    const partitions = partitionsOf(before).map((partition, at) => ({ ...partition, sizeBytes: sizeOf(at) }));
    const { replicas, pieces } = plan(nodes(6), partitions);
    const bytes = held(nodes(6), replicas, sizeOf);
    assert.ok(spread(bytes) <= (0.1 * bytes.reduce((sum, each) => sum + each, 0)) / 6, `${bytes}`);
    assert.ok(spread(led(nodes(6), replicas)) <= 1);
    assert.ok(copied(before, replicas) < 5_500);
    assert.ok(pieces > 30_000);
  });
});

describe('every plan', () => {
  it('keeps replication factors, racks and fixed partitions, and leaves nothing for a second plan', async () => {
    await fc.assert(
      fc.property(clusters, ({ members, partitions }) => {
        const { replicas: after } = plan(members, partitions);
        for (const [at, replicas] of after.entries()) {
          const before = partitions[at]!;
          assert.equal(replicas.length, before.replicas.length);
          assert.equal(new Set(replicas.map(ownerOf)).size, replicas.length, 'one replica on a node');
          assert.ok(racksOf(members, replicas) >= racksOf(members, before.replicas));
          if (before.freedom !== 'any') assert.equal(replicas, before.replicas);
        }
        const moved = partitions.map((partition, at) => ({ ...partition, replicas: after[at]! }));
        assert.deepEqual(plan(members, moved).replicas, after);
      }),
    );
  });

  it('evens out small partitions and their leaders', async () => {
    await fc.assert(
      fc.property(clusters, ({ members: all, partitions }) => {
        const members = nodes(new Set(all.map(({ nodeId }) => ownerOf(nodeId))).size);
        const { replicas } = plan(members, partitionsOf(partitions.map((partition) => partition.replicas)));
        assert.ok(spread(held(members, replicas)) <= 1);
        const leads = led(members, replicas);
        for (const [first, ...others] of replicas) {
          for (const other of others) assert.ok(leads[first! - 1]! - leads[other - 1]! <= 1, `${first} to ${other}`);
        }
      }),
    );
  });

  it('replaces a node that is gone wherever another is free, and fills no disk beyond its limit', async () => {
    await fc.assert(
      fc.property(clusters, fc.nat(2_000), ({ members: all, partitions }, roomMegabytes) => {
        const members = all.filter(({ nodeId }) => ownerOf(nodeId) !== 1);
        const nodeCount = new Set(members.map(({ nodeId }) => ownerOf(nodeId))).size;
        const gone = new Set([1, 101]);
        const { replicas, incomplete } = plan(members, partitions, { gone, isRepairOnly: true });
        for (const [at, { replicas: before }] of partitions.entries()) {
          const isStranded = before.includes(1) && before.length > nodeCount;
          assert.deepEqual([replicas[at]!.includes(1), incomplete.includes(at)], [isStranded, isStranded]);
          assert.ok(before.every((member) => member === 1 || replicas[at]!.includes(member)));
        }
        const disks = new Map([[2, disk(10_000, 1_500 + roomMegabytes)]]);
        const limited = plan(members, partitions, { gone, disks }).replicas;
        const isNew = (at: number): boolean =>
          limited[at]!.some((member) => ownerOf(member) === 2 && !partitions[at]!.replicas.includes(member));
        const arrived = partitions.reduce((sum, { sizeBytes }, at) => sum + (isNew(at) ? sizeBytes : 0), 0);
        assert.ok(arrived <= roomMegabytes * MB);
      }),
    );
  });
});
