import { isIP } from 'node:net';
import type { ConnectionOptions } from 'node:tls';
import type Grpc from '@grpc/grpc-js';
import { forwardedFor } from '../base/index.ts';
import type {
  ClusterRestoreRequest,
  ClusterStatus,
  Progress,
  RebalanceOptions,
  RebalancePlan,
  RestoreStep,
  TopicRestoreRequest,
} from '../cluster/index.ts';
import type { PartitionMove, PartitionOutcome, TopicPartition } from '../metadata/index.ts';
import { FORWARDED_FOR_HEADER, type Method, methods } from './methods.ts';
import { planFromReply, statusFromReply, stepFromReply } from './replies.ts';

const CONNECT_TIMEOUT_MS = 3_000;
const CALL_TIMEOUT_MS = 30_000;
/** Maximum response size; enough for the status of a large cluster. */
const REPLY_BYTES_MAX = 64 * 1_048_576;
const CHANNEL = {
  'grpc.max_receive_message_length': REPLY_BYTES_MAX,
  'grpc.enable_channelz': 0,
  'grpc.enable_http_proxy': 0,
};

/** The cluster refused a command, or no node responds. The message is for users. */
export class AdminError extends Error {
  override readonly name = 'AdminError';
  /** Kafka's error code; undefined if no node returned one. */
  readonly kafkaErrorCode: number | undefined;
  constructor(message: string, kafkaErrorCode?: number) {
    super(message);
    this.kafkaErrorCode = kafkaErrorCode;
  }
}

function movesRequest(moves: readonly PartitionMove[]) {
  return {
    moves: moves.map(({ topic, partition, replicas }) => ({
      topic,
      partition,
      replicas: replicas ?? [],
      cancel: replicas === null,
    })),
  };
}

/**
 * Client of a cluster through any of its nodes: tries the addresses (`host:raftPort`) in turn, and stays with the first
 * that responds. All methods reject with AdminError.
 */
export class AdminClient {
  readonly #grpc: typeof Grpc;
  readonly #addresses: readonly string[];
  readonly #tls: ConnectionOptions | undefined;
  #client: Grpc.Client | undefined;
  #address = '';

  private constructor(grpc: typeof Grpc, addresses: readonly string[], tls: ConnectionOptions | undefined) {
    this.#grpc = grpc;
    this.#addresses = addresses;
    this.#tls = tls;
  }

  /** Connects to the first address that responds. `tls`: options with a node's certificate, if nodes use TLS. */
  static async connect(addresses: readonly string[], tls?: ConnectionOptions): Promise<AdminClient> {
    const client = new AdminClient((await import('@grpc/grpc-js')).default, addresses, tls);
    await client.#connect(addresses);
    return client;
  }

  /** Switches to the first of `addresses` that responds; keeps the present connection if none does. */
  async prefer(addresses: readonly string[]): Promise<void> {
    await this.#connect(addresses).catch((error: unknown) => {
      if (!(error instanceof AdminError)) throw error;
    });
  }

  /** Address of the connected node. */
  get address(): string {
    return this.#address;
  }

  close(): void {
    this.#client?.close();
    this.#client = undefined;
  }

  async status(): Promise<ClusterStatus> {
    return statusFromReply(await this.#call(methods.Status, {}, CALL_TIMEOUT_MS));
  }

  addNode(nodeId: number, timeoutMs: number, signal: AbortSignal): AsyncIterable<Progress> {
    return this.#stream(methods.AddNode, { nodeId, timeoutMs }, signal);
  }

  removeNode(nodeId: number, signal: AbortSignal): AsyncIterable<Progress> {
    return this.#stream(methods.RemoveNode, { nodeId, timeoutMs: 0 }, signal);
  }

  async cancelRemoval(nodeId: number): Promise<void> {
    await this.#call(methods.CancelRemoval, { nodeId, timeoutMs: 0 }, CALL_TIMEOUT_MS);
  }

  async transferLeader({ topic, partition }: TopicPartition, nodeId: number, timeoutMs: number): Promise<void> {
    const request = { topic, partition, nodeId, timeoutMs };
    await this.#call(methods.TransferLeader, request, timeoutMs + CONNECT_TIMEOUT_MS);
  }

  async restartPartition({ topic, partition }: TopicPartition, offset: number): Promise<void> {
    await this.#call(methods.RestartPartition, { topic, partition, offset }, CALL_TIMEOUT_MS);
  }

  async planRebalance({ replicationFactor = 0 }: RebalanceOptions): Promise<RebalancePlan> {
    return planFromReply(await this.#call(methods.PlanRebalance, { replicationFactor }, CALL_TIMEOUT_MS));
  }

  rebalance({ replicationFactor = 0 }: RebalanceOptions, signal: AbortSignal): AsyncIterable<Progress> {
    return this.#stream(methods.Rebalance, { replicationFactor }, signal);
  }

  async reassign(moves: readonly PartitionMove[]): Promise<readonly PartitionOutcome[]> {
    const { outcomes } = await this.#call(methods.Reassign, movesRequest(moves), CALL_TIMEOUT_MS);
    return outcomes.map((each) => ({ ...each, errorMessage: each.errorMessage || null }));
  }

  /** See ClusterAdmin.checkMoves. */
  async checkMoves(moves: readonly PartitionMove[]): Promise<readonly PartitionOutcome[]> {
    return (await this.#call(methods.CheckMoves, movesRequest(moves), CALL_TIMEOUT_MS)).outcomes;
  }

  async *restoreCluster(request: ClusterRestoreRequest, signal: AbortSignal): AsyncGenerator<RestoreStep> {
    for await (const step of this.#stream(methods.RestoreCluster, { point: '', ...request }, signal))
      yield stepFromReply(step);
  }

  async freeNames(): Promise<void> {
    await this.#call(methods.FreeNames, {}, CALL_TIMEOUT_MS);
  }

  async *restoreTopic({ topic, as, to }: TopicRestoreRequest, signal: AbortSignal): AsyncGenerator<RestoreStep> {
    const point = { offset: 0, timestampMs: 0, ...(to === 'end' ? {} : to) };
    for await (const step of this.#stream(methods.RestoreTopic, { topic, as, ...point }, signal)) {
      yield stepFromReply(step);
    }
  }

  /** Connects to the first address that responds. If none does, throws and keeps the present connection. */
  async #connect(addresses: readonly string[]): Promise<void> {
    const failures: string[] = [];
    for (const address of addresses) {
      const client = this.#clientOf(address);
      const problem = await this.#connectionProblem(client);
      if (problem === undefined) {
        this.#client?.close();
        this.#client = client;
        this.#address = address;
        return;
      }
      client.close();
      failures.push(`${address}: ${problem}`);
    }
    throw new AdminError(`no node of the cluster answers (${failures.join('; ')})`);
  }

  #clientOf(address: string): Grpc.Client {
    const { Client, credentials } = this.#grpc;
    if (this.#tls === undefined) return new Client(address, credentials.createInsecure(), CHANNEL);
    const { checkServerIdentity, createSecureContext } = process.getBuiltinModule('node:tls');
    const host = address.replace(/^\[|\]?:\d+$/g, '');
    const check = this.#tls.checkServerIdentity ?? checkServerIdentity;
    const encrypted = credentials.createFromSecureContext(createSecureContext(this.#tls), {
      checkServerIdentity: (_, certificate) => check(host, certificate),
    });
    // grpc-js always sends a name with SNI, where Node.js refuses an IP address.
    const name = isIP(host) === 0 ? host : 'chronik-node';
    return new Client(address, encrypted, { ...CHANNEL, 'grpc.ssl_target_name_override': name });
  }

  /** Resolves with undefined once connected, or with the reason why the first attempt failed. */
  async #connectionProblem(client: Grpc.Client): Promise<string | undefined> {
    const channel = client.getChannel();
    const { READY, TRANSIENT_FAILURE } = this.#grpc.connectivityState;
    const deadline = Date.now() + CONNECT_TIMEOUT_MS;
    for (;;) {
      const state = channel.getConnectivityState(true);
      if (state === READY) return undefined;
      if (state === TRANSIENT_FAILURE) return 'its name is unknown, it refuses, or it speaks another protocol';
      const timedOut = await new Promise<boolean>((resolve) => {
        channel.watchConnectivityState(state, deadline, (error) => resolve(error !== undefined));
      });
      if (timedOut) return `no answer within ${CONNECT_TIMEOUT_MS} ms`;
    }
  }

  /** Makes a unary call. If the node is unavailable, tries the remaining addresses. */
  async #call<Request, Reply>(method: Method<Request, Reply>, request: Request, timeoutMs: number): Promise<Reply> {
    for (;;) {
      const outcome = await this.#callOnce(method, request, timeoutMs);
      if ('reply' in outcome) return outcome.reply;
      const next = this.#addresses.indexOf(this.#address) + 1;
      if (outcome.error.code !== this.#grpc.status.UNAVAILABLE || next >= this.#addresses.length) {
        throw this.#failure(outcome.error);
      }
      await this.#connect(this.#addresses.slice(next)).catch(() => {
        throw this.#failure(outcome.error);
      });
    }
  }

  #callOnce<Request, Reply>(
    method: Method<Request, Reply>,
    request: Request,
    timeoutMs: number,
  ): Promise<{ readonly reply: Reply } | { readonly error: Grpc.ServiceError }> {
    const { path, requestSerialize, responseDeserialize } = method;
    const options = { deadline: Date.now() + timeoutMs };
    return new Promise((resolve) => {
      const done = (error: Grpc.ServiceError | null, reply?: Reply): void =>
        resolve(error === null ? { reply: reply! } : { error });
      const headers = this.#headers();
      this.#client!.makeUnaryRequest(path, requestSerialize, responseDeserialize, request, headers, options, done);
    });
  }

  /** Makes a call that streams its progress. It has no deadline, because moving much data takes long. */
  async *#stream<Request, Reply>(
    { path, requestSerialize, responseDeserialize }: Method<Request, Reply>,
    request: Request,
    signal: AbortSignal,
  ): AsyncGenerator<Reply> {
    const headers = this.#headers();
    const call = this.#client!.makeServerStreamRequest(path, requestSerialize, responseDeserialize, request, headers);
    const cancel = (): void => call.cancel();
    signal.addEventListener('abort', cancel, { once: true });
    try {
      for await (const step of call) yield step as Reply;
    } catch (error) {
      if (!signal.aborted) throw this.#failure(error as Grpc.ServiceError);
    } finally {
      signal.removeEventListener('abort', cancel);
      call.cancel();
    }
  }

  #headers(): Grpc.Metadata {
    const headers = new this.#grpc.Metadata();
    const visitor = forwardedFor.getStore();
    if (visitor !== undefined) headers.set(FORWARDED_FOR_HEADER, Buffer.from(visitor).toString('base64'));
    return headers;
  }

  #failure(error: Grpc.ServiceError): AdminError {
    const { UNAVAILABLE, DEADLINE_EXCEEDED, UNIMPLEMENTED } = this.#grpc.status;
    const kafkaErrorCode = error.metadata?.get('kafka-error-code')[0];
    if (kafkaErrorCode !== undefined) return new AdminError(error.details, Number(kafkaErrorCode));
    switch (error.code) {
      case UNAVAILABLE:
        return new AdminError(`the connection to ${this.#address} broke (${error.details})`);
      case DEADLINE_EXCEEDED:
        return new AdminError(`${this.#address} did not answer in time`);
      case UNIMPLEMENTED:
        return new AdminError(`${this.#address} runs a release that does not know this command`);
      default:
        return new AdminError(`${this.#address} answered: ${error.details}`);
    }
  }
}
