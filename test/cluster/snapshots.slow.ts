import assert from 'node:assert/strict';
import { afterEach, beforeEach, describe, it } from 'node:test';
import { TestNodes } from './nodes.ts';

const MB = 1 << 20;
const SETTINGS = {
  'replica.move.max.bytes.per.second': `${MB}`,
  'log.retention.check.interval.ms': '500',
  'memory.tail.bytes': `${4 * MB}`,
  'wal.bytes': `${16 * MB}`,
  'wal.file.bytes': `${MB}`,
  'raft.heartbeat.interval.ms': '100',
  'raft.election.timeout.ms': '600',
};
const retaining = (bytes: number) => ({
  'retention.bytes': `${bytes}`,
  'segment.bytes': `${MB}`,
  'file.delete.delay.ms': '0',
});

describe('a snapshot for a follower', () => {
  let nodes: TestNodes;
  beforeEach(() => {
    nodes = new TestNodes();
  });
  afterEach(() => nodes.close());

  const isMoving = (): boolean => [...nodes.controller().metadata.state.unsettled()].length > 0;
  const moveTo = (...replicas: number[]) =>
    nodes.controller().controller.reassign([{ topic: 't', partition: 0, replicas }]);
  const leaderBytes = (): number => nodes.nodes.get(1)!.replicas.get('t', 0)!.log.sizeBytes;

  /** Moves 8 MiB while 2 MB/s are written and expire. Returns the largest size of the leader's log. */
  const moveBusyPartition = async (prepare = (): void => {}): Promise<number> => {
    const [, two] = await nodes.found([1, 2], { settings: SETTINGS });
    prepare();
    await nodes.createTopic('t', [1], retaining(8 * MB));
    await nodes.write('t', 50, 200_000);
    await nodes.sleep(1_000);
    await moveTo(1, 2);
    let bytesMax = 0;
    for (const endMs = nodes.nowMs + 40_000; isMoving(); bytesMax = Math.max(bytesMax, leaderBytes())) {
      assert.ok(nodes.nowMs < endMs, 'the move ends');
      await Promise.all([nodes.write('t', 1, 200_000), nodes.sleep(100)]);
    }
    assert.equal(two!.replicas.get('t', 0)!.metrics.snapshotsInstalled, 1);
    await nodes.until(() => leaderBytes() < 10 * MB, 'retention goes on');
    return bytesMax;
  };

  it('is copied faster than producers write', async () => {
    const bytesMax = await moveBusyPartition();
    assert.ok(bytesMax < 18 * MB, `the leader kept ${bytesMax} bytes`);
  });

  it('is followed by its entries, although they have expired during a slow copy', async () => {
    await moveBusyPartition(() => nodes.nodes.get(1)!.transport!.stopServing('replication.snapshot-growth'));
  });

  it('counts as progress of a move while it is copied', async () => {
    await nodes.found([1, 2], { settings: SETTINGS });
    await nodes.createTopic('t', [1], retaining(7 * MB));
    await nodes.write('t', 50, 200_000);
    await nodes.sleep(1_000);
    await moveTo(1, 2);
    const lag = (): number => nodes.leader('t')!.followerState()[1]?.lagEntries ?? Number.POSITIVE_INFINITY;
    await nodes.until(() => lag() < 20, 'half of the entries are copied');
    assert.equal(nodes.nodes.get(2)!.partition('t', 0)!.status.logEndOffset, 0);
  });

  it('that is a voter does not wait for moves', async () => {
    await nodes.found([1, 2, 3], { settings: SETTINGS });
    const moved = ['a', 'b', 'c', 'd'];
    for (const name of moved) {
      await nodes.createTopic(name, [1], retaining(3 * MB));
      await nodes.write(name, 6, 900_000);
    }
    await nodes.createTopic('t', [2, 1, 3], retaining(MB));
    nodes.network.cut(2, 3);
    await nodes.write('t', 20, 200_000);
    await nodes.sleep(1_000);
    await nodes.controller().controller.reassign(moved.map((topic) => ({ topic, partition: 0, replicas: [1, 3] })));
    await nodes.sleep(1_000);
    nodes.network.heal();
    await nodes.sleep(2_000);
    assert.equal(nodes.nodes.get(3)!.partition('t', 0)!.status.logEndOffset, 20);
  });

  it('that has no room on the follower does not stop the retention of the leader', async () => {
    const options = { members: [1, 2, 3], settings: { ...SETTINGS, 'disk.reserve.bytes': `${8 * MB}` } };
    await nodes.found(options.members, options);
    await nodes.createTopic('t', options.members, retaining(4 * MB));
    await nodes.nodes.get(3)!.kill();
    await nodes.write('t', 40, 200_000);
    await nodes.sleep(1_000);
    nodes.leaveFree(3, 5 * MB);
    await nodes.restart(3, options);
    await nodes.until(() => nodes.said(3, /the disk has no room/), 'the snapshot is refused');
    for (let count = 0; count < 60; count++) await Promise.all([nodes.write('t', 1, 200_000), nodes.sleep(500)]);
    assert.ok(leaderBytes() < 7 * MB, `the leader kept ${leaderBytes()} bytes`);
    const refusals = nodes.nodes.get(3)!.lines.filter((line) => line.includes('the disk has no room'));
    assert.ok(refusals.length < 10, `${refusals.length} snapshots were offered`);

    nodes.leaveFree(3, Number.POSITIVE_INFINITY);
    await nodes.until(() => nodes.leader('t')!.status.isr.length === 3, 'the follower has caught up');
  });
});
