import { formatAddress } from '../base/index.ts';
import { type Address, isWildcard, type Peer, parseHost } from './addresses.ts';
import { contradictions } from './contradictions.ts';
import { dataFolder, doubtfulFolder } from './data-folder.ts';
import { boundHost, defaultClientHost, firstListenerHost } from './default-hosts.ts';
import { readEnvironment, variablesOfKafka } from './environment.ts';
import { type FileSettings, readFileSettings } from './file.ts';
import { Given } from './given.ts';
import { helpText, settingsHelpText } from './help.ts';
import { addressWarnings, advertisedContainer, hasData, volumeWarnings, withImageDefaults } from './image-defaults.ts';
import { imageDoubts } from './image-doubts.ts';
import { redpandaArguments } from './image-redpanda.ts';
import { seededMembers } from './image-seeds.ts';
import { readImageVariables } from './image-variables.ts';
import { quorumMembers, USED_FROM_KAFKA } from './kafka-properties.ts';
import {
  advertisedListener,
  allListeners,
  clientListener,
  completedProtocolMap,
  controllerListener,
  type ListenerOptions,
} from './listeners.ts';
import { loneMember } from './lone-member.ts';
import { advertisedHost, type Members, namedPeers, onOneHost, ownId, resolveMembers } from './members.ts';
import { withMemoryDefaults } from './memory-plan.ts';
import { ConfigError } from './names.ts';
import { brokerSchema } from './schema/index.ts';
import { fileKey } from './secret-file.ts';
import { assign, type Command, type RecoverRequest, readArguments } from './sources.ts';

/** The resolved options with which a server starts. */
export interface ServerOptions {
  readonly mode: 'standalone' | 'cluster';
  readonly nodeId: number;
  /** The node whose further event loop this is. */
  readonly owner?: number;
  /** The data folder of that node. */
  readonly nodeDataDir?: string;
  /** The number of event loops that the node runs. Missing: 1. */
  readonly loops?: number;
  /** See LoopKey; only for a standalone node with further event loops whose clients must log in. */
  readonly loopKey?: { readonly ca: string; readonly cert: string; readonly key: string } | undefined;
  /** The address to listen on for Kafka clients; host '*' means all addresses, port 0 any free port. */
  readonly kafka: Address;
  /** The address that clients get; port null means the port that was bound. */
  readonly advertised: { readonly host: string; readonly port: number | null };
  /** All listeners for clients. `kafka` and `advertised` are those of the first one. */
  readonly listeners: readonly ListenerOptions[];
  readonly dataDir: string;
  /** Null: disabled; 0: any free port. */
  readonly metricsPort: number | null;
  readonly searchPort: number | null;
  /** Port for SQL in PostgreSQL's protocol; null if it is off. */
  readonly postgresPort: number | null;
  /** The address to listen on for other nodes; null when standalone. */
  readonly raft: Address | null;
  /** All configured members including this node, by node id; empty when standalone. */
  readonly peers: readonly Peer[];
  readonly bootstrap: boolean;
  readonly logLevel: string;
  readonly logFormat: 'auto' | 'json' | 'pretty';
  readonly configFile: string | null;
  /** The values of all broker settings that were set, by name: the static level of LiveConfig. */
  readonly settings: ReadonlyMap<string, string>;
  /** The settings that the user gave a value, each with its name as it was written and its location. */
  readonly labels?: ReadonlyMap<string, string>;
  /** Lines for the log, about settings that have no effect, are not used or look like a mistake. */
  readonly warnings: readonly string[];
}

export type ParsedCommand =
  | { readonly kind: 'run'; readonly options: ServerOptions }
  | { readonly kind: 'check'; readonly options: ServerOptions; readonly format: 'text' | 'json' }
  | { readonly kind: 'recover'; readonly options: ServerOptions; readonly request: RecoverRequest }
  | { readonly kind: 'print'; readonly text: string }
  | { readonly kind: 'version' };

/**
 * Parses the command line and resolves the options. In order of precedence: flags, CHRONIK_* variables, in a container
 * KAFKA_*, the configuration file, defaults. Does no I/O itself: `readFile` returns the configuration file as bytes or
 * text, and `hostName` is the name of the machine. `defaults` replace those of the schema. Throws ConfigError with one
 * line for the user.
 */
export function parseServerOptions(
  args: readonly string[],
  environment: Readonly<Record<string, string | undefined>>,
  readFile: (path: string) => Uint8Array | string,
  hostName = 'localhost',
  defaults: ReadonlyMap<string, string> = new Map(),
): ParsedCommand {
  const redpanda = environment['CHRONIK_CONTAINER'] === 'true' ? redpandaArguments(args) : undefined;
  const line = readArguments(redpanda === undefined ? args : []);
  if (line.command === 'version') return { kind: 'version' };
  if (line.command === 'help')
    return { kind: 'print', text: line.topic === 'settings' ? settingsHelpText() : helpText() };
  const variables = readEnvironment(environment, readFile);
  const given = new Given();
  given.addBelow('flags', line.assignments);
  given.addBelow('variables', variables.assignments);
  const image = given.flag('container') ? readImageVariables(environment, readFile, hostName, redpanda) : undefined;
  const volumes = image === undefined ? [] : volumeWarnings(image, given, readFile);
  if (image !== undefined) given.addBelow('variables', withImageDefaults(image, given, readFile));
  const configFile = given.text('config');
  let file: FileSettings | undefined;
  if (configFile !== null) {
    file = readFileSettings(readConfigFile(configFile, readFile), configFile);
    given.addBelow('file', file.assignments);
  } else if (line.command === 'start') {
    throw new ConfigError(
      'The command start runs what a file says: name it, as in start --config cluster.toml. Without a file, leave the command out.',
    );
  }
  // Only a Kafka configuration has a listener for controllers. Its quorum settings then name the members, whichever
  // source they come from.
  const isKafka =
    file?.isKafka === true || (image?.assignments.length ?? 0) > 0 || controllerListener(given) !== undefined;
  const seeded = image?.seeds && seededMembers(image.seeds, given);
  if (isKafka) given.addBelow('file', seeded?.assignments ?? quorumMembers(given));
  const doubts = image === undefined ? [] : imageDoubts(given, environment, readFile, hostName);
  if (image?.defaultHost) given.addBelow('defaults', advertisedContainer(given, image.defaultHost));
  const labels = new Map(
    [...given.all()].flatMap(({ setting, value, label }) => (value === '' ? [] : [[setting.name, label] as const])),
  );
  const protocols = 'listener.security.protocol.map';
  if (defaults.has(protocols) && [...given.all()].some(({ setting }) => setting.name === protocols))
    given.amend(protocols, completedProtocolMap(given.text(protocols) ?? '', defaults.get(protocols)!));
  given.addBelow(
    'defaults',
    [...defaults].map(([name, value]) => assign(name, value, name, (each) => each)),
  );
  const warnings = [
    ...variables.warnings,
    ...(image?.warnings ?? variablesOfKafka(environment)),
    ...volumes,
    ...(seeded === undefined ? [] : [seeded.warning]),
    ...(image?.defaultHost ? addressWarnings(given, image.defaultHost, readFile) : []),
    ...(file?.warnings ?? []),
    ...given.unused,
  ];
  const resolved = resolveOptions(given, line.command, { isKafka, warnings }, hostName);
  const zooKeeper = image?.zooKeeper ?? file?.zooKeeper;
  const isAlone = resolved.mode === 'standalone' && (isKafka || zooKeeper !== undefined);
  const lone = isAlone ? loneMember(given, zooKeeper, hostName) : undefined;
  if (lone !== undefined) doubts.push(lone);
  // A server that has run before keeps starting.
  if (doubts.length > 0 && !hasData(resolved.dataDir, readFile)) throw new ConfigError(doubts.join(' '));
  const options = { ...resolved, labels, warnings: [...resolved.warnings, ...doubts] };
  if (line.recover !== undefined) return { kind: 'recover', options, request: line.recover };
  return line.check === undefined ? { kind: 'run', options } : { kind: 'check', options, format: line.check };
}

function readConfigFile(path: string, readFile: (path: string) => Uint8Array | string): Uint8Array {
  try {
    const content = readFile(path);
    return typeof content === 'string' ? Buffer.from(content) : content;
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    throw new ConfigError(`Cannot read the configuration file ${path}: ${reason}.`, { cause: error });
  }
}

function resolveOptions(
  given: Given,
  command: Command,
  sources: { readonly isKafka: boolean; readonly warnings: readonly string[] },
  hostName: string,
): ServerOptions {
  const peers = namedPeers(given);
  if (command === 'raft-cluster' && given.text('cluster.enabled') === 'false') {
    throw new ConfigError(
      `Conflict: the command raft-cluster joins a cluster and ${given.label('cluster.enabled')} is false. Remove one of them.`,
    );
  }
  const clustered =
    command === 'raft-cluster' ||
    given.flag('cluster.enabled') ||
    (command === 'start' && peers.length > 0 && given.text('cluster.enabled') === null);
  checkTimes(given);
  const members = clustered ? resolveMembers(given, peers, hostName) : undefined;
  const nodeId = members?.nodeId ?? ownId(given) ?? 1;
  const named = kafkaAddress(given, members);
  const advertised = advertisedAddress(given, named, members);
  const isNamed = given.has('bind.addr') || given.has('listeners');
  const kafka = isNamed ? named : { ...named, host: defaultClientHost(given, advertised.host, members?.others ?? []) };
  const options: ServerOptions = {
    mode: clustered ? 'cluster' : 'standalone',
    nodeId,
    kafka,
    advertised,
    listeners: allListeners(given, { address: kafka, advertised }, boundHost(given)),
    dataDir: dataFolder(given, members),
    metricsPort: derivedPort(given, 'metrics.port', kafka.port, 1000),
    searchPort: derivedPort(given, 'search.port', kafka.port, 2000),
    postgresPort: given.has('postgres.port') ? derivedPort(given, 'postgres.port', kafka.port, 0) : null,
    raft: members?.raft ?? null,
    peers: members === undefined ? [] : allMembers(members, kafka),
    bootstrap: given.flag('bootstrap'),
    logLevel: given.text('log.level') ?? 'info',
    logFormat: (given.text('log.format') ?? 'auto') as ServerOptions['logFormat'],
    configFile: given.text('config'),
    settings: new Map(),
    warnings: [...sources.warnings, ...warnings(given, members, hostName, sources.isKafka)],
  };
  checkPorts(options, members);
  return {
    ...options,
    ...withMemoryDefaults({ settings: staticSettings(given, options), warnings: options.warnings }),
  };
}

/**
 * Requires an election timeout of at least two heartbeat intervals: followers replace a leader that they do not hear
 * for one timeout, so it must send more than one heartbeat in that time.
 */
function checkTimes(given: Given): void {
  const [heartbeat, election] = ['raft.heartbeat.interval.ms', 'raft.election.timeout.ms'] as const;
  const timeOf = (name: string): number => given.number(name) ?? Number(brokerSchema.get(name)!.defaultValue);
  if (timeOf(election) < 2 * timeOf(heartbeat)) {
    throw new ConfigError(
      `Conflict: ${given.label(election)} (${timeOf(election)}) must be at least twice ${given.label(heartbeat)} (${timeOf(heartbeat)}).`,
    );
  }
}

function kafkaAddress(given: Given, members: Members | undefined): Address {
  const listener = clientListener(given);
  const asked = given.number('kafka.port') ?? listener?.port;
  const named = members?.own?.kafkaPort ?? undefined;
  if (asked !== undefined && named !== undefined && asked !== named && !saysAdvertisedPort(given)) {
    const label = given.label(given.has('kafka.port') ? 'kafka.port' : 'listeners');
    throw new ConfigError(
      `Conflict: ${label} says port ${asked}, but the peers find node ${members!.nodeId} at ${named}. Make them equal, or set advertised.port where a port is mapped.`,
    );
  }
  const port = asked ?? named ?? members?.kafkaPortDefault ?? 9092;
  if (port > 65_535) {
    throw new ConfigError(`Node ${members!.nodeId} shares its host with other members: set kafka.port for it.`);
  }
  return { host: firstListenerHost(given), port };
}

function saysAdvertisedPort(given: Given): boolean {
  const address = given.text('advertised.addr');
  return (
    given.has('advertised.port') ||
    given.has('advertised.listeners') ||
    (address !== null && parseHost(address, given.label('advertised.addr')).port !== null)
  );
}

function advertisedAddress(given: Given, kafka: Address, members: Members | undefined): ServerOptions['advertised'] {
  const port = given.number('advertised.port');
  const own = members?.own;
  const address = given.text('advertised.addr');
  if (address !== null) {
    const label = given.label('advertised.addr');
    const parsed = parseHost(address, label);
    refuseWildcard(parsed.host, address, label);
    const said = given.outranks('advertised.addr', 'advertised.port') ? (parsed.port ?? port) : (port ?? parsed.port);
    return { host: parsed.host, port: said ?? own?.kafkaPort ?? (kafka.port || null) };
  }
  const listener = advertisedListener(given);
  if (listener !== undefined) {
    refuseWildcard(listener.host, given.text('advertised.listeners')!, given.label('advertised.listeners'));
    return { host: listener.host, port: port ?? listener.port };
  }
  const bound = isWildcard(kafka.host) ? (members?.host ?? 'localhost') : kafka.host;
  return { host: own?.host ?? bound, port: port ?? own?.kafkaPort ?? (kafka.port || null) };
}

function refuseWildcard(host: string, value: string, label: string): void {
  if (!isWildcard(host)) return;
  throw new ConfigError(`Invalid value "${value}" for ${label}: it must name a host that clients can connect to.`);
}

function derivedPort(given: Given, name: string, kafkaPort: number, distance: number): number | null {
  const port = given.number(name);
  if (port !== null) return port < 0 ? null : port;
  if (kafkaPort === 0) return 0;
  if (kafkaPort + distance > 65_535) {
    throw new ConfigError(
      `${name} would be kafka.port + ${distance} = ${kafkaPort + distance}, which is no port: set ${name} (from 0 to 65535, or -1 for none).`,
    );
  }
  return kafkaPort + distance;
}

function allMembers(members: Members, kafka: Address): readonly Peer[] {
  const { nodeId, host, raft } = members;
  const self = members.own ?? { nodeId, host, raftPort: raft.port, kafkaPort: kafka.port };
  return [self, ...members.others].sort((a, b) => a.nodeId - b.nodeId);
}

/** Rejects a port that this node uses twice, or that another member on the same host uses. */
function checkPorts(options: ServerOptions, members: Members | undefined): void {
  const taken = new Map<number, string>();
  const take = (port: number | null | undefined, owner: string): void => {
    if (port === null || port === undefined || port === 0) return;
    const other = taken.get(port);
    if (other !== undefined) {
      throw new ConfigError(`Conflict: port ${port} is both ${other} and ${owner}. Set one of them to another port.`);
    }
    taken.set(port, owner);
  };
  take(options.kafka.port, 'kafka.port');
  for (const { name, address } of options.listeners.slice(1)) take(address.port, `the listener ${name}`);
  take(members?.raft.port, 'the Raft port');
  take(options.metricsPort, 'metrics.port');
  take(options.searchPort, 'search.port');
  take(options.postgresPort, 'postgres.port');
  // A mapped port means that this node has a network of its own, where it cannot conflict with other members.
  const mapped = options.advertised.port !== options.kafka.port;
  for (const peer of members?.others ?? []) {
    if (mapped || !onOneHost(peer.host, members!.host)) continue;
    take(peer.kafkaPort, `the Kafka port of node ${peer.nodeId} on this host`);
    take(peer.raftPort, `the Raft port of node ${peer.nodeId} on this host`);
  }
}

const CLUSTER_ONLY = ['cluster.peers', 'raft.peers', 'raft.addr', 'raft.port', 'bootstrap'];

function warnings(
  given: Given,
  members: Members | undefined,
  hostName: string,
  isKafkaFile: boolean,
): readonly string[] {
  const lines: string[] = [];
  for (const { setting, label, value } of given.all()) {
    // The connections between nodes have settings of their own, which is no surprise as long as none are asked for.
    const asksForSecurity = setting.name === 'security.inter.broker.protocol' && value !== 'PLAINTEXT';
    if (!setting.works && (asksForSecurity || !(isKafkaFile && USED_FROM_KAFKA.has(setting.name))))
      lines.push(
        `${placed(label, setting.type === 'password' ? '(hidden)' : value)} has no effect. ${setting.documentation}`,
      );
  }
  lines.push(...doubtfulFolder(given), ...contradictions(given));
  if (members === undefined) {
    const unused = CLUSTER_ONLY.filter((name) => given.has(name) && given.text(name) !== 'false');
    for (const name of unused) {
      lines.push(
        `${given.label(name)} is not used: this node runs alone. Set cluster.enabled = true, or start it as raft-cluster, to join its peers.`,
      );
    }
    return lines;
  }
  if (given.has('wal.sync.enable') && given.text('wal.sync.enable') === 'false') {
    lines.push(
      `${given.label('wal.sync.enable')} leaves votes and metadata unsynced: the power failure of one node can lose records and make replicas differ. For speed, set write.caching on topics instead.`,
    );
  }
  if (members.sharesHost) {
    const chosen = [
      ...(given.has('data.dir') || given.has('log.dirs') || given.has('log.dir')
        ? []
        : [`data.dir ./data-${members.nodeId}`]),
      ...(given.has('kafka.port') || given.has('listeners') || members.own?.kafkaPort
        ? []
        : [`kafka.port ${members.kafkaPortDefault}`]),
    ];
    if (chosen.length > 0) lines.push(`Other members share this host: this one takes ${chosen.join(' and ')}.`);
  }
  if (
    advertisedHost(given) === undefined &&
    members.own === undefined &&
    members.host === hostName &&
    hostName !== 'localhost'
  ) {
    lines.push(`advertised.addr is not set: clients and peers are told this machine's name, ${hostName}.`);
  }
  return lines;
}

/** Formats `name = value (location)`, where the location is a line of a file, if any. */
function placed(label: string, value: string): string {
  const [name, place] = label.split(' in ');
  return place === undefined ? `${name} = ${value}` : `${name} = ${value} (${place})`;
}

/** The settings that were given, and the resolved options under the names of both Chronik and Kafka. */
function staticSettings(given: Given, options: ServerOptions): ReadonlyMap<string, string> {
  const settings = new Map<string, string>();
  for (const { setting, value, file } of given.all()) {
    settings.set(setting.name, value);
    if (file !== undefined) settings.set(fileKey(setting.name), file);
  }
  settings.set('node.id', String(options.nodeId));
  settings.set('broker.id', String(options.nodeId));
  settings.set('data.dir', options.dataDir);
  settings.set('log.dirs', options.dataDir);
  settings.set('log.dir', options.dataDir);
  settings.set('kafka.port', String(options.kafka.port));
  // `chronik cluster` asks the brokers for it.
  const own = options.peers.find(({ nodeId }) => nodeId === options.nodeId);
  if (own !== undefined && !given.has('raft.port')) settings.set('raft.port', String(own.raftPort));
  const listeners = options.listeners.map(({ name, address: { host, port } }) =>
    listenerText(name, host === '*' ? '' : host, port),
  );
  settings.set('listeners', listeners.join(','));
  if (options.advertised.port !== null) {
    const told = options.listeners.flatMap(({ name, advertised: { host, port } }) =>
      port === null ? [] : [listenerText(name, host, port)],
    );
    settings.set('advertised.listeners', told.join(','));
  }
  return settings;
}

function listenerText(name: string, host: string, port: number): string {
  return `${name}://${formatAddress(host, port)}`;
}
