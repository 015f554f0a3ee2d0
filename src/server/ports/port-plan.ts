// Decides the host and the login of every port beside the Kafka listeners. No such port lets anonymous clients do more
// than a Kafka listener at its address does.
import { formatAddress } from '../../base/index.ts';
import {
  ConfigError,
  isWildcard,
  type ListenerOptions,
  type LiveConfig,
  protocolMap,
  type ServerOptions,
  splitList,
  variableName,
} from '../../config/index.ts';
import { aclPolicy, nodeListener, protocolOf } from '../../security/index.ts';

/** The name of the metrics port in listener.security.protocol.map and in settings with the prefix listener.name. */
export const METRICS_LISTENER = 'METRICS';

const PROTOCOLS = 'listener.security.protocol.map';
/** Whoever reaches one of these hosts runs on this machine, and so reaches every listener. */
const OWN_MACHINE = ['localhost', '127.0.0.1', '::1'];

export interface MetricsPlan {
  readonly host: string;
  readonly isEncrypted: boolean;
  /** Whether /metrics and /clients need metrics.token or a password. */
  readonly needsLogin: boolean;
  /** The listener whose users log in with their passwords; undefined if no password is accepted. */
  readonly passwordsOf: string | undefined;
}

/** For search.port, schema.registry.port and postgres.port. */
export interface WebPlan {
  readonly host: string;
  /** Index of the listener that the web process uses. */
  readonly listener: number;
  /** Whether users authenticate as the clients of that listener do. */
  readonly hasLogin: boolean;
}

export interface PortPlan {
  /** Who may use the Raft port. 'own key': only the event loops of this standalone node, with a key made at the start. */
  readonly nodes: 'certificates' | 'own key' | 'everyone';
  /** Undefined if the port is off. */
  readonly metrics: MetricsPlan | undefined;
  /** Undefined if the port is off, or if no listener lets the web process identify its users. */
  readonly web: WebPlan | undefined;
}

/** Throws ConfigError if a port would bypass the logins or ACLs of the listeners. */
export function planPorts(options: ServerOptions, config: LiveConfig): PortPlan {
  const isOpenAt = openness(options.listeners, config);
  const web = options.searchPort === null ? undefined : planWeb(options, config);
  if (options.postgresPort !== null && web === undefined)
    throw new ConfigError(
      options.searchPort === null
        ? 'Conflict: postgres.port needs search.port, whose process runs the queries. Give that a port, or remove postgres.port.'
        : 'postgres.port needs a listener where users log in with a password: SASL_SSL or SASL_PLAINTEXT.',
    );
  return {
    nodes: planNodes(options, config, isOpenAt),
    metrics: options.metricsPort === null ? undefined : planMetrics(options, config, isOpenAt(options.kafka.host)),
    web,
  };
}

/** Returns a test of whether those who reach a host may do everything as anonymous Kafka clients anyway. */
function openness(listeners: readonly ListenerOptions[], config: LiveConfig): (host: string) => boolean {
  const policy = aclPolicy(config);
  const anonymous = listeners.filter((listener) => !hasSasl(listener) && !needsCertificate(config, listener));
  if (policy === undefined && anonymous.length === listeners.length) return () => true;
  if (policy?.superUsers.has('User:ANONYMOUS') === false) return () => false;
  return (host) => anonymous.some((listener) => isReachedFrom(host, listener));
}

function hasSasl({ protocol }: Pick<ListenerOptions, 'protocol'>): boolean {
  return protocol.startsWith('SASL');
}

function needsCertificate(config: LiveConfig, { name, protocol }: Pick<ListenerOptions, 'name' | 'protocol'>): boolean {
  return protocol === 'SSL' && config.listenerText(name, 'ssl.client.auth') === 'required';
}

/** Whether everyone who reaches `host` also reaches the listener. */
function isReachedFrom(host: string, { address }: ListenerOptions): boolean {
  return isWildcard(address.host) || address.host === host || OWN_MACHINE.includes(host);
}

function planNodes(options: ServerOptions, config: LiveConfig, isOpenAt: (host: string) => boolean): PortPlan['nodes'] {
  const listener = nodeListener(config);
  if (protocolOf(config, listener) !== 'PLAINTEXT') return 'certificates';
  if (options.mode === 'standalone') return isOpenAt('localhost') ? 'everyone' : 'own key';
  const { host, port } = options.raft!;
  // The node has decided for its further event loops.
  if (config.boolean('raft.ssl.optional') || options.owner !== undefined || isOpenAt(host)) return 'everyone';
  const optional = config.boolean('container') ? variableName('raft.ssl.optional') : 'raft.ssl.optional';
  throw new ConfigError(
    `Clients must log in or obey ACLs, but whoever reaches the Raft port ${formatAddress(host, port)} could read and change everything. ` +
      `Give the nodes certificates, with --secure or with ${listener}:SSL in ${PROTOCOLS} (docs/tls.md#between-nodes). ` +
      `If only nodes and administrators can reach that port, or to upgrade a running cluster first, set ${optional}=true.`,
  );
}

function planMetrics({ kafka, listeners }: ServerOptions, config: LiveConfig, isOpen: boolean): MetricsPlan {
  const protocol = protocolOf(config, METRICS_LISTENER);
  const port = { host: kafka.host, isEncrypted: protocol.endsWith('SSL') };
  if (hasSasl({ protocol })) return { ...port, needsLogin: true, passwordsOf: METRICS_LISTENER };
  // No file of Kafka has an entry for this port, so METRICS:PLAINTEXT is the user's choice.
  const isChosen = protocolMap(config.string(PROTOCOLS)).get(METRICS_LISTENER) === 'PLAINTEXT';
  if (isOpen || isChosen || needsCertificate(config, { name: METRICS_LISTENER, protocol }))
    return { ...port, needsLogin: config.string('metrics.token') !== '', passwordsOf: undefined };
  // The port neither asks for passwords with less encryption than their listener, nor from a wider network.
  const login = listeners.find(
    (each) => hasSasl(each) && (port.isEncrypted || each.protocol !== 'SASL_SSL') && isReachedFrom(port.host, each),
  );
  const mechanisms = login === undefined ? [] : splitList(config.listenerText(login.name, 'sasl.enabled.mechanisms'));
  const hasPasswords = mechanisms.some((mechanism) => mechanism !== 'OAUTHBEARER');
  return { ...port, needsLogin: true, passwordsOf: hasPasswords ? login!.name : undefined };
}

function planWeb({ kafka, listeners }: ServerOptions, config: LiveConfig): WebPlan | undefined {
  const login = listeners.find(hasSasl);
  const open = aclPolicy(config) === undefined ? listeners.find(({ protocol }) => protocol === 'PLAINTEXT') : undefined;
  const own = login ?? open;
  if (own === undefined) return undefined;
  const host = isReachedFrom(kafka.host, own) ? kafka.host : own.address.host;
  return { host, listener: listeners.indexOf(own), hasLogin: login !== undefined };
}
