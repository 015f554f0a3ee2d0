/** The SASL mechanism with which the web process authenticates a browser session. Listeners do not advertise it. */
export const SESSION_MECHANISM = 'CHRONIK-SESSION';

/** The result of processing one client message. */
export type SaslStep =
  | { readonly kind: 'continue'; readonly reply: Buffer }
  | { readonly kind: 'done'; readonly reply: Buffer; readonly identity: SaslIdentity };

/** The authenticated user. */
export interface SaslIdentity {
  readonly user: string;
  /** Expiry of the authentication, such as that of a token, in milliseconds since 1970. Undefined: never. */
  readonly expiresMs?: number | undefined;
  /** The password was a delegation token, or the ticket of a session. */
  readonly hasToken?: boolean;
  /** See Principal. */
  readonly groups?: readonly string[];
  /** Returns true once the authentication is revoked. Called before each request. */
  readonly hasEnded?: () => boolean;
}

/** One SASL authentication, from the client's first message to the last. */
export interface SaslExchange {
  /** Throws {@link SaslError} if authentication fails. */
  next(message: Buffer): SaslStep | Promise<SaslStep>;
}

/**
 * An authentication failure. `message` is for the server's log; `clientMessage` is sent to the client, and must not
 * reveal whether the user exists.
 */
export class SaslError extends Error {
  override readonly name = 'SaslError';
  readonly clientMessage: string | undefined;
  constructor(message: string, clientMessage?: string) {
    super(message);
    this.clientMessage = clientMessage;
  }
}

/** Creates an exchange for each authentication. */
export type SaslMechanism = () => SaslExchange;
