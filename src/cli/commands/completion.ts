import type { Command } from 'commander';
import { UsageError } from '../failure.ts';
import { terminal } from '../output/terminal.ts';

/** `chronik completion SHELL`: generates the script from the command definitions, so that it is never outdated. */
export function addCompletionCommand(program: Command): void {
  program
    .command('completion <shell>')
    .description('a completion script for bash, zsh or fish, e.g. source <(chronik completion bash)')
    .action((shell: string) => {
      const script = { bash, zsh, fish }[shell];
      if (script === undefined) throw new UsageError(`no completion for ${shell}: bash, zsh or fish`);
      terminal().stdout.write(script(program));
    });
}

/**
 * All words that may follow each command path; `inherited` are the options of the commands above, which it takes too.
 */
function wordsByPath(
  command: Command,
  path: string,
  found = new Map<string, string[]>(),
  inherited: readonly string[] = ['--help'],
): Map<string, string[]> {
  const options = [...command.options.flatMap(({ long }) => long ?? []), ...inherited];
  found.set(path, [...command.commands.map((each) => each.name()), ...options]);
  for (const each of command.commands) wordsByPath(each, `${path} ${each.name()}`, found, options);
  return found;
}

function bash(program: Command): string {
  const cases = [...wordsByPath(program, program.name())].map(
    ([path, words]) => `    "${path}") words="${words.join(' ')}" ;;`,
  );
  return `_chronik() {
  local path=chronik word words i
  for ((i = 1; i < COMP_CWORD; i++)); do
    word=\${COMP_WORDS[i]}
    [[ $word == -* || $(_chronik_words "$path") != *" $word "* ]] || path="$path $word"
  done
  words=$(_chronik_words "$path")
  COMPREPLY=($(compgen -W "$words" -- "\${COMP_WORDS[COMP_CWORD]}"))
}
_chronik_words() {
  local words=
  case "$1" in
${cases.join('\n')}
  esac
  echo " $words "
}
complete -F _chronik chronik
`;
}

function zsh(program: Command): string {
  return `autoload -U +X bashcompinit && bashcompinit\n${bash(program)}`;
}

function fish(program: Command): string {
  const lines = ['complete -c chronik -f', ...fishOptions(program, '')];
  for (const command of program.commands) {
    const here = `__fish_seen_subcommand_from ${command.name()}`;
    lines.push(fishWord('__fish_use_subcommand', command), ...fishOptions(command, here));
    const names = command.commands.map((each) => each.name()).join(' ');
    for (const each of command.commands) {
      lines.push(fishWord(`${here}; and not __fish_seen_subcommand_from ${names}`, each));
      lines.push(...fishOptions(each, `${here}; and __fish_seen_subcommand_from ${each.name()}`));
    }
  }
  return `${lines.join('\n')}\n`;
}

function fishWord(condition: string, command: Command): string {
  return `complete -c chronik -n '${condition}' -a ${command.name()} -d '${quote(command.description())}'`;
}

function fishOptions({ options }: Command, condition: string): string[] {
  const where = condition === '' ? '' : ` -n '${condition}'`;
  return options.flatMap(({ long, short, required, description, argChoices }) => {
    if (long === undefined) return [];
    const value = argChoices === undefined ? (required ? ' -r' : '') : ` -x -a '${argChoices.join(' ')}'`;
    const letter = short === undefined ? '' : ` -s ${short.slice(1)}`;
    return `complete -c chronik${where} -l ${long.slice(2)}${letter}${value} -d '${quote(description)}'`;
  });
}

function quote(text: string): string {
  return text.replaceAll("'", "\\'");
}
