import { boolean, int, list, long, password, type Setting, string } from './setting.ts';

/** Kafka's own, by its present name and by that of releases with ZooKeeper. */
const AUTHORIZERS = [
  'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'kafka.security.authorizer.AclAuthorizer',
];

/** The key and trust store of a listener. With the prefix of the listener, they can change while the server runs. */
export const STORE_SETTINGS: readonly string[] = [
  ...['location', 'type', 'password', 'key', 'certificate.chain'].map((name) => `ssl.keystore.${name}`),
  ...['location', 'type', 'password', 'certificates'].map((name) => `ssl.truststore.${name}`),
  'ssl.key.password',
];

export const securitySettings: readonly Setting[] = [
  string(
    'secure',
    null,
    'Folder with certificates and an administrator: clients then encrypt and log in. If there is no such folder, it is created.',
    { placeholder: 'FOLDER' },
  ),
  string(
    'authorizer.class.name',
    '',
    'Kafka’s StandardAuthorizer: clients may only do what ACLs allow. Empty: everyone may do everything.',
    {
      importance: 'low',
      check: (value) =>
        value === '' || AUTHORIZERS.includes(value)
          ? undefined
          : `${AUTHORIZERS[0]}, or empty; other authorizers are Java classes, which cannot run here`,
    },
  ),
  string('super.users', '', 'Users who may do everything, separated by semicolons: User:admin;User:backup.', {
    check: (value) =>
      value.split(';').every((user) => user.trim() === '' || user.includes(':')) && !/,\s*User:/.test(value)
        ? undefined
        : 'users like User:admin, separated by semicolons',
  }),
  boolean(
    'allow.everyone.if.no.acl.found',
    false,
    'With an authorizer: whether everyone may use a resource that no ACL matches.',
  ),
  string(
    'listener.security.protocol.map',
    'SASL_SSL:SASL_SSL,PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT',
    'The protocol of each listener, by its name: PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL.',
  ),
  boolean(
    'raft.ssl.optional',
    false,
    'Accept unencrypted connections without a login on the Raft port, although clients must log in: in a private network, or while a cluster switches to TLS node by node.',
    { importance: 'low' },
  ),
  list(
    'sasl.enabled.mechanisms',
    'SCRAM-SHA-256,SCRAM-SHA-512',
    'How clients can log in on SASL listeners. PLAIN sends the password itself, so use it with SASL_SSL only. Kerberos is not offered.',
    { kafkaDefault: 'GSSAPI', choices: ['SCRAM-SHA-256', 'SCRAM-SHA-512', 'PLAIN', 'OAUTHBEARER'] },
  ),
  string(
    'sasl.oauthbearer.jwks.endpoint.url',
    null,
    'Where the public keys are with which OAUTHBEARER tokens are checked (JWKS): http:, https:, or file: with a path.',
    { importance: 'medium' },
  ),
  list(
    'sasl.oauthbearer.expected.audience',
    '',
    'Tokens must be for one of these audiences (aud). OAUTHBEARER needs it.',
    {
      importance: 'low',
    },
  ),
  string('sasl.oauthbearer.expected.issuer', null, 'Tokens must have this issuer (iss). OAUTHBEARER needs it.', {
    importance: 'low',
  }),
  boolean(
    'sasl.oauthbearer.allow.unverified.audience',
    false,
    'Accept tokens of any audience if none is expected, instead of refusing to start.',
    { importance: 'low' },
  ),
  boolean(
    'sasl.oauthbearer.allow.unverified.issuer',
    false,
    'Accept tokens of any issuer if none is expected, instead of refusing to start.',
    { importance: 'low' },
  ),
  string('sasl.oauthbearer.sub.claim.name', 'sub', 'The claim of a token that names the user.', { importance: 'low' }),
  int('sasl.oauthbearer.clock.skew.seconds', 30, 'How far the clocks of issuer and server may differ.', {
    min: 0,
    importance: 'low',
  }),
  long(
    'sasl.oauthbearer.jwks.endpoint.refresh.ms',
    3_600_000,
    'How often the keys are fetched again. If that fails, the former ones stay in use.',
    {
      min: 1_000,
      importance: 'low',
    },
  ),
  password(
    'sasl.jaas.config',
    null,
    'Users for PLAIN besides those of the cluster: the options user_NAME="password" of Kafka’s PlainLoginModule. For OAUTHBEARER: the trust store for the issuer.',
  ),
  string(
    'java.security.auth.login.config',
    null,
    'JAAS file with a section KafkaServer, for listeners without sasl.jaas.config. Also taken from KAFKA_OPTS and JAVA_TOOL_OPTIONS.',
    { importance: 'low', placeholder: 'FILE' },
  ),
  password(
    'delegation.token.secret.key',
    null,
    'Secret from which delegation tokens are made, the same on all nodes. Without it, there are no delegation tokens.',
  ),
  long('delegation.token.max.lifetime.ms', 604_800_000, 'How long a delegation token can be renewed.', { min: 1 }),
  long('delegation.token.expiry.time.ms', 86_400_000, 'How long a delegation token is valid if nobody renews it.', {
    min: 1,
  }),
  long(
    'delegation.token.expiry.check.interval.ms',
    3_600_000,
    'How often expired delegation tokens are removed. They are refused before that.',
    { min: 1, importance: 'low' },
  ),
  long('connections.max.reauth.ms', 0, 'Clients must log in again after this time; 0: never (KIP-368).', { min: 0 }),
  int(
    'connection.failed.authentication.delay.ms',
    100,
    'How long a client waits for the answer after a failed login, which slows down password guessing.',
    { min: 0, importance: 'low' },
  ),
  int('sasl.server.max.receive.size', 524_288, 'Maximum size in bytes of a request before the login.', { min: 64 }),
  string(
    'ssl.client.auth',
    'none',
    'Whether clients of SSL listeners need a certificate, which is then their identity: required, requested or none. For SASL_SSL it counts only with the prefix of the listener.',
    { choices: ['required', 'requested', 'none'] },
  ),
  list(
    'ssl.enabled.protocols',
    'TLSv1.2,TLSv1.3',
    'Versions of TLS that clients can use. Those before 1.2 have no effect.',
    {
      choices: ['TLSv1.2', 'TLSv1.3', 'TLSv1.1', 'TLSv1'],
    },
  ),
  string(
    'ssl.endpoint.identification.algorithm',
    'https',
    'Empty: a node does not check that the certificate of another node names its host.',
    { importance: 'low', update: 'per-broker' },
  ),
  list('ssl.cipher.suites', '', 'Cipher suites in OpenSSL’s or Java’s names. Empty: those that Node recommends.'),
  string(
    'ssl.keystore.location',
    null,
    'File with the private key and the certificate of this server, in PEM, PKCS#12 or JKS. Read again when it changes.',
  ),
  password('ssl.keystore.password', null, 'Password of the key store.'),
  password('ssl.key.password', null, 'Password of the private key, if it has one of its own.'),
  password('ssl.keystore.key', null, 'The private key itself, in PEM, instead of a file.'),
  password(
    'ssl.keystore.certificate.chain',
    null,
    'The certificates themselves, in PEM, that belong to ssl.keystore.key.',
  ),
  string(
    'ssl.truststore.location',
    null,
    'File with the CA certificates that are trusted for client certificates, in PEM, PKCS#12 or JKS.',
  ),
  password('ssl.truststore.password', null, 'Password of the trust store.'),
  password('ssl.truststore.certificates', null, 'The trusted CA certificates in PEM, instead of a file.'),
  string(
    'ssl.principal.mapping.rules',
    'DEFAULT',
    'How the name in a client’s certificate becomes its user name: RULE:pattern/replacement/[LU], DEFAULT.',
    { importance: 'low' },
  ),
];
