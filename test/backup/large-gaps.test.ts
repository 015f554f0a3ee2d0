import assert from 'node:assert/strict';
import { test } from 'node:test';
import { newestManifest } from '../../src/backup/manifests.ts';
import { PartitionWriter } from '../../src/backup/partition-writer.ts';
import { checkSameLog } from '../../src/backup/same-log.ts';
import type { SourceReader } from '../../src/backup/source-reader.ts';
import { systemClock, systemRandom } from '../../src/base/index.ts';
import { memoryStore } from '../../src/object-store/index.ts';
import { buildBatch } from '../../src/protocol/index.ts';
import { FORCED_TERM_STEP } from '../../src/raft/index.ts';
import { UNKNOWN_OFFSETS } from '../../src/recovery-points/index.ts';

/** Checks a compacted topic whose only record, at `UNKNOWN_OFFSETS`, is far behind the one in its backup. */
async function checkAfterGap(savedEpoch: number, presentEpoch: number): Promise<void> {
  const store = memoryStore();
  const id = { topic: 'table', topicId: 'AAAAAAAAAAAAAAAAAAAAAQ', partition: 0 };
  const source = { ...id, configs: { 'cleanup.policy': 'compact' }, startOffset: 0, endOffset: UNKNOWN_OFFSETS + 1 };
  const batch = (baseOffset: number, partitionLeaderEpoch: number): Buffer =>
    buildBatch([{ key: Buffer.from('k'), value: Buffer.from('v') }], { baseOffset, partitionLeaderEpoch });
  const writer = new PartitionWriter(source, { store, clock: systemClock, random: systemRandom }, undefined, false);
  await writer.add(batch(0, savedEpoch), [0], []);
  await writer.finish(async () => Buffer.alloc(0));
  const { manifest } = (await newestManifest(store, id))!;
  const read = async () => batch(UNKNOWN_OFFSETS, presentEpoch);
  const reader = { batchAt: read, pending: read } as unknown as SourceReader;
  await checkSameLog(manifest, source, reader, { store, signal: new AbortController().signal, isOtherCluster: false });
}

test('a backup is continued after compaction has removed as many offsets as a recovery skips', () =>
  assert.doesNotReject(checkAfterGap(1, 1)));

test('a backup is not continued after a recovery, also when compaction has removed the placeholder', () =>
  assert.rejects(checkAfterGap(1, FORCED_TERM_STEP + 2), /without offset 0, which its backup has/));

test('a backup is not continued after a recovery from a survivor that had missed elections', () =>
  assert.rejects(checkAfterGap(5, FORCED_TERM_STEP + 3), /without offset 0, which its backup has/));
