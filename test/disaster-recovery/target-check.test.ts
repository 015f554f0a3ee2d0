import assert from 'node:assert/strict';
import { test } from 'node:test';
import { systemClock } from '../../src/base/index.ts';
import { NodeCalls } from '../../src/cluster/node-calls.ts';
import { deleteReplaced, serveLogEnds, topicsToReplace } from '../../src/disaster-recovery/restore/target-check.ts';
import { MetadataState } from '../../src/metadata/index.ts';

const EMPTY = { isLeader: true, isConfirmed: true, logEndOffset: 0 };

/** Checks a topic with an old name. Its first partition is empty; node 2 is unreachable. */
async function replaced(second: Partial<typeof EMPTY>): Promise<string[]> {
  const state = new MetadataState();
  state.apply({ kind: 'topic-created', id: 'new', name: 'orders', internal: false, replicas: [[1], [1]], configs: {} });
  const partitions = [EMPTY, { ...EMPTY, ...second }].map(({ isConfirmed, ...status }, partition) => ({
    topicId: 'new',
    partition,
    status: { ...status, highWatermark: 0 },
    confirmLeadership: async () => isConfirmed,
  }));
  const calls = new NodeCalls(1, undefined);
  serveLogEnds(calls, { all: () => partitions } as never, systemClock);
  const metadata = { state, brokers: new Set([1, 2]) } as never;
  const topics = await topicsToReplace(
    { metadata, calls } as never,
    { topics: [{ id: 'old', name: 'orders' }] } as never,
    false,
  );
  return topics.map(({ id }) => id);
}

test('a restore replaces a topic only if the leaders of all its partitions have empty logs', async () => {
  assert.deepEqual(await replaced({}), ['new']);
  await assert.rejects(replaced({ logEndOffset: 1 }), /topics of its own: orders/);
  await assert.rejects(replaced({ isLeader: false }), /no leader answers for orders-1\./);
  await assert.rejects(replaced({ isConfirmed: false }), /no leader answers for orders-1\./);
});

/** Deletes a topic whose replica learns of changed settings late, and runs `meanwhile` before. Returns what was done. */
async function deletion(meanwhile: (status: typeof EMPTY) => void): Promise<string[]> {
  const [status, settings] = [{ ...EMPTY }, { remoteSource: '' }];
  const replica = { topicId: 'new', partition: 0, status, settings, confirmLeadership: async () => true };
  const calls = new NodeCalls(1, undefined);
  serveLogEnds(calls, { all: () => [replica] } as never, systemClock);
  const done: string[] = [];
  const controller = {
    async alterConfigs(_type: number, _name: string, changes: ReadonlyMap<string, string | null>) {
      const remoteSource = changes.get('remote.source') ?? '';
      done.push(remoteSource === '' ? 'open' : 'close');
      setImmediate(() => {
        meanwhile(status);
        settings.remoteSource = remoteSource;
      });
    },
    deleteTopic: async () => done.push('delete'),
  };
  const topic = { id: 'new', name: 'orders', configs: new Map(), partitions: [{ partition: 0 }] };
  const target = { metadata: { brokers: new Set([1]) }, calls, controller };
  await deleteReplaced(target as never, [topic as never]).catch(({ message }) => done.push(message.split('.')[0]));
  return done;
}

test('a restore deletes a topic only if it is still empty once it rejects producers', async () => {
  assert.deepEqual(await deletion(() => {}), ['close', 'delete']);
  const refused = await deletion((status) => status.logEndOffset++);
  assert.deepEqual(refused, ['close', 'open', 'This cluster has topics of its own: orders']);
});

test('a refused restore opens the topics that an interrupted one has closed', async () => {
  const configs = new Map([['remote.source', 'replace']]);
  const topic = { id: 'new', name: 'orders', configs, partitions: [{ partition: 0 }] };
  const alterConfigs = async (_type: number, _name: string, changes: ReadonlyMap<string, string | null>) => {
    for (const [name, value] of changes) if (value === null) configs.delete(name);
  };
  const metadata = { brokers: new Set(), state: { topics: () => [topic] } };
  const target = { metadata, calls: new NodeCalls(1, undefined), controller: { alterConfigs } };
  await assert.rejects(topicsToReplace(target as never, { topics: [] } as never, false), /topics of its own: orders/);
  assert.equal(configs.size, 0);
});
