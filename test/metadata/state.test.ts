import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { holds, initialVotersFor, wantedMembers } from '../../src/metadata/assignment.ts';
import { decodeEventBatches, encodeEventBatch } from '../../src/metadata/event-batch.ts';
import type { MetadataEvent } from '../../src/metadata/events.ts';
import { MetadataState } from '../../src/metadata/state.ts';
import { METADATA_TOPIC_ID } from '../../src/metadata/topic-names.ts';
import { TopicViews } from '../../src/metadata/topic-views.ts';
import { TestCluster } from '../cluster/support.ts';
import { fc } from '../support/fast-check.ts';

const node = fc.integer({ min: 1, max: 5 });
const replicas = fc.uniqueArray(node, { minLength: 1, maxLength: 3 });
const partition = fc.nat(2);
const id = fc.constantFrom('a', 'b', 'c');

/**
 * A node that lost its data registers again before it has left the group of `__meta`. The snapshot must not fence it.
 */
const replacedAndBack: MetadataEvent[] = [
  { kind: 'metadata-members', voters: [1], learners: [] },
  { kind: 'broker-replaced', nodeId: 1, directoryId: 'x' },
  { kind: 'broker-registered', nodeId: 1, host: 'h', port: 0, rack: null, directoryId: 'x', fenced: false },
];

/** No ISR was reported, so it keeps the order of the replicas. */
const movedTwice: MetadataEvent[] = [
  { kind: 'reassignment-completed', id: 'c', partition: 0, replicas: [2, 1] },
  { kind: 'partition-reassigned', id: 'c', partition: 0, replicas: [1] },
];

/** Any event that a controller may write about the existing topics a, b and c. */
const event: fc.Arbitrary<MetadataEvent> = fc.oneof(
  fc.record({ kind: fc.constant('partition-reassigned'), id, partition, replicas } as const),
  fc.record({ kind: fc.constant('reassignment-completed'), id, partition, replicas } as const),
  fc.record({ kind: fc.constant('lost-replicas-left'), id, partition, nodes: replicas } as const),
  fc.record({ kind: fc.constant('broker-fenced'), nodeId: node } as const),
  fc.record({ kind: fc.constant('broker-unfenced'), nodeId: node } as const),
  fc.record({ kind: fc.constant('broker-replaced'), nodeId: node, directoryId: fc.uuid() } as const),
  fc.record({ kind: fc.constant('broker-draining'), nodeId: node, draining: fc.boolean() } as const),
  fc.record({ kind: fc.constant('broker-removed'), nodeId: node } as const),
  fc.record({ kind: fc.constant('metadata-members'), voters: replicas, learners: fc.constant([]) } as const),
  fc.record({ kind: fc.constant('feature-level'), level: fc.constantFrom(1, 2, 3, 8, 8) } as const),
  fc.record({ kind: fc.constant('metadata-replica'), nodeId: node, replicaId: node } as const),
  fc.record({
    kind: fc.constant('broker-registered'),
    nodeId: node,
    host: fc.constant('h'),
    port: fc.nat(9),
    rack: fc.constantFrom(null, 'r'),
    directoryId: fc.constantFrom('x', 'y'),
    fenced: fc.boolean(),
  } as const),
  fc.tuple(id, partition, node, fc.nat(9), replicas).map(([topicId, at, leader, epoch, isr]) => ({
    kind: 'leaders-changed' as const,
    topics: [{ id: topicId, partitions: [[at, leader, epoch, isr] as const] }],
  })),
);

function withTopics(): MetadataState {
  const state = new MetadataState();
  state.apply({ kind: 'cluster-created', clusterId: 'c', founders: [], featureLevel: 1 });
  for (const name of ['a', 'b', 'c']) {
    state.apply({
      kind: 'topic-created',
      id: name,
      name,
      internal: false,
      replicas: [[1, 2, 3], [2, 3], [1]],
      configs: {},
    });
  }
  return state;
}

describe('the state of the metadata', () => {
  it('the same events give the same state, also after encoding and after a snapshot', async () => {
    await fc.assert(
      fc.property(fc.array(event, { maxLength: 40 }), (events) => {
        const state = withTopics();
        for (const each of events) state.apply(each);
        const followed = withTopics();
        if (events.length > 0) {
          const records = encodeEventBatch(events, false, 1);
          for (const { event: each } of decodeEventBatches([records], 0)) followed.apply(each);
        }
        const rebuilt = new MetadataState();
        for (const each of state.snapshot()) rebuilt.apply(each);
        for (const other of [followed, rebuilt]) {
          assert.deepEqual([...other.members], [...state.members]);
          assert.deepEqual(other.metadataMembers, state.metadataMembers);
          assert.deepEqual(other.metadataReplicaIds, state.metadataReplicaIds);
          assert.deepEqual(other.topics(), state.topics());
          assert.equal(other.featureLevel, state.featureLevel);
          for (const topic of state.topics()) {
            for (const { partition: at } of topic.partitions) {
              assert.deepEqual(other.assignment(topic.id, at), state.assignment(topic.id, at));
            }
          }
        }
      }),
      { examples: [[replacedAndBack], [movedTwice]] },
    );
  });

  it('a node that starts with an empty log gets a replica id that it never had, from feature level 8 on', () => {
    const state = withTopics();
    const place = { id: 'a', partition: 0 };
    const idsAfter = (...events: MetadataEvent[]) => {
      for (const each of events) state.apply(each);
      return state.assignment('a', 0)!.replicaIds;
    };
    const move = (replicas: number[]): MetadataEvent[] => [
      { kind: 'partition-reassigned', ...place, replicas },
      { kind: 'reassignment-completed', ...place, replicas },
    ];
    const lose: MetadataEvent = { kind: 'broker-replaced', nodeId: 3, directoryId: 'x' };
    const left: MetadataEvent = { kind: 'lost-replicas-left', ...place, nodes: [3] };
    assert.equal(idsAfter(...move([1, 2, 4])), undefined);
    assert.deepEqual(idsAfter({ kind: 'feature-level', level: 8 }, ...move([1, 2, 3])), { 3: 1 });
    assert.equal(idsAfter(...move([1, 2])), undefined);
    assert.deepEqual(idsAfter(...move([1, 2, 3])), { 3: 3 });
    assert.deepEqual(idsAfter(lose, { ...left, isBack: true }), { 3: 3 });
    assert.deepEqual(idsAfter(lose, left), { 3: 7 });
    const head = { startOffset: 0, endOffset: 0, sizeBytes: 0, manifest: '', epochs: [] };
    assert.deepEqual(idsAfter({ kind: 'partition-restarted', ...place, nodeId: 1, head }), { 1: 8 });
  });

  it('a move that is cancelled after all former replicas were lost keeps those that have the records', () => {
    const state = withTopics();
    state.apply({ kind: 'partition-reassigned', id: 'a', partition: 2, replicas: [4] });
    state.apply({ kind: 'broker-replaced', nodeId: 1, directoryId: 'x' });
    state.apply({ kind: 'partition-reassigned', id: 'a', partition: 2, replicas: [1] });
    assert.deepEqual(wantedMembers(state.assignment('a', 2)!), [4]);
  });

  it('nodes that may be in a group remain holders until the group equals the target', () => {
    const state = withTopics();
    const move = (to: readonly number[]): void => {
      state.apply({ kind: 'partition-reassigned', id: 'a', partition: 0, replicas: to });
    };
    move([4, 5]);
    move([5, 1]);
    const moving = state.assignment('a', 0)!;
    assert.deepEqual([...moving.holders].sort(), [1, 2, 3, 4, 5]);
    assert.deepEqual(wantedMembers(moving), [5, 1]);
    const image = state.topic('a')!.partitions[0]!;
    assert.deepEqual(image.replicas, [5, 1, 2, 3, 4]);
    assert.deepEqual([image.addingReplicas, image.removingReplicas], [[5], [2, 3, 4]]);
    state.apply({ kind: 'reassignment-completed', id: 'a', partition: 0, replicas: [5, 1] });
    assert.equal(holds(state.assignment('a', 0)!, 4), false);
    assert.deepEqual(state.topic('a')!.partitions[0]!.replicas, [5, 1]);
  });

  it('a completed reassignment is ignored if a newer target or a lost replica precedes it', () => {
    for (const level of [2, 3]) {
      const state = withTopics();
      state.apply({ kind: 'feature-level', level });
      const end: MetadataEvent = { kind: 'reassignment-completed', id: 'a', partition: 0, replicas: [4, 5] };
      state.apply({ kind: 'partition-reassigned', id: 'a', partition: 0, replicas: [4, 5] });
      state.apply({ kind: 'partition-reassigned', id: 'a', partition: 0, replicas: [1, 2, 3] });
      const cancelled = state.assignment('a', 0);
      state.apply(end);
      // Below level 3, the event must have the same effect as on nodes whose release does not know this rule.
      assert.equal(state.assignment('a', 0) === cancelled, level === 3);
      state.apply({ kind: 'partition-reassigned', id: 'a', partition: 0, replicas: [4, 5] });
      state.apply({ kind: 'broker-registered', nodeId: 4, host: 'h', port: 1, rack: null, directoryId: 'x' });
      state.apply({ kind: 'broker-replaced', nodeId: 4, directoryId: 'y' });
      state.apply(end);
      assert.deepEqual(state.assignment('a', 0)!.lost, level === 3 ? [4] : []);
      state.apply({ kind: 'lost-replicas-left', id: 'a', partition: 0, nodes: [4] });
      state.apply(end);
      assert.deepEqual(state.assignment('a', 0)!.holders, [4, 5]);
    }
  });

  it('a replica that lost its data joins its group again only after the group has removed it', () => {
    const state = withTopics();
    state.apply({ kind: 'broker-registered', nodeId: 2, host: 'h', port: 1, rack: null, directoryId: 'x' });
    state.apply({ kind: 'broker-replaced', nodeId: 2, directoryId: 'y' });
    const lost = state.assignment('a', 0)!;
    assert.deepEqual(wantedMembers(lost), [1, 3]);
    assert.equal(holds(lost, 2), false);
    assert.deepEqual(initialVotersFor(lost, 3), [1, 2, 3], 'the others may not have opened theirs yet');
    assert.equal(state.brokers.has(2), false, 'it does not serve until it registers');
    state.apply({ kind: 'lost-replicas-left', id: 'a', partition: 0, nodes: [2] });
    assert.deepEqual(wantedMembers(state.assignment('a', 0)!), [1, 2, 3]);
    assert.ok(holds(state.assignment('a', 0)!, 2));
    assert.deepEqual(initialVotersFor(state.assignment('a', 0)!, 2), [], 'it comes back as a new one');
  });

  it('the initial voters of a partition are its first replicas, even during a reassignment', () => {
    const state = withTopics();
    state.apply({ kind: 'partition-reassigned', id: 'a', partition: 0, replicas: [3, 4] });
    const copy = new MetadataState();
    for (const event of state.snapshot()) copy.apply(event);
    for (const each of [state, copy]) {
      assert.deepEqual(initialVotersFor(each.assignment('a', 0)!, 3), [1, 2, 3]);
      assert.deepEqual(initialVotersFor(each.assignment('a', 0)!, 4), []);
    }
    state.apply({ kind: 'reassignment-completed', id: 'a', partition: 0, replicas: [3, 4] });
    assert.deepEqual(initialVotersFor(state.assignment('a', 0)!, 3), []);
  });

  it('a damaged replica is removed only if a majority of the replicas still has its data', () => {
    const state = withTopics();
    const damage = (nodeId: number): void => {
      state.apply({ kind: 'replica-damaged', id: 'a', partition: 0, nodeId });
    };
    damage(2);
    assert.deepEqual(wantedMembers(state.assignment('a', 0)!), [1, 3]);
    assert.deepEqual(state.assignment('a', 1)!.lost, [], 'what else it has is whole');
    damage(3);
    assert.deepEqual(state.assignment('a', 0)!.lost, [2], 'the last majority is kept');
    damage(9);
    assert.deepEqual(state.assignment('a', 0)!.lost, [2], 'it has no replica');
    state.apply({ kind: 'replica-damaged', id: 'a', partition: 2, nodeId: 1 });
    assert.deepEqual(state.assignment('a', 2)!.lost, [], 'the only replica stays');
  });

  it('a snapshot keeps damaged replicas of the metadata without fencing their nodes', () => {
    const state = withTopics();
    state.apply({ kind: 'broker-registered', nodeId: 2, host: 'h', port: 1, rack: null, directoryId: 'x' });
    state.apply({ kind: 'metadata-members', voters: [1, 2, 3], learners: [] });
    state.apply({ kind: 'replica-damaged', id: METADATA_TOPIC_ID, partition: 0, nodeId: 2 });
    const copy = new MetadataState();
    for (const event of state.snapshot()) copy.apply(event);
    assert.deepEqual(copy.metadataMembers, { voters: [1, 2, 3], learners: [], lost: [2] });
    assert.ok(copy.brokers.has(2));
    assert.deepEqual(copy.assignment('a', 0)!.lost, []);
  });

  it('a group whose members have all lost their data is left as it is', () => {
    const state = withTopics();
    state.apply({ kind: 'broker-registered', nodeId: 1, host: 'h', port: 1, rack: null, directoryId: 'x' });
    state.apply({ kind: 'broker-replaced', nodeId: 1, directoryId: 'y' });
    assert.equal(wantedMembers(state.assignment('a', 2)!), undefined);
    assert.equal(holds(state.assignment('a', 2)!, 1), false);
  });

  it('events that a single node of an earlier release wrote can be applied', () => {
    const state = new MetadataState();
    state.apply({ kind: 'cluster-created', clusterId: 'c' });
    state.apply({ kind: 'broker-registered', nodeId: 1, host: 'h', port: 9, rack: null });
    assert.deepEqual([...state.brokers.values()], [{ nodeId: 1, host: 'h', port: 9, rack: null }]);
    assert.deepEqual(state.metadataMembers, { voters: [], learners: [], lost: [] });
  });
});

describe('topics as a node shows them', () => {
  const shown = (state: MetadataState, views: TopicViews) => {
    const { leaderId, leaderEpoch, isr } = views.topicById('a')!.partitions[0]!;
    assert.equal(
      views.topics().find(({ id: each }) => each === 'a'),
      views.topicById('a'),
    );
    assert.equal(state.topicById('a')!.partitions.length, 3);
    return [leaderId, leaderEpoch, isr];
  };
  const report = (state: MetadataState, leaderId: number, epoch: number, isr: readonly number[]) =>
    state.apply({ kind: 'leaders-changed', topics: [{ id: 'a', partitions: [[0, leaderId, epoch, isr]] }] });

  it('a topic shows the leader with the higher epoch, from the metadata or from the replica here', () => {
    const state = withTopics();
    const views = new TopicViews(state, 1);
    views.observe('a', [{ partition: 0, leaderId: 2, leaderEpoch: 3, isr: [1, 2, 3] }]);
    assert.deepEqual(shown(state, views), [2, 3, [1, 2, 3]]);
    report(state, 2, 3, [2, 3]);
    assert.deepEqual(shown(state, views), [2, 3, [2, 3]], 'only the leader knows who is in sync');
    report(state, 3, 4, [3]);
    assert.deepEqual(shown(state, views), [3, 4, [3]]);
    views.observe('a', [{ partition: 0, leaderId: 2, leaderEpoch: 3, isr: [1, 2, 3] }]);
    assert.deepEqual(shown(state, views), [3, 4, [3]], 'never back');
    views.observe('a', [{ partition: 0, leaderId: 1, leaderEpoch: 5, isr: [1] }]);
    assert.deepEqual(shown(state, views), [1, 5, [1]], 'the own leadership at once');
  });

  it('a fenced node is not shown as leader', () => {
    const state = withTopics();
    const views = new TopicViews(state, 1);
    state.apply({ kind: 'broker-registered', nodeId: 2, host: 'h', port: 1, rack: null });
    report(state, 2, 3, [1, 2, 3]);
    views.observe('a', [{ partition: 0, leaderId: 2, leaderEpoch: 3, isr: [1, 2, 3] }]);
    state.apply({ kind: 'broker-fenced', nodeId: 2 });
    views.refresh();
    assert.equal(shown(state, views)[0], -1);
    views.observe('a', [{ partition: 0, leaderId: 3, leaderEpoch: 4, isr: [1, 2, 3] }]);
    assert.equal(shown(state, views)[0], 3);
  });
});

describe('a node that was away for long', () => {
  it('a node that was far behind rebuilds its metadata from the snapshot at the start of its log', async () => {
    const cluster = await TestCluster.start();
    const kept = await cluster.topic('kept');
    await cluster.topic('gone');
    const elsewhere = new MetadataState();
    for (const each of cluster.metadata.state.snapshot()) elsewhere.apply(each);
    elsewhere.apply({ kind: 'topic-deleted', id: cluster.metadata.topic('gone')!.id });
    elsewhere.apply({ kind: 'topic-created', id: 'n', name: 'new', internal: false, replicas: [[1]], configs: {} });
    elsewhere.apply({
      kind: 'configs-changed',
      resourceType: 2,
      resourceName: 'kept',
      changes: { 'retention.ms': '7' },
    });

    const replaced = new Promise<void>((resolve) => {
      cluster.metadata.onChange((change) => {
        if (change.kind === 'replaced') resolve();
      });
    });
    const { log } = cluster;
    log.logStartOffset = 1_000;
    log.logEndOffset = 1_000;
    const options = { acks: -1, origin: 'coordinator', timeoutMs: 1, apiVersion: -1 } as const;
    await log.append(encodeEventBatch([...elsewhere.snapshot()], true, 1), options);
    await replaced;

    assert.deepEqual(
      cluster.metadata.topics().map(({ name }) => name),
      ['kept', 'new'],
    );
    assert.equal(cluster.metadata.topic('kept')!.id, kept);
    await cluster.reconciler.ready(cluster.metadata.topic('new')!);
    assert.ok(cluster.opener.get('new', 0), 'a topic that came meanwhile is open');
    assert.equal(cluster.opener.settings.get('kept')?.retentionMs, 7);
    await cluster.reconciler.upToDate();
    assert.deepEqual(cluster.opener.deleted, ['gone-0']);
    const later = await cluster.topic('later');
    assert.equal(cluster.metadata.topic('later')!.id, later);
  });

  it('a node that was far behind applies the broker settings that were changed meanwhile', async () => {
    const cluster = await TestCluster.start();
    const elsewhere = new MetadataState();
    for (const each of cluster.metadata.state.snapshot()) elsewhere.apply(each);
    const changes = { 'log.retention.ms': '77' };
    elsewhere.apply({ kind: 'configs-changed', resourceType: 4, resourceName: '', changes });
    const { log, metadata, config } = cluster;
    const replaced = new Promise<void>((resolve) => {
      metadata.onChange(({ kind }) => {
        if (kind === 'replaced') resolve();
      });
    });
    log.logStartOffset = 1_000;
    log.logEndOffset = 1_000;
    const options = { acks: -1, origin: 'coordinator', timeoutMs: 1, apiVersion: -1 } as const;
    await log.append(encodeEventBatch([...elsewhere.snapshot()], true, 1), options);
    await replaced;
    assert.equal(metadata.dynamicConfigs(4, '').get('log.retention.ms'), '77');
    assert.equal(config.topicSettings(new Map()).retentionMs, 77);
    cluster.stop();
  });

  it('a rebuild counts as applied only when readers see the new state', async () => {
    const cluster = await TestCluster.start();
    const { log, metadata } = cluster;
    const elsewhere = new MetadataState();
    for (const each of metadata.state.snapshot()) elsewhere.apply(each);
    elsewhere.apply({ kind: 'topic-created', id: 'n', name: 'new', internal: false, replicas: [[1]], configs: {} });
    const options = { acks: -1, origin: 'coordinator', timeoutMs: 1, apiVersion: -1 } as const;
    log.slowReads = true;
    log.logStartOffset = 1_000;
    log.logEndOffset = 1_000;
    await log.append(encodeEventBatch([...elsewhere.snapshot()], true, 1), options);
    const end = log.logEndOffset;
    // More events are committed while earlier ones are being read.
    for (let turn = 0; turn < 10; turn++) {
      await log.append(encodeEventBatch([{ kind: 'confirmed' }], false, 1), options);
      await new Promise((resolve) => setImmediate(resolve));
    }
    await metadata.waitUntilApplied(end, 1_000);
    assert.ok(metadata.topic('new'));
    cluster.stop();
  });
});
