import assert from 'node:assert/strict';
import { test } from 'node:test';
import { TestNodes } from './nodes.ts';

const MB = 1 << 20;
const MEMBERS = {
  members: [1, 2, 3],
  settings: {
    'remote.log.storage.system.enable': 'true',
    'disk.reserve.bytes': `${MB}`,
    'log.retention.check.interval.ms': '500',
    'memory.tail.bytes': `${MB}`,
    'wal.bytes': `${4 * MB}`,
    'wal.file.bytes': `${MB}`,
    'raft.heartbeat.interval.ms': '100',
    'raft.election.timeout.ms': '600',
  },
};
const TIERED = {
  'remote.storage.enable': 'true',
  'retention.ms': '-1',
  'local.retention.bytes': `${2 * MB}`,
  'segment.bytes': `${MB}`,
  'file.delete.delay.ms': '0',
};
const RECORDS = 70;

for (const isRestarted of [false, true]) {
  const how = isRestarted ? 'after a restart' : 'while it runs';
  test(`a follower that an outage of the object store has filled catches up ${how}`, async () => {
    const nodes = new TestNodes();
    try {
      await nodes.found(MEMBERS.members, MEMBERS);
      await nodes.createTopic('t', MEMBERS.members, TIERED);
      await nodes.write('t', 40, 200_000);
      await nodes.sleep(1_000);
      nodes.leaveFree(3, 1.5 * MB);
      await nodes.sleep(1_100);
      await nodes.write('t', RECORDS - 40, 200_000);
      const replicaOn = (id: number) => nodes.nodes.get(id)!.replicas.get('t', 0)!;
      assert.ok(replicaOn(3).log.logEndOffset < 50, 'the follower has stopped storing records');

      // The store is back, and the leader has uploaded everything.
      const leader = replicaOn(1);
      await leader.closeSegment();
      const head = { startOffset: 0, endOffset: RECORDS, sizeBytes: leader.log.sizeBytes, manifest: 'manifest' };
      assert.ok(await leader.proposeRemoteHead({ ...head, epochs: leader.epochsIn(0, RECORDS) }));
      await nodes.until(() => leader.log.localStartOffset > 50, 'the leader has removed its local copies');

      if (isRestarted) await nodes.restart(3, MEMBERS);
      await nodes.until(() => replicaOn(3).status.highWatermark === RECORDS, 'the follower has caught up');
    } finally {
      await nodes.close();
    }
  });
}
