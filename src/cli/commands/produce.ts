import { addAbortSignal, Readable } from 'node:stream';
import { type Command, Option } from 'commander';
import { type KafkaClient, noPartition, sendBatch } from '../../client/index.ts';
import type { CsvOptions } from '../../json-records/index.ts';
import { Compression as Codec } from '../../protocol/index.ts';
import { acksOption, type Compression, compressionOption, nameValue, wholeNumber } from '../arguments.ts';
import { registryOption } from '../connection/registry.ts';
import { withKafka } from '../connection/with-kafka.ts';
import { CommandError, explain, UsageError } from '../failure.ts';
import { note, printJson } from '../output/output.ts';
import { Progress } from '../output/progress.ts';
import { readCsvInput } from '../records/csv-input.ts';
import { findDestination } from '../records/destination.ts';
import { delimiter, separator } from '../records/escapes.ts';
import { checkedRecords, openInput, type ProduceInput } from '../records/produce-input.ts';
import type { CodingOptions, RecordEncoder } from '../records/record-coding.ts';
import { INPUT_FORMATS, type InputFormat, type InputOptions, type InputRecord } from '../records/record-input.ts';
import { type Destination, RecordSender, type SendBatch } from '../records/record-sender.ts';
import { schemaNote } from '../records/schema-note.ts';
import { checkEncoding } from '../records/text-input.ts';

/** How long a batch is sent again, like Kafka's delivery.timeout.ms. */
const DELIVERY_MS = 120_000;
const CODECS = { none: Codec.None, gzip: Codec.Gzip, snappy: Codec.Snappy, lz4: Codec.Lz4, zstd: Codec.Zstd };
const CSV_OPTIONS = ['separator', 'decimal', 'quotes', 'heading', 'columns', 'text', 'number'] as const;
/** Retries after which the reason is shown; an election needs fewer. */
const SILENT_RETRIES = 4;

const HELP = String.raw`
Whatever consume writes with --format json or binary, produce reads back without a difference. Lines cannot hold every record: choose
--encoding base64 on both sides for values with line ends. The input is checked before its first record is sent: all of a file or of CSV,
another pipe until it pauses.

Examples:
  chronik produce customers --csv --key id < customers.csv
  chronik produce orders -K '\t' < orders.tsv
  chronik produce names --encoding windows-1252 < names.txt
  chronik consume orders --format json | chronik produce copy --format json
  echo '17:{"total":12.5}' | chronik produce orders -K : --key-format int64 --value-format schema
  chronik produce pictures --format file --key cat < cat.jpg`;

interface ProduceOptions extends CodingOptions, CsvOptions {
  readonly csv?: boolean;
  readonly file?: string;
  readonly format: InputFormat;
  readonly json?: boolean;
  readonly encoding: string;
  readonly delimiter: string;
  readonly null?: string;
  readonly keySeparator?: string;
  readonly header?: readonly (readonly [string, string])[];
  readonly partition?: number;
  readonly timestamp?: number;
  readonly compression: Compression;
  readonly acks: number;
  readonly idempotent?: boolean;
}

/** `chronik produce …` */
export function addProduceCommand(program: Command, standardInput: Readable = process.stdin): void {
  program
    .command('produce <topic>')
    .description('send records: each line of standard input (or a file) is one')
    .option('-f, --file <path>', 'read this file instead of standard input')
    .addOption(
      new Option(
        '--format <format>',
        'value: a line is a value; json, binary: as consume writes them; file: all is one value; csv: a row is a JSON object; array: an item of a JSON array is a value',
      )
        .choices(INPUT_FORMATS)
        .default('value'),
    )
    .option('--json', 'the same as --format json')
    .addOption(new Option('--csv', 'the same as --format csv').conflicts(['json', 'format']))
    .option(
      '-e, --encoding <name>',
      'of text: utf-8, utf-16le, windows-1252, …; of keys and values: hex, base64; binary: take bytes as they are',
      'utf-8',
    )
    .option('-D, --delimiter <character>', 'what ends a line', delimiter, '\n')
    .option(
      '-K, --key-separator <text>',
      String.raw`split each line into key and value at the first occurrence of this text; \t is a tab`,
      separator,
    )
    .option('--null <text>', 'a key or value that is this text is null')
    .option('-k, --key <key>', 'the key of every record that has none; with CSV, the column that has the keys')
    .option('--separator <character>', String.raw`of CSV: between cells; \t is a tab (default: detected)`, separator)
    .addOption(
      new Option('--decimal <mark>', 'of CSV: before fractions; turns 1.234,5 or 1,234.5 into numbers').choices([
        ',',
        '.',
      ]),
    )
    .addOption(
      new Option(
        '--quotes <meaning>',
        'of CSV: whether quotes enclose cells (default: yes; with tabs, if all of them do)',
      ).choices(['enclose', 'text']),
    )
    .option(
      '--heading <line>',
      'of CSV: the line that names the columns; 0 if there is none (default: detected)',
      wholeNumber(0),
    )
    .option(
      '--columns <name...>',
      'of CSV: names for the columns of a file without a heading; with --heading, in place of it',
    )
    .option('--number <column...>', 'of CSV: columns that are numbers although they look like codes, as 1.234.567 does')
    .option('--text <column...>', 'of CSV: columns that are text although they have only numbers')
    .option('-H, --header <name=value>', 'a header of every record that has none; may be repeated', nameValue)
    .option('-p, --partition <partition>', 'send to this partition', wholeNumber(0))
    .option('--timestamp <ms>', 'milliseconds since 1970', wholeNumber(0))
    .option(
      '--value-format <format>',
      'encode values, given as JSON: schema (the newest of TOPIC-value), json, cbor, msgpack, int16, int32, int64, float32, float64',
    )
    .option('--value-schema <id|subject>', 'encode values with this schema, or with the newest of this subject')
    .option('--value-type <name>', 'the Protobuf message of values, if not the first of its schema')
    .option('--key-format <format>', 'the same for keys; schema is the newest of TOPIC-key')
    .option('--key-schema <id|subject>', 'the same for keys')
    .option('--key-type <name>', 'the same for keys')
    .addOption(registryOption())
    .addOption(compressionOption())
    .addOption(acksOption())
    .option('--idempotent', 'store no record twice when a request is sent again; always on with --acks all')
    .addHelpText('after', HELP)
    .action((topic: string, _: unknown, command: Command) => produce(topic, command.optsWithGlobals(), standardInput));
}

async function produce(topic: string, options: ProduceOptions, standardInput: Readable): Promise<void> {
  const inputOptions = { ...readingOptions(options), ...(await encodingOptions(topic, options)) };
  if (options.idempotent === true && options.acks !== -1) throw new UsageError('--idempotent needs --acks all');
  const input = openInput(options.file, standardInput);
  if (input.kind === 'terminal') note('Type records, one a line; Ctrl-D ends the input.');
  const csv = inputOptions.format === 'csv' ? await readCsvInput(input.open(), options.encoding, options) : undefined;
  for (const text of csv === undefined ? [] : [...csv.notes, ...csv.warnings]) note(text);
  // CSV is in memory now, so it can be read again as a file can.
  const source: ProduceInput = csv === undefined ? input : { kind: 'file', open: () => Readable.from([]) };
  const sent = await withKafka(options, async (client) => {
    const warning = hasPlainValues(options, inputOptions) ? await schemaNote(client, topic, options) : undefined;
    if (warning !== undefined) note(warning);
    return produceAll(client, topic, options, source, { ...inputOptions, csv });
  });
  if (options.output === 'json') printJson({ topic, sent });
  else note(`sent ${sent} record${sent === 1 ? '' : 's'} to ${topic}`);
}

/** Bytes, and what consume has written, may be encoded already. */
function hasPlainValues(
  { valueFormat, valueSchema, valueType }: ProduceOptions,
  { format, encoding }: InputOptions,
): boolean {
  const isText = ['value', 'csv', 'array'].includes(format) && !['hex', 'base64', 'binary'].includes(encoding);
  return isText && (valueFormat ?? valueSchema ?? valueType) === undefined;
}

async function encodingOptions(
  topic: string,
  options: ProduceOptions,
): Promise<Pick<InputOptions, 'encode' | 'isEncoded'>> {
  const { keyFormat, keySchema, keyType, valueFormat, valueSchema, valueType } = options;
  const isEncoded = (keyFormat ?? keySchema ?? keyType ?? valueFormat ?? valueSchema ?? valueType) !== undefined;
  if (!isEncoded && options.schemaRegistry !== undefined && options.json !== true && options.format !== 'json')
    throw new UsageError('--schema-registry needs --value-format schema or --key-format schema, or --format json');
  const load = async (): Promise<RecordEncoder> =>
    new (await import('../records/record-coding.ts')).RecordEncoder(topic, options);
  let encoder = isEncoded ? await load() : undefined;
  const encode: InputOptions['encode'] = async (record, place) => {
    encoder ??= await load();
    return encoder.encode(record, place);
  };
  return { isEncoded, encode };
}

function readingOptions(options: ProduceOptions): InputOptions {
  const format = options.json === true ? 'json' : options.csv === true ? 'csv' : options.format;
  const { encoding, keySeparator } = options;
  if (encoding !== 'hex' && encoding !== 'base64') checkEncoding(encoding);
  if (format !== 'value' && keySeparator !== undefined)
    throw new UsageError(`--key-separator does not go with --format ${format}`);
  if (format === 'json' && ['hex', 'base64', 'binary'].includes(encoding)) {
    throw new UsageError(`--encoding ${encoding} does not go with --format json, which has keyBase64 and valueBase64`);
  }
  if ((format === 'csv' || format === 'array') && ['hex', 'base64', 'binary'].includes(encoding))
    throw new UsageError(`--encoding ${encoding} does not go with --format ${format}`);
  const csvOption = CSV_OPTIONS.find((name) => options[name] !== undefined);
  if (format !== 'csv' && csvOption !== undefined) throw new UsageError(`--${csvOption} needs --csv`);
  if (format === 'csv' && (options.delimiter !== '\n' || options.null !== undefined))
    throw new UsageError('--delimiter and --null do not go with --csv; --separator says what is between cells');
  return {
    format,
    encoding,
    keySeparator,
    delimiter: options.delimiter,
    null: options.null,
    key: options.key === undefined || format === 'csv' ? undefined : Buffer.from(options.key),
    headers: options.header?.map(([name, value]) => [name, Buffer.from(value)] as const),
    timestamp: options.timestamp === undefined ? undefined : BigInt(options.timestamp),
    partition: options.partition,
    warn: note,
  };
}

async function produceAll(
  client: KafkaClient,
  topic: string,
  options: ProduceOptions,
  input: ProduceInput,
  inputOptions: InputOptions,
): Promise<number> {
  let found: Promise<Destination> | undefined;
  const check = async (records: readonly InputRecord[]): Promise<void> => {
    found ??= findDestination(client, topic);
    checkRecords(records, await found, options, inputOptions.csv !== undefined);
  };
  const progress = new Progress('sent');
  let sent = 0;
  let sender: RecordSender | undefined;
  // The input may be idle for hours, so a failure ends it.
  const failure = new AbortController();
  const open = (): Readable => addAbortSignal(failure.signal, input.open());
  try {
    for await (const records of checkedRecords({ ...input, open }, inputOptions, check)) {
      sender ??= new RecordSender(
        batchSender(client, topic, options),
        await found!,
        CODECS[options.compression],
        (more) => {
          sent += more;
          progress.count(more);
        },
        failure,
      );
      for (const record of records) await sender.add(record);
    }
    await sender?.flush();
    return sent;
  } catch (caught) {
    const error = failure.signal.reason ?? caught;
    // Flush the records read before the error. A failed flush is either this error or less important.
    await sender?.flush().catch(() => undefined);
    progress.end();
    // A user who retries must know how many records were already sent.
    if (sent > 0) note(`${sent} record${sent === 1 ? ' was' : 's were'} sent before this:`);
    throw error;
  } finally {
    progress.end();
  }
}

/** Returns a function that sends batches, and says why if it has to keep trying. */
function batchSender(client: KafkaClient, topic: string, { acks, bootstrap }: ProduceOptions): SendBatch {
  let shown = '';
  return (partition, batch) => {
    let retries = 0;
    const onRetry = (error: unknown): void => {
      // Other partitions have the same trouble.
      const reason =
        ++retries > SILENT_RETRIES ? explain(error, bootstrap).replace(`${topic}-${partition}: `, '') : shown;
      if (reason !== shown) note(`${reason}; trying again for up to ${DELIVERY_MS / 1_000} seconds`);
      shown = reason;
    };
    return sendBatch(client, { topic, partition }, batch, { acks, retryMs: DELIVERY_MS, onRetry });
  };
}

/** Rejects oversized records, nonexistent partitions, and rows of CSV without a key that the topic needs. */
function checkRecords(
  records: readonly InputRecord[],
  { topic, partitions, needsKey, batchBytesMax = Number.POSITIVE_INFINITY }: Destination,
  options: ProduceOptions,
  isCsv: boolean,
): void {
  for (const record of records) {
    const { partition = 0, place } = record;
    if (partition < 0 || partition >= partitions) throw noPartition(topic, partitions, partition);
    if (isCsv && needsKey === true && record.key === null)
      throw new CommandError(`${place} has no key, which the compacted topic ${topic} needs; --key names its column`);
    // Skip the size check if compression may make the record fit, or with acks=0.
    if (options.compression !== 'none' || options.acks === 0) continue;
    const bytes = (record.key?.length ?? 0) + (record.value?.length ?? 0);
    if (bytes <= batchBytesMax) continue;
    throw new CommandError(`${place} has ${bytes} bytes; ${topic} takes ${batchBytesMax} at most (max.message.bytes)`);
  }
}
