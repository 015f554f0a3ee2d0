import { test } from 'node:test';
import { TestNodes } from './nodes.ts';

const MB = 1 << 20;
const MEMBERS = {
  members: [1, 2, 3],
  settings: {
    'disk.reserve.bytes': `${MB}`,
    'log.retention.check.interval.ms': '500',
    'memory.tail.bytes': `${MB}`,
    'wal.bytes': `${4 * MB}`,
    'wal.file.bytes': `${MB}`,
    'raft.heartbeat.interval.ms': '100',
    'raft.election.timeout.ms': '600',
  },
};
const retaining = (ms: number) => ({ 'retention.ms': `${ms}`, 'segment.bytes': `${MB}`, 'file.delete.delay.ms': '0' });
const LONG_AGO_MS = 1_000;

test('expired records make room for the snapshot of a follower that has missed the log start', async () => {
  const nodes = new TestNodes();
  try {
    await nodes.found(MEMBERS.members, MEMBERS);
    await nodes.createTopic('t', MEMBERS.members, retaining(-1));
    await nodes.write('t', 40, 200_000, LONG_AGO_MS);
    await nodes.sleep(1_000);
    await nodes.nodes.get(3)!.kill();
    await nodes.sleep(3_000);
    await nodes.write('t', 10, 200_000, LONG_AGO_MS);
    await nodes.write('t', 30, 200_000);
    const configs = new Map(Object.entries(retaining(3_600_000)));
    await nodes.controller().controller.alterConfigs(2, 't', configs, { validateOnly: false });
    await nodes.until(() => nodes.leader('t')!.status.logStartOffset === 50, 'the old records have expired');
    await nodes.sleep(2_000);

    // The node has 8 MB of expired records, and needs a snapshot of 6 MB.
    nodes.leaveFree(3, 5 * MB);
    const node = await nodes.restart(3, MEMBERS);
    await nodes.until(() => node.partition('t', 0)?.status.highWatermark === 80, 'the follower has caught up');
  } finally {
    await nodes.close();
  }
});
