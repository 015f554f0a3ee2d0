// Writes docs/command-reference.md from the help texts, without what they repeat.
import { writeFileSync } from 'node:fs';
import { type Command, Help, type HelpConfiguration, type Option } from 'commander';
import { reflow } from '../src/cli/output/display-text.ts';
import { createProgram } from '../src/cli/program.ts';
import { helpText } from '../src/config/help.ts';
import { findSetting } from '../src/config/names.ts';

const COLUMNS = 120;
/** Options of many commands, which the page describes once. */
const COMMON = ['--watch', '--interval', '--url', '--schema-registry', '--node', '--instance-role'];
/** With fewer equal options, it is easier to read them again than to look them up. */
const BORROWED_OPTIONS_MIN = 5;

export const COMMAND_REFERENCE = new URL('../docs/command-reference.md', import.meta.url);

/** The command and all those below it, each before its subcommands. */
export function commandsOf(command: Command): Command[] {
  return [command, ...command.commands.flatMap(commandsOf)];
}

export function fullName(command: Command): string {
  return command.parent === null ? command.name() : `${fullName(command.parent)} ${command.name()}`;
}

/** What `--help` prints, with the changes of `layout`. */
export function helpOf(command: Command, layout: HelpConfiguration = {}): string {
  let help = '';
  command
    .configureHelp({ minWidthToWrap: 20, ...layout })
    .configureOutput({
      writeOut: (text) => {
        help += reflow(text, COLUMNS);
      },
      getOutHelpWidth: () => COLUMNS,
      getOutHasColors: () => false,
    })
    .outputHelp();
  return help.trim();
}

function block(paragraphs: readonly string[]): string {
  return `\`\`\`text\n${paragraphs.join('\n\n')}\n\`\`\``;
}

function spans(texts: readonly (string | undefined)[]): string {
  return texts.map((text) => `\`${text}\``).join(', ');
}

function linkTo(command: Command, text = fullName(command)): string {
  return `[${text}](#${anchorOf(command)})`;
}

/** The title of a subcommand has its arguments. That of a main command has none, because other pages link to it. */
function titleOf(command: Command): string {
  const names = command.registeredArguments.map((argument) => {
    const name = `${argument.name().toUpperCase()}${argument.variadic ? '...' : ''}`;
    return argument.required ? name : `[${name}]`;
  });
  return [fullName(command), ...(isSubcommand(command) ? names : [])].join(' ');
}

function anchorOf(command: Command): string {
  return titleOf(command)
    .toLowerCase()
    .replaceAll(/[^\w -]/g, '')
    .replaceAll(' ', '-');
}

function isSubcommand(command: Command): boolean {
  return Boolean(command.parent?.parent);
}

function serverSection(): string {
  const settings: string[] = [];
  const help = helpText().replaceAll(/^ {2}--([\w-]+).*\n(?: {5,}.*\n)*/gm, (entry, name: string) => {
    if (findSetting(name) === undefined) return entry;
    settings.push(`--${name}`);
    return '';
  });
  return `## chronik-server

${block([help.trim()])}

The help also lists these common [settings](configuration.md): ${spans(settings)}.`;
}

function programSection(program: Command): string {
  const paragraphs = helpOf(program, { visibleCommands: () => [] }).split('\n\n');
  return `## chronik

${block(paragraphs.filter((paragraph) => !paragraph.startsWith('Examples:')))}

Commands: ${program.commands.map((command) => linkTo(command, command.name())).join(', ')}.`;
}

function textOf(option: Option): string {
  return `${option.flags} ${new Help().optionDescription(option)}`;
}

function isAmong(options: readonly Option[], option: Option): boolean {
  return options.some((each) => textOf(each) === textOf(option));
}

/** The options of a command, without the `--json` that nearly all have. */
function optionsOf(command: Command): Option[] {
  return command.options.filter(({ hidden, description }) => !hidden && description !== 'the same as --output json');
}

/** The first option with each name in COMMON. One that has the name with another meaning stays with its command. */
function commonOptions(commands: readonly Command[]): Option[] {
  return COMMON.map((name) => commands.flatMap(optionsOf).find(({ long }) => long === name)!);
}

function commonSection(common: readonly Option[]): string {
  const rows = common.map(({ flags, description }) => `| \`${flags}\` | ${description} |`);
  return `## Common options

Every command takes \`--help\` and the options of [chronik](#chronik). \`--json\` means \`--output json\`, except in \`produce\`, \`consume\` and \`completion\`.
A command takes the following options if its section names them.

${['| option | meaning |', '| --- | --- |', ...rows].join('\n')}`;
}

function commandSection(command: Command, earlier: readonly Command[], common: readonly Option[]): string {
  const named = optionsOf(command).filter((option) => isAmong(common, option));
  const others = optionsOf(command).filter((option) => !named.includes(option));
  const sharedWith = (other: Command): Option[] => others.filter((option) => isAmong(optionsOf(other), option));
  const lender = earlier.find((other) => sharedWith(other).length >= BORROWED_OPTIONS_MIN);
  const borrowed = lender === undefined ? [] : sharedWith(lender);
  const own = others.filter((option) => !borrowed.includes(option));
  const layout = {
    visibleOptions: () => own,
    // The name of a required argument says what it is.
    visibleArguments: () => new Help().visibleArguments(command).filter(({ required }) => !required),
    // Subcommands have sections of their own.
    visibleCommands: () => [],
  };
  const [usage, , ...rest] = helpOf(command, layout).split('\n\n');
  const ofGroup = helpOf(command.parent!).split('\n\n');
  const paragraphs = [
    ...(isSubcommand(command) || command.registeredArguments.length === 0 ? [] : [usage!]),
    ...rest.filter((paragraph) => !ofGroup.includes(paragraph)),
  ];
  const sentences = [
    `${command.description().replace(/^./, (first) => first.toUpperCase())}.`.replace(/source <.*\)/, '`$&`'),
    command.aliases().length > 0 && `Also called ${spans(command.aliases())}.`,
    named.length > 0 && `Takes ${spans(named.map(({ long }) => long))}.`,
    lender && `Takes these options of ${linkTo(lender)}: ${spans(borrowed.map(({ long }) => long))}.`,
  ];
  return [
    `${isSubcommand(command) ? '###' : '##'} ${titleOf(command)}`,
    sentences.filter(Boolean).join(' '),
    ...(paragraphs.length > 0 ? [block(paragraphs)] : []),
  ].join('\n\n');
}

export async function renderCommandReference(): Promise<string> {
  const program = await createProgram(['help']);
  const commands = program.commands.flatMap(commandsOf);
  const common = commonOptions(commands);
  const parts = [
    '# Command reference',
    'The help of each command; [commands.md](commands.md) has examples by task.',
    '<!-- Generated by `node tools/generate-command-docs.ts`. -->',
    serverSection(),
    programSection(program),
    commonSection(common),
    ...commands.map((command, at) => commandSection(command, commands.slice(0, at), common)),
  ];
  return `${parts.join('\n\n')}\n`;
}

// Without a top-level await, which would keep a test from loading this file with require().
if (import.meta.main) void renderCommandReference().then((page) => writeFileSync(COMMAND_REFERENCE, page));
