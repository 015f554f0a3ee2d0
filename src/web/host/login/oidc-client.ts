import * as openid from 'openid-client';
import { askIssuer, type OidcSettings } from '../../../security/index.ts';
import { type Claims, claimOf } from './oidc-claims.ts';

/** The provider's description of itself is read again after this time. */
const DISCOVERY_MS_MAX = 3_600_000;

/** The random values of one login. */
export interface Attempt {
  readonly state: string;
  readonly nonce: string;
  /** The PKCE code verifier. */
  readonly verifier: string;
}

/** The authorization code flow with one provider. Rejects with messages that have no tokens or secrets. */
export class OidcClient {
  readonly #settings: OidcSettings;
  #discovery: { readonly configuration: Promise<openid.Configuration>; readonly untilMs: number } | undefined;

  constructor(settings: OidcSettings) {
    this.#settings = settings;
  }

  authorizationUrl({ state, nonce, verifier }: Attempt): Promise<URL> {
    const { redirectUri, scopes } = this.#settings;
    return this.#with(async (configuration) =>
      openid.buildAuthorizationUrl(configuration, {
        redirect_uri: redirectUri.href,
        scope: scopes.join(' '),
        state,
        nonce,
        code_challenge: await openid.calculatePKCECodeChallenge(verifier),
        code_challenge_method: 'S256',
      }),
    );
  }

  /** Redeems the code in `callback` and verifies the ID token. The tokens are not kept. */
  claims(callback: URL, { state, nonce, verifier }: Attempt): Promise<Claims> {
    const { userClaim, groupsClaim, requiredClaims } = this.#settings;
    return this.#with(async (configuration) => {
      const checks = { expectedState: state, expectedNonce: nonce, pkceCodeVerifier: verifier, idTokenExpected: true };
      const tokens = await openid.authorizationCodeGrant(configuration, callback, checks);
      const ofToken = tokens.claims()!;
      let claims: Claims = ofToken;
      const lacks = (name: string): boolean => name !== '' && claimOf(claims, name) === undefined;
      const needed = [userClaim, groupsClaim, userClaim === 'email' ? 'email_verified' : '', ...requiredClaims.keys()];
      // By the standard, the claims of scopes are there and not in the ID token.
      if (needed.some(lacks) && configuration.serverMetadata().userinfo_endpoint !== undefined)
        claims = joined(ofToken, await openid.fetchUserInfo(configuration, tokens.access_token, ofToken.sub));
      return claims;
    });
  }

  async #with<Result>(work: (configuration: openid.Configuration) => Promise<Result>): Promise<Result> {
    if (this.#discovery === undefined || this.#discovery.untilMs < performance.now()) {
      const configuration = this.#discover();
      this.#discovery = { configuration, untilMs: performance.now() + DISCOVERY_MS_MAX };
      configuration.catch(() => {
        this.#discovery = undefined;
      });
    }
    try {
      return await work(await this.#discovery.configuration);
    } catch (error) {
      throw new Error(`${this.#settings.issuer.host}: ${reasonOf(error)}`);
    }
  }

  async #discover(): Promise<openid.Configuration> {
    const { issuer, clientId, secret } = this.#settings;
    const tls = this.#settings.tls();
    const withSecret = secret?.method === 'client_secret_post' ? openid.ClientSecretPost : basicAuthentication;
    const configuration = await openid.discovery(
      issuer,
      clientId,
      undefined,
      secret ? withSecret(secret.value) : openid.None(),
      {
        // The library would rely on TLS alone and not verify signatures. The setting allows http:// only for this
        // machine.
        execute: [
          openid.enableNonRepudiationChecks,
          ...(issuer.protocol === 'http:' ? [openid.allowInsecureRequests] : []),
        ],
        async [openid.customFetch](url, { headers, body, signal }) {
          const form = body instanceof URLSearchParams ? { form: body } : {};
          const { status, text, type } = await askIssuer(new URL(url), { tls, headers, signal, ...form });
          return new Response(text || null, { status, headers: type === undefined ? {} : { 'content-type': type } });
        },
      },
    );
    // The library would accept the users of every organization in Entra ID.
    if (configuration.serverMetadata().issuer.includes('{tenantid}'))
      throw new Error('console.oidc.issuer must name one tenant, not "common" or "organizations"');
    return configuration;
  }
}

/**
 * Like the library's ClientSecretBasic, which also escapes `-`, `_` and `.`. Some providers, among them Google, do not
 * unescape the header, and their ids and secrets have these characters.
 */
function basicAuthentication(secret: string): openid.ClientAuth {
  const formEncode = (text: string): string => encodeURIComponent(text).replaceAll('%20', '+');
  return (_server, client, _body, headers) => {
    headers.set('authorization', `Basic ${btoa(`${formEncode(client.client_id)}:${formEncode(secret)}`)}`);
  };
}

/** The ID token comes first. That an address is verified counts only for the address that it came with. */
function joined(ofToken: Claims, info: Claims): Claims {
  const isSameAddress = ofToken['email'] === undefined || ofToken['email'] === info['email'];
  return { ...info, ...(!isSameAddress && { email_verified: false }), ...ofToken };
}

/** The library's errors also carry the provider's responses, with tokens: only codes and messages are used. */
function reasonOf(error: unknown): string {
  if (error instanceof openid.AuthorizationResponseError)
    return `the provider refuses the user (${codeOf(error.error)})`;
  const advice = 'check console.oidc.client.id, console.oidc.client.secret and console.oidc.client.auth.method';
  if (error instanceof openid.ResponseBodyError)
    return `the provider refuses the request (${codeOf(error.error)})${error.error === 'invalid_client' ? `: ${advice}` : ''}`;
  if (error instanceof openid.WWWAuthenticateChallengeError) return `the provider answers ${error.status}: ${advice}`;
  const { message, cause } = error as Error;
  if (cause instanceof Response) return `${message} (status ${cause.status})`;
  // A ClientError's own message is generic; the message of its cause says which check has failed.
  return error instanceof openid.ClientError && cause instanceof Error ? cause.message : message;
}

function codeOf(text: string): string {
  return /^[\w.-]{1,64}$/.test(text) ? text : 'unknown error';
}
