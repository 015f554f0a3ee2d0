import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Broker, type BrokerKind } from '../../test/support/system/broker.ts';
import { temporaryDirectory } from '../../test/support/system/temporary.ts';
import { allClients, type Client, catalogue } from '../clients/checks.ts';
import { readFlags } from '../support/flags.ts';
import { onInterrupt, printTotals } from '../support/verdict.ts';
import { compatibilityPage } from './clients/report.ts';
import type { Result } from './clients/result.ts';

interface Task {
  readonly client: Client;
  readonly check: string;
}

const { values, positionals } = readFlags(
  {
    '--start KIND': 'start a broker for the run: chronik (default) or kafka, the reference',
    '--bootstrap H:P': 'use a running broker instead',
    '--only NAME...': 'only these clients, checks, or client/check pairs',
    '--skip NAME...': 'all but these',
    '--sample': 'each check with only one of its clients',
    '--jobs N': ['checks at the same time', '2'],
    '--timeout SECONDS': ['for one check', '240'],
    '--output FORMAT': ['of the results: text or json', 'text'],
    '--write-docs': 'write docs/compatibility.md from this run',
    '--list': 'print what there is and end',
  },
  { allowPositionals: true },
);

// `--only a b c` reads as one option with several values.
const only = new Set([...values.only, ...positionals].flatMap((name) => name.split(',')));
const skip = new Set(values.skip.flatMap((name) => name.split(',')));
const asText = values.output !== 'json';
const running = new Set<number>();

if (values.list) {
  for (const client of allClients) {
    for (const check of client.checks) console.log(`${client.name}/${check}: ${catalogue[check]}`);
  }
} else {
  process.exitCode = await main();
}

async function main(): Promise<number> {
  const wanted = allClients.flatMap((client) => client.checks.map((check) => ({ client, check }))).filter(isWanted);
  const tasks = values.sample ? sampleOf(wanted) : wanted;
  if (tasks.length === 0) {
    console.error(`no check is called ${[...only].join(' ')}; see --list`);
    return 1;
  }
  const directory = temporaryDirectory('compat');
  let broker: Broker | undefined;
  const cleanUp = async (): Promise<void> => {
    for (const pid of running) killGroup(pid);
    await broker?.stop(10_000);
    directory.remove();
  };
  onInterrupt(cleanUp);
  try {
    if (values.bootstrap === undefined) {
      const kind = (values.start ?? 'chronik') as BrokerKind;
      broker = await Broker.start({ kind, directory: join(directory.path, 'broker') });
    }
    const bootstrap = values.bootstrap ?? broker?.bootstrap ?? '';
    const results = await runAll(tasks, bootstrap, directory.path);
    let failed = results.filter((result) => result.outcome !== 'passed').length;
    if (broker !== undefined) {
      const exitCode = broker.running ? await broker.stop() : -1;
      // Apache Kafka exits with 143 on SIGTERM, like other Java programs.
      if (exitCode !== (broker.kind === 'chronik' ? 0 : 143)) {
        console.error(`FAILED broker ended with ${exitCode}; its log:\n${broker.logTail()}`);
        failed++;
      }
    }
    const passed = results.length - results.filter((result) => result.outcome !== 'passed').length;
    if (values['write-docs']) writeDocs(results);
    if (asText) {
      // Repeated at the end, where readers of the last lines find them.
      for (const result of results) if (result.outcome !== 'passed') print(result);
      printTotals(passed, failed);
    } else {
      console.log(JSON.stringify({ passed, failed, results }, null, 2));
    }
    return failed === 0 ? 0 : 1;
  } finally {
    await cleanUp();
  }
}

function isWanted({ client, check }: Task): boolean {
  if (client.chronikOnly && values.start === 'kafka') return false;
  const names = [client.name, check, `${client.name}/${check}`];
  return (only.size === 0 || names.some((name) => only.has(name))) && !names.some((name) => skip.has(name));
}

/** Gives each check to the client that has the fewest so far, so that all clients take part. */
function sampleOf(tasks: readonly Task[]): Task[] {
  const sample: Task[] = [];
  const countOf = ({ client }: Task): number => sample.filter((task) => task.client === client).length;
  for (const alike of Map.groupBy(tasks, ({ check }) => check).values())
    sample.push(alike.reduce((least, task) => (countOf(task) < countOf(least) ? task : least)));
  return sample;
}

async function runAll(tasks: readonly Task[], bootstrap: string, directory: string): Promise<Result[]> {
  const queue = [...tasks];
  const results: Result[] = [];
  const worker = async (): Promise<void> => {
    for (let task = queue.shift(); task !== undefined; task = queue.shift()) {
      const result = await runOne(task, bootstrap, directory);
      results.push(result);
      if (asText) print(result);
    }
  };
  await Promise.all(Array.from({ length: Number(values.jobs) }, worker));
  return results;
}

async function runOne({ client, check }: Task, bootstrap: string, directory: string): Promise<Result> {
  const began = performance.now();
  const [program = '', ...parameters] = client.command;
  const child = spawn(program, [...parameters, check], {
    cwd: client.folder,
    detached: true,
    stdio: ['ignore', 'pipe', 'pipe'],
    env: { ...process.env, COMPAT_BOOTSTRAP: bootstrap, COMPAT_DIRECTORY: directory, PYTHONDONTWRITEBYTECODE: '1' },
  });
  let printed = '';
  const keep = (chunk: Buffer): void => {
    printed = (printed + chunk.toString()).slice(-20_000);
  };
  child.stdout.on('data', keep);
  child.stderr.on('data', keep);
  const pid = child.pid ?? 0;
  if (pid > 0) running.add(pid);
  const timer = setTimeout(() => {
    keep(Buffer.from(`\nstopped after ${values.timeout} s`));
    killGroup(pid);
  }, Number(values.timeout) * 1000);
  let missing: string | undefined;
  child.once('error', (error) => {
    missing = error.message;
  });
  const code = await Promise.race([
    once(child, 'close').then(([code]) => code as number | null),
    once(child, 'error').then(() => null),
  ]).catch(() => null);
  clearTimeout(timer);
  running.delete(pid);
  const seconds = (performance.now() - began) / 1000;
  const outcome = missing !== undefined ? 'skipped' : code === 0 ? 'passed' : 'failed';
  const detail = outcome === 'passed' ? '' : (missing ?? lastLines(printed));
  return { client: client.name, check, outcome, seconds, detail };
}

/** Kills a check with its child processes, which share its process group. */
function killGroup(pid: number): void {
  try {
    if (pid > 0) process.kill(-pid, 'SIGKILL');
  } catch {
    // The process group has already ended.
  }
}

function lastLines(text: string): string {
  return text.trimEnd().split('\n').slice(-25).join('\n');
}

function print({ client, check, outcome, seconds, detail }: Result): void {
  console.log(`${outcome.padEnd(7)} ${client}/${check} (${seconds.toFixed(1)} s)`);
  if (detail !== '') console.log(detail.replace(/^/gm, '        '));
}

function writeDocs(results: readonly Result[]): void {
  const versions = new Map<string, string>();
  for (const client of allClients) {
    const [program = '', ...parameters] = client.version;
    const answer = spawnSync(program, parameters, { encoding: 'utf8', cwd: client.folder });
    versions.set(
      client.name,
      `${answer.stdout}${answer.stderr}`
        .trim()
        .split('\n')[0]
        ?.replace(/^github\.com\S+ v/, '') ?? '',
    );
  }
  const page = join(import.meta.dirname, '../..', 'docs', 'compatibility.md');
  writeFileSync(page, compatibilityPage(results, versions));
}
