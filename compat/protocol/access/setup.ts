import type { ConnectionSecurity } from '../../../src/client/index.ts';
import type { SecurityProtocol } from '../../../src/config/index.ts';

export type Settings = Readonly<Record<string, string>>;

/** How a client connects. */
export interface Attempt extends ConnectionSecurity {
  /** The outcome is whether it may describe this topic, instead of who it is. */
  readonly topic?: string;
  /** Address of the server. Default: 127.0.0.1. */
  readonly host?: string;
}

/** One combination of settings, with clients that should and should not get in. */
export interface Setup {
  readonly name: string;
  readonly protocol: SecurityProtocol;
  /** Of its listener, without the prefix. */
  readonly settings: Settings;
  readonly clients: Readonly<Record<string, Attempt>>;
  /** Setups that name the same listener share it. Default: one of its own. */
  readonly listener?: string;
  /** ACLs for everyone on the topic of its clients. */
  readonly acls?: readonly { readonly host: string; readonly allows: boolean }[];
}

/** Setups that one server has at the same time. */
export interface SetupGroup {
  readonly name: string;
  /** Without the prefix of a listener. */
  readonly settings: Settings;
  /** System properties of Java. */
  readonly properties?: Settings;
  /** Users of SCRAM, with their passwords. */
  readonly users?: Settings;
  readonly setups: readonly Setup[];
}

/** Every pair of an entry of `first` and one of `second`, with their names joined. */
export function crossed<First, Second>(
  first: Readonly<Record<string, First>>,
  second: Readonly<Record<string, Second>>,
): (readonly [name: string, First, Second])[] {
  return Object.entries(first).flatMap(([a, one]) =>
    Object.entries(second).map(([b, other]) => [`${a}, ${b}`, one, other] as const),
  );
}

export function mapValues<From, To>(
  record: Readonly<Record<string, From>>,
  change: (value: From) => To,
): Record<string, To> {
  return Object.fromEntries(Object.entries(record).map(([name, value]) => [name, change(value)]));
}
