import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { ask, readEach, readOne } from '../../../src/coordinator/runtime/index.ts';
import { batchHeader, buildLeaderChange, ErrorCode } from '../../../src/protocol/index.ts';
import { WorkPerTurn } from '../../support/work-per-turn.ts';
import { turn } from '../support/fake-node.ts';
import { type Registry, RegistryNode } from '../support/registry.ts';

const KEY = 'k';
const PRODUCER = { producerId: 7, producerEpoch: 1 };

function asked(node: RegistryNode, question: (registry: Registry, reply: (errorCode: number) => void) => void) {
  return ask(node.runtime, KEY, (errorCode) => errorCode, question);
}

function set(node: RegistryNode, value: string): Promise<number> {
  return asked(node, (registry, reply) => registry.set(KEY, value, reply));
}

function setInTransaction(node: RegistryNode, value: string, producer = PRODUCER): Promise<number> {
  return asked(node, (registry, reply) => registry.setInTransaction(producer, [{ key: KEY, value }], reply));
}

function endTransaction(node: RegistryNode, committed: boolean): Promise<number> {
  return asked(node, (registry, reply) => registry.endTransaction(PRODUCER, committed, reply));
}

function get(node: RegistryNode): Promise<string | number | undefined> {
  return readOne(
    node.runtime,
    KEY,
    (errorCode): string | number | undefined => errorCode,
    (registry) => registry.values.get(KEY),
  );
}

function home(node: RegistryNode) {
  return node.partitions[node.runtime.partitionFor(KEY)]!;
}

describe('A coordinator runtime', () => {
  it('restores the state of a partition from its log', async () => {
    const node = await RegistryNode.start();
    assert.equal(await set(node, 'one'), ErrorCode.NONE);
    assert.equal(await set(node, 'two'), ErrorCode.NONE);
    node.restart();
    assert.equal(await get(node), 'two');
  });

  it('pauses between markers while it loads, also where no records are between them', async (t) => {
    for (const markers of [10, 100]) {
      const work = new WorkPerTurn();
      const node = await RegistryNode.start({ replayTransactionEnd: work.count });
      for (let at = 0; at < markers; at++) await endTransaction(node, true);
      const options = { ...node.runtimeOptions(), defer: setImmediate };
      t.mock.method(node, 'runtimeOptions', () => options);
      t.mock.method(node.clock, 'monotonicMs', work.clock.monotonicMs);
      node.restart();
      await get(node);
      assert.deepEqual([work.total, work.most], [markers, 1]);
    }
  });

  it('reads again if a slow object store has returned nothing', async (t) => {
    const node = await RegistryNode.start();
    await set(node, 'one');
    home(node).localStartOffset = 1;
    const nothing = async (nextOffset: number) => ({ buffers: [], sizeBytes: 0, nextOffset, release() {} });
    t.mock.method(home(node), 'read', nothing, { times: 2 });
    node.restart();
    assert.equal(await get(node), 'one');
  });

  it('skips records that cannot be decoded and control batches that end no transaction', async () => {
    const node = await RegistryNode.start();
    await set(node, 'good');
    await set(node, 'damaged');
    const change = { leaderId: 1, voters: [], grantingVoters: [] };
    await home(node).append(buildLeaderChange(change, 0), {} as never);
    node.restart();
    assert.equal(await get(node), 'good');
  });

  it('tells the state machine once that it is unloaded, with the error for its clients', async () => {
    const node = await RegistryNode.start();
    const registry = await readOne(
      node.runtime,
      KEY,
      () => assert.fail(),
      (core) => core,
    );
    node.runtime.drain();
    assert.equal(registry.unloadedWith, ErrorCode.NOT_COORDINATOR);
    registry.unloadedWith = undefined;
    node.runtime.stop();
    assert.equal(registry.unloadedWith, undefined);
  });

  it('confirms its leadership once for all keys of a partition that a request reads', async () => {
    const node = await RegistryNode.start();
    await set(node, 'one');
    let confirmations = 0;
    for (const partition of node.partitions) {
      partition.confirmLeadership = async () => {
        confirmations += 1;
        return partition !== home(node);
      };
    }
    const keys = Array.from({ length: 100 }, (_, at) => `key-${at}`);
    const results = await readEach(node.runtime, keys, {
      keyOf: (key) => key,
      fail: (key, errorCode) => `${key}: error ${errorCode}`,
      read: (_core, key) => `${key}: read`,
    });
    assert.equal(confirmations, 2);
    const lost = `error ${ErrorCode.NOT_COORDINATOR}`;
    const expected = keys.map((key) => {
      const isLost = node.runtime.partitionFor(key) === node.runtime.partitionFor(KEY);
      return `${key}: ${isLost ? lost : 'read'}`;
    });
    assert.deepEqual(results, expected);
    assert.equal(new Set(results.map((result) => result.replace(/.*: /, ''))).size, 2);
  });

  it('repeats periodic tasks on all state, and again after an append has failed', async () => {
    const seen: number[] = [];
    const node = await RegistryNode.start({
      periodicTasks: [
        {
          intervalMs: () => 10_000,
          *run(registry) {
            seen.push(registry.values.size);
            yield;
          },
        },
      ],
    });
    await set(node, 'one');
    await node.advance(10_000);
    assert.deepEqual(seen.sort(), [0, 1]);
    home(node).failsWith = ErrorCode.NOT_ENOUGH_REPLICAS;
    assert.equal(await set(node, 'two'), ErrorCode.COORDINATOR_NOT_AVAILABLE);
    await node.advance(10_000);
    await node.advance(10_000);
    assert.deepEqual(seen.slice(2).sort(), [0, 0, 1], 'first without the failed partition, then with it');
  });
});

describe('Transactions in a coordinator partition', () => {
  it('get batches of their own, with the producer and a marker at the end', async () => {
    const node = await RegistryNode.start();
    const writes = [set(node, 'before'), setInTransaction(node, 'within'), set(node, 'after')];
    assert.deepEqual(await Promise.all(writes), [0, 0, 0]);
    assert.equal(await get(node), 'after');
    assert.equal(await endTransaction(node, true), ErrorCode.NONE);
    assert.equal(await get(node), 'within');
    const described = home(node).batches.map((batch) => [
      batchHeader.isTransactional(batch, 0),
      batchHeader.isControl(batch, 0),
      batchHeader.producerId(batch, 0),
      batchHeader.producerEpoch(batch, 0),
    ]);
    assert.deepEqual(described, [
      [false, false, -1, -1],
      [true, false, 7, 1],
      [false, false, -1, -1],
      [true, true, 7, 1],
    ]);
  });

  it('are replayed with their producer, and take effect with the marker that commits them', async () => {
    for (const committed of [true, false]) {
      const node = await RegistryNode.start();
      await set(node, 'before');
      await setInTransaction(node, 'within');
      node.restart();
      assert.equal(await get(node), 'before', 'open');
      await endTransaction(node, committed);
      const expected = committed ? 'within' : 'before';
      assert.equal(await get(node), expected);
      node.restart();
      assert.equal(await get(node), expected, 'after a restart');
    }
  });

  it('are in flight together, but not with the records of other writes', async () => {
    const node = await RegistryNode.start();
    await set(node, 'before');
    const partition = home(node);
    partition.holdsAppends = true;
    const results: Promise<number>[] = [
      setInTransaction(node, 'one'),
      setInTransaction(node, 'two', { producerId: 8, producerEpoch: 0 }),
      endTransaction(node, true),
      set(node, 'after'),
    ];
    await turn();
    assert.equal(partition.batches.length, 4);
    partition.settle(ErrorCode.NONE);
    assert.deepEqual(await Promise.all(results), [0, 0, 0, 0]);
    assert.equal(partition.batches.length, 5);
  });

  it('of a fenced producer are refused without unloading the partition', async () => {
    const node = await RegistryNode.start();
    await set(node, 'before');
    home(node).failsWith = ErrorCode.INVALID_PRODUCER_EPOCH;
    assert.equal(await setInTransaction(node, 'late'), ErrorCode.INVALID_PRODUCER_EPOCH);
    assert.equal(await endTransaction(node, true), ErrorCode.INVALID_PRODUCER_EPOCH);
    assert.equal(node.runtime.metrics.unloads, 0);
    home(node).failsWith = ErrorCode.NOT_ENOUGH_REPLICAS;
    assert.equal(await setInTransaction(node, 'late'), ErrorCode.COORDINATOR_NOT_AVAILABLE);
    assert.equal(node.runtime.metrics.unloads, 1);
  });

  it('are never divided: too many records for one batch are refused', async () => {
    const node = await RegistryNode.start();
    await set(node, 'before');
    home(node).settings.maxMessageBytes = 200;
    const entries = Array.from({ length: 5 }, (_, at) => ({ key: KEY, value: String(at) }));
    const refused = asked(node, (registry, reply) => registry.setInTransaction(PRODUCER, entries, reply));
    assert.equal(await refused, ErrorCode.UNKNOWN_SERVER_ERROR);
    await turn();
    assert.equal(home(node).batches.length, 1);
    assert.equal(await get(node), 'before');
  });
});
