import { ConfigError } from '../../config/index.ts';
import { oidcSettings } from '../../security/index.ts';
import type { ReviewContext } from './port.ts';

const OWN_MACHINE = ['localhost', '127.0.0.1', '[::1]'];

/** Describes single sign-on for a console with authentication; empty if it is off. Throws ConfigError. */
export function reviewSingleSignOn({ config, policy, warn, alert }: ReviewContext): string[] {
  const lifetimeMs = config.number('console.session.lifetime.ms');
  const oidc = oidcSettings(config);
  if (oidc === undefined) return [];
  oidc.tls();
  const { issuer, consoleUrl, redirectUri, userPrefix, userClaim, groupsClaim, requiredClaims } = oidc;
  const everyone = `Everyone who can sign in at ${issuer.host}`;
  if (policy === undefined) alert(`${everyone} may do everything in the console: set authorizer.class.name.`);
  else if (policy.allowIfNoAcl)
    alert(`${everyone} may use all resources without ACLs: set allow.everyone.if.no.acl.found=false.`);
  if (issuer.hostname === 'accounts.google.com' && !requiredClaims.has('hd'))
    alert('Private Google accounts may be able to sign in: set console.oidc.required.claims=hd=YOUR_DOMAIN.');
  if (userPrefix === '')
    warn(
      `console.oidc.user.prefix is empty: a user of ${issuer.host} has the ACLs of a certificate or access token with the same name.`,
    );
  if (consoleUrl.protocol === 'http:' && !OWN_MACHINE.includes(consoleUrl.hostname))
    warn('console.url begins with http://, so session cookies can be read on the network: use https://.');
  const groups = groupsClaim === '' ? '' : ` with the groups in "${groupsClaim}"`;
  return [
    `single sign-on at ${issuer.href} as User:${userPrefix}<${userClaim}>${groups}, for ${lifetimeMs} ms; redirect URI ${redirectUri.href}`,
  ];
}

/**
 * Throws ConfigError if single sign-on is set for a console without authentication, which would only seem protected.
 */
export function refuseSingleSignOn({ config }: ReviewContext): void {
  if (config.string('console.oidc.issuer').trim() === '') return;
  throw new ConfigError(
    'console.oidc.issuer needs a listener with logins, or the console is open to everyone: use --secure, or add a SASL_SSL listener.',
  );
}
