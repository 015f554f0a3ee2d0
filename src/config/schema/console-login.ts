import { list, long, password, type Setting, string } from './setting.ts';

const DAY_MS = 86_400_000;
const LOOPBACK = /^(localhost|127(\.\d+){3}|\[::1\])$/;

/** Undefined if the text is not an HTTP(S) URL, or has credentials, a query or a fragment. */
function plainUrl(text: string): URL | undefined {
  const url = URL.parse(text);
  if (url === null || !['http:', 'https:'].includes(url.protocol)) return undefined;
  return url.href === url.origin + url.pathname && !url.pathname.includes(';') ? url : undefined;
}

function checkIssuer(text: string): string | undefined {
  const url = plainUrl(text);
  const isSafe = url !== undefined && (url.protocol === 'https:' || LOOPBACK.test(url.hostname));
  // With the address of the discovery document, nothing would check the issuer that it names.
  return text === '' || (isSafe && !url.pathname.includes('/.well-known/'))
    ? undefined
    : 'an https:// URL without /.well-known/ and without a query; http:// only for localhost';
}

const notEmpty = (value: string): string | undefined => (value === '' ? 'the name of a claim' : undefined);

/** Sessions of browsers in the console, and single sign-on. */
export const consoleLoginSettings: readonly Setting[] = [
  long('console.session.lifetime.ms', 8 * 3_600_000, 'How long a browser stays signed in to the console.', {
    min: 60_000,
    max: 30 * DAY_MS,
  }),
  string(
    'console.oidc.issuer',
    null,
    'The issuer URL of an OpenID Connect provider. Turns on single sign-on for the console.',
    { check: checkIssuer, placeholder: 'URL' },
  ),
  string('console.oidc.client.id', null, 'The client id of the console at the provider.'),
  password('console.oidc.client.secret', null, 'The client secret. If not set, the console is a public client.'),
  string('console.oidc.client.auth.method', 'client_secret_basic', 'How the client secret is sent to the provider.', {
    choices: ['client_secret_basic', 'client_secret_post'],
  }),
  list('console.oidc.scopes', 'profile,email', 'The scopes to request in addition to openid.'),
  string('console.oidc.user.claim', 'sub', 'The claim with the user name. Users must not be able to change it.', {
    check: notEmpty,
  }),
  string(
    'console.oidc.user.prefix',
    'sso:',
    'Comes before the user name in ACLs, so that users of the provider differ from other Kafka users.',
    { check: (value) => (/^([\w.-]+:)?$/.test(value) ? undefined : 'a word that ends with a colon, or empty') },
  ),
  string(
    'console.oidc.groups.claim',
    'groups',
    'The claim with the groups that ACLs can name as Group:NAME. Dots select a nested claim. Empty: no groups.',
  ),
  list(
    'console.oidc.required.claims',
    '',
    'Only users with these claims can sign in, such as hd=example.com. Several values for one claim are alternatives.',
  ),
  string('console.oidc.name', null, 'The name of the provider on the login page. If not set: the host of the issuer.'),
  string(
    'console.oidc.truststore.location',
    null,
    'PEM file with the CA certificates that are trusted for the provider. Default: those that Node.js trusts.',
    { placeholder: 'FILE' },
  ),
];

export const consoleUrlSetting: Setting = string(
  'console.url',
  null,
  'The URL at which browsers open the console, with the path of a proxy. Required for single sign-on.',
  {
    check: (value) => (value === '' || plainUrl(value) ? undefined : 'an http:// or https:// URL without a query'),
    placeholder: 'URL',
  },
);
