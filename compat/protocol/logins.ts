import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { changePasswords, KafkaClient } from '../../src/client/index.ts';
import { createTopicsApi } from '../../src/protocol/generated/create-topics.ts';
import { secureNode } from '../../src/security/index.ts';
import { freePort } from '../../test/support/free-port.ts';
import { Broker, type BrokerKind } from '../../test/support/system/broker.ts';
import { cacheRoot, repositoryRoot } from '../../test/support/system/paths.ts';
import { settingsOf } from '../../test/support/system/settings.ts';
import { temporaryDirectory } from '../../test/support/system/temporary.ts';
import { java, python } from '../clients/checks.ts';
import { readFlags, START } from '../support/flags.ts';

const { values, positionals } = readFlags(
  {
    '--only NAME...': 'only these clients',
    ...START,
  },
  {
    allowPositionals: true,
    notes: `Each client gets one line for each login: name, address, protocol, mechanism, user, password, file of the authority, file with its own
certificate and key, separated by tabs. It writes a record and reads it back, and answers with the name and "ok" or its error.`,
  },
);

const folder = join(repositoryRoot, 'compat', 'clients');
const go = join(cacheRoot, 'bin', 'logins');
const clients: Readonly<Record<string, readonly string[]>> = {
  java: [...java, 'Logins'],
  'confluent-kafka': [python, join(folder, 'python', 'logins.py'), 'confluent-kafka'],
  'kafka-python': [python, join(folder, 'python', 'logins.py'), 'kafka-python'],
  aiokafka: [python, join(folder, 'python', 'logins.py'), 'aiokafka'],
  'franz-go': [go, 'franz-go'],
  sarama: [go, 'sarama'],
  'kafka-go': [go, 'kafka-go'],
  kafkajs: [process.execPath, join(folder, 'javascript', 'logins.ts'), 'kafkajs'],
  '@platformatic/kafka': [process.execPath, join(folder, 'javascript', 'logins.ts'), '@platformatic/kafka'],
};

/** Not all clients can have = and , in it, and Kafka refuses letters beyond ASCII. */
const USER = 'shop:eu';
const PASSWORD = 'pa ss,=w:örd';
/** For PLAIN, which Kafka knows only from its configuration. */
const CONFIGURED = { user: 'configured', password: 'pa ss,=w:rd' };
const CLIENT_MS_MAX = 120_000;
/** How clients say that their login was refused. Some only write the reason to a log, and some try until they have no time left. */
const REFUSED = /auth|credential|sasl|unable to bootstrap|deadline exceeded/i;

interface Login {
  readonly name: string;
  readonly isRefused: boolean;
  readonly fields: readonly string[];
}

async function run(): Promise<number> {
  const directory = temporaryDirectory('logins');
  const secure = join(directory.path, 'secure');
  await secureNode(secure, secure, ['localhost', '127.0.0.1']);
  const names = ['OPEN', 'LOGIN', 'SECURE', 'CERTIFICATE'] as const;
  const port = await freePort(6);
  // Kafka's controller has the port after the first.
  const ports = [port, port + 2, port + 3, port + 4];
  const listeners = names.map((name, at) => `${name}://localhost:${ports[at]}`);
  const kind = values.start as BrokerKind;
  const broker = await Broker.start({
    kind,
    port,
    directory: join(directory.path, 'broker'),
    environment: settingsOf(kind, {
      listeners: [...listeners, ...(kind === 'kafka' ? [`CONTROLLER://127.0.0.1:${port + 1}`] : [])].join(','),
      'advertised.listeners': listeners.join(','),
      'listener.security.protocol.map':
        'OPEN:PLAINTEXT,LOGIN:SASL_PLAINTEXT,SECURE:SASL_SSL,CERTIFICATE:SSL,CONTROLLER:PLAINTEXT',
      ...(kind === 'kafka'
        ? { 'inter.broker.listener.name': 'OPEN', 'ssl.keystore.type': 'PEM', 'ssl.truststore.type': 'PEM' }
        : {}),
      'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256,SCRAM-SHA-512',
      ...Object.fromEntries(['login', 'secure'].flatMap((name) => jaasOf(name))),
      'ssl.keystore.location': join(secure, 'server.pem'),
      'ssl.truststore.location': join(secure, 'authority.pem'),
      'listener.name.certificate.ssl.client.auth': 'required',
    }),
  });
  try {
    const kafka = new KafkaClient([{ host: 'localhost', port }]);
    const topic = { name: 'logins', numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] };
    await kafka.ask(createTopicsApi, { topics: [topic], timeoutMs: 30_000 });
    await changePasswords(kafka, USER, PASSWORD);
    kafka.close();
    const logins = loginsTo(ports, secure);
    const only = new Set([...values.only, ...positionals]);
    let failed = 0;
    for (const [client, command] of Object.entries(clients)) {
      if (only.size > 0 && !only.has(client)) continue;
      const outcomes = await outcomesOf(command, logins);
      for (const { name, isRefused } of logins) {
        const outcome = outcomes.get(name) ?? 'no answer';
        const isRight = isRefused ? outcome !== 'ok' && REFUSED.test(outcome) : outcome === 'ok';
        if (!isRight) failed++;
        console.log(`${isRight ? 'pass' : 'FAIL'}  ${client.padEnd(20)}${name.padEnd(32)}${outcome}`);
      }
    }
    if (failed > 0) console.log(broker.logTail());
    console.log(failed === 0 ? 'all clients log in, and are refused, as they should be' : `${failed} failed`);
    return failed === 0 ? 0 : 1;
  } finally {
    await broker.stop(10_000);
    directory.remove();
  }
}

function loginsTo([, open, encrypted, certificate]: readonly number[], secure: string): readonly Login[] {
  const [authority, own] = [join(secure, 'authority.pem'), join(secure, 'server.pem')];
  const login = (name: string, port: number | undefined, ...fields: readonly string[]): Login => ({
    name,
    isRefused: name.startsWith('wrong'),
    fields: [name, `localhost:${port}`, ...fields],
  });
  return [
    ...['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512'].flatMap((mechanism) => {
      const { user, password } = mechanism === 'PLAIN' ? CONFIGURED : { user: USER, password: PASSWORD };
      return [
        login(`SASL_PLAINTEXT ${mechanism}`, open, 'SASL_PLAINTEXT', mechanism, user, password, authority, ''),
        login(`SASL_SSL ${mechanism}`, encrypted, 'SASL_SSL', mechanism, user, password, authority, ''),
      ];
    }),
    login('wrong password', open, 'SASL_PLAINTEXT', 'SCRAM-SHA-512', USER, 'wrong', authority, ''),
    login('SSL with a certificate', certificate, 'SSL', '', '', '', authority, own),
  ];
}

function jaasOf(listener: string): readonly (readonly [string, string])[] {
  const security = 'org.apache.kafka.common.security';
  return [
    [
      `listener.name.${listener}.plain.sasl.jaas.config`,
      `${security}.plain.PlainLoginModule required user_${CONFIGURED.user}="${CONFIGURED.password}";`,
    ],
    ...['256', '512'].map((bits): readonly [string, string] => [
      `listener.name.${listener}.scram-sha-${bits}.sasl.jaas.config`,
      `${security}.scram.ScramLoginModule required;`,
    ]),
  ];
}

async function outcomesOf(command: readonly string[], logins: readonly Login[]): Promise<ReadonlyMap<string, string>> {
  const [program, ...parameters] = command as [string, ...string[]];
  const child = spawn(program, parameters, { stdio: ['pipe', 'pipe', 'inherit'], timeout: CLIENT_MS_MAX });
  child.stdin.end(logins.map(({ fields }) => `${fields.join('\t')}\n`).join(''));
  const [output] = await Promise.all([text(child.stdout), once(child, 'close')]);
  const lines = output.trim().split('\n');
  return new Map(lines.map((line) => line.split('\t', 2) as [string, string]));
}

process.exitCode = await run();
