import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SeededRandom } from '../../sim/world/random.ts';
import type { LogId } from '../../src/log/index.ts';
import { ErrorCode } from '../../src/protocol/index.ts';
import { type Message, MessageType } from '../../src/raft/index.ts';
import { batchOf, NONE, ORDERS, TestCluster } from './support/cluster.ts';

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

const QUIET = { ...ORDERS, topic: 'quiet', topicId: 'AAAAAAAAAAAAAAAAAAAAAw' };
const LARGE = 'z'.repeat(20_000);

test('a quiesced partition elects another leader when its leader has no disk space for a record', async () => {
  const cluster = new TestCluster(34, { nodes: [1, 2, 3], partitions: [ORDERS, QUIET], tailBytesMax: 1 << 17 });
  await cluster.until(() => cluster.leader(ORDERS) === 1 && cluster.leader(QUIET) === 1);
  cluster.world.disk(1).capacityBytes = 0;
  // The busy partition finds the disk full, so another node leads it.
  for (let at = 0; cluster.leader(ORDERS) === 1; at++) {
    assert.ok(at < 400, 'the disk never was full');
    await cluster.append([`${at}-${LARGE}`], { timeoutMs: 1_000 });
  }
  await cluster.until(() => ![undefined, 1].includes(cluster.leader(ORDERS)), 10_000, 'another leader');
  const { metrics } = cluster.nodes.get(1)!.replicas.get(QUIET.topic, QUIET.partition)!;
  await cluster.runFor(5_000);
  for (let at = 0; at === 0 || metrics.storageFailures === 0; at++) {
    assert.ok(at < 100, 'the disk never was full');
    assert.equal(cluster.leader(QUIET), 1);
    const answer = await appendToQuiet(cluster, `${at}-${LARGE}`);
    // The followers may have the records that the leader could not write, and may have committed them first.
    if (answer !== NONE) assert.equal(answer, ErrorCode.REQUEST_TIMED_OUT);
    await cluster.runFor(5_000);
  }
  await cluster.until(() => ![undefined, 1].includes(cluster.leader(QUIET)), 10_000, 'another leader');
});

async function appendToQuiet(cluster: TestCluster, value: string): Promise<number> {
  let answer: number | undefined;
  cluster.world.machine(1).run(() => {
    const options = { acks: -1, origin: 'client', timeoutMs: 1_000, apiVersion: 12 } as const;
    const appending = cluster.partition(1, QUIET)!.append(batchOf([value]), options);
    void appending.then(({ errorCode }) => {
      answer = errorCode;
    });
  });
  await cluster.until(() => answer !== undefined);
  return answer!;
}

test('busy followers whose pre-votes cross replace a dead leader in one term', async () => {
  const partitions = Array.from({ length: 20 }, (_, partition) => ({ ...ORDERS, partition }));
  const cluster = new TestCluster(1, { nodes: [1, 2, 3], partitions });
  const terms = () => partitions.map((id) => cluster.partition(cluster.leader(id)!, id)!.status.leaderEpoch);
  await cluster.until(() => partitions.every((id) => cluster.leader(id) === 1));
  await cluster.runFor(300);
  const expected = terms().map((term) => term + 1);
  // Slower than the delay between the campaigns of the two replicas.
  for (const node of [2, 3]) {
    cluster.world.machine(node).slownessUs = 100_000;
    cluster.world.slowDisk(node, 30_000);
  }
  cluster.kill(1);
  await cluster.until(() => partitions.every((id) => cluster.leader(id) !== undefined));
  assert.deepEqual(terms(), expected);
});

test('the only replica that reaches a majority does not keep withdrawing for the others', async () => {
  for (let seed = 1; seed <= 8; seed++) {
    const cluster = new TestCluster(seed, { nodes: [1, 2, 3, 4, 5], replicas: [5, 1, 2, 3, 4] });
    await cluster.until(() => cluster.leader() === 5);
    await cluster.runFor(300);
    for (const from of [1, 2, 3]) for (const to of [1, 2, 3]) if (from !== to) cluster.world.network.shut(from, to);
    for (const node of [1, 2, 3, 4]) cluster.world.machine(node).slownessUs = 300_000;
    cluster.kill(5);
    await cluster.until(() => cluster.leader() === 4, 4_000, `a leader with seed ${seed}`);
  }
});

const MANY_PARTITIONS = Array.from({ length: 250 }, (_, partition) => ({ ...ORDERS, partition }));

async function ledByNode1(): Promise<TestCluster> {
  const cluster = new TestCluster(1, { nodes: [1, 2, 3], partitions: MANY_PARTITIONS });
  await cluster.runFor(8_000);
  assert.ok(MANY_PARTITIONS.every((id) => cluster.leader(id) === 1));
  return cluster;
}

/** Keeps all groups awake. Returns the heartbeats that a follower got in each group and second. */
async function heartbeats(cluster: TestCluster, seconds: number): Promise<number> {
  const counters = cluster.nodes.get(2)!.transport.metrics.counters('heartbeat');
  const before = counters.received;
  for (let ms = 0; ms < 1_000 * seconds; ms += 50) {
    for (const { group } of cluster.nodes.get(1)!.replicas.all()) group.wake();
    await cluster.runFor(50);
  }
  return Math.round((counters.received - before) / MANY_PARTITIONS.length / seconds);
}

test('hundreds of active groups send fewer heartbeats, without elections, and fail over without waiting for ticks', async () => {
  const cluster = await ledByNode1();
  assert.equal(await heartbeats(cluster, 6), 1);
  for (const { metrics } of cluster.nodes.get(2)!.replicas.all()) assert.equal(metrics.electionTimeouts, 0);
  cluster.isolate(1);
  await cluster.runFor(2_800);
  assert.ok(MANY_PARTITIONS.every((id) => cluster.leader(id)! > 1));
  await cluster.runFor(1_500);
  assert.ok(MANY_PARTITIONS.every((id) => !cluster.partition(1, id)!.status.isLeader));
});

const NODES = [1, 2, 3];
const PARTITIONS: readonly LogId[] = Array.from({ length: 20 }, (_, partition) => ({ ...ORDERS, partition }));

/**
 * All processes only run for some milliseconds from time to time, and their disks are slow. Returns the function that
 * ends it.
 */
function starve(cluster: TestCluster, seed: number): () => void {
  const random = new SeededRandom(seed, 1);
  const { world } = cluster;
  let isOver = false;
  for (const node of NODES) {
    const machine = world.machine(node);
    world.slowDisk(node, 200_000);
    const stall = (): void => {
      if (isOver) return;
      machine.pause();
      world.scheduler.after(random.between(100_000, 900_000), () => {
        machine.resume();
        world.scheduler.after(random.between(5_000, 50_000), stall);
      });
    };
    world.scheduler.after(random.below(30_000), stall);
  }
  return () => {
    isOver = true;
    for (const node of NODES) world.slowDisk(node, 0);
  };
}

function termsOf({ nodes }: TestCluster): number[] {
  return PARTITIONS.map(({ topic, partition }) =>
    Math.max(...[...nodes.values()].map(({ replicas }) => replicas.get(topic, partition)?.status.leaderEpoch ?? 0)),
  );
}

test('processes with little CPU time hold few elections, keep their leaders afterwards, and lose no record', async () => {
  for (const seed of [1, 2, 4]) {
    const cluster = new TestCluster(seed, { nodes: NODES, partitions: PARTITIONS });
    await cluster.until(() => cluster.nodes.get(1)?.transport.peer(2).state === 'up');
    const end = starve(cluster, seed);
    await cluster.runFor(30_000);
    const terms = termsOf(cluster);
    // Groups are created in term 1, and the first leader has term 2.
    assert.ok(Math.max(...terms) <= 5, `seed ${seed}: terms ${terms}`);
    end();
    await cluster.until(() => PARTITIONS.every((id) => cluster.leader(id) !== undefined), 10_000, 'leaders');
    assert.equal((await cluster.append(['kept'])).errorCode, NONE);
    const settled = termsOf(cluster);
    await cluster.runFor(10_000);
    assert.deepEqual(termsOf(cluster), settled);
    assert.deepEqual(await cluster.values(cluster.leader()!), ['kept']);
  }
});

test('a new partition does not wait for a preferred leader whose process has died', async () => {
  const cluster = new TestCluster(5, { nodes: NODES, partitions: [] });
  await cluster.until(() => NODES.slice(1).every((id) => cluster.nodes.get(id)?.transport.peer(1).state === 'up'));
  for (const id of [2, 3]) cluster.join(id, ORDERS, NODES);
  await cluster.runFor(2_000);
  assert.equal(cluster.leader(), undefined, 'the others leave the first election to it');
  cluster.kill(1);
  assert.ok((await cluster.until(() => cluster.leader() !== undefined)) < 1_000);
});
