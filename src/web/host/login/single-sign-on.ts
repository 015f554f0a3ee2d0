import { createHmac, randomBytes } from 'node:crypto';
import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { HttpError, Limiter, type Logger } from '../../../base/index.ts';
import { OIDC_CALLBACK_PATH, type OidcSettings, UNKNOWN_GROUPS } from '../../../security/index.ts';
import { Slots, type WebHost } from '../../api/index.ts';
import type { LoginParts } from './authentication.ts';
import { Cookie, type CookieScope, scopeOfUrl } from './cookies.ts';
import { userOfClaims } from './oidc-claims.ts';
import type { Attempt, OidcClient } from './oidc-client.ts';

/** Time allowed for the user to sign in at the provider. */
const ATTEMPT_SECONDS = 600;
const PROBLEM_SECONDS = 60;
/** Browsers keep cookies of up to 4 KB. */
const VIEW_BYTES_MAX = 2_000;
const PROBLEM_LENGTH_MAX = 500;
/** Anyone can make the console ask the provider. */
const EXCHANGES_MAX = 32;
const CALLBACKS_MAX = 512;

/**
 * The two steps of a login with OpenID Connect. The browser keeps what is needed between them, so that any node can
 * take the second.
 */
export class SingleSignOn {
  /** The link on the login page. It leads to console.url, because the provider sends the browser back there. */
  readonly link: { readonly name: string; readonly url: string };
  readonly #settings: OidcSettings;
  readonly #parts: LoginParts;
  readonly #logger: Logger;
  readonly #scope: CookieScope;
  /** Lax, because the browser returns from another site. */
  readonly #attempt: Cookie;
  /** A message in the URL could be written by anyone. */
  readonly #problem: Cookie;
  readonly #exchanges = new Limiter(EXCHANGES_MAX);
  readonly #callbacks = new Slots(
    CALLBACKS_MAX,
    () => new HttpError(429, `${CALLBACKS_MAX} users are signing in: try again in a moment`),
  );
  #client: Promise<OidcClient> | undefined;

  constructor(host: WebHost, settings: OidcSettings, parts: LoginParts) {
    this.link = { name: settings.name, url: new URL('_session/oidc', settings.consoleUrl).href };
    this.#settings = settings;
    this.#parts = parts;
    this.#logger = host.logger;
    this.#scope = scopeOfUrl(settings.consoleUrl);
    this.#attempt = new Cookie('attempt', host, 'Lax', ATTEMPT_SECONDS);
    this.#problem = new Cookie('problem', host, 'Strict', PROBLEM_SECONDS);
  }

  routes(app: FastifyInstance): void {
    const tags = ['session'];
    const view = { type: 'string', default: '', description: 'The fragment of the URL to return to' };
    app.get<{ Querystring: { view: string } }>(
      '/_session/oidc',
      {
        schema: {
          tags,
          summary: 'Send a browser to the provider',
          querystring: { type: 'object', properties: { view } },
        },
        exposeHeadRoute: false,
      },
      (request, reply) =>
        this.#redirect(request, reply, request.query.view, () => this.#begin(request.query.view, reply)),
    );
    app.get(
      `/${OIDC_CALLBACK_PATH}`,
      {
        schema: { tags, summary: 'Sign in a browser that returns from the provider' },
        // RFC 6749, section 4.1.2.
        config: { ignoresUnknown: true },
        exposeHeadRoute: false,
      },
      (request, reply) => {
        const [seed, encoded = ''] = this.#attempt.values(request)[0]?.split('.') ?? [];
        const wanted = Buffer.from(encoded, 'base64url').toString();
        return this.#redirect(request, reply, wanted, () => this.#complete(seed, request, reply));
      },
    );
  }

  /** Returns the reason why this browser's last attempt failed, only once. */
  takeProblem(request: FastifyRequest, reply: FastifyReply): string | undefined {
    const [encoded] = this.#problem.values(request);
    if (encoded === undefined) return undefined;
    this.#problem.clear(reply, this.#scope);
    return Buffer.from(encoded, 'base64url').toString();
  }

  /** Sends the browser where `step` says, or else to `view` in the console. */
  async #redirect(
    request: FastifyRequest,
    reply: FastifyReply,
    view: string,
    step: () => Promise<URL | undefined>,
  ): Promise<FastifyReply> {
    const home = new URL(this.#settings.consoleUrl);
    home.hash = view;
    const target = await step().catch((error: Error) => {
      this.#parts.audit.failedLogin(request, `single sign-on has failed: ${error.message}`);
      this.#problem.set(reply, encode(error.message.slice(0, PROBLEM_LENGTH_MAX)), this.#scope);
      return undefined;
    });
    reply.headers({ 'cache-control': 'no-store', 'referrer-policy': 'no-referrer' });
    return reply.redirect((target ?? home).href, 303);
  }

  async #begin(view: string, reply: FastifyReply): Promise<URL> {
    const seed = randomBytes(32).toString('base64url');
    const url = await (await this.#load()).authorizationUrl(attemptOf(seed));
    const kept = Buffer.byteLength(view) > VIEW_BYTES_MAX ? '' : view;
    this.#attempt.set(reply, `${seed}.${encode(kept)}`, this.#scope);
    return url;
  }

  async #complete(seed: string | undefined, request: FastifyRequest, reply: FastifyReply): Promise<undefined> {
    const { browsers, audit } = this.#parts;
    const callback = new URL(this.#settings.redirectUri);
    callback.search = request.url.replace(/^[^?]*/, '');
    if (!seed) throw new Error('this browser has not started a sign-in in the last ten minutes, or blocks cookies');
    const attempt = attemptOf(seed);
    // The attempt stays, so that a link of somebody else cannot cancel it.
    if (callback.searchParams.get('state') !== attempt.state)
      throw new Error('the answer of the provider belongs to another sign-in (wrong state)');
    const release = this.#callbacks.take();
    this.#attempt.clear(reply, this.#scope);
    try {
      const client = await this.#load();
      const owner = userOfClaims(await this.#exchanges.run(() => client.claims(callback, attempt)), this.#settings);
      browsers.cookie.set(reply, await browsers.open(owner), this.#scope);
      audit.signedIn(request, owner);
      if (owner.groups.includes(UNKNOWN_GROUPS))
        this.#logger.warn(
          {},
          `the provider has sent no claim "${this.#settings.groupsClaim}" for ${owner.name}, so every ACL that denies something to a group applies to this user: add the claim to the ID token, or change console.oidc.groups.claim`,
        );
    } finally {
      release();
    }
    return undefined;
  }

  #load(): Promise<OidcClient> {
    this.#client ??= import('./oidc-client.ts').then(({ OidcClient }) => new OidcClient(this.#settings));
    return this.#client;
  }
}

/**
 * All from one secret, so that nobody can make a cookie that fits the state or the nonce of somebody else's attempt.
 */
function attemptOf(seed: string): Attempt {
  const derive = (purpose: string): string => createHmac('sha256', seed).update(purpose).digest('base64url');
  return { state: derive('state'), nonce: derive('nonce'), verifier: derive('verifier') };
}

function encode(text: string): string {
  return Buffer.from(text).toString('base64url');
}
