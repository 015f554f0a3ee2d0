import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findCut } from '../../../src/disaster-recovery/topics/cut.ts';
import { decodeManifest } from '../../../src/tiering/index.ts';
import { Replicas } from './replicas.ts';
import { DAY_MS } from './support.ts';

test('a transaction that was uploaded before the point stays committed, also if the store lacks its marker', async () => {
  await using replicas = await Replicas.open({});
  await replicas.write('key', 'value', { producerId: 7 });
  await replicas.log.closeSegment();
  await replicas.end(7, true);
  await replicas.copy();
  const key = replicas.remoteHead!.manifest;
  const manifest = decodeManifest(await replicas.store.get(key), key);
  assert.equal(manifest.endOffset, 1);

  for (const point of ['end', { timestampMs: replicas.clock.wallMs() + DAY_MS }] as const) {
    const { ledger } = await findCut(replicas.store, manifest, 0, point, new AbortController().signal);
    const outcomes = ledger.open.map(({ outcome }) => outcome);
    assert.deepEqual(outcomes, ['whole'], JSON.stringify(point));
  }
});
