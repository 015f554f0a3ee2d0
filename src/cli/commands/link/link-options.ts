import { type Command, InvalidArgumentError, Option } from 'commander';
import { formatAddress } from '../../../base/index.ts';
import type { LinkSettings } from '../../../client/index.ts';
import { parseBootstrap, splitList } from '../../../config/index.ts';
import { wholeNumber } from '../../arguments.ts';
import { refusedAsUsage } from '../../connection/addresses.ts';
import type { GlobalOptions } from '../../connection/session.ts';
import { InterruptedError, UsageError } from '../../failure.ts';
import { terminal } from '../../output/terminal.ts';

const DEFAULT_PORT = 9092;

/** Options of a link; each is undefined unless given. */
export interface SourceOptions extends GlobalOptions {
  readonly from?: string;
  readonly topics?: readonly string[];
  readonly credentials?: string;
  readonly bytesPerSecond?: number;
  readonly acceptGaps?: boolean;
  readonly groups?: readonly string[] | false;
  readonly acls?: boolean;
  readonly quotas?: boolean;
  readonly schemas?: boolean;
  readonly schemasTopic?: string;
}

/** Parses names separated by commas, and collects the values of a repeated option. */
export function names(text: string, before: readonly string[] | boolean = []): string[] {
  const given = splitList(text);
  if (given.length === 0) throw new InvalidArgumentError('must have a name.');
  return [...(typeof before === 'boolean' ? [] : before), ...given];
}

export function withSource(command: Command, isNew: boolean): Command {
  const off = (name: string, description: string): Option => new Option(`--no-${name}`, description);
  return command
    .addOption(new Option('--from <host:port,...>', 'brokers of the source').makeOptionMandatory(isNew))
    .addOption(
      new Option('-t, --topics <pattern,...>', 'topics to copy, also future ones; * stands for any text')
        .argParser(names)
        .makeOptionMandatory(isNew),
    )
    .option('--credentials <name>', 'the login at the source: the file NAME.properties that each node has')
    .option('--bytes-per-second <bytes>', 'limit for the whole cluster; 0: none', wholeNumber(0))
    .option('--accept-gaps', 'go on after records or tombstones that the source deleted before they were copied')
    .option('--groups <pattern,...>', 'groups whose offsets are copied; default: all', names)
    .addOption(off('groups', 'copy no group offsets, and hold no members'))
    .option('--acls', 'copy ACLs; the default')
    .addOption(off('acls', 'copy no ACLs'))
    .option('--quotas', 'copy quotas; the default')
    .addOption(off('quotas', 'copy no quotas'))
    .option('--schemas-topic <name>', 'the topic of the source’s schema registry; default: _schemas')
    .addOption(off('schemas', 'copy no schemas').conflicts('schemasTopic'));
}

export function withSourceFile(command: Command): Command {
  return command.option(
    '--from-config <file>',
    'how this command encrypts and logs in at the source, like --command-config',
  );
}

export function sourceAddresses(text: string): { host: string; port: number }[] {
  // Check this first: the parser's error message would repeat the credentials.
  if (text.includes('@'))
    throw new UsageError('--from takes no login: put it into a file, and name that with --credentials');
  const addresses = splitList(text);
  if (addresses.length === 0) throw new UsageError('--from names no broker: it must be HOST:PORT');
  return refusedAsUsage(() => addresses.map((address) => parseBootstrap(address, '--from', DEFAULT_PORT)));
}

/** Converts the given options to link settings; the server supplies defaults. See `scopeOf` for `options`. */
export function settingsOf(given: SourceOptions): Partial<LinkSettings> & { readonly options: Record<string, string> } {
  const { from, topics, credentials, bytesPerSecond, acceptGaps, groups, acls, quotas, schemas, schemasTopic } = given;
  const options = {
    groups: groups === false ? '' : groups?.join(','),
    acls: acls?.toString(),
    quotas: quotas?.toString(),
    schemasTopic: schemas === false ? '' : schemasTopic,
  };
  const bootstrapServers =
    from === undefined ? undefined : sourceAddresses(from).map(({ host, port }) => formatAddress(host, port));
  return {
    ...defined({ bootstrapServers, topicPatterns: topics, credentials, bytesPerSecond, acceptsGaps: acceptGaps }),
    options: defined(options) as Record<string, string>,
  };
}

function defined<Values extends object>(values: Values): { [Name in keyof Values]?: Exclude<Values[Name], undefined> } {
  return Object.fromEntries(Object.entries(values).filter(([, value]) => value !== undefined)) as never;
}

/** Prompts for confirmation. Without a terminal, --yes is required. */
export async function confirm(question: string, { yes }: { readonly yes?: boolean }): Promise<void> {
  const { ask } = terminal();
  if (yes === true) return;
  if (ask === undefined) throw new UsageError(`${question} Say so with --yes, where nobody can be asked`);
  if (!/^y(es)?$/i.test((await ask(`${question} [y/N] `)).trim())) throw new InterruptedError('nothing was changed');
}
