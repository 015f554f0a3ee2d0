// Generated tests that share one test server and clients that keep running: faults, actions, writes and resets. Each
// consumer must get each record of a test once, and none of another test.
//
//   node compat/deployment/test-mode/sequences/run.ts [--tests 200] [--seed 1] [--nodes 1|3] [CLIENT...]
//
// A client gets the bootstrap servers as its argument. It prints `ready READER...`, and `got READER VALUE` for each record.
// It answers the lines `send VALUE...` and `commit VALUE...` (a transaction) with `done`. Its consumers start at the end.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { SeededRandom } from '../../../../sim/world/random.ts';
import { randomBelow } from '../../../../src/base/index.ts';

const PATIENCE_MS = Number(process.env['PATIENCE_MS'] ?? 120_000);
const here = import.meta.dirname;
const cache =
  process.env['COMPAT_CACHE'] ?? join(process.env['XDG_CACHE_HOME'] ?? join(homedir(), '.cache'), 'chronik-compat');
const CLIENTS: Readonly<Record<string, readonly string[]>> = {
  java: [
    'java',
    '-XX:TieredStopAtLevel=1',
    '-Dlog4j2.level=OFF',
    '-cp',
    `${cache}/java/libs/*`,
    join(here, 'Client.java'),
  ],
  librdkafka: [join(cache, 'venv/bin/python'), join(here, 'rdkafka_client.py')],
  aiokafka: [join(cache, 'venv/bin/python'), join(here, 'aiokafka_client.py')],
  kafkajs: [process.execPath, '--no-warnings', join(here, 'kafkajs-client.ts')],
  'franz-go': [join(cache, 'bin/kitclient')],
};

const { values: flags, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    tests: { type: 'string', default: '200' },
    seed: { type: 'string', default: '1' },
    nodes: { type: 'string', default: '3' },
  },
});

async function startServer(stack: DisposableStack) {
  const args = ['test', `--nodes=${flags.nodes}`, '--topics=orders:2'];
  const child = spawn(join(here, '../../../../bin/chronik-server'), args, { stdio: ['pipe', 'pipe', 'inherit'] });
  stack.defer(() => child.kill());
  const { url, bootstrapServers } = JSON.parse((await once(child.stdout, 'data'))[0]);
  const call = async (route: string, fields?: object) => {
    const response = await fetch(`${url}/test/${route}`, fields && { method: 'POST', body: JSON.stringify(fields) });
    const result = (await response.json()) as { error?: string; warnings?: string[]; records: { value: string }[] };
    assert.ok(response.ok, `${route}: ${result.error}`);
    return result;
  };
  return { call, bootstrapServers: bootstrapServers as string };
}

async function startClient(stack: DisposableStack, [command, ...args]: readonly string[], bootstrapServers: string) {
  const child = spawn(command!, [...args, bootstrapServers], { stdio: ['pipe', 'pipe', 'inherit'] });
  stack.defer(() => child.kill('SIGKILL'));
  const seen = new Map<string, string[]>();
  let pending = 0;
  createInterface(child.stdout).on('line', (line) => {
    const [word, ...rest] = line.split(' ');
    if (word === 'ready') for (const reader of rest) seen.set(reader, []);
    if (word === 'got') seen.get(rest[0]!)!.push(rest[1]!);
    if (word === 'done') pending--;
  });
  const until = async (goal: string, isDone: () => boolean): Promise<void> => {
    for (const endMs = performance.now() + PATIENCE_MS; !isDone(); await sleep(5))
      assert.ok(child.exitCode === null && performance.now() < endMs, `no ${goal}: ${JSON.stringify([...seen])}`);
  };
  await until('start', () => seen.size > 0);
  const write = (how: string, values: readonly string[]): Promise<void> => {
    pending++;
    child.stdin.write(`${how} ${values.join(' ')}\n`);
    return until(`end of ${how}`, () => pending === 0);
  };
  return { seen, until, write };
}

async function run(name: string): Promise<void> {
  using stack = new DisposableStack();
  const { call, bootstrapServers } = await startServer(stack);
  const { seen, until, write } = await startClient(stack, CLIENTS[name]!, bootstrapServers);
  const groups = [...seen.keys()].filter((reader) => reader !== 'assigned');
  const random = new SeededRandom(Number(flags.seed));
  const pick = <Item>(items: readonly Item[]): Item => items[randomBelow(random, items.length)]!;
  const node = (): number => 1 + randomBelow(random, Number(flags.nodes));
  const wait = (group: string, until: string) =>
    call('wait-for-group', { group, until, timeoutMs: PATIENCE_MS, members: 1 });
  const fault = (rule: object) => () => call('faults', rule);
  const ofCluster = (steps: Steps): Steps => (flags.nodes === '1' ? {} : steps);
  type Steps = Record<string, () => Promise<unknown>>;
  // With the new group protocol, librdkafka never starts to read if its first OffsetFetch request fails.
  const whenPositioned = (act: () => Promise<unknown>) => async () => {
    if (name === 'librdkafka') await wait('modern', 'stable');
    await act();
  };
  const anyTime: Steps = {
    nothing: async () => {},
    wait: () => wait(pick(groups), 'stable'),
    restart: whenPositioned(() => call('restart-node', { node: node() })),
    slowOffsets: () =>
      call('faults', { api: pick(['OffsetFetch', 'ListOffsets']), action: 'delay', ms: 100, times: 2 }),
    lostFetch: fault({ api: 'Fetch', action: 'lose-response', times: 1 }),
    refusedFetch: fault({ api: 'Fetch', action: 'error', error: 'NOT_LEADER_OR_FOLLOWER', times: 2 }),
    refusedWrite: fault({ api: 'Produce', action: 'error', error: 'NOT_ENOUGH_REPLICAS', times: 1 }),
    advanceTime: () => call('advance-time', { ms: 3_600_000 }),
    ...ofCluster({
      moveLeader: () => call('move-leader', { topic: 'orders', partition: pick([0, 1]) }),
      moveCoordinator: whenPositioned(() => call('move-coordinator', { group: pick(groups) })),
    }),
  };
  // After an error of one node, kafkajs joins again (`recoverFromFetch`) while it handles the records of another, and
  // then reads those a second time. So its consumers meet errors only after they have committed.
  const { restart, lostFetch, refusedFetch, moveLeader, moveCoordinator, ...withoutErrors } = anyTime;
  const beforeWrites = name === 'kafkajs' && flags.nodes !== '1' ? withoutErrors : anyTime;
  const atTheEnd: Steps = {
    ...anyTime,
    noLag: () => wait(pick(groups), 'no-lag'),
    pendingCommit: fault({ api: 'OffsetCommit', action: 'delay', ms: 1_000_000 }),
    pendingFetch: fault({ api: 'Fetch', action: 'delay', ms: 1_000_000 }),
    kill: () => call('kill-node', { node: node() }),
    ...ofCluster({
      stop: () => call('stop-node', { node: node() }),
      isolate: () => call('isolate-node', { node: node() }),
    }),
  };

  const history: string[] = [];
  const step = (steps: Steps): Promise<unknown> => {
    const [label, act] = pick(Object.entries(steps));
    history.push(label);
    return act();
  };
  for (const group of groups) await wait(group, 'stable');
  for (let test = 0; test < Number(flags.tests); test++) {
    try {
      // Before the first reset, a consumer that loses its partitions starts at the end again, as on Kafka.
      if (test > 0) await step(beforeWrites);
      const values = Array.from({ length: 1 + randomBelow(random, 5) }, (_, index) => `t${test}.${index}`);
      const how = pick(['helper', 'send', 'commit']);
      history.push(how);
      const records = values.map((value, index) => ({ value, partition: index % 2 }));
      await (how === 'helper' ? call('records', { topic: 'orders', records }) : write(how, values));
      assert.deepEqual((await call('records?topic=orders')).records.map(({ value }) => value).sort(), values);
      await until('records', () => [...seen.values()].every((got) => got.length >= values.length));
      for (const [reader, got] of seen) assert.deepEqual([reader, got.splice(0).sort()], [reader, values]);
      // It joins again after most errors, and would read once more what it has not committed.
      if (name === 'kafkajs') for (const group of groups) await wait(group, 'no-lag');
      await step(atTheEnd);
      history.push('reset');
      assert.deepEqual((await call('reset', {})).warnings, undefined);
    } catch (error) {
      throw new Error(`test ${test}, after ${history.slice(-8).join(', ')}: ${(error as Error).message}`);
    }
  }
}

// They mostly wait, so they run side by side.
await Promise.all(
  (positionals.length > 0 ? positionals : Object.keys(CLIENTS)).map(async (name) => {
    const startMs = performance.now();
    const failure = await run(name).catch((error: Error) => error);
    const result = failure ? `FAILED with seed ${flags.seed} in ${failure.message}` : `${flags.tests} tests passed`;
    console.log(`${name}: ${result} (${Math.round((performance.now() - startMs) / 1000)} s)`);
    if (failure) process.exitCode = 1;
  }),
);
