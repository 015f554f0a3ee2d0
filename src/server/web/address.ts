import type { AddressInfo } from 'node:net';
import { formatAddress } from '../../base/index.ts';
import { ConfigError, type LiveConfig, type ServerConfig, type ServerOptions } from '../../config/index.ts';
import type { NodeFacts } from '../../web/api/index.ts';
import { portOf } from '../loops/loop-options.ts';

/** How the web process reaches the broker. */
export interface WebAccess {
  /** Index of the listener that the web process uses. */
  readonly listener: number;
  /** Whether users authenticate, with the names and passwords of Kafka clients. */
  readonly hasLogin: boolean;
}

/**
 * Chooses a listener so that the console is as strict as the Kafka listeners. Throws ConfigError if users could not be
 * identified.
 */
export function webAccess({ listeners }: ServerOptions, config: LiveConfig): WebAccess {
  const withLogin = listeners.findIndex(({ protocol }) => protocol.startsWith('SASL'));
  if (withLogin >= 0) return { listener: withLogin, hasLogin: true };
  const open = listeners.findIndex(({ protocol }) => protocol === 'PLAINTEXT');
  if (open >= 0 && config.string('authorizer.class.name') === '') return { listener: open, hasLogin: false };
  throw new ConfigError('they need a listener where users log in with a password: SASL_SSL or SASL_PLAINTEXT');
}

/**
 * Returns the broker address for the web process: the bound address or, with authentication, the advertised one,
 * because the certificate and the brokers' responses contain that name.
 */
export function webAddress(
  options: ServerOptions,
  config: ServerConfig,
  bound: readonly AddressInfo[],
  advertised: readonly { readonly host: string; readonly port: number }[],
): Pick<NodeFacts, 'kafka' | 'login'> {
  const { listener, hasLogin } = webAccess(options, config);
  const { address, port: boundPort } = bound[listener]!;
  const boundHost = address === '::' || address === '0.0.0.0' ? 'localhost' : address;
  if (!hasLogin) return { kafka: { host: boundHost, port: boundPort } };
  const { host, port } = advertised[listener]!;
  const { name, protocol, address: configured } = options.listeners[listener]!;
  // Ports that the system chooses for further event loops are not known here.
  const loops = configured.port === 0 ? 1 : config.number('cores');
  const detours = Object.fromEntries(
    Array.from({ length: loops }, (_, index) => [
      formatAddress(host, portOf(port, index + 1)),
      { host: boundHost, port: portOf(boundPort, index + 1) },
    ]),
  );
  return { kafka: { host, port }, login: { listener: name, isEncrypted: protocol === 'SASL_SSL', detours } };
}
