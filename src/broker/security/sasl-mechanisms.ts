import { timingSafeEqual } from 'node:crypto';
import {
  AccessTokens,
  type IssuerKeys,
  isScramPassword,
  type KeySource,
  type LoginSettings,
  OAuthBearerExchange,
  PlainExchange,
  passwordSpellings,
  type SaslMechanism,
  ScramTokenExchange,
} from '../../security/index.ts';
import type { ClusterUsers } from './cluster-users.ts';
import type { DelegationTokens } from './delegation-tokens.ts';

interface Sources {
  readonly users: ClusterUsers;
  readonly tokens: DelegationTokens;
  readonly keysOf: (source: KeySource) => IssuerKeys;
}

/** Creates a mechanism that a listener offers. */
export function saslMechanism(settings: LoginSettings, { users, tokens, keysOf }: Sources): SaslMechanism {
  if (settings.mechanism === 'PLAIN') {
    const isPasswordOf = passwordCheck(settings.passwords, users);
    return () => new PlainExchange(isPasswordOf);
  }
  if (settings.mechanism === 'OAUTHBEARER') {
    const accessTokens = new AccessTokens(settings.rules, keysOf(settings.source));
    return () => new OAuthBearerExchange((token) => accessTokens.identify(token));
  }
  const name = settings.mechanism;
  const credentialOf = (user: string) => users.credential(user, name);
  const tokenOf = (id: string) => tokens.login(id, name);
  return () => new ScramTokenExchange({ name, credentialOf, tokenOf, secret: users.secret });
}

/** Knows the users of the configuration, and those of the cluster with their password for SCRAM. */
export function passwordCheck(
  configured: ReadonlyMap<string, string>,
  users: ClusterUsers,
): (user: string, password: string) => Promise<boolean> {
  return async (user, password) => {
    const known = configured.get(user);
    if (known !== undefined) return known !== '' && isEqual(known, password);
    const name = users.credential(user, 'SCRAM-SHA-256') === undefined ? 'SCRAM-SHA-512' : 'SCRAM-SHA-256';
    for (const spelling of passwordSpellings(password))
      if (await isScramPassword(name, spelling, users.credential(user, name))) return true;
    return false;
  };
}

/** Compares in constant time, so that timing does not reveal how much of the password is right. */
function isEqual(known: string, given: string): boolean {
  const [a, b] = [Buffer.from(known), Buffer.from(given)];
  return a.length === b.length && timingSafeEqual(a, b);
}
