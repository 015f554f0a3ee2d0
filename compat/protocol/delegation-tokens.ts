/** Kafka's own tool creates, renews and ends delegation tokens, with which a Java client then logs in. */
import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { changePasswords, KafkaClient } from '../../src/client/index.ts';
import { freePort } from '../../test/support/free-port.ts';
import { Broker, type BrokerKind } from '../../test/support/system/broker.ts';
import { settingsOf } from '../../test/support/system/settings.ts';
import { temporaryDirectory } from '../../test/support/system/temporary.ts';
import { java } from '../clients/checks.ts';
import { readFlags, START } from '../support/flags.ts';

const { values } = readFlags({ ...START });
const kind = values.start as BrokerKind;
const run = promisify(execFile);
const SCRAM = 'org.apache.kafka.common.security.scram.ScramLoginModule required';

const directory = temporaryDirectory('delegation-tokens');
const port = await freePort(3);
const listeners = [`OPEN://127.0.0.1:${port}`, `LOGIN://127.0.0.1:${port + 2}`];
const broker = await Broker.start({
  kind,
  port,
  directory: join(directory.path, 'broker'),
  environment: settingsOf(kind, {
    listeners: [...listeners, ...(kind === 'kafka' ? [`CONTROLLER://127.0.0.1:${port + 1}`] : [])].join(','),
    'advertised.listeners': listeners.join(','),
    'listener.security.protocol.map': 'OPEN:PLAINTEXT,LOGIN:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
    'sasl.enabled.mechanisms': 'SCRAM-SHA-256,SCRAM-SHA-512',
    'delegation.token.secret.key': 'of all nodes',
    ...(kind === 'kafka'
      ? {
          'inter.broker.listener.name': 'OPEN',
          'listener.name.login.scram-sha-256.sasl.jaas.config': `${SCRAM};`,
          'listener.name.login.scram-sha-512.sasl.jaas.config': `${SCRAM};`,
        }
      : {}),
  }),
});

/** The file of a client that logs in. */
function clientFile(name: string, login: string): string {
  const path = join(directory.path, `${name}.properties`);
  const mechanism = 'sasl.mechanism=SCRAM-SHA-256';
  writeFileSync(path, `security.protocol=SASL_PLAINTEXT\n${mechanism}\nsasl.jaas.config=${SCRAM} ${login};\n`);
  return path;
}

async function tool(name: string, login: string, ...parameters: readonly string[]): Promise<string> {
  const [program, ...options] = java as [string, ...string[]];
  const address = ['--bootstrap-server', `127.0.0.1:${port + 2}`, '--command-config', login];
  const { stdout } = await run(program, [...options, name, ...address, ...parameters], { timeout: 60_000 });
  return stdout;
}

let failed = 0;
function expect(what: string, isRight: boolean, answer: string): void {
  if (!isRight) failed++;
  console.log(`${isRight ? 'pass' : 'FAIL'}  ${what}${isRight ? '' : `: ${answer}`}`);
}

try {
  const kafka = new KafkaClient([{ host: '127.0.0.1', port }]);
  await changePasswords(kafka, 'alice', 'pencil');
  kafka.close();
  const alice = clientFile('alice', 'username="alice" password="pencil"');
  const tokens = 'org.apache.kafka.tools.DelegationTokenCommand';
  const created = await tool(
    tokens,
    alice,
    '--create',
    '--max-life-time-period',
    '-1',
    '--renewer-principal',
    'User:bob',
  );
  const [, id = '', secret = ''] = /^(\S+)\s+(\S+==)\s+User:alice/m.exec(created) ?? [];
  expect('kafka-delegation-tokens creates a token', secret !== '', created);
  // Without an owner, the tool of Kafka 4.3 asks for the tokens of nobody.
  const described = await tool(tokens, alice, '--describe', '--owner-principal', 'User:alice');
  expect('kafka-delegation-tokens describes it', described.includes(id) && described.includes('User:bob'), described);
  const renewed = await tool(tokens, alice, '--renew', '--renew-time-period', '-1', '--hmac', secret);
  expect('kafka-delegation-tokens renews it', /Completed renew operation/.test(renewed), renewed);
  const withToken = clientFile('token', `username="${id}" password="${secret}" tokenauth="true"`);
  const topics = await tool('org.apache.kafka.tools.TopicCommand', withToken, '--create', '--topic', 'by-token');
  expect('a Java client logs in with it', /Created topic by-token/.test(topics), topics);
  const ended = await tool(tokens, alice, '--expire', '--expiry-time-period', '-1', '--hmac', secret);
  expect('kafka-delegation-tokens ends it', /Completed expire operation/.test(ended), ended);
  const refused = await tool('org.apache.kafka.tools.TopicCommand', withToken, '--list').catch(String);
  expect('then nobody logs in with it', /SaslAuthentication|Authentication failed/.test(refused), refused);
} catch (error) {
  failed++;
  console.log(`FAIL  ${(error as Error).message.slice(0, 3_000)}\n${broker.logTail()}`);
} finally {
  await broker.stop(10_000);
  directory.remove();
}
process.exitCode = failed === 0 ? 0 : 1;
