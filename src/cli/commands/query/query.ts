import { type Command, InvalidArgumentError } from 'commander';
import { wholeNumber } from '../../arguments.ts';
import { ConsoleApi, URL_OPTION } from '../../connection/console-api.ts';
import type { QueryOptions } from './query-actions.ts';

const HELP = `
A query in SQL is also a view. --every makes a schedule, and --above, --below or --silent an alert. The value of an
alert is the number of matches of a search, or the last column of SQL, whose other columns name the group.

Examples:
  chronik query save paid --sql "select * from orders where status = 'paid'"
  chronik query save daily --sql "select _timestamp::date as day, sum(total) as revenue from paid group by day" --every 1h --into revenue --key day
  chronik query save errors --topics 'logs*' --search level:error --by service --above 10 --window 5m --notify ops
  chronik query save quiet --topics logs --by service --silent --window 10m --notify ops
  chronik query list
  chronik query mute errors 2h`;

const names = (text: string): string[] => text.split(',').map((name) => name.trim());

function number(text: string): number {
  if (text.trim() === '' || !Number.isFinite(Number(text))) throw new InvalidArgumentError('must be a number.');
  return Number(text);
}

/** `chronik query …` */
export function addQueryCommands(program: Command): void {
  const query = program
    .command('query')
    .description('saved queries: views, schedules and alerts')
    .addHelpText('after', HELP);
  const add = (usage: string, description: string): Command =>
    query
      .command(usage)
      .description(description)
      .option(...URL_OPTION)
      .action(async (...given: unknown[]) => {
        const command = given.at(-1) as Command;
        const options = command.optsWithGlobals<QueryOptions>();
        const { ACTIONS } = await import('./query-actions.ts');
        const api = await ConsoleApi.find(options, 'chronik query');
        await ACTIONS[command.name() as keyof typeof ACTIONS](api, options, ...(command.args as [string, string]));
      });
  add('list', 'the saved queries with their states, and the receivers');
  add('describe <name>', 'the definition of a query, its groups and its errors');
  add('save <name>', 'save a query, or replace all of its definition')
    .option('--sql <query>', 'a query in SQL')
    .option('--topics <names>', 'the topics of a search, such as orders,log-*')
    .option('--search <query>', 'a search in the syntax of the console; all records if not given')
    .option('--description <text>', 'what it is for; notifications show it')
    .option('--every <duration>', 'run it at this interval, such as 30s, 5m, 2h or 1d; 1m for an alert if not given')
    .option('--window <duration>', 'a run reads the records of this last period; --every for an alert on a search')
    .option('--new-records', 'a run reads the records since the last one; the default for a schedule of a search')
    .option('--delay <duration>', 'how long a run waits for late records; 5s with a window if not given')
    .option('--into <topic>', 'the topic for the rows; for the changes of an alert, _alerts if not given')
    .option('--key <columns>', 'the key of a row, separated by commas; the topic is then compacted', names)
    .option('--above <number>', 'fire if the value is greater', number)
    .option('--below <number>', 'fire if the value is less, or missing', number)
    .option('--silent', 'fire if the value is 0, or missing')
    .option('--by <fields>', 'count the matches of a search for each value of these fields', names)
    .option('--for <duration>', 'fire only when the condition has held this long')
    .option('--notify <receivers>', 'names from alert.receivers, separated by commas', names)
    .option('--owner <user>', 'whose rights the schedule has, if not yours; needs Alter on the cluster')
    .option('--dry-run', 'only check it, and show when an alert would have fired')
    .addHelpText('after', HELP);
  add('run <name>', 'print the result of a query now, with your rights; it writes nothing').option(
    '-n, --limit <count>',
    'rows at most',
    wholeNumber(1, 9_999),
    100,
  );
  add('mute <name> <duration>', 'hold back the notifications of an alert for a time such as 2h');
  add('unmute <name>', 'send notifications again');
  add('delete <name>', 'delete a query; its topic stays');
}
