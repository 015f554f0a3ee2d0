import { silentLogger } from '../../../src/base/index.ts';
import { parseServerOptions } from '../../../src/config/index.ts';
import { type Server, startServer } from '../../../src/server/index.ts';
import { freePort } from '../../support/free-port.ts';

interface RunningCluster {
  readonly servers: readonly Server[];
  /** Kafka addresses of all members, separated by commas. */
  readonly bootstrap: string;
  stop(): Promise<void>;
}

/** Three members in this process, in memory, that have found each other. */
export async function startCluster(): Promise<RunningCluster> {
  const members: { kafka: number; raft: number }[] = [];
  for (let id = 1; id <= 3; id++) members.push({ kafka: await freePort(), raft: await freePort() });
  const peers = members.map(({ kafka, raft }) => `127.0.0.1:${kafka}:${raft}`).join(',');
  const servers = await Promise.all(
    members.map((_, index) => {
      const environment = {
        CHRONIK_CLUSTER_ENABLED: 'true',
        CHRONIK_NODE_ID: String(index + 1),
        CHRONIK_CLUSTER_PEERS: peers,
      };
      const args = ['--bind-addr', '127.0.0.1', '--metrics-port', '-1', '--search-port', '-1', 'standalone'];
      const command = parseServerOptions(args, environment, () => '');
      if (command.kind !== 'run') throw new TypeError('these options start no server');
      const onFatal = (error: Error): void => {
        throw error;
      };
      return startServer(command.options, { logger: silentLogger, inMemory: true, onFatal });
    }),
  );
  return {
    servers,
    bootstrap: members.map(({ kafka }) => `127.0.0.1:${kafka}`).join(','),
    async stop() {
      await Promise.all(servers.map((server) => server.stop()));
    },
  };
}
