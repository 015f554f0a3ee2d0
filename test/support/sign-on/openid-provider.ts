import { once } from 'node:events';
import { createServer, type RequestListener, type Server } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { exportJWK, generateKeyPair, type JWK, type JWTHeaderParameters, SignJWT } from 'jose';
import Provider from 'oidc-provider';
import { askIssuer } from '../../../src/security/index.ts';

export const CLIENT_SECRET = 'secret-of-the-client';
/** The clients that are registered; each gets tokens with its id as the subject, for this audience. */
const AUDIENCES: Readonly<Record<string, string>> = { billing: 'kafka', shop: 'kafka', editor: 'wiki' };

interface ProviderOptions {
  /** With these it speaks HTTPS. */
  readonly tls?: { readonly key: string; readonly cert: string; readonly ca: string };
  readonly tokenSeconds?: number;
}

/** A real OpenID provider (oidc-provider) on the loopback address, which issues access tokens for client credentials. */
export class OpenIdProvider {
  /** `silent`: requests get no answer. */
  state: 'up' | 'failing' | 'silent' = 'up';
  readonly #options: ProviderOptions;
  readonly #server: Server;
  /** The first one signs. */
  #keys: readonly JWK[] = [];
  #rotations = 0;
  #answer: RequestListener = () => {};

  private constructor(options: ProviderOptions) {
    this.#options = options;
    const answer: RequestListener = (request, response) => {
      if (this.state === 'up') this.#answer(request, response);
      else if (this.state === 'failing') response.writeHead(503).end();
    };
    this.#server = options.tls === undefined ? createServer(answer) : createSecureServer(options.tls, answer);
  }

  static async start(options: ProviderOptions = {}): Promise<OpenIdProvider> {
    const provider = new OpenIdProvider(options);
    await once(provider.#server.listen(0, '127.0.0.1'), 'listening');
    await provider.rotate(false);
    return provider;
  }

  get issuer(): string {
    const { port } = this.#server.address() as AddressInfo;
    return `${this.#options.tls === undefined ? 'http' : 'https'}://127.0.0.1:${port}`;
  }

  /** Signs with a new key from now on. */
  async rotate(keepsFormerKeys: boolean): Promise<void> {
    const { privateKey } = await generateKeyPair('RS256', { extractable: true });
    const key = { ...(await exportJWK(privateKey)), kid: `key-${++this.#rotations}`, alg: 'RS256', use: 'sig' };
    this.#keys = [key, ...(keepsFormerKeys ? this.#keys : [])];
    const machine = {
      client_secret: CLIENT_SECRET,
      grant_types: ['client_credentials'],
      redirect_uris: [],
      response_types: [],
    };
    this.#answer = new Provider(this.issuer, {
      jwks: { keys: [...this.#keys] },
      clients: Object.keys(AUDIENCES).map((id) => ({ client_id: id, ...machine })),
      cookies: { keys: [CLIENT_SECRET] },
      ttl: { ClientCredentials: this.#options.tokenSeconds ?? 3_600 },
      extraTokenClaims: (_, { clientId }) => ({ team: `team-of-${clientId}` }),
      features: {
        devInteractions: { enabled: false },
        clientCredentials: { enabled: true },
        resourceIndicators: {
          enabled: true,
          defaultResource: () => 'urn:example:api',
          getResourceServerInfo: (_, __, { clientId }) => ({
            scope: 'use',
            audience: AUDIENCES[clientId],
            accessTokenFormat: 'jwt',
          }),
        },
      },
    }).callback();
  }

  /** Asks for a token as a client does. */
  async token(clientId: string): Promise<string> {
    const { status, text } = await askIssuer(new URL('/token', this.issuer), {
      tls: { ca: this.#options.tls?.ca },
      headers: { authorization: `Basic ${btoa(`${clientId}:${CLIENT_SECRET}`)}` },
      form: new URLSearchParams({ grant_type: 'client_credentials', scope: 'use' }),
    });
    if (status !== 200) throw new Error(`the provider answers ${status}: ${text}`);
    return JSON.parse(text).access_token;
  }

  /** A token with the provider's key that the provider would not issue. */
  forge(
    changes: object,
    header: Partial<JWTHeaderParameters> | undefined = { kid: this.#keys[0]!.kid! },
  ): Promise<string> {
    const now = Math.floor(Date.now() / 1_000);
    const claims = { sub: 'billing', aud: 'kafka', iss: this.issuer, iat: now, exp: now + 3_600, ...changes };
    return new SignJWT(claims).setProtectedHeader({ alg: 'RS256', ...header }).sign({ ...this.#keys[0]! });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const closed = once(this.#server.close(), 'close');
    this.#server.closeAllConnections();
    await closed;
  }
}
