/** Real programs send logs to three nodes, with only their address changed. No acknowledged line is lost when a leader is killed. */
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { Client } from '@elastic/elasticsearch';
import { Cluster, type ClusterNode } from '../../test/support/system/cluster.ts';
import { equal, expect, pause, until } from '../../test/support/system/expect.ts';
import { repositoryRoot } from '../../test/support/system/paths.ts';
import { temporaryDirectory } from '../../test/support/system/temporary.ts';
import { runProgram } from '../../test/support/system/tools.ts';
import { KEEP, readFlags } from '../support/flags.ts';
import { Daemon, fromGuide, TOOLS } from './shippers/daemons.ts';

const { values } = readFlags(KEEP);
/** More than a batch of each program, and fewer than the queues of the SDKs hold. */
const LINES = 1_200;
const NUMBERS = [...Array(LINES).keys()];
const directory = temporaryDirectory('shippers');
const cluster = await Cluster.plan({ kind: 'chronik', directory: join(directory.path, 'nodes') });
const daemons: Daemon[] = [];

const portOf = ({ address }: ClusterNode): string => String(address.kafkaPort + 2_000);
const urlOf = (node: ClusterNode): string => `http://127.0.0.1:${portOf(node)}`;
const url = urlOf(cluster.nodes[0]!);

/** What a Kafka consumer reads. */
async function consume(topic: string): Promise<string> {
  const bootstrap = cluster.nodes.find(({ running }) => running)!.bootstrap;
  const parameters = ['-b', bootstrap, 'consume', topic];
  return (await runProgram(join(repositoryRoot, 'bin/chronik'), parameters)).output;
}

/** Waits until the topic has the lines with these numbers. Returns how many it has more than once. */
async function arrived(topic: string, numbers: readonly number[]): Promise<number> {
  let [output, found, missing] = ['', [] as number[], numbers];
  await until(60_000, topic, async () => {
    output = await consume(topic);
    found = Array.from(output.matchAll(/line (\d+) ä/g), ([, number]) => Number(number));
    const all = new Set(found);
    missing = numbers.filter((number) => !all.has(number));
    return missing.length === 0;
  }).catch(() => {
    const logs = [output.slice(-500), ...daemons.map((daemon) => daemon.logTail(5))].join('\n');
    throw new Error(`${topic} lacks ${missing.length} of ${numbers.length} lines, first ${missing[0]}\n${logs}`);
  });
  return found.length - new Set(found).size;
}

async function python(kind: string): Promise<string> {
  const parameters = ['-B', join(import.meta.dirname, 'shippers/senders.py'), kind, url, String(LINES)];
  const environment = { OTEL_EXPORTER_OTLP_LOGS_ENDPOINT: `${url}/v1/logs` };
  const { code, output } = await runProgram(join(TOOLS, 'venv/bin/python'), parameters, { environment });
  expect(code === 0, output);
  return output;
}

async function throughDaemon(topic: string, daemon: Daemon, numbers = NUMBERS): Promise<void> {
  daemons.push(daemon);
  for (const number of numbers) daemon.write(`line ${number} ä "quoted"`);
  equal(await arrived(topic, numbers), 0, `repeated lines in ${topic}`);
  await daemon.kill();
}

async function count(topic: string, query: object): Promise<number> {
  const init = { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify({ query }) };
  return ((await (await fetch(`${url}/${topic}/_count`, init)).json()) as { count: number }).count;
}

const startRsyslog = (name: string, port: string): Promise<Daemon> =>
  Daemon.rsyslog(join(directory.path, name), fromGuide('module(load="omelasticsearch")', port));
const startSyslogNg = (name: string, port: string): Promise<Daemon> =>
  Daemon.syslogNg(join(directory.path, name), fromGuide('destination chronik', port));

const PROGRAMS: Readonly<Record<string, () => Promise<void>>> = {
  async 'rsyslog with its defaults'() {
    const action = `action(type="omelasticsearch" server="127.0.0.1" serverport="${portOf(cluster.nodes[0]!)}")`;
    const daemon = await Daemon.rsyslog(join(directory.path, 'plain'), `module(load="omelasticsearch")\n${action}\n`);
    await throughDaemon('system', daemon, NUMBERS.slice(0, 50));
  },
  rsyslog: async () => throughDaemon('rsyslog', await startRsyslog('rsyslog', portOf(cluster.nodes[0]!))),
  'syslog-ng': async () =>
    throughDaemon('syslog-ng-daily', await startSyslogNg('syslog-ng', portOf(cluster.nodes[0]!))),
  async "Elasticsearch's client for Python"() {
    await python('bulk');
    equal(await arrived('python-daily', NUMBERS), 0, 'repeated lines');
  },
  async "Elasticsearch's client for JavaScript"() {
    const client = new Client({ node: url });
    const datasource = NUMBERS.map((n) => ({ message: `line ${n} ä`, n }));
    const onDocument = () => ({ create: { _index: 'javascript' } });
    const { successful } = await client.helpers.bulk({ datasource, onDocument, refreshOnCompletion: true });
    equal([successful, await arrived('javascript', NUMBERS)], [LINES, 0], 'stored and repeated lines');
    const hits = await client.helpers.search<{ _id: string }>({ index: 'javascript', q: 'n:7' });
    equal(hits, [{ _id: hits[0]?._id, ...datasource[7] }], 'the hit');
    equal((await client.get({ index: 'javascript', id: hits[0]!._id }))._source, datasource[7], 'its document');
    await client.close();
  },
  async "OpenTelemetry's SDK for Python"() {
    const trace = (await python('otlp')).trim();
    equal(await arrived('otel-logs', NUMBERS), 0, 'repeated lines');
    const query = encodeURIComponent(`trace_id:${trace} AND severity_text:WARN AND attributes.n:<100`);
    const { count } = (await (await fetch(`${url}/otel-logs/_count?q=${query}`)).json()) as { count: number };
    equal(count, 100, `the lines of the trace ${trace}`);
  },
  async "OpenTelemetry's SDK for JavaScript"() {
    const load = createRequire(`${TOOLS}/`);
    const { LoggerProvider, BatchLogRecordProcessor } = load('@opentelemetry/sdk-logs');
    const { OTLPLogExporter } = load('@opentelemetry/exporter-logs-otlp-http');
    const exporter = new OTLPLogExporter({ url: `${url}/v1/logs`, headers: { 'x-chronik-topic': 'otel-json' } });
    const provider = new LoggerProvider({ processors: [new BatchLogRecordProcessor({ exporter })] });
    for (const n of NUMBERS) provider.getLogger('shop').emit({ body: `line ${n} ä`, attributes: { n } });
    await provider.shutdown();
    equal(await arrived('otel-json', NUMBERS), 0, 'repeated lines');
  },
  async 'winston with its defaults'() {
    const load = createRequire(`${TOOLS}/`);
    const transport = new (load('winston-elasticsearch').ElasticsearchTransport)({ clientOpts: { node: url } });
    const logger = load('winston').createLogger({ transports: [transport] });
    for (const n of NUMBERS) logger.info(`line ${n} ä`, { n });
    try {
      equal(await arrived('logs-daily', NUMBERS), 0, 'repeated lines');
    } finally {
      await transport.bulkWriter.stop();
    }
  },
  async "OpenTelemetry's Collector with both exporters"() {
    const exporters = fromGuide('exporters:', portOf(cluster.nodes[0]!));
    const collector = await Daemon.collector(join(directory.path, 'collector'), exporters);
    daemons.push(collector);
    const sentMs = Date.now() - 3_600_000;
    const resourceLogs = NUMBERS.map((n) => ({
      resource: { attributes: [{ key: 'service.name', value: { stringValue: n < 100 ? 'cart' : 'valkey-cart' } }] },
      scopeLogs: [{ logRecords: [{ timeUnixNano: `${sentMs}123456`, body: { stringValue: `line ${n} ä` } }] }],
    }));
    const init = {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ resourceLogs }),
    };
    equal((await fetch(`http://127.0.0.1:${collector.port}/v1/logs`, init)).status, 200, 'the status of the Collector');
    for (const [topic, service] of [
      ['collector', 'resource.service.name'],
      ['logs-generic.otel-default', 'resource.attributes.service.name'],
    ] as const) {
      equal(await arrived(topic, NUMBERS), 0, `repeated lines in ${topic}`);
      const filter = [{ term: { [service]: 'cart' } }, { term: { timestamp: sentMs } }];
      equal(await count(topic, { bool: { filter } }), 100, `the lines of one service and time in ${topic}`);
    }
    await collector.kill();
  },
};

/** One request with these lines. True if all of them were acknowledged. */
async function post(node: ClusterNode, isOtlp: boolean, numbers: readonly number[]): Promise<boolean> {
  const logRecords = numbers.map((n) => ({ body: { stringValue: `line ${n} ä` } }));
  const body = isOtlp
    ? JSON.stringify({ resourceLogs: [{ scopeLogs: [{ logRecords }] }] })
    : numbers.map((n) => `{"index":{}}\n{"message":"line ${n} ä"}\n`).join('');
  const headers = { 'content-type': 'application/json', 'x-chronik-topic': 'rsyslog' };
  const answer = await fetch(`${urlOf(node)}${isOtlp ? '/v1/logs' : '/rsyslog/_bulk'}`, {
    method: 'POST',
    headers,
    body,
  })
    .then(async (response) => ({ status: response.status, text: await response.text() }))
    .catch(() => undefined);
  if (answer === undefined || answer.status === 503) return false;
  // A shipper would drop these lines.
  expect(
    answer.status === 200 && !/"errors":true|partialSuccess/.test(answer.text),
    `${answer.status} ${answer.text.slice(0, 500)}`,
  );
  return true;
}

/** Requests go to all nodes, also to the one that is killed. rsyslog sends to another one. */
async function killLeader(): Promise<void> {
  const leader = await cluster.leader('rsyslog', 0);
  const daemon = await startRsyslog('through-kill', portOf(cluster.nodes.find((node) => node !== leader)!));
  daemons.push(daemon);
  const acknowledged: number[] = [];
  const counts = new Map(cluster.nodes.map((node) => [node, 0]));
  let [next, isOver] = [LINES, false];
  const write = async (node: ClusterNode, isOtlp: boolean): Promise<void> => {
    while (!isOver && node.running) {
      const numbers = Array.from({ length: 20 }, () => next++);
      daemon.write(`line ${next} ä`);
      acknowledged.push(next++);
      if (await post(node, isOtlp, numbers)) {
        acknowledged.push(...numbers);
        counts.set(node, counts.get(node)! + 1);
      } else await pause(100);
    }
  };
  const writing = Promise.all(cluster.nodes.flatMap((node) => [write(node, false), write(node, true)]));
  const progress = (what: string): Promise<unknown> => {
    for (const node of cluster.nodes) counts.set(node, 0);
    const isDone = () => cluster.nodes.every((node) => !node.running || counts.get(node)! >= 30);
    return Promise.race([writing, until(60_000, what, isDone)]);
  };
  try {
    await progress('writes before the kill');
    await leader.kill();
    await progress('writes after the kill');
  } finally {
    isOver = true;
  }
  await writing;
  const repeated = await arrived('rsyslog', acknowledged);
  console.log(`ok kill -9 of the leader: ${acknowledged.length} lines acknowledged, none lost, ${repeated} repeated`);
}

try {
  await cluster.launch();
  for (const [name, check] of Object.entries(PROGRAMS)) {
    await check();
    console.log(`ok ${name}`);
  }
  await killLeader();
} catch (error) {
  console.error(`${(error as Error).stack}\nrepeat with: node compat/run.ts web/shippers --keep`);
  process.exitCode = 1;
} finally {
  await Promise.all([cluster.killAll(), ...daemons.map((daemon) => daemon.kill())]);
  if (values.keep) console.log(`kept ${directory.path}`);
  else directory.remove();
}
// A timer of one of the clients would keep the process alive.
process.exit();
