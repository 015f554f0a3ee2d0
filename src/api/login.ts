/** The response to one SASL message, with the fields of SaslAuthenticate. */
export interface LoginAnswer {
  readonly errorCode: number;
  readonly errorMessage: string | null;
  readonly authBytes: Buffer;
  /** Lifetime of the authenticated session, in milliseconds; 0: no limit. */
  readonly sessionLifetimeMs: number;
}

/** The SASL authentication of a connection, on a listener that requires it. */
export interface Login {
  /** Begins authentication with this mechanism. `isBare`: its messages come without the headers of SaslAuthenticate. */
  handshake(mechanism: string, isBare: boolean): { readonly errorCode: number; readonly mechanisms: readonly string[] };
  authenticate(message: Buffer): Promise<LoginAnswer>;
}
