import type { Command } from 'commander';
import { UsageError } from '../failure.ts';
import { terminal } from '../output/terminal.ts';
import type { ClusterFlags } from './cluster-choice.ts';
import { bootstrapServersOf } from './command-config.ts';

/** Aliases of --bootstrap, as in Kafka's tools and other clients. */
const ALIASES = ['--bootstrap-server', '--brokers'];

export function addBootstrapAliases(program: Command): void {
  for (const alias of ALIASES) program.option(`${alias} <host:port>`, 'the same as --bootstrap');
}

/** The file with the settings of Kafka's clients. */
export function commandConfigOf(program: Command): string | undefined {
  return program.opts()['commandConfig'] ?? terminal().environment['CHRONIK_COMMAND_CONFIG'];
}

/** Returns the flags that select a cluster, with aliases resolved. */
export function clusterFlags(program: Command): ClusterFlags {
  const { bootstrap, bootstrapServer, brokers, context } = program.opts<Record<string, string | undefined>>();
  const own = program.getOptionValueSource('bootstrap') === 'cli' ? bootstrap : undefined;
  const given = [own, bootstrapServer, brokers].filter((each) => each !== undefined);
  if (new Set(given).size > 1)
    throw new UsageError(`--bootstrap, ${ALIASES.join(' and ')} are the same: give one of them`);
  const file = commandConfigOf(program);
  return { bootstrap: given[0], context, fileServers: file === undefined ? undefined : bootstrapServersOf(file) };
}
