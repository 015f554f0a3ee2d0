import { backoffMs, type Clock, systemClock, type Timer } from '../base/index.ts';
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

/** How long a request is repeated while leaders and coordinators change. */
const RETRY_TIMEOUT_MS = 15_000;
/** How long it tries when none of the named brokers answers at all. */
const NOBODY_MS = 1_000;
const RETRY_DELAY_MS = 100;
const RETRY_DELAY_MAX_MS = 1_000;
/** With several brokers to choose from, the next is tried when one has not answered for this long. */
const STAGGER_MS = 500;

const { UNKNOWN_TOPIC_OR_PARTITION, UNKNOWN_TOPIC_ID, NONE } = ErrorCode;

/** Unlike those of `systemClock`, its timers keep a command alive while it waits for a retry. */
const commandClock: Clock = {
  ...systemClock,
  setTimer(delayMs, callback) {
    const timer = setTimeout(callback, delayMs);
    return { cancel: () => clearTimeout(timer) };
  },
};

/** What `coordinator` looks for. */
export const KeyType = { Group: 0, Transaction: 1 } as const;

/** Whether the same request may succeed a moment later. A topic that a broker does not know is one that does not exist. */
export function isRetriable(code: number): boolean {
  if (code === UNKNOWN_TOPIC_OR_PARTITION || code === UNKNOWN_TOPIC_ID) return false;
  return errorInfo.get(code)?.retriable ?? false;
}

/** None of the bootstrap brokers could be asked. */
export class NobodyAnswersError extends AggregateError {
  override readonly name = 'NobodyAnswersError';
}

/** Replaces the clock and the sockets of the operating system, in a server or in the simulator. */
export interface ClientEffects {
  readonly clock?: Clock;
  /** Rejects as `BrokerConnection.open` does. */
  readonly open?: (address: BrokerAddress, options: ConnectionOptions) => Promise<KafkaConnection>;
}

/** Asks the brokers of a cluster, each the one that is responsible. */
export class KafkaClient {
  /** For all retries. */
  readonly clock: Clock;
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

  close(): void {
    this.#closing.abort();
    for (const connection of this.#connections.values()) connection.close();
    this.#connections.clear();
  }

  /** Asks any broker. */
  ask<Request, Input, Response, Output>(
    api: Api<Request, Input, Response, Output>,
    body: Input,
    versionMax?: number,
  ): Promise<Response> {
    return this.retry(async () => (await this.anyBroker()).ask(api, body, versionMax));
  }

  /** Brokers, and the topics of these names; all topics with null. Topics and partitions keep their error codes. */
  metadata(topics: readonly string[] | null, includeTopicAuthorizedOperations = false): Promise<MetadataResponse> {
    const body = {
      topics: topics?.map((name) => ({ name })) ?? null,
      allowAutoTopicCreation: false,
      includeTopicAuthorizedOperations,
    };
    return this.ask(metadataApi, body);
  }

  /** A connection to the broker at this address. */
  async broker(address: BrokerAddress): Promise<KafkaConnection> {
    const key = `${address.host}:${address.port}`;
    const known = this.#connections.get(key);
    if (known?.isOpen === true) return known;
    // Those who ask meanwhile share the connection: another one would never be closed.
    const opening = this.#opening.get(key) ?? this.#open(key, address);
    this.#opening.set(key, opening);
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

  /** The broker that changes topics; where any broker passes changes on, as of Kafka 3.3, one that is named as it. */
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

  /** Repeats `work` while it fails in a way that passes: a broker that stops, a leader or coordinator that moves. */
  async retry<Result>(work: () => Promise<Result>, timeoutMs = RETRY_TIMEOUT_MS): Promise<Result> {
    const startMs = this.clock.monotonicMs();
    for (let failures = 1; ; failures++) {
      const delayMs = backoffMs(failures, RETRY_DELAY_MS, RETRY_DELAY_MAX_MS);
      try {
        return await work();
      } catch (error) {
        const isPassing = error instanceof KafkaError ? isRetriable(error.code) : isConnectionError(error);
        const allowedMs = error instanceof NobodyAnswersError ? Math.min(NOBODY_MS, timeoutMs) : timeoutMs;
        if (this.#closing.signal.aborted) throw error;
        if (!isPassing || this.clock.monotonicMs() - startMs + delayMs > allowedMs) throw error;
        await new Promise<void>((resolve) => this.clock.setTimer(delayMs, resolve));
      }
    }
  }

  /** The broker that answered before, else the first of the named ones to answer. */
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

export function isConnectionError(error: unknown): boolean {
  // Trying again does not help against a refused certificate or login, and fills the log of the broker.
  if (error instanceof NobodyAnswersError)
    return error.errors.some(
      (each) => isConnectionError(each) || (each instanceof KafkaError && isRetriable(each.code)),
    );
  return error instanceof BrokerUnavailableError && error.failure !== 'tls';
}
