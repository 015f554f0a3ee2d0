import { connect, isIP, type NetConnectOpts, type Socket } from 'node:net';
import { FORWARDED_FOR_TAG, STATED_ADDRESS_TAG } from '../../api/index.ts';
import { formatAddress, forwardedFor } from '../../base/index.ts';
import { apiVersionsApi } from '../../protocol/generated/api-versions.ts';
import { type Api, ApiKey, ErrorCode, Reader, Writer } from '../../protocol/index.ts';
import { BrokerUnavailableError, type Failure, KafkaError } from '../errors.ts';
import { AnswerReader } from './answer-reader.ts';
import type { ClientLogin, ConnectionSecurity } from './connection-security.ts';
import { formerLogin, logIn } from './login.ts';
import { tlsFailure } from './tls-failure.ts';

export interface BrokerAddress {
  readonly host: string;
  readonly port: number;
}

/** A broker address with the TLS and authentication settings of its cluster. */
export interface ClusterAddress extends BrokerAddress {
  readonly security?: ConnectionSecurity;
}

const CONNECT_TIMEOUT_MS = 5_000;
const REQUEST_TIMEOUT_MS = 30_000;
const NOTHING = Buffer.alloc(0);
const READ_BYTES = 256 * 1024;
/** Fraction of the session lifetime after which the client reauthenticates (KIP-368). */
const LOGIN_PART = 0.8;

export interface ConnectionOptions {
  /** The client id that brokers show in their logs and metrics. */
  readonly clientId: string;
  readonly security?: ConnectionSecurity | undefined;
  readonly signal?: AbortSignal;
}

let readBuffer: Buffer | undefined;

/**
 * Connects without TLS. All sockets of a thread share one read buffer, because allocating one for each read keeps the
 * garbage collector busy while a link mirrors.
 */
function connectPlain(target: NetConnectOpts): Socket {
  const buffer = readBuffer ?? Buffer.allocUnsafeSlow(READ_BYTES);
  readBuffer = buffer;
  const callback = (count: number): boolean => {
    socket.emit('data', buffer.subarray(0, count));
    return true;
  };
  const socket = connect({ ...target, noDelay: true, onread: { buffer, callback } });
  return socket;
}

function connectTo(host: string, port: number, { tls, detours }: ConnectionSecurity): Socket {
  const target = detours?.[formatAddress(host, port)] ?? { host, port };
  if (tls === undefined) return connectPlain(target);
  // SNI (`servername`) allows only host names, not IP addresses.
  const { connect: connectEncrypted, checkServerIdentity } = process.getBuiltinModule('node:tls');
  const socket = connectEncrypted({
    ...target,
    checkServerIdentity: (_, certificate) => checkServerIdentity(host, certificate),
    ...(isIP(host) === 0 ? { servername: host } : {}),
    ...tls,
  });
  return socket.setNoDelay(true);
}

interface Waiting {
  readonly resolve: (answer: Buffer) => void;
  readonly reject: (error: Error) => void;
}

/** A connection to one broker, over any network. */
export type KafkaConnection = Pick<BrokerConnection, 'address' | 'isOpen' | 'versionOf' | 'ask' | 'close'>;

/**
 * A connection to one broker that uses the newest version of each API that both sides support.
 *
 * Producer and consumer libraries hide what commands and the console need: internal topics, errors of single
 * partitions, and all group types. This class also loads much faster.
 */
export class BrokerConnection {
  readonly address: string;
  /** The credentials that the broker has accepted. */
  login: ClientLogin | undefined;
  readonly #host: string;
  readonly #socket: Socket;
  readonly #clientId: string;
  readonly #statedAddress: string | undefined;
  readonly #waiting = new Map<number, Waiting>();
  #versions: ReadonlyMap<number, { readonly minVersion: number; readonly maxVersion: number }> = new Map();
  #correlationId = 0;
  #failure: BrokerUnavailableError | undefined;
  #renewal: { readonly dueMs: number; done?: Promise<void> } | undefined;

  private constructor({ host, port }: BrokerAddress, socket: Socket, clientId: string, statedAddress?: string) {
    this.#statedAddress = statedAddress;
    this.address = formatAddress(host, port);
    this.#host = host;
    this.#clientId = clientId;
    this.#socket = socket;
    const answers = new AnswerReader((answer) => this.#waiting.get(answer.readInt32BE(0))?.resolve(answer));
    socket.on('data', (chunk: Buffer) => {
      if (!answers.add(chunk)) this.#fail('closed', 'the answer is not in the Kafka protocol');
    });
    socket.on('error', (error) => {
      const failure = tlsFailure(error);
      this.#fail(failure === undefined ? 'closed' : 'tls', failure ?? error.message);
    });
    socket.on('close', () => this.#fail('closed', 'the connection was closed'));
  }

  /**
   * Connects, requests the API versions, and authenticates if configured. Throws {@link BrokerUnavailableError}, or
   * KafkaError if authentication fails.
   */
  static async open(address: BrokerAddress, options: ConnectionOptions): Promise<BrokerConnection> {
    try {
      return await BrokerConnection.#open(address, options);
    } catch (error) {
      const login = formerLogin(options.security?.login);
      if (login === undefined || !(error instanceof KafkaError && error.is(ErrorCode.SASL_AUTHENTICATION_FAILED)))
        throw error;
      return BrokerConnection.#open(address, { ...options, security: { ...options.security, login } });
    }
  }

  static async #open(
    { host, port }: BrokerAddress,
    { clientId, security = {}, signal }: ConnectionOptions,
  ): Promise<BrokerConnection> {
    const address = formatAddress(host, port);
    const socket = connectTo(host, port, security);
    const abort = (): void => void socket.destroy(new Error('not needed any more'));
    signal?.addEventListener('abort', abort);
    try {
      await new Promise<void>((resolve, reject) => {
        socket.setTimeout(CONNECT_TIMEOUT_MS, () => socket.destroy(new Error(`no answer in ${CONNECT_TIMEOUT_MS} ms`)));
        socket.once(security.tls === undefined ? 'connect' : 'secureConnect', resolve).once('error', reject);
      }).catch((error: NodeJS.ErrnoException) => {
        const failure = tlsFailure(error);
        if (failure !== undefined) throw new BrokerUnavailableError(address, 'tls', failure);
        // A plaintext port accepts the connection, and resets it during the TLS handshake.
        const isTaken = security.tls !== undefined && error.code === 'ECONNRESET';
        throw new BrokerUnavailableError(
          address,
          isTaken ? 'closed' : 'refused',
          error.message || (error.code ?? 'no connection'),
        );
      });
      socket.setTimeout(0);
      const connection = new BrokerConnection({ host, port }, socket, clientId, security.statedAddress);
      try {
        await connection.#askVersions();
        if (security.login !== undefined) await connection.#logIn(security.login);
      } catch (error) {
        connection.close();
        throw error;
      }
      return connection;
    } finally {
      signal?.removeEventListener('abort', abort);
    }
  }

  get isOpen(): boolean {
    return this.#failure === undefined;
  }

  /** Returns the request version to use with this broker; undefined if there is no common version. */
  versionOf(api: Api, versionMax = api.maxVersion): number | undefined {
    const theirs = this.#versions.get(api.apiKey);
    if (theirs === undefined) return undefined;
    const version = Math.min(theirs.maxVersion, versionMax);
    return version >= Math.max(theirs.minVersion, api.minVersion) ? version : undefined;
  }

  /**
   * Sends one request and resolves with the response, or with nothing once a Produce with `acks` 0 is written.
   * `versionMax` is the newest version that the caller can use.
   */
  async ask<Request, Input, Response, Output>(
    api: Api<Request, Input, Response, Output>,
    body: Input,
    versionMax?: number,
    timeoutMs?: number,
  ): Promise<Response> {
    const renewal = this.#renewal;
    if (renewal !== undefined && performance.now() >= renewal.dueMs) {
      renewal.done ??= this.#logInAgain(this.login!);
      await renewal.done;
    }
    return this.#askNow(api, body, versionMax, timeoutMs);
  }

  async #logInAgain(login: ClientLogin): Promise<void> {
    try {
      await this.#logIn(login);
    } catch (error) {
      // MSK refuses if the keys are now those of another session of the role, which a new connection can use.
      if (login.mechanism !== 'OAUTHBEARER' || login.isIam !== true || !(error instanceof KafkaError)) throw error;
      throw new BrokerUnavailableError(this.address, 'closed', error.message);
    }
  }

  async #logIn(login: ClientLogin): Promise<void> {
    const startMs = performance.now();
    try {
      const lifetimeMs = await logIn({ host: this.#host, ask: (api, body) => this.#askNow(api, body) }, login);
      this.login = login;
      this.#renewal = lifetimeMs > 0 ? { dueMs: startMs + lifetimeMs * LOGIN_PART } : undefined;
    } catch (error) {
      this.close();
      throw error;
    }
  }

  async #askNow<Request, Input, Response, Output>(
    api: Api<Request, Input, Response, Output>,
    body: Input,
    versionMax?: number,
    timeoutMs?: number,
  ): Promise<Response> {
    const version = this.versionOf(api as unknown as Api, versionMax);
    if (version === undefined) throw new KafkaError(35, `${this.address} does not support ${api.name}`);
    return this.#request(api, body, version, timeoutMs);
  }

  close(): void {
    this.#socket.destroy();
  }

  async #askVersions(): Promise<void> {
    // All brokers, old and new, support version 0.
    const { apiKeys, errorCode } = await this.#request(apiVersionsApi, {}, 0);
    if (errorCode !== 0) throw new KafkaError(errorCode);
    this.#versions = new Map(apiKeys.map((each) => [each.apiKey, each]));
  }

  async #request<Request, Input, Response, Output>(
    api: Api<Request, Input, Response, Output>,
    body: Input,
    version: number,
    timeoutMs = REQUEST_TIMEOUT_MS,
  ): Promise<Response> {
    if (this.#failure !== undefined) throw this.#failure;
    const correlationId = ++this.#correlationId;
    const writer = new Writer();
    writer.int16(api.apiKey);
    writer.int16(version);
    writer.int32(correlationId);
    writer.nullableString(this.#clientId);
    if (api.requestHeaderVersion(version) >= 2) writeHeaderTag(writer, ...this.#headerTag(api.apiKey));
    api.writeRequest(writer, body, version);
    const hasResponse = api.name !== 'Produce' || (body as { readonly acks: number }).acks !== 0;
    const timer = setTimeout(() => this.#fail('silent', `no answer in ${timeoutMs} ms`), timeoutMs);
    try {
      const answer = await new Promise<Buffer>((resolve, reject) => {
        this.#waiting.set(correlationId, { resolve, reject });
        for (const chunk of writer.takeFrame()) this.#socket.write(chunk);
        if (!hasResponse) this.#socket.write(NOTHING, (error) => error ?? resolve(NOTHING));
      });
      if (!hasResponse) return undefined as Response;
      const reader = new Reader(answer, { position: 4 });
      if (api.responseHeaderVersion(version) >= 1) reader.skipTags();
      return api.readResponse(reader, version);
    } finally {
      clearTimeout(timer);
      this.#waiting.delete(correlationId);
    }
  }

  #headerTag(apiKey: number): [tag: number, text: string | undefined] {
    return apiKey === ApiKey.SaslAuthenticate
      ? [STATED_ADDRESS_TAG, this.#statedAddress]
      : [FORWARDED_FOR_TAG, forwardedFor.getStore()];
  }

  #fail(failure: Failure, detail: string): void {
    this.#failure ??= new BrokerUnavailableError(this.address, failure, detail);
    this.#socket.destroy();
    for (const { reject } of this.#waiting.values()) reject(this.#failure);
    this.#waiting.clear();
  }
}

function writeHeaderTag(writer: Writer, tag: number, text: string | undefined): void {
  writer.uvarint(text === undefined ? 0 : 1);
  if (text === undefined) return;
  const mark = writer.beginTag(tag);
  writer.compactString(text);
  writer.endTag(mark);
}
