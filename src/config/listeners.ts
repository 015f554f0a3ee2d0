import { type Address, hostAndPort, isWildcard } from './addresses.ts';
import type { Given } from './given.ts';
import { ConfigError } from './names.ts';
import { splitList } from './values.ts';

export const SECURITY_PROTOCOLS = ['PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL'] as const;

/** Whether clients of a listener encrypt (SSL) and authenticate (SASL). */
export type SecurityProtocol = (typeof SECURITY_PROTOCOLS)[number];

/** One entry of Kafka's `listeners`; the host is '*' when it is omitted. */
interface Listener extends Address {
  readonly name: string;
}

/** A listener for clients. */
export interface ListenerOptions {
  /** The name in upper case. */
  readonly name: string;
  readonly protocol: SecurityProtocol;
  /** The address to listen on; host '*' means all addresses, port 0 any free port. */
  readonly address: Address;
  /** The address that clients of this listener get; port null means the port that was bound. */
  readonly advertised: { readonly host: string; readonly port: number | null };
}

/** Kafka's usual name for the listener between controllers. */
const CONTROLLER = 'CONTROLLER';

/** The address of the first listener for clients; undefined when `listeners` is not set. Throws ConfigError. */
export function clientListener(given: Given): Address | undefined {
  return clientListeners(given, 'listeners')?.[0];
}

/**
 * The address of this node for clients of the first listener in `advertised.listeners`; undefined when that is not set.
 * Throws ConfigError.
 */
export function advertisedListener(given: Given): Address | undefined {
  const advertised = clientListeners(given, 'advertised.listeners');
  const served = clientListeners(given, 'listeners')?.[0]?.name;
  return advertised?.find((listener) => listener.name === served) ?? advertised?.[0];
}

/** The listener for controllers, which is Kafka's closest equivalent of a Raft address. */
export function controllerListener(given: Given): Address | undefined {
  const listener = listenersOf(given, 'listeners').find((each) => isForControllers(given, each));
  return listener === undefined ? undefined : { host: listener.host, port: listener.port };
}

/**
 * All listeners for clients. `first` is the resolved address of the first one, to which other settings contribute.
 * `boundHost` is the host of those that name none.
 */
export function allListeners(
  given: Given,
  first: Pick<ListenerOptions, 'address' | 'advertised'>,
  boundHost = '*',
): readonly ListenerOptions[] {
  const [own, ...others] = clientListeners(given, 'listeners') ?? [];
  const firstName = own?.name ?? 'PLAINTEXT';
  const advertised = clientListeners(given, 'advertised.listeners') ?? [];
  const unknown = advertised.find(({ name }) => firstName !== name && !others.some((other) => other.name === name));
  if (others.length > 0 && unknown !== undefined) {
    throw new ConfigError(
      `Invalid value for ${given.label('advertised.listeners')}: ${given.label('listeners')} has no listener ${unknown.name}.`,
    );
  }
  return [
    { name: firstName, protocol: protocolOf(given, firstName), ...first },
    ...others.map(({ name, host, port }) => {
      const named = advertised.find((each) => each.name === name);
      if (named !== undefined && isWildcard(named.host)) {
        throw new ConfigError(
          `Invalid value for ${given.label('advertised.listeners')}: ${name} must name a host that clients can connect to.`,
        );
      }
      const bound = { host: isWildcard(host) ? first.advertised.host : host, port: port || null };
      const told = named === undefined ? bound : { host: named.host, port: named.port };
      return {
        name,
        protocol: protocolOf(given, name),
        address: { host: host === '*' ? boundHost : host, port },
        advertised: told,
      };
    }),
  ];
}

export function clientListeners(given: Given, setting: string): readonly Listener[] | undefined {
  if (!given.has(setting)) return undefined;
  const listeners = listenersOf(given, setting).filter((listener) => !isForControllers(given, listener));
  const refuse = (reason: string): ConfigError =>
    new ConfigError(`Invalid value "${given.text(setting)}" for ${given.label(setting)}: ${reason}`);
  if (listeners.length === 0) throw refuse('it names no listener for clients, and every node serves clients.');
  const twice = listeners.find(({ name }, index) => listeners.findIndex((other) => other.name === name) < index);
  if (twice !== undefined) throw refuse(`it names the listener ${twice.name} twice.`);
  return listeners;
}

function isForControllers(given: Given, { name }: Listener): boolean {
  const names = given.items('controller.listener.names').map((each) => each.toUpperCase());
  return name === CONTROLLER || names.includes(name);
}

/**
 * The protocol of a listener: what listener.security.protocol.map assigns to its name, or else the protocol of that
 * name.
 */
function protocolOf(given: Given, name: string): SecurityProtocol {
  const mapped = protocolMap(given.text('listener.security.protocol.map') ?? '').get(name) ?? name;
  const protocol = SECURITY_PROTOCOLS.find((known) => known === mapped);
  if (protocol !== undefined) return protocol;
  const setting = given.label('listener.security.protocol.map');
  throw new ConfigError(
    `The listener ${name} has no protocol: add ${name}:PROTOCOL to ${setting}, where PROTOCOL is ${SECURITY_PROTOCOLS.join(', ')}.`,
  );
}

/** The entries of listener.security.protocol.map, in capitals. Of two for one name the first counts. */
export function protocolMap(text: string): ReadonlyMap<string, string> {
  const map = new Map<string, string>();
  for (const pair of splitList(text.toUpperCase())) {
    const [name = '', protocol = ''] = pair.split(/\s*:\s*/);
    if (!map.has(name)) map.set(name, protocol);
  }
  return map;
}

/**
 * Completes the user's listener.security.protocol.map with the entries of `defaults`, which are those of --secure. The
 * map of Kafka's own server.properties is nobody's choice, and would leave every port open.
 */
export function completedProtocolMap(own: string, defaults: string): string {
  const entries = [...protocolMap(own)];
  const isStock =
    entries.length === SECURITY_PROTOCOLS.length + 1 &&
    entries.every(([name, protocol]) => protocol === (name === CONTROLLER ? 'PLAINTEXT' : name));
  const merged = new Map([
    ...protocolMap(defaults),
    ...entries.filter(([, protocol]) => !isStock || protocol !== 'PLAINTEXT'),
  ]);
  return [...merged].map((entry) => entry.join(':')).join(',');
}

export function listenersOf(given: Given, setting: string): readonly Listener[] {
  const label = given.label(setting);
  return given.items(setting).map((text) => {
    const [, name = '', address = ''] = /^([\w.-]+):\/\/(.*)$/.exec(text) ?? [];
    const found = hostAndPort(address.startsWith(':') && !address.startsWith('::') ? `*${address}` : address);
    if (found === undefined) {
      throw new ConfigError(
        `Invalid value "${text}" for ${label}: it must be a list of listeners like PLAINTEXT://host:port.`,
      );
    }
    return { name: name.toUpperCase(), ...found };
  });
}
