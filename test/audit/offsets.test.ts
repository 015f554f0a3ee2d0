import assert from 'node:assert/strict';
import { test } from 'node:test';
import { auditValuesText } from '../../src/api/index.ts';
import { commitOffsets, KafkaClient, readAudit } from '../../src/client/index.ts';
import { offsetCommitApi } from '../../src/protocol/generated/offset-commit.ts';
import { Chronik } from '../../src/server/index.ts';

test('a reset of an empty group is recorded, whatever member id it names', async (t) => {
  const chronik = await Chronik.start({ topics: ['orders'] });
  const kafka = new KafkaClient([{ host: '127.0.0.1', port: chronik.port }]);
  t.after(() => {
    kafka.close();
    return chronik.stop();
  });
  await commitOffsets(kafka, 'billing', 'orders', [{ partition: 0, after: 3 }]);
  const topics = [{ name: 'orders', partitions: [{ partitionIndex: 0, committedOffset: 0, committedMetadata: '' }] }];
  await kafka.ask(
    offsetCommitApi,
    { groupId: 'billing', memberId: 'nobody', generationIdOrMemberEpoch: -1, topics },
    8,
  );
  const { entries } = await readAudit(kafka, { kind: 'group' });
  assert.deepEqual(
    entries.map(({ values }) => auditValuesText(values)),
    ['orders-0: 3 -> 0', 'orders-0: none -> 3'],
  );
});
