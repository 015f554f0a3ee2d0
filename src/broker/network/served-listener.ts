import type { Principal } from '../../api/index.ts';
import type { SaslLogin } from '../security/sasl-login.ts';
import type { ClientSocket } from './client-socket.ts';
import type { ListenAddress } from './listener.ts';
import type { TlsEndpoint } from './tls-endpoint.ts';

/** A listener for clients, with what it asks of them. */
export interface ServedListener {
  /** The listener's configured name, for contexts and logs. */
  readonly name: string;
  readonly address: ListenAddress;
  /** Undefined: connections are not encrypted. */
  readonly tls?: TlsEndpoint | undefined;
  /** Begins the authentication of a connection from `host`; undefined if clients do not authenticate. */
  readonly login?: ((host: string, identify: (principal: Principal, host: string) => void) => SaslLogin) | undefined;
  /**
   * The client's principal before SASL authentication, such as the subject of its certificate. Default: ANONYMOUS, as
   * in Kafka. A string is the reason for rejecting the client.
   */
  readonly principalOf?: ((socket: ClientSocket) => Principal | string) | undefined;
}

/** The principal of every client that has neither authenticated with SASL nor presented a certificate. */
export const ANONYMOUS: Principal = { type: 'User', name: 'ANONYMOUS' };
