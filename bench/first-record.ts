// The time from the start of a broker for tests to the first record that a client has written and read: Chronik's test
// mode, Kafka's embedded broker and librdkafka's mock. Each round is a new process, and the brokers take turns.
// Needs `compat/setup.sh python embedded-kafka`, and Linux. `node bench/first-record.ts [ROUNDS]`
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { loadavg, tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { cacheRoot, repositoryRoot } from '../test/support/system/paths.ts';

const ROUNDS = Number(process.argv[2] ?? 5);
const RESETS = 20;
/** /proc counts CPU time in ticks of this length. */
const TICK_MS = 10;

const sources = join(import.meta.dirname, 'first-record');
const chronik = join(repositoryRoot, 'bin/chronik-server');
const classes = mkdtempSync(join(tmpdir(), 'chronik-first-record-'));
const classPath = `${classes}:${join(cacheRoot, 'java/embedded/*')}`;
const java = ['java', '-cp', classPath, 'FirstRecord'];
const python = [join(cacheRoot, 'venv/bin/python'), join(sources, 'first_record.py')];
const CASES = {
  'Chronik | Java': [...java, chronik],
  'Kafka’s embedded broker | Java': [...java, 'kafka'],
  'Chronik | librdkafka': [...python, chronik, 'test'],
  'Chronik, three nodes | librdkafka': [...python, chronik, 'test', '--nodes', '3'],
  'librdkafka’s mock | librdkafka': [...python, 'mock'],
};

/** The CPU time of all child processes that have ended. */
function childrenCpuMs(): number {
  const fields = readFileSync('/proc/self/stat', 'utf8').split(') ')[1]!.split(' ');
  return (Number(fields[13]) + Number(fields[14])) * TICK_MS;
}

function measure([program, ...args]: readonly string[]): number[] {
  const beforeMs = childrenCpuMs();
  const output = execFileSync(program!, args, { encoding: 'utf8', stdio: 'pipe' });
  return [.../RESULT (\d+) (\d+)/.exec(output)!.slice(1).map(Number), childrenCpuMs() - beforeMs];
}

function median(values: readonly number[]): number {
  return Math.round(values.toSorted((a, b) => a - b)[values.length >> 1]!);
}

async function resetMs(nodes: number): Promise<number> {
  const args = ['test', '--nodes', String(nodes), '--topics', 'orders:3,invoices:3'];
  const server = spawn(chronik, args, { stdio: ['pipe', 'pipe', 'inherit'] });
  const { url } = JSON.parse((await once(createInterface({ input: server.stdout }), 'line'))[0]);
  const post = async (route: string, body: object): Promise<void> => {
    const response = await fetch(`${url}/test/${route}`, { method: 'POST', body: JSON.stringify(body) });
    const text = await response.text();
    if (!response.ok) throw new Error(text);
  };
  const times: number[] = [];
  for (let round = 0; round < RESETS; round++) {
    await post('records', { topic: 'orders', records: [{ value: 'first' }] });
    const startMs = performance.now();
    await post('reset', {});
    times.push(performance.now() - startMs);
  }
  server.stdin.end();
  await once(server, 'exit');
  return median(times);
}

try {
  execFileSync('javac', ['-proc:none', '-cp', classPath, '-d', classes, join(sources, 'FirstRecord.java')], {
    stdio: 'inherit',
  });
  // The first start fills the compile cache.
  measure(CASES['Chronik, three nodes | librdkafka']);
  const loadBefore = loadavg()[0]!;
  const rounds = Array.from({ length: ROUNDS }, () => Object.values(CASES).map(measure));
  console.log('| Broker | Client | Ready | First record | CPU of broker and client |\n| --- | --- | --- | --- | --- |');
  for (const [index, name] of Object.keys(CASES).entries()) {
    const cells = [0, 1, 2].map((column) => `${median(rounds.map((round) => round[index]![column]!))} ms`);
    console.log(`| ${name} | ${cells.join(' | ')} |`);
  }
  console.log(`\nA reset of two topics: ${await resetMs(1)} ms with one node, ${await resetMs(3)} ms with three.`);
  console.log(
    `Medians of ${ROUNDS} rounds. Load average: ${loadBefore.toFixed(1)} before, ${loadavg()[0]!.toFixed(1)} after.`,
  );
} finally {
  rmSync(classes, { recursive: true });
}
