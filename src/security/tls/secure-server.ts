import type { Server, TlsOptions } from 'node:tls';

interface SharedContext {
  readonly _sharedCreds?: { readonly context?: { setAllowPartialTrustChain?(): void } };
}

/**
 * Sets a server's certificates for new connections. As in Java, a client is trusted if its own certificate is in the
 * trust store. That needs allowPartialTrustChain, which servers of Node 24 do not pass on to their context; without it,
 * such clients are rejected.
 */
export function setCertificates(server: Pick<Server, 'setSecureContext'>, options: TlsOptions): void {
  server.setSecureContext(options);
  (server as SharedContext)._sharedCreds?.context?.setAllowPartialTrustChain?.();
}
