import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Replicas, valueIn } from './replicas.ts';
import { DAY_MS } from './support.ts';

const CHANGES = [
  ['remote.log.copy.disable', 'true'],
  ['remote.storage.enable', 'false'],
  ['cleanup.policy', 'compact,delete'],
] as const;

for (const [name, value] of CHANGES) {
  test(`an old timestamp on the node does not expire earlier records in the store (${name}=${value})`, async () => {
    await using replicas = await Replicas.open({ 'retention.ms': 7 * DAY_MS, 'local.retention.ms': 1 });
    await replicas.write('alice', 'recent');
    replicas.clock.advance(2);
    await replicas.maintain();
    await replicas.copy();
    await replicas.maintain();
    assert.deepEqual([replicas.log.logStartOffset, replicas.log.localStartOffset], [0, 1]);

    replicas.set({ [name]: value });
    await replicas.write('bob', 'replayed', { timestamp: replicas.clock.wallMs() - 8 * DAY_MS });
    await replicas.maintain();
    await replicas.copy();
    assert.equal(valueIn(await replicas.view(), 'alice'), 'recent');
  });
}
