import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { decodeEventBatches } from '../../src/metadata/event-batch.ts';
import { decodeEvent, encodeEvent, type MetadataEvent } from '../../src/metadata/events.ts';
import { METADATA_TOPIC, METADATA_TOPIC_ID } from '../../src/metadata/index.ts';
import type { Metadata } from '../../src/metadata/metadata.ts';
import { MetadataState } from '../../src/metadata/state.ts';
import type { Partition } from '../../src/replication/index.ts';
import { FakePartition } from '../broker/support/fake-partition.ts';
import { openMetadata, TestCluster } from '../cluster/support.ts';
import { overridden } from '../log/overridden.ts';

interface LoggedEvent {
  readonly event: MetadataEvent;
  readonly snapshot: boolean;
  readonly offset: number;
}

async function eventsOf(log: FakePartition): Promise<LoggedEvent[]> {
  const from = log.logStartOffset;
  const { buffers } = await log.read(from, Number.MAX_SAFE_INTEGER, true, false);
  return decodeEventBatches(buffers, from).map((each, position) => ({ ...each, offset: from + position }));
}

function stateOf(events: readonly LoggedEvent[]): MetadataState {
  const state = new MetadataState();
  for (const { event } of events) state.apply(event);
  return state;
}

describe('metadata events', () => {
  it('events are decoded as they were encoded, with the mark of a snapshot', () => {
    const event: MetadataEvent = {
      kind: 'configs-changed',
      resourceType: 2,
      resourceName: 't',
      changes: { a: null, b: '1' },
    };
    for (const snapshot of [true, false]) {
      const { key, value } = encodeEvent(event, snapshot);
      assert.deepEqual(decodeEvent(key, value), { event, snapshot });
    }
  });

  it('an unknown event of a newer release is an error and is not skipped', () => {
    assert.throws(() => decodeEvent(Buffer.from('topic-moved'), Buffer.from('{"v":1}')), /topic-moved.*newer/s);
    assert.throws(() => decodeEvent(Buffer.from('topic-deleted'), Buffer.from('{"v":2,"id":"x"}')), /version 2/);
  });
});

describe('the metadata state', () => {
  it('a snapshot builds the same state', () => {
    const state = new MetadataState();
    const events: MetadataEvent[] = [
      { kind: 'cluster-created', clusterId: 'c' },
      { kind: 'broker-registered', nodeId: 1, host: 'h', port: 1, rack: 'r' },
      {
        kind: 'topic-created',
        id: 'i1',
        name: 'b',
        internal: false,
        replicas: [[1], [1]],
        configs: { 'retention.ms': '1' },
      },
      { kind: 'topic-created', id: 'i2', name: 'a', internal: true, replicas: [[1]], configs: {} },
      { kind: 'partitions-added', id: 'i1', replicas: [[1]] },
      { kind: 'configs-changed', resourceType: 4, resourceName: '', changes: { x: '1' } },
      { kind: 'configs-changed', resourceType: 32, resourceName: 'g:1', changes: { y: '2' } },
      { kind: 'topic-created', id: 'i3', name: 'gone', internal: false, replicas: [[1]], configs: {} },
      { kind: 'topic-deleted', id: 'i3' },
      { kind: 'producer-ids-allocated', next: 5001 },
    ];
    for (const event of events) state.apply(event);
    const copy = new MetadataState();
    for (const event of state.snapshot()) copy.apply(event);
    assert.deepEqual([...copy.snapshot()], [...state.snapshot()]);
    assert.deepEqual(copy.topics(), state.topics());
    assert.equal(copy.partitionCount, 4);
    assert.deepEqual(copy.configuredResources(32), ['g:1']);
    assert.equal(copy.nextProducerId, 5001);
    assert.equal(copy.topicCollidingWith('gone'), undefined);
  });

  it('older leader epochs are ignored, and newer ones are reported', () => {
    const state = new MetadataState();
    state.apply({ kind: 'topic-created', id: 'i', name: 't', internal: false, replicas: [[1, 2]], configs: {} });
    const report = (leaderId: number, leaderEpoch: number) =>
      state.apply({ kind: 'leaders-changed', topics: [{ id: 'i', partitions: [[0, leaderId, leaderEpoch, [1, 2]]] }] });
    assert.equal(report(1, 5).length, 1);
    assert.equal(report(1, 5).length, 0);
    assert.equal(report(2, 4).length, 0);
    assert.deepEqual([state.topic('t')?.partitions[0]?.leaderId, state.topic('t')?.partitions[0]?.leaderEpoch], [1, 5]);
    state.apply({ kind: 'topic-deleted', id: 'i' });
    assert.equal(report(2, 9).length, 0);
  });
});

describe('the metadata log', () => {
  it('a restarted node has the same metadata', async () => {
    const before = await TestCluster.start();
    await before.topic('kept', 3, { 'retention.ms': '5' });
    await before.controller.deleteTopic(await before.topic('gone'));
    await before.controller.alterConfigs(32, 'g', new Map([['consumer.session.timeout.ms', '50000']]), {
      validateOnly: false,
    });
    const after = await before.restart();
    assert.equal(after.metadata.clusterId, before.metadata.clusterId);
    assert.deepEqual(
      after.metadata.topics().map(({ name, id, partitions, configs }) => [name, id, partitions.length, [...configs]]),
      before.metadata.topics().map(({ name, id, partitions, configs }) => [name, id, partitions.length, [...configs]]),
    );
    assert.equal(after.metadata.dynamicConfigs(32, 'g').get('consumer.session.timeout.ms'), '50000');
    assert.ok(after.opener.get('kept', 2), 'its partitions are open again');
  });

  it('a node applies metadata that another node has written', async () => {
    const leader = await TestCluster.start();
    const follower = await TestCluster.start({}, leader.log);
    await leader.topic('t', 2);
    await follower.reconciler.ready(follower.metadata.topic('t')!);
    assert.equal(follower.metadata.topic('t')?.id, leader.metadata.topic('t')?.id);
    assert.ok(follower.opener.get('t', 1));
  });

  it('logs of topics that were deleted while the node was down are removed', async () => {
    const cluster = await TestCluster.start();
    const id = await cluster.topic('t');
    await cluster.reconciler.start([
      { topic: 't', topicId: id, partition: 0 },
      { topic: 'gone', topicId: 'x', partition: 0 },
      { topic: 't', topicId: 'earlier', partition: 0 },
      { topic: METADATA_TOPIC, topicId: METADATA_TOPIC_ID, partition: 0 },
    ]);
    assert.deepEqual(cluster.opener.deleted, [], 'not before it is known that nothing is missing here');
    await cluster.reconciler.upToDate();
    assert.deepEqual(cluster.opener.deleted, ['gone-0', 't-0']);
    assert.deepEqual(cluster.opener.deletedIds, ['x', 'earlier']);
  });

  it('the metadata log stays short under many changes, and a restart loses nothing', async () => {
    const cluster = await TestCluster.start();
    await cluster.topic('t');
    const changes = Array.from({ length: 4000 }, (_, count) => count);
    for (let from = 0; from < changes.length; from += 100) {
      await Promise.all(
        changes.slice(from, from + 100).map((count) =>
          cluster.controller.alterConfigs(
            32,
            `g${count % 10}`,
            new Map([['consumer.session.timeout.ms', String(45_000 + count)]]),
            {
              validateOnly: false,
            },
          ),
        ),
      );
    }
    const { log } = cluster;
    assert.ok(log.logEndOffset > 4000);
    assert.ok(log.logEndOffset - log.logStartOffset < 1200, `${log.logEndOffset - log.logStartOffset} events are left`);
    const after = await cluster.restart();
    assert.equal(after.metadata.clusterId, cluster.metadata.clusterId);
    assert.equal(after.metadata.topic('t')?.id, cluster.metadata.topic('t')?.id);
    for (const group of ['g0', 'g9']) {
      assert.deepEqual(after.metadata.dynamicConfigs(32, group), cluster.metadata.dynamicConfigs(32, group));
    }
  });

  it('the applied end never exceeds the state that readers see, during a start and during a rebuild', async () => {
    const timeout = 'consumer.session.timeout.ms';
    const cluster = await TestCluster.start({ 'metadata.snapshot.min.events': '10' });
    const { log } = cluster;
    let advance = (): void => {};
    const seen: unknown[] = [];
    const heard = overridden<Partition>(log, {
      onAdvance: (listener) => {
        advance = listener;
        return () => undefined;
      },
      read: (...wanted) => {
        seen.push([follower?.appliedEnd, follower?.dynamicConfigs(32, 'g').get(timeout)]);
        return log.read(...wanted);
      },
    });
    let follower: Metadata | undefined;
    follower = await openMetadata(heard);
    const { appliedEnd } = follower;
    for (let count = 0; count < 40; count++) {
      await cluster.controller.alterConfigs(32, 'g', new Map([[timeout, `${45_000 + count}`]]), {
        validateOnly: false,
      });
    }
    assert.ok(log.logStartOffset > appliedEnd, 'what follows was deleted before this node heard of it');
    seen.length = 0;
    advance();
    await follower.waitUntilApplied(log.logEndOffset, 1000);
    assert.deepEqual(seen[0], [appliedEnd, undefined]);
    assert.deepEqual([follower.appliedEnd, follower.dynamicConfigs(32, 'g').get(timeout)], [log.logEndOffset, '45039']);

    const end = log.highWatermark;
    log.highWatermark = log.logStartOffset;
    log.isLeader = false;
    const restarted = await openMetadata(log);
    assert.equal(restarted.appliedEnd, 0, 'it knows of nothing that is committed');
    log.commit(end);
    await restarted.waitUntilApplied(end, 1000);
    assert.deepEqual([restarted.appliedEnd, restarted.clusterId], [end, cluster.metadata.clusterId]);
  });

  it('a metadata log without the snapshot of its earlier state is refused', async () => {
    const cluster = await TestCluster.start();
    await cluster.topic('t');
    cluster.log.logStartOffset = 1;
    await assert.rejects(cluster.restart(), { name: 'ClusterError', message: /begins at offset 1 without the state/ });
  });

  it('a snapshot equals the events before it, even during concurrent changes', async () => {
    const cluster = await TestCluster.start();
    const { log } = cluster;
    log.slowReads = true;
    const deleteRecordsBefore = log.deleteRecordsBefore.bind(log);
    let snapshots = 0;
    log.deleteRecordsBefore = async (offset) => {
      const events = await eventsOf(log);
      const before = stateOf(events.filter((each) => each.offset < offset));
      const snapshot = stateOf(events.filter((each) => each.offset >= offset && each.snapshot));
      assert.deepEqual([...snapshot.snapshot()], [...before.snapshot()]);
      snapshots++;
      return deleteRecordsBefore(offset);
    };
    const workers = Array.from({ length: 8 }, async (_, worker) => {
      for (let count = 0; count < 600; count++) {
        const change = new Map([['consumer.session.timeout.ms', String(45_000 + count)]]);
        await cluster.controller.alterConfigs(32, `g${worker}`, change, { validateOnly: false });
        // The workers run out of step, so that some proposals are waiting whenever a snapshot is due.
        for (let turn = 0; turn < (worker * 7 + count) % 4; turn++) await new Promise((next) => setImmediate(next));
      }
    });
    await Promise.all(workers);
    assert.ok(snapshots >= 3, `${snapshots} snapshots`);
  });

  it('a snapshot whose earlier events are not deleted yet changes nothing', async () => {
    const cluster = await TestCluster.start();
    cluster.log.deleteRecordsBefore = () => Promise.reject(new Error('the power went'));
    const id = await cluster.topic('t');
    for (let count = 0; count < 1100; count++) {
      await cluster.controller.alterConfigs(2, 't', new Map([['retention.ms', String(count)]]), {
        validateOnly: false,
      });
    }
    assert.equal(cluster.log.logStartOffset, 0);
    assert.ok(cluster.log.logEndOffset > 1104, 'a snapshot stands behind the events');
    const after = await cluster.restart();
    assert.equal(after.metadata.topic('t')?.id, id);
    assert.equal(after.metadata.topic('t')?.configs.get('retention.ms'), '1099');
  });

  it('the metadata log can hold ten thousand partitions in a thousand topics', async () => {
    const cluster = await TestCluster.start();
    await Promise.all(Array.from({ length: 1000 }, (_, count) => cluster.topic(`t${count}`, 10)));
    const after = await cluster.restart();
    assert.equal(after.metadata.topics().length, 1000);
    assert.equal([...after.opener.all()].length, 10_000);
    assert.equal(after.metadata.topic('t999')?.partitions[9]?.leaderId, 1);
  });

  it('a metadata log with an invalid record cannot be opened', async () => {
    const log = new FakePartition(METADATA_TOPIC, METADATA_TOPIC_ID, 0);
    const { buildBatch } = await import('../../src/protocol/index.ts');
    await log.append(buildBatch([{ key: null, value: Buffer.from('x') }]), {
      acks: -1,
      origin: 'client',
      timeoutMs: 1,
      apiVersion: 9,
    });
    await assert.rejects(TestCluster.start({}, log), /no metadata event/);
  });
});
