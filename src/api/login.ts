/** Tag in the header of SaslAuthenticate with which a web process states the address of its user. */
export const STATED_ADDRESS_TAG = 10_001;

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
  /** `statedAddress` replaces the address of the connection, if a node has signed it. */
  authenticate(message: Buffer, statedAddress?: string): Promise<LoginAnswer>;
}
