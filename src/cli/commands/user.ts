import type { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import type { Command } from 'commander';
import { strictText } from '../../base/index.ts';
import { changePasswords, listUsers } from '../../client/index.ts';
import type { GlobalOptions } from '../connection/session.ts';
import { withKafka } from '../connection/with-kafka.ts';
import { CommandError, UsageError } from '../failure.ts';
import { confirmOnTerminal } from '../output/confirm.ts';
import { note, printRecords, report } from '../output/output.ts';
import { terminal } from '../output/terminal.ts';

const HELP = `
Users log in on listeners with SASL, with SCRAM-SHA-256, SCRAM-SHA-512 or PLAIN. What they may do is up to chronik acl.
These commands do not change a password in a JAAS entry, such as that of admin with --secure, and fail if one stays in use.

Examples:
  chronik user set alice < password.txt
  CHRONIK_PASSWORD=… chronik user set alice
  chronik acl add --principal User:alice --operation Read --topic orders`;

const KEEP_JAAS = 'succeed even if PLAIN goes on using a password in a JAAS entry';

type ChangeOptions = GlobalOptions & { readonly keepJaas?: boolean; readonly yes?: boolean };

/** `chronik user …` */
export function addUserCommands(program: Command, input: Readable = process.stdin): void {
  const user = program.command('user').description('users and their passwords').addHelpText('after', HELP);

  user
    .command('list')
    .description('users who have a password')
    .action((_: unknown, command: Command) => showUsers(command.optsWithGlobals()));

  user
    .command('set <name>')
    .description('create a user, or give one a new password: from CHRONIK_PASSWORD or the first line of standard input')
    .option('--keep-jaas', KEEP_JAAS)
    .action((name: string, _: unknown, command: Command) => setPassword(name, input, command.optsWithGlobals()));

  user
    .command('delete <name>')
    .description('delete a user; connections that are open go on until they log in again')
    .option('--keep-jaas', KEEP_JAAS)
    .option('-y, --yes', 'do not ask before the last super user is deleted')
    .action((name: string, _: unknown, command: Command) => deleteUser(name, command.optsWithGlobals()));
}

async function showUsers(options: GlobalOptions): Promise<void> {
  const users = await withKafka(options, listUsers);
  const records = users.map(({ name, mechanisms }) => ({ user: name, mechanisms: mechanisms.join(' ') }));
  printRecords(options.output, options.output === 'json' ? (users as never) : records, ['user', 'mechanisms']);
  if (users.length === 0 && options.output === 'table') note('there are none; create one with: chronik user set NAME');
}

async function setPassword(name: string, input: Readable, options: ChangeOptions): Promise<void> {
  const password = await readPassword(input);
  const notice = await withKafka(options, (client) => changePasswords(client, name, password));
  if (notice !== undefined)
    return reportPartial(options, { user: name }, `${name} has the new password for SCRAM only`, notice);
  report(options.output, { user: name }, `${name} can log in with the new password`);
}

async function readPassword(input: Readable): Promise<string> {
  const variable = terminal().environment['CHRONIK_PASSWORD']?.replace(/\r?\n$/, '');
  if (variable !== undefined && variable !== '') return variable;
  if ((input as { isTTY?: boolean }).isTTY === true) note('password, then Enter and Ctrl-D (it is visible):');
  const [line = ''] = passwordText(await buffer(input)).split(/\r?\n/);
  if (line === '') throw new UsageError('there is no password: set CHRONIK_PASSWORD, or write it to standard input');
  return line;
}

function passwordText(bytes: Buffer): string {
  try {
    return strictText(bytes);
  } catch (error) {
    throw new UsageError(`cannot read the password: ${(error as Error).message}`);
  }
}

async function deleteUser(name: string, options: ChangeOptions): Promise<void> {
  const notice = await withKafka(options, async (client) => {
    const isKnown = (await listUsers(client)).some((each) => each.name === name);
    const { lastSuperUserWarning } = await import('../../diagnosis/index.ts');
    const lockOut = isKnown ? await lastSuperUserWarning(client, name) : undefined;
    if (lockOut !== undefined) {
      note(lockOut);
      await confirmOnTerminal(`delete ${name}?`, options);
    }
    const remaining = await changePasswords(client, name, null);
    if (isKnown) return remaining;
    throw new CommandError(remaining === undefined ? `there is no user ${name}` : `nothing was deleted. ${remaining}`);
  });
  if (notice !== undefined)
    return reportPartial(options, { deleted: name }, `deleted only the SCRAM passwords of ${name}`, notice);
  report(options.output, { deleted: name }, `deleted ${name}`);
}

function reportPartial(options: ChangeOptions, result: Record<string, string>, done: string, notice: string): void {
  if (options.keepJaas !== true) throw new CommandError(`${done}. ${notice}. If that is intended, add --keep-jaas`);
  report(options.output, result, done);
  note(notice);
}
