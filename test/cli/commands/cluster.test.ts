import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { ApiError, type FakeCluster, listening, startFakeCluster, status } from '../../admin/fake-admin.ts';
import { type Outcome, runInProcess } from '../../support/run-command.ts';

let cluster: FakeCluster;
before(async () => {
  cluster = await startFakeCluster({
    transferLeader: async ({ topic }) => {
      if (topic !== 'orders') throw new ApiError(3, `There is no topic ${topic}.`);
    },
  });
});
after(() => cluster.stop());

function chronik(line: string, node = cluster.address): Promise<Outcome> {
  return runInProcess(['cluster', ...line.split(' '), '--node', node]);
}

describe('cluster status', () => {
  it('cluster status lists the partitions of internal topics last', async () => {
    const internal = Array.from({ length: 50 }, (_, partition) => ({
      ...status.leaderless[0]!,
      topic: '__consumer_offsets',
      partition,
    }));
    const other = await startFakeCluster({
      status: async () => ({ ...status, leaderless: [...internal, ...status.leaderless] }),
    });
    try {
      assert.match((await chronik('status', other.address)).stdout, /the first 20 of 51.*\nTOPIC.*\norders +3/);
    } finally {
      await other.stop();
    }
  });

  it('cluster status shows the members and all problems', async () => {
    const { code, stdout, stderr } = await chronik('status');
    assert.equal(code, 0, stderr);
    assert.match(
      stdout,
      /^CLUSTER +CONTROLLER.*\ncluster-one +2 +7 +1 +4 +node 3 away, 1 without leader, 1 under-replicated, metadata of node 3 lost\n/,
    );
    assert.match(stdout, /^ +1 +up +node1:9092 +node1:9093 +zone-a +0\.2\.0 +voter +2 +4 +0 +5 +4\.0 GB$/m);
    assert.match(
      stdout,
      /^The disk of node 1 .* reserve in 60 min at this rate; topics: orders \(90 GB, \+3\.6 GB\/h\)/m,
    );
    assert.match(stdout, /^ +2 +orders +1 +repaired .* a wrong CRC$/m);
    assert.match(stdout, /^ +3 +fenced .* - +-$/m);
    assert.match(stdout, /^Balancer waiting: partitions are moving\.$/m);
    assert.match(stdout, /Without leader:\nTOPIC.*\norders +3 +- +3 +-\n/);
    assert.match(stdout, /Moving:\n.*\norders +1 +1,2,3 +3 +- +1: \?, 3: 12\n/);
    assert.ok(!stdout.includes('\u001b'), 'no colours where it is no terminal');
  });

  it('cluster status can print JSON, and exits with 1 if --check finds a problem', async () => {
    const { code, stdout, stderr } = await chronik('status --check --output json');
    assert.equal(code, 1);
    const { healthy, members, reassignments } = JSON.parse(stdout);
    assert.deepEqual([healthy, members[2].lagMsMax, reassignments[0].lagEntries], [false, null, { 1: null, 3: 12 }]);
    assert.match(stderr, /^chronik: the cluster is not healthy: node 3 away/);
  });

  it('a node that the balancer has replaced is no problem', async (t) => {
    const away = { ...status.members[2]!, partitions: 0, metadataRole: 'learner', hasLostMetadata: false } as const;
    const rest = { ...status, members: [away], leaderless: [], underReplicated: [] };
    const other = await startFakeCluster({ status: async () => rest });
    t.after(() => other.stop());
    const { code, stdout } = await chronik('status --check', other.address);
    assert.equal(code, 0);
    assert.match(stdout, /^Node 3 is replaced\. .* remove-node 3$/m);
  });

  it('cluster commands try the addresses in turn', async () => {
    const { code } = await chronik('status', `127.0.0.1:1,${cluster.address}`);
    assert.equal(code, 0);
  });

  it('cluster commands explain what to do when no node answers', async () => {
    const nobody = await chronik('status', '127.0.0.1:1');
    assert.equal(nobody.code, 1);
    assert.match(nobody.stderr, /^chronik: no node .* \(127\.0\.0\.1:1: .*\)\. Name the Raft port .* --node HOST:PORT/);
    const kafka = await listening((socket) => socket.resume().destroy());
    const address = `127.0.0.1:${(kafka.address() as { port: number }).port}`;
    const wrong = await chronik('status', address);
    kafka.close();
    assert.equal(wrong.code, 1);
    assert.ok(wrong.stderr.includes(address), wrong.stderr);
  });
});

describe('changes of the cluster', () => {
  it('without a terminal, cluster changes print a line for each step, and the result', async () => {
    const { code, stdout, stderr } = await chronik('remove-node 3');
    assert.equal(code, 0, stderr);
    assert.equal(stdout, '');
    const lines = stderr.trim().split('\n');
    assert.deepEqual(lines.slice(0, 4), ['remove: 0 of 3', 'remove: 1 of 3', 'remove: 2 of 3', 'remove: 3 of 3']);
    assert.match(lines[4]!, /node 3 is removed and exits by itself: disable its service/);
    assert.deepEqual(JSON.parse((await chronik('add-node 4 --output json')).stdout), { nodeId: 4, added: true });
    assert.deepEqual(cluster.asked.slice(-2), [
      ['remove', 3],
      ['add', 4, 60_000],
    ]);
  });

  it('rebalance --dry-run shows the planned moves', async () => {
    const { stdout, stderr } = await chronik('rebalance --dry-run');
    assert.match(stdout, /^orders +0 +1,2 +3,2$/m);
    assert.match(stdout, /^ +1 +2 +1 +2 +0$/m);
    assert.match(stderr, /replicas to copy: 1, leaders to move: 2/);
  });

  it('reassign reports which partitions were rejected', async () => {
    const { code, stderr } = await chronik('reassign orders:0=3,1 gone:1=2 --no-wait');
    assert.equal(code, 1);
    assert.match(stderr, /gone-1: There is no topic gone\.\nchronik: 1 of 2 reassignments were refused/);
    assert.deepEqual(cluster.asked.at(-1), [
      'reassign',
      [
        { topic: 'orders', partition: 0, replicas: [3, 1] },
        { topic: 'gone', partition: 1, replicas: [2] },
      ],
    ]);
  });

  it('reassign fails if a move has ended elsewhere', async (t) => {
    const errorMessage = 'The move to 3 was cancelled.';
    const other = await startFakeCluster({
      checkMoves: ([first]) => [{ topic: first!.topic, partition: first!.partition, errorCode: 42, errorMessage }],
    });
    t.after(() => other.stop());
    const { code, stderr } = await chronik('reassign orders:0=3 orders:2=1', other.address);
    assert.equal(code, 1);
    assert.match(stderr, /orders-0: The move to 3 was cancelled\.\nchronik: 1 of 2 reassignments were not completed/);
    assert.match((await chronik('reassign orders:0=3')).stderr, /done\n$/);
  });

  it("a rejected change shows the cluster's message, and exits with 1", async () => {
    assert.match((await chronik('transfer-leader orders 0 --to 2')).stderr, /node 2 leads orders-0/);
    const { code, stderr } = await chronik('transfer-leader nope 0 --to 2');
    assert.equal(code, 1);
    assert.equal(stderr, 'chronik: There is no topic nope. (UNKNOWN_TOPIC_OR_PARTITION)\n');
  });

  it('invalid arguments of cluster commands exit with 2', async () => {
    for (const line of ['remove-node three', 'transfer-leader orders 0', 'reassign orders=1', 'add-node']) {
      const { code, stderr } = await chronik(line);
      assert.equal(code, 2, `${line}: ${stderr}`);
      assert.notEqual(stderr, '');
    }
    assert.equal((await chronik('status', 'host')).code, 2, 'a Raft address has a port');
  });
});

it('cluster restart-partition of __transaction_state says what stays open, and how to repair it', async () => {
  const restart = (topic: string) => chronik(`restart-partition ${topic} 0 --accept-data-loss --offset 9`);
  assert.match((await restart('__transaction_state')).stderr, /stay open.*find-hanging.*transaction abort/s);
  assert.equal((await restart('orders')).stderr, 'orders-0 continues empty at offset 9, with one replica\n');
});
