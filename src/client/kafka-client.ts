import { backoffMs, type Clock, sleep, systemClock, type Timer } from '../base/index.ts';
import { findCoordinatorApi } from '../protocol/generated/find-coordinator.ts';
import { type MetadataResponse, metadataApi } from '../protocol/generated/metadata.ts';
import { type Api, ErrorCode, errorInfo } from '../protocol/index.ts';
import {
  type BrokerAddress,
  BrokerConnection,
  type ClusterAddress,
  type ConnectionOptions,
  type KafkaConnection,
} from './connection/broker-connection.ts';
import type { ConnectionSecurity } from './connection/connection-security.ts';
import { BrokerUnavailableError, KafkaError } from './errors.ts';

/** How long a request is retried while leaders and coordinators change. */
const RETRY_TIMEOUT_MS = 15_000;
/** How long a request is retried when no bootstrap broker responds. */
const NOBODY_MS = 1_000;
const RETRY_DELAY_MS = 100;
const RETRY_DELAY_MAX_MS = 1_000;
/** Delay before the next bootstrap broker is tried while one has not responded. */
const STAGGER_MS = 500;

const { UNKNOWN_TOPIC_OR_PARTITION, UNKNOWN_TOPIC_ID, NONE } = ErrorCode;

/** A clock whose timers, unlike those of `systemClock`, keep a command alive while it waits for a retry. */
const commandClock: Clock = {
  ...systemClock,
  setTimer(delayMs, callback) {
    const timer = setTimeout(callback, delayMs);
    return { cancel: () => clearTimeout(timer) };
  },
};

/** Key types of FindCoordinator. */
export const KeyType = { Group: 0, Transaction: 1 } as const;

/** Whether a request may succeed on retry. Unknown topics count as nonexistent, so they are not retried. */
export function isRetriable(code: number): boolean {
  if (code === UNKNOWN_TOPIC_OR_PARTITION || code === UNKNOWN_TOPIC_ID) return false;
  return errorInfo.get(code)?.retriable ?? false;
}

/** No bootstrap broker could be reached. */
export class NobodyAnswersError extends AggregateError {
  override readonly name = 'NobodyAnswersError';
}

/** Replaces the clock and the sockets of the operating system, in a server or in the simulator. */
export interface ClientEffects {
  readonly clock?: Clock;
  /** Rejects as `BrokerConnection.open` does. */
  readonly open?: (address: BrokerAddress, options: ConnectionOptions) => Promise<KafkaConnection>;
}

/** Sends each request to the responsible broker of a cluster. */
export class KafkaClient {
  /** The clock for all retries. */
  readonly clock: Clock;
  /** Sent with its look-ups of offsets, and the fetches of a RawPartition. -1: a consumer. */
  replicaId = -1;
  /** Those of the latest metadata. */
  knownBrokers: MetadataResponse['brokers'] = [];
  readonly #connect: NonNullable<ClientEffects['open']>;
  readonly #bootstrap: readonly BrokerAddress[];
  readonly #connections = new Map<string, KafkaConnection>();
  readonly #opening = new Map<string, Promise<KafkaConnection>>();
  readonly #closing = new AbortController();
  readonly #options: ConnectionOptions;
  #preferred: BrokerAddress | undefined;

  /** `clientId` is what brokers see in their logs and metrics. */
  constructor(
    bootstrap: readonly ClusterAddress[],
    clientId = 'chronik-cli',
    security: ConnectionSecurity = bootstrap[0]?.security ?? {},
    { clock = commandClock, open = BrokerConnection.open }: ClientEffects = {},
  ) {
    this.clock = clock;
    this.#connect = open;
    this.#bootstrap = bootstrap;
    this.#options = { clientId, security, signal: this.#closing.signal };
  }

  /** A client of the same cluster and user, with connections of its own. */
  another(): KafkaClient {
    const { clientId, security } = this.#options;
    return new KafkaClient(this.#bootstrap, clientId, security, { clock: this.clock, open: this.#connect });
  }

  close(): void {
    this.#closing.abort();
    for (const connection of this.#connections.values()) connection.close();
    this.#connections.clear();
  }

  /** Sends a request to any broker, with retries. */
  ask<Request, Input, Response, Output>(
    api: Api<Request, Input, Response, Output>,
    body: Input,
    versionMax?: number,
  ): Promise<Response> {
    return this.retry(async () => (await this.anyBroker()).ask(api, body, versionMax));
  }

  /** Requests brokers and the named topics; null means all topics. Errors of topics and partitions are not thrown. */
  async metadata(
    topics: readonly string[] | null,
    includeTopicAuthorizedOperations = false,
  ): Promise<MetadataResponse> {
    const body = {
      topics: topics?.map((name) => ({ name })) ?? null,
      allowAutoTopicCreation: false,
      includeTopicAuthorizedOperations,
    };
    const response = await this.ask(metadataApi, body);
    this.knownBrokers = response.brokers;
    return response;
  }

  /** A connection to the broker at this address. */
  async broker(address: BrokerAddress): Promise<KafkaConnection> {
    const key = `${address.host}:${address.port}`;
    const known = this.#connections.get(key);
    if (known?.isOpen === true) return known;
    // Concurrent callers share one connection; a second one would never be closed.
    const opening = this.#opening.getOrInsertComputed(key, () => this.#open(key, address));
    return opening;
  }

  async #open(key: string, address: BrokerAddress): Promise<KafkaConnection> {
    try {
      const connection = await this.#connect(address, this.#options);
      if (this.#closing.signal.aborted) connection.close();
      this.#connections.set(key, connection);
      return connection;
    } finally {
      this.#opening.delete(key);
    }
  }

  /** Connects to the controller. Since Kafka 3.3, metadata names an arbitrary broker, which forwards the changes. */
  async controller(): Promise<KafkaConnection> {
    const any = await this.anyBroker();
    const { brokers, controllerId } = await any.ask(metadataApi, { topics: [] });
    const controller = brokers.find(({ nodeId }) => nodeId === controllerId);
    return controller === undefined ? any : this.broker(controller);
  }

  /** The broker that coordinates a group or a transactional id. */
  async coordinator(key: string, keyType: number = KeyType.Group): Promise<KafkaConnection> {
    const asked = await (await this.anyBroker()).ask(findCoordinatorApi, { key, keyType }, 3);
    if (asked.errorCode !== NONE) throw new KafkaError(asked.errorCode, asked.errorMessage);
    return this.broker(asked);
  }

  /** Retries `work` on transient errors, such as a broker that stops or a leader or coordinator that moves. */
  async retry<Result>(work: () => Promise<Result>, timeoutMs = RETRY_TIMEOUT_MS): Promise<Result> {
    const startMs = this.clock.monotonicMs();
    for (let failures = 1; ; failures++) {
      const delayMs = backoffMs(failures, RETRY_DELAY_MS, RETRY_DELAY_MAX_MS);
      try {
        return await work();
      } catch (error) {
        const allowedMs = error instanceof NobodyAnswersError ? Math.min(NOBODY_MS, timeoutMs) : timeoutMs;
        if (this.#closing.signal.aborted) throw error;
        if (!isTransient(error) || this.clock.monotonicMs() - startMs + delayMs > allowedMs) throw error;
        await sleep(this.clock, delayMs);
      }
    }
  }

  /** Connects to the broker that responded last time, or else to the first bootstrap broker that responds. */
  async anyBroker(): Promise<KafkaConnection> {
    if (this.#preferred !== undefined) {
      const known = await this.broker(this.#preferred).catch(() => undefined);
      if (known !== undefined) return known;
      this.#preferred = undefined;
    }
    const found = await firstToAnswer(this.#bootstrap, this.clock, (address) => this.broker(address));
    this.#preferred = found.address;
    return found.connection;
  }
}

interface Answering {
  readonly address: BrokerAddress;
  readonly connection: KafkaConnection;
}

/** Tries the addresses in turn, without waiting long for one that is silent. */
function firstToAnswer(
  addresses: readonly BrokerAddress[],
  clock: Clock,
  open: (address: BrokerAddress) => Promise<KafkaConnection>,
): Promise<Answering> {
  return new Promise((resolve, reject) => {
    const failures: unknown[] = [];
    let next = 0;
    let timer: Timer | undefined;
    const tryNext = (): void => {
      timer?.cancel();
      const address = addresses[next++];
      if (address === undefined) return;
      timer = clock.setTimer(STAGGER_MS, tryNext);
      open(address).then(
        (connection) => {
          timer?.cancel();
          next = addresses.length;
          resolve({ address, connection });
        },
        (error: unknown) => {
          failures.push(error);
          if (failures.length < addresses.length) tryNext();
          else reject(new NobodyAnswersError(failures, 'no broker answers'));
        },
      );
    };
    tryNext();
  });
}

/** Whether {@link KafkaClient.retry} tries again after this error. */
export function isTransient(error: unknown): boolean {
  return error instanceof KafkaError ? isRetriable(error.code) : isConnectionError(error);
}

export function isConnectionError(error: unknown): boolean {
  // Do not retry certificate or authentication errors: that does not help, and fills the broker's log.
  if (error instanceof NobodyAnswersError)
    return error.errors.some(
      (each) => isConnectionError(each) || (each instanceof KafkaError && isRetriable(each.code)),
    );
  return error instanceof BrokerUnavailableError && error.failure !== 'tls';
}
