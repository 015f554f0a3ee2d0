import type { Command } from 'commander';
import { formatAddress } from '../../base/index.ts';
import { splitList } from '../../config/index.ts';
import { bootstrapBrokers } from '../connection/addresses.ts';
import { chooseCluster } from '../connection/cluster-choice.ts';
import { clusterFlags } from '../connection/cluster-flags.ts';
import { readConnectionSettings } from '../connection/command-config.ts';
import {
  type Context,
  checkName,
  contextOf,
  contextsPath,
  readContexts,
  writeContexts,
} from '../connection/contexts.ts';
import type { GlobalOptions } from '../connection/session.ts';
import { UsageError } from '../failure.ts';
import { note, printJson, printTable, report } from '../output/output.ts';
import { terminal } from '../output/terminal.ts';

/** `chronik context …` */
export function addContextCommands(program: Command): void {
  const context = program
    .command('context')
    .description('save clusters under names, for --context')
    .addHelpText(
      'after',
      `
They are kept in chronik/contexts.json of your configuration folder.

Examples:
  chronik context set prod --bootstrap kafka1:9092,kafka2:9092
  chronik --context prod topic list
  chronik context use prod`,
    );

  context
    .command('list')
    .description('the contexts, and which of them is in use')
    .action((_: unknown, command: Command) => listContexts(command.optsWithGlobals()));

  context
    .command('show')
    .description('which cluster the commands ask now, and why')
    .action((_: unknown, command: Command) => showCluster(program, command.optsWithGlobals()));

  context
    .command('set <name>')
    .description('keep the addresses of --bootstrap under a name')
    .option('--node <host:port,...>', 'Raft addresses of members, where the brokers do not name them')
    .addHelpText(
      'after',
      '\n--command-config FILE is kept as well: what the file says about encryption and the login, passwords included.',
    )
    .action((name: string, _: unknown, command: Command) => setContext(program, name, command.optsWithGlobals()));

  context
    .command('use [name]')
    .description('ask this cluster when nothing else names one; without a name, none')
    .action((name: string | undefined, _: unknown, command: Command) => useContext(name, command.optsWithGlobals()));

  context
    .command('delete <name>')
    .description('forget a context')
    .action((name: string, _: unknown, command: Command) => deleteContext(name, command.optsWithGlobals()));
}

async function listContexts(options: GlobalOptions): Promise<void> {
  const { contexts, current } = await readContexts();
  const names = Object.keys(contexts).sort();
  if (options.output === 'json') {
    printJson(names.map((name) => ({ name, inUse: name === current, ...addressesOf(contexts[name]!) })));
    return;
  }
  printTable(
    ['CONTEXT', 'IN USE', 'BROKERS', 'NODES'],
    names.map((name) => {
      const { bootstrap, nodes } = contexts[name]!;
      return [name, name === current ? 'yes' : '', bootstrap.join(' '), nodes?.join(' ')];
    }),
  );
  if (names.length === 0) note('there are none yet; make one with: chronik context set NAME --bootstrap HOST:PORT');
}

/** Returns only a context's addresses, because its other fields may contain credentials. */
function addressesOf({ bootstrap, nodes }: Context): { bootstrap: readonly string[]; nodes: readonly string[] | null } {
  return { bootstrap, nodes: nodes ?? null };
}

async function showCluster(program: Command, options: GlobalOptions): Promise<void> {
  const { bootstrap, nodes, source } = await chooseCluster(clusterFlags(program), terminal().environment, readContexts);
  const shown = { bootstrap: bootstrap === undefined ? null : splitList(bootstrap), nodes: nodes ?? null, source };
  if (options.output === 'json') printJson(shown);
  else printTable(['BROKERS', 'NODES', 'NAMED BY'], [[shown.bootstrap?.join(' '), shown.nodes?.join(' '), source]]);
}

interface SetOptions extends GlobalOptions {
  readonly node?: string;
  readonly commandConfig?: string;
}

async function setContext(program: Command, name: string, options: SetOptions): Promise<void> {
  checkName(name);
  const flags = clusterFlags(program);
  const all = await readContexts();
  const before = Object.hasOwn(all.contexts, name) ? all.contexts[name] : undefined;
  const bootstrap = flags.bootstrap ?? (before === undefined ? flags.fileServers : undefined);
  if (bootstrap === undefined && before === undefined)
    throw new UsageError('say where the cluster is: --bootstrap HOST:PORT');
  const context: Context = {
    ...before,
    bootstrap:
      bootstrap === undefined
        ? before!.bootstrap
        : bootstrapBrokers({ bootstrap }).map(({ host, port }) => formatAddress(host, port)),
    ...(options.node === undefined ? {} : { nodes: splitList(options.node) }),
    ...(options.commandConfig === undefined ? {} : { settings: readConnectionSettings(options.commandConfig) }),
  };
  await writeContexts({ ...all, contexts: { ...all.contexts, [name]: context } });
  report(
    options.output,
    { name, ...addressesOf(context) },
    `${name} is ${context.bootstrap.join(',')} (${contextsPath()})`,
  );
}

async function useContext(name: string | undefined, options: GlobalOptions): Promise<void> {
  const { current: _, ...all } = await readContexts();
  if (name !== undefined) contextOf(all, name);
  await writeContexts(name === undefined ? all : { ...all, current: name });
  report(options.output, { current: name ?? null }, name === undefined ? 'no context is in use' : `${name} is in use`);
}

async function deleteContext(name: string, options: GlobalOptions): Promise<void> {
  const { current, ...all } = await readContexts();
  contextOf(all, name);
  const { [name]: _, ...contexts } = all.contexts;
  await writeContexts({ ...all, ...(current === name || current === undefined ? {} : { current }), contexts });
  report(options.output, { deleted: name }, `deleted ${name}`);
}
