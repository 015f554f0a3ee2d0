import assert from 'node:assert/strict';
import { registerHooks } from 'node:module';
import { test } from 'node:test';
import { consumerGroupHeartbeatHandler } from '../../../src/coordinator/group/handlers/consumer-group-heartbeat.ts';
import { ErrorCode } from '../../../src/protocol/index.ts';
import { FakeCluster } from '../support/fake-cluster.ts';

const join = (cluster: FakeCluster) =>
  cluster.ask(consumerGroupHeartbeatHandler, 1, {
    groupId: 'g',
    memberId: 'm',
    memberEpoch: 0,
    instanceId: null,
    rackId: null,
    rebalanceTimeoutMs: 60_000,
    subscribedTopicNames: null,
    subscribedTopicRegex: 't|u',
    serverAssignor: null,
    topicPartitions: [],
  });

test('the engine for subscription patterns is loaded again for the next member after a failure', async () => {
  const cluster = new FakeCluster();
  await cluster.findCoordinator(0, { key: 'g', keyType: 0, coordinatorKeys: [] });
  cluster.topic('t', 2);
  const hooks = registerHooks({
    resolve(specifier, context, next) {
      if (specifier === 're2js') throw new Error('too many open files');
      return next(specifier, context);
    },
  });
  await assert.rejects(join(cluster), /too many open files/);
  hooks.deregister();
  const answer = await join(cluster);
  assert.deepEqual(answer.assignment?.topicPartitions[0]?.partitions, [0, 1]);
});

test('a pattern does not match a topic that the member may not describe', async () => {
  const cluster = new FakeCluster();
  await cluster.findCoordinator(0, { key: 'g', keyType: 0, coordinatorKeys: [] });
  const { id } = cluster.topic('t', 1);
  cluster.topic('u', 1);
  cluster.authorize = (_operation, _resource, name) =>
    name === 'u' ? ErrorCode.TOPIC_AUTHORIZATION_FAILED : ErrorCode.NONE;
  assert.deepEqual((await join(cluster)).assignment?.topicPartitions, [{ topicId: id, partitions: [0] }]);
});
