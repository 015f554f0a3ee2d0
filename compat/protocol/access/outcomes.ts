import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { AclOperation, AclResource } from '../../../src/api/index.ts';
import { formatAddress } from '../../../src/base/index.ts';
import {
  BrokerConnection,
  BrokerUnavailableError,
  changePasswords,
  createAcls,
  KafkaClient,
  KafkaError,
} from '../../../src/client/index.ts';
import { createDelegationTokenApi } from '../../../src/protocol/generated/create-delegation-token.ts';
import { metadataApi } from '../../../src/protocol/generated/metadata.ts';
import { ErrorCode } from '../../../src/protocol/index.ts';
import { AclPermission, PatternType } from '../../../src/security/index.ts';
import { freePort } from '../../../test/support/free-port.ts';
import { Broker, type BrokerKind } from '../../../test/support/system/broker.ts';
import type { Attempt, Settings, Setup, SetupGroup } from './setup.ts';

/** By setup and client: the principal, `refused`, or for ACLs `allowed` or `denied`. */
export type Outcomes = Record<string, Record<string, string>>;

const HOST = '127.0.0.1';
const SETUPS_AT_ONCE = 8;
/** Apache Kafka applies users and ACLs a moment after it has confirmed them. */
const KAFKA_SETTLES_MS = 3_000;

/** Starts a server with the listeners of a group, and lets all its clients try. Both kinds of server get the same settings. */
export async function outcomesOf(kind: BrokerKind, group: SetupGroup, directory: string): Promise<Outcomes> {
  const listenerOf = (setup: Setup, host = HOST): string =>
    `${setup.listener ?? `L${group.setups.indexOf(setup)}`}${host === HOST ? '' : '_V6'}`;
  const port = await freePort(2);
  const listeners = new Map<string, Listener>();
  for (const setup of group.setups) {
    for (const { host = HOST } of Object.values(setup.clients)) {
      const name = listenerOf(setup, host);
      if (!listeners.has(name)) listeners.set(name, { host, port: await freePort(), setup });
    }
  }
  const broker = await start(kind, directory, port, settingsOf(group, port, listeners), group.properties ?? {});
  try {
    const outcomes = await prepare(group, port);
    if (kind === 'kafka') await sleep(KAFKA_SETTLES_MS);
    const queue = [...group.setups];
    const work = async (): Promise<void> => {
      for (let setup = queue.shift(); setup !== undefined; setup = queue.shift()) {
        for (const [name, attempt] of Object.entries(setup.clients))
          outcomes[setup.name]![name] = await outcomeOf(listeners.get(listenerOf(setup, attempt.host))!, attempt);
      }
    };
    await Promise.all(Array.from({ length: SETUPS_AT_ONCE }, work));
    return outcomes;
  } finally {
    await broker.kill();
  }
}

interface Listener {
  readonly host: string;
  readonly port: number;
  readonly setup: Setup;
}

function settingsOf(group: SetupGroup, port: number, listeners: ReadonlyMap<string, Listener>): Settings {
  const all = [...listeners];
  const addresses = [
    `PLAINTEXT://${HOST}:${port}`,
    ...all.map(([name, each]) => `${name}://${formatAddress(each.host, each.port)}`),
  ];
  const protocols = [
    'PLAINTEXT:PLAINTEXT',
    'CONTROLLER:PLAINTEXT',
    ...all.map(([name, { setup }]) => `${name}:${setup.protocol}`),
  ];
  const own = all.flatMap(([name, { setup }]) =>
    Object.entries(setup.settings).map(([setting, value]) => [`listener.name.${name.toLowerCase()}.${setting}`, value]),
  );
  return {
    listeners: [...addresses, `CONTROLLER://${HOST}:${port + 1}`].join(),
    'advertised.listeners': addresses.join(),
    'listener.security.protocol.map': protocols.join(),
    'num.network.threads': '1',
    'connection.failed.authentication.delay.ms': '0',
    'delegation.token.secret.key': 'for asking who a client is',
    ...group.settings,
    ...Object.fromEntries(own),
  };
}

function start(
  kind: BrokerKind,
  directory: string,
  port: number,
  settings: Settings,
  properties: Settings,
): Promise<Broker> {
  const escaped = Object.entries(settings).map(([name, value]) => {
    const text = value
      .replaceAll('\\', '\\\\')
      .replaceAll(/[^ -~]/g, (each) => `\\u${each.charCodeAt(0).toString(16).padStart(4, '0')}`);
    return [name, text] as const;
  });
  if (kind === 'kafka') {
    const urls = Object.entries(settings).flatMap(([name, value]) =>
      name.endsWith('jwks.endpoint.url') ? [value] : [],
    );
    const all = { ...properties, 'org.apache.kafka.sasl.oauthbearer.allowed.urls': [...new Set(urls)].join() };
    return Broker.start({
      kind,
      directory,
      port,
      environment: Object.fromEntries(escaped),
      javaOptions: ['-XX:TieredStopAtLevel=1', ...javaOptions(all)],
    });
  }
  mkdirSync(directory, { recursive: true });
  const file = join(directory, 'server.properties');
  writeFileSync(file, escaped.map((entry) => `${entry.join('=')}\n`).join(''));
  const environment = {
    CHRONIK_CONFIG: file,
    CHRONIK_METRICS_PORT: '-1',
    CHRONIK_SEARCH_PORT: '-1',
    KAFKA_OPTS: javaOptions(properties).join(' '),
  };
  return Broker.start({ kind, directory, port, environment });
}

function javaOptions(properties: Settings): string[] {
  return Object.entries(properties).map(([name, value]) => `-D${name}=${value}`);
}

/** Creates users and ACLs. Whether an ACL is accepted is the first outcome of its setup. */
async function prepare({ users = {}, setups }: SetupGroup, port: number): Promise<Outcomes> {
  const admin = new KafkaClient([{ host: HOST, port }]);
  try {
    for (const [user, password] of Object.entries(users)) await changePasswords(admin, user, password);
    const outcomes: Outcomes = Object.fromEntries(setups.map(({ name }) => [name, {}]));
    for (const { name, acls = [], clients } of setups) {
      for (const { host, allows } of acls) {
        const topic = {
          resourceType: AclResource.Topic,
          patternType: PatternType.Literal,
          resourceName: Object.values(clients)[0]!.topic!,
        };
        const permission = allows ? AclPermission.Allow : AclPermission.Deny;
        const created = createAcls(admin, [
          { ...topic, principal: 'User:*', host, operation: AclOperation.All, permission },
        ]);
        outcomes[name]!['the ACL'] = await created.then(
          () => 'created',
          (error: KafkaError) => `error ${error.code}`,
        );
      }
    }
    return outcomes;
  } finally {
    admin.close();
  }
}

/** A server tells a client who it is by the owner of a delegation token. */
async function outcomeOf(listener: Listener, { topic, ...security }: Attempt): Promise<string> {
  let connection: BrokerConnection | undefined;
  try {
    connection = await BrokerConnection.open(listener, { clientId: 'access', security });
    if (topic !== undefined) {
      const { topics } = await connection.ask(metadataApi, {
        topics: [{ name: topic }],
        allowAutoTopicCreation: false,
      });
      return topics[0]!.errorCode === ErrorCode.TOPIC_AUTHORIZATION_FAILED ? 'denied' : 'allowed';
    }
    const { errorCode, principalType, principalName } = await connection.ask(createDelegationTokenApi, {
      renewers: [],
      maxLifetimeMs: -1,
    });
    if (errorCode === ErrorCode.DELEGATION_TOKEN_REQUEST_NOT_ALLOWED) return 'User:ANONYMOUS';
    return errorCode === ErrorCode.NONE ? `${principalType}:${principalName}` : `error ${errorCode}`;
  } catch (error) {
    // A server that is gone or silent has refused nobody.
    const isRefusal =
      error instanceof BrokerUnavailableError ? ['closed', 'tls'].includes(error.failure) : error instanceof KafkaError;
    if (isRefusal) return 'refused';
    throw error;
  } finally {
    connection?.close();
  }
}
