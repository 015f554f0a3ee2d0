/** Compares Chronik with Apache Kafka where clients encrypt: throughput, handshakes, and what ACLs cost. */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { parseArgs, promisify } from 'node:util';
import { Broker, type BrokerKind } from '../compat/lib/broker.ts';
import { freePort } from '../compat/lib/ports.ts';
import { settingsOf } from '../compat/lib/settings.ts';
import { temporaryDirectory } from '../compat/lib/temporary.ts';
import { AclOperation, AclResource } from '../src/api/index.ts';
import { createAcls, KafkaClient } from '../src/client/index.ts';
import { AclPermission, PatternType, secureNode } from '../src/security/index.ts';
import { type Figures, median } from './metrics.ts';
import { rdload } from './rdload.ts';
import { cpuSeconds } from './usage.ts';

const usage = `node bench/secure.ts [options] compares Chronik with Apache Kafka where clients encrypt and ACLs decide

  --rounds N        rounds of each broker (default 3); the medians count
  --brokers KIND... only chronik, or only kafka
  --quick           a tenth of the load and one round: shows that it works, not how fast it is

The load generator and Apache Kafka come from compat/setup.sh debian java native.`;

const { values } = parseArgs({
  options: {
    rounds: { type: 'string' },
    brokers: { type: 'string', multiple: true, default: ['kafka', 'chronik'] },
    quick: { type: 'boolean', default: false },
    help: { type: 'boolean', default: false },
  },
});
const rounds = Number(values.rounds ?? (values.quick ? 1 : 3));
const factor = values.quick ? 0.1 : 1;
const run = promisify(execFile);

/** From the first port to that of the listener that encrypts; Kafka's controller is between them. */
const ENCRYPTED_DISTANCE = 2;
const PARTITIONS = 12;
const RECORDS = Math.ceil(1_500_000 * factor);
const SECONDS = Math.ceil(10 * factor);
/** Programs that connect at the same time. */
const HANDSHAKERS = 4;
/** ACLs about other topics, among which that of the client has to be found. */
const OTHER_ACLS = 1_000;
const SETTLE_MS = 1_500;

/** The broker that runs now. */
let current: Broker | undefined;

/** What is compared. The ratio is Chronik's figure divided by Apache Kafka's. */
const FIGURES: readonly (readonly [id: string, title: string, goal: string])[] = [
  ['produce', 'produce 1 KB encrypted, 12 partitions, acks=all: MB/s', 'at least 1.3'],
  ['produce.cpu', 'the same: CPU seconds of the broker for each GB', 'at most 1'],
  ['consume', 'consume the same encrypted: MB/s', 'at least 1.5'],
  ['consume.cpu', 'the same: CPU seconds of the broker for each GB', 'at most 1'],
  ['handshakes', 'TLS 1.3 handshakes a second', ''],
  ['handshakes.cpu', 'the same: CPU milliseconds of the broker for each', ''],
  ['requests.open', 'requests of 100 B without ACLs: CPU µs of the broker for each', ''],
  ['requests.acls', `the same with ${OTHER_ACLS} ACLs`, 'as without them'],
];

/** Runs a load. Returns what it measured, and the CPU seconds of the broker. */
async function load(
  broker: Broker,
  mode: string,
  more: Readonly<Record<string, string | number>>,
  encrypts = false,
): Promise<Record<'cpu', number> & Partial<Record<'bytes' | 'seconds' | 'requests', number>>> {
  const port = broker.port + (encrypts ? ENCRYPTED_DISTANCE : 0);
  // The certificate is that of a new authority, and made for localhost.
  const settings = 'security.protocol=ssl,enable.ssl.certificate.verification=false';
  const before = cpuSeconds(broker.pid);
  const measured = await rdload(`127.0.0.1:${port}`, mode, more, encrypts ? settings : undefined);
  await pause(SETTLE_MS);
  return { ...measured, cpu: cpuSeconds(broker.pid) - before };
}

function pause(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms));
}

/** Starts a broker with these settings, lets `work` measure it, and ends it. */
async function withBroker(
  kind: BrokerKind,
  settings: Readonly<Record<string, string>>,
  work: (broker: Broker) => Promise<void>,
): Promise<void> {
  const directory = temporaryDirectory('bench-secure');
  const secure = join(directory.path, 'secure');
  await secureNode(secure, secure, ['localhost', '127.0.0.1']);
  const port = await freePort([1, ENCRYPTED_DISTANCE, 1_000, 2_000]);
  const listeners = [`OPEN://127.0.0.1:${port}`, `SECURE://127.0.0.1:${port + ENCRYPTED_DISTANCE}`];
  const broker = await Broker.start({
    kind,
    port,
    directory: join(directory.path, 'broker'),
    environment: settingsOf(kind, {
      listeners: [...listeners, ...(kind === 'kafka' ? [`CONTROLLER://127.0.0.1:${port + 1}`] : [])].join(','),
      'advertised.listeners': listeners.join(','),
      'listener.security.protocol.map': 'OPEN:PLAINTEXT,SECURE:SSL,CONTROLLER:PLAINTEXT',
      'ssl.keystore.location': join(secure, 'server.pem'),
      ...(kind === 'kafka' ? { 'inter.broker.listener.name': 'OPEN', 'ssl.keystore.type': 'PEM' } : {}),
      ...settings,
    }),
  });
  current = broker;
  try {
    await work(broker);
  } finally {
    current = undefined;
    await broker.stop(20_000).catch(() => broker.kill());
    directory.remove();
  }
}

async function encrypted(broker: Broker, figures: Map<string, number>): Promise<void> {
  const topic = { t: 'encrypted', p: PARTITIONS };
  await load(broker, 'create', topic);
  await load(broker, 'produce', { ...topic, n: Math.ceil(RECORDS / 4), s: 1_024, a: 'all' }, true);
  for (const [mode, more] of [
    ['produce', { s: 1_024, a: 'all' }],
    ['consume', {}],
  ] as const) {
    const { bytes = 0, seconds = 0, cpu } = await load(broker, mode, { ...topic, n: RECORDS, ...more }, true);
    figures.set(mode, bytes / 1e6 / seconds);
    figures.set(`${mode}.cpu`, cpu / (bytes / 1e9));
  }
  const before = cpuSeconds(broker.pid);
  const address = `127.0.0.1:${broker.port + ENCRYPTED_DISTANCE}`;
  const parameters = ['s_time', '-connect', address, '-new', '-time', `${SECONDS}`];
  const answers = await Promise.all(Array.from({ length: HANDSHAKERS }, () => run('openssl', parameters)));
  const count = answers.reduce((sum, { stdout }) => sum + Number(/(\d+) connections in \d+ real/.exec(stdout)?.[1]), 0);
  figures.set('handshakes', count / SECONDS);
  figures.set('handshakes.cpu', ((cpuSeconds(broker.pid) - before) * 1_000) / count);
}

async function requests(broker: Broker): Promise<number> {
  const topic = { t: 'requests', p: PARTITIONS };
  await load(broker, 'create', topic);
  const options = { ...topic, c: 64, s: 100, a: 'all' };
  await load(broker, 'requests', { ...options, d: 1 });
  const { requests: count = 0, cpu } = await load(broker, 'requests', { ...options, d: SECONDS });
  return (cpu * 1e6) / count;
}

/** Lets everyone write to the topic by an ACL, beside many others. */
async function addAcls({ port }: Broker): Promise<void> {
  const kafka = new KafkaClient([{ host: '127.0.0.1', port }]);
  const names = ['requests', ...Array.from({ length: OTHER_ACLS }, (_, at) => `other-${at}`)];
  const allow = {
    principal: 'User:ANONYMOUS',
    host: '*',
    permission: AclPermission.Allow,
    operation: AclOperation.All,
  };
  const kind = { resourceType: AclResource.Topic, patternType: PatternType.Literal };
  await createAcls(
    kafka,
    names.map((resourceName) => ({ ...allow, ...kind, resourceName })),
  );
  kafka.close();
}

async function round(kind: BrokerKind): Promise<Figures> {
  const figures = new Map<string, number>();
  await withBroker(kind, {}, async (broker) => {
    await encrypted(broker, figures);
    figures.set('requests.open', await requests(broker));
  });
  const authorizer = {
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    // Kafka's own connections are anonymous too.
    'allow.everyone.if.no.acl.found': 'true',
  };
  await withBroker(kind, authorizer, async (broker) => {
    await addAcls(broker);
    figures.set('requests.acls', await requests(broker));
  });
  return figures;
}

async function main(): Promise<void> {
  const kinds = values.brokers.flatMap((kind) => kind.split(',')) as BrokerKind[];
  const results: Record<BrokerKind, Figures[]> = { chronik: [], kafka: [] };
  for (let number = 1; number <= rounds; number++)
    for (const kind of kinds) {
      console.error(`round ${number} of ${rounds}: ${kind}`);
      results[kind].push(await round(kind));
    }
  for (const [id, title, goal] of FIGURES) {
    const [ours, theirs] = (['chronik', 'kafka'] as const).map((kind) =>
      median(results[kind].flatMap((figures) => figures.get(id) ?? [])),
    ) as [number, number];
    const shown = [ours, theirs, ours / theirs].map((value) =>
      (Number.isNaN(value) ? '-' : value.toFixed(2)).padStart(10),
    );
    console.log(`${title.padEnd(66)}${shown.join('')}  ${goal}`);
  }
}

if (values.help) console.log(usage);
else {
  for (const signal of ['SIGINT', 'SIGTERM'] as const)
    process.once(signal, () => void Promise.resolve(current?.kill()).then(() => process.exit(1)));
  await main();
}
