import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { decodeJwt, exportJWK, generateKeyPair, type JWK, type JWTPayload, SignJWT } from 'jose';
import Provider from 'oidc-provider';

export const CLIENT_SECRET = 'secret of-the_console.+1';
const HOUR = 3_600;
const PAGE = `<!doctype html><html lang="en"><title>Provider</title><link rel="icon" href="data:,">
<form><label>Account <input name="account"></label><button>Continue</button></form></html>`;

/** Everyone else can sign in too, and has no further claims. */
const ACCOUNTS: Readonly<Record<string, object>> = {
  ada: { name: 'Ada Lovelace', email: 'ada@example.com', email_verified: true, groups: ['billing', 'staff'] },
  bob: { name: 'Bob', email: 'ada@example.com', email_verified: false, groups: ['billing', 'interns'] },
  olga: { groups: ['operators'] },
};

async function newKey(): Promise<JWK> {
  const { privateKey } = await generateKeyPair('RS256', { extractable: true });
  return { ...(await exportJWK(privateKey)), kid: 'key', alg: 'RS256', use: 'sig' };
}

/** A real OpenID provider (oidc-provider) on the loopback address, at which people sign in without a password. */
export class LoginProvider {
  /** Replaces the ID token in the answers of the token endpoint. */
  forge: ((claims: JWTPayload) => Promise<string> | string) | undefined;
  isDown = false;
  /** The Authorization header of the last request to the token endpoint. */
  authorization = '';
  /** Delays the answers of the token endpoint. */
  beforeToken: (() => Promise<void>) | undefined;
  readonly #server: ReturnType<typeof createServer>;
  readonly #scheme: string;
  readonly #key: JWK;

  private constructor(key: JWK, tls: object | undefined) {
    this.#key = key;
    this.#server = tls === undefined ? createServer() : createSecureServer(tls);
    this.#scheme = tls === undefined ? 'http' : 'https';
  }

  static async start(
    consoleUrl: string,
    tls?: { readonly key: string; readonly cert: string },
  ): Promise<LoginProvider> {
    const own = new LoginProvider(await newKey(), tls);
    await once(own.#server.listen(0, '127.0.0.1'), 'listening');
    const redirect_uris = [`${consoleUrl}_session/callback`];
    const provider = new Provider(own.issuer, {
      jwks: { keys: [own.#key] },
      clients: [
        { client_id: 'console', client_secret: CLIENT_SECRET, redirect_uris },
        { client_id: 'public', token_endpoint_auth_method: 'none', redirect_uris },
      ],
      cookies: { keys: [CLIENT_SECRET] },
      claims: { openid: ['sub'], profile: ['name', 'groups'], email: ['email', 'email_verified'] },
      pkce: { required: () => true },
      ttl: { AccessToken: HOUR, Grant: HOUR, IdToken: HOUR, Interaction: HOUR, Session: HOUR },
      // Its own pages load fonts from another host.
      features: { devInteractions: { enabled: false } },
      findAccount: (_, sub) => ({ accountId: sub, claims: () => ({ sub, ...ACCOUNTS[sub] }) }),
    });
    provider.use(async (context, next) => {
      if (context.path === '/token') {
        own.authorization = context.get('authorization');
        await own.beforeToken?.();
      }
      await next();
      const body = context.body as { id_token?: string } | undefined;
      if (own.forge !== undefined && body?.id_token !== undefined)
        body.id_token = await own.forge(decodeJwt(body.id_token));
    });
    const answer = provider.callback();
    own.#server.on('request', (request, response) => {
      if (own.isDown) response.writeHead(503).end();
      else if (request.url!.startsWith('/interaction/')) void interact(provider, request, response);
      else void answer(request, response);
    });
    return own;
  }

  get issuer(): string {
    return `${this.#scheme}://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  /** With the provider's key, or with another one that has the same id. */
  async sign(claims: JWTPayload, key: 'own' | 'other' = 'own'): Promise<string> {
    const jwk = key === 'own' ? { ...this.#key } : await newKey();
    return new SignJWT(claims).setProtectedHeader({ alg: 'RS256', kid: 'key' }).sign(jwk);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const closed = once(this.#server.close(), 'close');
    this.#server.closeAllConnections();
    await closed;
  }
}

async function interact(provider: Provider, request: IncomingMessage, response: ServerResponse): Promise<void> {
  const accountId = new URL(request.url!, provider.issuer).searchParams.get('account');
  if (accountId === null) return void response.writeHead(200, { 'content-type': 'text/html' }).end(PAGE);
  if (accountId === 'blocked') return provider.interactionFinished(request, response, { error: 'access_denied' });
  const { params } = await provider.interactionDetails(request, response);
  const grant = new provider.Grant({ accountId, clientId: String(params['client_id']) });
  grant.addOIDCScope(String(params['scope']));
  await provider.interactionFinished(request, response, {
    login: { accountId },
    consent: { grantId: await grant.save() },
  });
}
