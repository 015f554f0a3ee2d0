import { join } from 'node:path';
import { expect } from '../../../test/support/system/expect.ts';
import { cacheRoot, repositoryRoot } from '../../../test/support/system/paths.ts';
import { runProgram } from '../../../test/support/system/tools.ts';
import { java } from '../../clients/checks.ts';

/** What a partition contains: number of records, and SHA-256 over their keys and values. */
export type Sums = readonly string[];

/** The offsets to read of a partition, the end not included. */
export interface OffsetRange {
  readonly first: number;
  readonly end: number;
}

const READ_TIMEOUT_MS = 3_600_000;
const topicsum = join(cacheRoot, 'bin', 'topicsum');
const [javaProgram = '', ...javaOptions] = java;

/** The same reader in three languages, each with a client of its own: franz-go, librdkafka, and Apache Kafka's. */
export const readers: Readonly<Record<string, readonly string[]>> = {
  go: [topicsum, 'read'],
  python: [join(cacheRoot, 'venv', 'bin', 'python'), 'topic_sum.py'],
  java: [javaProgram, ...javaOptions, 'TopicSum'],
};

/** Fills a topic with records that follow from `seed`, and returns what it must contain. */
export async function fillTopic(
  bootstrap: string,
  topic: string,
  { partitions, records, valueBytes, seed }: Readonly<Record<'partitions' | 'records' | 'valueBytes' | 'seed', number>>,
): Promise<Sums> {
  const parameters = ['fill', topic, ...[partitions, records, valueBytes, seed].map(String)];
  return sumsOf('the producer', bootstrap, [topicsum, ...parameters]);
}

/** Reads a topic with one of the `readers`, which commits the end for `group`. */
export async function readTopic(
  language: string,
  bootstrap: string,
  topic: string,
  group: string,
  ranges: readonly OffsetRange[],
): Promise<Sums> {
  const places = ranges.map(({ first, end }) => `${first}:${end}`).join(',');
  return sumsOf(`the reader in ${language}`, bootstrap, [...readers[language]!, topic, group, places]);
}

async function sumsOf(who: string, bootstrap: string, [program = '', ...parameters]: readonly string[]): Promise<Sums> {
  const { code, output } = await runProgram(program, parameters, {
    environment: { COMPAT_BOOTSTRAP: bootstrap },
    folder: join(repositoryRoot, 'compat', 'clients', 'python'),
    timeoutMs: READ_TIMEOUT_MS,
  });
  expect(code === 0, `${who} ended with ${code}: ${output.slice(-3000)}`);
  return output.split('\n').filter((line) => /^\d+ \d+ [0-9a-f]{64}$/.test(line));
}
