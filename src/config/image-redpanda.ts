import { formatAddress } from '../base/index.ts';
import { type Address, isWildcard, parseHost } from './addresses.ts';
import type { Seeds } from './image-seeds.ts';
import type { KafkaProperty } from './kafka-properties.ts';
import { ConfigError } from './names.ts';
import { splitList, unquoted } from './values.ts';

type Environment = Readonly<Record<string, string | undefined>>;
type Flag = readonly [name: string, value: string];
interface Read {
  readonly properties: KafkaProperty[];
  readonly warnings: string[];
  readonly seeds?: Seeds | undefined;
}

/** The flags with addresses, each with the variable that it overrides and its default port. */
const ADDRESSES = {
  '--kafka-addr': ['REDPANDA_KAFKA_ADDRESS', 9092],
  '--advertise-kafka-addr': ['REDPANDA_ADVERTISE_KAFKA_ADDRESS', 9092],
  '--rpc-addr': ['REDPANDA_RPC_ADDRESS', 33_145],
  '--advertise-rpc-addr': ['REDPANDA_ADVERTISE_RPC_ADDRESS', 33_145],
  '--seeds': ['REDPANDA_SEEDS', 33_145],
  '--schema-registry-addr': ['REDPANDA_SCHEMA_REGISTRY_ADDRESS', 8081],
} as const;
const SETTINGS: ReadonlyMap<string, string> = new Map([
  ['--node-id', 'node.id'],
  ['--set auto_create_topics_enabled', 'auto.create.topics.enable'],
  ['--set default_topic_partitions', 'num.partitions'],
  ['--set default_topic_replications', 'default.replication.factor'],
  ['--set group_initial_rebalance_delay', 'group.initial.rebalance.delay.ms'],
  ['--set kafka_batch_max_bytes', 'message.max.bytes'],
  ['--set log_retention_ms', 'log.retention.ms'],
  ['--set log_segment_size', 'log.segment.bytes'],
]);
/** What tunes Redpanda's process or switches on what is always on here, and so changes nothing for Kafka clients. */
const WITHOUT_EFFECT = [
  /^--(smp|cpuset|(reserve-|lock-)?memory|overprovisioned|thread-affinity|mbind|unsafe-bypass-fsync)=/,
  /^--(mode|check|tune|timeout|install-dir|verbose|(default|logger)-log-level|(advertise-)?pandaproxy-addr)=/,
  /^--set (developer_mode|empty_seed_starts_cluster|enable_(idempotence|transactions|metrics_reporter)|(rpk|pandaproxy\w*)\.\S+)=/,
  /^--set (enable_sasl|kafka_enable_authorization)=false$/,
];
const INSTEAD = 'Remove it, and set what you need with CHRONIK_ variables (docs/configuration.md, docs/security.md).';

/**
 * The words after `redpanda start`; undefined for another command. Redpanda's entry point splits its arguments at
 * blanks, so compose files have items such as "--smp 1".
 */
export function redpandaArguments(args: readonly string[]): readonly string[] | undefined {
  const line = args.join(' ').trim();
  const start = /^redpanda\s+start(\s|$)|^start(?=.*\s--(smp|mode|overprovisioned|(advertise-)?kafka-addr)\b)/s.exec(
    line,
  );
  return start === null ? undefined : (line.slice(start[0].length).match(/\S+/g) ?? []);
}

/** Translates the flags of `redpanda start` and their variables to Kafka's settings. Throws ConfigError. */
export function readRedpanda(words: readonly string[] | undefined, environment: Environment): Read {
  const known: string[] = Object.values(ADDRESSES).map(([variable]) => variable);
  if (words === undefined && !known.some((variable) => environment[variable])) return { properties: [], warnings: [] };
  const flags = flagsOf(words ?? []);
  const { properties, warnings, seeds } = readAddresses(flags, environment);
  const unused = Object.keys(environment).filter((name) => /^(REDPANDA|RP)_/.test(name) && !known.includes(name));
  for (const [label, value] of flags) {
    const name = SETTINGS.get(label);
    if (name !== undefined) properties.push({ name, value, label });
    else if (WITHOUT_EFFECT.some((pattern) => pattern.test(`${label}=${value}`))) unused.push(label);
    else if (!(label in ADDRESSES)) throw new ConfigError(`Cannot use ${label} of redpanda start. ${INSTEAD}`);
  }
  if (unused.length > 0) warnings.push(`These options for Redpanda have no effect: ${unused.join(', ')}.`);
  warnings.push("Redpanda's admin API and Pandaproxy are not served. Check health with rpk cluster health.");
  return { properties, warnings, seeds };
}

/** A property counts as a flag of its own: `--set redpanda.a=1` is named `--set a`. */
function flagsOf(words: readonly string[]): Flag[] {
  const flags: Flag[] = [];
  const split = (text: string): string[] => unquoted(text).split(/=(.*)/s);
  for (let at = 0; at < words.length; at++) {
    const [name = '', inline] = split(words[at]!);
    const value = unquoted(inline ?? (words[at + 1]?.startsWith('-') === false ? words[++at]! : ''));
    const [key = '', setTo = ''] = split(value);
    if (name === '--set') flags.push([`--set ${key.replace(/^redpanda\./, '')}`, setTo]);
    else if (name !== '--') flags.push([name === '-s' ? '--seeds' : name, value]);
  }
  return flags;
}

interface Listener extends Address {
  readonly name: string;
}

function readAddresses(flags: readonly Flag[], environment: Environment): Read {
  const read = (flag: keyof typeof ADDRESSES, fallback = ''): Listener[] => {
    const [variable, port] = ADDRESSES[flag];
    const values = flags.filter(([name]) => name === flag).map(([, value]) => value);
    return splitList(values.join() || environment[variable] || fallback).map((text) => listenerOf(text, flag, port));
  };
  const forRaft = (each: Listener): Listener => ({ ...each, name: 'CONTROLLER' });
  const address = ({ host, port }: Address): string => formatAddress(host, port);
  const url = (each: Listener): string => `${each.name}://${address(each)}`;
  const kafka = read('--kafka-addr', '0.0.0.0');
  const listeners = [...kafka, ...read('--rpc-addr', '0.0.0.0').map(forRaft)];
  const named = read('--advertise-kafka-addr');
  const advertised = [...(named.length > 0 ? named : kafka), ...read('--advertise-rpc-addr').map(forRaft)].map(
    (each) => (isWildcard(each.host) ? { ...each, host: '127.0.0.1' } : each),
  );
  const [own] = [...read('--advertise-rpc-addr'), ...read('--rpc-addr')];
  const [registry, ...others] = read('--schema-registry-addr', '0.0.0.0').map(({ port }) => port);
  const properties = [
    { name: 'listeners', value: listeners.map(url).join(), label: '--kafka-addr' },
    { name: 'advertised.listeners', value: advertised.map(url).join(), label: '--advertise-kafka-addr' },
    {
      name: 'listener.security.protocol.map',
      value: listeners.map(({ name }) => `${name}:PLAINTEXT`).join(),
      label: '--kafka-addr',
    },
    { name: 'controller.quorum.bootstrap.servers', value: read('--seeds').map(address).join(), label: '--seeds' },
    { name: 'schema.registry.port', value: String(registry ?? ''), label: '--schema-registry-addr' },
  ];
  return {
    properties: properties.filter(({ value }) => value !== ''),
    seeds: own && { own, seeds: read('--seeds') },
    warnings: others.map(
      (port) => `Port ${port} of --schema-registry-addr is not served. Publish the first instead: ${port}:${registry}.`,
    ),
  };
}

/** Parses `[name://]host[:port][|authentication]`. */
function listenerOf(text: string, flag: string, defaultPort: number): Listener {
  const [, name = 'PLAINTEXT', address = '', method = 'none'] = /^(?:(.+):\/\/)?([^|]*)(?:\|(.*))?$/.exec(text) ?? [];
  if (method !== 'none') throw new ConfigError(`Cannot use |${method} in ${flag} of redpanda start. ${INSTEAD}`);
  const { host, port } = parseHost(address, flag);
  return { name: name.toUpperCase(), host, port: port ?? defaultPort };
}
