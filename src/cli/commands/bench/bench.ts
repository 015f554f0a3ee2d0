import { randomBytes } from 'node:crypto';
import { type Command, Option } from 'commander';
import { createTopics, deleteTopics, type KafkaClient, KafkaError } from '../../../client/index.ts';
import { ErrorCode } from '../../../protocol/index.ts';
import { acksOption, compressionOption, wholeNumber } from '../../arguments.ts';
import { withKafka } from '../../connection/with-kafka.ts';
import { CommandError, explain, InterruptedError } from '../../failure.ts';
import { printJson, printTable } from '../../output/output.ts';
import { DEFAULT_SECONDS, type Measured, type MeasureOptions, measure, type Read } from './bench-measure.ts';
import type { Written } from './bench-write.ts';

/** Maximum record size: several records are in memory at once, and few brokers accept larger ones. */
const RECORD_BYTES_MAX = 16 * 1024 * 1024;
const ENDING_SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

const HELP = `
The benchmark creates a topic (chronik-bench-…), writes to it as fast as the brokers take it, reads everything back and
deletes the topic, also after Ctrl-C. Meanwhile, other clients get less throughput, and the brokers’ disks hold some GB more. A topic that
--topic names must exist, and stays, with the records.

The figures include the network and this client: if the client is the bottleneck, the brokers can do more.
Latency is from sending a batch to its acknowledgement. At full speed batches wait for each other; look at it with a steady --rate.

Examples:
  chronik bench
  chronik bench --rate 1000 --record-size 200
  chronik bench --records 1000000 --record-size 100 --partitions 12 --replication-factor 3 --output json`;

interface BenchOptions extends MeasureOptions {
  readonly topic?: string;
  readonly partitions: number;
  readonly replicationFactor: number;
}

/** `chronik bench` */
export function addBenchCommand(program: Command): void {
  const ofOwnTopic = (flags: string, text: string): Option =>
    new Option(flags, text).argParser(wholeNumber(1)).conflicts('topic');
  program
    .command('bench')
    .description('measure throughput and latency: write records to a temporary topic, and read them back')
    .option(
      '-s, --seconds <seconds>',
      `write for this long (default: ${DEFAULT_SECONDS}, or as --records says)`,
      wholeNumber(1),
    )
    .option('-n, --records <count>', 'write this many', wholeNumber(1))
    .option('--record-size <bytes>', 'bytes of each record’s value', wholeNumber(1, RECORD_BYTES_MAX), 1_000)
    .option('--rate <count>', 'records a second, evenly, instead of as many as possible', wholeNumber(1))
    .addOption(acksOption())
    .addOption(compressionOption())
    .addOption(ofOwnTopic('-p, --partitions <count>', 'partitions of the topic').default(6))
    .addOption(ofOwnTopic('-r, --replication-factor <count>', 'replicas of each partition').default(-1, 'the broker’s'))
    .option('-t, --topic <topic>', 'write to this topic instead, and leave it there')
    .addHelpText('after', HELP)
    .action((_: unknown, command: Command) => bench(command.optsWithGlobals()));
}

async function bench(options: BenchOptions): Promise<void> {
  await interruptible(async (signal) => {
    // Measuring has its own connections, so that its unfinished requests cannot delay the topic's deletion.
    const work = async (topic: string): Promise<void> => {
      try {
        report(options, await withKafka(options, (client) => measure(client, topic, options, signal)));
      } catch (error) {
        throw signal.aborted ? signal.reason : error;
      }
    };
    if (options.topic === undefined) await withKafka(options, (client) => withOwnTopic(client, options, work));
    else await work(options.topic);
  });
}

/** The first termination signal aborts `work`, which cleans up; a second one ends the process at once. */
async function interruptible(work: (signal: AbortSignal) => Promise<void>): Promise<void> {
  const abort = new AbortController();
  const interrupt = (): void => abort.abort(new InterruptedError('stopped before the end'));
  for (const signal of ENDING_SIGNALS) process.once(signal, interrupt);
  try {
    await work(abort.signal);
  } finally {
    for (const signal of ENDING_SIGNALS) process.off(signal, interrupt);
  }
}

/** Makes a topic for `work` and deletes it, however that ends. */
async function withOwnTopic(
  client: KafkaClient,
  options: BenchOptions,
  work: (topic: string) => Promise<void>,
): Promise<void> {
  // Fail early if no broker responds, when there is nothing to clean up.
  await client.metadata([]);
  const topic = `chronik-bench-${randomBytes(4).toString('hex')}`;
  const left = `topic ${topic} could not be deleted: do it with chronik topic delete ${topic}`;
  try {
    const { partitions, replicationFactor } = options;
    const created = (await createTopics(client, [{ name: topic, partitions, replicationFactor, settings: [] }]))[0]!;
    if (created.errorCode !== ErrorCode.NONE) throw new KafkaError(created.errorCode, created.errorMessage);
    await work(topic);
  } catch (error) {
    if (await deleted(client, topic)) throw error;
    throw new CommandError(`${explain(error, options.bootstrap)}; ${left}`);
  }
  if (!(await deleted(client, topic))) throw new CommandError(left);
}

/** Deletes the topic; false when it may still be there. */
async function deleted(client: KafkaClient, topic: string): Promise<boolean> {
  const code = (await deleteTopics(client, [topic]).catch(() => undefined))?.[0]?.errorCode;
  return code === ErrorCode.NONE || code === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
}

function report(options: BenchOptions, { written, read }: Measured): void {
  const figures = ({ records, seconds }: Written | Read, bytes: number) => ({
    records,
    seconds: threeDigits(seconds),
    recordsPerSecond: threeDigits(records / seconds),
    megabytesPerSecond: threeDigits(bytes / seconds / 1e6),
  });
  const { p50, p99, max } = written.latencyMs;
  const write = {
    ...figures(written, written.records * options.recordSize),
    // There is no acknowledgement to time with acks=0.
    latencyMs: options.acks === 0 ? null : { p50: threeDigits(p50), p99: threeDigits(p99), max: threeDigits(max) },
  };
  const result = { write, read: figures(read, read.bytes) };
  if (options.output === 'json') {
    printJson(result);
    return;
  }
  const latencies = write.latencyMs === null ? [] : Object.values(write.latencyMs);
  printTable(
    ['', 'RECORDS', 'RECORDS/S', 'MB/S', 'P50 MS', 'P99 MS', 'MAX MS'],
    [
      ['write', write.records, write.recordsPerSecond, write.megabytesPerSecond, ...latencies],
      ['read', result.read.records, result.read.recordsPerSecond, result.read.megabytesPerSecond],
    ],
  );
}

/** Rounds to three significant digits; more would be noise. */
function threeDigits(value: number): number {
  return Number(value.toPrecision(3));
}
