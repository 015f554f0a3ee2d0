// Saved queries on three secured nodes, with a real Alertmanager: first beside nodes of 0.8.0, then under kill -9.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { KafkaClient, sendRecords } from '../../src/client/index.ts';
import { freePort } from '../../test/support/free-port.ts';
import { Cluster } from '../../test/support/system/cluster.ts';
import { pause, until } from '../../test/support/system/expect.ts';
import { unpackRelease } from '../../test/support/system/releases.ts';
import { Secured } from '../../test/support/system/secured.ts';
import { temporaryDirectory } from '../../test/support/system/temporary.ts';
import { commandFor, startReceiver } from '../../test/web/queries/support/queries.ts';
import { readFlags } from '../support/flags.ts';
import { runSingleCheck } from '../support/verdict.ts';

const { values } = readFlags({ '--kills COUNT': ['how often the node that runs the schedules is killed', '4'] });
const EVERY_MS = 5_000;
/** The promise: a notification follows within the interval and this time. */
const GRACE_MS = 10_000;
const PATIENCE_MS = 120_000;
const PARTITIONS = 3;

const directory = temporaryDirectory('alerts');
const receiver = await startReceiver();
const managerPort = await freePort();
const secured = await Secured.create(join(directory.path, 'secure'), []);
const cluster = await Cluster.plan({
  kind: 'chronik',
  directory: directory.path,
  settings: secured.settings,
  describe: (...given) => secured.describe(...given),
});
const cli = commandFor('-b', cluster.bootstrap, '--command-config', join(directory.path, 'secure', 'admin.properties'));
const kafka = new KafkaClient(
  cluster.nodes.map(({ address }) => ({ host: address.host, port: address.kafkaPort, security: secured.admin })),
);
const manager = startAlertmanager();
/** What the load sends in each step: a line for each service, and perhaps errors. */
const load = { services: ['web', 'mail'], hasErrors: false, isOver: false, sent: 0 };

function startAlertmanager() {
  const file = join(directory.path, 'alertmanager.yaml');
  const route = { receiver: 'test', group_by: ['...'], group_wait: '0s', group_interval: '1s' };
  const webhook_configs = [{ url: `http://${receiver.host}/manager` }];
  writeFileSync(file, JSON.stringify({ route, receivers: [{ name: 'test', webhook_configs }] }));
  const flags = [
    `--config.file=${file}`,
    `--storage.path=${directory.path}/manager`,
    `--web.listen-address=127.0.0.1:${managerPort}`,
  ];
  return spawn('prometheus-alertmanager', [...flags, '--cluster.listen-address='], { stdio: 'ignore' });
}

async function produce(): Promise<void> {
  for (let step = 0; !load.isOver; step++) {
    const lines = load.services.map((service) => ({ service, level: 'info', message: 'fine' }));
    if (load.hasErrors) lines.push({ service: 'web', level: 'error', message: 'timed out' });
    const records = lines.map((line) => ({
      timestamp: Date.now(),
      value: Buffer.from(JSON.stringify({ id: load.sent++, ...line })),
    }));
    await sendRecords(kafka, { topic: 'logs', partition: step % PARTITIONS }, records);
    await pause(50);
  }
}

/** Waits until Alertmanager passes on this state, which is due `dueMs` from now. */
async function notified(alertname: string, service: string, status: string, dueMs: number) {
  const first = receiver.bodies('/manager').length;
  const find = () =>
    receiver
      .bodies('/manager')
      .slice(first)
      .flatMap(({ alerts }) => alerts)
      .find((each) => each.status === status && each.labels.alertname === alertname && each.labels.service === service);
  const tookMs = await until(dueMs + EVERY_MS + GRACE_MS, `${alertname} is ${status}`, () => find() !== undefined);
  console.log(`${alertname} is ${status} ${((tookMs - dueMs) / 1_000).toFixed(1)} s after its condition`);
  return find();
}

async function startBesideOlderNodes(): Promise<void> {
  const former = unpackRelease('0.8.0', join(directory.path, 'former'));
  const receivers = `am=alertmanager:http://127.0.0.1:${managerPort},hook=webhook:http://${receiver.host}/hook`;
  for (const node of cluster.nodes)
    if (node.id === 1) node.settings = { 'alert.receivers': receivers };
    else node.program = former;
  await cluster.launch();
  for (const topic of ['logs', 'copy', 'counts'])
    await cli.run(['topic', 'create', topic, '--partitions', `${PARTITIONS}`]);
  await cli.run(['user', 'set', 'ada'], 'a password\n');
  await cli.run(['acl', 'add', '--principal', 'User:ada', '--operation', 'Read', '--topic', 'logs']);
  await cli.run(['acl', 'add', '--principal', 'User:ada', '--operation', 'Write', '--topic', 'copy', 'counts']);
}

async function riseAndSilence(): Promise<void> {
  const url = `https://127.0.0.1:${cluster.node(1).address.kafkaPort + 2_000}`;
  const save = (name: string, ...options: string[]) => cli.save(name, ...options, '--owner', 'ada', '--url', url);
  const alert = ['--topics', 'logs', '--by', 'service', '--every', `${EVERY_MS / 1_000}s`, '--notify', 'am,hook'];
  await save('copier', '--sql', 'select id from logs', '--new-records', '--every', '1s', '--into', 'copy');
  await save(
    'counter',
    '--sql',
    'select count(*) as n from logs',
    '--window',
    '2s',
    '--every',
    '2s',
    '--into',
    'counts',
  );
  await save('errors', ...alert, '--search', 'level:error', '--above', '0');
  await save('quiet', ...alert, '--silent');
  await pause(3 * EVERY_MS);
  Object.assign(load, { services: ['web'], hasErrors: true });
  // Silence begins when a whole window is empty, and errors end then.
  const [errors] = await Promise.all([
    notified('errors', 'web', 'firing', 0),
    notified('quiet', 'mail', 'firing', EVERY_MS),
  ]);
  assert.match(errors.annotations.lines, /timed out/);
  assert.match(errors.generatorURL, /#\/search\?topics=logs/);
  Object.assign(load, { services: ['web', 'mail'], hasErrors: false });
  await Promise.all([notified('errors', 'web', 'resolved', EVERY_MS), notified('quiet', 'mail', 'resolved', 0)]);
}

async function upgrade(): Promise<void> {
  for (const node of cluster.nodes.slice(1)) {
    await node.stop();
    Object.assign(node, { program: undefined, settings: cluster.node(1).settings });
    await cluster.launch();
  }
}

const runnerId = async (): Promise<number | null> => JSON.parse(await cli.run(['query', 'list', '--json'])).runnerId;
const hookStates = (): string[] =>
  receiver
    .bodies('/hook')
    .flatMap(({ alert, changes }) => (alert === 'errors' ? changes : []))
    .map(({ state }) => state);

/** Each kill follows a change of the load, so that the change of state is due during the failover. */
async function kills(): Promise<string[]> {
  const expected = ['firing', 'resolved'];
  for (let count = 0; count < Number(values.kills); count++) {
    await until(PATIENCE_MS, 'a node runs the schedules', async () => (await runnerId()) !== null);
    const node = cluster.node((await runnerId())!);
    load.hasErrors = !load.hasErrors;
    expected.push(load.hasErrors ? 'firing' : 'resolved');
    await pause(((count * 2_300) % 7_000) + 1_000);
    await node.kill();
    const isTold = () =>
      hookStates().findLast((state) => state === 'firing' || state === 'resolved') === expected.at(-1);
    const tookMs = await until(PATIENCE_MS, `errors is ${expected.at(-1)}`, isTold);
    console.log(`killed node ${node.id}; errors is ${expected.at(-1)} ${(tookMs / 1_000).toFixed(1)} s later`);
    await cluster.launch();
  }
  return expected;
}

async function revoke(): Promise<void> {
  const acl = ['--principal', 'User:ada', '--operation', 'Write', '--topic', 'copy'];
  await cli.run(['acl', 'remove', ...acl]);
  // A run that is in progress fails with other words.
  await cli.until('copier', ({ error }) => error === 'its owner ada needs Write on the topic copy');
  await cli.run(['acl', 'add', ...acl]);
}

async function compare(expected: readonly string[]): Promise<void> {
  const rowsOf = (topic: string) => cli.lines('consume', topic);
  await until(PATIENCE_MS, 'all rows are copied', async () => (await rowsOf('copy')).length >= load.sent);
  const ids = (await rowsOf('copy')).map(({ id }) => id).sort((a, b) => a - b);
  assert.ok(
    ids.length === load.sent && ids.every((id, at) => id === at),
    `${ids.length} rows for ${load.sent} records`,
  );
  const [windows] = await cli.sql(
    'select count(*) as runs, count(distinct _timestamp) as times, (max(epoch(_timestamp)) - min(epoch(_timestamp))) / 2 + 1 as due from counts',
  );
  assert.deepEqual([windows.runs, windows.times], [windows.due, windows.due]);
  const ofGroups = (state: string): boolean => state === 'firing' || state === 'resolved';
  const recorded = (await rowsOf('_alerts')).flatMap(({ alert, state }) => (alert === 'errors' ? state : []));
  assert.deepEqual(recorded.filter(ofGroups), expected);
  // A notification may be repeated.
  assert.deepEqual(
    hookStates()
      .filter(ofGroups)
      .filter((state, at, all) => state !== all[at - 1]),
    expected,
  );
  console.log(`${ids.length} rows, ${windows.runs} windows and ${expected.length} changes of state, each once`);
}

await runSingleCheck({
  directory,
  logs: () => cluster.logTails(),
  async run() {
    await startBesideOlderNodes();
    const producing = produce();
    const steps = async (): Promise<string[]> => {
      await riseAndSilence();
      await upgrade();
      const expected = await kills();
      await revoke();
      return expected;
    };
    const [expected] = await Promise.all([steps().finally(() => Object.assign(load, { isOver: true })), producing]);
    await compare(expected);
  },
  async end() {
    load.isOver = true;
    manager.kill();
    receiver.close();
    kafka.close();
    await cluster.killAll();
  },
});
