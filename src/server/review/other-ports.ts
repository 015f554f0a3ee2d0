import { X509Certificate } from 'node:crypto';
import { formatAddress } from '../../base/index.ts';
import { type ListenerOptions, splitList } from '../../config/index.ts';
import {
  configuredPasswords,
  nodeEncryption,
  ownCertificateRefusal,
  protocolOf,
  tlsOptions,
} from '../../security/index.ts';
import { METRICS_LISTENER } from '../ports/port-plan.ts';
import { passwordOwners, warnOfClientAuth } from './listener-ports.ts';
import { encryptionOf, ofEachLoop, type PortReview, REFUSED, type ReviewContext, trustedIssuers } from './port.ts';
import { refuseSingleSignOn, reviewSingleSignOn } from './single-sign-on.ts';

const ALSO_CERTIFICATE = 'all also need a client certificate, as on that listener';

/** Reviews the ports for other nodes, or for the event loops of a standalone node. Throws ConfigError. */
export function reviewNodePort(context: ReviewContext): PortReview[] {
  const { options, config } = context;
  if (options.mode === 'cluster')
    return ofEachLoop(context, options.raft!, { name: 'Other nodes', ...nodeAccess(context) });
  // A node keeps further event loops that still have partitions, and then has these ports whatever `cores` says.
  if (options.raft === null && config.number('cores') === 1) return [];
  return [{ name: 'Event loops', address: '127.0.0.1:0', ...nodeAccess(context) }];
}

function nodeAccess({ config, plan, policy, warn }: ReviewContext): Omit<PortReview, 'name' | 'address'> {
  const everything = 'may read and change everything';
  if (plan.nodes === 'everyone') return { ...encryptionOf(undefined), logins: [], anonymous: everything };
  if (plan.nodes === 'own key')
    return { encryption: 'TLSv1.3', certificates: [], logins: ['a key that only this node has'], anonymous: REFUSED };
  const encryption = nodeEncryption(config, warn)!;
  const tls = encryption.server();
  const hosts = encryption.client().checkServerIdentity === undefined ? '' : '; the hosts in it are not checked';
  const refusal = encryption.refusal({ getPeerX509Certificate: () => new X509Certificate(String(tls.cert)) });
  if (refusal !== undefined) warn(`Other nodes with these settings refuse this one: ${refusal}.`);
  const login =
    trustedIssuers(tls, 'The port for other nodes', warn) + (policy === undefined ? '' : ' of a super user');
  const anonymous = encryption.isOptional ? `${everything} (raft.ssl.optional)` : REFUSED;
  return { ...encryptionOf(tls), logins: [login + hosts], anonymous };
}

/** Reviews the port of /metrics and /health. Throws ConfigError. */
export function reviewMetricsPort(context: ReviewContext): PortReview[] {
  const { options, config, plan, warn } = context;
  if (plan.metrics === undefined) return [];
  const { host, isEncrypted, needsLogin, passwordsOf } = plan.metrics;
  const tls = isEncrypted ? tlsOptions(config, METRICS_LISTENER, warn) : undefined;
  const logins = config.string('metrics.token') === '' ? [] : ['the token in metrics.token'];
  if (passwordsOf !== undefined) {
    const owners = passwordOwners(configuredPasswords(config, passwordsOf, warn));
    logins.push(`password, for those who may describe the cluster: ${owners}`);
  }
  const anonymous = needsLogin ? 'may read /health' : 'may read /metrics and /health';
  if (needsLogin && logins.length === 0)
    logins.push(
      'none, so nobody can read /metrics: set metrics.token, or METRICS:SASL_SSL in listener.security.protocol.map',
    );
  if (tls?.rejectUnauthorized === true) logins.push(`all need ${trustedIssuers(tls, 'The metrics port', warn)}`);
  else if (
    protocolOf(config, METRICS_LISTENER) === 'SASL_SSL' &&
    config.ownListenerText(METRICS_LISTENER, 'ssl.client.auth') === undefined
  )
    warnOfClientAuth(context, METRICS_LISTENER);
  const address = formatAddress(host, options.metricsPort!);
  return [
    {
      name: 'Metrics',
      address,
      ...encryptionOf(tls),
      logins,
      anonymous: tls?.rejectUnauthorized === true ? REFUSED : anonymous,
    },
  ];
}

/** Reviews the ports of console, search, SQL and the schema registry. Throws ConfigError. */
export function reviewWebPorts(context: ReviewContext): PortReview[] {
  const {
    options,
    config,
    plan: { web },
  } = context;
  if (web === undefined) return [];
  const review = web.hasLogin ? webWithLogin(context, options.listeners[web.listener]!) : openWeb(context);
  const ports = [options.searchPort!, config.string('schema.registry.port')].filter((port) => port !== '');
  const http = ports.map((port) => ({
    name: 'Console, search, SQL, schema registry',
    address: formatAddress(web.host, port),
    ...review,
  }));
  if (options.postgresPort === null) return http;
  const postgres = { name: 'PostgreSQL clients', address: formatAddress(web.host, options.postgresPort), ...review };
  if (!web.hasLogin) return [...http, { ...postgres, logins: [], anonymous: 'may read all records' }];
  const listener = options.listeners[web.listener]!;
  const others = review.logins.filter((login) => login === ALSO_CERTIFICATE);
  return [...http, { ...postgres, logins: [postgresLogin(context, listener), ...others] }];
}

function postgresLogin({ config, warn }: ReviewContext, { name, protocol }: ListenerOptions): string {
  const mechanisms = splitList(config.listenerText(name, 'sasl.enabled.mechanisms'));
  const usable = ['PLAIN', 'SCRAM-SHA-256', ...(protocol === 'SASL_SSL' ? ['SCRAM-SHA-512'] : [])];
  if (mechanisms.some((each) => usable.includes(each))) return `password, as on the listener ${name}`;
  warn(`Nobody can log in at postgres.port: the listener ${name} needs one of the mechanisms ${usable.join(', ')}.`);
  return 'none';
}

function webWithLogin(
  context: ReviewContext,
  { name, protocol }: ListenerOptions,
): Omit<PortReview, 'name' | 'address'> {
  const { config, warn } = context;
  const tls = protocol === 'SASL_SSL' ? tlsOptions(config, name) : undefined;
  const refusal = tls === undefined ? undefined : ownCertificateRefusal(name, tls);
  if (refusal !== undefined) warn(`Nobody can log in to the console: ${refusal}.`);
  const needsCertificate = tls?.rejectUnauthorized === true;
  const logins = [`password or access token, as on the listener ${name}`, ...reviewSingleSignOn(context)];
  if (needsCertificate) logins.push(ALSO_CERTIFICATE);
  return { ...encryptionOf(tls && { ...tls, requestCert: needsCertificate }), logins, anonymous: REFUSED };
}

function openWeb(context: ReviewContext): Omit<PortReview, 'name' | 'address'> {
  const { config } = context;
  refuseSingleSignOn(context);
  const users = config.boolean('schema.registry.auth.enabled') ? config.list('schema.registry.users') : undefined;
  return {
    ...encryptionOf(undefined),
    logins:
      users === undefined ? [] : [`for the schema registry only: the ${users.length} users in schema.registry.users`],
    anonymous: `may read all records, and change what console.changes=${config.string('console.changes')} allows`,
  };
}
