import type { Given } from './given.ts';
import { mountsOf, textOf } from './image-defaults.ts';
import { APACHE_PROPERTIES, type ReadFile } from './image-files.ts';
import { controllerListener } from './listeners.ts';
import { namedPeers, ownId } from './members.ts';

type Environment = Readonly<Record<string, string | undefined>>;

/** Variables of the images of wurstmeister and Spotify, each with its replacement and the settings that make it needless. */
const VARIABLES: Readonly<Record<string, readonly string[]>> = {
  HOSTNAME_COMMAND: ['KAFKA_ADVERTISED_HOST_NAME', 'advertised.addr', 'advertised.listeners'],
  PORT_COMMAND: ['KAFKA_ADVERTISED_PORT', 'advertised.port', 'advertised.listeners'],
  BROKER_ID_COMMAND: ['KAFKA_BROKER_ID', 'broker.id', 'node.id'],
  RACK_COMMAND: ['KAFKA_BROKER_RACK', 'broker.rack'],
  ADVERTISED_HOST: [
    'KAFKA_ADVERTISED_HOST_NAME, and other settings likewise',
    'advertised.addr',
    'advertised.listeners',
  ],
};
/** Files that other images complete with defaults and variables, each by rules of its own. */
const PROPERTIES = ['/opt/kafka', '/opt/bitnami/kafka', '/kafka'].flatMap((home) => [
  `${home}/config/server.properties`,
  `${home}/config/kraft/server.properties`,
]);
/** Confluent's image reads these only if the command names them, and then needs no variables. */
const NAMED_PROPERTIES = ['/etc/kafka/server.properties', '/etc/kafka/kraft/server.properties'];
const REDPANDA_FILES = ['/etc/redpanda/redpanda.yaml', '/etc/redpanda/.bootstrap.yaml'];
const INIT_SCRIPTS = '/docker-entrypoint-initdb.d';

/** What another image would use and this one does not, so that the container would silently do something else. */
export function imageDoubts(given: Given, environment: Environment, readFile: ReadFile, hostName: string): string[] {
  const found = (paths: readonly string[]): string[] => paths.filter((path) => textOf(path, readFile));
  const doubts = Object.entries(VARIABLES)
    .filter(([variable, [, ...settings]]) => environment[variable] && !settings.some((name) => given.has(name)))
    .map(([variable, [instead]]) => `${variable} is not used. Write the value into ${instead}.`);
  if (!given.has('config')) {
    for (const path of found([...PROPERTIES, ...(given.has('listeners') ? [] : NAMED_PROPERTIES)]))
      doubts.push(`${path} is not read. Mount it at ${APACHE_PROPERTIES} instead.`);
    for (const path of found(REDPANDA_FILES))
      doubts.push(`${path} is not read. Remove its mount, and set what you need with CHRONIK_ variables.`);
  }
  if ([...mountsOf(readFile).keys()].some((path) => path.startsWith(INIT_SCRIPTS)))
    doubts.push(
      `Scripts in ${INIT_SCRIPTS} are not run. Remove the mount, and use KAFKA_CREATE_TOPICS or an init service.`,
    );
  // These brokers keep their data beside or below our folder, where the check of the folder itself does not look.
  const foreign = [
    `/kafka/data/${ownId(given) ?? 1}/meta.properties`,
    `/kafka/kafka-logs-${hostName}/meta.properties`,
    '/var/lib/redpanda/data/config_cache.yaml',
  ];
  for (const path of found(foreign))
    doubts.push(`${path} belongs to the data of another broker, which this server cannot read. Use a new volume.`);
  return [...doubts, ...unreachableVoter(given)];
}

/**
 * Kafka's voters fetch from their leader, so its cluster runs although one of them listens on a wrong port. Ours would wait
 * for that one. A port may be mapped, unless the voters name the very host on which this node listens.
 */
function unreachableVoter(given: Given): string[] {
  const listener = controllerListener(given);
  if (listener === undefined || !given.flag('cluster.enabled') || given.has('raft.addr') || given.has('raft.port'))
    return [];
  const own = namedPeers(given).find(({ nodeId }) => nodeId === ownId(given));
  if (own?.host !== listener.host || own.raftPort === listener.port) return [];
  const peers = given.label(given.has('raft.peers') ? 'raft.peers' : 'cluster.peers');
  return [
    `The other nodes cannot reach this one: ${peers} names ${own.host}:${own.raftPort}. In ${given.label('listeners')}, change port ${listener.port} to ${own.raftPort}.`,
  ];
}
