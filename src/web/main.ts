// The web process: console, search, SQL and schema registry. The server starts it for the first connection to search.port, and gives it
// all connections from then on. Its memory, its pauses and its end do not affect the server.
import type { Socket } from 'node:net';
import { refusal } from './api/index.ts';
import { modules } from './host/modules.ts';
import { ServerProcess } from './host/server-process.ts';
import { createServices } from './host/services.ts';
import { WebServer } from './host/web-server.ts';

const CONNECTIONS_MAX = 1_024;
/** When the server ends, the process has this long to complete its work. */
const CLOSE_MS_MAX = 2_000;
/** A refused client has this long to read the refusal. */
const REFUSED_MS_MAX = 2_000;

let web: WebServer | undefined;
let received = 0;
let lastUsedMs = performance.now();
const sockets = new Set<Socket>();

const server = new ServerProcess({
  start(node, idleMs) {
    WebServer.create(createServices(node, server.logger), modules).then(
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
  accept(socket, protocol) {
    received++;
    // The HTTP server listens for errors only once it has the socket, and a refused one never gets there.
    socket.on('error', () => {});
    if (sockets.size >= CONNECTIONS_MAX) {
      socket
        .end(refusal(protocol, `The limit of ${CONNECTIONS_MAX} connections to the console is reached.`, 1))
        .resume();
      setTimeout(() => socket.destroy(), REFUSED_MS_MAX).unref();
      return;
    }
    sockets.add(socket);
    socket.once('close', () => {
      sockets.delete(socket);
      lastUsedMs = performance.now();
    });
    web?.accept(socket, protocol);
  },
  peerRead: async (read) => (await web?.peerRead(read)) ?? null,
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
