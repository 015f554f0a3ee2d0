import { silentLogger } from '../../../../src/base/index.ts';
import { type Server, startServer } from '../../../../src/server/index.ts';
import { type ChronikOptions, serverOptions } from '../../../../src/server/options.ts';
import type { LocalNode, WebServices } from '../../../../src/web/api/index.ts';
import { createServices } from '../../../../src/web/host/index.ts';

/** A server with a data folder, and what its web process would get. */
export interface DiskServer extends AsyncDisposable {
  readonly server: Server;
  readonly services: WebServices;
}

/** `more`: arguments for a member of a cluster. Its topics are not created. */
export async function startDiskServer(
  folder: string,
  options: ChronikOptions = {},
  more?: readonly string[],
): Promise<DiskServer> {
  const server = await startServer(serverOptions({ ...options, storage: { folder } }, more), {
    logger: silentLogger,
    onFatal: (error) => {
      throw error;
    },
  });
  const kafka = { host: '127.0.0.1', port: server.kafka.port };
  if (more === undefined) await server.createTopics(options.topics ?? []);
  const node: LocalNode = {
    facts: {
      nodeId: server.nodeId,
      clusterId: server.clusterId,
      kafka,
      advertisedHost: '127.0.0.1',
      dataDir: folder,
      metricsPort: null,
      settings: [],
    },
    ask: async (name, parameter) => server.answers[name](parameter),
  };
  const services = createServices(node, silentLogger);
  return {
    server,
    services,
    async [Symbol.asyncDispose]() {
      await services.host.shared.close();
      services.kafka.close();
      await server.stop();
    },
  };
}
