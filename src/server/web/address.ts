import type { AddressInfo } from 'node:net';
import { formatAddress } from '../../base/index.ts';
import type { ServerConfig, ServerOptions } from '../../config/index.ts';
import type { NodeFacts } from '../../web/api/index.ts';
import { portOf } from '../loops/loop-options.ts';
import type { WebPlan } from '../ports/port-plan.ts';

/**
 * Returns the broker address for the web process: the bound address or, with authentication, the advertised one,
 * because the certificate and the brokers' responses contain that name.
 */
export function webAddress(
  options: ServerOptions,
  { listener, hasLogin }: WebPlan,
  config: ServerConfig,
  bound: readonly AddressInfo[],
  advertised: readonly { readonly host: string; readonly port: number }[],
  addressKey: string,
): Pick<NodeFacts, 'kafka' | 'login'> {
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
  return {
    kafka: { host, port },
    login: { listener: name, isEncrypted: protocol === 'SASL_SSL', detours, addressKey },
  };
}
