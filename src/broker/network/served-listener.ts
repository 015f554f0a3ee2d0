import type { Principal } from '../../api/index.ts';
import type { SaslLogin } from '../security/sasl-login.ts';
import type { ClientSocket } from './client-socket.ts';
import type { ListenAddress } from './listener.ts';
import type { TlsEndpoint } from './tls-endpoint.ts';

/** A listener for clients, with what it asks of them. */
export interface ServedListener {
  /** Its configured name, for contexts and logs. */
  readonly name: string;
  readonly address: ListenAddress;
  /** Undefined: connections are not encrypted. */
  readonly tls?: TlsEndpoint | undefined;
  /** Begins the login of a connection from `host`; undefined: clients do not log in. */
  readonly login?: ((host: string, setPrincipal: (principal: Principal) => void) => SaslLogin) | undefined;
  /** Who the client is before a login, such as the owner of its certificate. Default: ANONYMOUS, as in Kafka. A text is why it is refused. */
  readonly principalOf?: ((socket: ClientSocket) => Principal | string) | undefined;
}

/** The principal of every client that has neither logged in nor shown a certificate. */
export const ANONYMOUS: Principal = { type: 'User', name: 'ANONYMOUS' };
