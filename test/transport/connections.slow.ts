import assert from 'node:assert/strict';
import { test } from 'node:test';
import { systemClock } from '../../src/base/index.ts';
import { MessageType } from '../../src/raft/index.ts';
import { RpcError, type Transport } from '../../src/transport/index.ts';
import { addresses, append, batchOf, GROUP, heartbeat, memoryLogger, startNode, untilPeer, within } from './nodes.ts';

async function pair(first: Parameters<typeof startNode>[1] = {}, second: Parameters<typeof startNode>[1] = {}) {
  const one = await startNode(1, first);
  const two = await startNode(2, second);
  return { one: one.transport, two: two.transport, onePort: one.port, twoPort: two.port };
}

function connectBoth({ one, two, onePort, twoPort }: Awaited<ReturnType<typeof pair>>): void {
  one.setPeers(addresses([1, onePort], [2, twoPort]));
  two.setPeers(addresses([1, onePort], [2, twoPort]));
}

async function stopAll(...transports: readonly Transport[]): Promise<void> {
  for (const transport of transports) await transport.stop();
}

test('connected nodes know the identity of each other', async () => {
  const nodes = await pair({ told: { clusterId: 'c-1' } });
  connectBoth(nodes);
  await untilPeer(nodes.one, 2, 'up');
  await untilPeer(nodes.two, 1, 'up');
  assert.equal(nodes.two.peer(1).identity?.clusterId, 'c-1');
  assert.equal(nodes.one.peer(2).identity?.nodeId, 2);
  await stopAll(nodes.one, nodes.two);
});

test('a node may have the id 0', async () => {
  const zero = await startNode(0);
  const one = await startNode(1);
  const peers = addresses([0, zero.port], [1, one.port]);
  const arrived = Promise.withResolvers<readonly [from: number, to: number]>();
  zero.transport.onMessage((_group, { from, to }) => arrived.resolve([from, to]));
  for (const { transport } of [zero, one]) transport.setPeers(peers);
  await untilPeer(zero.transport, 1, 'up');
  await untilPeer(one.transport, 0, 'up');
  assert(one.transport.send(GROUP, { ...heartbeat(0, 1), from: 1 }));
  assert.deepEqual(await within(arrived.promise, 'the message arrives'), [1, 0]);
  await stopAll(zero.transport, one.transport);
});

test('messages of all sizes arrive in order, and the sender learns when their memory is free', async () => {
  const nodes = await pair();
  connectBoth(nodes);
  await untilPeer(nodes.one, 2, 'up');
  const sizes = [61, 1_024, 1_025, 16_000, 40_000, 130_000, 1_000_000, 5_000_000, 100];
  const arrived = Promise.withResolvers<void>();
  let next = 0;
  nodes.two.onMessage((group, message) => {
    if (message.type !== MessageType.Append) return;
    assert.deepEqual(group, GROUP);
    assert.equal(message.from, 1);
    const [first, second] = message.entries;
    assert.deepEqual(first?.data, batchOf(sizes[next]!, next));
    assert.deepEqual(second?.data, Buffer.alloc(10, next));
    next++;
    if (next === sizes.length) arrived.resolve();
  });
  let freed = 0;
  for (const [place, size] of sizes.entries()) {
    const message = append(2, place * 2, [batchOf(size, place), Buffer.alloc(10, place)]);
    assert(nodes.one.send(GROUP, message, () => freed++));
  }
  await within(arrived.promise, 'all messages arrive');
  assert.equal(freed, sizes.length);
  await stopAll(nodes.one, nodes.two);
});

test('a batch as large as a raised request limit allows can be replicated', async () => {
  const nodes = await pair({}, { requestBytesMax: 140_000_000 });
  connectBoth(nodes);
  await untilPeer(nodes.one, 2, 'up');
  const arrived = Promise.withResolvers<number>();
  nodes.two.onMessage((_group, message) => {
    if (message.type === MessageType.Append) arrived.resolve(message.entries[0]!.data.length);
  });
  const batch = batchOf(140_000_000, 1);
  nodes.one.send(GROUP, append(2, 0, [batch]));
  assert.equal(await within(arrived.promise, 'the batch arrives'), batch.length);
  await stopAll(nodes.one, nodes.two);
});

test('a peer is dead while its process is gone, and up again after its restart', async () => {
  const nodes = await pair();
  connectBoth(nodes);
  await untilPeer(nodes.one, 2, 'up');
  await nodes.two.stop();
  await untilPeer(nodes.one, 2, 'dead');
  assert.equal(nodes.one.send(GROUP, heartbeat(2, 1)), false);
  const again = await startNode(2, { port: nodes.twoPort });
  await untilPeer(nodes.one, 2, 'up');
  assert(nodes.one.send(GROUP, heartbeat(2, 1)));
  await stopAll(nodes.one, again.transport);
});

test('a peer is found at its new address', async () => {
  const nodes = await pair();
  connectBoth(nodes);
  await untilPeer(nodes.one, 2, 'up');
  await nodes.two.stop();
  await untilPeer(nodes.one, 2, 'dead');
  const moved = await startNode(2);
  nodes.one.setPeers(addresses([2, moved.port]));
  await untilPeer(nodes.one, 2, 'up');
  assert(nodes.one.send(GROUP, heartbeat(2, 1)));
  await stopAll(nodes.one, moved.transport);
});

test('nodes of two clusters refuse each other and name the clusters', async () => {
  const logger = memoryLogger();
  const nodes = await pair({ told: { clusterId: 'blue' }, logger }, { told: { clusterId: 'red' } });
  connectBoth(nodes);
  await untilPeer(nodes.one, 2, 'refused');
  await untilPeer(nodes.two, 1, 'refused');
  assert.match(nodes.one.peer(2).reason ?? '', /belongs to cluster (red|blue), node \d to cluster (red|blue)/);
  assert.match(logger.lines.join('\n'), /belongs to cluster/);
  await assert.rejects(nodes.one.call(2, 'any', Buffer.alloc(0), { timeoutMs: 1_000 }), { code: 'refused' });
  await stopAll(nodes.one, nodes.two);
});

test('a connection to a node with another id than expected is refused', async () => {
  const nodes = await pair();
  nodes.one.setPeers(addresses([3, nodes.twoPort]));
  await untilPeer(nodes.one, 3, 'refused');
  assert.match(nodes.one.peer(3).reason ?? '', /this is node 2, not node 3/);
  await stopAll(nodes.one, nodes.two);
});

test('two nodes with one id refuse each other', async () => {
  const one = await startNode(2);
  const two = await startNode(2);
  one.transport.setPeers(addresses([1, two.port]));
  await untilPeer(one.transport, 1, 'refused');
  assert.match(one.transport.peer(1).reason ?? '', /two nodes have the id 2/);
  await stopAll(one.transport, two.transport);
});

test('a second node with the id of a connected one is refused unless it has the same data directory', async () => {
  const one = await startNode(1);
  const two = await startNode(2, { told: { directoryId: 'first' } });
  two.transport.setPeers(addresses([1, one.port]));
  await untilPeer(two.transport, 1, 'up');
  const other = await startNode(2, { told: { directoryId: 'other' } });
  other.transport.setPeers(addresses([1, one.port]));
  await untilPeer(other.transport, 1, 'refused');
  assert.match(other.transport.peer(1).reason ?? '', /two nodes have the id 2/);
  assert.equal(two.transport.peer(1).state, 'up');
  await stopAll(one.transport, two.transport, other.transport);
});

test('both sides see the reason when a node is not admitted', async () => {
  const nodes = await pair({ admit: ({ nodeId }) => (nodeId === 2 ? 'it was removed' : undefined) });
  connectBoth(nodes);
  await untilPeer(nodes.two, 1, 'refused');
  await untilPeer(nodes.one, 2, 'refused');
  assert.equal(nodes.two.peer(1).reason, 'it was removed');
  await stopAll(nodes.one, nodes.two);
});

test('the start is rejected when the port is in use', async () => {
  const one = await startNode(1);
  await assert.rejects(startNode(2, { port: one.port }), { code: 'EADDRINUSE' });
  await one.transport.stop();
});

test('calls are answered in any order, with a result or an error', async () => {
  const nodes = await pair();
  connectBoth(nodes);
  const gate = Promise.withResolvers<void>();
  nodes.two.serve('slow', async (from, payload) => {
    await gate.promise;
    return Buffer.concat([Buffer.from([from]), payload]);
  });
  nodes.two.serve('echo', (_from, payload) => payload);
  nodes.two.serve('fail', () => {
    throw new Error('it is Tuesday');
  });
  // There is no connection yet, so the call waits for it.
  const slow = nodes.one.call(2, 'slow', Buffer.from('s'), { timeoutMs: 5_000 });
  const large = Buffer.alloc(3_000_000, 5);
  assert.deepEqual(await nodes.one.call(2, 'echo', large, { timeoutMs: 5_000 }), large);
  gate.resolve();
  assert.deepEqual(await slow, Buffer.from('\x01s'));
  await assert.rejects(nodes.one.call(2, 'fail', large, { timeoutMs: 5_000 }), (error) => {
    return error instanceof RpcError && error.code === 'failed' && error.message === 'it is Tuesday';
  });
  await assert.rejects(nodes.one.call(2, 'none', large, { timeoutMs: 5_000 }), { code: 'refused' });
  await assert.rejects(nodes.one.call(9, 'echo', large, { timeoutMs: 5_000 }), { code: 'unreachable' });
  await stopAll(nodes.one, nodes.two);
});

for (const limits of [{ callsMax: 3 }, { servedBytesMax: 3 }])
  test(`calls beyond ${Object.keys(limits)} wait for their turn`, async (t) => {
    const nodes = await pair({ limits });
    t.after(() => stopAll(nodes.one, nodes.two));
    connectBoth(nodes);
    const served: number[] = [];
    nodes.two.serve('note', async (_from, payload) => {
      served.push(payload[0]!);
      await new Promise(setImmediate);
      return payload;
    });
    const numbers = [...Array(100).keys()];
    await Promise.all(numbers.map((each) => nodes.one.call(2, 'note', Buffer.of(each), { timeoutMs: 30_000 })));
    assert.deepEqual(served, numbers);
  });

test('an unanswered call times out; calls above the limits are refused', async () => {
  const nodes = await pair({ limits: { waitingCallsMax: 2, callBytesMax: 100 } });
  connectBoth(nodes);
  nodes.two.serve('never', () => new Promise<Buffer>(() => {}));
  const first = nodes.one.call(2, 'never', Buffer.alloc(0), { timeoutMs: 50 });
  const second = nodes.one.call(2, 'never', Buffer.alloc(0), { timeoutMs: 60_000 });
  await assert.rejects(nodes.one.call(2, 'never', Buffer.alloc(0), { timeoutMs: 50 }), { code: 'refused' });
  await assert.rejects(first, { code: 'timeout' });
  await assert.rejects(nodes.one.call(2, 'never', Buffer.alloc(101), { timeoutMs: 50 }), { code: 'refused' });
  await nodes.two.stop();
  await assert.rejects(second, { code: 'unreachable' });
  await nodes.one.stop();
});

test('the queue for a receiver that does not read is bounded', async () => {
  const bound = 1_000_000;
  const nodes = await pair({ limits: { dataQueueBytesMax: bound } });
  connectBoth(nodes);
  await untilPeer(nodes.one, 2, 'up');
  const received: number[] = [];
  const last = Promise.withResolvers<void>();
  let lastSent = -1;
  nodes.two.onMessage((_group, message) => {
    if (message.type !== MessageType.Append) return;
    received.push(message.prevIndex);
    if (message.prevIndex === lastSent) last.resolve();
  });
  const data = batchOf(100_000, 1);
  let freed = 0;
  const sent: number[] = [];
  // Nothing is read in this turn, because both nodes are in this process.
  for (let number = 0; number < 100; number++)
    if (nodes.one.send(GROUP, append(2, number, [data]), () => freed++)) sent.push(number);
  assert(sent.length >= 9 && sent.length <= 11, `${sent.length} messages were taken`);
  assert.equal(freed, 100 - sent.length, 'what is dropped is free at once');
  lastSent = sent.at(-1)!;
  await within(last.promise, 'what was taken arrives');
  assert.deepEqual(received, sent);
  assert.equal(nodes.one.metrics.counters('append_entries').outcomes.get('dropped'), 100 - sent.length);
  await stopAll(nodes.one, nodes.two);
});

test('everything queued in one turn of the event loop is sent with one write', async () => {
  const nodes = await pair({ limits: { pingIntervalMs: 60_000 } }, { limits: { pingIntervalMs: 60_000 } });
  connectBoth(nodes);
  await untilPeer(nodes.one, 2, 'up');
  const all = Promise.withResolvers<void>();
  let count = 0;
  nodes.two.onMessage(() => {
    if (++count === 500) all.resolve();
  });
  const writes = nodes.one.metrics.writes;
  for (let partition = 0; partition < 500; partition++)
    nodes.one.send({ ...GROUP, partition }, heartbeat(2, partition));
  await within(all.promise, 'all heartbeats arrive');
  assert.equal(nodes.one.metrics.writes - writes, 1);
  await stopAll(nodes.one, nodes.two);
});

test('round trips of appends are measured and counted by result', async () => {
  const nodes = await pair();
  connectBoth(nodes);
  await untilPeer(nodes.one, 2, 'up');
  await untilPeer(nodes.two, 1, 'up');
  nodes.two.onMessage((group, message) => {
    if (message.type !== MessageType.Append) return;
    const envelope = { from: 2, to: 1, term: 3, hintIndex: 0, hintTerm: 0 };
    nodes.two.send(group, {
      type: MessageType.AppendResponse,
      ...envelope,
      index: message.prevIndex + 1,
      reject: false,
    });
  });
  const answered = Promise.withResolvers<void>();
  nodes.one.onMessage(() => answered.resolve());
  nodes.one.send(GROUP, append(2, 4, [batchOf(100, 1)]));
  await within(answered.promise, 'the answer arrives');
  const { outcomes, durationSeconds } = nodes.one.metrics.counters('append_entries');
  assert.equal(outcomes.get('success'), 1);
  assert.equal(durationSeconds.get('success')?.count, 1);
  await stopAll(nodes.one, nodes.two);
});

test('a node that is busy with messages pings its peers without waiting for the end of the turn', async (t) => {
  let busyMs = 0;
  const clock = { ...systemClock, monotonicMs: () => systemClock.monotonicMs() + busyMs };
  const nodes = await pair({}, { clock });
  const { one, two } = nodes;
  t.after(() => stopAll(one, two));
  connectBoth(nodes);
  await Promise.all([untilPeer(one, 2, 'up'), untilPeer(two, 1, 'up')]);
  const writes: number[] = [];
  await new Promise<void>((resolve) => {
    two.onMessage(() => {
      busyMs += 4;
      if (writes.push(two.metrics.writes) === 300) resolve();
    });
    for (let at = 0; at < 300; at++) one.send(GROUP, heartbeat(2, at));
  });
  assert.ok(writes.at(-1)! - writes[0]! >= 3);
});
