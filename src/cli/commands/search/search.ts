import type { Writable } from 'node:stream';
import { type Command, InvalidArgumentError, Option } from 'commander';
import { wholeNumber } from '../../arguments.ts';
import { consoleAddress } from '../../connection/node-http.ts';
import { withKafka } from '../../connection/with-kafka.ts';
import { UsageError } from '../../failure.ts';
import type { SearchOptions } from './search-client.ts';

const HELP = `
Topics are a list such as orders,log-*. The query has the syntax of the console, and all its parts must match. Without one, all records match.

  refund  refund*  "card refused"     a word, its beginning, a phrase
  status:failed                       a word in a field
  total > 100  timestamp > now-1h     a range; times are UTC
  status == "paid"                    the whole value
  eu AND (paid OR sent) NOT test      combinations

--meaning shows the records that are nearest to a text, among those that match the query. The topic needs vector.enabled.

--json prints a record in each line. Warnings go to standard error. A search without matches succeeds; an incomplete one fails.

Examples:
  chronik search orders 'status:failed total > 100'
  chronik search 'log-*' NullPointerException --fields timestamp,service,message
  chronik search tickets 'refund late' --sort _score --limit 5
  chronik search tickets status:open --meaning 'my card was charged twice'
  chronik search orders status:failed --count
  chronik search 'log-*' level:error --follow
  chronik search logs --around 2:1289 --same service
  chronik search orders 'timestamp > now-1d' --all --json > orders.jsonl`;

const names = (text: string): string[] => text.split(',').map((name) => name.trim());

/** The options that --follow and --around do not take. */
const OF_ONE_SEARCH = ['meaning', 'sort', 'all', 'count', 'current', 'allowPartial', 'timeout'];

function place(text: string): SearchOptions['around'] {
  const [, partition, offset] = /^(\d{1,9}):(\d{1,15})$/.exec(text) ?? [];
  if (offset === undefined) throw new InvalidArgumentError('must be PARTITION:OFFSET, such as 2:1289.');
  return { partition: Number(partition), offset: Number(offset) };
}

/** `chronik search …` */
export function addSearchCommand(program: Command, output: Writable = process.stdout): void {
  program
    .command('search <topics> [query...]')
    .description('find records by their words and fields')
    .addOption(
      new Option('--meaning <text>', 'the records nearest to this text, the nearest first').conflicts(['all', 'count']),
    )
    .option('--fields <names>', 'show only these fields, separated by commas', names)
    .option('--sort <fields>', 'such as total:desc, or _score for relevance; the newest first if not given', names)
    .addOption(new Option('-n, --limit <count>', 'records at most').argParser(wholeNumber(1, 10_000)).default(20))
    .addOption(
      new Option('--all', 'all matches; in the order of the log unless --sort is given').conflicts([
        'limit',
        'allowPartial',
      ]),
    )
    .addOption(new Option('--count', 'print only the number of matches').conflicts(['all', 'limit', 'fields', 'sort']))
    .addOption(
      new Option('--timeout <seconds>', 'how long it may take; with --all, each page')
        .argParser(wholeNumber(1, 3_600))
        .default(300),
    )
    .addOption(new Option('--current', 'only the current record of each key').conflicts('all'))
    .addOption(
      new Option('-f, --follow', 'after the newest matches, print each new one until Ctrl-C').conflicts(OF_ONE_SEARCH),
    )
    .addOption(
      new Option(
        '--around <partition:offset>',
        'print this record of one topic, and --limit records before and after it',
      )
        .argParser(place)
        .conflicts([...OF_ONE_SEARCH, 'follow']),
    )
    .option('--same <fields>', 'with --around: only records with its value of these fields, such as service', names)
    .option('--allow-partial', 'print an incomplete result with a warning, instead of failing')
    .option('--url <address>', 'URL of the console, if not the one that the brokers advertise')
    .addHelpText('after', HELP)
    .action(async (topics: string, query: string[], _: unknown, command: Command) => {
      const options = command.optsWithGlobals<SearchOptions>();
      const { follow, around, same, fields, output: format } = options;
      if (same !== undefined && around === undefined) throw new UsageError('--same needs --around');
      if (around !== undefined && query.length > 0) throw new UsageError('--around takes no query; --same narrows it');
      if ((follow ?? around) !== undefined && fields !== undefined && format === 'json')
        throw new UsageError('with --follow or --around, --json prints whole records: leave out --fields');
      const url =
        options.url?.replace(/\/$/, '') ??
        (await withKafka(options as never, (client) => consoleAddress(client, options.security, 'search', '--url')));
      // It loads the decoders, which other commands do not need.
      const [{ showSearch }, { followSearch, showAround }] = await Promise.all([
        import('./search-output.ts'),
        import('./search-follow.ts'),
      ]);
      await (follow ? followSearch : around ? showAround : showSearch)(
        { url, topics, query: query.join(' ') },
        options,
        output,
      );
    });
}
