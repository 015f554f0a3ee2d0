import assert from 'node:assert/strict';
import { test } from 'node:test';
import { checkSameLog } from '../../src/backup/same-log.ts';
import { SourceReader } from '../../src/backup/source-reader.ts';
import { batchHeader, buildBatch } from '../../src/protocol/index.ts';
import { batchesOf } from '../recovery-points/batches.ts';
import { scriptedBackup } from './scripted-backup.ts';

function record(offset: number, value: string): Buffer {
  const batch = buildBatch([{ timestamp: 1, value: Buffer.from(value) }], {});
  batchHeader.setBaseOffset(batch, 0, offset);
  return batch;
}

/** Saves each of `runs`, and checks the backup against `present`. All batches have the same leader epoch. */
async function check(signal: AbortSignal, runs: Buffer[][], present: Buffer[]): Promise<void> {
  const { context, save, manifest, logOf } = scriptedBackup(signal);
  for (const batches of runs) await save(batches);
  const { log, source } = logOf(present);
  const reader = new SourceReader(log, source, context);
  await checkSameLog(await manifest(), source, reader, { ...context, isOtherCluster: false, onDamage: assert.fail });
}

test('a backup refuses other records in the same leader epoch', (t) =>
  assert.rejects(check(t.signal, [[record(0, 'old')]], [record(0, 'new')]), /other records at offset 0/));

test('a backup refuses other records before an equal marker, also in an earlier segment', async (t) => {
  const [old, marker] = [record(0, 'old'), batchesOf('1:7 commit')];
  for (const runs of [[[old, marker]], [[old], [old, marker]]])
    await assert.rejects(check(t.signal, runs, [record(0, 'new'), marker]), /other records at offset 0/);
});

test('a backup continues from a replica that has compacted more records, or fewer', async (t) => {
  const all = [record(0, 'a'), record(1, 'b'), record(2, 'c')];
  await check(t.signal, [all], all.slice(2));
  await check(t.signal, [all.slice(2)], all);
});
