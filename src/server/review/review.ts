import { protocolMap, type ServerOptions, splitList, TrackedConfig } from '../../config/index.ts';
import { aclPolicy, nodeListener, protocolOf, warnOfUnusedSections } from '../../security/index.ts';
import { METRICS_LISTENER, planPorts } from '../ports/port-plan.ts';
import { reviewListener } from './listener-ports.ts';
import { reviewMetricsPort, reviewNodePort, reviewWebPorts } from './other-ports.ts';
import type { PortReview, ReviewContext } from './port.ts';

const PROTOCOLS = 'listener.security.protocol.map';

/** The effective security of a server's ports. */
export interface SecurityReview {
  readonly ports: readonly PortReview[];
  /** All warnings as sentences, including `alerts`. */
  readonly warnings: readonly string[];
  /** Warnings that the console shows too. */
  readonly alerts: readonly string[];
}

/**
 * Reads the security settings with the server's own functions, without starting anything. Warns of each setting that
 * was never read. Throws ConfigError.
 */
export function reviewSecurity(options: ServerOptions): SecurityReview {
  const config = new TrackedConfig(options.settings);
  const [warnings, alerts] = [new Set<string>(), new Set<string>()];
  const context: ReviewContext = {
    options,
    config,
    plan: planPorts(options, config),
    policy: aclPolicy(config),
    warn: (sentence) => void warnings.add(sentence),
    alert: (sentence) => void alerts.add(sentence),
  };
  const ports = [
    ...options.listeners.flatMap((listener) => reviewListener(context, listener)),
    ...reviewNodePort(context),
    ...reviewMetricsPort(context),
    ...reviewWebPorts(context),
  ];
  const names = [...options.listeners.map(({ name }) => name), nodeListener(config), METRICS_LISTENER];
  warnOfProtocols(context, names);
  warnOfUnusedSections(config, offeredMechanisms(context), context.warn);
  if (options.searchPort !== null && context.plan.web === undefined)
    warnings.add(
      'There is no console, search, SQL and schema registry: they need a listener where users log in with a password, SASL_SSL or SASL_PLAINTEXT.',
    );
  if (config.string('secure') !== '') warnOfOpenPorts(context, ports);
  for (const name of config.unread(options.labels?.keys() ?? []))
    warnings.add(`${options.labels!.get(name)} has no effect: ${whyUnread(name, context, names)}.`);
  return { ports, warnings: [...alerts, ...warnings], alerts: [...alerts] };
}

function offeredMechanisms({ options, config }: ReviewContext): ReadonlyMap<string, readonly string[]> {
  const offered = new Map<string, readonly string[]>();
  for (const { name, protocol } of options.listeners)
    if (protocol.startsWith('SASL')) offered.set(name, splitList(config.listenerText(name, 'sasl.enabled.mechanisms')));
  if (options.metricsPort !== null && protocolOf(config, METRICS_LISTENER).startsWith('SASL'))
    offered.set(METRICS_LISTENER, ['PLAIN']);
  return offered;
}

/** Warns of unused entries in the protocol map, except Kafka's defaults, which name every protocol. */
function warnOfProtocols({ options, config, warn }: ReviewContext, listeners: readonly string[]): void {
  const isSecure = options.settings.get('secure');
  for (const [name, protocol] of protocolMap(config.string(PROTOCOLS))) {
    const isUsual =
      name === protocol || protocol === 'PLAINTEXT' || (isSecure && ['PLAINTEXT', 'CONTROLLER'].includes(name));
    if (!isUsual && !listeners.includes(name))
      warn(`${name}:${protocol} in ${PROTOCOLS} has no effect: the listeners are ${listeners.join(', ')}.`);
  }
}

function warnOfOpenPorts({ alert }: ReviewContext, ports: readonly PortReview[]): void {
  for (const { name, address, encryption } of ports) {
    if (encryption === 'none')
      alert(`${name} at ${address} is not encrypted in spite of --secure: change its entry in ${PROTOCOLS}.`);
  }
}

function whyUnread(name: string, { options, policy }: ReviewContext, listeners: readonly string[]): string {
  if (name.startsWith('console.oidc.') && !options.settings.get('console.oidc.issuer'))
    return 'without console.oidc.issuer, single sign-on is off';
  if (name.startsWith('listener.name.'))
    return `none of the listeners ${listeners.join(', ')} uses it with this prefix; check the listener's name, protocol and mechanisms`;
  if (policy === undefined && (name === 'super.users' || name.startsWith('allow.everyone.')))
    return 'without authorizer.class.name, everyone may do everything';
  return 'no port has the protocol, mechanism or other setting that it belongs to, or another setting replaces it';
}
