/**
 * Kills a server under load with SIGKILL at random moments, including during its start. After every restart, checks
 * that each acknowledged record is at its offset, that no idempotent record exists twice, and that none is torn.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { Broker, type BrokerKind } from '../../test/support/system/broker.ts';
import { pause } from '../../test/support/system/expect.ts';
import { cacheRoot } from '../../test/support/system/paths.ts';
import { SeededRandom } from '../../test/support/system/random.ts';
import { temporaryDirectory } from '../../test/support/system/temporary.ts';
import { KEEP, readFlags, SEED, START, seedOf } from '../support/flags.ts';
import { runSingleCheck } from '../support/verdict.ts';

const { values } = readFlags({
  '--kills N': ['how often the server is killed', '50'],
  ...SEED,
  ...START,
  ...KEEP,
});
const seed = seedOf(values);
const kills = Number(values.kills);
const random = new SeededRandom(seed);
const directory = temporaryDirectory('crash');
let broker: Broker | undefined;
let load: ChildProcess | undefined;

async function main(): Promise<void> {
  const began = performance.now();
  // With little memory, small batches are written directly to segments, like large ones otherwise. Every other seed
  // tests this.
  const isSmall = seed % 2 === 1 && values.start === 'chronik';
  console.log(`crash test: ${kills} kills, seed ${seed}${isSmall ? ', little memory' : ''}`);
  const environment: Record<string, string> = isSmall ? { CHRONIK_MEMORY_TAIL_BYTES: '1048576' } : {};
  broker = await Broker.start({ kind: values.start as BrokerKind, directory: directory.path, environment });
  load = spawn(join(cacheRoot, 'bin', 'crashload'), [`${seed}`], {
    stdio: ['pipe', 'pipe', 'inherit'],
    env: { ...process.env, COMPAT_BOOTSTRAP: broker.bootstrap },
  });
  const lines = createInterface({ input: load.stdout! })[Symbol.asyncIterator]();
  const ask = async (command: string): Promise<string> => {
    load!.stdin!.write(`${command}\n`);
    const { value, done } = await lines.next();
    if (done) throw new Error('the load has ended');
    if (!value.startsWith('ok')) throw new Error(value);
    return value;
  };
  if ((await lines.next()).value !== 'ready') throw new Error('the load did not start');

  const startTimes: number[] = [];
  for (let kill = 1; kill <= kills; kill++) {
    await pause(random.between(50, 2000));
    await broker.kill();
    // A fifth of the kills hit a server that is still recovering from the previous one.
    while (random.next() < 0.2) {
      broker.spawn();
      await pause(random.between(0, 600));
      await broker.kill();
    }
    await broker.launch();
    startTimes.push(broker.startMs);
    const answer = await ask('verify');
    if (kill % 5 === 0) console.log(`kill ${kill}: ${answer}; ready after ${broker.startMs.toFixed(0)} ms`);
  }
  const answer = await ask('finish');
  const exitCode = await broker.stop();
  if (broker.kind === 'chronik' && exitCode !== 0) throw new Error(`SIGTERM ended the server with ${exitCode}`);
  const seconds = (performance.now() - began) / 1000;
  const slowest = Math.max(...startTimes).toFixed(0);
  console.log(`${answer}; slowest start ${slowest} ms; ${seconds.toFixed(0)} s`);
}

async function end(): Promise<void> {
  await broker?.kill();
  if (load !== undefined && load.exitCode === null && load.pid !== undefined) {
    load.kill('SIGKILL');
    await once(load, 'exit');
  }
}

await runSingleCheck({ run: main, end, logs: () => broker?.logTail(), directory, keep: values.keep, seed });
