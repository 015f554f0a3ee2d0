import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Command } from 'commander';
import { formatAddress } from '../../base/index.ts';
import { noteBootstrap, secureNode } from '../../security/index.ts';
import { wholeNumber } from '../arguments.ts';
import type { GlobalOptions } from '../connection/session.ts';
import { CommandError } from '../failure.ts';
import { report } from '../output/output.ts';

const HELP = `
Each node gets a folder of its own. Copy it there, and start the node with it:
  chronik secure kafka-1 kafka-2 kafka-3
  chronik-server --secure secure/kafka-1 --config cluster.toml start

Clients then encrypt and log in, and so do nodes among each other. Further nodes can follow later with the same command. The key of the
authority, authority-key.pem, stays here: whoever has it can add nodes.

A single server needs no preparation: chronik-server --secure secure standalone`;

interface SecureOptions extends GlobalOptions {
  readonly dir: string;
  readonly port: number;
  readonly also?: readonly string[];
}

/** `chronik secure …` */
export function addSecureCommand(program: Command): void {
  program
    .command('secure <host...>')
    .description('create certificates and an administrator for the nodes of a cluster')
    .option('--dir <folder>', 'folder for the CA, with a subfolder for each node', 'secure')
    .option(
      '--port <number>',
      'Kafka port of the nodes, for bootstrap.servers in admin.properties',
      wholeNumber(1, 65_535),
      9092,
    )
    .option('--also <name...>', 'more names or addresses in each certificate, such as that of a load balancer')
    .addHelpText('after', HELP)
    .action((hosts: readonly string[], _: unknown, command: Command) => secure(hosts, command.optsWithGlobals()));
}

async function secure(hosts: readonly string[], { dir, port, also = [], output }: SecureOptions): Promise<void> {
  const folders = hosts.map((host) => join(dir, host));
  const known = folders.find((folder) => existsSync(folder));
  if (known !== undefined) throw new CommandError(`${known} is there already: delete it to create it again`);
  for (const [index, host] of hosts.entries()) await secureNode(folders[index]!, dir, [host, 'localhost', ...also]);
  const bootstrap = hosts.map((host) => formatAddress(host, port)).join(',');
  for (const folder of [dir, ...folders]) await noteBootstrap(folder, bootstrap, false);
  const client = join(dir, 'admin.properties');
  const text = `created ${folders.join(', ')}\nadministrators connect with --command-config ${client}`;
  report(output, { folders, commandConfig: client }, text);
}
