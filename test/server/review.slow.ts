import assert from 'node:assert/strict';
import { readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { securitySettings } from '../../src/config/schema/security.ts';
import { checkReport } from '../../src/server/review/report.ts';
import { reviewSecurity } from '../../src/server/review/review.ts';
import { options } from '../config/support.ts';
import { run, withFolder } from '../support/process.ts';

type Settings = Readonly<Record<string, string>>;

const PLAIN = 'org.apache.kafka.common.security.plain.PlainLoginModule';
const AUTHORIZER = { 'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer' };
const stored = (name: string): string => fileURLToPath(new URL(`../data/tls/${name}`, import.meta.url));
const KEY_STORE = { 'ssl.keystore.location': stored('keystore.p12'), 'ssl.keystore.password': 'secret1' };
const TRUST_STORE = { 'ssl.truststore.location': stored('truststore.jks') };
const PASSWORDS = { listeners: 'SASL_PLAINTEXT://:9092', 'sasl.enabled.mechanisms': 'PLAIN' };
const TOKENS = {
  ...PASSWORDS,
  'sasl.enabled.mechanisms': 'OAUTHBEARER',
  'sasl.oauthbearer.jwks.endpoint.url': 'file:/keys.json',
};
const UNVERIFIED = {
  'sasl.oauthbearer.allow.unverified.audience': 'true',
  'sasl.oauthbearer.allow.unverified.issuer': 'true',
};
const CLUSTER = { 'cluster.enabled': 'true', 'node.id': '1', 'cluster.peers': 'a:9092:9093,b:9092:9093' };

const optionsOf = (settings: Settings, environment = {}, files = {}) =>
  options(
    Object.entries(settings).flatMap(([name, value]) => ['--set', `${name}=${value}`]),
    environment,
    files,
  );
function warningsOf(settings: Settings, environment = {}, files = {}): readonly string[] {
  const resolved = optionsOf(settings, environment, files);
  return [...reviewSecurity(resolved).warnings, ...resolved.warnings];
}

describe('a security setting is used, or named', () => {
  test('on a server without encryption and logins, every one is named', () => {
    const used = ['secure', 'authorizer.class.name', 'listener.security.protocol.map'];
    for (const { name, defaultValue } of securitySettings.filter((each) => !used.includes(each.name)))
      assert.match(warningsOf({ [name]: defaultValue || 'User:x' }).join(), new RegExp(`^--set ${name} has no effect`));
  });

  test('none is named that a listener uses', () => {
    const settings = {
      ...{ ...KEY_STORE, ...TRUST_STORE, ...AUTHORIZER, ...TOKENS },
      listeners: 'SASL_SSL://:9092,MY_SERVICES://:9093',
      'listener.security.protocol.map': 'SASL_SSL:SASL_SSL,MY_SERVICES:SSL',
      'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-512,OAUTHBEARER',
      'listener.name.my_services.ssl.client.auth': 'required',
      'listener.name.my_services.max.connections': '5',
      'listener.name.sasl_ssl.plain.sasl.jaas.config': `${PLAIN} required username="a" password="b" user_a="b";`,
      'listener.name.sasl_ssl.scram-sha-512.connections.max.reauth.ms': '60000',
      'listener.name.sasl_ssl.oauthbearer.sasl.oauthbearer.expected.audience': 'kafka',
      'sasl.oauthbearer.expected.issuer': 'issuer',
      'ssl.principal.mapping.rules': 'DEFAULT',
      'delegation.token.secret.key': 'x',
      'delegation.token.max.lifetime.ms': '1000',
      'super.users': 'User:a',
      'metrics.token': 'x',
    };
    assert.deepEqual(warningsOf(settings), []);
  });

  const SSL = { listeners: 'SSL://:9092', ...KEY_STORE };
  const named: Readonly<Record<string, readonly [Settings, RegExp]>> = {
    'a listener that does not exist': [
      { ...SSL, 'listener.name.sll.ssl.client.auth': 'required' },
      /sll.ssl.client.auth has no effect/,
    ],
    'a prefix that the setting does not take': [
      { ...SSL, 'listener.name.ssl.super.users': 'User:a' },
      /ssl.super.users has no effect/,
    ],
    'a mechanism that is not offered': [
      { ...PASSWORDS, 'listener.name.sasl_plaintext.scram-sha-256.connections.max.reauth.ms': '1' },
      /reauth.ms has no effect/,
    ],
    'client certificates beside logins': [
      { ...PASSWORDS, ...SSL, listeners: 'SASL_SSL://:9092', 'ssl.client.auth': 'required' },
      /no effect on SASL_SSL/,
    ],
    'client certificates without a trust store': [{ ...SSL, 'ssl.client.auth': 'required' }, /every public authority/],
    'a misspelled port in the protocols': [
      { 'listener.security.protocol.map': 'METRIC:SSL' },
      /METRIC:SSL .* has no effect/,
    ],
    'an option of JAAS': [{ ...PASSWORDS, 'sasl.jaas.config': `${PLAIN} required usr_a="b";` }, /no effect: usr_a\./],
    'a JAAS file that is missing': [
      { ...PASSWORDS, 'java.security.auth.login.config': '/nonexistent' },
      /JAAS file \/nonexistent has no effect/,
    ],
    'an unknown cipher suite': [
      { ...SSL, 'ssl.cipher.suites': 'TLS_AES_128_GCM_SHA256,TLS_RSA_WITH_RC9' },
      /RC9 in ssl.cipher.suites/,
    ],
    'a key without its certificate': [{ ...SSL, 'ssl.keystore.key': 'x' }, /no effect without the other/],
    'a key store with two keys': [
      { ...SSL, 'ssl.keystore.location': stored('two-keys.jks') },
      /of its 2 private keys only that of CN=server is used/,
    ],
    "certificates that a listener's own trust store replaces": [
      {
        ...SSL,
        'ssl.truststore.certificates': 'x',
        'listener.name.ssl.ssl.truststore.location': stored('truststore.jks'),
      },
      /ssl.truststore.certificates has no effect/,
    ],
    'users of a registry that asks for none': [
      { 'schema.registry.users': 'a:b' },
      /schema.registry.users has no effect/,
    ],
    'tokens for any audience': [{ ...TOKENS, ...UNVERIFIED }, /any other application.*every issuer/],
  };
  for (const [what, [settings, expected]] of Object.entries(named))
    test(what, () => assert.match(warningsOf(settings).join(), expected));

  test('an empty secret, and options for Java', () => {
    assert.match(
      warningsOf({}, { CHRONIK_METRICS_TOKEN_FILE: 'token' }, { token: '\n' }).join(),
      /the file token is empty/,
    );
    const warnings = warningsOf(
      {},
      { KAFKA_OPTS: '-Xmx1G -Djava.security.auth.login.config=/a -Djavax.net.ssl.trustStorePassword=hidden' },
    );
    assert.match(
      warnings.join(),
      /login.config in KAFKA_OPTS has no effect.*trustStorePassword in KAFKA_OPTS has no effect/,
    );
    assert.doesNotMatch(warnings.join(), /hidden/);
  });

  test("a JAAS file in Java's own variables counts, in Java's order", () => {
    const named = (path: string): string => `-Djava.security.auth.login.config=${path}`;
    for (const variable of ['JAVA_TOOL_OPTIONS', 'JDK_JAVA_OPTIONS', '_JAVA_OPTIONS']) {
      assert.equal(optionsOf({}, { [variable]: named('/a') }).settings.get('java.security.auth.login.config'), '/a');
      assert.match(warningsOf({}, { [variable]: named('/a') }).join(), new RegExp(`in ${variable} has no effect`));
    }
    assert.match(
      warningsOf(PASSWORDS, { JAVA_TOOL_OPTIONS: named('/a'), KAFKA_OPTS: named('/b') }).join(),
      /JAAS file \/b has no effect.*in JAVA_TOOL_OPTIONS has no effect: KAFKA_OPTS names another file/,
    );
  });

  test('sections of a JAAS file that no listener reads', async () => {
    await withFolder(async (folder) => {
      const file = join(folder, 'jaas.conf');
      const unused = async (sections: readonly string[], settings: Settings = {}) => {
        await writeFile(file, sections.map((name) => `${name} { ${PLAIN} required user_a="b"; };`).join('\n'));
        const warnings = warningsOf({ ...PASSWORDS, 'java.security.auth.login.config': file, ...settings });
        return warnings.map((warning) => /^The section (\S+) .* has no effect/.exec(warning)?.[1] ?? warning);
      };
      const misspelled = ['SASL_PLAINTEXT.KafkaServer', 'other.KafkaServer', 'kafkaserver', 'metrics.KafkaServer'];
      assert.deepEqual(await unused(['KafkaServer', 'KafkaClient', ...misspelled]), misspelled);
      assert.deepEqual(await unused(['KafkaServer', 'sasl_plaintext.KafkaServer']), ['KafkaServer']);
      const metrics = { 'listener.security.protocol.map': 'METRICS:SASL_PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT' };
      assert.deepEqual(await unused(['KafkaServer', 'metrics.KafkaServer'], metrics), []);
      const replaced = {
        ...metrics,
        'listener.name.sasl_plaintext.plain.sasl.jaas.config': `${PLAIN} required user_c="d";`,
      };
      assert.deepEqual(await unused(['KafkaServer', 'sasl_plaintext.KafkaServer'], replaced), [
        'sasl_plaintext.KafkaServer',
      ]);
    });
  });

  test("a protocol between brokers in Kafka's file", () => {
    const warnings = (protocol: string) =>
      warningsOf({ config: 'a.properties' }, {}, { 'a.properties': `security.inter.broker.protocol=${protocol}` });
    assert.deepEqual(warnings('PLAINTEXT'), []);
    assert.match(warnings('SSL').join(), /inter.broker.protocol = SSL .* has no effect/);
  });

  test('a restriction that cannot be applied stops the start', () => {
    assert.throws(() => warningsOf({ 'listener.security.protocol.map': 'METRICS:TLS' }), /protocol of METRICS/);
    assert.throws(() => warningsOf(TOKENS), /must verify the audience/);
    assert.throws(
      () => warningsOf({ ...TOKENS, 'sasl.oauthbearer.expected.audience': 'kafka' }),
      /must verify the issuer/,
    );
    assert.throws(() => warningsOf({ ...SSL, 'ssl.enabled.protocols': 'TLSv1.1' }), /No connection is possible/);
  });
});

const portsOf = (settings: Settings) => reviewSecurity(optionsOf(settings)).ports;
const portNamed = (name: string, settings: Settings) => portsOf(settings).find((port) => port.name.startsWith(name))!;

describe('a port listens on the loopback address, unless a setting opens it', () => {
  const MEMBER = { 'cluster.enabled': 'true', 'node.id': '1' };
  const LOCAL = { ...MEMBER, 'cluster.peers': 'localhost:9092:9093,127.0.0.1:9192:9193' };
  const TWO = {
    listeners: 'A://:9092,B://:9094,CONTROLLER://:9093',
    'listener.security.protocol.map': 'A:PLAINTEXT,B:PLAINTEXT',
  };
  // The hosts of the Kafka listeners, the Raft port, metrics and the console.
  const rows: readonly (readonly [Settings, string])[] = [
    [{}, 'localhost localhost localhost'],
    [{ 'advertised.addr': '127.0.0.1' }, 'localhost localhost localhost'],
    [{ 'advertised.addr': '127.0.0.2' }, '127.0.0.2 127.0.0.2 127.0.0.2'],
    [{ 'advertised.addr': 'kafka.example' }, '* * *'],
    [{ 'advertised.listeners': 'PLAINTEXT://kafka.example:9092' }, '* * *'],
    [{ 'bind.addr': '0.0.0.0' }, '0.0.0.0 0.0.0.0 0.0.0.0'],
    [{ listeners: 'PLAINTEXT://:9092' }, '* * *'],
    [{ ...TWO, listeners: 'A://127.0.0.1:9092,B://:9094', 'bind.addr': '*' }, '127.0.0.1 * 127.0.0.1 127.0.0.1'],
    [{ container: 'true' }, '* * *'],
    [LOCAL, 'localhost localhost localhost localhost'],
    [{ ...LOCAL, 'advertised.addr': 'kafka.example' }, '* localhost * *'],
    [{ ...LOCAL, ...TWO }, '* * localhost * *'],
    [CLUSTER, '* * * *'],
    [{ ...CLUSTER, ...TWO, 'bind.addr': '10.0.0.1' }, '10.0.0.1 10.0.0.1 10.0.0.1 10.0.0.1 10.0.0.1'],
    [{ ...MEMBER, bootstrap: 'true', 'raft.port': '9093' }, 'localhost localhost localhost localhost'],
    [{ ...MEMBER, 'raft.addr': '10.0.0.1:9093', bootstrap: 'true' }, '* 10.0.0.1 * *'],
    [{ ...MEMBER, 'raft.addr': '0.0.0.0:9093', 'raft.peers': '2@b:9093' }, '* 0.0.0.0 * *'],
  ];
  for (const [settings, hosts] of rows)
    test(JSON.stringify(settings), () =>
      assert.equal(
        portsOf(settings)
          .map(({ address }) => address.replace(/:\d+$/, ''))
          .join(' '),
        hosts,
      ),
    );
});

describe('no port is a way around the logins and ACLs of the listeners', () => {
  const CERTIFICATES = { ...KEY_STORE, ...TRUST_STORE, listeners: 'SSL://:9092', 'ssl.client.auth': 'required' };
  const INSIDE = { ...PASSWORDS, listeners: 'SASL_PLAINTEXT://:9092,PLAINTEXT://127.0.0.1:9094' };

  test('a node with an open Raft port does not start, unless that is accepted', () => {
    for (const settings of [PASSWORDS, CERTIFICATES, AUTHORIZER, INSIDE]) {
      assert.throws(
        () => portsOf({ ...CLUSTER, ...settings }),
        /Raft port \*:9093 .* CONTROLLER:SSL .* raft.ssl.optional=true/,
      );
      assert.deepEqual(warningsOf({ ...CLUSTER, ...settings, 'raft.ssl.optional': 'true', 'search.port': '-1' }), []);
    }
  });

  test('a node starts with an open Raft port if a listener beside it is as open', () => {
    const beside = { ...CLUSTER, ...PASSWORDS, listeners: 'SASL_PLAINTEXT://:9092,PLAINTEXT://:9094' };
    for (const settings of [beside, { ...beside, ...AUTHORIZER, 'super.users': 'User:ANONYMOUS' }])
      assert.equal(portNamed('Other nodes', settings).anonymous, 'may read and change everything');
    assert.throws(() => portsOf({ ...beside, ...AUTHORIZER }), /Raft port/);
  });

  test('the event loops of a standalone server have a key', () => {
    for (const settings of [AUTHORIZER, PASSWORDS])
      assert.equal(portNamed('Event loops', { ...settings, cores: '2' }).anonymous, 'are refused');
    assert.equal(portNamed('Event loops', { cores: '2' }).encryption, 'none');
  });

  test('metrics need a login, and take passwords only with the encryption of their listener', () => {
    const encrypted = { ...KEY_STORE, listeners: 'SASL_SSL://:9092' };
    for (const settings of [PASSWORDS, CERTIFICATES, AUTHORIZER, INSIDE, encrypted])
      assert.equal(portNamed('Metrics', settings).anonymous, 'may read /health');
    assert.match(portNamed('Metrics', PASSWORDS).logins.join(), /^password/);
    assert.match(portNamed('Metrics', encrypted).logins.join(), /^none.* set metrics.token/);
    const chosen = { ...PASSWORDS, 'listener.security.protocol.map': 'METRICS:PLAINTEXT' };
    assert.equal(portNamed('Metrics', chosen).anonymous, 'may read /metrics and /health');
  });

  test('the console is in no wider network than the listener that it uses, or than the first one', () => {
    const addressOf = (listeners: string): string => portNamed('Console', { ...CERTIFICATES, listeners }).address;
    assert.equal(addressOf('SSL://:9092,PLAINTEXT://127.0.0.1:9093'), '127.0.0.1:11092');
    assert.equal(addressOf('SSL://:9092,SASL_PLAINTEXT://10.0.0.1:9093'), '10.0.0.1:11092');
    assert.equal(addressOf('PLAINTEXT://127.0.0.1:9092,SASL_SSL://:9093'), '127.0.0.1:11092');
  });

  test('the console needs a client certificate if its listener does', () => {
    const settings = {
      ...KEY_STORE,
      ...PASSWORDS,
      listeners: 'SASL_SSL://:9092',
      'listener.name.sasl_ssl.ssl.client.auth': 'required',
    };
    assert.match(portNamed('Console', settings).logins.join(), /also need a client certificate/);
    assert.match(warningsOf(settings).join(), /Nobody can log in to the console: .* add that certificate/);
  });
});

describe('chronik-server --check', () => {
  test('says what anonymous clients may do, and warns of certificates that expire', () => {
    const anonymous = (settings: Settings): string => reviewSecurity(optionsOf(settings)).ports[0]!.anonymous;
    assert.equal(anonymous({}), 'may do everything');
    assert.match(anonymous(AUTHORIZER), /^may do what ACLs allow/);
    assert.match(anonymous({ ...AUTHORIZER, 'super.users': 'User:ANONYMOUS' }), /^may do everything/);
    assert.equal(anonymous(PASSWORDS), 'are refused');
    const encrypted = optionsOf({ listeners: 'SSL://:9092', ...KEY_STORE, 'search.port': '-1' });
    const endMs = Date.parse(reviewSecurity(encrypted).ports[0]!.certificates[0]!.expires);
    assert.match(checkReport(encrypted, 'text', 0), /No warnings$/);
    assert.match(checkReport(encrypted, 'text', endMs - 1), /- The certificate .* expires on/);
  });

  test("creates nothing, and shows that --secure closes the ports of Kafka's own file", async () => {
    await withFolder(async (folder) => {
      const file = join(folder, 'server.properties');
      const check = async (protocols: string) => {
        await writeFile(
          file,
          `listeners=PLAINTEXT://:9092\nlog.dirs=${folder}/data\nlistener.security.protocol.map=${protocols}\n`,
        );
        const { code, stdout, stderr } = await run('chronik-server', [
          '--check=json',
          '--config',
          file,
          '--secure',
          join(folder, 'secure'),
        ]);
        assert.equal(code, 0, stderr);
        const { ports, warnings } = JSON.parse(stdout) as ReturnType<typeof reviewSecurity>;
        return {
          open: ports.filter(({ encryption }) => encryption === 'none').map(({ address }) => address),
          warnings: warnings.join(),
        };
      };
      const stock = await check(
        'CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT,SASL_SSL:SASL_SSL',
      );
      assert.deepEqual(stock.open, []);
      const own = await check('METRICS:PLAINTEXT');
      assert.deepEqual(own.open, ['*:10092']);
      assert.match(own.warnings, /Metrics .* is not encrypted in spite of --secure/);
      assert.deepEqual(await readdir(folder), ['server.properties']);
    });
  });

  test('fails with the reason if the server would not start', async () => {
    const { code, stderr } = await run('chronik-server', ['--check', '--listeners', 'SSL://:9092']);
    assert.deepEqual([code, /has no certificate/.test(stderr)], [1, true]);
  });
});
