import type { FastifyReply, FastifyRequest } from 'fastify';
import { HttpError } from '../../../base/index.ts';
import { OIDC_CALLBACK_PATH } from '../../../security/index.ts';
import { isPersonsBrowser, OWN_PAGE_HEADER } from '../access.ts';
import type { Audit } from './audit.ts';
import type { BrowserSessions, SignedIn } from './browser-sessions.ts';
import { clientHost, credentialsOf } from './credentials.ts';
import { type FailedPasswords, GUESS_WINDOW_SECONDS } from './failed-passwords.ts';
import type { Session } from './session.ts';
import type { Sessions } from './sessions.ts';

const RETRY_SECONDS = 2;
/** The routes that a browser needs to sign in, besides the console's page. They have no `request.services`. */
const PUBLIC = new Set(['/assets/:file', '/_session', '/_session/oidc', `/${OIDC_CALLBACK_PATH}`]);

export interface LoginParts {
  readonly browsers: BrowserSessions;
  readonly sessions: Sessions;
  readonly audit: Audit;
  readonly failures: FailedPasswords;
  /** Whether the brokers refuse access tokens that were issued for other applications. */
  readonly checksAudience: boolean;
}

interface Visitor {
  readonly session: Session;
  readonly host: string;
  /** Undefined if the credentials are in the Authorization header. */
  readonly signedIn?: SignedIn;
}

/** A hook that gives a request the services of its user, or rejects it. */
export async function authenticate(
  parts: LoginParts,
  request: FastifyRequest,
  reply: FastifyReply,
): Promise<FastifyReply | undefined> {
  const { headers, method, routeOptions } = request;
  const isPage = routeOptions.url === '/' && String(headers.accept).includes('text/html');
  if (isPersonsBrowser(headers) && (isPage || PUBLIC.has(routeOptions.url ?? ''))) return undefined;
  try {
    if (routeOptions.url === '/mcp') checkAudience(parts, request);
    const visitor = await visitorOf(parts, request);
    if (visitor === undefined) throw new HttpError(401, whyRefused(parts, request));
    const { session, host, signedIn } = visitor;
    if (signedIn !== undefined) {
      if (method !== 'GET' && method !== 'HEAD') checkOwnPage(request);
      // Unlike Authorization, a cookie does not keep shared caches from storing a response.
      reply.raw.setHeader('cache-control', 'no-store');
    }
    const visit = session.at(host);
    visit.track(reply);
    parts.audit.follow(request, reply, session.login.user.name);
    request.services = visit.services;
    return undefined;
  } catch (error) {
    return refuse(reply, error instanceof HttpError ? error.statusCode : 503, (error as Error).message);
  }
}

/** The cookie comes first: a browser may still send a password that it has kept from its own dialog. */
export async function visitorOf(
  { browsers, sessions, failures }: LoginParts,
  request: FastifyRequest,
): Promise<Visitor | undefined> {
  const host = clientHost(request.socket.remoteAddress);
  const [secret] = browsers.cookie.values(request);
  if (secret !== undefined) {
    const signedIn = await browsers.find(secret);
    const session = signedIn && (await sessions.find(signedIn.credentials, host, secret));
    if (signedIn !== undefined && session !== undefined) return { session, host, signedIn };
    await sessions.end(secret);
  }
  const credentials = credentialsOf(request.headers.authorization);
  if (credentials === undefined) return undefined;
  const find = (): Promise<Session | undefined> => sessions.find(credentials, host);
  const session = await ('user' in credentials
    ? failures.attempt(request.socket.remoteAddress, credentials, find)
    : find());
  return session && { session, host };
}

/** MCP's specification demands that a server accepts only tokens that were issued for it. Throws HttpError. */
function checkAudience({ checksAudience }: LoginParts, { headers }: FastifyRequest): void {
  if (checksAudience || !('token' in (credentialsOf(headers.authorization) ?? {}))) return;
  throw new HttpError(401, 'MCP accepts access tokens only if the server has sasl.oauthbearer.expected.audience');
}

/**
 * Guards against requests that other sites forge, in addition to SameSite and the check of the origin. Throws
 * HttpError.
 */
export function checkOwnPage({ headers }: FastifyRequest): void {
  if (headers[OWN_PAGE_HEADER] === undefined)
    throw new HttpError(403, 'this request needs the header X-Requested-With, which the pages of the console send');
}

export function refuse(reply: FastifyReply, status: number, error: string): FastifyReply {
  // A Basic challenge would make the browser open its own dialog.
  const challenge = isPersonsBrowser(reply.request.headers)
    ? 'Bearer realm="Chronik"'
    : 'Basic realm="Chronik", charset="UTF-8"';
  if (status === 401) reply.header('www-authenticate', challenge);
  if (status === 429) reply.header('retry-after', GUESS_WINDOW_SECONDS);
  if (status === 503) reply.header('retry-after', RETRY_SECONDS);
  return reply.code(status).header('cache-control', 'no-store').send({ error, status });
}

function whyRefused({ browsers }: LoginParts, request: FastifyRequest): string {
  const credentials = credentialsOf(request.headers.authorization);
  if (credentials !== undefined)
    return 'token' in credentials ? 'the access token is refused' : 'the name or the password is wrong';
  if (/^bearer\b/i.test(request.headers.authorization ?? ''))
    return 'the access token is not a signed JWT: configure the issuer to issue JWTs for this audience';
  if (browsers.cookie.values(request).length > 0) return 'the session has ended: sign in again';
  return isPersonsBrowser(request.headers)
    ? 'sign in to the console first'
    : 'log in with the name and password of a Kafka user';
}
