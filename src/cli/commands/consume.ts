import { fstatSync } from 'node:fs';
import type { Writable } from 'node:stream';
import { type Command, Option } from 'commander';
import { EARLIEST, findOffsets, type KafkaClient, LATEST, noPartition } from '../../client/index.ts';
import { moment, partitionList, wholeNumber } from '../arguments.ts';
import { URL_OPTION } from '../connection/console-api.ts';
import { registryOption } from '../connection/registry.ts';
import { withKafka } from '../connection/with-kafka.ts';
import { UsageError } from '../failure.ts';
import { note } from '../output/output.ts';
import { Printer } from '../output/printer.ts';
import { terminal } from '../output/terminal.ts';
import { delimiter, separator } from '../records/escapes.ts';
import { GroupMember, type Receiver } from '../records/group-member.ts';
import { consumedTopic, type Position, type RecordSource, readPartitions } from '../records/partition-reader.ts';
import { QueryMatches } from '../records/query-matches.ts';
import type { ConsumedRecord } from '../records/record.ts';
import type { CodingOptions } from '../records/record-coding.ts';
import { RecordCommand } from '../records/record-command.ts';
import { type OutputOptions, recordWriter } from '../records/record-output.ts';
import { lastRecords, type PartitionRange, TAIL_RECORDS_MAX } from '../records/tail.ts';

const ENDING_SIGNALS = ['SIGINT', 'SIGTERM'] as const;

interface ConsumeOptions extends CodingOptions, OutputOptions {
  readonly from: string;
  readonly to?: string;
  readonly tail?: number;
  readonly partitions?: readonly number[];
  readonly group?: string;
  readonly exec?: string;
  readonly max?: number;
  readonly follow?: boolean;
  readonly filter?: string;
  readonly url?: string;
  readonly json?: boolean;
  readonly decode?: boolean;
}

/** Formats a record for output, or returns undefined to skip it. Asynchronous only when decoding or asking the server. */
type Show = (record: ConsumedRecord) => Buffer | undefined | Promise<Buffer | undefined>;
type Records = AsyncIterable<readonly ConsumedRecord[]>;

/** `chronik consume …` */
export function addConsumeCommand(program: Command, output: Writable = process.stdout): void {
  program
    .command('consume <topic> [query]')
    .description(
      'show records, or those that match a query as in search; ends at the present end of the topic unless --follow or --group',
    )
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
    .option('--exec <command>', 'with --group: pipe the records to this command, and commit them when it has succeeded')
    .option('-n, --max <count>', 'end after this many records', wholeNumber(1))
    .option('-f, --follow', 'keep waiting for new records')
    .option('--filter <regex>', 'only records whose key or value matches this regular expression')
    .option(
      '--format <format>',
      String.raw`value, full (with partition, offset, time, key, headers), json (an object a line), binary, or a template such as '%k %v\n'`,
      'value',
    )
    .option('--json', 'the same as --format json')
    .option('-e, --encoding <name>', 'of keys and values: binary (as they are), hex or base64', 'binary')
    .option('-D, --delimiter <character>', 'with --format value: what ends a record', delimiter, '\n')
    .option('-K, --key-separator <text>', 'with --format value: show the key and this before it', separator)
    .option('--null <text>', 'text to show for a null key or value')
    .option('-d, --decode', 'show Avro, Protobuf, JSON Schema, CBOR, MessagePack and keys that are integers as JSON')
    .option(
      '--value-format <format>',
      'decode values as json, text, cbor, msgpack, connect, int16, int32, int64, float32 or float64, or leave them binary; implies --decode',
    )
    .option('--key-format <format>', 'the same for keys')
    .addOption(registryOption())
    .option(...URL_OPTION)
    .addHelpText(
      'after',
      String.raw`
Templates have the tokens of kcat: %t topic, %p partition, %o offset, %T timestamp, %k key, %K its length, %v or %s value, %S its length,
%R the same in 4 bytes, %h headers, %% a percent sign; and \n, \r, \t, \0, \xNN.

Examples:
  chronik consume orders --tail 10
  chronik consume orders 'status:refunded total > 100' --decode
  chronik consume orders --from 2026-01-31T12:00 --to 2026-01-31T13:00 --format '%T %k: %v\n'
  chronik consume orders --format json | chronik produce copy --format json
  chronik consume orders --group copier --json --exec 'chronik produce copy --json'`,
    )
    .action((topic: string, query: string | undefined, _: unknown, command: Command) =>
      consume(topic, query?.trim() ?? '', command.optsWithGlobals(), output),
    );
}

async function consume(topic: string, query: string, options: ConsumeOptions, output: Writable): Promise<void> {
  const isJson = options.json === true || options.output === 'json';
  const render = recordWriter({ ...options, format: isJson ? 'json' : options.format });
  const { group, from } = options;
  if (group !== undefined && from !== 'earliest' && from !== 'latest') {
    throw new UsageError('with --group, --from is earliest or latest; chronik group reset-offsets goes elsewhere');
  }
  if (options.exec !== undefined && (group === undefined || options.exec.trim() === ''))
    throw new UsageError('--exec needs a command and --group; without a group, use a pipe');
  const showAny = await showing(options, isJson ? 'json' : options.format, render);
  const printer = new Printer(output);
  // Other commands exit at once when their output pipe closes, but a member must leave its group first.
  if (group !== undefined) output.removeAllListeners('error').on('error', () => undefined);
  const shown = await withKafka(options, async (client) => {
    const source = { client, bootstrap: options.bootstrap };
    const show = query === '' ? showAny : onlyMatches(showAny, await QueryMatches.open(client, topic, query, options));
    return group === undefined
      ? print(printer, withoutGroup(source, topic, options), show, options.max)
      : printAsMember(receiverOf(options, output, printer), source, topic, group, show, options);
  });
  if (process.stderr.isTTY === true) note(`${shown} record${shown === 1 ? '' : 's'}`);
}

async function showing(
  options: ConsumeOptions,
  format: string,
  render: (record: ConsumedRecord) => Buffer,
): Promise<Show> {
  const matches = filter(options.filter);
  const isDecoded =
    (options.decode ?? options.keyFormat ?? options.valueFormat ?? options.schemaRegistry) !== undefined;
  const isOnScreen = terminal().stdout.isTTY === true && options.exec === undefined;
  let mayHint = !isDecoded && isOnScreen && format !== 'binary' && options.encoding === 'binary';
  const show = (record: ConsumedRecord): Buffer | undefined => {
    if (!matches(record)) return undefined;
    if (mayHint && hasSchemaId(record.value)) {
      mayHint = false;
      note('These values seem to be encoded with a schema: --decode shows them as JSON.');
    }
    return render(record);
  };
  if (!isDecoded) return show;
  if (format === 'binary')
    throw new UsageError('--format binary has records as they are stored: it does not go with --decode');
  const { RecordDecoder } = await import('../records/record-coding.ts');
  const decoder = new RecordDecoder(options, format === 'json', note);
  return async (record) => show(await decoder.decode(record));
}

function onlyMatches(show: Show, matches: QueryMatches): Show {
  return (record) => {
    const showIf = (isMatch: boolean) => (isMatch ? show(record) : undefined);
    const answer = matches.has(record);
    return answer instanceof Promise ? answer.then(showIf) : showIf(answer);
  };
}

/** Detects Confluent's framing: a zero byte and a schema id, which in practice is far below 2^24. */
function hasSchemaId(value: Buffer | null): boolean {
  return value !== null && value.length > 5 && value.readUInt16BE(0) === 0 && value.readUInt32BE(1) > 0;
}

/** Resolves with the number of records printed. */
async function print(printer: Printer, source: Records, show: Show, count = Number.POSITIVE_INFINITY): Promise<number> {
  let shown = 0;
  for await (const records of source) {
    const chosen: Buffer[] = [];
    for (const record of records) {
      const showing = show(record);
      const text = showing instanceof Promise ? await showing : showing;
      if (text !== undefined && chosen.push(text) === count - shown) break;
    }
    if (!(await printer.print(chosen))) break;
    shown += chosen.length;
    if (shown === count) break;
  }
  return shown;
}

function receiverOf({ exec }: ConsumeOptions, output: Writable, printer: Printer): Receiver {
  if (exec !== undefined) return new RecordCommand(exec);
  if (output === process.stdout && fstatSync(process.stdout.fd).isFIFO())
    note(
      "Records are committed once they are in the pipe, so the group skips them if its reader fails. --exec 'COMMAND' commits them when the command has succeeded.",
    );
  return {
    get isOpen() {
      return printer.isOpen;
    },
    isFull: false,
    print: (texts) => printer.print(texts),
    // A reader that has closed the pipe may have failed, and has not read what was left in it.
    confirm: async () => printer.isOpen,
  };
}

/** Prints record by record, so that only printed records are committed. */
async function printAsMember(
  printer: Receiver,
  source: RecordSource,
  topic: string,
  group: string,
  show: Show,
  { max = Number.POSITIVE_INFINITY, ...options }: ConsumeOptions,
): Promise<number> {
  const from = options.from as 'earliest' | 'latest';
  const member = await GroupMember.join(source, options, topic, group, from, printer);
  const stop = (): void => member.stop();
  for (const signal of ENDING_SIGNALS) process.once(signal, stop);
  let shown = 0;
  try {
    for await (const records of member.records()) {
      for (const record of records) {
        if (shown === max || !printer.isOpen || !member.owns(record)) break;
        const text = await show(record);
        if (text !== undefined) {
          if (!(await printer.print([text]))) break;
          shown++;
        }
        await member.printed(record);
      }
      if (shown === max || !printer.isOpen) break;
    }
    if (!printer.isOpen)
      note('The pipe was closed, so the last records are not committed. --max ends after a number of them.');
    return shown;
  } finally {
    for (const signal of ENDING_SIGNALS) process.off(signal, stop);
    await member.close();
  }
}

async function* withoutGroup(
  source: RecordSource,
  topic: string,
  options: ConsumeOptions,
): AsyncGenerator<readonly ConsumedRecord[]> {
  const { client } = source;
  const ranges = await partitionRanges(client, topic, options.partitions);
  const starts = await offsetsOf('--from', options.from, client, ranges);
  const stops = options.to === undefined ? undefined : await offsetsOf('--to', options.to, client, ranges);
  const hidden = ranges.filter(({ end, highWatermark }, at) => end < highWatermark && (stops?.[at] ?? end) === end);
  if (hidden.length > 0 && options.follow !== true) {
    const { partition, end, highWatermark } = hidden[0]!;
    const more = hidden.length === 1 ? '' : ` (and ${hidden.length - 1} more)`;
    note(
      `Not all records are shown: an open transaction hides offsets ${end} to ${highWatermark - 1} of ${topic}-${partition}${more}. --follow waits for its end.`,
    );
  }
  if (options.tail !== undefined) yield await lastRecords(source, ranges, options.tail);
  if (options.tail !== undefined && options.follow !== true) return;
  const positions = ranges.map(
    ({ topicId, partition, end }, index): Position => ({
      topic,
      topicId,
      partition,
      offset: options.tail === undefined ? starts[index]! : end,
      endOffset: options.follow === true ? undefined : (stops?.[index] ?? end),
    }),
  );
  yield* readPartitions(source, positions);
}

async function partitionRanges(
  client: KafkaClient,
  topic: string,
  chosen: readonly number[] | undefined,
): Promise<(PartitionRange & { readonly highWatermark: number })[]> {
  const { topicId, partitions: all } = await consumedTopic(client, topic);
  const partitions = chosen ?? [...all.keys()];
  const missing = partitions.find((partition) => partition >= all.length);
  if (missing !== undefined) throw noPartition(topic, all.length, missing);
  // Read the high watermarks first, so that only an open transaction can put them above the end offsets.
  const highWatermarks = await findOffsets(client, topic, partitions, LATEST, true);
  const [firsts, ends] = await Promise.all([
    findOffsets(client, topic, partitions, EARLIEST, false),
    findOffsets(client, topic, partitions, LATEST, false),
  ]);
  return partitions.map((partition) => ({
    topic,
    topicId,
    partition,
    first: firsts.get(partition)!.offset,
    end: ends.get(partition)!.offset,
    highWatermark: highWatermarks.get(partition)!.offset,
  }));
}

/** Resolves `where` to an offset in each partition, clamped to its range. */
async function offsetsOf(
  option: string,
  where: string,
  client: KafkaClient,
  ranges: readonly PartitionRange[],
): Promise<number[]> {
  const within = ({ first, end }: PartitionRange, offset: number): number =>
    offset < first ? first : offset > end ? end : offset;
  if (where === 'earliest') return ranges.map(({ first }) => first);
  if (where === 'latest') return ranges.map(({ end }) => end);
  if (/^\d{1,11}$/.test(where)) return ranges.map((range) => within(range, Number(where)));
  if (/^-\d{1,18}$/.test(where)) return ranges.map((range) => within(range, range.end + Number(where)));
  const timestampMs = moment(where, Date.now());
  if (timestampMs === undefined) {
    throw new UsageError(
      `${option} ${where} must be earliest, latest, an offset, -N, an ISO date, milliseconds since 1970, or an age such as 15m`,
    );
  }
  const partitions = ranges.map(({ partition }) => partition);
  const topic = ranges[0]?.topic ?? '';
  const found = await findOffsets(client, topic, partitions, timestampMs, true);
  return ranges.map((range) => {
    const { offset } = found.get(range.partition)!;
    // A negative offset means that no record is that new.
    return offset < 0 ? range.end : within(range, offset);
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
