import assert from 'node:assert/strict';
import { test } from 'node:test';
import { encodeRemoteHead, memoryDisk, type RemoteSegments } from '../../src/log/index.ts';
import type { UnifiedLog } from '../../src/log/unified-log.ts';
import { EntryKind } from '../../src/raft/index.ts';
import { ID, openOn, SMALL, Writer } from './opened.ts';

const TIERED = { retentionMs: -1, remoteEnabled: true, localRetentionMs: -1, localRetentionBytes: -1 };
const TIMES = [1_000, 2_000, 3_000];

test('a timestamp search finds a record that leaves the node while the object store is searched', async (t) => {
  const store: RemoteSegments = {
    prepare: () => undefined,
    read: () => assert.fail('no records are read'),
    maxTimestamp: async () => undefined,
    abortedTransactions: async () => [],
    async offsetForTimestamp(timestamp, from, to) {
      await log.expireBefore(2);
      const offset = TIMES.findIndex((time, at) => at >= from && at < to && time >= timestamp);
      return offset === -1 ? undefined : { offset, timestamp: TIMES[offset]!, leaderEpoch: 1 };
    },
  };
  const manager = await openOn(memoryDisk(), { ...SMALL, openRemote: () => store });
  t.after(() => manager.close());
  const writer = await Writer.open(manager, ID, TIERED);
  const log = writer.log as UnifiedLog;
  for (const time of TIMES) {
    await writer.append({ timestamps: [time] });
    await log.closeSegment();
  }
  const data = encodeRemoteHead({ startOffset: 0, endOffset: 2, sizeBytes: 1, manifest: 'm', epochs: [[1, 0]] });
  log.append([{ index: log.lastIndex + 1, term: 1, kind: EntryKind.Remote, data }]);
  await log.resume();
  await log.expireBefore(1);
  assert.equal(log.logStartOffset, 0);

  assert.equal((await log.offsetForTimestamp(2_000, 3))?.offset, 1);
});
