import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Replicas } from './replicas.ts';
import { DAY_MS } from './support.ts';

const CHANGES = [
  ['remote.log.copy.disable', 'true'],
  ['remote.storage.enable', 'false'],
] as const;

for (const [name, value] of CHANGES) {
  test(`a shorter retention.ms frees the disk while the store fails (${name}=${value})`, async () => {
    await using replicas = await Replicas.open({ 'retention.ms': 7 * DAY_MS, 'local.retention.ms': 1 });
    await replicas.write('key', 'stored');
    replicas.clock.advance(2);
    await replicas.maintain();
    await replicas.copy();
    await replicas.maintain();
    assert.deepEqual([replicas.log.logStartOffset, replicas.log.localStartOffset], [0, 1]);

    // No round of the copier succeeds from here on.
    for (let at = 0; at < 12; at++) await replicas.write('key', 'waiting');
    await replicas.log.closeSegment();
    replicas.clock.advance(2 * DAY_MS);
    replicas.set({ [name]: value, 'retention.ms': DAY_MS });
    await replicas.maintain();
    await replicas.maintain();
    assert.equal(replicas.log.localStartOffset, 13);
  });
}
