import assert from 'node:assert/strict';
import { test } from 'node:test';
import { openObjectStore } from '../../src/object-store/index.ts';
import { TinyS3 } from '../object-store/tiny-s3.ts';
import { eventually } from '../support/patience.ts';
import { done, startCluster } from './lab.ts';

const url = 's3://bucket';
const keys = { accessKeyId: 'test', secretAccessKey: 'a secret of the test' };

test('a restore copies the segments from a bucket with the name of its own at another endpoint', async (t) => {
  const [there, here] = await Promise.all([TinyS3.start(), TinyS3.start()]);
  const source = await openObjectStore({ url, keys, endpoint: there.endpoint });
  const own = await openObjectStore({ url, keys, endpoint: here.endpoint });
  try {
    const lost = await startCluster(t, source);
    await done(lost, 'topic create orders --partitions 1 --config remote.storage.enable=true');
    await done(lost, 'produce orders', 'first\n');
    await eventually(
      () => lost.servers[0]!.partitions.get('orders', 0)!.status.remoteHead?.endOffset === 1,
      'the copy',
    );
    await lost.stop();
    const segments = [...there.objects.keys()].filter((key) => key.includes('/segments/'));

    const settings = {
      'object.store.url': url,
      's3.endpoint': here.endpoint,
      's3.access.key': keys.accessKeyId,
      's3.secret.key': keys.secretAccessKey,
    };
    const cluster = await startCluster(t, own, { settings });
    await done(cluster, `cluster restore --from ${url}?endpoint=${there.endpoint}`).finally(cluster.stop);
    assert.deepEqual(
      segments.map((key) => here.objects.has(key)),
      [true],
    );
  } finally {
    await Promise.all([source.close(), own.close()]);
    await Promise.all([there.stop(), here.stop()]);
  }
});
