import { readFileSync } from 'node:fs';
import type { Logger } from '../base/index.ts';
import { ConfigError, parseServerOptions, type ServerOptions } from '../config/index.ts';

/** A topic that is created when the server starts. */
export interface ChronikTopic {
  readonly name: string;
  /** Number of partitions. Default: the broker setting `num.partitions`. */
  readonly partitions?: number;
  /** Topic settings by their Kafka names, e.g. { 'cleanup.policy': 'compact' }. */
  readonly configs?: Readonly<Record<string, string | number | boolean>>;
}

export interface ChronikOptions {
  /**
   * 'memory' (the default): all data is lost when the server stops. `{ folder }`: data is durable in this folder, and
   * available again after the next start.
   */
  readonly storage?: 'memory' | { readonly folder: string };
  /**
   * Address to listen on and to advertise to clients. Default 127.0.0.1. With '0.0.0.0' or '*', localhost is
   * advertised.
   */
  readonly host?: string;
  /** Address to advertise to clients instead of `host`: a host, or host:port if the port is mapped. */
  readonly advertisedAddress?: string;
  /** Port for Kafka clients. Default 0: a free port. */
  readonly port?: number;
  /** Port of /metrics and /health; 0: a free port. Default: neither is served. */
  readonly metricsPort?: number;
  /** Port of the console, search, SQL and the schema registry; 0: a free port. Default: none is served. */
  readonly consolePort?: number;
  /** Broker settings by their Kafka names, e.g. { 'num.partitions': 3 }. */
  readonly settings?: Readonly<Record<string, string | number | boolean>>;
  /** Topics to create before `start` resolves. Existing topics are not changed. */
  readonly topics?: readonly (string | ChronikTopic)[];
  /** Receives the log messages. Default: none are written. */
  readonly logger?: Logger;
  /**
   * Time limit for `stop` in milliseconds, after which it rejects. Acknowledged records are not lost then. Default: no
   * limit.
   */
  readonly stopTimeoutMs?: number;
  /**
   * Called once if the server fails (a disk error, a broken invariant). Default: the error is thrown as an uncaught
   * exception.
   */
  readonly onFatal?: (error: Error) => void;
}

/** Converts the options to command-line arguments, and parses and validates these. Throws ConfigError. */
export function serverOptions(
  { host, advertisedAddress, port, metricsPort = -1, consolePort = -1, settings = {}, storage }: ChronikOptions,
  more: readonly string[] = ['standalone'],
  defaults?: ReadonlyMap<string, string>,
): ServerOptions {
  const args = ['--metrics-port', String(metricsPort), '--search-port', String(consolePort)];
  // The defaults must not override `listeners`, Kafka's setting for host and port.
  const { listeners } = settings;
  if (host !== undefined || listeners === undefined) args.push('--bind-addr', host ?? '127.0.0.1');
  if (port !== undefined || listeners === undefined) args.push('--kafka-port', String(port ?? 0));
  if (advertisedAddress !== undefined) args.push('--advertised-addr', advertisedAddress);
  if (typeof storage === 'object') args.push('--data-dir', storage.folder);
  for (const [name, value] of Object.entries(settings)) args.push('--set', `${name}=${value}`);
  const command = parseServerOptions([...args, ...more], {}, (path) => readFileSync(path), undefined, defaults);
  if (command.kind !== 'run') throw new ConfigError('These options start no server.');
  return command.options;
}
