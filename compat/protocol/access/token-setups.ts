import { UnsecuredJWT } from 'jose';
import type { OpenIdProvider } from '../../../test/support/sign-on/openid-provider.ts';
import { type Attempt, crossed, type Settings, type Setup } from './setup.ts';

const PACKAGE = 'org.apache.kafka.common.security.oauthbearer';

/** Two providers with different keys. */
export interface Providers {
  readonly open: OpenIdProvider;
  /** Speaks HTTPS with a certificate of a private authority. */
  readonly secured: OpenIdProvider;
  readonly authorityFile: string;
  /** Has the keys of `open`. */
  readonly keysUrl: string;
}

/** What Kafka needs for OAUTHBEARER on a listener besides the settings for tokens. */
export function oauthListener(options = ''): Settings {
  return {
    'sasl.enabled.mechanisms': 'OAUTHBEARER',
    'oauthbearer.sasl.jaas.config': `${PACKAGE}.OAuthBearerLoginModule required unsecuredLoginStringClaim_sub="unused" ${options};`,
    'oauthbearer.sasl.server.callback.handler.class': `${PACKAGE}.OAuthBearerValidatorCallbackHandler`,
  };
}

/** Settings by the end of their names, with `prefix` before them. */
export function tokenSettings(settings: Settings, prefix = ''): Settings {
  return Object.fromEntries(
    Object.entries(settings).map(([name, value]) => [`${prefix}sasl.oauthbearer.${name}`, value]),
  );
}

/** Each gets its token when it logs in. */
export function tokenClients({ open, secured }: Providers): Record<string, Attempt> {
  const holding = (token: () => Promise<string>): Attempt => ({ login: { mechanism: 'OAUTHBEARER', token } });
  const inSeconds = (seconds: number): number => Math.floor(Date.now() / 1_000) + seconds;
  const forged = (claims: () => object): Attempt => holding(() => open.forge(claims()));
  return {
    'for Kafka': holding(() => open.token('billing')),
    'for the wiki': holding(() => open.token('editor')),
    'of the other provider': holding(() => secured.token('shop')),
    'for several audiences': forged(() => ({ aud: ['mail', 'kafka'] })),
    'without an audience': forged(() => ({ aud: undefined })),
    'of another tenant': forged(() => ({ iss: 'https://tenant.example' })),
    'expired five minutes ago': forged(() => ({ iat: inSeconds(-900), exp: inSeconds(-300) })),
    'valid in five minutes': forged(() => ({ nbf: inSeconds(300) })),
    'without an end': forged(() => ({ exp: undefined })),
    'without a time of issue': forged(() => ({ iat: undefined })),
    'with a number as subject': forged(() => ({ sub: 7 })),
    'with blanks around the subject': forged(() => ({ sub: ' billing ' })),
    'without the id of its key': holding(() => open.forge({}, {})),
    unsigned: holding(async () =>
      new UnsecuredJWT({ sub: 'billing', aud: 'kafka', iss: open.issuer })
        .setIssuedAt()
        .setExpirationTime('1h')
        .encode(),
    ),
  };
}

/** Settings for access tokens, with the prefix of the listener or also that of the mechanism. */
export function tokenSetups(providers: Providers): Setup[] {
  const { open, secured, authorityFile, keysUrl } = providers;
  const usual = {
    'jwks.endpoint.url': `${open.issuer}/jwks`,
    'expected.audience': 'kafka',
    'expected.issuer': open.issuer,
  };
  const { 'expected.audience': _, ...anyAudience } = usual;
  const { 'expected.issuer': __, ...anyIssuer } = usual;
  const variants = {
    'audience and issuer': usual,
    'two audiences': { ...usual, 'expected.audience': 'wiki, mail' },
    'any audience': { ...anyAudience, 'allow.unverified.audience': 'true' },
    'any issuer': { ...anyIssuer, 'allow.unverified.issuer': 'true' },
    'an audience that need not be verified': { ...usual, 'allow.unverified.audience': 'true' },
    'another claim for the user': { ...usual, 'sub.claim.name': 'team' },
    'clocks that differ by ten minutes': { ...usual, 'clock.skew.seconds': '600' },
    'keys in a file': { ...usual, 'jwks.endpoint.url': keysUrl },
    'a private authority': {
      ...usual,
      'jwks.endpoint.url': `${secured.issuer}/jwks`,
      'expected.issuer': secured.issuer,
    },
  };
  const trust = `ssl.truststore.type="PEM" ssl.truststore.location="${authorityFile}"`;
  return crossed<Settings, string>(variants, { listener: '', mechanism: 'oauthbearer.' }).map(
    ([name, settings, prefix]) => ({
      name: `tokens: ${name}`,
      protocol: 'SASL_PLAINTEXT',
      settings: { ...oauthListener(name.includes('private') ? trust : ''), ...tokenSettings(settings, prefix) },
      clients: tokenClients(providers),
    }),
  );
}
