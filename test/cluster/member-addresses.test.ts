import assert from 'node:assert/strict';
import { test } from 'node:test';
import { systemClock } from '../../src/base/index.ts';
import type { ControllerElection } from '../../src/cluster/controller/controller-election.ts';
import { MemberAddresses } from '../../src/cluster/members/member-addresses.ts';
import type { NodeCalls } from '../../src/cluster/node-calls.ts';
import type { Metadata } from '../../src/metadata/metadata.ts';
import type { PeerAddress, Transport } from '../../src/transport/index.ts';
import { TestNodes } from './nodes.ts';

const listener = (): (() => void) => () => undefined;

test('a node learns the address of a controller that joined later, even if it connected first', async () => {
  const there: PeerAddress = { host: 'n5', port: 9192 };
  const peers = new Map<number, PeerAddress>([[2, { host: 'n2', port: 9192 }]]);
  const found = new Promise<PeerAddress>((resolve) => {
    const transport = {
      peer: (id: number) => ({ state: peers.has(id) ? 'up' : 'connecting' }),
      setPeers: (known: ReadonlyMap<number, PeerAddress>) => {
        const address = known.get(5);
        if (address !== undefined) resolve(address);
      },
    } as unknown as Transport;
    const calls = { serve: () => undefined, call: async () => [[5, there]] } as unknown as NodeCalls;
    const addresses = new MemberAddresses({
      nodeId: 1,
      peers,
      metadata: { clusterId: '', onChange: listener } as unknown as Metadata,
      election: { leaderId: 5, onChange: listener } as unknown as ControllerElection,
      transport,
      calls,
      clock: systemClock,
    });
    setImmediate(() => addresses.close());
  });
  assert.deepEqual(await found, there);
});

test('a node whose metadata names only former members finds the cluster through its configured peers', async (t) => {
  const nodes = new TestNodes();
  t.after(() => nodes.close());
  await nodes.found([1, 2, 3]);
  await nodes.sleep(1_000);
  await nodes.nodes.get(3)!.kill();
  for (const id of [4, 5, 6]) await nodes.restart(id, { members: [1, 2, id] });
  for (const id of [1, 2]) {
    for await (const _ of nodes.nodes.get(4)!.running.admin.removeNode(id, new AbortController().signal));
    await nodes.nodes.get(id)!.kill();
  }
  const { transport } = await nodes.restart(3, { members: [1, 3, 6] });
  assert.equal(transport!.addresses.has(1), false);
});
