import { once } from 'node:events';
import type { AddressInfo, Server } from 'node:net';
import { systemErrorCode } from './file-system.ts';

/** Clients resolve `localhost` to either address, and some try only one. */
const ADDRESSES_OF_LOCALHOST = ['127.0.0.1', '::1'];
/** Errors for an address family that this machine does not have, for example if IPv6 is disabled. */
const FAMILY_MISSING = new Set(['EADDRNOTAVAIL', 'EAFNOSUPPORT']);

/** The servers that listen on one port. */
export interface Listening<Kind extends Server = Server> {
  /** The address of the first server. */
  readonly address: AddressInfo;
  readonly servers: readonly Kind[];
  /** Stops listening at once, and resolves when all connections have ended. */
  close(): Promise<void>;
}

/**
 * Listens with one server from `create` for each address of `host`. '*' means all IPv4 and IPv6 addresses, 'localhost'
 * both loopback addresses, and port 0 a free port. Rejects with the system's error.
 */
export async function listenOn<Kind extends Server>(
  wanted: { readonly host: string; readonly port: number; readonly backlog?: number },
  create: () => Kind,
): Promise<Listening<Kind>> {
  const { host, backlog } = wanted;
  const servers: Kind[] = [];
  const close = async (): Promise<void> =>
    void (await Promise.all(servers.map((server) => new Promise((resolve) => server.close(resolve)))));
  const addresses = host === 'localhost' ? ADDRESSES_OF_LOCALHOST : [host === '*' ? undefined : host];
  let first: AddressInfo | undefined;
  for (const address of addresses) {
    const server = create();
    try {
      await once(server.listen({ host: address, port: first?.port ?? wanted.port, backlog }), 'listening');
    } catch (error) {
      const code = systemErrorCode(error) ?? '';
      if (FAMILY_MISSING.has(code) && (first !== undefined || address !== addresses.at(-1))) continue;
      await close();
      // The port that the system has chosen for one address family is taken in the other.
      if (code === 'EADDRINUSE' && first !== undefined && wanted.port === 0) return listenOn(wanted, create);
      throw error;
    }
    // A failed accept, as without free file descriptors, must not stop the server: the client tries again.
    server.on('error', () => {});
    servers.push(server);
    first ??= server.address() as AddressInfo;
  }
  return { address: first!, servers, close };
}
