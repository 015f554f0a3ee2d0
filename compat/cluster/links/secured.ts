import { copyFileSync, mkdirSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { contains, equal, expect } from '../../../test/support/system/expect.ts';
import { Secured } from '../../../test/support/system/secured.ts';
import type { Scenario, Stage } from '../scenarios/scenario.ts';
import { move } from './move.ts';
import { Pair, type Side } from './pair.ts';

export const MODULES = 'org.apache.kafka.common.security';
const CREDENTIALS = 'old-kafka';

export type Right = readonly [type: string, name: string, ...operations: string[]];

/** What docs/links.md asks for. Names that end with a dot are prefixes. */
export const LINK_RIGHTS: readonly Right[] = [
  ['TOPIC', 'shop.', 'READ', 'DESCRIBE_CONFIGS'],
  ['TOPIC', '_schemas', 'READ', 'DESCRIBE_CONFIGS'],
  ['GROUP', '*', 'DESCRIBE', 'DESCRIBE_CONFIGS'],
  ['CLUSTER', 'kafka-cluster', 'DESCRIBE', 'DESCRIBE_CONFIGS'],
];
const APPLICATION_RIGHTS: readonly Right[] = [
  ['TOPIC', 'shop.', 'READ', 'WRITE'],
  ['GROUP', 'shop.', 'READ'],
  ['TRANSACTIONAL_ID', 'shop.', 'WRITE'],
];
/** The rights on topics and groups are for `verify` and `return`. */
const OPERATOR_RIGHTS: readonly Right[] = [
  ['CLUSTER', 'kafka-cluster', 'ALTER'],
  ['GROUP', '*', 'DESCRIBE'],
  ['TOPIC', '_schemas', 'READ', 'DESCRIBE_CONFIGS'],
  ['TOPIC', 'shop.', 'READ', 'DESCRIBE_CONFIGS'],
];

export function passwordOf(user: string): string {
  return `password-of-${user}`;
}

function adminLogin(folder: string): string {
  return readFileSync(join(folder, 'admin.properties'), 'utf8');
}

/** What `secure` is to Chronik: the listener for clients has TLS and SASL, and ACLs decide. */
function kafkaSettings(folder: string): Record<string, string> {
  const password = /password="(.*)";/.exec(adminLogin(folder))![1];
  return {
    'listener.security.protocol.map': 'PLAINTEXT:SASL_SSL,CONTROLLER:PLAINTEXT',
    'inter.broker.listener.name': 'PLAINTEXT',
    'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-512',
    'sasl.mechanism.inter.broker.protocol': 'PLAIN',
    'listener.name.plaintext.plain.sasl.jaas.config': `${MODULES}.plain.PlainLoginModule required username="admin" password="${password}" user_admin="${password}";`,
    'listener.name.plaintext.scram-sha-512.sasl.jaas.config': `${MODULES}.scram.ScramLoginModule required;`,
    'ssl.keystore.type': 'PEM',
    'ssl.keystore.location': join(folder, 'server.pem'),
    'ssl.truststore.type': 'PEM',
    'ssl.truststore.location': join(folder, 'authority.pem'),
    'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    // Only the controller's listener has no login.
    'super.users': 'User:admin;User:ANONYMOUS',
  };
}

/** Returns the file of the user's login. `folder`: with the authority of this side. */
export async function addUser(pair: Pair, side: Side, folder: string, user: string, rights: readonly Right[]) {
  await pair.clients.ask('user', side.admin, user, passwordOf(user));
  for (const right of rights) await pair.clients.ask('allow', side.admin, user, ...right);
  const settings = [
    'security.protocol=SASL_SSL',
    'sasl.mechanism=SCRAM-SHA-512',
    `sasl.jaas.config=${MODULES}.scram.ScramLoginModule required username="${user}" password="${passwordOf(user)}";`,
    'ssl.truststore.type=PEM',
    `ssl.truststore.location=${join(folder, 'authority.pem')}`,
  ];
  return side.login(user, settings.join('\n'));
}

function filesWith(text: string, folder: string): string[] {
  return readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => join(parentPath, name))
    .filter((file) => readFileSync(file).includes(text));
}

/** Starts both clusters with logins, and gives the commands theirs. `there` and `here` are the folders with the certificates. */
export async function startSecured(stage: Stage, sourceNodes: 1 | 3, targetNodes: 1 | 3, rights: readonly Right[]) {
  const folder = (name: string): string => join(stage.directory, name);
  const [there, here, credentials] = [folder('secure-source'), folder('secure-target'), folder('credentials')];
  const [kafka, chronik] = [await Secured.create(there, []), await Secured.create(here, [])];
  mkdirSync(credentials);
  const pair = await Pair.start(stage, {
    release: 4,
    source: { nodes: sourceNodes, settings: kafkaSettings(there), describe: kafka.describe.bind(kafka) },
    target: {
      nodes: targetNodes,
      settings: { ...chronik.settings, 'link.credentials.dir': credentials },
      describe: chronik.describe.bind(chronik),
    },
  });
  const { source, target } = pair;
  source.admin = source.login('admin', adminLogin(there));
  target.admin = target.login('admin', adminLogin(here));
  const link = join(credentials, `${CREDENTIALS}.properties`);
  copyFileSync(await addUser(pair, source, there, 'link', LINK_RIGHTS), link);
  source.application = await addUser(pair, source, there, 'shop', rights);
  // The application gets its rights here only from the link.
  target.application = await addUser(pair, target, here, 'shop', []);
  pair.options = {
    all: ['--command-config', await addUser(pair, target, here, 'operator', OPERATOR_RIGHTS)],
    check: ['--from-config', link],
    create: ['--credentials', CREDENTIALS],
    verify: ['--from-config', link],
  };
  return { pair, there, here };
}

export const secured: Scenario = {
  shows: 'a move with TLS, SCRAM and ACLs on both sides: the documented rights suffice, and ACLs are copied',
  chronikOnly: true,
  isExtra: true,
  async run(stage) {
    const { pair, here } = await startSecured(stage, 1, 3, APPLICATION_RIGHTS);
    const { target, clients } = pair;
    const stranger = await addUser(pair, target, here, 'stranger', []);

    await move(stage, pair);

    const refusal = await clients.ask('send', stranger, 'shop.plain', 'x', 1).then(() => 'accepted', String);
    contains(refusal, ['AuthorizationException']);
    await target.cluster.killAll();
    expect(!pair.printed.includes(passwordOf('link')), 'a command has printed the password of the link');
    equal(
      filesWith(passwordOf('link'), dirname(target.cluster.nodes[0]!.logFile)),
      [],
      'data and logs with the password',
    );
  },
};
