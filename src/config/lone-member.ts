import { hostAndPort, isWildcard } from './addresses.ts';
import type { Given } from './given.ts';
import { controllerListener, listenersOf } from './listeners.ts';
import { onOneHost, ownId } from './members.ts';
import { ConfigError, variableName } from './names.ts';

const FACTORS = ['default', 'offsets.topic', 'transaction.state.log'].map((of) => `${of}.replication.factor`);
const VOTERS = 'controller.quorum.voters';
const CONTROLLERS = 'controller.quorum.bootstrap.servers';
/** Ids with which people begin to count: 0, 1, 10, 11, 100, 101, 1000, 1001. */
const FIRST_ID = /^(0|1|10*[01])$/;
const ONLY_HOST = /^(kafka|broker)$/;
/** A host name such as kafka2 or broker-3. */
const LATER_HOST = /^[\w-]*(kafka|broker|node)[_-]?0*[2-9](\.|$)/i;
/** Suggested for Raft, because compose files often give 9093 to clients. */
const FREE_PORT = 9900;

/**
 * For a server that is about to run alone: says why its Kafka configuration seems to be that of a cluster's member, and
 * what to change. Such members would each keep records of their own under the same topic names. `zooKeeper` is the
 * label of zookeeper.connect, if that is set. Throws ConfigError if a container's variables leave no doubt.
 */
export function loneMember(given: Given, zooKeeper: string | undefined, hostName: string): string | undefined {
  if (given.text('cluster.enabled') === 'false') return undefined;
  const hint = zooKeeper && signOfBrokers(given);
  const sign = hint
    ? `${hint}, and nodes do not find each other through ZooKeeper (${zooKeeper})`
    : signOfControllers(given, hostName);
  if (sign === undefined) return undefined;
  const message = `This node seems to be one of several, but would run alone: ${sign}. ${membersAdvice(given)}`;
  const labels = [zooKeeper, given.label(replicatedBy(given) ?? '')];
  if (labels.every((label) => label?.startsWith('KAFKA_'))) throw new ConfigError(message);
  return message;
}

function replicatedBy(given: Given): string | undefined {
  return FACTORS.find((name) => (given.number(name) ?? 1) > 1);
}

/** The lines that make the nodes a cluster, or this one a single server. */
export function membersAdvice(given: Given): string {
  const spell = (name: string): string => (given.flag('container') ? variableName(name) : name);
  const raftPort = controllerListener(given)?.port ?? FREE_PORT;
  const port = listenersOf(given, 'listeners').find((each) => each.port !== raftPort)?.port ?? 9092;
  const peers = [1, 2, 3].map((id) => `${id}@HOST${id}:${port}:${raftPort}`).join();
  const id = ownId(given) === undefined ? ` its own ${spell('node.id')},` : '';
  return (
    `For a cluster, give every broker${id} ${spell('cluster.enabled')}=true and ${spell('cluster.peers')}=${peers} ` +
    `(each broker's id, host, client port and Raft port), and remove the data of brokers that have just started alone. For a single server, set ${spell('cluster.enabled')}=false.`
  );
}

/** With ZooKeeper, no setting names the other brokers. It is enough that one broker of a cluster shows a sign. */
function signOfBrokers(given: Given): string | undefined {
  const factor = replicatedBy(given);
  if (factor !== undefined) return `${given.label(factor)} is ${given.text(factor)}`;
  if (given.has('cluster.peers')) return `${given.label('cluster.peers')} is set`;
  const id = ownId(given);
  const hosts = ownHosts(given);
  const later = hosts.find((host) => LATER_HOST.test(host));
  if (id === undefined) return later && `its host is ${later}`;
  if (FIRST_ID.test(String(id)) || (later === undefined && hasSingleAddress(given))) return undefined;
  return `${given.label(given.has('node.id') ? 'node.id' : 'broker.id')} is ${id}`;
}

/** Whether the node has an address that people give to their only broker, or to the first one. */
function hasSingleAddress(given: Given): boolean {
  const named = ownHosts(given).filter((host) => !onOneHost(host, 'localhost') && host !== 'host.docker.internal');
  if (named.length > 0) return named.some((host) => ONLY_HOST.test(host));
  const ports = listenersOf(given, 'advertised.listeners').map(({ port }) => port);
  if (given.has('advertised.addr')) ports.push(given.number('advertised.port') ?? given.number('kafka.port') ?? 9092);
  return ports.includes(9092);
}

function signOfControllers(given: Given, hostName: string): string | undefined {
  const id = ownId(given);
  if (given.has('process.roles') && !given.items('process.roles').includes('controller'))
    return `${given.label('process.roles')} leaves the controllers to other nodes`;
  const setting = given.has(VOTERS) ? VOTERS : CONTROLLERS;
  const [first, second] = given.items(setting);
  if (first === undefined) return undefined;
  const isOwn =
    setting === VOTERS
      ? id === undefined || Number.parseInt(first, 10) === id
      : isOwnController(given, first, hostName);
  return isOwn && second === undefined ? undefined : `${given.label(setting)} names ${given.text(setting)}`;
}

function isOwnController(given: Given, text: string, hostName: string): boolean {
  const address = hostAndPort(text.replace(/^[\w-]+:\/\/|^\d+@/, ''));
  if (address === undefined || address.port !== (controllerListener(given)?.port ?? 9093)) return false;
  const hosts = ownHosts(given);
  const short = (host: string): string => host.replace(/^([a-z][^.]*)\..*/i, '$1');
  const isNamed = ['localhost', hostName, ...hosts].some((host) => onOneHost(short(host), short(address.host)));
  if (isNamed || isWildcard(address.host)) return true;
  // A container does not know the name of its service, unless its listeners have it.
  const isService = (host: string): boolean => !/[.:]|^localhost$/.test(host) && host !== hostName;
  const mayBeOwn = ONLY_HOST.test(address.host)
    ? !hosts.some((host) => isService(host) && /\d$/.test(host))
    : !hosts.some(isService);
  return isService(address.host) && mayBeOwn && FIRST_ID.test(String(ownId(given) ?? 1));
}

function ownHosts(given: Given): string[] {
  const listeners = [...listenersOf(given, 'listeners'), ...listenersOf(given, 'advertised.listeners')];
  return [...listeners.map(({ host }) => host), ...given.items('advertised.addr')].filter((host) => !isWildcard(host));
}
