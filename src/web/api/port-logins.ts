import type { Server, TlsOptions } from 'node:tls';
import type { ScramCredential } from '../../security/index.ts';
import type { WebServices } from './services.ts';

/** The user of a connection that stays open for many requests. */
export interface PortUser {
  readonly services: WebServices;
  /** Aborts when the login is found to have ended: the password has changed, or the session has expired. */
  readonly ended: AbortSignal;
  /** Finds out now whether the login has ended. */
  check(): Promise<void>;
  /** To be called once, when the connection has closed. */
  release(): void;
}

/** The console's users and certificate, for a port with another protocol than HTTP. */
export interface PortLogins {
  /** Undefined if the port is not encrypted. `renew` keeps the certificate of a server current. */
  readonly tls: { readonly options: TlsOptions; renew(server: Server): void } | undefined;
  /** See the question of that name. */
  scramCredential(
    user: string,
  ): Promise<{ readonly credentials: readonly ScramCredential[]; readonly isUsable: boolean }>;
  /**
   * Takes a password, or a proof of it that the caller has checked. Resolves with undefined if it is wrong. Rejects with
   * status 429 after too many guesses, and with 503.
   */
  logIn(address: string | undefined, user: string, given: string | Proof): Promise<PortUser | undefined>;
}

export interface Proof {
  readonly proof: string;
  readonly isRight: boolean;
}
