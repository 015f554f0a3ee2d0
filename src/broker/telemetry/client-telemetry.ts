import type { RequestContext } from '../../api/index.ts';
import { type Clock, Limiter, newUuid, ProtobufError, type Random, runInSteps, type Uuid } from '../../base/index.ts';
import type { LiveConfig } from '../../config/index.ts';
import type { MetadataView } from '../../metadata/index.ts';
import { Compression, decompress, ErrorCode, RecordsError } from '../../protocol/index.ts';
import { factsOf } from './client-facts.ts';
import { MetricValues, ValueBudget } from './metric-values.ts';
import { decodeTelemetry } from './otlp.ts';
import { type ClientSubscription, Subscriptions } from './subscriptions.ts';
import { TelemetryClient } from './telemetry-client.ts';

/** Above this number of clients, the one that was silent for longest is forgotten. */
const CLIENTS_MAX = 10_000;
/** Memory for the metrics of all clients. */
const VALUES_BYTES_MAX = 33_554_432;
/** Limit of the metrics that a client sends at once, decompressed. */
const DECOMPRESSED_BYTES_MAX = 4_194_304;
/** The codecs that clients may choose from, in order of preference. Uncompressed data is accepted too. */
export const COMPRESSION_TYPES: readonly number[] = [
  Compression.Zstd,
  Compression.Lz4,
  Compression.Gzip,
  Compression.Snappy,
];
const CLEANUP_INTERVAL_MS = 10_000;

/** A report of a client, with Kafka's number for its compression. */
export interface Report {
  readonly clientInstanceId: Uuid;
  readonly subscriptionId: number;
  readonly terminating: boolean;
  readonly compressionType: number;
  readonly metrics: Buffer;
}

/** The metrics that clients send to this node (KIP-714), in memory only. */
export class ClientTelemetry {
  readonly #config: LiveConfig;
  readonly #clock: Clock;
  readonly #random: Random;
  readonly #subscriptions: Subscriptions;
  readonly #budget = new ValueBudget(VALUES_BYTES_MAX);
  /** Clients in the order of their latest requests. */
  readonly #clients = new Map<Uuid, TelemetryClient>();
  /** One report is decoded at a time, which bounds the memory for decompressed ones. */
  readonly #decoding = new Limiter(1);
  #cleanedMs = 0;
  /** Values that a limit has kept out. */
  valuesDropped = 0;

  constructor(services: {
    readonly config: LiveConfig;
    readonly metadata: MetadataView;
    readonly clock: Clock;
    readonly random: Random;
  }) {
    this.#config = services.config;
    this.#clock = services.clock;
    this.#random = services.random;
    this.#subscriptions = new Subscriptions(services.metadata);
  }

  /** Limit for the metrics in one request. */
  get bytesMax(): number {
    return this.#config.number('telemetry.max.bytes');
  }

  /** Memory that the metrics of all clients take, approximately. */
  get valueBytes(): number {
    return this.#budget.bytes;
  }

  clients(): Iterable<TelemetryClient> {
    this.#forgetSilent();
    return this.#clients.values();
  }

  client(instanceId: Uuid): TelemetryClient | undefined {
    return this.#clients.get(instanceId);
  }

  newInstanceId(): Uuid {
    return newUuid(this.#random);
  }

  /** Returns what the client has to send, or an error code. */
  async subscribe(context: RequestContext, instanceId: Uuid): Promise<ClientSubscription | number> {
    const client = await this.#seen(context, instanceId);
    if (!client.ask(this.#clock.monotonicMs())) return ErrorCode.THROTTLING_QUOTA_EXCEEDED;
    client.lastError = ErrorCode.NONE;
    return client.subscription;
  }

  /** Takes over the metrics of a client. Returns an error code. */
  async report(context: RequestContext, report: Report): Promise<number> {
    const client = await this.#seen(context, report.clientInstanceId);
    const refusal = this.#refusalOf(client, report);
    client.isTerminating = report.terminating;
    client.lastError =
      refusal === ErrorCode.NONE && report.metrics.length > 0
        ? await this.#decoding.run(() => this.#decode(client, report))
        : refusal;
    return client.lastError;
  }

  async #seen(context: RequestContext, instanceId: Uuid): Promise<TelemetryClient> {
    const facts = factsOf(context, instanceId);
    const subscription = await this.#subscriptions.of(facts);
    const nowMs = this.#clock.monotonicMs();
    this.#forgetSilent();
    const known = this.#clients.get(instanceId);
    const client = known ?? new TelemetryClient(facts, subscription, new MetricValues(this.#budget), nowMs);
    client.see(facts, subscription, nowMs);
    this.#clients.delete(instanceId);
    this.#clients.set(instanceId, client);
    if (this.#clients.size > CLIENTS_MAX) this.#forget(this.#clients.keys().next().value!);
    return client;
  }

  #refusalOf(client: TelemetryClient, report: Report): number {
    if (client.isTerminating) return ErrorCode.INVALID_REQUEST;
    if (!client.send(this.#clock.monotonicMs()) && !report.terminating) return ErrorCode.THROTTLING_QUOTA_EXCEEDED;
    if (report.subscriptionId !== client.subscription.id) return ErrorCode.UNKNOWN_SUBSCRIPTION_ID;
    const isKnownType =
      report.compressionType === Compression.None || COMPRESSION_TYPES.includes(report.compressionType);
    if (!isKnownType) return ErrorCode.UNSUPPORTED_COMPRESSION_TYPE;
    return report.metrics.length > this.bytesMax ? ErrorCode.TELEMETRY_TOO_LARGE : ErrorCode.NONE;
  }

  async #decode(client: TelemetryClient, { compressionType, metrics }: Report): Promise<number> {
    try {
      const payload = decompress(compressionType, metrics, DECOMPRESSED_BYTES_MAX);
      await runInSteps(this.#clock, this.#store(client, payload));
      // The client may have been forgotten meanwhile.
      if (this.#clients.get(client.facts.client_instance_id) === client) client.values.complete();
      else client.values.abandon();
      return ErrorCode.NONE;
    } catch (error) {
      client.values.abandon();
      if (error instanceof RecordsError && error.fault === 'too-large') return ErrorCode.TELEMETRY_TOO_LARGE;
      if (error instanceof RecordsError || error instanceof ProtobufError) return ErrorCode.INVALID_RECORD;
      throw error;
    }
  }

  *#store(client: TelemetryClient, payload: Buffer): Iterable<void> {
    for (const part of decodeTelemetry(payload)) {
      if ('resource' in part) client.attributes = part.resource;
      else if (!client.values.add(part)) this.valuesDropped++;
      yield;
    }
  }

  #forgetSilent(): void {
    const nowMs = this.#clock.monotonicMs();
    if (nowMs - this.#cleanedMs < CLEANUP_INTERVAL_MS) return;
    this.#cleanedMs = nowMs;
    for (const [id, client] of this.#clients) if (client.isForgotten(nowMs)) this.#forget(id);
  }

  #forget(id: Uuid): void {
    this.#clients.get(id)?.values.clear();
    this.#clients.delete(id);
  }
}
