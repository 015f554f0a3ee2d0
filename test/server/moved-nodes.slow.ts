import { join } from 'node:path';
import { test } from 'node:test';
import { silentLogger } from '../../src/base/index.ts';
import { serverOptions } from '../../src/server/options.ts';
import { type Server, startServer } from '../../src/server/server.ts';
import { freePort } from '../support/free-port.ts';
import { eventually, within } from '../support/patience.ts';
import { withFolder } from '../support/process.ts';

const HOST = '127.0.0.1';
const FOUNDERS = [1, 2, 3];
/** An event loop of node 2. It does not vote, so no election helps it to another controller. */
const LOOP = 1_000_002;

for (const what of ['joined', 'moved'])
  test(`a member returns at a new address, and finds a controller that has ${what} meanwhile`, () =>
    withFolder(async (root) => {
      const ports = new Map<number, number>();
      for (const id of [...FOUNDERS, 4, LOOP]) ports.set(id, await freePort());
      const servers = new Map<number, Server>();
      const start = async (id: number): Promise<void> => {
        const peers = FOUNDERS.map((peer) => `${peer}@${HOST}:${ports.get(peer)}`).join();
        const address = `${HOST}:${ports.get(id)}`;
        const more = ['raft-cluster', '--node-id', String(id), '--raft-addr', address, '--peers', peers];
        const settings = { 'wal.bytes': 1 << 24, 'wal.file.bytes': 1 << 20 };
        const storage = { folder: join(root, String(id)) };
        const options = { ...serverOptions({ storage, settings }, more), ...(id === LOOP && { owner: 2 }) };
        const onFatal = (error: Error): never => {
          throw error;
        };
        servers.set(id, await within(startServer(options, { logger: silentLogger, onFatal }), `node ${id} starts`));
      };
      const move = async (id: number): Promise<void> => {
        await servers.get(id)?.stop();
        ports.set(id, await freePort());
        await start(id);
      };
      const metadataOn = (id: number) => servers.get(id)!.parts.node.partition.status;
      try {
        await Promise.all(FOUNDERS.map(start));
        if (what === 'moved') await start(4);
        await start(LOOP);
        await servers.get(LOOP)!.stop();
        servers.delete(LOOP);
        await move(4);
        await eventually(() => metadataOn(4).membership.voters.includes(4), 'node 4 votes');
        await eventually(async () => {
          const leader = [...servers.values()].find(({ parts }) => parts.node.partition.status.isLeader);
          await leader?.parts.node.partition.transferLeadership(4);
          return metadataOn(4).isLeader;
        }, 'node 4 is the controller');
        await move(LOOP);
      } finally {
        await Promise.all([...servers.values()].map((server) => server.stop()));
      }
    }));
