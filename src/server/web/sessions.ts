import { type Clock, HttpError, type Logger, LogThrottle } from '../../base/index.ts';
import type { Broker } from '../../broker/index.ts';
import { type LiveConfig, splitList } from '../../config/index.ts';
import { ApiError } from '../../metadata/index.ts';
import { aclPolicy, madeUpCredential, oidcSettings, writeCredential } from '../../security/index.ts';
import type { SessionQuestions, SignedInUser } from '../../web/api/index.ts';
import type { WebAnswers } from './process.ts';

/** Maximum number of log lines about refused authentications and changes in ten seconds. */
const REFUSALS_MAX = 100;

export interface SessionSources {
  readonly broker: Pick<Broker, 'logins'>;
  readonly config: LiveConfig;
  readonly clock: Clock;
  readonly auditLogger: () => Logger;
}

export type SessionAnswers = Pick<WebAnswers, keyof SessionQuestions>;

/**
 * Decides who may have a session in the console, and for how long. `listener` names the one whose passwords the console
 * takes.
 */
export function sessionAnswers(sources: SessionSources, listener: () => string): SessionAnswers {
  const { broker, config, clock, auditLogger } = sources;
  let refusals: LogThrottle | undefined;

  return {
    async openSession(owner) {
      const { basis, refusal } = basisOf(sources, listener(), owner);
      if (basis === undefined) throw new HttpError(403, refusal!);
      const lifetimeMs = config.number('console.session.lifetime.ms');
      return broker.logins().sessions.open(owner, basis, lifetimeMs).catch(unavailable('the session cannot be stored'));
    },
    async scramCredential(user) {
      const mechanisms = splitList(config.listenerText(listener(), 'sasl.enabled.mechanisms'));
      const { users } = broker.logins();
      const found = await users.sha256Credentials(user, listener(), mechanisms);
      const madeUp = madeUpCredential(users.secret, user);
      const isDisguised = !users.hasPassword(user) && madeUp.storedKey[0]! < 128;
      return {
        credentials: (found.length > 0 ? found : [madeUp]).map(writeCredential),
        isUsable: found.length > 0 || isDisguised,
      };
    },
    findSession: async (secret) =>
      (await broker.logins().sessions.find(secret, (owner) => basisOf(sources, listener(), owner).basis)) ?? null,
    endSession: (secret) => broker.logins().sessions.end(secret),
    endSessionsOf: (user) => broker.logins().sessions.endAll(user).catch(unavailable('the sessions cannot be ended')),
    audit({ fields, message, isRefusal }) {
      refusals ??= new LogThrottle(auditLogger(), clock, REFUSALS_MAX);
      if (isRefusal) refusals.warn(fields, message);
      else auditLogger().info(fields, message);
      return null;
    },
  };
}

/**
 * Ends the sessions that this node's settings refuse. Otherwise they would work again if the settings were changed
 * back.
 */
export function endOutdatedSessions(sources: SessionSources, listener: string): Promise<void> {
  return sources.broker.logins().sessions.endOutdated((owner) => basisOf(sources, listener, owner).basis);
}

/** The credentials or settings that a user's session depends on, or why the user can have none. */
function basisOf(
  { broker, config }: SessionSources,
  listener: string,
  { name, method }: SignedInUser,
): { readonly basis?: string; readonly refusal?: string } {
  const { users } = broker.logins();
  if (method === 'password') {
    const basis = users.passwordsOf(name, listener);
    return basis === undefined ? { refusal: `${name} has no password` } : { basis };
  }
  const oidc = oidcSettings(config);
  if (oidc === undefined) return { refusal: 'single sign-on is off' };
  const { issuer, clientId, userClaim, userPrefix, groupsClaim, requiredClaims } = oidc;
  // With a prefix, an entry in super.users can only mean the user of the provider.
  const isSuperUser = userPrefix === '' && aclPolicy(config)?.superUsers.has(`User:${name}`) === true;
  if (isSuperUser || users.hasPassword(name) || name === 'ANONYMOUS' || name === '*')
    return { refusal: `the name ${name} belongs to another Kafka user; console.oidc.user.prefix keeps them apart` };
  return { basis: JSON.stringify([issuer, clientId, userClaim, userPrefix, groupsClaim, ...requiredClaims]) };
}

function unavailable(what: string): (error: unknown) => never {
  return (error) => {
    throw error instanceof ApiError ? new HttpError(503, `${what}: ${error.message}`) : error;
  };
}
