// The web process: console, search, SQL and schema registry. The server starts it for the first connection to search.port, and gives it
// all connections from then on. Its memory, its pauses and its end do not affect the server.
import type { Socket } from 'node:net';
import type { LocalNode, NodeFacts } from './api/index.ts';
import { LoginServer } from './host/login/login-server.ts';
import { modules } from './host/modules.ts';
import { ServerProcess } from './host/server-process.ts';
import { createServices } from './host/services.ts';
import { WebServer } from './host/web-server.ts';

const CONNECTIONS_MAX = 1_024;
/** When the server ends, the process has this long to complete its work. */
const CLOSE_MS_MAX = 2_000;
const REFUSAL =
  'HTTP/1.1 503 Service Unavailable\r\ncontent-type: text/plain\r\nretry-after: 1\r\nconnection: close\r\n\r\nToo many connections to the console are open.\n';

let web: WebServer | LoginServer | undefined;
let received = 0;
let lastUsedMs = performance.now();
const sockets = new Set<Socket>();

async function create(node: LocalNode): Promise<WebServer | LoginServer> {
  const { logger } = server;
  const { login } = node.facts;
  if (login === undefined) return WebServer.create(createServices(node, logger), modules);
  const nodeFor = (user: string, facts: NodeFacts): LocalNode => server.nodeFor(user, facts);
  return new LoginServer({ node, nodeFor, login, makers: modules, logger });
}

const server = new ServerProcess({
  start(node, idleMs) {
    create(node).then(
      (created) => {
        web = created;
        server.tell({ kind: 'ready' });
        setInterval(() => {
          const isUsed = sockets.size > 0 || created.isBusy;
          if (!isUsed && performance.now() - lastUsedMs > idleMs) server.tell({ kind: 'idle', connections: received });
        }, idleMs / 10);
      },
      (error: Error) => {
        process.stderr.write(`${error.stack}\n`, () => process.exit(1));
      },
    );
  },
  accept(socket) {
    received++;
    if (sockets.size >= CONNECTIONS_MAX) return void socket.end(REFUSAL);
    sockets.add(socket);
    socket.once('close', () => {
      sockets.delete(socket);
      lastUsedMs = performance.now();
    });
    web?.accept(socket);
  },
  end() {
    setTimeout(() => process.exit(0), CLOSE_MS_MAX);
    if (web === undefined) process.exit(0);
    void web.close().finally(() => process.exit(0));
  },
});

// Work that nobody waits for any more, such as that of a client who has left, must not end the work of all others.
process.on('unhandledRejection', (error) =>
  server.logger.error({ err: error }, 'a part of the web process has failed'),
);
// Ctrl-C, or the end of a terminal, reaches both processes. The server ends this one, after its own clients.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, () => {});
