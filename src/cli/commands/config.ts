import { readFile } from 'node:fs/promises';
import type { Command } from 'commander';
import { changeSettings, describeSettings, type Resource, ResourceType, settingSources } from '../../client/index.ts';
import { decodeText, isSecretSetting, readProperties } from '../../config/index.ts';
import { settingValue } from '../arguments.ts';
import type { GlobalOptions } from '../connection/session.ts';
import { withKafka } from '../connection/with-kafka.ts';
import { CommandError, UsageError } from '../failure.ts';
import { note, printRecords, report } from '../output/output.ts';
import { announceSettings, type ChangeOptions } from './changed-settings.ts';

const SOURCE_DEFAULT = 5;

const TYPES: Readonly<Record<string, number>> = {
  topic: ResourceType.Topic,
  broker: ResourceType.Broker,
  group: ResourceType.Group,
  logger: ResourceType.BrokerLogger,
  'client-metrics': ResourceType.ClientMetrics,
};

const RESOURCES = `
Resources: topic:NAME, group:NAME, broker:ID, broker: for all brokers, logger:ID for the log levels of a broker, and\nclient-metrics:NAME for what clients report about themselves.`;

/** `chronik config …` */
export function addConfigCommands(program: Command): void {
  const config = program.command('config').description('read and change settings of topics, brokers and groups');

  config
    .command('get <resource> [setting...]')
    .description(
      'settings of topic:NAME, broker:ID, group:NAME or logger:ID; broker: alone means the cluster’s default',
    )
    .option('--all', 'also what is at its default')
    .addHelpText(
      'after',
      `${RESOURCES}

Examples:
  chronik config get topic:orders --all
  chronik config get broker:1 log.retention.ms --json`,
    )
    .action((resource: string, settings: string[], _: unknown, command: Command) =>
      getSettings(resource, settings, command.optsWithGlobals()),
    );

  config
    .command('set <resource> <name=value...>')
    .description('change settings; an empty value (NAME=) goes back to the default')
    .option('--dry-run', 'only check the values, and say what they mean for stored records')
    .option('-y, --yes', 'do not ask before a change that deletes records')
    .addHelpText(
      'after',
      `${RESOURCES}
@FILE takes the settings from a Java properties file, as kafka-configs --add-config-file does.

Examples:
  chronik config set topic:orders retention.ms=60000 cleanup.policy=compact
  chronik config set broker: log.retention.ms=
  chronik config set topic:orders @orders.properties`,
    )
    .action((resource: string, changes: string[], _: unknown, command: Command) =>
      setSettings(resource, changes, command.optsWithGlobals()),
    );
}

interface GetOptions extends GlobalOptions {
  readonly all?: boolean;
}

async function getSettings(text: string, names: readonly string[], options: GetOptions): Promise<void> {
  const resource = parseResource(text);
  await withKafka(options, async (client) => {
    const [settings] = await describeSettings(client, [resource], names.length === 0 ? null : names);
    const unknown = names.filter((name) => !settings!.some((each) => each.name === name));
    // For the cluster's defaults, a broker returns only the settings that were set.
    const tellsAll = resource.resourceType !== ResourceType.Broker || resource.resourceName !== '';
    if (tellsAll && unknown.length > 0)
      throw new CommandError(`there is no setting ${unknown.join(', ')} here; --all shows those that there are`);
    const shown =
      options.all === true || names.length > 0
        ? settings!
        : settings!.filter(({ configSource }) => configSource !== SOURCE_DEFAULT);
    const records = shown
      .map(({ name, value, configSource, readOnly }) => ({
        name,
        value,
        source: settingSources[configSource] ?? String(configSource),
        readOnly,
      }))
      .sort((a, b) => (a.name < b.name ? -1 : 1));
    printRecords(options.output, records, ['name', 'value', 'source', 'readOnly']);
    const isAbsent = resource.resourceType === ResourceType.ClientMetrics && settings!.length === 0;
    if (isAbsent) note('there is no such subscription; chronik config set creates it');
    else if (records.length === 0 && options.output === 'table')
      note(tellsAll ? 'everything is at its default; --all shows it' : 'not set for all brokers; see also broker:ID');
  });
}

type SetOptions = GlobalOptions & ChangeOptions;

async function setSettings(text: string, changes: readonly string[], options: SetOptions): Promise<void> {
  const resource = parseResource(text);
  const pairs = (await Promise.all(changes.map(parseChange))).flat();
  const set = pairs.flatMap(([name, value]) => (value === '' ? [] : [[name, settingValue(name, value)] as const]));
  const remove = pairs.filter(([, value]) => value === '').map(([name]) => name);
  await withKafka(options, async (client) => {
    await announceSettings(client, resource, set, remove, options);
    await changeSettings(client, resource, set, remove, options.dryRun === true);
  });
  // Show secrets as null, as brokers do.
  const shown = set.map(([name, value]) => [name, isSecretSetting(name) ? null : value]);
  const result = { resource: text, set: Object.fromEntries(shown), deleted: remove };
  if (options.dryRun === true)
    report(options.output, { ...result, dryRun: true }, 'the values are valid; nothing was changed (--dry-run)');
  else report(options.output, result, `changed ${text}`);
}

/** Parses `NAME=VALUE`, or `@FILE` with Java properties. */
async function parseChange(text: string): Promise<(readonly [string, string])[]> {
  if (text.startsWith('@')) return readChanges(text.slice(1));
  const at = text.indexOf('=');
  if (at <= 0) throw new UsageError(`"${text}" must be NAME=VALUE`);
  return [[text.slice(0, at).trim(), text.slice(at + 1).trim()]];
}

async function readChanges(path: string): Promise<(readonly [string, string])[]> {
  const bytes = await readFile(path).catch((error: Error) => {
    throw new CommandError(`cannot read ${path}: ${error.message}`);
  });
  const content = decodeText(bytes, path);
  const lines = content.split('\n');
  return readProperties(content).map(({ name, value, line }) => {
    // Java takes a name alone as an empty value, which here would reset the setting.
    if (name === '' || (value === '' && !/[=:]/.test(lines[line - 1]!)))
      throw new UsageError(`line ${line} of ${path} must be NAME=VALUE`);
    return [name, value.trim()];
  });
}

function parseResource(text: string): Resource {
  const at = text.indexOf(':');
  const resourceType = Object.hasOwn(TYPES, text.slice(0, at)) ? TYPES[text.slice(0, at)] : undefined;
  if (at < 0 || resourceType === undefined) {
    throw new UsageError(
      `"${text}" names no resource: use topic:NAME, broker:ID, group:NAME, logger:ID or client-metrics:NAME`,
    );
  }
  return { resourceType, resourceName: text.slice(at + 1) };
}
