import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Replicas, valueIn } from './replicas.ts';

test('small objects are not merged from segments that have lost the tombstone for an older object', async () => {
  const configs = { 'cleanup.policy': 'compact', 'segment.bytes': 1 << 20, 'local.retention.ms': 1 };
  await using replicas = await Replicas.open(configs, 2);
  const closeSegments = async (): Promise<void> => {
    for (const node of [0, 1]) await replicas.logOf(node).closeSegment();
  };
  await replicas.write('alice', 'old');
  await replicas.write('too large to be merged', 'x'.repeat(140_000));
  await closeSegments();
  for (let at = 0; at < 7; at++) {
    await replicas.write(`key ${at}`, 'value');
    if (at === 0) await replicas.write('alice', null);
    await closeSegments();
    await replicas.maintain(1);
    replicas.clock.advance(2_000);
  }
  await replicas.copy();
  assert.equal(valueIn(await replicas.stored(), 'alice'), null);

  replicas.set({ 'cleanup.policy': 'delete' });
  replicas.lead(1);
  await replicas.write('last', 'value');
  await closeSegments();
  await replicas.copy();
  replicas.clock.advance(2);
  await replicas.maintain();
  for (const view of [await replicas.stored(), await replicas.view()])
    assert.deepEqual([valueIn(view, 'alice'), valueIn(view, 'last')], [null, 'value']);
});
