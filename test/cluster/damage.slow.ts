import assert from 'node:assert/strict';
import { afterEach, beforeEach, describe, it } from 'node:test';
import { METADATA_TOPIC } from '../../src/metadata/index.ts';
import { batchHeader, buildBatch, readRecords } from '../../src/protocol/index.ts';
import type { Partition } from '../../src/replication/index.ts';
import { recoveryReport } from '../../src/server/recover/recovery-report.ts';
import { type TestNode, TestNodes } from './nodes.ts';

const THREE = [1, 2, 3];
const MEMBERS = { members: THREE, featureLevel: { min: 1, max: 2 } };
const SEGMENT = 't-0/00000000000000000000.log';

/** Matches a checkpoint up to a position within the last record of the topic's partition 0. */
function recordOf(topic: string): RegExp {
  return new RegExp(`^.*${topic} [\\w-]{22} 0.{5}`, 's');
}

describe('a replica whose log is damaged', () => {
  let nodes: TestNodes;
  let started: readonly TestNode[];
  const written: string[] = [];

  const leader = (): Partition | undefined => {
    for (const node of nodes.nodes.values()) {
      const partition = node.partition('t', 0);
      if (partition?.status.isLeader === true) return partition;
    }
    return undefined;
  };
  const write = async (count: number): Promise<void> => {
    for (let at = 0; at < count; at++) {
      await nodes.until(() => leader() !== undefined, 't-0 has a leader');
      const value = `record ${written.length} ${'x'.repeat(2_000)}`;
      const options = { acks: -1, origin: 'client', timeoutMs: 5_000, apiVersion: 9 } as const;
      const { errorCode } = await leader()!.append(buildBatch([{ key: null, value: Buffer.from(value) }]), options);
      assert.equal(errorCode, 0);
      written.push(value);
    }
  };
  const isWhole = (): boolean => {
    const at = leader();
    return at !== undefined && at.status.isr.length === 3 && at.status.membership.voters.length === 3;
  };
  /** Reads all records from the replica of this node. */
  const readAll = async (node: TestNode): Promise<readonly string[]> => {
    const partition = node.partition('t', 0)!;
    const values: string[] = [];
    for (let next = 0; next < written.length;) {
      const read = await partition.read(next, 1 << 20, true, false);
      for (const buffer of read.buffers) {
        for (let at = 0; at < buffer.length; at += batchHeader.sizeBytes(buffer, at)) {
          for (const { value } of readRecords(buffer, at, { uncompressedBytesMax: 1 << 20 })) values.push(`${value}`);
        }
      }
      next = read.nextOffset;
      read.release();
    }
    return values;
  };
  const assertServed = async (node: TestNode): Promise<void> => {
    await nodes.until(
      () => node.partition('t', 0)!.status.highWatermark === written.length,
      `node ${node.nodeId} has all of it`,
    );
    assert.deepEqual(await readAll(node), written);
  };
  const said = (node: TestNode, pattern: RegExp): boolean => node.lines.some((line) => pattern.test(line));

  const isRepaired = (node: TestNode): boolean => said(node, /Restored offsets? .* from a copy/);
  /** Makes the peers answer as release 0.4 does. */
  const refuseRepairs = (): void => void nodes.network.refusedMethods.add('replication.read-batches');

  beforeEach(async () => {
    nodes = new TestNodes();
    written.length = 0;
    started = await nodes.found(THREE, MEMBERS);
    const topic = { name: 't', numPartitions: 1, replicationFactor: 3, assignments: new Map(), configs: new Map() };
    await started[0]!.controller.createTopic(topic, { validateOnly: false });
    await write(100);
  });
  afterEach(() => nodes.close());

  it('damage that nobody reads is found and repaired, and the replica keeps voting', async () => {
    await started[1]!.kill();
    nodes.rot(2, SEGMENT);
    const node = await nodes.restart(2, MEMBERS);
    const { membership } = leader()!.status;
    await nodes.until(() => isRepaired(node), 'the damage is repaired');
    await write(10);
    await assertServed(node);
    assert.deepEqual([node.replicas.metrics.rebuilds, leader()!.status.membership], [0, membership]);
  });

  it('two replicas that are damaged in different places repair each other, while the third is lost', async () => {
    await nodes.wipe(3);
    await nodes.sleep(500);
    await Promise.all([1, 2].map((id) => nodes.nodes.get(id)!.kill()));
    nodes.rot(1, SEGMENT, /record 20 /);
    nodes.rot(2, SEGMENT, /record 21 /);
    const two = await Promise.all([1, 2].map((id) => nodes.restart(id, MEMBERS)));
    await write(1);
    await nodes.until(() => two.every(isRepaired), 'both are repaired');
    for (const node of two) await assertServed(node);
  });

  it('replicas that are all damaged in the same place stay in their group', async () => {
    await nodes.sleep(500);
    await Promise.all(started.map((node) => node.kill()));
    for (const id of THREE) nodes.rot(id, SEGMENT);
    const all = await Promise.all(THREE.map((id) => nodes.restart(id, MEMBERS)));
    await nodes.sleep(20_000);
    await write(1);
    for (const node of all) assert.ok(said(node, /cannot be read/) && !node.partition('t', 0)!.status.failure);
  });

  it('with peers that cannot supply the batches, the replica is rebuilt', async () => {
    refuseRepairs();
    await started[1]!.kill();
    nodes.rot(2, SEGMENT);
    const node = await nodes.restart(2, MEMBERS);
    await nodes.until(() => said(node, /the replica of t-0 is rebuilt/), 'the damage is found');
    assert.ok(said(node, /t-0\/0{20}\.log is damaged at position \d+/), node.lines.join('\n'));
    await write(10);
    await nodes.until(isWhole, 'three replicas are in sync');
    await assertServed(node);
    assert.equal(node.replicas.metrics.rebuilds, 1);
    assert.deepEqual(node.metadata.state.assignment(node.metadata.topic('t')!.id, 0)!.lost, []);
    const again = await nodes.restart(2, MEMBERS);
    await nodes.until(isWhole, 'three replicas are in sync again');
    await assertServed(again);
    assert.equal(again.replicas.metrics.rebuilds, 0, 'the received copy is not damaged');
  });

  it('a replica whose damage is found at startup is rebuilt while the others continue to serve', async () => {
    await started[2]!.kill();
    for (const copy of ['checkpoint', 'checkpoint.copy']) nodes.rot(3, copy, recordOf('t'));
    const node = await nodes.restart(3, MEMBERS);
    await write(10);
    await nodes.until(isWhole, 'three replicas are in sync');
    await assertServed(node);
    assert.equal(node.replicas.metrics.rebuilds, 1);
  });

  it('a damaged leader transfers leadership before it is rebuilt', async () => {
    refuseRepairs();
    const first = leader()!.status.target[0]!;
    await nodes.nodes.get(first)!.kill();
    const node = await nodes.restart(first, MEMBERS);
    const partition = node.partition('t', 0)!;
    await nodes.until(() => partition.status.isLeader, 'leadership came back to it');
    const term = partition.status.leaderEpoch;
    nodes.rot(first, SEGMENT);
    await assert.rejects(readAll(node), { reason: 'damaged' });
    await nodes.until(() => !partition.status.isLeader, 'it hands over');
    await write(5);
    await nodes.until(() => node.replicas.metrics.rebuilds === 1 && isWhole(), 'three replicas are in sync');
    assert.ok(leader()!.status.leaderEpoch > term);
    await assertServed(node);
  });

  it('scrubbing leaves a damaged replica in its group while another node is down', async () => {
    refuseRepairs();
    await nodes.wipe(3);
    await started[1]!.kill();
    nodes.rot(2, SEGMENT);
    const node = await nodes.restart(2, MEMBERS);
    await nodes.until(() => said(node, /is damaged at position .* stays in use/), 'the damage is found');
    await nodes.sleep(5_000);
    await write(1);

    await nodes.restart(3, MEMBERS);
    await nodes.until(() => node.replicas.metrics.rebuilds === 1 && isWhole(), 'three replicas are in sync');
    for (const each of nodes.nodes.values()) await assertServed(each);
  });

  it('two damaged followers are rebuilt one after the other', async () => {
    refuseRepairs();
    const followers = THREE.filter((id) => id !== leader()!.status.leaderId);
    await Promise.all(followers.map((id) => nodes.nodes.get(id)!.kill()));
    for (const id of followers) nodes.rot(id, SEGMENT);
    nodes.network.lostMethods.add('controller.replica-damaged');
    const two = await Promise.all(followers.map((id) => nodes.restart(id, MEMBERS)));
    await nodes.sleep(5_000);
    await write(1);
    nodes.network.lostMethods.clear();
    await nodes.until(() => two.every((node) => node.replicas.metrics.rebuilds === 1) && isWhole(), 'both are rebuilt');
    for (const node of two) await assertServed(node);
  });

  it('a leader that can be neither repaired nor spared leaves its readers to another one', async () => {
    refuseRepairs();
    await nodes.sleep(500);
    await Promise.all(started.map((node) => node.kill()));
    await Promise.all([1, 2].map((id) => nodes.restart(id, MEMBERS)));
    await write(1);
    const node = nodes.nodes.get(leader()!.status.leaderId)!;
    nodes.rot(node.nodeId, SEGMENT);
    await assert.rejects(readAll(node), { reason: 'damaged' });
    await nodes.until(() => leader()?.status.leaderId === 3 - node.nodeId, 'the other node leads');
    await write(1);
    await assertServed(nodes.nodes.get(3 - node.nodeId)!);
  });

  it('a recovery repairs a replica from the intact one, and says so if there is none', async () => {
    await nodes.sleep(500);
    await Promise.all(started.map((node) => node.kill()));
    const [, , mend] = THREE.map((id) => nodes.rot(id, SEGMENT));
    await nodes.recover(THREE, (plan) => {
      assert.match(
        recoveryReport(plan, new Map()),
        /newest replica .* is damaged.*\n {2}t-0 on node 1: offset \d+ cannot be read/,
      );
      return false;
    });
    mend!();
    await nodes.recover(THREE, ({ partitions }) => {
      assert.deepEqual(
        partitions.map(({ nodeId, condition, damage }) => [nodeId, condition, damage]),
        [[1, 'complete', undefined]],
      );
      return true;
    });
    const survivors = await Promise.all(THREE.map((id) => nodes.open(id, MEMBERS)));
    await Promise.all(survivors.map((node) => node.start()));
    await nodes.until(() => leader() !== undefined, 't-0 has a leader');
    await assertServed(survivors[0]!);
  });

  it('a recovery repairs the newest replica from an older one, and its report names what may be lost', async () => {
    await started[2]!.kill();
    await write(1);
    await nodes.sleep(500);
    await Promise.all(started.slice(0, 2).map((node) => node.kill()));
    for (const id of [1, 2]) nodes.rot(id, SEGMENT);
    await nodes.recover(THREE, (plan) => {
      const { condition, endOffset, damage } = plan.partitions[0]!;
      assert.deepEqual([condition, endOffset, damage], ['complete', 101, undefined]);
      const behind = { ...plan.partitions[0]!, condition: 'behind' } as const;
      const offsets = [0, 1].map((partition) => ({ ...behind, topic: '__consumer_offsets', partition }));
      assert.match(
        recoveryReport({ ...plan, partitions: [...offsets, behind] }, new Map()),
        /are lost:\n {2}t-0 ends at 101\n {2}2 partitions of __consumer_offsets$/,
      );
      const cached = { ...plan.partitions[0]!, condition: 'complete', wasCaching: true } as const;
      assert.match(
        recoveryReport({ ...plan, partitions: [cached] }, new Map()),
        /write\.caching.* are lost:\n {2}t-0 ends at 101$/,
      );
      return false;
    });
  });

  it('a replica can be added to a partition whose damage was skipped', async () => {
    await nodes.createTopic('alone', [2]);
    const options = { acks: -1, origin: 'client', timeoutMs: 5_000, apiVersion: 9 } as const;
    for (let at = 0; at < 9; at++)
      await nodes.leader('alone')!.append(buildBatch([{ value: Buffer.from(`value ${at}`) }]), options);
    await started[1]!.replicas.get('alone', 0)!.closeSegment();
    await started[1]!.kill();
    nodes.rot(2, 'alone-0/00000000000000000000.log');
    await nodes.restart(2, MEMBERS);
    await nodes.until(() => nodes.leader('alone') !== undefined, 'it leads');
    await nodes.leader('alone')!.damage.skip((ranges) => assert.deepEqual(ranges, [{ fromOffset: 4, toOffset: 5 }]));
    const moves = [{ topic: 'alone', partition: 0, replicas: [2, 3] }];
    await nodes.controller().controller.reassign(moves, { allowReplicationFactorChange: true });
    await nodes.until(() => started[2]!.partition('alone', 0)?.status.highWatermark === 9, 'node 3 has all of it');
  });

  it('the only replica of a partition stays offline when damaged, and the log says what to do', async () => {
    const topic = {
      name: 'alone',
      numPartitions: 1,
      replicationFactor: 1,
      assignments: new Map([[0, [2]]]),
      configs: new Map(),
    };
    await started[0]!.controller.createTopic(
      { ...topic, numPartitions: -1, replicationFactor: -1 },
      { validateOnly: false },
    );
    await started[1]!.kill();
    for (const copy of ['checkpoint', 'checkpoint.copy']) nodes.rot(2, copy, recordOf('alone'));
    const node = await nodes.restart(2, MEMBERS);
    const why =
      /alone-0 stays offline on this node: .*its record in the checkpoint is damaged.* chronik cluster restart-partition alone 0/;
    await nodes.until(() => said(node, why), 'the log says what to do');
    assert.equal(node.replicas.metrics.rebuilds, 0);
    assert.equal(node.partition('alone', 0)!.status.leaderId, -1);
  });
});

describe('a node whose log of the metadata is damaged', () => {
  let nodes: TestNodes;
  beforeEach(async () => {
    nodes = new TestNodes();
    const [first] = await nodes.found(THREE, MEMBERS);
    const topic = { name: 't', numPartitions: 3, replicationFactor: 3, assignments: new Map(), configs: new Map() };
    await first!.controller.createTopic(topic, { validateOnly: false });
  });
  afterEach(() => nodes.close());

  const assertBack = async (node: TestNode): Promise<void> => {
    assert.equal(node.metadata.topic('t')?.partitions.length, 3);
    const votes = (): boolean =>
      nodes.controller().replicas.get(METADATA_TOPIC, 0)!.status.membership.voters.length === 3;
    await nodes.until(votes, 'all three vote in the metadata');
    await nodes
      .controller()
      .controller.alterConfigs(2, 't', new Map([['retention.ms', '77']]), { validateOnly: false });
    await nodes.until(
      () => node.metadata.topic('t')?.configs.get('retention.ms') === '77',
      'it receives further changes',
    );
    await nodes.until(
      () => [0, 1, 2].every((at) => node.partition('t', at)?.status.leaderId !== -1),
      'its partitions are served',
    );
    assert.deepEqual(node.fatal, []);
  };

  it('nodes whose metadata logs are damaged in different places repair each other at their start', async () => {
    await nodes.sleep(500);
    await Promise.all(THREE.map((id) => nodes.nodes.get(id)!.kill()));
    const path = `${METADATA_TOPIC}-0/00000000000000000000.log`;
    nodes.rot(1, path, /^.{70}/s);
    nodes.rot(2, path, /^.*(?=..$)/s);
    for (const node of await Promise.all([1, 2].map((id) => nodes.restart(id, MEMBERS)))) {
      assert.equal(node.metadata.topic('t')?.partitions.length, 3);
      assert.deepEqual([node.fatal, node.replicas.metrics.rebuilds], [[], 0]);
    }
  });

  it('a node copies a damaged metadata log from peers that cannot repair it', async () => {
    nodes.network.refusedMethods.add('replication.read-batches');
    await nodes.nodes.get(2)!.kill();
    nodes.rot(2, `${METADATA_TOPIC}-0/00000000000000000000.log`);
    const node = await nodes.restart(2, MEMBERS);
    assert.match(node.lines.join('\n'), /__meta-0.*is damaged at position \d+.* It is rebuilt from the other nodes/);
    await assertBack(node);
  });

  it('a former controller that lost its metadata log copies it from the others', async () => {
    const id = nodes.controller().nodeId;
    await nodes.nodes.get(id)!.kill();
    for (const copy of ['checkpoint', 'checkpoint.copy']) nodes.rot(id, copy, recordOf('__meta'));
    await assertBack(await nodes.restart(id, MEMBERS));
  });
});
