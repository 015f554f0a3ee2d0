// The object store's client against a real S3 server, directly and through a proxy that lets requests fail.
// `node compat/run.ts storage/object-store`; the seed is printed, and can be given as the variable SEED.
import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { ObjectStoreMetrics, openObjectStore } from '../../src/object-store/index.ts';
import { rejects, storeContract } from '../../test/object-store/contract.ts';
import type { S3Proxy } from '../../test/support/system/s3-proxy.ts';
import { type S3Server, startS3 } from '../../test/support/system/s3-server.ts';

// Nothing here may look for keys at the metadata address of a machine.
process.env['AWS_EC2_METADATA_DISABLED'] = 'true';

const seed = Number(process.env['SEED'] ?? Math.floor(Math.random() * 2 ** 31));
const MEBIBYTE = 1024 * 1024;
let server: S3Server;
let proxy: S3Proxy;

before(async () => {
  server = await startS3();
  proxy = await server.proxy();
  console.log(`seed ${seed}`);
});
after(() => server.stop());

let prefixes = 0;
const open = (endpoint: string, metrics = new ObjectStoreMetrics()) =>
  openObjectStore(
    {
      url: `s3://${server.bucket}/prefix-${++prefixes}`,
      endpoint,
      keys: server.keys,
      limits: { attempts: 12, backoffMs: 20 },
    },
    { metrics },
  );

describe('a bucket of a real server', () => {
  storeContract(async () => ({ store: await open(server.endpoint), remove: () => {} }));

  it('knows a wrong secret, an unknown key and a missing bucket', async () => {
    const settings = { url: `s3://${server.bucket}`, endpoint: server.endpoint, keys: server.keys };
    const cases = [
      [{ ...settings, keys: { ...server.keys, secretAccessKey: 'wrong' } }, /secret key is wrong/],
      [{ ...settings, keys: { ...server.keys, accessKeyId: 'nobody' } }, /No user exists with the provided access key/],
      [{ ...settings, url: 's3://missing' }, /no such bucket/],
    ] as const;
    for (const [wrong, message] of cases) {
      const store = await openObjectStore(wrong);
      await rejects(store.put('a', Buffer.from('x')), 'denied');
      await assert.rejects(store.get('a'), message);
      await store.close();
    }
  });
});

describe('a bucket whose requests fail at random', () => {
  before(() => proxy.failAtRandom(seed, 0.3, { delayMsMax: 20 }));
  after(() => proxy.heal());
  storeContract(async () => ({ store: await open(proxy.endpoint), remove: () => {} }));

  it('stores 60 MiB once and completely', async () => {
    const store = await open(proxy.endpoint);
    const whole = Buffer.alloc(60 * MEBIBYTE);
    for (let at = 0; at < whole.length; at += 4) whole.writeUInt32LE(at + seed, at);
    async function* pieces(): AsyncIterable<Buffer> {
      for (let at = 0; at < whole.length; at += MEBIBYTE) yield Buffer.from(whole.subarray(at, at + MEBIBYTE));
    }
    await store.upload('large', whole.length, pieces());
    assert.ok((await store.get('large')).equals(whole));
    await store.close();
  });
});
