import { type Command, Option } from 'commander';
import { wholeNumber } from '../../arguments.ts';
import { watchable } from '../../output/watch.ts';
import { create, remove, setRunning, update } from './link-changes.ts';
import { check, verify } from './link-inspect.ts';
import { names, withSource, withSourceFile } from './link-options.ts';
import { failOver, PRODUCERS_PAUSE, promote } from './link-promote.ts';
import { returnToSource } from './link-return.ts';
import { list, showStatus } from './link-status.ts';

const HELP = `
A link copies topics from another cluster, Kafka or Chronik, with the same offsets, and with their settings, group offsets, ACLs, quotas
and schemas. A copy can be read at once, and takes no writes until it is promoted. Changing links needs Alter on the cluster.

Examples:
  chronik link check --from old-kafka:9092 --topics 'shop.*'
  chronik link create move --from old-kafka:9092 --topics 'shop.*'
  chronik link status move --watch
  chronik link promote move`;

const CREATE_HELP = `
Examples:
  chronik link create move --from old-kafka:9092 --topics 'shop.*'
  chronik link create standby --from a:9093,b:9093 --topics '*' --credentials east --bytes-per-second 50000000

For --credentials east, every node needs the file east.properties in link.credentials.dir (default: link-credentials in its data folder), with
the settings of Kafka's clients, and all addresses of --from in bootstrap.servers. That login needs Read and DescribeConfigs on the topics,
Describe and DescribeConfigs on the groups and on the cluster.
Until a copy is promoted it has the settings of its source, and refuses changes to them.`;

const CHECK_HELP = `
Examples:
  chronik link check --from old-kafka:9092 --topics 'shop.*'
  chronik link check --from old-kafka:9093 --topics '*' --from-config ./east.properties

The command reads the source itself, and lets every node try to reach it. Exits with 1 if records or group offsets could not be copied.`;

const VERIFY_HELP = `
Examples:
  chronik link verify move
  chronik link verify move --topics orders --from-config ./east.properties

Reads all committed records on both sides, up to the end that the source has at the start, checks the checksum of each batch, and compares
offsets, timestamps, keys, values and headers. A record that compaction has removed on one side is no difference if a later one has its key.
It waits (--wait) for transactions that are open at the start. Then it compares the offsets of the groups. Exits with 0 only if every
partition was compared completely and is equal, and no group could skip records.`;

const RETURN_HELP = `
Examples:
  chronik link return move
  chronik link return move --topics 'shop.*' --from-config ./east.properties --yes

Stop the producers and consumers here, run this command, and start them at the source. It sends the committed records that promoted topics
have got here to the same partitions of the source, reads them there again, and sets each group there to the record that it would read next.
It can be repeated, and then sends only what has not gone back yet. The link records that, so your login needs Alter on the cluster.
The login at the source also needs Write on the topics and Read on the groups.`;

const PROMOTE_HELP = `
Examples:
  chronik link promote move
  chronik link promote move --topics 'shop.orders*' --timeout 120

Stop the producers at the source, run this command, and start them with the address of this cluster. ${PRODUCERS_PAUSE}
Consumers can move before or after it, by a rolling restart. Exits with 0 only when the topics that it promotes take writes, and none of their
records is known to be missing, apart from accepted gaps. Topics that are already writable affect the exit code only if nothing
is left to promote.
The promotion goes on if the command is interrupted; --cancel ends it, as do a timeout, a stopped partition and a group that
would skip records.`;

const FAILOVER_HELP = `
Examples:
  chronik link failover standby
  chronik link failover standby --topics orders --yes

For a source that is lost. Records that were not copied yet stay missing, open transactions end, and groups go on with the offsets that were
copied last. It cannot be undone, so it needs --yes without a terminal. ${PRODUCERS_PAUSE}`;

/** `chronik link …` */
export function addLinkCommands(program: Command): void {
  const link = program
    .command('link')
    .description('move from a running cluster with the same offsets, or keep a standby of it')
    .addHelpText('after', HELP);
  const named = <Options>(
    name: string,
    description: string,
    run: (name: string, options: Options) => Promise<void>,
  ): Command =>
    link
      .command(`${name} <name>`)
      .description(description)
      .action((linkName: string, _: unknown, command: Command) => run(linkName, command.optsWithGlobals() as Options));
  const someTopics = (command: Command): Command =>
    command.option('-t, --topics <pattern,...>', 'only these topics of the link; * stands for any text', names);
  const timeout = (): Option =>
    new Option('--timeout <seconds>', 'fail after this time; default: wait without a limit').argParser(wholeNumber(1));

  withSourceFile(withSource(link.command('check'), true))
    .description('report what a link would not copy, missing rights and the disk space needed; changes nothing')
    .addHelpText('after', CHECK_HELP)
    .action((_: unknown, command: Command) => check(command.optsWithGlobals()));
  withSource(named('create', 'begin to copy topics from another cluster', create), true).addHelpText(
    'after',
    CREATE_HELP,
  );
  link
    .command('list')
    .description('all links')
    .action((_: unknown, command: Command) => list(command.optsWithGlobals()));
  watchable(named('status', 'progress and lag of each topic, and everything that is not copied', showStatus)).option(
    '--partitions',
    'a row for each partition',
  );
  withSource(named('update', 'change the address, the topics or other settings of a link', update), false)
    .option('--no-accept-gaps', 'stop a partition whose records the source has deleted too early')
    .addHelpText('after', '\nTopics that have a copy stay in the link, also if no pattern matches them any more.');
  someTopics(named('pause', 'stop copying for now', (name, options: never) => setRunning('pause', name, options)));
  someTopics(named('resume', 'go on copying', (name, options: never) => setRunning('resume', name, options))).option(
    '--accept-gaps',
    'from now on, these topics go on after records or tombstones that the source deleted before they were copied',
  );
  withSourceFile(
    someTopics(named('verify', 'compare the records and group offsets of the copies with the source', verify)),
  )
    .option('--wait <seconds>', 'how long copies may take to catch up', wholeNumber(0), 60)
    .addHelpText('after', VERIFY_HELP);
  someTopics(named('promote', 'wait until the source is quiet and copied, then let the topics take writes', promote))
    .option('--quiet-seconds <seconds>', 'how long the source must get no records; default 5', wholeNumber(0, 86_400))
    .option('-y, --yes', 'do not ask whether the groups without members have moved')
    .addOption(timeout())
    .addOption(new Option('--cancel', 'end a promotion that still waits').conflicts(['timeout', 'quietSeconds']))
    .addHelpText('after', PROMOTE_HELP);
  someTopics(named('failover', 'let the topics take writes at once, and show what is missing', failOver))
    .option('-y, --yes', 'do not ask first')
    .addOption(timeout())
    .addHelpText('after', FAILOVER_HELP);
  withSourceFile(
    someTopics(named('return', 'go back: send new records and group offsets to the source', returnToSource)),
  )
    .option('--wait <seconds>', 'how long open transactions may take to end', wholeNumber(0), 60)
    .option('-y, --yes', 'do not ask first')
    .addHelpText('after', RETURN_HELP);
  named('delete', 'delete a link; promoted topics stay', remove)
    .option('--delete-copies', 'also delete the topics that are not promoted')
    .option('-y, --yes', 'do not ask first');
}
