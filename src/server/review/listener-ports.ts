import { listenerLimits } from '../../broker/index.ts';
import type { ListenerOptions } from '../../config/index.ts';
import {
  certificateOwner,
  delegationTokenSettings,
  type LoginSettings,
  loginSettings,
  tlsOptions,
} from '../../security/index.ts';
import { encryptionOf, ofEachLoop, type PortReview, REFUSED, type ReviewContext, trustedIssuers } from './port.ts';

/** Reviews a listener for clients of Kafka. Throws ConfigError. */
export function reviewListener(context: ReviewContext, { name, protocol, address }: ListenerOptions): PortReview[] {
  const { config, warn } = context;
  listenerLimits(config, name);
  const tls = protocol.endsWith('SSL') ? tlsOptions(config, name, warn) : undefined;
  const certificate = tls?.requestCert === true ? trustedIssuers(tls, `The listener ${name}`, warn) : undefined;
  const hasLogin = protocol.startsWith('SASL');
  const logins = hasLogin ? loginSettings(config, name, warn).map((each) => describeLogin(context, name, each)) : [];
  if (hasLogin) logins.push(loginLimits(context));
  if (hasLogin && certificate !== undefined)
    logins.push(`${tls!.rejectUnauthorized ? 'all also need' : 'clients may also show'} ${certificate}`);
  else if (certificate !== undefined) {
    const rules = config.listenerText(name, 'ssl.principal.mapping.rules');
    certificateOwner(rules);
    logins.push(`${certificate}, whose subject is the user${rules === 'DEFAULT' ? '' : ` after ${rules}`}`);
  }
  if (protocol === 'SASL_SSL' && config.ownListenerText(name, 'ssl.client.auth') === undefined)
    warnOfClientAuth(context, name);
  return ofEachLoop(context, address, {
    name: `Kafka listener ${name}`,
    ...encryptionOf(tls),
    logins,
    anonymous: hasLogin || tls?.rejectUnauthorized === true ? REFUSED : anonymousRights(context),
  });
}

/** Warns if `ssl.client.auth` has no effect. Reads the static settings, since the config would mark it as used. */
export function warnOfClientAuth({ options, warn }: ReviewContext, listener: string): void {
  if ((options.settings.get('ssl.client.auth') ?? 'none') === 'none') return;
  const own = `listener.name.${listener.toLowerCase()}.ssl.client.auth`;
  warn(
    `ssl.client.auth has no effect on ${listener}, where clients log in: to ask them for certificates too, set ${own}.`,
  );
}

function describeLogin({ config, alert }: ReviewContext, listener: string, settings: LoginSettings): string {
  const lifetime = settings.lifetimeMsMax > 0 ? `, again after ${settings.lifetimeMsMax} ms` : '';
  if (settings.mechanism === 'PLAIN') return `PLAIN: ${passwordOwners(settings.passwords)}${lifetime}`;
  if (settings.mechanism !== 'OAUTHBEARER') {
    const tokens = delegationTokenSettings(config) === undefined ? '' : ' and delegation tokens';
    return `${settings.mechanism}: users of the cluster${tokens}${lifetime}`;
  }
  const { audience, issuer, userClaim } = settings.rules;
  if (audience.length === 0)
    alert(
      `The listener ${listener} accepts tokens that were issued for any other application: set sasl.oauthbearer.expected.audience.`,
    );
  if (issuer === undefined)
    alert(
      `The listener ${listener} accepts tokens of every issuer that uses the same keys: set sasl.oauthbearer.expected.issuer.`,
    );
  const { protocol, host, pathname } = settings.source.keys;
  const whom = `of ${issuer ?? 'ANY issuer'} for ${audience.join(' or ') || 'ANY audience'}`;
  return `OAUTHBEARER: tokens ${whom}, signed with a key from ${protocol}//${host}${pathname}; the user is in ${userClaim}${lifetime}`;
}

export function passwordOwners(configured: ReadonlyMap<string, string>): string {
  return [...configured.keys(), 'users of the cluster'].join(', ');
}

function loginLimits({ config }: ReviewContext): string {
  const [bytes, delayMs] = ['sasl.server.max.receive.size', 'connection.failed.authentication.delay.ms'].map((name) =>
    config.number(name),
  );
  return `(at most ${bytes} bytes; a refusal takes ${delayMs} ms)`;
}

function anonymousRights({ policy }: ReviewContext): string {
  if (policy === undefined) return 'may do everything';
  if (policy.superUsers.has('User:ANONYMOUS')) return 'may do everything: User:ANONYMOUS is in super.users';
  const allowed = 'may do what ACLs allow User:ANONYMOUS or User:*';
  return policy.allowIfNoAcl ? `${allowed}, and everything with resources that have no ACL` : allowed;
}
