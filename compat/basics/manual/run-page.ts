import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { createInterface } from 'node:readline';
import { repositoryRoot } from '../../../test/support/system/paths.ts';
import { contradiction, type Example, occupiesTerminal, startsServer } from './examples.ts';

/** Pages that start no server use the README's. */
const DEFAULT_SERVER: Example = { line: 1, commands: 'chronik-server\n' };
/** The kernel ends all processes of a PID namespace with its first one, and that one ends with `unshare`. */
const NAMESPACES = ['--map-root-user', '--net', '--pid', '--fork', '--mount-proc', '--kill-child'];
/** The pages run beside other checks, and below their priority. A search that went lower still could time out. */
const NODE_OPTIONS = `--require=${JSON.stringify(join(repositoryRoot, 'test/one-priority.cjs'))}`;

export interface PageRun {
  /** An empty folder for the page's files and output. */
  readonly folder: string;
  readonly blockTimeoutMs: number;
  readonly signal: AbortSignal;
}

/** Runs the examples in one shell, with a loopback interface of its own. Returns what went wrong. */
export async function runPage(page: string, ofPage: readonly Example[], run: PageRun): Promise<string[]> {
  const examples = ofPage.some(startsServer) ? ofPage : [DEFAULT_SERVER, ...ofPage];
  const [home, work] = [join(run.folder, 'home'), join(run.folder, 'work')];
  mkdirSync(home);
  mkdirSync(work);
  // Otherwise curl succeeds whatever the status of the response is.
  writeFileSync(join(home, '.curlrc'), 'fail-with-body\nsilent\nshow-error\n');
  writeFileSync(join(run.folder, 'page.sh'), script(examples));
  const PATH = [join(repositoryRoot, 'bin'), dirname(process.execPath), process.env['PATH']].join(delimiter);
  const shell = spawn('unshare', [...NAMESPACES, 'bash', '../page.sh'], {
    cwd: work,
    env: { PATH, HOME: home, TMPDIR: home, LANG: 'C.UTF-8', NODE_OPTIONS },
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const kill = (): void => void shell.kill('SIGKILL');
  run.signal.addEventListener('abort', kill);
  const timer = setTimeout(kill, run.blockTimeoutMs);
  let finished = 0;
  createInterface(shell.stdout).on('line', () => {
    finished++;
    timer.refresh();
  });
  const [code] = await once(shell, 'close').finally(() => {
    clearTimeout(timer);
    run.signal.removeEventListener('abort', kill);
  });

  const read = (name: string): string =>
    existsSync(join(run.folder, name)) ? readFileSync(join(run.folder, name), 'utf8') : '';
  const problem = (at: number, what: string): string => {
    const { line, commands } = examples[at]!;
    return `${page}:${line}: ${what}\n--- commands\n${commands}--- output\n${tail(read(`${at}.out`) + read(`${at}.err`))}`;
  };
  const problems = examples.slice(0, finished).flatMap((example, at) => {
    const wrong = contradiction(example, read(`${at}.out`), read(`${at}.err`));
    return wrong === undefined ? [] : [problem(at, wrong)];
  });
  if (finished < examples.length) {
    problems.push(problem(finished, code === null ? 'the block did not end in time' : `a command exited with ${code}`));
    const logs = readdirSync(work).filter((name) => name.endsWith('.log'));
    problems.push(...logs.map((name) => `--- ${name}\n${tail(read(join('work', name)), 8)}`));
  }
  return problems;
}

/** The script prints a line after each block. Output goes to files, which servers in the background may keep open. */
function script(examples: readonly Example[]): string {
  const blocks = examples.map((example, at) => {
    const commands = occupiesTerminal(example)
      ? `(\n${example.commands}) &\nuntil chronik cluster info; do kill -0 $!; sleep 0.2; done\ndisown\n`
      : example.commands;
    return `{\n${commands}} > "$HOME/../${at}.out" 2> "$HOME/../${at}.err"\necho\n`;
  });
  return ['set -eo pipefail\nip link set lo up\n', ...blocks].join('');
}

function tail(text: string, lines = 30): string {
  return text.trimEnd().split('\n').slice(-lines).join('\n');
}
