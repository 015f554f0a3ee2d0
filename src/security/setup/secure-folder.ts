import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { copyFile, mkdir, readFile, rename, writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { ConfigError, decodeText, readProperties } from '../../config/index.ts';
import { parseJaas } from '../sasl/jaas.ts';
import { createAuthority, issueCertificate, type KeyedCertificate } from './certificates.ts';

export const ADMIN = 'admin';
/** All nodes have this name in their certificates, beside their hosts. */
const NODE = 'chronik-node';
const PLAIN = 'org.apache.kafka.common.security.plain.PlainLoginModule';
const PASSWORD_BYTES = 18;

/** The files of a secured node. */
const SERVER = 'server.pem';
const AUTHORITY = 'authority.pem';
const AUTHORITY_KEY = 'authority-key.pem';
export const CLIENT = 'admin.properties';
const KCAT = 'admin.kcat';
/** Comment above a bootstrap address that the server keeps up to date. */
const FOLLOWED = '# The server updates the next line while this comment is here.';

/** Creates a CA that signs the certificates of nodes, and an administrator, unless `folder` has them. */
async function prepareAuthority(folder: string): Promise<KeyedCertificate> {
  const [certificate, key] = [join(folder, AUTHORITY), join(folder, AUTHORITY_KEY)];
  if (existsSync(key)) return { certificate: await readFile(certificate, 'utf8'), key: await readFile(key, 'utf8') };
  if (existsSync(certificate))
    throw new Error(`it has no ${SERVER}; create it with chronik secure where ${AUTHORITY_KEY} is`);
  await mkdir(folder, { recursive: true, mode: 0o700 });
  const authority = await createAuthority('Chronik authority');
  const admin = await issueCertificate(authority, ADMIN, []);
  const password = randomBytes(PASSWORD_BYTES).toString('base64url');
  await write(certificate, authority.certificate);
  await write(join(folder, CLIENT), clientSettings(authority, admin, password));
  await write(join(folder, KCAT), kcatSettings(certificate, password));
  // Write the CA's key last, since its presence shows that the other files are complete.
  await write(key, authority.key);
  return authority;
}

/**
 * Writes the files for a node with these host names and addresses to `folder`. `cluster` is the CA's folder, which is
 * created if missing; the two may be the same.
 */
export async function secureNode(folder: string, cluster: string, hosts: readonly string[]): Promise<void> {
  const authority = await prepareAuthority(cluster);
  await mkdir(folder, { recursive: true, mode: 0o700 });
  if (folder !== cluster)
    for (const file of [AUTHORITY, CLIENT, KCAT]) await copyFile(join(cluster, file), join(folder, file));
  const { key, certificate } = await issueCertificate(authority, NODE, hosts);
  await write(join(folder, SERVER), `${key}${certificate}\n`);
}

/**
 * The settings of a server with the certificates and the administrator in `folder`, which is created for these hosts if
 * it is not there. Throws ConfigError.
 */
export async function secureSettings(folder: string, hosts: readonly string[]): Promise<ReadonlyMap<string, string>> {
  try {
    if (!isSecureFolder(folder)) await secureNode(folder, folder, hosts);
    const admin = readProperties(decodeText(await readFile(join(folder, CLIENT)), CLIENT));
    const module = parseJaas(admin.find(({ name }) => name === 'sasl.jaas.config')?.value ?? '');
    const password = typeof module === 'string' ? undefined : module.options.get('password');
    if (password === undefined) throw new Error(`${CLIENT} has no password`);
    return new Map([
      // Listeners keep their addresses; without others, PLAINTEXT is the name of the only one.
      [
        'listener.security.protocol.map',
        'PLAINTEXT:SASL_SSL,SASL_SSL:SASL_SSL,SSL:SSL,CONTROLLER:SSL,METRICS:SASL_SSL',
      ],
      ['ssl.keystore.location', join(folder, SERVER)],
      ['ssl.truststore.location', join(folder, AUTHORITY)],
      ['sasl.enabled.mechanisms', 'SCRAM-SHA-512,SCRAM-SHA-256,PLAIN'],
      ['sasl.jaas.config', `${PLAIN} required user_${ADMIN}="${password}";`],
      ['authorizer.class.name', 'org.apache.kafka.metadata.authorizer.StandardAuthorizer'],
      ['super.users', `User:${ADMIN};User:CN=${NODE};User:CN=${ADMIN}`],
    ]);
  } catch (error) {
    throw new ConfigError(`Cannot secure the server with the folder ${folder}: ${(error as Error).message}.`, {
      cause: error,
    });
  }
}

/**
 * Writes the bootstrap address into the administrator's files in `folder`, unless they already have a fixed one.
 * `isFollowed`: the next call may replace the address.
 */
export async function noteBootstrap(folder: string, address: string, isFollowed: boolean): Promise<void> {
  for (const path of [CLIENT, KCAT].map((file) => join(folder, file))) {
    // Latin-1 preserves the bytes of any ASCII-compatible encoding.
    const text = await readFile(path, 'latin1');
    const rest = text.replace(new RegExp(`^${FOLLOWED}\nbootstrap\\.servers=.*\n`, 'm'), '');
    if (text.includes('\0') || readProperties(rest).some(({ name }) => name === 'bootstrap.servers')) continue;
    const next = `${rest.trimEnd()}\n${isFollowed ? `${FOLLOWED}\n` : ''}bootstrap.servers=${address}\n`;
    if (next === text) continue;
    await writeFile(`${path}.new`, next, { mode: 0o600, encoding: 'latin1' });
    await rename(`${path}.new`, path);
  }
}

/** Whether `folder` has the certificate of a server, so that a start creates nothing. */
export function isSecureFolder(folder: string): boolean {
  return existsSync(join(folder, SERVER));
}

/** For Kafka's tools, Java clients and `chronik`. Certificates are in the file, so that it works on other machines. */
function clientSettings({ certificate }: KeyedCertificate, admin: KeyedCertificate, password: string): string {
  return `# With this file, everything may be done: keep it secret.
security.protocol=SASL_SSL
sasl.mechanism=PLAIN
sasl.jaas.config=${PLAIN} required username="${ADMIN}" password="${password}";
ssl.truststore.type=PEM
ssl.truststore.certificates=${oneLine(certificate)}
ssl.keystore.type=PEM
ssl.keystore.certificate.chain=${oneLine(admin.certificate)}
ssl.keystore.key=${oneLine(admin.key)}
`;
}

function kcatSettings(authority: string, password: string): string {
  return `security.protocol=sasl_ssl
sasl.mechanism=PLAIN
sasl.username=${ADMIN}
sasl.password=${password}
ssl.ca.location=${resolve(authority)}
`;
}

function oneLine(pem: string): string {
  return pem.trim().replaceAll('\n', '\\n');
}

function write(path: string, text: string): Promise<void> {
  return writeFile(path, text, { mode: 0o600 });
}
