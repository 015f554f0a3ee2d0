import assert from 'node:assert/strict';
import { afterEach, beforeEach, describe, it } from 'node:test';
import { buildBatch, ErrorCode } from '../../src/protocol/index.ts';
import { UNKNOWN_OFFSETS } from '../../src/recovery-points/index.ts';
import type { AppendResult, Partition } from '../../src/replication/index.ts';
import { type TestNode, TestNodes } from './nodes.ts';

const THREE = [1, 2, 3];
const RESERVE = 1 << 20;
const MEMBERS = { members: THREE, featureLevel: { min: 1, max: 2 }, settings: { 'disk.reserve.bytes': `${RESERVE}` } };

describe('the disks of a cluster', () => {
  let nodes: TestNodes;
  const node = (id: number): TestNode => nodes.nodes.get(id)!;
  const leader = (topic = 't'): Partition | undefined =>
    THREE.map((id) => node(id).partition(topic, 0)).find((each) => each?.status.isLeader === true);
  const create = (name: string, replicas: readonly number[]): Promise<unknown> => {
    const topic = { name, numPartitions: -1, replicationFactor: -1, assignments: new Map([[0, replicas]]) };
    return nodes.controller().controller.createTopic({ ...topic, configs: new Map() }, { validateOnly: false });
  };
  const append = async (topic = 't', bytes = 100): Promise<AppendResult> => {
    await nodes.until(() => leader(topic) !== undefined, `${topic} has a leader`);
    const options = { acks: -1, origin: 'client', timeoutMs: 2_000, apiVersion: 9 } as const;
    return leader(topic)!.append(buildBatch([{ key: null, value: Buffer.alloc(bytes) }]), options);
  };
  /** Retries as a producer does. */
  const write = async (topic = 't', bytes = 100): Promise<void> => {
    for (let attempts = 1; (await append(topic, bytes)).errorCode !== ErrorCode.NONE; attempts++) {
      assert.ok(attempts < 20, `${topic} accepts records`);
      await nodes.sleep(300);
    }
  };
  const untilEqual = (topic: string, ids: readonly number[]): Promise<void> => {
    const end = (id: number): number => node(id).partition(topic, 0)!.status.highWatermark;
    const isEqual = (): boolean => ids.every((id) => end(id) === leader(topic)!.status.logEndOffset);
    return nodes.until(isEqual, `the replicas of ${topic} are equal`);
  };
  const leaveFree = async (id: number, bytes: number): Promise<void> => {
    nodes.leaveFree(id, bytes);
    await nodes.sleep(1_100);
  };

  beforeEach(async () => {
    nodes = new TestNodes();
    await nodes.found(THREE, MEMBERS);
    await create('t', THREE);
    await write();
  });
  afterEach(() => nodes.close());

  it('a node at its reserve gives up leadership, and stops storing records while the others continue', async () => {
    await leaveFree(1, 0.7 * RESERVE);
    for (let count = 0; count < 20; count++) await write('t', 20_000);
    assert.notEqual(leader()!.status.leaderId, 1);
    assert.ok(node(1).partition('t', 0)!.status.logEndOffset < 15);
    assert.equal((await node(2).running.admin.status()).members[0]!.disk?.state, 'reserve');
    await leaveFree(1, Number.POSITIVE_INFINITY);
    await untilEqual('t', THREE);
  });

  it('a follower does not store a batch that would take the second half of its reserve', async () => {
    const id = THREE.find((each) => each !== leader()!.status.leaderId)!;
    const { logEndOffset } = leader()!.status;
    await leaveFree(id, 0.9 * RESERVE);
    await write('t', 0.3 * RESERVE);
    await nodes.sleep(500);
    assert.equal(node(id).partition('t', 0)!.status.logEndOffset, logEndOffset);
    await leaveFree(id, Number.POSITIVE_INFINITY);
    await untilEqual('t', THREE);
  });

  it('producers are refused while a majority is at its reserve, but the metadata can change', async () => {
    await leaveFree(2, 0.3 * RESERVE);
    await leaveFree(3, 0.3 * RESERVE);
    const { errorCode, errorMessage } = await append();
    assert.equal(errorCode, ErrorCode.KAFKA_STORAGE_ERROR);
    assert.match(errorMessage!, /the disk of node 2, 3 is full up to its reserve/);
    await create('other', THREE);
    await leaveFree(3, 2 * RESERVE);
    await write();
  });

  it('a follower that is needed for a majority stores a few more records, but its disk does not fill', async () => {
    const { leaderId } = leader()!.status;
    const [gone, needed] = THREE.filter((id) => id !== leaderId);
    await node(gone!).kill();
    nodes.network.lostMethods.add('replication.disk-full');
    await leaveFree(needed!, 0.5 * RESERVE);
    assert.equal((await append('t', 20_000)).errorCode, ErrorCode.NONE);
    await Promise.all(Array.from({ length: 50 }, () => append('t', 20_000)));
    assert.equal((await node(needed!).running.admin.status()).members[needed! - 1]!.disk?.state, 'reserve');
    assert.doesNotMatch(node(needed!).lines.join('\n'), /is full/);
    nodes.network.lostMethods.clear();
    await create('other', [leaderId, needed!]);
    await leaveFree(needed!, Number.POSITIVE_INFINITY);
    await write();
  });

  it('a node that cannot store metadata is fenced until it can, and gets the status from another node', async () => {
    const { nodeId: id } = nodes.controller();
    const other = node((id % 3) + 1);
    const free = nodes.refuseWrites(id);
    await other.controller
      .alterConfigs(2, 't', new Map([['retention.ms', '77777']]), { validateOnly: false })
      .catch(() => {});
    await nodes.until(() => ![-1, id].includes(other.metadata.controllerId), 'another node is the controller');
    await other.controller.alterConfigs(2, 't', new Map([['retention.ms', '88888']]), { validateOnly: false });
    await nodes.until(() => other.metadata.fencedBrokers.has(id), 'the node is fenced');
    await nodes.sleep(3_000);
    assert.match(node(id).cluster.outOfService!, /its disk is full/);
    const status = await node(id).running.admin.status();
    assert.equal(status.controllerId, other.metadata.controllerId);
    assert.deepEqual([status.members[id - 1]!.state, status.members[id - 1]!.disk?.state], ['fenced', 'full']);
    free();
    await nodes.until(() => !other.metadata.fencedBrokers.has(id), 'the node serves again');
    assert.equal(node(id).cluster.outOfService, undefined);
  });

  it('a node starts on a disk without any free space', async () => {
    await node(3).kill();
    nodes.leaveFree(3, 0);
    await nodes.open(3, MEMBERS);
    assert.deepEqual(node(3).fatal, []);
  });

  it('an old copy of a folder is rebuilt, also in newer topics, and keeps what cannot be rebuilt', async () => {
    await create('pair', [3, 1]);
    await create('single', [3]);
    for (const topic of ['pair', 'single']) await write(topic);
    const restore = nodes.snapshot(3);
    await create('newer', THREE);
    for (const topic of ['t', 'pair', 'single', 'newer']) await write(topic);
    await nodes.sleep(1_100);
    await node(3).kill();
    restore();
    const { lines, replicas, running } = await nodes.restart(3, MEMBERS);
    assert.match(lines.join('\n'), /folder of node 3 is an old copy.*lost in partitions with one replica: single-0/s);
    await nodes.until(() => replicas.metrics.rebuilds === 3, 'the metadata and two partitions are rebuilt');
    for (const topic of ['t', 'newer']) await untilEqual(topic, THREE);
    await write('pair');
    await untilEqual('pair', [1, 3]);
    assert.ok(leader('pair')!.status.highWatermark >= 3);
    assert.equal(leader('single')!.status.highWatermark, 1 + UNKNOWN_OFFSETS);
    const { damage } = (await running.admin.status()).members[2]!;
    assert.deepEqual(damage.map(({ topic, state }) => `${topic} ${state}`).sort(), ['newer repaired', 't repaired']);
    await nodes.sleep(1_100);
    assert.equal((await nodes.restart(3, MEMBERS)).replicas.metrics.rebuilds, 0, 'the folder is accepted from now on');
  });

  it('a replica that lacks acknowledged entries is rebuilt, also if no other node knows its folder as old', async () => {
    nodes.network.lostMethods.add('cluster.folder');
    const id = THREE.find((each) => each !== 1 && each !== nodes.controller().nodeId)!;
    await nodes.sleep(500);
    const restore = nodes.snapshot(id);
    await write();
    await untilEqual('t', THREE);
    await node(id).kill();
    restore();
    const restarted = await nodes.open(id, MEMBERS);
    await restarted.start();
    await nodes.until(() => restarted.lines.some((line) => line.includes('t-0 is rebuilt')), 'the loss is found');
    await untilEqual('t', THREE);
  });
});
