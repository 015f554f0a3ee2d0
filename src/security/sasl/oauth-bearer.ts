import { SaslError, type SaslExchange, type SaslIdentity, type SaslStep } from './mechanism.ts';

/** Field separator. A client also sends it alone to acknowledge the error response to its token. */
const SEPARATOR = '\x01';
const REFUSAL = '{"status":"invalid_token"}';

/** SASL authentication with an access token (RFC 7628). */
export class OAuthBearerExchange implements SaslExchange {
  readonly #identify: (token: string) => Promise<SaslIdentity>;
  #refusal: SaslError | undefined;

  /** `identify` resolves with the owner of a valid token, and rejects with SaslError for others. */
  constructor(identify: (token: string) => Promise<SaslIdentity>) {
    this.#identify = identify;
  }

  async next(message: Buffer): Promise<SaslStep> {
    if (this.#refusal !== undefined) throw this.#refusal;
    const [header = '', ...fields] = message.toString().split(SEPARATOR);
    const token = fields.map((field) => /^auth=bearer +([\w.~+/=-]+)$/i.exec(field)?.[1]).find(Boolean);
    const [, authorizationId = ''] = /^n,(?:a=([^,]*))?,$/.exec(header) ?? [undefined, undefined];
    if (token === undefined || !header.startsWith('n,'))
      throw new SaslError('the OAUTHBEARER message has no token', 'Invalid OAUTHBEARER client first message');
    try {
      const identity = await this.#identify(token);
      const wanted = authorizationId.replaceAll('=2C', ',').replaceAll('=3D', '=');
      if (wanted !== '' && wanted !== identity.user) {
        throw new SaslError(
          `the client wants to act as ${wanted} with the token of ${identity.user}`,
          `Authentication failed: Client requested an authorization id (${wanted}) that is different from the token's principal name (${identity.user})`,
        );
      }
      return { kind: 'done', reply: Buffer.alloc(0), identity };
    } catch (error) {
      if (!(error instanceof SaslError) || error.clientMessage !== undefined) throw error;
      // Send the reason as a challenge, which the client acknowledges before authentication fails.
      this.#refusal = new SaslError(error.message, REFUSAL);
      return { kind: 'continue', reply: Buffer.from(REFUSAL) };
    }
  }
}
