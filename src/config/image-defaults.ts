import type { Given } from './given.ts';
import type { ReadFile } from './image-files.ts';
import { type Assignment, assign } from './sources.ts';
import { splitList } from './values.ts';

const DATA = '/data';
/** The volumes of the images of Apache, Confluent and Bitnami, with the data folder in each. */
const VOLUMES: ReadonlyMap<string, string> = new Map([
  ['/var/lib/kafka/data', '/var/lib/kafka/data'],
  ['/var/lib/kafka', '/var/lib/kafka/data'],
  ['/bitnami/kafka/data', '/bitnami/kafka/data'],
  ['/bitnami/kafka', '/bitnami/kafka/data'],
  ['/bitnami', '/bitnami/kafka/data'],
  ['/tmp/kraft-combined-logs', '/tmp/kraft-combined-logs'],
  ['/tmp/kafka-logs', '/tmp/kafka-logs'],
]);
const FOLDER_SETTINGS = ['data.dir', 'log.dirs', 'log.dir'];
const PORTS = { 'metrics.port': 10_092, 'search.port': 11_092 };

/**
 * Adds what the image chooses where Kafka's variables say nothing. Data goes to the volume that was mounted for Kafka,
 * because /data would be lost with the container. The HTTP ports are those that the image exposes, whichever listener
 * comes first.
 */
export function withImageDefaults(
  variables: readonly Assignment[],
  above: Given,
  readFile: ReadFile,
): readonly Assignment[] {
  const named = (name: string): Assignment[] => variables.filter(({ setting }) => setting.name === name);
  const choose = (name: string, value: string): Assignment => assign(name, value, `${name} of the image`, String);
  const listened = named('listeners').flatMap(({ value }) => splitList(value));
  const ports = Object.entries(listened.length === 0 ? {} : PORTS)
    .filter(([name, port]) => named(name).length === 0 && !listened.some((each) => each.endsWith(`:${port}`)))
    .map(([name, port]) => choose(name, String(port)));
  if (FOLDER_SETTINGS.some((name) => above.has(name))) return [...variables, ...ports];
  const hasFolder = variables.some(({ setting }) => FOLDER_SETTINGS.includes(setting.name));
  const isUsed = isDataUsed(readFile);
  if (hasFolder && !isUsed) return [...variables, ...ports];
  const folder = isUsed ? DATA : (VOLUMES.get(volumeOfKafka(readFile) ?? '') ?? DATA);
  return [...variables, ...ports, choose('data.dir', folder)];
}

/** Says where data is not in the volume that seems to be meant for it, so that removing the container would lose it. */
export function volumeWarnings(variables: readonly Assignment[], readFile: ReadFile): string[] {
  const volume = volumeOfKafka(readFile);
  if (isDataUsed(readFile)) {
    if (volume === undefined) return [];
    return [
      `The volume at ${volume} is not used, because ${DATA} has data already. Mount a named volume at ${DATA}, or move its files to ${VOLUMES.get(volume)}.`,
    ];
  }
  const folder = variables.findLast(({ setting }) => FOLDER_SETTINGS.includes(setting.name));
  const mounts = mountPoints(readFile);
  if (folder === undefined || mounts.length === 0 || mounts.some((path) => `${folder.value}/`.startsWith(`${path}/`)))
    return [];
  return [
    `The data folder ${folder.value} is in no volume, and is lost with the container. Mount a volume there, or remove ${folder.label} to use ${volume ?? DATA}.`,
  ];
}

/** Earlier releases have ignored Kafka's variables and volumes. */
function isDataUsed(readFile: ReadFile): boolean {
  return textOf(`${DATA}/format`, readFile) !== undefined;
}

function volumeOfKafka(readFile: ReadFile): string | undefined {
  const mounts = mountPoints(readFile);
  return [...VOLUMES.keys()].find((path) => mounts.includes(path));
}

function mountPoints(readFile: ReadFile): string[] {
  const lines = (textOf('/proc/self/mounts', readFile) ?? '').split('\n');
  return lines.flatMap((line) => line.split(' ').slice(1, 2)).map((path) => path.replaceAll('\\040', ' '));
}

function textOf(path: string, readFile: ReadFile): string | undefined {
  try {
    return Buffer.from(readFile(path)).toString();
  } catch {
    return undefined;
  }
}
