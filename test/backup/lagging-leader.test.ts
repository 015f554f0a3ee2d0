import assert from 'node:assert/strict';
import { test } from 'node:test';
import { newestManifest } from '../../src/backup/manifests.ts';
import { backUpPartition } from '../../src/backup/partition-backup.ts';
import type { Transfer } from '../../src/backup/transfer.ts';
import { systemClock, systemRandom } from '../../src/base/index.ts';
import type { RawPartition } from '../../src/client/index.ts';
import { memoryStore } from '../../src/object-store/index.ts';
import { batchesOf } from '../recovery-points/batches.ts';

for (const [name, later, outcome] of [
  ['has further records', ['1:8', '2:7', '3:7 commit'], 'partial'],
  ['has nothing further', [], 'whole'],
] as const) {
  test(`a backup waits for a new leader's high watermark to see that a transaction ${name}`, async (t) => {
    const answers = [
      { bytes: batchesOf('0:7'), lastStableOffset: 1 },
      { bytes: batchesOf(), lastStableOffset: 0 },
      { bytes: batchesOf(...later), lastStableOffset: 1 },
    ];
    const log = { fetch: async () => ({ ...answers.shift()!, aborted: [] }) } as unknown as RawPartition;
    const id = { topic: 'orders', topicId: 'AAAAAAAAAAAAAAAAAAAAAQ', partition: 0 };
    const store = memoryStore();
    const transfer = { skip() {}, add() {} } as unknown as Transfer;
    const context = { store, clock: systemClock, random: systemRandom, signal: t.signal, transfer };
    await backUpPartition({ ...id, configs: {}, startOffset: 0, endOffset: 1 }, undefined, log, context);
    const { manifest } = (await newestManifest(store, id))!;
    assert.equal(manifest.ledger?.open[0]?.outcome, outcome);
  });
}
