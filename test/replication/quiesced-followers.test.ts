import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Message, MessageType } from '../../src/raft/index.ts';
import { NONE, ORDERS, TestCluster } from './support/cluster.ts';

const FOLLOWERS = [2, 3];

async function untilQuiesced(cluster: TestCluster): Promise<void> {
  await cluster.until(() => cluster.leader() === 1);
  await cluster.runFor(2_000);
  assert.ok([...cluster.nodes.values()].every(({ replicas }) => replicas.activeGroups === 0));
}

function untilFollowerLeads(cluster: TestCluster): Promise<number> {
  return cluster.until(() => FOLLOWERS.includes(cluster.leader() ?? 0), 30_000, 'another leader');
}

/** Returns what drops all that `node` sends on its own connections, as a firewall does. It still answers on the others. */
function outgoingFirewall({ world: { streams } }: TestCluster, node: number): () => void {
  const connect = streams.connect.bind(streams);
  let isBlocking = false;
  streams.connect = (from, to, port, events) => {
    if (from !== node) return connect(from, to, port, events);
    const stream = isBlocking ? undefined : connect(from, to, port, events);
    return {
      remoteNode: to,
      write: (bytes) => isBlocking || stream!.write(bytes),
      close: () => {
        if (!isBlocking) stream!.close();
      },
    };
  };
  return () => {
    isBlocking = true;
  };
}

test('quiesced followers replace a leader that answers their pings, but cannot connect to them', async () => {
  const cluster = new TestCluster(1, { nodes: [1, 2, 3] });
  const block = outgoingFirewall(cluster, 1);
  await untilQuiesced(cluster);
  block();
  // The leader finds out that it has no majority, but cannot tell anybody.
  assert.notEqual((await cluster.append(['a'], { timeoutMs: 2_000 })).errorCode, NONE);
  await untilFollowerLeads(cluster);
  assert.equal((await cluster.append(['b'])).errorCode, NONE);
});

test('followers replace a dead leader whose last heartbeat arrives after they have noticed its end', async () => {
  const cluster = new TestCluster(2, { nodes: [1, 2, 3] });
  await untilQuiesced(cluster);
  const delayed = new Map<number, Message>();
  for (const id of FOLLOWERS) {
    const { replicas, transport } = cluster.nodes.get(id)!;
    const { group } = replicas.get(ORDERS.topic, ORDERS.partition)!;
    const step = group.step.bind(group);
    group.step = (message, release) => {
      if (message.from === 1 && message.type === MessageType.Heartbeat && message.quiesce) delayed.set(id, message);
      else step(message, release);
    };
    transport.onPeer(({ peer, state }) => {
      if (peer === 1 && state === 'dead') step(delayed.get(id)!, undefined);
    });
  }
  assert.equal((await cluster.append(['a'])).errorCode, NONE);
  await cluster.until(() => delayed.size === FOLLOWERS.length);
  cluster.kill(1);
  await untilFollowerLeads(cluster);
  assert.equal((await cluster.append(['b'])).errorCode, NONE);
});
