import { createHash, createHmac, pbkdf2, pbkdf2Sync, randomBytes, timingSafeEqual } from 'node:crypto';
import { promisify } from 'node:util';
import { SaslError, type SaslExchange, type SaslStep } from './mechanism.ts';

/** Kafka's codes of the SCRAM mechanisms. */
export const ScramMechanism = { 'SCRAM-SHA-256': 1, 'SCRAM-SHA-512': 2 } as const;
export type ScramName = keyof typeof ScramMechanism;

/** The stored form of a password (RFC 5802): sufficient to verify it, but not to authenticate with it. */
export interface ScramCredential {
  readonly salt: Buffer;
  readonly storedKey: Buffer;
  readonly serverKey: Buffer;
  readonly iterations: number;
}

/** As in Kafka: fewer iterations are refused, and more would let a client keep the server busy. */
export const SCRAM_ITERATIONS_MIN = 4096;
export const SCRAM_ITERATIONS_MAX = 16_384;
export const SCRAM_ITERATIONS_DEFAULT = 8192;
const SALT_BYTES = 20;

const hashOf = (name: ScramName): string => (name === 'SCRAM-SHA-256' ? 'sha256' : 'sha512');

/** The forms of a password to try: unchanged, as Kafka's clients salt it, then in NFKC, as release 0.2 stored it. */
export function passwordSpellings(password: string): readonly string[] {
  return [...new Set([password, password.normalize('NFKC')])];
}

/**
 * PostgreSQL's clients salt a password after SASLprep (RFC 4013), and Kafka's as it is. Where that differs, a user has a
 * second credential for SCRAM-SHA-256, with the same salt. This code of Chronik's own sets it.
 */
export const PREPARED_MECHANISM = 101;

/** SASLprep's mapping. A client that finds a prohibited character salts the password as it is. */
export function preparedPassword(password: string): string {
  const spaced = password.replaceAll(/[\p{Zs}\u200b]/gu, ' ');
  return spaced
    .replaceAll(/[\u00ad\u1806\u2060\ufeff]|\u034f|[\u180b-\u180d]|\u200c|\u200d|[\ufe00-\ufe0f]/g, '')
    .normalize('NFKC');
}

/** Creates the credential for a password; `salt` and `iterations` are only given to check one. */
export function scramCredential(
  name: ScramName,
  password: string,
  iterations = SCRAM_ITERATIONS_DEFAULT,
  salt = randomBytes(SALT_BYTES),
): ScramCredential {
  const hash = hashOf(name);
  const bytes = hash === 'sha256' ? 32 : 64;
  return scramCredentialOf(name, pbkdf2Sync(password, salt, iterations, bytes, hash), salt, iterations);
}

/** Creates the credential for a password without blocking the event loop. */
export async function scramCredentialLater(
  name: ScramName,
  password: string,
  iterations: number,
  salt: Buffer = randomBytes(SALT_BYTES),
): Promise<ScramCredential> {
  return scramCredentialOf(name, await saltedLater(name, password, salt, iterations), salt, iterations);
}

function saltedLater(name: ScramName, password: string, salt: Buffer, iterations: number): Promise<Buffer> {
  const hash = hashOf(name);
  return promisify(pbkdf2)(password, salt, iterations, hash === 'sha256' ? 32 : 64, hash);
}

/** The credential for a password that a client has salted already, as AlterUserScramCredentials sends it. */
export function scramCredentialOf(
  name: ScramName,
  saltedPassword: Buffer,
  salt: Buffer,
  iterations: number,
): ScramCredential {
  const hash = hashOf(name);
  const clientKey = createHmac(hash, saltedPassword).update('Client Key').digest();
  const serverKey = createHmac(hash, saltedPassword).update('Server Key').digest();
  return { salt, storedKey: createHash(hash).update(clientKey).digest(), serverKey, iterations };
}

/**
 * Whether a password matches a credential. Takes as long without a credential, so that timing does not reveal which
 * users exist. Does not block the event loop.
 */
export async function isScramPassword(
  name: ScramName,
  password: string,
  credential: ScramCredential | undefined,
): Promise<boolean> {
  const { salt, iterations } = credential ?? { salt: randomBytes(SALT_BYTES), iterations: SCRAM_ITERATIONS_DEFAULT };
  const salted = await saltedLater(name, password, salt, iterations);
  if (credential === undefined) return false;
  return timingSafeEqual(scramCredentialOf(name, salted, salt, iterations).storedKey, credential.storedKey);
}

/** A credential for SCRAM-SHA-256 that matches no password, and is the same each time. See ScramOptions.secret. */
export function madeUpCredential(secret: Buffer, user: string): ScramCredential {
  const digest = createHmac('sha256', secret).update(user).digest();
  const key = createHmac('sha256', secret).update(digest).digest();
  return { salt: digest.subarray(0, SALT_BYTES), storedKey: key, serverKey: key, iterations: SCRAM_ITERATIONS_DEFAULT };
}

export interface ScramOptions {
  readonly name: ScramName;
  /** Undefined if the user does not exist or has no password for this mechanism. */
  readonly credentialOf: (user: string) => ScramCredential | undefined;
  /** Further credentials that are accepted. They have the salt and the iterations of the first. */
  readonly others?: readonly ScramCredential[];
  /** This node's secret. Unknown users get a salt derived from it, so that nobody can find out which users exist. */
  readonly secret: Buffer;
}

interface Begun {
  readonly user: string;
  readonly credential: ScramCredential | undefined;
  /** Beginning of the message that both sides sign. */
  readonly signed: string;
  readonly nonce: string;
}

/** The server's side of SCRAM authentication (RFC 5802, without channel binding). */
export class ScramExchange implements SaslExchange {
  readonly #options: ScramOptions;
  #begun: Begun | undefined;

  constructor(options: ScramOptions) {
    this.#options = options;
  }

  next(message: Buffer): SaslStep {
    return this.#begun === undefined ? this.#first(message.toString()) : this.#final(message.toString(), this.#begun);
  }

  #first(message: string): SaslStep {
    // The client does not support channel binding (n), or believes that the server does not (y).
    const match = /^[ny],(?:a=([^,]*))?,(n=([^,]*),r=([\x21-\x2b\x2d-\x7e]+)(?:,.*)?)$/s.exec(message);
    if (match === null) throw new SaslError('the first SCRAM message is invalid');
    const [, authorizationId, bare, name, clientNonce] = match as unknown as string[];
    const user = unescaped(name!);
    if (authorizationId !== undefined && unescaped(authorizationId) !== user) {
      throw new SaslError(
        `the client wants to act as ${authorizationId} with the password of ${user}`,
        'Authentication failed: Client requested an authorization id that is different from username',
      );
    }
    const { credentialOf, secret } = this.#options;
    const credential = credentialOf(user);
    const nonce = clientNonce + randomBytes(18).toString('base64');
    const { salt, iterations } = credential ?? madeUpCredential(secret, user);
    const reply = `r=${nonce},s=${salt.toString('base64')},i=${iterations}`;
    this.#begun = { user, credential, signed: `${bare},${reply}`, nonce };
    return { kind: 'continue', reply: Buffer.from(reply) };
  }

  #final(message: string, { user, credential, signed, nonce }: Begun): SaslStep {
    const match = /^(c=([^,]*),r=([^,]*)(?:,.*)?),p=([^,]*)$/s.exec(message);
    if (match === null) throw new SaslError('the last SCRAM message is invalid');
    const [, withoutProof, , theirNonce, proof] = match as unknown as string[];
    // Accept a prefix, as Kafka 3.9 does and Kafka 4 does not: librdkafka before 2.6.1, which Linux distributions still
    // ship, prepends its own nonce a second time.
    if (!theirNonce!.endsWith(nonce)) throw new SaslError('the client answers with the nonce of another login');
    const hash = hashOf(this.#options.name);
    if (credential === undefined)
      throw new SaslError(`there is no user ${user} with a password for ${this.#options.name}`);
    const text = `${signed},${withoutProof}`;
    const given = Buffer.from(proof!, 'base64');
    if (given.length !== credential.storedKey.length)
      throw new SaslError('the proof of the client has the wrong length');
    const proven = [credential, ...(this.#options.others ?? [])].find(({ storedKey }) => {
      const signature = createHmac(hash, storedKey).update(text).digest();
      const clientKey = Buffer.from(signature.map((byte, index) => byte ^ given[index]!));
      return timingSafeEqual(createHash(hash).update(clientKey).digest(), storedKey);
    });
    if (proven === undefined) throw new SaslError(`the password of ${user} is wrong`);
    const verifier = createHmac(hash, proven.serverKey).update(text).digest('base64');
    return { kind: 'done', reply: Buffer.from(`v=${verifier}`), identity: { user } };
  }
}

/** User names have `=2C` for a comma and `=3D` for an equals sign. */
function unescaped(name: string): string {
  return name.replaceAll('=2C', ',').replaceAll('=3D', '=');
}

/** The client's side, for connections of this program to other brokers. */
export class ScramClient {
  readonly #name: ScramName;
  readonly #user: string;
  readonly #password: string;
  readonly #extensions: string;
  readonly #nonce = randomBytes(18).toString('base64');
  #expected: string | undefined;

  /** `isToken`: name and password are those of a delegation token. */
  constructor(name: ScramName, user: string, password: string, isToken = false) {
    this.#name = name;
    this.#user = user;
    this.#password = password;
    this.#extensions = isToken ? ',tokenauth=true' : '';
  }

  get #bare(): string {
    return `n=${this.#user.replaceAll('=', '=3D').replaceAll(',', '=2C')},r=${this.#nonce}${this.#extensions}`;
  }

  first(): Buffer {
    return Buffer.from(`n,,${this.#bare}`);
  }

  /** Returns the proof for the server's challenge. */
  final(challenge: Buffer): Buffer {
    const text = challenge.toString();
    const match = /^r=([^,]*),s=([^,]*),i=(\d+)/.exec(text);
    const iterations = Number(match?.[3]);
    if (match?.[1]?.startsWith(this.#nonce) !== true || !(iterations <= 1_000_000)) {
      throw new SaslError('the broker sent an invalid SCRAM challenge');
    }
    const hash = hashOf(this.#name);
    const salt = Buffer.from(match[2]!, 'base64');
    const salted = pbkdf2Sync(this.#password, salt, iterations, hash === 'sha256' ? 32 : 64, hash);
    const clientKey = createHmac(hash, salted).update('Client Key').digest();
    const { storedKey, serverKey } = scramCredentialOf(this.#name, salted, salt, iterations);
    const withoutProof = `c=biws,r=${match[1]}`;
    const signed = `${this.#bare},${text},${withoutProof}`;
    this.#expected = createHmac(hash, serverKey).update(signed).digest('base64');
    const signature = createHmac(hash, storedKey).update(signed).digest();
    const proof = Buffer.from(clientKey.map((byte, index) => byte ^ signature[index]!));
    return Buffer.from(`${withoutProof},p=${proof.toString('base64')}`);
  }

  /** Checks that the broker knows the password too. */
  verify(answer: Buffer): void {
    if (answer.toString() !== `v=${this.#expected}`) throw new SaslError('the broker does not know the password');
  }
}
