import type { FastifyInstance, FastifyReply, FastifyRequest } from 'fastify';
import { HttpError } from '../../../base/index.ts';
import { checkOwnPage, type LoginParts, refuse, visitorOf } from './authentication.ts';
import { scopeOfRequest } from './cookies.ts';
import { clientHost, type Password } from './credentials.ts';
import type { SingleSignOn } from './single-sign-on.ts';

const BODY_BYTES_MAX = 64 * 1024;
const WRONG = 'the name or the password is wrong';
const NOT_EVERYWHERE =
  'this browser is signed out, but the controller of the cluster does not answer: other nodes may accept the session until it does, or until the session expires';
const tags = ['session'];
/** Signing in changes nothing that console.changes protects. */
const config = { access: 'read' } as const;
const text = { type: 'string' } as const;

const stateSchema = {
  tags,
  summary: 'Tell who is signed in, or how a browser can sign in',
  response: {
    200: {
      type: 'object',
      properties: {
        needsLogin: { type: 'boolean' },
        user: {
          type: 'object',
          properties: {
            principal: text,
            displayName: text,
            groups: { type: 'array', items: text },
            expiresMs: { type: 'integer', description: 'Missing for a login in the Authorization header' },
          },
        },
        hasPasswords: { type: 'boolean', description: 'The listener accepts names and passwords' },
        provider: { type: 'object', properties: { name: text, url: text } },
        hasEnded: { type: 'boolean', description: 'The browser had a session' },
        problem: { type: 'string', description: 'Why single sign-on has just failed' },
      },
    },
  },
};

const passwordSchema = {
  tags,
  summary: 'Sign in a browser with the name and password of a Kafka user',
  description: 'Programs send the Authorization header with each request instead.',
  body: {
    type: 'object',
    required: ['user', 'password'],
    properties: {
      user: { type: 'string', minLength: 1, maxLength: 1_000 },
      password: { type: 'string', minLength: 1, maxLength: 10_000 },
    },
  },
};

/** Adds the session route of a server without authentication. */
export function addOpenSessionRoute(app: FastifyInstance): void {
  app.get('/_session', { schema: stateSchema }, async () => ({ needsLogin: false }));
}

/** The routes are next to the console's page, so that browsers limit the cookie to the path of a proxy. */
export function addSessionRoutes(
  app: FastifyInstance,
  parts: LoginParts,
  hasPasswords: boolean,
  provider: SingleSignOn | undefined,
): void {
  const { browsers } = parts;

  app.get('/_session', { schema: stateSchema }, async (request, reply) => {
    reply.header('cache-control', 'no-store');
    const problem = provider?.takeProblem(request, reply);
    const visitor = await visitorOf(parts, request);
    if (visitor === undefined) {
      const hasEnded = browsers.cookie.values(request).length > 0;
      return { needsLogin: true, hasPasswords, provider: provider?.link, hasEnded, problem };
    }
    const { name, groups } = visitor.session.login.user;
    const { owner, expiresMs } = visitor.signedIn ?? {};
    const user = { principal: `User:${name}`, displayName: owner?.displayName ?? name, groups, expiresMs };
    return { needsLogin: false, user };
  });

  app.post<{ Body: Password }>(
    '/_session',
    { schema: passwordSchema, config, bodyLimit: BODY_BYTES_MAX },
    async (request, reply) => {
      checkOwnPage(request);
      const { user, password } = request.body;
      const secret = await parts.failures.attempt(request.socket.remoteAddress, { user, password }, () =>
        signIn(parts, { user, password }, clientHost(request.socket.remoteAddress)),
      );
      if (secret === undefined) {
        parts.audit.failedLogin(request, `there is no user ${user}, or the password is wrong`);
        return refuse(reply, 401, WRONG);
      }
      parts.audit.signedIn(request, { name: user, displayName: user, groups: [], method: 'password' });
      browsers.cookie.set(reply, secret, scopeOfRequest(request));
      return reply.code(204).header('cache-control', 'no-store').send();
    },
  );

  app.delete('/_session', { schema: { tags, summary: 'Sign out, on all nodes' }, config }, (request, reply) =>
    signOut(parts, request, reply),
  );
}

/** Resolves with the secret of a new session; undefined if the password is wrong. */
async function signIn(
  { sessions, browsers }: LoginParts,
  password: Password,
  host: string,
): Promise<string | undefined> {
  if (!(await sessions.isAccepted(password, host))) return undefined;
  const secret = await browsers.openWithPassword(password);
  // The session is tied to the password that the user has now, which may have changed since the first check.
  if (await sessions.isAccepted(password, host)) return secret;
  await browsers.end(secret);
  return undefined;
}

async function signOut(parts: LoginParts, request: FastifyRequest, reply: FastifyReply): Promise<FastifyReply> {
  const { browsers, sessions, audit } = parts;
  checkOwnPage(request);
  browsers.cookie.clear(reply, scopeOfRequest(request));
  const results = await Promise.all(
    browsers.cookie.values(request).map(async (secret) => {
      const signedIn = await browsers.find(secret);
      if (signedIn !== undefined) audit.signedOut(request, signedIn.owner.name);
      const [isEverywhere] = await Promise.all([browsers.end(secret), sessions.end(secret)]);
      return isEverywhere;
    }),
  );
  if (results.includes(false)) throw new HttpError(503, NOT_EVERYWHERE);
  return reply.code(204).send();
}
