import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryStore } from '../../src/object-store/index.ts';
import { done, startCluster } from '../disaster-recovery/lab.ts';
import { backupsOf } from './support.ts';

const [MIN, MAX] = ['min.compaction.lag.ms', 'max.compaction.lag.ms'];
const [HOUR, DAY, WEEK] = ['3600000', '86400000', '604800000'];

for (const [origin, setting] of [
  ['its own', `topic:orders ${MIN}`],
  ['the former default', `broker: log.cleaner.${MIN}`],
]) {
  test(`a restored topic keeps ${origin} minimum compaction lag under a lower default maximum`, async (t) => {
    const cluster = await startCluster(t, memoryStore());
    const { save, restore } = backupsOf(t, cluster, memoryStore(), 'orders');
    const lagsOf = (topic: string) =>
      [MIN, MAX].map((name) => cluster.servers[0]!.parts.node.metadata.state.topic(topic)!.configs.get(name));
    await done(cluster, 'topic create orders --partitions 1 --config cleanup.policy=compact');
    await done(cluster, `config set ${setting}=${DAY}`);
    await done(cluster, 'produce orders --key k', 'a\n');
    await save();
    await done(cluster, `config set broker: log.cleaner.${MIN}=0 log.cleaner.${MAX}=${HOUR}`);

    assert.deepEqual((await restore({ as: 'copy' })).failed, []);
    assert.deepEqual(lagsOf('copy'), [DAY, DAY]);

    assert.match((await restore({ as: 'given', settings: { [MAX]: HOUR } })).failed[0]!.error, /Conflict/);
    assert.deepEqual((await restore({ as: 'given', settings: { [MAX]: WEEK } })).failed, []);
    assert.deepEqual(lagsOf('given'), [DAY, WEEK]);
  });
}
