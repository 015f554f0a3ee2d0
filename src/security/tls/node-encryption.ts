import type { ConnectionOptions, TLSSocket, TlsOptions } from 'node:tls';
import { ConfigError, type LiveConfig } from '../../config/index.ts';
import { principalName } from '../acls/acl.ts';
import { aclPolicy } from '../acls/acl-policy.ts';
import { certificateOwner } from './certificate-owner.ts';
import { protocolOf } from './port-protocol.ts';
import { tlsClientOptions, tlsContext, tlsFilesVersion, type Warn } from './server-options.ts';

/** How nodes encrypt their connections to each other. Both ends present a certificate. */
export interface NodeEncryption {
  /** During a migration to TLS: also accepts and opens unencrypted connections. */
  readonly isOptional: boolean;
  /** Throws ConfigError. */
  client(): ConnectionOptions;
  /** Throws ConfigError. */
  server(): TlsOptions;
  /** Changes when one of the files with certificates is replaced. */
  version(): string;
  /** Why a certificate that is trusted does not belong to a node, in a sentence; undefined if it does. */
  refusal(socket: Pick<TLSSocket, 'getPeerX509Certificate'>): string | undefined;
}

/** The listener whose settings apply between nodes: Kafka's controller listener. */
export function nodeListener(config: LiveConfig): string {
  return config.list('controller.listener.names')[0]?.toUpperCase() ?? 'CONTROLLER';
}

/** Undefined if nodes don't encrypt. Throws ConfigError. */
export function nodeEncryption(config: LiveConfig, warn?: Warn): NodeEncryption | undefined {
  const listener = nodeListener(config);
  const protocol = protocolOf(config, listener);
  if (protocol === 'PLAINTEXT') return undefined;
  if (protocol !== 'SSL') {
    throw new ConfigError(
      `Invalid value for listener.security.protocol.map: nodes know each other by their certificates, so ${listener} must be SSL or PLAINTEXT, not ${protocol}.`,
    );
  }
  const ownerOf = certificateOwner(config.listenerText(listener, 'ssl.principal.mapping.rules'));
  const hasNameCheck = (): boolean => config.listenerText(listener, 'ssl.endpoint.identification.algorithm') !== '';
  const policy = aclPolicy(config);
  return {
    isOptional: config.boolean('raft.ssl.optional'),
    client() {
      const context = tlsContext(config, listener);
      // If a trust store is set, it alone defines which certificates nodes may have.
      const ca = context.ca ?? tlsClientOptions(config, listener).ca;
      return {
        ...context,
        ca,
        allowPartialTrustChain: true,
        ...(hasNameCheck() ? {} : { checkServerIdentity: () => undefined }),
      };
    },
    server: () => ({ ...tlsContext(config, listener, warn), requestCert: true, rejectUnauthorized: true }),
    version: () => `${tlsFilesVersion(config, listener)} ${hasNameCheck()}`,
    refusal(socket) {
      const certificate = socket.getPeerX509Certificate();
      const owner = certificate === undefined ? 'it has no certificate' : ownerOf(certificate);
      if (typeof owner === 'string') return owner;
      // Clients may have certificates from the same CA. As in Kafka, nodes are super users.
      const name = principalName(owner);
      if (policy === undefined || policy.superUsers.has(name)) return undefined;
      return `${name} is not in super.users, as nodes have to be`;
    },
  };
}
