import { Command, CommanderError, Option } from 'commander';
import { version } from '../base/index.ts';
import { addAclCommands } from './commands/acl/acl.ts';
import { addApplyCommand } from './commands/apply.ts';
import { addAuditCommand } from './commands/audit.ts';
import { addClientCommands } from './commands/client.ts';
import { addCompletionCommand } from './commands/completion.ts';
import { addConfigCommands } from './commands/config.ts';
import { addContextCommands } from './commands/context.ts';
import { addDoctorCommand } from './commands/doctor/doctor.ts';
import { addGetCommand } from './commands/get.ts';
import { addGroupCommands } from './commands/group/group.ts';
import { addShareGroupCommands } from './commands/group/share-group.ts';
import { addIcebergCommands } from './commands/iceberg.ts';
import { addQueryCommands } from './commands/query/query.ts';
import { addQuotaCommands } from './commands/quota.ts';
import { addSchemaCommands } from './commands/schema/schema.ts';
import { addSearchCommand } from './commands/search/search.ts';
import { addSecureCommand } from './commands/secure.ts';
import { addSqlCommand, SQL_OUTPUTS } from './commands/sql/sql.ts';
import { addTopicCommands } from './commands/topic/topic.ts';
import { addTransactionCommands } from './commands/transaction/transaction.ts';
import { addUserCommands } from './commands/user.ts';
import { chooseCluster, DEFAULT_BOOTSTRAP } from './connection/cluster-choice.ts';
import { addBootstrapAliases, clusterFlags, commandConfigOf } from './connection/cluster-flags.ts';
import { noteReplacedSettings, readConnectionSettings, securityOf } from './connection/command-config.ts';
import { readContexts } from './connection/contexts.ts';
import { CommandError, EXIT_INTERRUPTED, explain, InterruptedError, UsageError } from './failure.ts';
import { displayLines, reflow } from './output/display-text.ts';
import { terminal } from './output/terminal.ts';

/** Width of --help when the output is not a terminal. */
const COLUMNS_DEFAULT = 80;
const EXIT_FAILED = 1;
const EXIT_USAGE = 2;

const RECORDS = new Set(['produce', 'consume', 'bench']);
/** Commands that need the record libraries, or that list all commands. */
const HEAVY = new Set([...RECORDS, 'completion', 'help']);
/** Commands that do not need the record libraries, whose loading takes most of the start time. */
const LIGHT = new Set([
  'topic',
  'group',
  'share-group',
  'transaction',
  'config',
  'client',
  'user',
  'acl',
  'quota',
  'audit',
  'doctor',
  'cluster',
  'context',
  'get',
  'search',
  'sql',
  'query',
  'schema',
  'iceberg',
  'apply',
  'backup',
  'restore',
  'link',
  '--version',
  '-V',
]);

/** Commands that need object stores. They count as light, since they treat records as bytes. */
const BACKUP = new Set(['backup', 'restore']);

const HELP = `
Examples:
  chronik topic create orders --partitions 3 --config retention.ms=86400000
  chronik produce orders --key-separator : < orders.txt
  chronik consume orders --from 15m --format json --filter '"total":9'
  chronik group describe billing --watch
  chronik group reset-offsets billing --topic orders --to-time 2h --dry-run
  chronik get customers 42
  chronik search orders 'status:failed total > 100'
  chronik sql "select status, count(*) from orders group by status"
  chronik schema register orders-value order.avsc
  chronik config set topic:orders max.message.bytes=2097152
  chronik --context prod cluster status
  chronik backup orders --to /mnt/backup
  chronik link create move --from old-kafka:9092 --topics 'shop.*'
  chronik bench --acks all --seconds 5

Commands connect to the first of these that is set: --bootstrap, --context, CHRONIK_BOOTSTRAP_SERVERS or
CHRONIK_CLI_NODES, bootstrap.servers in --command-config, CHRONIK_CONTEXT, CHRONIK_CLUSTER_PEERS or CHRONIK_RAFT_PEERS,
the current context (chronik context use). The default is localhost.

Exit codes: 0 success, 1 the command failed, 2 invalid arguments, 130 interrupted.`;

export async function createProgram(args: readonly string[]): Promise<Command> {
  const { stdout, stderr, recordInput, recordOutput } = terminal();
  const program = new Command('chronik')
    .configureOutput({
      writeOut: (text) => void stdout.write(reflow(text, stdout.columns ?? COLUMNS_DEFAULT)),
      writeErr: (text) => void stderr.write(displayLines(text)),
      getOutHelpWidth: () => stdout.columns ?? COLUMNS_DEFAULT,
      getErrHelpWidth: () => stderr.columns ?? COLUMNS_DEFAULT,
    })
    .configureHelp({ minWidthToWrap: 20 })
    .description('Command line for Chronik, and any broker that speaks the Kafka protocol')
    .version(version(), '-V, --version')
    .addOption(
      new Option('-b, --bootstrap <host:port>', 'brokers to ask first, separated by commas')
        .default(DEFAULT_BOOTSTRAP)
        .env('CHRONIK_BOOTSTRAP_SERVERS'),
    )
    .addOption(outputOption(args))
    .option('--context <name>', 'use a saved cluster: see chronik context')
    .option(
      '--command-config <file>',
      'TLS and SASL settings, in the format of Kafka’s tools; or CHRONIK_COMMAND_CONFIG',
    )
    .showHelpAfterError('(add --help for what is possible)')
    .addHelpText('after', HELP);
  addBootstrapAliases(program);
  addTopicCommands(program);
  addGroupCommands(program);
  addShareGroupCommands(program);
  addTransactionCommands(program);
  // A topic may be named like a command, so load everything if any argument could be a heavy command.
  const isLight = args.some((arg) => LIGHT.has(arg)) && !args.some((arg) => HEAVY.has(arg));
  if (!isLight) {
    const [{ addProduceCommand }, { addConsumeCommand }] = await Promise.all([
      import('./commands/produce.ts'),
      import('./commands/consume.ts'),
    ]);
    addProduceCommand(program, recordInput);
    addConsumeCommand(program, recordOutput);
  }
  addGetCommand(program);
  addSearchCommand(program, recordOutput);
  addSqlCommand(program, recordInput, recordOutput);
  addSchemaCommands(program, recordInput);
  addIcebergCommands(program);
  addQueryCommands(program);
  addApplyCommand(program);
  addOperatorCommands(program);
  if (!isLight) (await import('./commands/bench/bench.ts')).addBenchCommand(program);
  if (!isLight || args.includes('cluster')) (await import('./commands/cluster/cluster.ts')).addClusterCommands(program);
  const isAboutRecords = args.some((arg) => RECORDS.has(arg));
  if (args.some((arg) => BACKUP.has(arg)) || !(isLight || isAboutRecords)) {
    const [{ addBackupCommands }, { addRestoreCommand }] = await Promise.all([
      import('./commands/backup/backup.ts'),
      import('./commands/backup/restore.ts'),
    ]);
    addBackupCommands(program);
    addRestoreCommand(program);
  }
  if (args.includes('link') || !(isLight || isAboutRecords))
    (await import('./commands/link/link.ts')).addLinkCommands(program);
  addContextCommands(program);
  addCompletionCommand(program);
  addJsonOptions(program);
  exitByThrowing(program);
  return program.hook('preAction', (_, command) => {
    if (command.optsWithGlobals()['json'] === true && !OWN_JSON.has(command.name()))
      program.setOptionValue('output', 'json');
    return nameCluster(program, command);
  });
}

function addOperatorCommands(program: Command): void {
  addConfigCommands(program);
  addClientCommands(program);
  addUserCommands(program, terminal().recordInput);
  addSecureCommand(program);
  addAclCommands(program);
  addQuotaCommands(program);
  addAuditCommand(program);
  addDoctorCommand(program);
}

/** Creates --output. Global options are parsed at any position, so it must also accept the formats of `sql`. */
function outputOption(args: readonly string[]): Option {
  const formats = args.includes('sql') ? SQL_OUTPUTS : ['table', 'json'];
  return new Option('-o, --output <format>', formats.join(', ').replace(/, (\w+)$/, ' or $1'))
    .choices(formats)
    .default('table');
}

/** Commands without the general `--json`: it sets their record format, or they have no result to show. */
const OWN_JSON = new Set(['produce', 'consume', 'completion']);

/** Adds `--json` to each other command. As a global option it would shadow the `--json` of produce and consume. */
function addJsonOptions(command: Command): void {
  for (const each of command.commands) addJsonOptions(each);
  // `backup` has both an action of its own and subcommands.
  const isGroup = command.commands.length > 0 && command.name() !== 'backup';
  if (!isGroup && !OWN_JSON.has(command.name())) command.option('--json', 'the same as --output json');
}

/** Commander exits the process itself unless told otherwise, with 1 for bad usage. */
function exitByThrowing(command: Command): void {
  command.exitOverride();
  for (const each of command.commands) exitByThrowing(each);
}

/** Sets the global options `bootstrap`, `nodes` and the security settings from the selected cluster. */
async function nameCluster(program: Command, command: Command): Promise<void> {
  const path = pathOf(command);
  if (['context', 'completion', 'secure'].includes(path[1]!)) return;
  const cluster = await chooseCluster(clusterFlags(program), terminal().environment, readContexts);
  program.setOptionValue('nodes', cluster.nodes);
  program.setOptionValue('usualNodes', cluster.usualNodes);
  const file = commandConfigOf(program);
  program.setOptionValue('security', await securityOf(file, cluster.settings));
  program.setOptionValue('clientSettings', file === undefined ? cluster.settings : readConnectionSettings(file));
  if (file !== undefined) noteReplacedSettings(file, path[1]!);
  const isAskedByRaftAddress = path[1] === 'cluster' && path[2] !== 'info' && path[2] !== 'finalize';
  if (cluster.bootstrap !== undefined) program.setOptionValue('bootstrap', cluster.bootstrap);
  else if (!isAskedByRaftAddress) {
    const { brokerAddresses } = await import('./connection/cluster-session.ts');
    program.setOptionValue('bootstrap', await brokerAddresses(command.optsWithGlobals()));
  }
}

function pathOf(command: Command): string[] {
  return [...(command.parent === null ? [] : pathOf(command.parent)), command.name()];
}

/** Runs one command and returns its exit code. Reports a failure in one line on standard error. */
export async function runCommand(args: readonly string[]): Promise<number> {
  // Only the scripts of the container image use this command, so the help leaves it out.
  if (args[0] === 'stand-in') return (await import('./stand-ins/run.ts')).runStandIn(args.slice(1));
  const program = await createProgram(args);
  try {
    await program.parseAsync(args, { from: 'user' });
    return 0;
  } catch (error) {
    if (error instanceof CommanderError) return error.exitCode === 0 ? 0 : EXIT_USAGE;
    if (error instanceof UsageError) return fail(error.message, EXIT_USAGE);
    if (error instanceof InterruptedError) return fail(error.message, EXIT_INTERRUPTED);
    if (error instanceof CommandError) return fail(error.message, EXIT_FAILED);
    return fail(explain(error, String(program.opts()['bootstrap']), program.opts()['security']), EXIT_FAILED);
  }
}

function fail(message: string, exitCode: number): number {
  terminal().stderr.write(`chronik: ${displayLines(message)}\n`);
  return exitCode;
}
