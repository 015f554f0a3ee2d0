import assert from 'node:assert/strict';
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { tokensPrefix } from '../../../src/disaster-recovery/format/keys.ts';
import { memoryStore } from '../../../src/object-store/index.ts';
import { eventually } from '../../support/patience.ts';
import { withFolder } from '../../support/process.ts';
import { keysUnder } from '../disasters.ts';
import { done, type LostCluster, startCluster } from '../lab.ts';

const statusOf = ({ servers }: LostCluster, topic: string) => servers[0]!.partitions.get(topic, 0)!.status;

test('a partition whose records all expired before an upload does not use their offsets again', async (t) => {
  const store = memoryStore();
  const lost = await startCluster(t, store, { settings: { 'log.retention.check.interval.ms': 50 } });
  const topics = { local: '', tiered: ' --config remote.storage.enable=true --config remote.log.copy.disable=true' };
  for (const [name, configs] of Object.entries(topics)) {
    await done(lost, `topic create ${name} --config retention.ms=1${configs}`);
    await done(lost, `produce ${name}`, 'a\nb\nc\n');
    await eventually(() => statusOf(lost, name).logStartOffset === 3, `the expiry in ${name}`);
    await done(lost, `config set topic:${name} retention.ms=-1`);
  }
  await lost.stop();
  assert.doesNotMatch((await keysUnder(store, 'topics/')).join(), /segments/);
  const cluster = await startCluster(t, store);
  await done(cluster, 'cluster restore');
  for (const name of Object.keys(topics)) {
    await done(cluster, `produce ${name}`, 'new\n');
    assert.equal(await done(cluster, `consume ${name} --format %o=%v`), '1000000003=new');
  }
});

test('records that only a given-up history has deleted are restored', (t) =>
  withFolder(async (root) => {
    const store = memoryStore();
    const [folder, oldCopy] = [join(root, 'original'), join(root, 'copy')];
    const first = await startCluster(t, store, { folder });
    const { clusterId } = first.servers[0]!;
    await done(first, 'topic create events');
    await first.stop();
    cpSync(folder, oldCopy, { recursive: true });
    const givenUp = await startCluster(t, store, { folder });
    await done(givenUp, 'produce events', 'a\nb\nc\n');
    await done(givenUp, 'topic delete-records events --before-offset 3 --yes');
    await givenUp.stop();

    await store.remove(await keysUnder(store, tokensPrefix(clusterId)));
    const lost = await startCluster(t, store, { folder: oldCopy });
    await done(lost, 'config set topic:events remote.storage.enable=true');
    await done(lost, 'produce events', 'one\ntwo\n');
    await eventually(() => statusOf(lost, 'events').remoteHead?.endOffset === 2, 'the upload');
    await lost.stop();

    const cluster = await startCluster(t, store);
    await done(cluster, 'cluster restore');
    assert.equal(await done(cluster, 'consume events'), 'one\ntwo\n');
  }));
