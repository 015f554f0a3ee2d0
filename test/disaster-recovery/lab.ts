import type { TestContext } from 'node:test';
import { type Logger, silentLogger } from '../../src/base/index.ts';
import type { ObjectStore } from '../../src/object-store/index.ts';
import { serverOptions } from '../../src/server/options.ts';
import { type Server, startServer } from '../../src/server/server.ts';
import { freePort } from '../support/free-port.ts';

const HOST = '127.0.0.1';

const SETTINGS = {
  'remote.log.storage.system.enable': true,
  'remote.log.manager.task.interval.ms': 20,
  'log.remote.copy.interval.ms': 1000,
  'recovery.copy.interval.ms': 100,
  'remote.source.interval.ms': 100,
};

/** A cluster in this process. Everything but the object store is lost when it stops. */
export interface LostCluster {
  /** The options of `chronik` for this cluster. */
  readonly options: readonly string[];
  readonly bootstrapServers: string;
  readonly servers: readonly Server[];
  stop(): Promise<void>;
}

/** Starts nodes without data; they stop with the test at the latest. */
export async function startCluster(
  t: TestContext,
  objectStore: ObjectStore,
  { nodes = 1, settings = {}, logger = silentLogger }: LabOptions = {},
): Promise<LostCluster> {
  const ports = await Promise.all(Array.from({ length: nodes }, async () => [await freePort(), await freePort()]));
  const peers = ports.map(([kafka, raft]) => `${HOST}:${kafka}:${raft}`).join(',');
  const servers = await Promise.all(
    ports.map(([port], at) => {
      const options = { host: HOST, port: port!, settings: { ...SETTINGS, ...settings } };
      const more = ['--node-id', String(at + 1), '--cluster-peers', peers, 'raft-cluster', '--bootstrap'];
      return startServer(serverOptions(options, more), {
        logger,
        inMemory: true,
        objectStore,
        onFatal: (error) => {
          throw error;
        },
      });
    }),
  );
  const stop = async (): Promise<void> => {
    await Promise.all(servers.map((server) => server.stop()));
  };
  t.after(stop);
  const bootstrapServers = ports.map(([port]) => `${HOST}:${port}`).join(',');
  const nodeList = ports.map(([, raft]) => `${HOST}:${raft}`).join(',');
  return { options: ['--bootstrap', bootstrapServers, '--node', nodeList], bootstrapServers, servers, stop };
}

interface LabOptions {
  readonly nodes?: number;
  readonly settings?: Record<string, string | number | boolean>;
  readonly logger?: Logger;
}
