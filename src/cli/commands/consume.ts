import type { Writable } from 'node:stream';
import type { Admin } from '@platformatic/kafka';
import { type Command, Option } from 'commander';
import { noPartition } from '../../client/index.ts';
import { moment, partitionList, wholeNumber } from '../arguments.ts';
import { type GlobalOptions, withAdmin } from '../connection/session.ts';
import { UsageError } from '../failure.ts';
import { note } from '../output/output.ts';
import { Printer } from '../output/printer.ts';
import { delimiter, separator } from '../records/escapes.ts';
import { GroupMember } from '../records/group-member.ts';
import { type Position, readPartitions } from '../records/partition-reader.ts';
import type { ConsumedRecord } from '../records/record.ts';
import { type OutputOptions, recordWriter } from '../records/record-output.ts';
import { lastRecords, type PartitionRange, TAIL_RECORDS_MAX } from '../records/tail.ts';
import { EARLIEST, indexes, LATEST, offsetsAt, topicMetadata } from '../records/topic-facts.ts';

const ENDING_SIGNALS = ['SIGINT', 'SIGTERM'] as const;

interface ConsumeOptions extends GlobalOptions, OutputOptions {
  readonly from: string;
  readonly to?: string;
  readonly tail?: number;
  readonly partitions?: readonly number[];
  readonly group?: string;
  readonly max?: number;
  readonly follow?: boolean;
  readonly filter?: string;
  readonly json?: boolean;
}

type Records = AsyncIterable<readonly ConsumedRecord[]>;

/** `chronik consume …` */
export function addConsumeCommand(program: Command, output: Writable = process.stdout): void {
  program
    .command('consume <topic>')
    .description('show records; ends at the present end of the topic unless --follow or --group')
    .option(
      '--from <where>',
      'earliest, latest, an offset, -N for the last N of each partition, an ISO date, milliseconds since 1970, or an age such as 15m',
      'earliest',
    )
    .addOption(new Option('--to <where>', 'end before this place, given as for --from').conflicts(['group', 'follow']))
    .addOption(
      new Option('--tail <count>', 'only the last records of all partitions together')
        .argParser(wholeNumber(1, TAIL_RECORDS_MAX))
        .conflicts(['group', 'from', 'to']),
    )
    .addOption(
      new Option('-p, --partitions <list>', 'only these partitions, e.g. 0,2,5-7')
        .argParser(partitionList)
        .conflicts('group'),
    )
    .option('-g, --group <name>', 'as a member of this consumer group, committing what was shown')
    .option('-n, --max <count>', 'end after so many records', wholeNumber(1))
    .option('-f, --follow', 'go on as records come')
    .option('--filter <regex>', 'only records whose key or value matches this JavaScript expression')
    .option(
      '--format <format>',
      String.raw`value, full (with partition, offset, time, key, headers), json (an object a line), binary, or a template such as '%k %v\n'`,
      'value',
    )
    .option('--json', 'the same as --format json')
    .option('-e, --encoding <name>', 'of keys and values: binary (as they are), hex or base64', 'binary')
    .option('-D, --delimiter <character>', 'with --format value: what ends a record', delimiter, '\n')
    .option('-K, --key-separator <text>', 'with --format value: show the key and this before it', separator)
    .option('--null <text>', 'what a key or value that is null is shown as')
    .addHelpText(
      'after',
      String.raw`
Templates have the tokens of kcat: %t topic, %p partition, %o offset, %T timestamp, %k key, %K its length, %v or %s value, %S its length,
%R the same in 4 bytes, %h headers, %% a percent sign; and \n, \r, \t, \0, \xNN.

Examples:
  chronik consume orders --tail 10
  chronik consume orders --from 2026-01-31T12:00 --to 2026-01-31T13:00 --format '%T %k: %v\n'
  chronik consume orders --format json | chronik produce copy --format json`,
    )
    .action((topic: string, _: unknown, command: Command) => consume(topic, command.optsWithGlobals(), output));
}

async function consume(topic: string, options: ConsumeOptions, output: Writable): Promise<void> {
  const isJson = options.json === true || options.output === 'json';
  const render = recordWriter({ ...options, format: isJson ? 'json' : options.format });
  const { group, from } = options;
  if (group !== undefined && from !== 'earliest' && from !== 'latest') {
    throw new UsageError('with --group, --from is earliest or latest; chronik group reset-offsets goes elsewhere');
  }
  const matches = filter(options.filter);
  const printer = new Printer(output);
  // Elsewhere the process ends at once when the reader of its output is gone; a member must leave its group first.
  if (group !== undefined) output.removeAllListeners('error').on('error', () => undefined);
  const shown =
    group === undefined
      ? await print(printer, withoutGroup(topic, options), matches, render, options.max)
      : await printAsMember(printer, topic, group, from as 'earliest' | 'latest', matches, render, options);
  if (process.stderr.isTTY === true) note(`${shown} record${shown === 1 ? '' : 's'}`);
}

/** Resolves with the number of records printed. */
async function print(
  printer: Printer,
  source: Records,
  matches: (record: ConsumedRecord) => boolean,
  render: (record: ConsumedRecord) => Buffer,
  count = Number.POSITIVE_INFINITY,
): Promise<number> {
  let shown = 0;
  for await (const records of source) {
    const chosen = records.filter(matches).slice(0, count - shown);
    if (!(await printer.print(chosen.map(render)))) break;
    shown += chosen.length;
    if (shown === count) break;
  }
  return shown;
}

/** Prints record by record, so that no other is committed than was printed. */
async function printAsMember(
  printer: Printer,
  topic: string,
  group: string,
  from: 'earliest' | 'latest',
  matches: (record: ConsumedRecord) => boolean,
  render: (record: ConsumedRecord) => Buffer,
  { max = Number.POSITIVE_INFINITY, ...options }: ConsumeOptions,
): Promise<number> {
  const member = await GroupMember.join(options, topic, group, from);
  const stop = (): void => member.stop();
  for (const signal of ENDING_SIGNALS) process.once(signal, stop);
  let shown = 0;
  try {
    for await (const records of member.records()) {
      for (const record of records) {
        if (shown === max || !printer.isOpen || !member.owns(record)) break;
        if (matches(record)) {
          if (!(await printer.print([render(record)]))) break;
          shown++;
        }
        await member.printed(record);
      }
      if (shown === max || !printer.isOpen) break;
    }
    return shown;
  } finally {
    for (const signal of ENDING_SIGNALS) process.off(signal, stop);
    await member.close();
  }
}

async function* withoutGroup(topic: string, options: ConsumeOptions): AsyncGenerator<readonly ConsumedRecord[]> {
  const { metadata, ranges, starts, stops } = await withAdmin(options, async (admin) => {
    const found = await topicMetadata(admin, [topic]);
    const count = found.topics.get(topic)!.partitions.length;
    const partitions = options.partitions ?? indexes(count);
    const missing = partitions.find((partition) => partition >= count);
    if (missing !== undefined) throw noPartition(topic, count, missing);
    const known = await partitionRanges(admin, topic, partitions);
    return {
      metadata: found,
      ranges: known,
      starts: await offsetsOf('--from', options.from, admin, known),
      stops: options.to === undefined ? undefined : await offsetsOf('--to', options.to, admin, known),
    };
  });
  if (options.tail !== undefined) yield await lastRecords(options, metadata, ranges, options.tail);
  if (options.tail !== undefined && options.follow !== true) return;
  const positions = ranges.map(
    ({ partition, end }, index): Position => ({
      topic,
      partition,
      offset: options.tail === undefined ? starts[index]! : end,
      endOffset: options.follow === true ? undefined : (stops?.[index] ?? end),
    }),
  );
  yield* readPartitions(options, metadata, positions);
}

async function partitionRanges(admin: Admin, topic: string, partitions: readonly number[]): Promise<PartitionRange[]> {
  const asked = new Map([[topic, partitions]]);
  const [firsts, ends] = await Promise.all([
    offsetsAt(admin, asked, EARLIEST),
    offsetsAt(admin, asked, LATEST, { committed: true }),
  ]);
  return partitions.map((partition) => {
    const key = `${topic}:${partition}`;
    return { topic, partition, first: firsts.get(key) ?? 0n, end: ends.get(key) ?? 0n };
  });
}

/** The offset that `where` means in each partition, within what there is. */
async function offsetsOf(
  option: string,
  where: string,
  admin: Admin,
  ranges: readonly PartitionRange[],
): Promise<bigint[]> {
  const within = ({ first, end }: PartitionRange, offset: bigint): bigint =>
    offset < first ? first : offset > end ? end : offset;
  if (where === 'earliest') return ranges.map(({ first }) => first);
  if (where === 'latest') return ranges.map(({ end }) => end);
  if (/^\d{1,11}$/.test(where)) return ranges.map((range) => within(range, BigInt(where)));
  if (/^-\d{1,18}$/.test(where)) return ranges.map((range) => within(range, range.end + BigInt(where)));
  const timestampMs = moment(where, Date.now());
  if (timestampMs === undefined) {
    throw new UsageError(
      `${option} ${where} must be earliest, latest, an offset, -N, an ISO date, milliseconds since 1970, or an age such as 15m`,
    );
  }
  const partitions = ranges.map(({ partition }) => partition);
  const topic = ranges[0]?.topic ?? '';
  const found = await offsetsAt(admin, new Map([[topic, partitions]]), BigInt(timestampMs));
  return ranges.map((range) => {
    const offset = found.get(`${topic}:${range.partition}`) ?? -1n;
    // No record is so late.
    return offset < 0n ? range.end : within(range, offset);
  });
}

function filter(pattern: string | undefined): (record: ConsumedRecord) => boolean {
  if (pattern === undefined) return () => true;
  let regex: RegExp;
  try {
    regex = new RegExp(pattern);
  } catch (error) {
    throw new UsageError(`--filter: ${error instanceof Error ? error.message : String(error)}`);
  }
  return ({ key, value }) =>
    (key !== null && regex.test(key.toString())) || (value !== null && regex.test(value.toString()));
}
