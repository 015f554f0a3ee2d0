import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { PeerAddress, Transport } from '../../src/transport/index.ts';
import { freePort } from '../support/free-port.ts';
import { startNode, untilPeer } from './nodes.ts';

const HOST = '127.0.0.1';
const FOLDER = { directoryId: 'folder-of-2' };

/**
 * Starts node 2, which knows the address of node 1. `says`: the port that it reports, if that differs from the one it
 * listens on.
 */
async function startTwo(onePort: number, told = FOLDER, port?: number, says?: number): Promise<Transport> {
  const own = port ?? (await freePort());
  const address = { host: HOST, port: says ?? own };
  const { transport } = await startNode(2, { told, port: own, address });
  transport.setPeers(new Map([[1, { host: HOST, port: onePort }]]));
  return transport;
}

function two(port: number, fields: Partial<PeerAddress> = {}): ReadonlyMap<number, PeerAddress> {
  return new Map([[2, { host: HOST, port, ...FOLDER, ...fields }]]);
}

async function stopAll(...transports: readonly Transport[]): Promise<void> {
  for (const transport of transports) await transport.stop();
}

test('a peer that restarts at another port is found there, since it reports its address', async () => {
  const one = await startNode(1);
  const port = await freePort();
  const before = await startTwo(one.port, FOLDER, port);
  one.transport.setPeers(two(port));
  await untilPeer(one.transport, 2, 'up');
  await before.stop();
  await untilPeer(one.transport, 2, 'dead');
  const moved = await startTwo(one.port);
  await untilPeer(one.transport, 2, 'up');
  await moved.stop();
  await untilPeer(one.transport, 2, 'dead');
  const back = await startTwo(one.port, FOLDER, port);
  await untilPeer(one.transport, 2, 'up');
  assert.equal(one.transport.peer(2).identity?.directoryId, FOLDER.directoryId);
  await stopAll(one.transport, back);
});

test('a peer is found although another node uses its former address', async () => {
  const one = await startNode(1);
  const other = await startNode(3);
  one.transport.setPeers(two(other.port));
  await untilPeer(one.transport, 2, 'refused');
  const moved = await startTwo(one.port);
  await untilPeer(one.transport, 2, 'up');
  assert.equal(one.transport.peer(2).identity?.nodeId, 2);
  await stopAll(one.transport, other.transport, moved);
});

test('a peer that cannot connect to this node is found at its registered address', async () => {
  const one = await startNode(1);
  const { transport, port } = await startNode(2);
  one.transport.setPeers(two(await freePort(), { other: { host: HOST, port } }));
  await untilPeer(one.transport, 2, 'up');
  assert.equal(one.transport.peer(2).identity?.nodeId, 2);
  await stopAll(one.transport, transport);
});

test('a peer that reports a wrong address is found at its configured one', async () => {
  const one = await startNode(1);
  const port = await freePort();
  one.transport.setPeers(two(port));
  for (let life = 0; life < 2; life++) {
    const peer = await startTwo(one.port, FOLDER, port, one.port);
    await untilPeer(one.transport, 2, 'up');
    assert.equal(one.transport.peer(2).identity?.nodeId, 2);
    await peer.stop();
    await untilPeer(one.transport, 2, 'dead');
  }
  await one.transport.stop();
});

test('an address that is reported from another data folder is ignored', async () => {
  const one = await startNode(1, { limits: { backoffMsMax: 20 } });
  one.transport.setPeers(two(await freePort()));
  await untilPeer(one.transport, 2, 'dead');
  const stranger = await startTwo(one.port, { directoryId: 'another' });
  await untilPeer(stranger, 1, 'up');
  const { metrics } = one.transport;
  const enough = metrics.connectionsOpened + 5;
  while (metrics.connectionsOpened < enough) await new Promise((resolve) => setImmediate(resolve));
  assert.equal(one.transport.peer(2).state, 'dead');
  await stopAll(one.transport, stranger);
});

test('a working connection to a member is kept when another process claims its id', async () => {
  const one = await startNode(1);
  const port = await freePort();
  const member = await startTwo(one.port, FOLDER, port);
  one.transport.setPeers(two(port));
  await untilPeer(one.transport, 2, 'up');
  const states: string[] = [];
  one.transport.onPeer(({ state }) => states.push(state));
  member.serve('who', () => Buffer.from('the member'));
  const copy = await startTwo(one.port);
  await untilPeer(copy, 1, 'up');
  const answer = await one.transport.call(2, 'who', Buffer.alloc(0), { timeoutMs: 1_000 });
  assert.equal(answer.toString(), 'the member');
  assert.deepEqual(states, []);
  await stopAll(one.transport, copy, member);
});
