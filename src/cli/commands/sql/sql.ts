import { readFile } from 'node:fs/promises';
import type { Readable, Writable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { type Command, Option } from 'commander';
import { strictText } from '../../../base/index.ts';
import { wholeNumber } from '../../arguments.ts';
import { consoleAddress } from '../../connection/node-http.ts';
import { withKafka } from '../../connection/with-kafka.ts';
import { CommandError, UsageError } from '../../failure.ts';
import { terminal } from '../../output/terminal.ts';
import { watch, watchable } from '../../output/watch.ts';
import { type SqlOptions, showQuery } from './sql-output.ts';

export const SQL_OUTPUTS = ['table', 'json', 'csv', 'parquet'];

const HELP = `
A topic is a table. It has a column for each field of its values, and _partition, _offset, _timestamp, _key, _value, _headers. Names with
dots or dashes are written in double quotes, or with _ instead. The cluster is in chronik.topics, .partitions, .groups, .lag, .members,
.nodes and .settings.

Without a query, on a terminal, it starts an interactive prompt. --output json has an object in each line.

Examples:
  chronik sql "select * from orders where total > 100 order by _timestamp desc limit 10"
  chronik sql "select time_bucket(interval '1 hour', _timestamp) as hour, count(*) from orders group by hour order by hour"
  chronik sql "select topic, sum(lag) from chronik.lag group by topic" --watch
  chronik sql --file report.sql --output parquet > report.parquet`;

/** `chronik sql …` */
export function addSqlCommand(
  program: Command,
  input: Readable = process.stdin,
  output: Writable = process.stdout,
): void {
  watchable(program.command('sql [query]'))
    .description('query records and the cluster with SQL')
    .option('-f, --file <path>', 'read the query from a file; - is standard input')
    .addOption(
      new Option(
        '-n, --limit <count>',
        'rows at most; in a table 1000, or the LIMIT of the query, if not given',
      ).argParser(wholeNumber(0)),
    )
    .addOption(
      new Option(
        '--timeout <seconds>',
        'how long it may take; query.timeout.secs of the server if not given',
      ).argParser(wholeNumber(1, 86_400)),
    )
    .option('--allow-partial', 'leave out partitions that cannot be read, with a warning, instead of failing')
    .option('--url <address>', 'URL of the console, if not the one that the brokers advertise')
    .addHelpText('after', HELP)
    .action(async (query: string | undefined, _: unknown, command: Command) => {
      const options = command.optsWithGlobals<SqlOptions>();
      const text = await readQuery(query, options, input);
      const url =
        options.url?.replace(/\/$/, '') ??
        (await withKafka(options as never, (client) => consoleAddress(client, options.security, 'SQL', '--url')));
      if (text === undefined) return (await import('./sql-prompt.ts')).promptQueries(url, options);
      return watch({ ...options, output: options.output === 'table' ? 'table' : 'json' }, () =>
        showQuery(url, text, options, output),
      );
    });
}

/** Returns undefined if no query is given and the user can be prompted. */
async function readQuery(
  query: string | undefined,
  { file }: SqlOptions,
  input: Readable,
): Promise<string | undefined> {
  if (query !== undefined && file !== undefined) throw new UsageError('give the query or --file, not both');
  if (query !== undefined) return query;
  if (file === undefined && terminal().ask !== undefined) return undefined;
  const isFile = file !== undefined && file !== '-';
  const bytes = isFile
    ? await readFile(file).catch((error: Error) => {
        throw new CommandError(`cannot read ${file}: ${error.message}`);
      })
    : await buffer(input);
  const text = queryText(bytes, isFile ? file : 'standard input');
  if (text.trim() === '')
    throw new UsageError('there is no query: give it in quotes, with --file or on standard input');
  return text;
}

function queryText(bytes: Buffer, source: string): string {
  try {
    return strictText(bytes);
  } catch (error) {
    throw new CommandError(`cannot read the query in ${source}: ${(error as Error).message}`);
  }
}
