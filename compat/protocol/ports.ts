// Starts a server with each kind of configuration in a network of its own, tries every port that it opens without
// credentials, and compares the outcome with the report of --check. Needs curl, psql, and the right to create namespaces.
import { execFileSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { secureNode } from '../../src/security/index.ts';
import type { PortReview } from '../../src/server/review/port.ts';
import { contains, equal, expect, until } from '../../test/support/system/expect.ts';
import { repositoryRoot } from '../../test/support/system/paths.ts';
import { ServerProcess } from '../../test/support/system/server-process.ts';
import { temporaryDirectory } from '../../test/support/system/temporary.ts';
import { runProgram } from '../../test/support/system/tools.ts';
import { readFlags } from '../support/flags.ts';
import { restartInNamespaces } from '../support/namespaces.ts';
import { printTotals } from '../support/verdict.ts';

const { values } = readFlags({
  '--only TEXT': 'only the configurations whose name contains this text',
  '--inside': 'set by the program when it starts itself in namespaces',
});
if (!values.inside) process.exit(restartInNamespaces());

/** The address of the machine in its network. It exists only in the namespace. */
const OUTSIDE = '192.0.2.1';
const SERVER = join(repositoryRoot, 'bin', 'chronik-server');
const COMMAND = join(repositoryRoot, 'bin', 'chronik');
const directory = temporaryDirectory('ports');
const keys = join(directory.path, 'keys');
const authority = join(keys, 'authority.pem');

type Settings = Readonly<Record<string, string>>;
const member = (host: string): Settings => ({
  'cluster.enabled': 'true',
  'node.id': '1',
  'cluster.peers': `${host}:9092:9093`,
  bootstrap: 'true',
});
const ADVERTISED = { 'advertised.addr': OUTSIDE };
const POSTGRES = { 'postgres.port': '5432' };
const SASL = { ...ADVERTISED, listeners: 'SASL_PLAINTEXT://:9092' };
const STORES = { 'ssl.keystore.location': join(keys, 'server.pem'), 'ssl.truststore.location': authority };
const ACLS = { 'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer' };

/** Each has the ports that serve a stranger from the network, or the reason why it does not start. */
const CONFIGURATIONS: readonly (readonly [name: string, Settings, expected: readonly number[] | RegExp])[] = [
  ['no settings', {}, []],
  ['only PostgreSQL’s port', POSTGRES, []],
  ['two cores', { cores: '2' }, []],
  ['a cluster on one machine', member('localhost'), []],
  ['bind', { 'bind.addr': '*', ...POSTGRES }, [5432, 9092, 10092, 11092]],
  ['an advertised address', ADVERTISED, [9092, 10092, 11092]],
  ['the image', { container: 'true' }, [9092, 10092, 11092]],
  ['a cluster in a network', member(OUTSIDE), [9092, 9093, 10092, 11092]],
  [
    'bind with several listeners',
    {
      ...member('127.0.0.1'),
      ...STORES,
      'bind.addr': '127.0.0.1',
      listeners: 'PLAINTEXT://:9092,SSL://:9094,CONTROLLER://:9093',
    },
    [],
  ],
  ['--secure', { ...ADVERTISED, secure: keys, 'schema.registry.port': '8081', ...POSTGRES }, []],
  ['a cluster with --secure and two cores', { ...member(OUTSIDE), secure: keys, cores: '2' }, []],
  ['SASL with two cores', { ...SASL, ...POSTGRES, cores: '2' }, []],
  ['PostgreSQL’s port without passwords', { ...ACLS, ...POSTGRES }, /postgres.port needs a listener/],
  ['SASL with open metrics', { ...SASL, 'listener.security.protocol.map': 'METRICS:PLAINTEXT' }, [10092]],
  ['SASL in a cluster', { ...SASL, ...member(OUTSIDE) }, /Raft port .* raft.ssl.optional=true/],
  ['SASL in a private network', { ...SASL, ...member(OUTSIDE), 'raft.ssl.optional': 'true' }, [9093]],
  [
    'SASL beside a local administrator',
    {
      ...STORES,
      ...ACLS,
      ...POSTGRES,
      listeners: 'PLAINTEXT://127.0.0.1:9092,SASL_SSL://:9093',
      'super.users': 'User:ANONYMOUS',
    },
    [],
  ],
  [
    'certificates beside a local listener',
    {
      ...ADVERTISED,
      ...STORES,
      ...POSTGRES,
      listeners: 'SSL://:9092,PLAINTEXT://127.0.0.1:9094',
      'ssl.client.auth': 'required',
    },
    [],
  ],
  [
    'certificates and SASL',
    { ...ADVERTISED, ...STORES, listeners: 'SASL_SSL://:9092', 'listener.name.sasl_ssl.ssl.client.auth': 'required' },
    [],
  ],
];

execFileSync('ip', ['link', 'set', 'lo', 'up']);
execFileSync('ip', ['address', 'add', `${OUTSIDE}/32`, 'dev', 'lo']);
await secureNode(keys, keys, ['localhost', '127.0.0.1', OUTSIDE]);
const counts = { passed: 0, failed: 0 };
for (const [index, [name, settings, expected]] of CONFIGURATIONS.entries()) {
  if (!name.includes(values.only ?? '')) continue;
  const error = await check(join(directory.path, String(index)), settings, expected).catch((thrown: Error) => thrown);
  counts[error === undefined ? 'passed' : 'failed']++;
  console.log(error === undefined ? `ok      ${name}` : `FAILED  ${name}: ${error.message}`);
}
directory.remove();
printTotals(counts.passed, counts.failed);
process.exit();

async function check(folder: string, settings: Settings, expected: readonly number[] | RegExp): Promise<void> {
  mkdirSync(folder);
  const parameters = Object.entries({ ...settings, 'data.dir': join(folder, 'data') }).flatMap(([name, value]) => [
    '--set',
    `${name}=${value}`,
  ]);
  const report = await runProgram(SERVER, ['--check=json', ...parameters]);
  const server = new ServerProcess(join(folder, 'log'));
  server.spawn({ program: SERVER, parameters, environment: {} });
  try {
    if (expected instanceof RegExp) {
      equal([report.code, (await server.exited(30_000)).code], [1, 1], 'exit codes of --check and the start');
      for (const output of [report.output, server.log()]) contains(output, [expected]);
      return;
    }
    await until(60_000, 'the server has started', () => server.log().includes('"msg":"started"') || !server.running);
    expect(server.running, server.logTail());
    const { ports } = JSON.parse(report.output) as { ports: PortReview[] };
    contains(
      server.log(),
      ports.map(({ name, address }) => `${name} at ${address}`),
    );
    equal(await servedOutside(ports), expected, 'ports that serve a stranger');
  } finally {
    await server.kill();
  }
}

/** Expects each listening socket to be as reported. Returns the ports that serve anonymous clients of the network. */
async function servedOutside(reviews: readonly PortReview[]): Promise<number[]> {
  const sockets = execFileSync('ss', ['--listening', '--tcp', '--numeric', '--no-header'], { encoding: 'utf8' });
  const addresses = sockets
    .trim()
    .split('\n')
    .map((line) => line.split(/\s+/)[3]!);
  const portOf = (address: string): number => Number(address.split(':').at(-1));
  const isLocal = (address: string): boolean => /^(localhost|127\.0\.0\.1|\[::1\]):/.test(address);
  const served: number[] = [];
  const unseen = new Set(reviews);
  for (const port of new Set(addresses.map(portOf).sort((a, b) => a - b))) {
    // The system chooses the ports between the event loops of a standalone server.
    const review = [port, 0].map((wanted) => reviews.find(({ address }) => portOf(address) === wanted)).find(Boolean);
    expect(review !== undefined, `--check does not name port ${port}`);
    unseen.delete(review);
    const isOutside = addresses.some((address) => portOf(address) === port && !isLocal(address));
    equal(isOutside, !isLocal(review.address), `whether the network reaches ${review.name} at ${review.address}`);
    const isServed = await serves(review, `${isOutside ? OUTSIDE : '127.0.0.1'}:${port}`);
    equal(
      isServed,
      !/^(are refused|may read \/health)$/.test(review.anonymous),
      `whether ${review.name} serves strangers`,
    );
    if (isServed && isOutside) served.push(port);
  }
  equal([...unseen], [], 'reported ports that are closed');
  return served;
}

/** Whether a client without credentials gets data, with or without TLS. */
async function serves({ name }: PortReview, address: string): Promise<boolean> {
  const succeeds = async (program: string, ...parameters: string[]) =>
    (await runProgram(program, parameters)).code === 0;
  const attempts = [false, true].map((isEncrypted) => {
    if (/^(Metrics|Console)/.test(name)) {
      const url = `http${isEncrypted ? 's' : ''}://${address}${name === 'Metrics' ? '/metrics' : '/_api/topics'}`;
      return succeeds('curl', '--noproxy', '*', '--fail', '--max-time', '30', '--cacert', authority, url);
    }
    if (name.startsWith('PostgreSQL')) {
      const url = `postgresql://stranger@${address}/any?sslmode=${isEncrypted ? 'require' : 'disable'}`;
      return succeeds('psql', '--no-psqlrc', '--no-password', '--command', 'show timezone', url);
    }
    if (!name.startsWith('Kafka'))
      return !isEncrypted && succeeds(COMMAND, 'cluster', 'status', '--json', '--node', address);
    const tls = isEncrypted ? ['-X', 'security.protocol=SSL', '-X', `ssl.ca.location=${authority}`] : [];
    return succeeds('kcat', '-b', address, '-L', '-m', '2', ...tls);
  });
  return (await Promise.all(attempts)).includes(true);
}
