import type { BrokerImage } from './types.ts';

interface Endpoint {
  readonly host: string;
  readonly port: number;
}

/** Parses the listeners of a registration, `CLIENTS://host:9092,SSL://[::1]:9093`, by name. */
export function readListeners(text: string): ReadonlyMap<string, Endpoint> {
  const endpoints = text.matchAll(/([^,:]+):\/\/(?:\[([^\]]*)\]|([^,:]*)):(\d+)/g);
  return new Map([...endpoints].map(([, name, v6, host, port]) => [name!, { host: v6 ?? host!, port: Number(port) }]));
}

/**
 * Returns the broker with its address for clients of a listener; undefined if it lacks that listener and must not be
 * advertised to them. A broker of an older release has one address for all listeners. Requests from nodes have the
 * listener '', and get that address.
 */
export function brokerFor(broker: BrokerImage, listener: string): BrokerImage | undefined {
  const { listeners } = broker;
  if (listeners === undefined || listeners.size === 0 || listener === '') return broker;
  const endpoint = listeners.get(listener);
  return endpoint === undefined ? undefined : { ...broker, ...endpoint };
}

/** All brokers that clients of a listener can reach. */
export function brokersFor(brokers: Iterable<BrokerImage>, listener: string): BrokerImage[] {
  return [...brokers].flatMap((broker) => brokerFor(broker, listener) ?? []);
}
