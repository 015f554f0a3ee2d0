import type { Given } from './given.ts';
import { type Assignment, assign } from './sources.ts';
import { splitList } from './values.ts';

type ReadFile = (path: string) => Uint8Array | string;

const DATA = '/data';
/** The volumes of the images of Apache, Confluent and Bitnami, with the data folder in each. */
const VOLUMES: ReadonlyMap<string, string> = new Map([
  ['/var/lib/kafka/data', '/var/lib/kafka/data'],
  ['/var/lib/kafka', '/var/lib/kafka/data'],
  ['/bitnami/kafka/data', '/bitnami/kafka/data'],
  ['/bitnami/kafka', '/bitnami/kafka/data'],
  ['/bitnami', '/bitnami/kafka/data'],
]);
const FOLDER_SETTINGS = ['data.dir', 'log.dirs', 'log.dir'];
const PORTS = { 'metrics.port': 10_092, 'search.port': 11_092 };

/**
 * Adds what the image chooses where Kafka's variables say nothing. Data goes to the volume that was mounted for Kafka, because /data would be
 * lost with the container. The HTTP ports are those that the image exposes, whichever listener comes first.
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
  // Earlier releases have ignored Kafka's variables.
  const isUsed = textOf(`${DATA}/format`, readFile) !== undefined;
  if (hasFolder && !isUsed) return [...variables, ...ports];
  const mounts = (textOf('/proc/self/mounts', readFile) ?? '').split('\n').map((line) => line.split(' ')[1]);
  const [, mounted] = [...VOLUMES].find(([path]) => mounts.includes(path)) ?? [];
  return [...variables, ...ports, choose('data.dir', isUsed ? DATA : (mounted ?? DATA))];
}

function textOf(path: string, readFile: ReadFile): string | undefined {
  try {
    return Buffer.from(readFile(path)).toString();
  } catch {
    return undefined;
  }
}
