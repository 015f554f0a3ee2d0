import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { findCoordinatorHandler, KeyType } from '../../../src/coordinator/find-coordinator.ts';
import { decodeRecord } from '../../../src/coordinator/share-state/codec.ts';
import { ShareStateCore, type ShareStateEnvironment } from '../../../src/coordinator/share-state/core.ts';
import type { ShareStateRecord } from '../../../src/coordinator/share-state/model.ts';
import { ErrorCode, readRecords } from '../../../src/protocol/index.ts';
import { requestContext } from '../../api/request-context.ts';
import { ShareStateNode } from '../support/share-state-node.ts';

const { NONE, INVALID_REQUEST, FENCED_LEADER_EPOCH, FENCED_STATE_EPOCH, UNKNOWN_TOPIC_OR_PARTITION } = ErrorCode;
const ACKNOWLEDGED = 2;

function start() {
  const node = new ShareStateNode();
  const topicId = node.topic('orders', 2).id;
  const key = { groupId: 'g:1', topicId, partition: 1 };
  const acknowledge = (first: number, last: number, startOffset = 0, leaderEpoch = 1, stateEpoch = 4) =>
    node.client.write(key, {
      stateEpoch,
      leaderEpoch,
      startOffset,
      deliveryCompleteCount: last - first + 1,
      stateBatches: [{ firstOffset: first, lastOffset: last, deliveryState: ACKNOWLEDGED, deliveryCount: 1 }],
    });
  const records = (): ShareStateRecord[] =>
    node.partitions.flatMap(({ batches }) =>
      batches.flatMap((bytes) =>
        [...readRecords(bytes, 0, { uncompressedBytesMax: 1 << 20 })].map(
          (record) => decodeRecord(record.key!, record.value)!,
        ),
      ),
    );
  /** Starts the state, and reads it as a leader does before it writes. */
  const begin = async (stateEpoch: number, startOffset: number) => {
    await node.client.initialize(key, { stateEpoch, startOffset });
    await node.client.read(key, 1);
  };
  return { node, key, acknowledge, records, begin };
}

describe('The share-state coordinator', () => {
  it('stores what the leader of a partition writes, and has it after a restart', async () => {
    const { node, key, acknowledge } = start();
    assert.equal((await node.client.initialize(key, { stateEpoch: 4, startOffset: 10 })).errorCode, NONE);
    assert.equal((await node.client.read(key, 1)).startOffset, 10);
    for (const first of [12, 20, 30, 14, 40]) {
      assert.equal((await acknowledge(first, first + 1, 10)).errorCode, NONE);
      node.restart();
      const state = await node.client.read(key, 1);
      assert.deepEqual([state.errorCode, state.stateEpoch, state.startOffset], [NONE, 4, 10]);
      assert.ok(state.stateBatches.some(({ firstOffset, lastOffset }) => firstOffset <= first && first <= lastOffset));
    }
    const { stateBatches } = await node.client.read(key, 1);
    assert.deepEqual(
      stateBatches.map(({ firstOffset, lastOffset }) => [firstOffset, lastOffset]),
      [
        [12, 15],
        [20, 21],
        [30, 31],
        [40, 41],
      ],
    );
  });

  it('can be loaded from any point of the log, also when compaction has left only the last record of each key', async () => {
    const { node, key, acknowledge, records, begin } = start();
    await begin(4, 0);
    for (const [at, first] of [2, 6, 10, 14, 18, 22, 26].entries()) await acknowledge(first, first, 3 * at);
    await node.client.delete(key);
    await begin(9, 5);
    await acknowledge(8, 8, 5, 1, 9);
    const log = records();
    const load = (kept: readonly ShareStateRecord[]) => {
      const core = new ShareStateCore({} as ShareStateEnvironment);
      for (const record of kept) core.apply(record);
      return core.get(key)?.value;
    };
    for (let end = 0; end <= log.length; end++) {
      const part = log.slice(0, end);
      const last = new Map(part.map((record) => [record.kind, record]));
      const compacted = part.filter((record) => last.get(record.kind) === record);
      assert.deepEqual(load(compacted), load(part), `after ${end} records`);
    }
    assert.equal(load(log)?.stateBatches[0]?.firstOffset, 8);
  });

  it('writes a snapshot after some updates, with a new epoch', async () => {
    const { acknowledge, records, begin } = start();
    await begin(4, 0);
    for (let offset = 0; offset < 7; offset++) await acknowledge(offset, offset);
    assert.deepEqual(
      records().map(({ kind, value }) => `${kind} ${value?.snapshotEpoch}`),
      [
        'snapshot 0',
        ...['update 0', 'update 0', 'update 0', 'snapshot 1'],
        ...['update 1', 'update 1', 'update 1', 'snapshot 2'],
      ],
    );
  });

  it('refuses earlier leaders and earlier states', async () => {
    const { node, key, acknowledge } = start();
    await node.client.initialize(key, { stateEpoch: 4, startOffset: 0 });
    assert.equal((await node.client.read(key, 3)).errorCode, NONE);
    assert.equal((await node.client.read(key, 2)).errorCode, FENCED_LEADER_EPOCH);
    assert.equal((await acknowledge(0, 0, 0, 2)).errorCode, FENCED_LEADER_EPOCH);
    assert.equal((await acknowledge(0, 0, 0, 3, 3)).errorCode, FENCED_STATE_EPOCH);
    assert.equal((await acknowledge(0, 0, 0, 3)).errorCode, NONE);
    assert.equal((await node.client.initialize(key, { stateEpoch: 3, startOffset: 0 })).errorCode, FENCED_STATE_EPOCH);
    // A reset of the offsets: the leader has to read the state again.
    assert.equal((await node.client.initialize(key, { stateEpoch: 5, startOffset: 7 })).errorCode, NONE);
    assert.equal((await acknowledge(1, 1, 0, 3)).errorCode, FENCED_STATE_EPOCH);
    assert.deepEqual((await node.client.read(key, 3)).stateBatches, []);
  });

  it('keeps a state that is in use when its initialization is repeated', async () => {
    const { node, key, acknowledge } = start();
    const initialize = async () => (await node.client.initialize(key, { stateEpoch: 4, startOffset: -1 })).errorCode;
    assert.deepEqual([await initialize(), await initialize()], [NONE, NONE]);
    await node.client.read(key, 1);
    await acknowledge(5, 5, 5);
    assert.equal(await initialize(), FENCED_STATE_EPOCH);
    assert.equal((await node.client.read(key, 1)).startOffset, 5);
  });

  it('refuses a leader that has only read a deleted state with the same epoch', async () => {
    const { node, key, acknowledge, begin } = start();
    await begin(4, 0);
    await node.client.delete(key);
    await node.client.initialize(key, { stateEpoch: 4, startOffset: -1 });
    assert.equal((await acknowledge(5, 5, 5)).errorCode, FENCED_STATE_EPOCH);
    assert.equal((await node.client.read(key, 1)).startOffset, -1);
  });

  it('answers a read with the state that it found, also if that is deleted before the answer', async () => {
    const { node, key, begin } = start();
    await begin(4, 10);
    const [state] = await Promise.all([node.client.read(key, 2), node.client.delete(key)]);
    assert.deepEqual([state.errorCode, state.stateEpoch, state.startOffset], [NONE, 4, 10]);
  });

  it('does not move the start offset back when an earlier write is repeated', async () => {
    const { node, key, acknowledge, begin } = start();
    await begin(4, 0);
    await acknowledge(5, 5, 5);
    await acknowledge(1, 1, 1);
    const { startOffset, stateBatches } = await node.client.read(key, 1);
    assert.equal(startOffset, 5);
    assert.equal(stateBatches.length, 1);
  });

  it('does not tell that a state exists or is gone after it was replaced without noticing', async () => {
    const { node, key, begin } = start();
    await begin(4, 0);
    for (const partition of node.partitions) partition.failsWith = ErrorCode.NOT_LEADER_OR_FOLLOWER;
    const isUnsent = () => node.sent.length === 0;
    for (const change of [
      () => node.client.initialize(key, { stateEpoch: 0, startOffset: -1 }, isUnsent),
      () => node.client.delete({ ...key, partition: 0 }, isUnsent),
    ]) {
      node.sent.length = 0;
      const outcome = change();
      for (let waited = 0; waited < 300; waited += 100) await node.advance(100);
      assert.equal((await outcome).errorCode, ErrorCode.NOT_COORDINATOR);
    }
  });

  it('is not asked again for a change that is no longer wanted', async () => {
    const { node, key } = start();
    await node.client.initialize(key, { stateEpoch: 4, startOffset: 3 });
    let isWanted = true;
    node.runtime.stop();
    const changes = [
      node.client.delete(key, () => isWanted),
      node.client.initialize(key, { stateEpoch: 5, startOffset: 9 }, () => isWanted),
    ];
    await node.advance(1);
    isWanted = false;
    node.restart();
    for (let waited = 0; waited < 500; waited += 100) await node.advance(100);
    await Promise.all(changes);
    assert.equal((await node.client.summarize(key)).startOffset, 3);
  });

  it('waits a moment for a topic that its node does not know yet', async () => {
    const { node } = start();
    // The id that the third topic of the node will get.
    const topicId = Buffer.alloc(16, 3).toString('base64url');
    const key = { groupId: 'g', topicId, partition: 0 };
    const initialized = node.client.initialize(key, { stateEpoch: 1, startOffset: -1 });
    await node.advance(60);
    assert.equal(node.topic('late', 1).id, topicId);
    await node.advance(200);
    assert.equal((await initialized).errorCode, NONE);
  });

  it('tells how much is finished once it has a start offset', async () => {
    const { node, key, acknowledge, begin } = start();
    const summary = async () => {
      const { startOffset, deliveryCompleteCount } = await node.client.summarize(key);
      return [startOffset, deliveryCompleteCount];
    };
    await node.client.initialize(key, { stateEpoch: 3, startOffset: -1 });
    assert.deepEqual(await summary(), [-1, -1]);
    await begin(4, 7);
    assert.deepEqual(await summary(), [7, 0]);
    await acknowledge(9, 11, 7);
    assert.deepEqual(await summary(), [7, 3]);
  });

  it('refuses partitions without a state or a topic', async () => {
    const { node, key, acknowledge } = start();
    assert.equal((await acknowledge(0, 0)).errorCode, INVALID_REQUEST);
    assert.equal((await node.client.read(key, 1)).errorCode, INVALID_REQUEST);
    assert.equal((await node.client.summarize(key)).startOffset, -1);
    assert.equal((await node.client.delete(key)).errorCode, NONE);
    const absent = { ...key, partition: 2 };
    const initialized = node.client.initialize(absent, { stateEpoch: 1, startOffset: 0 });
    for (let waited = 0; waited < 2_000; waited += 100) await node.advance(100);
    assert.equal((await initialized).errorCode, UNKNOWN_TOPIC_OR_PARTITION);
  });

  it('removes states that are deleted, and those of deleted topics', async () => {
    const { node, key } = start();
    for (const partition of [0, 1])
      await node.client.initialize({ ...key, partition }, { stateEpoch: 1, startOffset: 3 });
    assert.equal((await node.client.delete(key)).errorCode, NONE);
    assert.equal((await node.client.summarize(key)).startOffset, -1);
    assert.equal((await node.client.summarize({ ...key, partition: 0 })).startOffset, 3);
    node.deleteTopic('orders');
    await node.advance(10);
    assert.equal((await node.client.summarize({ ...key, partition: 0 })).startOffset, -1);
    node.restart();
    assert.equal((await node.client.summarize({ ...key, partition: 0 })).startOffset, -1);
  });

  it('is found by the key of a share partition, from version 6 of FindCoordinator on', async () => {
    const { node } = start();
    const { handle } = findCoordinatorHandler(new Map([[KeyType.Share, node.runtime]]));
    const find = async (version: number, key = `g:1:${node.topic('t', 1).id}:0`) => {
      const request = { key: '', keyType: KeyType.Share, coordinatorKeys: [key] };
      const answer = await handle(requestContext(-1, version), request);
      return answer!.coordinators?.map(({ errorCode, nodeId }) => [errorCode, nodeId]);
    };
    assert.deepEqual(await find(5), [[INVALID_REQUEST, -1]]);
    assert.deepEqual(await find(6), [[NONE, 1]]);
    assert.deepEqual(await find(6, 'g:x:0'), [[INVALID_REQUEST, -1]]);
  });

  it('gets what is written at the same time in one request', async () => {
    const { node, key, acknowledge, begin } = start();
    await begin(4, 0);
    node.sent.length = 0;
    await Promise.all(Array.from({ length: 50 }, (_, offset) => acknowledge(offset, offset)));
    assert.ok(node.sent.length <= 2, `${node.sent.length} requests`);
    assert.equal((await node.client.read(key, 1)).stateBatches[0]?.lastOffset, 49);
  });
});
