import { X509Certificate } from 'node:crypto';
import { formatAddress } from '../../base/index.ts';
import { ConfigError, type ListenerOptions } from '../../config/index.ts';
import {
  configuredPasswords,
  nodeEncryption,
  ownCertificateRefusal,
  protocolOf,
  tlsOptions,
} from '../../security/index.ts';
import { METRICS_LISTENER } from '../metrics/http-endpoint.ts';
import { type WebAccess, webAccess } from '../web/access.ts';
import { passwordOwners, warnOfClientAuth } from './listener-ports.ts';
import { encryptionOf, type PortReview, REFUSED, type ReviewContext, trustedIssuers } from './port.ts';
import { refuseSingleSignOn, reviewSingleSignOn } from './single-sign-on.ts';

const EVERY_ADDRESS = ['*', '0.0.0.0', '::'];
const OWN_MACHINE = ['127.0.0.1', '::1', 'localhost'];

/** Reviews the port for other nodes, or for the event loops of a standalone node. Throws ConfigError. */
export function reviewNodePort({ options, config, policy, warn }: ReviewContext): PortReview[] {
  const isAlone = options.mode === 'standalone';
  // A node keeps further event loops that still have partitions, and then has this port whatever `cores` says.
  if (options.raft === null && config.number('cores') === 1) return [];
  const port = isAlone
    ? { name: 'Event loops', address: '127.0.0.1:0' }
    : { name: 'Other nodes', address: formatAddress(options.raft!.host, options.raft!.port) };
  const everything = `${isAlone ? 'on this machine ' : ''}may read and change everything`;
  const encryption = nodeEncryption(config, warn);
  if (encryption === undefined) {
    if (policy !== undefined || options.listeners.some(({ protocol }) => protocol !== 'PLAINTEXT')) {
      warn(
        isAlone
          ? 'Event loops neither encrypt nor log in among each other: through their ports on 127.0.0.1, every program on this machine may read and change everything, whatever logins and ACLs say. Set CONTROLLER:SSL in listener.security.protocol.map, with a certificate for 127.0.0.1, or use --secure or cores=1.'
          : `Nodes neither encrypt nor log in among each other, whatever inter.broker.listener.name and security.inter.broker.protocol say: whoever reaches ${port.address} ${everything}. Set CONTROLLER:SSL in listener.security.protocol.map.`,
      );
    }
    return [{ ...port, ...encryptionOf(undefined), logins: [], anonymous: everything }];
  }
  const tls = encryption.server();
  const hosts = encryption.client().checkServerIdentity === undefined ? '' : '; the hosts in it are not checked';
  const refusal = encryption.refusal({ getPeerX509Certificate: () => new X509Certificate(String(tls.cert)) });
  if (refusal !== undefined) warn(`Other nodes with these settings refuse this one: ${refusal}.`);
  const login =
    trustedIssuers(tls, 'The port for other nodes', warn) + (policy === undefined ? '' : ' of a super user');
  const anonymous = encryption.isOptional ? `${everything} (raft.ssl.optional)` : REFUSED;
  return [{ ...port, ...encryptionOf(tls), logins: [login + hosts], anonymous }];
}

/** Reviews the port of /metrics and /health. Throws ConfigError. */
export function reviewMetricsPort(context: ReviewContext): PortReview[] {
  const { options, config, warn } = context;
  if (options.metricsPort === null) return [];
  const protocol = protocolOf(config, METRICS_LISTENER);
  const tls = protocol.endsWith('SSL') ? tlsOptions(config, METRICS_LISTENER, warn) : undefined;
  const logins = config.string('metrics.token') === '' ? [] : ['the token in metrics.token'];
  if (protocol.startsWith('SASL')) {
    const owners = passwordOwners(configuredPasswords(config, METRICS_LISTENER, warn));
    logins.push(`password, for those who may describe the cluster: ${owners}`);
  }
  const anonymous = logins.length === 0 ? 'may read /metrics and /health' : 'may read /health';
  if (tls?.rejectUnauthorized === true) logins.push(`all need ${trustedIssuers(tls, 'The metrics port', warn)}`);
  else if (protocol === 'SASL_SSL' && config.ownListenerText(METRICS_LISTENER, 'ssl.client.auth') === undefined)
    warnOfClientAuth(context, METRICS_LISTENER);
  const address = formatAddress(options.kafka.host, options.metricsPort);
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
  const { options, config } = context;
  const access = options.searchPort === null ? undefined : accessOf(context);
  if (access === undefined) return [];
  const review = access.hasLogin ? webWithLogin(context, access) : openWeb(context);
  const ports = [options.searchPort!, config.string('schema.registry.port')].filter((port) => port !== '');
  return ports.map((port) => ({
    name: 'Console, search, SQL, schema registry',
    address: formatAddress(options.kafka.host, port),
    ...review,
  }));
}

/** Returns the console's access mode; undefined if the port stays closed, which WebEndpoint logs. */
function accessOf({ options, config }: ReviewContext): WebAccess | undefined {
  try {
    return webAccess(options, config);
  } catch (error) {
    if (error instanceof ConfigError) return undefined;
    throw error;
  }
}

function webWithLogin(context: ReviewContext, access: WebAccess): Omit<PortReview, 'name' | 'address'> {
  const { options, config, warn } = context;
  const listener = options.listeners[access.listener]!;
  const { name, protocol } = listener;
  const tls = protocol === 'SASL_SSL' ? tlsOptions(config, name) : undefined;
  const refusal = tls === undefined ? undefined : ownCertificateRefusal(name, tls);
  if (refusal !== undefined) warn(`Nobody can log in to the console: ${refusal}.`);
  else if (tls?.rejectUnauthorized === true)
    warn(
      `The console takes the passwords of the listener ${name} without a client certificate: to close it, set search.port=-1.`,
    );
  warnOfWiderConsole(context, listener);
  const encryption = encryptionOf(tls === undefined ? undefined : { ...tls, requestCert: false });
  const logins = [`password or access token, as on the listener ${name}`, ...reviewSingleSignOn(context)];
  return { ...encryption, logins, anonymous: REFUSED };
}

/**
 * Warns if the console is more exposed than `login`: it binds the first listener's host, but uses the authentication
 * and encryption of `login`, which may be meant for an internal network.
 */
function warnOfWiderConsole({ options, warn }: ReviewContext, login: ListenerOptions): void {
  const first = options.listeners[0]!;
  const { host } = options.kafka;
  if (login === first || OWN_MACHINE.includes(host)) return;
  const isWider = login.address.host !== host && !EVERY_ADDRESS.includes(login.address.host);
  const isEncrypted = login.protocol === 'SASL_SSL';
  if (!isWider && (isEncrypted || first.protocol !== 'SSL')) return;
  const [own, theirs] = [
    formatAddress(host, options.searchPort!),
    formatAddress(login.address.host, login.address.port),
  ];
  warn(
    `The console at ${own} has the host of the listener ${first.name}, but takes the logins of ${login.name} (${theirs}), without ${isEncrypted ? '' : 'encryption or '}a client certificate: name ${login.name} first in listeners to move the console to its host, or close it with search.port=-1.`,
  );
}

function openWeb(context: ReviewContext): Omit<PortReview, 'name' | 'address'> {
  const { options, config, warn } = context;
  refuseSingleSignOn(context);
  const [first] = options.listeners;
  if (first!.protocol !== 'PLAINTEXT')
    warn(
      `The console listens at the address of the listener ${first!.name}, but without encryption or a login: to close it, set search.port=-1.`,
    );
  const users = config.boolean('schema.registry.auth.enabled') ? config.list('schema.registry.users') : undefined;
  return {
    ...encryptionOf(undefined),
    logins:
      users === undefined ? [] : [`for the schema registry only: the ${users.length} users in schema.registry.users`],
    anonymous: `may read all records, and change what console.changes=${config.string('console.changes')} allows`,
  };
}
