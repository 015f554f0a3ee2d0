import { equal } from '../../../test/support/system/expect.ts';
import type { Scenario } from '../scenarios/scenario.ts';
import { LINK, Pair } from './pair.ts';

const [ORDERS, LATER, RECREATED, PURGED] = ['shop.orders', 'shop.later', 'shop.recreated', 'shop.purged'];
const SHARE_GROUP = 'shop.workers';
const RECORDS = 100;

async function followChanges(pair: Pair): Promise<void> {
  const { source, clients } = pair;
  await clients.ask('delete-records', source.admin, ORDERS, 60);
  await clients.ask('grow', source.admin, ORDERS, 2);
  await clients.ask('set', source.admin, 'TOPIC', ORDERS, 'retention.ms', 86_400_000);
  await clients.ask('set-quota', source.admin, 'shop', 5_000_000);
  await clients.ask('create', source.admin, LATER, '1');
  await clients.ask('send', source.application, LATER, 'later', RECORDS);
  await pair.awaitValue(60, 'start', ORDERS);
  await pair.awaitValue(2, 'partitions', ORDERS);
  await pair.awaitValue(86_400_000, 'setting', 'TOPIC', ORDERS, 'retention.ms');
  await pair.awaitValue(5_000_000, 'quota', 'shop');
  await pair.awaitCopy([ORDERS, LATER]);
  for (const topic of [ORDERS, LATER]) await pair.compare(topic);
}

async function moveShareGroup(pair: Pair): Promise<void> {
  const { source, target, clients } = pair;
  await clients.ask('set', source.admin, 'GROUP', SHARE_GROUP, 'share.auto.offset.reset', 'earliest');
  await clients.ask('set', source.admin, 'GROUP', SHARE_GROUP, 'share.record.lock.duration.ms', 45_000);
  await clients.ask('send', source.application, LATER, 'last there', 1);
  await clients.ask('share', source.application, SHARE_GROUP, LATER, 'last there');
  // Kafka itself still reports the start offset 0, without lag.
  await pair.awaitValue(RECORDS + 1, 'share-start', LATER, SHARE_GROUP);
  await clients.ask('send', source.application, LATER, 'first here', 1);
  await pair.awaitValue(45_000, 'setting', 'GROUP', SHARE_GROUP, 'share.record.lock.duration.ms');
  const records = await pair.explained(clients.ask('share', target.application, SHARE_GROUP, LATER, 'first here'));
  equal(records, { 'first here': 1 }, 'records that the share group gets at the target');
}

async function loseRecords(pair: Pair): Promise<void> {
  const { source, clients } = pair;
  await pair.link('pause', LINK, '--topics', PURGED);
  await pair.awaitStatus('the partition is paused', ({ topics }) =>
    topics.some(({ partitions }) => partitions[0]?.state === 'paused'),
  );
  await clients.ask('send', source.application, PURGED, 'missed', RECORDS);
  await clients.ask('delete-records', source.admin, PURGED, RECORDS + 1);
  await pair.link('resume', LINK, '--topics', PURGED);
  await clients.ask('delete', source.admin, RECREATED);
  await clients.ask('create', source.admin, RECREATED, '1');
  await clients.ask('send', source.application, RECREATED, 'other', 2 * RECORDS);
  for (const [topic, reason] of [
    [PURGED, 'deleted'],
    [RECREATED, 'recreated'],
  ])
    await pair.awaitStatus(`${topic} is stopped as ${reason}`, ({ topics }) => {
      const first = topics.find(({ name }) => name === topic)?.partitions[0];
      return first?.state === 'stopped' && first.reason === reason && first.stopOffset === RECORDS;
    });
}

export const standby: Scenario = {
  shows: 'a standby follows topics, settings, quotas and a share group, stops where records are lost, and fails over',
  chronikOnly: true,
  async run(stage) {
    const settings = { 'link.sync.interval.ms': '500' };
    const pair = await Pair.start(stage, { release: 4, source: { nodes: 1 }, target: { nodes: 1, settings } });
    const { source, target, clients } = pair;
    for (const topic of [ORDERS, RECREATED, PURGED]) {
      await clients.ask('create', source.admin, topic, '1');
      await clients.ask('send', source.application, topic, 'first', RECORDS);
    }
    // Within a batch.
    await clients.ask('delete-records', source.admin, ORDERS, 30);
    await pair.checkAndCreate('shop.*');
    await pair.awaitCopy([ORDERS, RECREATED, PURGED]);
    await pair.awaitValue(30, 'start', ORDERS);
    await followChanges(pair);
    await moveShareGroup(pair);
    await loseRecords(pair);

    await source.cluster.killAll();
    await pair.link('failover', LINK, '--yes', '--timeout', '90');
    for (const topic of [RECREATED, PURGED]) {
      await clients.ask('send', target.application, topic, 'after', 1);
      equal(await clients.ask('values', target.admin, topic), { first: RECORDS, after: 1 }, `records of ${topic}`);
    }
  },
};
