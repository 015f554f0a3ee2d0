import type { AddressInfo } from 'node:net';
import { ConfigError, type LiveConfig, type ServerConfig, type ServerOptions } from '../config/index.ts';
import type { NodeFacts } from '../web/api/index.ts';

/** How the web process reaches the broker. */
export interface WebAccess {
  /** Index of the listener that it uses. */
  readonly listener: number;
  /** Users log in with the names and passwords of Kafka's clients. */
  readonly hasLogin: boolean;
}

/** As strict as the listeners for clients of Kafka. Throws ConfigError, with the reason, if users could not be told apart. */
export function webAccess({ listeners }: ServerOptions, config: LiveConfig): WebAccess {
  const withLogin = listeners.findIndex(({ protocol }) => protocol.startsWith('SASL'));
  if (withLogin >= 0) return { listener: withLogin, hasLogin: true };
  const open = listeners.findIndex(({ protocol }) => protocol === 'PLAINTEXT');
  if (open >= 0 && config.string('authorizer.class.name') === '') return { listener: open, hasLogin: false };
  throw new ConfigError('they need a listener where users log in with a password: SASL_SSL or SASL_PLAINTEXT');
}

/**
 * The listener as the web process is told: where it is `bound`, or with a login its address for clients, because that is the name in the
 * certificate and in the answers of the brokers.
 */
export function webAddress(
  options: ServerOptions,
  config: ServerConfig,
  bound: readonly AddressInfo[],
  advertised: readonly { readonly host: string; readonly port: number }[],
): Pick<NodeFacts, 'kafka' | 'login'> {
  const { listener, hasLogin } = webAccess(options, config);
  if (!hasLogin) {
    const { address, port } = bound[listener]!;
    return { kafka: { host: address === '::' || address === '0.0.0.0' ? 'localhost' : address, port } };
  }
  const { host, port } = advertised[listener]!;
  const { name, protocol } = options.listeners[listener]!;
  return { kafka: { host, port }, login: { listener: name, isEncrypted: protocol === 'SASL_SSL' } };
}
