import type { Readable } from 'node:stream';
import { type Command, Option } from 'commander';
import { wholeNumber } from '../../arguments.ts';
import {
  type RegisteredSchema,
  Registry,
  type RegistryOptions,
  registryOption,
  subjectPath,
} from '../../connection/registry.ts';
import { CommandError, UsageError } from '../../failure.ts';
import { displayLines } from '../../output/display-text.ts';
import { note, printJson, printRecords, report } from '../../output/output.ts';
import { terminal } from '../../output/terminal.ts';
import { readSchemaFile, type SchemaFileOptions, withSchemaFile } from './schema-file.ts';

const HELP = `
Serializers look for the schemas of the topic orders under the subjects orders-key and orders-value. The registry is found through the
brokers, and takes the login and the certificates of --command-config.

Examples:
  chronik schema register orders-value order.avsc
  chronik schema check orders-value order.avsc      # exit code 1 if it is not compatible
  chronik schema show orders-value --schema-version 2 > order.avsc
  chronik schema register orders-value order.proto --reference common/money.proto=money:1
  chronik produce orders --value-format schema < orders.ndjson
  chronik consume orders --decode`;

/** Maximum number of concurrent requests to the registry. */
const REQUESTS_MAX = 8;

interface Options extends RegistryOptions, SchemaFileOptions {
  readonly schemaVersion?: number;
  readonly id?: number;
  readonly deleted?: boolean;
  readonly permanent?: boolean;
}

/** `chronik schema …` */
export function addSchemaCommands(program: Command, input: Readable = process.stdin): void {
  const schema = program.command('schema').description('schemas in the registry').addHelpText('after', HELP);
  const add = (usage: string, description: string): Command =>
    schema.command(usage).description(description).addOption(registryOption());
  // The option is --schema-version because --version belongs to the program.
  const version = (meaning: string): Option =>
    new Option('-v, --schema-version <number>', meaning).argParser(wholeNumber(1));

  add('list [subject]', 'the subjects with their newest version, or all versions of one')
    .option('--deleted', 'also what is deleted, but not permanently')
    .action((subject: string | undefined, _: unknown, command: Command) => list(subject, command.optsWithGlobals()));

  add('show [subject]', 'the text of a schema')
    .addOption(version('this version instead of the newest'))
    .addOption(
      new Option('--id <id>', 'the schema with this id, instead of a subject')
        .argParser(wholeNumber(1))
        .conflicts('schemaVersion'),
    )
    .action((subject: string | undefined, _: unknown, command: Command) => show(subject, command.optsWithGlobals()));

  withSchemaFile(add('register <subject> [file]', 'add a version, from a file or standard input')).action(
    (subject: string, file = '-', _: unknown, command: Command) =>
      register(subject, file, input, command.optsWithGlobals()),
  );

  withSchemaFile(add('check <subject> [file]', 'whether a schema is compatible with the subject; registers nothing'))
    .addOption(version('compare with this version only'))
    .action((subject: string, file = '-', _: unknown, command: Command) =>
      check(subject, file, input, command.optsWithGlobals()),
    );

  add('delete <subject>', 'delete all versions of a subject; records with their ids can still be decoded')
    .addOption(version('only this version'))
    .option('--permanent', 'also forget the schemas: records that were written with them cannot be decoded any longer')
    .action((subject: string, _: unknown, command: Command) => remove(subject, command.optsWithGlobals()));
}

async function list(subject: string | undefined, options: Options): Promise<void> {
  const registry = new Registry(options);
  const query = options.deleted === true ? '?deleted=true' : '';
  const versionsOf = (name: string) => registry.ask<number[]>(`${subjectPath(name)}/versions${query}`);
  const wanted: (readonly [string, number?])[] =
    subject === undefined
      ? (await registry.ask<string[]>(`/subjects${query}`)).map((each) => [each])
      : (await versionsOf(subject)).map((each) => [subject, each]);
  const describe = async ([name, number]: (typeof wanted)[number]) => {
    const path = `${subjectPath(name)}/versions`;
    const live = await registry.find<RegisteredSchema>(`${path}/${number ?? 'latest'}`);
    // The subject or version was deleted meanwhile.
    if (live === undefined && query === '') return [];
    // A deleted subject has no latest version.
    const found =
      live ?? (await registry.ask<RegisteredSchema>(`${path}/${number ?? (await versionsOf(name)).at(-1)}${query}`));
    const { version, id, schemaType: type = 'AVRO' } = found;
    return [{ subject: name, version, id, type, deleted: live === undefined }];
  };
  const rows = [];
  for (let at = 0; at < wanted.length; at += REQUESTS_MAX)
    rows.push(...(await Promise.all(wanted.slice(at, at + REQUESTS_MAX).map(describe))).flat());
  printRecords(options.output, rows, [
    'subject',
    'version',
    'id',
    'type',
    ...(query === '' ? [] : (['deleted'] as const)),
  ]);
  if (rows.length === 0 && options.output === 'table')
    note('there are none; add one with: chronik schema register SUBJECT FILE');
}

async function show(subject: string | undefined, options: Options): Promise<void> {
  const { id, schemaVersion = 'latest' } = options;
  if ((subject === undefined) === (id === undefined)) throw new UsageError('give either a subject or --id');
  const path = subject === undefined ? `/schemas/ids/${id}` : `${subjectPath(subject)}/versions/${schemaVersion}`;
  const found = {
    id,
    schemaType: 'AVRO',
    references: [],
    ...(await new Registry(options).ask<RegisteredSchema>(path)),
  };
  if (options.output === 'json') return printJson(found);
  const { stdout } = terminal();
  const text = (found.schemaType === 'PROTOBUF' ? found.schema : indented(found.schema)).trimEnd();
  stdout.write(`${stdout.isTTY === true ? displayLines(text) : text}\n`);
  for (const each of found.references) note(`it needs --reference ${each.name}=${each.subject}:${each.version}`);
}

/** Indents JSON without changing the digits of numbers. */
function indented(text: string): string {
  const { rawJSON } = JSON as unknown as { rawJSON(text: string): unknown };
  const exactly = (_: string, value: unknown, context?: { readonly source: string }): unknown =>
    typeof value === 'number' ? rawJSON(context!.source) : value;
  try {
    return JSON.stringify(JSON.parse(text, exactly), null, 2);
  } catch {
    // Schemas from other registries may contain comments, and are shown unchanged.
    return text;
  }
}

async function register(subject: string, file: string, input: Readable, options: Options): Promise<void> {
  const json = await readSchemaFile(file, input, options);
  const registry = new Registry(options);
  const query = options.normalize === true ? '?normalize=true' : '';
  const added = await registry.ask<RegisteredSchema>(`${subjectPath(subject)}/versions${query}`, { json });
  const version =
    added.version ?? (await registry.ask<RegisteredSchema>(subjectPath(subject) + query, { json })).version;
  report(options.output, { subject, version, id: added.id }, `version ${version} of ${subject} has the id ${added.id}`);
}

async function check(subject: string, file: string, input: Readable, options: Options): Promise<void> {
  const json = await readSchemaFile(file, input, options);
  const version = options.schemaVersion === undefined ? '' : `/${options.schemaVersion}`;
  const query = `?verbose=true${options.normalize === true ? '&normalize=true' : ''}`;
  const registry = new Registry(options);
  const { is_compatible: compatible, messages = [] } = await registry.ask<{
    readonly is_compatible: boolean;
    readonly messages?: readonly string[];
  }>(`/compatibility${subjectPath(subject)}/versions${version}${query}`, { json });
  if (options.output === 'json') printJson({ subject, compatible, messages });
  // Omit the last messages, which repeat the old schema and the settings.
  const reasons = messages.filter((each) => !/^\{(oldSchema|validateFields|compatibility):/.test(each));
  if (!compatible) throw new CommandError([`the schema is not compatible with ${subject}`, ...reasons].join('\n  '));
  // Warn about a missing subject: every schema is compatible with a mistyped name.
  if ((await registry.find(`${subjectPath(subject)}/versions`)) === undefined)
    note(`there is no subject ${subject}, so nothing was compared: the schema would be its first version`);
  else if (options.output === 'table') note(`the schema is compatible with ${subject}`);
}

async function remove(subject: string, options: Options): Promise<void> {
  const registry = new Registry(options);
  const { schemaVersion, permanent = false } = options;
  const path = subjectPath(subject) + (schemaVersion === undefined ? '' : `/versions/${schemaVersion}`);
  // A permanent deletion requires a soft deletion first, which may have happened already.
  if (permanent) await registry.find(path, { method: 'DELETE' });
  const deleted = await registry.ask<number | number[]>(permanent ? `${path}?permanent=true` : path, {
    method: 'DELETE',
  });
  const versions = [deleted].flat();
  const text = `deleted version${versions.length === 1 ? '' : 's'} ${versions.join(', ')} of ${subject}${permanent ? ' permanently' : ''}`;
  report(options.output, { subject, versions, permanent }, text);
}
