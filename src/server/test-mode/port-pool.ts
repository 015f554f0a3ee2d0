import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net';

export const HOST = '127.0.0.1';

/**
 * Free ports that a node keeps before its start and while it is stopped. A listener cannot hold them, because a stopped
 * node must refuse connections. An idle connection can: Linux gives its port to no other socket that asks for a free
 * one, but lets a server listen on it. On other systems, the ports were only free when they were chosen.
 */
export class PortPool {
  readonly #ports: number[] = [];
  readonly #sockets: Socket[] = [];

  /** Chooses `count` distinct ports that are not among `excluded`. */
  static async open(count: number, excluded: readonly (number | undefined)[]): Promise<PortPool> {
    const pool = new PortPool();
    const servers: Server[] = [];
    try {
      while (pool.#ports.length < count) {
        const server = createServer().listen(0, HOST);
        servers.push(server);
        await once(server, 'listening');
        const { port } = server.address() as AddressInfo;
        if (excluded.includes(port)) continue;
        pool.#ports.push(port);
        if (process.platform === 'linux') await pool.#hold(server, port);
      }
      return pool;
    } catch (error) {
      pool.close();
      throw error;
    } finally {
      for (const server of servers) server.close();
    }
  }

  take(): number {
    return this.#ports.pop()!;
  }

  close(): void {
    for (const socket of this.#sockets.splice(0)) socket.destroy();
  }

  #hold(server: Server, port: number): Promise<void> {
    return new Promise((resolve, reject) => {
      const keep = (socket: Socket): number => this.#sockets.push(socket.unref().on('error', reject));
      // With a local address, the socket is bound like a server's, and so cannot block a port that the user has named.
      const client = connect({ host: HOST, port, localAddress: HOST });
      keep(client);
      client.on('close', () => reject(new Error(`cannot reserve port ${port}: check the limit of open files`)));
      server.on('error', reject).on('connection', (socket) => {
        // Clients of an earlier server on this port may still try to connect.
        if (socket.remotePort !== client.localPort) return void socket.destroy();
        keep(socket);
        resolve();
      });
    });
  }
}
