import { ConfigError } from './names.ts';
import { readOriginalStoreVariables } from './original-store-variables.ts';
import { readSecret } from './secret-file.ts';
import { type Assignment, assign } from './sources.ts';
import { splitList, unquoted } from './values.ts';

type Environment = Readonly<Record<string, string | undefined>>;
type ReadFile = (path: string) => Uint8Array | string;

/** Variables whose value is that of the setting. */
const ALIASES: Readonly<Record<string, string>> = {
  CHRONIK_ADVERTISE: 'advertised.addr',
  CHRONIK_FETCH_FROM_FOLLOWERS: 'allow.follower.reads',
  CHRONIK_FETCH_FOLLOWER_MAX_WAIT_MS: 'follower.read.max.wait.ms',
  CHRONIK_TLS_CA_CERT: 'ssl.truststore.location',
};
const UNIT_BYTES: Readonly<Record<string, number>> = { KB: 2 ** 10, MB: 2 ** 20, GB: 2 ** 30 };
/** host:kafka:wal:raft; there is no port for the write-ahead log here. */
const PEER_WITH_WAL = /^([^:@]+:\d+):\d+(:\d+)$/;

/**
 * The variables of the Rust server of the same name, as far as this one has their features. The others are refused like
 * all unknown settings.
 */
export class OriginalVariables {
  readonly assignments: Assignment[] = [];
  readonly warnings: string[] = [];
  /** The variables that were read here, and are no names of settings. */
  readonly taken = new Set<string>();
  readonly #environment: Environment;

  /** Throws ConfigError. */
  constructor(environment: Environment, readFile: ReadFile) {
    this.#environment = environment;
    this.assignments.push(...readOriginalStoreVariables(environment));
    for (const [variable, name] of Object.entries(ALIASES)) this.#set(name, variable, this.#take(variable));
    this.#readLog();
    this.#readHttpPort();
    this.#readPeers();
    this.#readAcls();
    this.#readListener(readFile);
  }

  #readLog(): void {
    // Levels with a target, such as hyper=warn, are about Rust's libraries.
    const levels = splitList(this.#peek('RUST_LOG').toLowerCase());
    this.#set(
      'log.level',
      'RUST_LOG',
      levels.findLast((each) => /^(trace|debug|info|warn|error|off)$/.test(each)),
    );
    const size = this.#take('CHRONIK_WAL_ROTATION_SIZE');
    const [, count, unit] = /^(\d+) *([KMG]B)$/.exec(size.toUpperCase()) ?? [];
    const bytes = unit === undefined ? size : String(Number(count) * UNIT_BYTES[unit]!);
    this.#set('log.segment.bytes', 'CHRONIK_WAL_ROTATION_SIZE', bytes);
  }

  #readHttpPort(): void {
    const general = 'CHRONIK_UNIFIED_API_PORT';
    const nodeId = this.#peek('CHRONIK_NODE_ID');
    const ofNodes = Object.keys(this.#environment).filter(
      (variable) => /^CHRONIK_UNIFIED_API_PORT_NODE_\d+$/.test(variable) && this.#take(variable) !== '',
    );
    if (ofNodes.length > 0 && nodeId === '')
      throw new ConfigError(`${ofNodes[0]} needs CHRONIK_NODE_ID. Set that, or use CHRONIK_SEARCH_PORT.`);
    this.#take(general);
    const variable = ofNodes.find((each) => each === `${general}_NODE_${nodeId}`) ?? general;
    this.#set('search.port', variable, this.#peek(variable));
  }

  /** As there, peers in this form start a cluster unless CHRONIK_CLUSTER_ENABLED is false. */
  #readPeers(): void {
    const variable = 'CHRONIK_CLUSTER_PEERS';
    const peers = splitList(this.#peek(variable));
    if (peers.length === 0 || !peers.every((peer) => PEER_WITH_WAL.test(peer))) return;
    this.#take(variable);
    this.#set('cluster.peers', variable, peers.map((peer) => peer.replace(PEER_WITH_WAL, '$1$2')).join(','));
    if (this.#peek('CHRONIK_CLUSTER_ENABLED') === '') this.#set('cluster.enabled', variable, 'true');
  }

  #readAcls(): void {
    const users = splitList(this.#take('CHRONIK_ACL_SUPER_USERS'));
    const principals = users.map((user) => (user.includes(':') ? user : `User:${user}`));
    this.#set('super.users', 'CHRONIK_ACL_SUPER_USERS', principals.join(';'));
    const allow = 'CHRONIK_ACL_ALLOW_IF_NO_ACL';
    const hasAllow = this.#take(allow) !== '';
    if (hasAllow) this.#set('allow.everyone.if.no.acl.found', allow, String(this.#isOn(allow)));
    if (!this.#isOn('CHRONIK_ACL_ENABLED')) return;
    const authorizer = 'org.apache.kafka.metadata.authorizer.StandardAuthorizer';
    this.#set('authorizer.class.name', 'CHRONIK_ACL_ENABLED', authorizer);
    // Its default there is true. As a variable, that would override a false in the configuration file.
    if (!hasAllow)
      this.warnings.push(
        'With CHRONIK_ACL_ENABLED, resources without an ACL are for super users only by default. CHRONIK_ACL_ALLOW_IF_NO_ACL=true opens them to everyone.',
      );
  }

  /** Certificate and users apply to the default listener, whose name is PLAINTEXT. */
  #readListener(readFile: ReadFile): void {
    const [certificate, key] = [this.#take('CHRONIK_TLS_CERT'), this.#take('CHRONIK_TLS_KEY')];
    if ((certificate === '') !== (key === ''))
      throw new ConfigError('CHRONIK_TLS_CERT and CHRONIK_TLS_KEY belong together, but only one of them is set.');
    const hasTls = key !== '';
    if (hasTls) {
      this.#setFromFile('ssl.keystore.certificate.chain', 'CHRONIK_TLS_CERT', readFile);
      this.#setFromFile('ssl.keystore.key', 'CHRONIK_TLS_KEY', readFile);
    }
    const required = 'CHRONIK_TLS_REQUIRE_CLIENT_CERT';
    // Without the prefix, the setting would not apply to a listener with logins.
    if (this.#isOn(required)) this.#set('listener.name.plaintext.ssl.client.auth', required, 'required');

    // There are no default users here.
    this.#take('CHRONIK_SASL_NO_DEFAULTS');
    const users = splitList(this.#take('CHRONIK_SASL_USERS'));
    if (users.length > 0) {
      this.#set('sasl.jaas.config', 'CHRONIK_SASL_USERS', plainLogins(users));
      this.#set('sasl.enabled.mechanisms', 'CHRONIK_SASL_USERS', 'PLAIN,SCRAM-SHA-256,SCRAM-SHA-512');
      this.#set(
        'listener.security.protocol.map',
        'CHRONIK_SASL_USERS',
        `PLAINTEXT:SASL_${hasTls ? 'SSL' : 'PLAINTEXT'}`,
      );
      this.warnings.push(
        'With CHRONIK_SASL_USERS, all clients must log in. Its users can use PLAIN; for SCRAM, create them with chronik user set.',
      );
    } else if (hasTls) this.#set('listener.security.protocol.map', 'CHRONIK_TLS_CERT', 'PLAINTEXT:SSL');
  }

  #peek(variable: string): string {
    return unquoted(this.#environment[variable] ?? '').trim();
  }

  #take(variable: string): string {
    this.taken.add(variable);
    return this.#peek(variable);
  }

  #isOn(variable: string): boolean {
    const value = this.#take(variable);
    if (/^(true|false|[01]|)$/i.test(value)) return /^(true|1)$/i.test(value);
    throw new ConfigError(`Invalid value "${value}" for ${variable}: it must be true or false.`);
  }

  #set(name: string, variable: string, value = ''): void {
    if (value !== '') this.assignments.push(assign(name, value, variable, String));
  }

  #setFromFile(name: string, variable: string, readFile: ReadFile): void {
    const file = this.#peek(variable);
    this.assignments.push({ ...assign(name, readSecret(file, variable, readFile), variable, String), file });
  }
}

/** The JAAS configuration for items of the form user:password. */
function plainLogins(users: readonly string[]): string {
  const options = users.map((item) => {
    const [, user, password] = /^([\w.-]+):(.+)$/.exec(item) ?? [];
    if (password === undefined)
      throw new ConfigError(
        'Invalid value for CHRONIK_SASL_USERS: it must be user:password,user:password, with letters, digits and . _ - in names.',
      );
    return `user_${user}="${password.replaceAll(/["\\]/g, '\\$&')}"`;
  });
  return `org.apache.kafka.common.security.plain.PlainLoginModule required ${options.join(' ')};`;
}
