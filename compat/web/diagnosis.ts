// Real consumers in known states, all at once. Each must get its finding, and a healthy one none.
import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { commitOffsets, createTopics, KafkaClient, sendRecords } from '../../src/client/index.ts';
import type { Finding } from '../../src/diagnosis/index.ts';
import { Broker } from '../../test/support/system/broker.ts';
import { pause } from '../../test/support/system/expect.ts';
import { temporaryDirectory } from '../../test/support/system/temporary.ts';
import { java, python } from '../clients/checks.ts';
import { readFlags } from '../support/flags.ts';
import { printTotals } from '../support/verdict.ts';
import { PARTITIONS, POISON, STATES, type State } from './diagnosis/states.ts';
import { Views } from './diagnosis/views.ts';

const CLIENTS = ['kafkajs', 'librdkafka', 'java-classic', 'java-consumer'];
/** Groups that the command describes too; each call starts a process. */
const DESCRIBED = ['kafkajs-new', 'kafkajs-slow', 'librdkafka-crashing', 'java-classic-paused'];
/** The rules wait for a minute of silence, and the node samples every 30 s. */
const SETTLE_MS = 115_000;
const LOOK_MS = 5_000;
/** A finding must be the same in this many looks. */
const FINAL_LOOKS = 4;

const { values } = readFlags({
  '--stay SECONDS': ['keep the server and the consumers running afterwards, to look at the console', '0'],
});

type Group = State & { readonly name: string };
const groups: readonly Group[] = CLIENTS.flatMap((client) =>
  Object.entries(STATES).map(([state, facts]) => ({ name: `${client}-${state}`, ...facts })),
);
/** The first failure of each check; undefined while it passes. */
const results = new Map<string, string | undefined>();

function check(name: string, assertions: () => void): void {
  try {
    assertions();
    results.set(name, results.get(name));
  } catch (error) {
    results.set(name, results.get(name) ?? (error as Error).message);
  }
}

function send(client: KafkaClient, topic: string, partition: number, texts: readonly string[]): Promise<unknown> {
  const records = texts.map((text) => ({ timestamp: Date.now(), value: Buffer.from(text) }));
  return sendRecords(client, { topic, partition }, records);
}

async function prepare(client: KafkaClient, { name, backlog, hasOffsets }: Group): Promise<void> {
  await createTopics(client, [{ name, partitions: PARTITIONS, replicationFactor: 1, settings: [] }]);
  for (let partition = 0; partition < PARTITIONS; partition++) {
    const texts = Array<string>(backlog).fill('fine');
    if (partition === POISON.partition) texts[POISON.offset] = 'poison';
    await send(client, name, partition, texts);
    if (hasOffsets) await commitOffsets(client, name, name, [{ partition, after: 0 }]);
  }
}

async function produce(client: KafkaClient, signal: AbortSignal): Promise<void> {
  const busy = groups.filter(({ perSecond }) => perSecond > 0);
  for (let second = 0; !signal.aborted; second++)
    await Promise.all([
      pause(1_000),
      ...busy.map(({ name, perSecond }) => send(client, name, second % PARTITIONS, Array(perSecond).fill('fine'))),
    ]);
}

function startConsumers(bootstrap: string): ChildProcess[] {
  const source = (name: string): string => join(import.meta.dirname, 'diagnosis', name);
  return [
    [process.execPath, '--no-warnings', source('kafkajs-consumers.ts'), bootstrap],
    [python, source('consumers.py'), bootstrap],
    [...java, source('Consumers.java'), bootstrap, 'classic,consumer'],
  ].map(([program, ...words]) => spawn(program!, [...words, ...Object.keys(STATES)], { stdio: ['pipe', 'pipe', 2] }));
}

function checkFindings({ name, finding, namesPoison }: Group, where: string, findings: readonly Finding[]): void {
  check(name, () => {
    const warnings = findings.filter(({ tone }) => tone !== 'plain');
    const shown = `${where} says: ${findings.map(({ text }) => text).join('; ') || 'nothing'}`;
    const kinds = warnings.map(({ kind }) => kind);
    assert.deepEqual(kinds, finding === null ? [] : [finding], shown);
    if (namesPoison) assert.ok(warnings[0]!.text.includes(`${name}-${POISON.partition}`), shown);
    assert.doesNotMatch(findings.map(({ advice }) => advice).join(), /skip/i);
  });
}

/** Looks only at the list, so that the pages later depend on what the node has recorded by itself. */
async function watchList(views: Views): Promise<void> {
  const startMs = performance.now();
  for (let finalLooks = 0; finalLooks < FINAL_LOOKS; await pause(LOOK_MS)) {
    const elapsedMs = performance.now() - startMs;
    const isSettled = elapsedMs >= SETTLE_MS;
    if (isSettled) finalLooks++;
    const rows = new Map((await views.list()).groups.map((row) => [row.group, row]));
    for (const { name, finding } of groups)
      check(name, () => {
        const { problem = null, problemKind = null, isUrgent = false } = rows.get(name) ?? {};
        const shown = `after ${Math.round(elapsedMs / 1_000)} s the list says: ${problem}`;
        if (isSettled) assert.deepEqual([problemKind, isUrgent], [finding, finding !== null], shown);
        // Consumers that work must not raise another alarm at any time.
        else if (isUrgent && [null, 'slow', 'paused'].includes(finding)) assert.equal(problemKind, finding, shown);
      });
  }
}

async function compareViews(views: Views): Promise<void> {
  for (const group of groups) checkFindings(group, 'the page', (await views.page(group.name)).findings);
  for (const group of groups.filter(({ name }) => DESCRIBED.includes(name))) {
    const { findings } = await views.command<{ findings: Finding[] }>('group', 'describe', group.name);
    checkFindings(group, 'chronik group describe', findings);
  }
  const quiet = groups.filter(({ perSecond }) => perSecond === 0).map(({ name }) => name);
  const [expected, own] = await Promise.all([views.kafkaLags(), views.ownLags(quiet)]);
  const ofQuiet = (lags: ReadonlyMap<string, number>) => quiet.map((name) => `${name} ${lags.get(name) ?? 'unknown'}`);
  for (const [view, lags] of Object.entries(own))
    check(`${view} has the lag of kafka-consumer-groups`, () => assert.deepEqual(ofQuiet(lags), ofQuiet(expected)));
}

const folder = temporaryDirectory('diagnosis');
const broker = await Broker.start({ kind: 'chronik', directory: folder.path });
const client = new KafkaClient([{ host: 'localhost', port: broker.port }]);
const writing = new AbortController();
let consumers: ChildProcess[] = [];
try {
  process.stdout.write(`console: http://localhost:${broker.port + 2_000}\n`);
  await Promise.all(groups.map((group) => prepare(client, group)));
  consumers = startConsumers(broker.bootstrap);
  await Promise.all(consumers.map(({ stdout }) => once(stdout!, 'data', { signal: AbortSignal.timeout(90_000) })));
  const producing = produce(client, writing.signal);
  const views = new Views(broker.port);
  await Promise.race([producing, watchList(views).then(() => compareViews(views))]).catch((error: Error) =>
    results.set('all interfaces respond', error.message),
  );
  for (const [name, failure] of results)
    process.stdout.write(failure === undefined ? `passed ${name}\n` : `FAILED ${name}: ${failure}\n`);
  await pause(Number(values.stay) * 1_000);
  writing.abort();
  await producing;
} finally {
  writing.abort();
  for (const each of consumers) each.kill('SIGKILL');
  client.close();
  await broker.stop();
  folder.remove();
}
const failed = [...results.values()].filter((failure) => failure !== undefined).length;
printTotals(results.size - failed, failed);
process.exit();
