import { isMissingPath } from '../base/index.ts';
import { isWildcard } from './addresses.ts';
import type { Given } from './given.ts';
import type { ReadFile } from './image-files.ts';
import type { KafkaSettings } from './kafka-properties.ts';
import { clientListener } from './listeners.ts';
import { type Assignment, assign } from './sources.ts';
import { splitList } from './values.ts';

const DATA = '/data';
/** The volumes of the images of Apache, Confluent, Bitnami, Debezium, wurstmeister and Redpanda, with the data folder in each. */
const VOLUMES: ReadonlyMap<string, string> = new Map([
  ['/var/lib/kafka/data', '/var/lib/kafka/data'],
  ['/var/lib/kafka', '/var/lib/kafka/data'],
  ['/bitnami/kafka/data', '/bitnami/kafka/data'],
  ['/bitnami/kafka', '/bitnami/kafka/data'],
  ['/bitnami', '/bitnami/kafka/data'],
  ['/tmp/kraft-combined-logs', '/tmp/kraft-combined-logs'],
  ['/tmp/kafka-logs', '/tmp/kafka-logs'],
  ['/kafka/data', '/kafka/data'],
  ['/kafka', '/kafka/data'],
  ['/var/lib/redpanda/data', '/var/lib/redpanda/data'],
  ['/var/lib/redpanda', '/var/lib/redpanda/data'],
]);
/** Mounts of the container engine, folders of settings, and single files. */
const NOT_FOR_DATA =
  /^\/(data|tmp|etc\/host\w+)?$|^\/(proc|sys|dev|run|var\/run|etc\/chronik)\b|\/(config|secrets|certs)\b|\.\w{2,}$/;
const FOLDER_SETTINGS = ['data.dir', 'log.dirs', 'log.dir'];
const PORTS = { 'metrics.port': 10_092, 'search.port': 11_092 };

/**
 * Adds what the image chooses where Kafka's variables say nothing. Data goes to the volume that was mounted for Kafka,
 * because /data would be lost with the container. The HTTP ports are those that the image exposes, whichever listener
 * comes first.
 */
export function withImageDefaults(image: KafkaSettings, above: Given, readFile: ReadFile): readonly Assignment[] {
  const variables = image.assignments;
  const named = (name: string): Assignment[] => variables.filter(({ setting }) => setting.name === name);
  const listened = named('listeners').flatMap(({ value }) => splitList(value));
  const ports = Object.entries(listened.length === 0 ? {} : PORTS)
    .filter(([name, port]) => named(name).length === 0 && !listened.some((each) => each.endsWith(`:${port}`)))
    .map(([name, port]) => choose(name, String(port)));
  if (FOLDER_SETTINGS.some((name) => above.has(name))) return [...variables, ...ports];
  const hasFolder = variables.some(({ setting }) => FOLDER_SETTINGS.includes(setting.name));
  // Earlier releases have ignored some of Kafka's variables and volumes.
  const isUsed = hasData(DATA, readFile);
  if (hasFolder && !isUsed) return [...variables, ...ports];
  const folder = isUsed ? DATA : (VOLUMES.get(volumeOfKafka(image, readFile) ?? '') ?? DATA);
  return [...variables, ...ports, choose('data.dir', folder)];
}

/** Adds the container's address as the advertised host, which other containers can reach, if nothing else names one. */
export function advertisedContainer(given: Given, host: string): Assignment[] {
  const isNamed = ['advertised.addr', 'advertised.listeners', 'cluster.peers', 'raft.peers'].some((name) =>
    given.has(name),
  );
  const bound = given.text('bind.addr') ?? clientListener(given)?.host ?? '*';
  // Our own variable maps a port of localhost.
  if (isNamed || !isWildcard(bound) || given.label('advertised.port').startsWith('CHRONIK_')) return [];
  return [choose('advertised.addr', host)];
}

function choose(name: string, value: string): Assignment {
  return assign(name, value, `${name} of the image`, String);
}

/** Says where data is not in the volume that seems to be meant for it, so that removing the container would lose it. */
export function volumeWarnings(image: KafkaSettings, above: Given, readFile: ReadFile): string[] {
  const { assignments: variables, zooKeeper } = image;
  if (FOLDER_SETTINGS.some((name) => above.has(name))) return [];
  const volume = volumeOfKafka(image, readFile);
  const isUsed = hasData(DATA, readFile);
  if (isUsed && volume !== undefined) {
    return [
      `The volume at ${volume} is not used, because ${DATA} has data already. Mount a named volume at ${DATA}, or move its files to ${VOLUMES.get(volume)}.`,
    ];
  }
  const folder = isUsed ? undefined : variables.findLast(({ setting }) => FOLDER_SETTINGS.includes(setting.name));
  const mounts = writableMounts(readFile);
  if (folder !== undefined) {
    if (mounts.length === 0 || mounts.some((path) => `${folder.value}/`.startsWith(`${path}/`))) return [];
    return [
      `The data folder ${folder.value} is in no volume, and is lost with the container. Mount a volume there, or remove ${folder.label} to use ${volume ?? DATA}.`,
    ];
  }
  if (volume !== undefined || (variables.length === 0 && zooKeeper === undefined)) return [];
  const values = [...variables, ...above.all()].map(({ value }) => value);
  return mounts
    .filter((path) => !NOT_FOR_DATA.test(path) && !values.some((value) => value.includes(path)))
    .map((path) => `The volume at ${path} gets no records. If it is meant for them, mount it at ${DATA} instead.`);
}

/** Whether a server may have run in this data folder. If it cannot be read, the start fails there and says why. */
export function hasData(folder: string, readFile: ReadFile): boolean {
  try {
    readFile(`${folder}/format`);
    return true;
  } catch (error) {
    return !isMissingPath(error);
  }
}

function volumeOfKafka({ assignments, zooKeeper }: KafkaSettings, readFile: ReadFile): string | undefined {
  const mounts = mountsOf(readFile);
  // With other images than wurstmeister's, which has no KRaft, /kafka is a usual place for scripts and keys.
  const isKRaft = assignments.some(({ setting }) => setting.name === 'process.roles');
  const isForWurstmeister = zooKeeper !== undefined || (assignments.length > 0 && !isKRaft);
  if (!isForWurstmeister || !mounts.get('/kafka')) mounts.delete('/kafka');
  return [...VOLUMES.keys()].find((path) => mounts.has(path));
}

function writableMounts(readFile: ReadFile): string[] {
  return [...mountsOf(readFile)].flatMap(([path, isWritable]) => (isWritable ? [path] : []));
}

/** Whether each mount point is writable. */
export function mountsOf(readFile: ReadFile): Map<string, boolean> {
  const lines = (textOf('/proc/self/mounts', readFile) ?? '').matchAll(/^\S+ (\S+)(?: \S+ (ro\b))?/gm);
  return new Map([...lines].map(([, path, readOnly]) => [path!.replaceAll('\\040', ' '), readOnly === undefined]));
}

export function textOf(path: string, readFile: ReadFile): string | undefined {
  try {
    return Buffer.from(readFile(path)).toString();
  } catch {
    return undefined;
  }
}

/** Warns of an advertised address that clients on the container's host may not reach. */
export function addressWarnings(given: Given, host: string, readFile: ReadFile): string[] {
  const warnings: string[] = [];
  if (given.label('advertised.addr') === choose('advertised.addr', host).label)
    warnings.push(
      `Clients are told the container's address, ${host}. For clients on its host, set CHRONIK_ADVERTISED_ADDR=localhost.`,
    );
  const asksDocker = [...mountsOf(readFile).keys()].some((path) => path.endsWith('/docker.sock'));
  if (asksDocker && !given.has('advertised.port') && !given.has('advertised.listeners'))
    warnings.push(
      "Docker is not asked for the published port. If that differs from the container's, set KAFKA_ADVERTISED_PORT.",
    );
  return warnings;
}
