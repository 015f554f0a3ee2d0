import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect, createServer, isIP, type LookupFunction, type Socket } from 'node:net';
import { networkInterfaces } from 'node:os';
import { test } from 'node:test';
import { createNodeNetwork } from '../../src/transport/index.ts';
import { GROUP, heartbeat, startNode, untilPeer, within } from './nodes.ts';

/** A second loopback address. macOS lacks 127.0.0.2, and some containers lack IPv6. */
const OTHER_ADDRESS = Object.values(networkInterfaces())
  .flat()
  .some((each) => each?.address === '::1')
  ? '::1'
  : '127.0.0.2';

/** A name service that maps names to addresses of this machine and can change. */
class Names {
  readonly addresses = new Map<string, readonly string[]>();
  asked = 0;
  readonly network = createNodeNetwork(((name, _options, done) => {
    this.asked++;
    const found = (this.addresses.get(name) ?? []).map((address) => ({ address, family: isIP(address) }));
    const error = found.length > 0 ? null : Object.assign(new Error(`there is no ${name}`), { code: 'ENOTFOUND' });
    process.nextTick(done, error, found);
  }) satisfies LookupFunction);
}

interface Way {
  readonly port: number;
  /** Drops all further traffic silently, as when a machine has lost its address. */
  freeze(): void;
  close(): void;
}

async function way(host: string, port: number, toPort: number): Promise<Way> {
  const sockets: Socket[] = [];
  const server = createServer((inner) => {
    const outer = connect(toPort, '127.0.0.1');
    for (const socket of [inner, outer]) socket.on('error', () => {});
    inner.pipe(outer);
    outer.pipe(inner);
    sockets.push(inner, outer);
  });
  server.listen(port, host);
  await once(server, 'listening');
  return {
    port: (server.address() as { port: number }).port,
    freeze: () => {
      for (const socket of sockets) socket.unpipe().pause();
    },
    close: () => {
      server.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}

test('a peer is found at the new address of its name, even while connections to the old one hang', async () => {
  const names = new Names();
  const two = await startNode(2);
  const before = await way('127.0.0.1', 0, two.port);
  const after = await way(OTHER_ADDRESS, before.port, two.port);
  const limits = { pingIntervalMs: 20, silentAfterMs: 100, abandonAfterMs: 300 };
  const one = await startNode(1, { network: names.network, limits });
  names.addresses.set('node-2', ['127.0.0.1']);
  one.transport.setPeers(new Map([[2, { host: 'node-2', port: before.port }]]));
  await untilPeer(one.transport, 2, 'up');

  names.addresses.set('node-2', [OTHER_ADDRESS]);
  const askedBefore = names.asked;
  before.freeze();
  await untilPeer(one.transport, 2, 'silent');
  await untilPeer(one.transport, 2, 'up');
  assert.ok(names.asked > askedBefore, 'the name is resolved for every connection');
  const arrived = Promise.withResolvers<void>();
  two.transport.onMessage(() => arrived.resolve());
  // A message may be lost with its connection, which can become silent again on a busy machine.
  const sending = setInterval(() => one.transport.send(GROUP, heartbeat(2, 1)), 20);
  await within(arrived.promise, 'messages reach it there').finally(() => clearInterval(sending));
  for (const each of [before, after]) each.close();
  await one.transport.stop();
  await two.transport.stop();
});

test('a peer is found as soon as its name can be resolved', async () => {
  const names = new Names();
  const two = await startNode(2);
  const one = await startNode(1, { network: names.network });
  one.transport.setPeers(new Map([[2, { host: 'node-2', port: two.port }]]));
  while (one.transport.peer(2).reason === undefined) await new Promise((resolve) => setImmediate(resolve));
  assert.match(one.transport.peer(2).reason ?? '', /there is no node-2/);
  names.addresses.set('node-2', ['127.0.0.1']);
  await untilPeer(one.transport, 2, 'up');
  await one.transport.stop();
  await two.transport.stop();
});

test('of several addresses of a name, the one that answers is used', async () => {
  const names = new Names();
  const two = await startNode(2);
  const one = await startNode(1, { network: names.network });
  names.addresses.set('node-2', [OTHER_ADDRESS, '127.0.0.1']);
  one.transport.setPeers(new Map([[2, { host: 'node-2', port: two.port }]]));
  await untilPeer(one.transport, 2, 'up');
  assert.equal(one.transport.peer(2).identity?.nodeId, 2);
  await two.transport.stop();
  // Every address of the peer refuses connections.
  await untilPeer(one.transport, 2, 'dead');
  await one.transport.stop();
});
