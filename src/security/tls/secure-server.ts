import type { Server, TlsOptions } from 'node:tls';

interface SharedContext {
  readonly _sharedCreds?: { readonly context?: { setAllowPartialTrustChain?(): void } };
}

/**
 * Gives a server its certificates, for new connections. As in Java, a client is trusted whose own certificate is in the trust store.
 * That needs allowPartialTrustChain, which servers of Node 24 do not pass on to their context; without it, such clients are refused.
 */
export function setCertificates(server: Pick<Server, 'setSecureContext'>, options: TlsOptions): void {
  server.setSecureContext(options);
  (server as SharedContext)._sharedCreds?.context?.setAllowPartialTrustChain?.();
}
