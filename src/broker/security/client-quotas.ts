import type { RequestContext } from '../../api/index.ts';
import { TokenBucket } from '../../base/index.ts';
import { type Controller, type MetadataView, PrivateResource, PrivateStore } from '../../metadata/index.ts';
import { ApiKey, ErrorCode, type FetchResponseInput, type RecordsInput } from '../../protocol/index.ts';
import {
  addressKey,
  entitiesOf,
  entityName,
  isEarlierName,
  mayHaveEarlierName,
  type QuotaEntity,
  QuotaKey,
  readEntity,
} from '../../security/index.ts';
import type { Quotas } from '../requests/quotas.ts';
import { LoopQuotas, type LoopServices, type QuotaUse, REPORT_INTERVAL_MS } from './loop-quotas.ts';

/** For clients whose quota for creating and deleting partitions is used up. */
export const QUOTA_EXCEEDED = 'The throttling quota has been exceeded.';

/** Counters that are kept; beyond that, those of clients that come back begin anew. */
const COUNTERS_MAX = 100_000;
/**
 * The requests that create and delete partitions, with the first version whose clients know THROTTLING_QUOTA_EXCEEDED.
 */
const STRICT_VERSIONS: ReadonlyMap<number, number> = new Map([
  [ApiKey.CreateTopics, 6],
  [ApiKey.CreatePartitions, 3],
  [ApiKey.DeleteTopics, 5],
]);
/**
 * As in Kafka, this many seconds' worth of partitions may be created at once, and a client pays for all that are more.
 */
const MUTATIONS = { burstSeconds: 11, debtSeconds: Number.POSITIVE_INFINITY };
/** As in Kafka, a client pauses for all its bytes, however large its requests are; here up to ten minutes. */
const BYTES = { burstSeconds: 1, debtSeconds: 600 };
const LIMIT_OPTIONS = new Map<QuotaKey, typeof BYTES>([
  [QuotaKey.Mutations, MUTATIONS],
  [QuotaKey.Produced, BYTES],
  [QuotaKey.Consumed, BYTES],
]);
/** As in Kafka, a fetch returns at most this many seconds' worth of the quota, so that its pause is not longer. */
const FETCH_SECONDS = 10;

interface Services extends LoopServices {
  readonly metadata: MetadataView;
  readonly controller: Controller;
}

/** A quota, and the name of the counter that its clients share. */
type Quota = Omit<QuotaUse, 'amount'>;

/** The quotas of clients, which are part of the metadata, and what they have used on this node. */
export class ClientQuotas implements Quotas {
  readonly #store: PrivateStore<string>;
  readonly #services: Services;
  /** Quotas by the name of their entity. */
  readonly #quotas = new Map<string, ReadonlyMap<string, number>>();
  readonly #counters = new Map<string, TokenBucket>();
  /** Connections per second, by the key of the address. */
  readonly #addressRates = new Map<string, number>();
  /** By user: the names in the spelling of release 0.2 under which it has quotas. */
  readonly #earlierNames = new Map<string, readonly string[]>();
  readonly #loops: LoopQuotas;
  readonly #stopListening: () => void;
  measuresTime = false;

  constructor(services: Services) {
    this.#services = services;
    this.#store = PrivateStore.ofText(PrivateResource.ClientQuota, services);
    const { metadata } = services;
    this.#loops = new LoopQuotas(services, (use) => this.#limit(use).use(use.amount, services.clock.monotonicMs()));
    this.#readAll();
    this.#stopListening = metadata.onChange((change) => {
      if (change.kind === 'replaced') this.#readAll();
      else if (change.kind === 'configs-changed' && change.resourceType === PrivateResource.ClientQuota)
        this.#read(change.resourceName);
    });
  }

  close(): void {
    this.#stopListening();
    this.#loops.close();
  }

  /** All quotas that are set. */
  *all(): Iterable<{ readonly entity: QuotaEntity; readonly values: ReadonlyMap<string, number> }> {
    for (const [name, values] of this.#quotas) yield { entity: readEntity(name), values };
  }

  /** Sets quotas of an entity; null deletes one. Rejects with ApiError. */
  async change(entity: QuotaEntity, values: ReadonlyMap<string, number | null>, validateOnly: boolean): Promise<void> {
    const changes = new Map([...values].map(([key, value]) => [key, value === null ? null : String(value)]));
    const name = entityName(entity);
    await this.#store.put(name, changes, { validateOnly });
  }

  /** Counts a connection of the address. Above 0: it must be refused, after this time in milliseconds. */
  claimConnection(address: string): number {
    const quota = this.#connectionQuota(address);
    if (quota === undefined) return 0;
    const excessMs = this.#count(quota, 1);
    // Refused connections do not count, or a client that tries often enough would never get in.
    if (excessMs > 0) this.#count(quota, -1);
    return excessMs;
  }

  /** Counts a connection for the user of a web process, instead of its node. Returns what `claimConnection` does. */
  moveConnection(from: string, to: string): number {
    const counted = this.#connectionQuota(from);
    if (counted !== undefined) this.#count(counted, -1);
    return this.claimConnection(to);
  }

  #connectionQuota(address: string): Quota | undefined {
    if (this.#quotas.size === 0) return undefined;
    const key = QuotaKey.Connections;
    const rate =
      this.#addressRates.get(addressKey(address) ?? '') ?? this.#quotas.get(entityName({ ip: null }))?.get(key);
    return rate === undefined ? undefined : { counter: `${key}\0${address}`, key, rate };
  }

  /**
   * Counts partitions that a request is about to create or delete (KIP-599); below 0: that were not. Returns
   * THROTTLING_QUOTA_EXCEEDED if the client has to wait first. Clients that do not know this error only pause
   * afterwards.
   */
  claimPartitions(context: RequestContext, partitions: number): number {
    const quota = this.#quotaOf(context, QuotaKey.Mutations);
    if (quota === undefined) return ErrorCode.NONE;
    const isStrict = context.apiVersion >= STRICT_VERSIONS.get(context.apiKey)!;
    if (isStrict && partitions > 0 && this.#count(quota, 0) > 0) return ErrorCode.THROTTLING_QUOTA_EXCEEDED;
    this.#count(quota, partitions);
    return ErrorCode.NONE;
  }

  /** The most that a fetch of the client should return. */
  fetchBytesMax(context: RequestContext): number {
    const quota = this.#quotaOf(context, QuotaKey.Consumed);
    return quota === undefined ? Number.POSITIVE_INFINITY : Math.ceil(quota.rate * FETCH_SECONDS);
  }

  /** See Quotas. */
  mayProduce(context: RequestContext, sizeBytes: number): boolean {
    const quota = this.#quotaOf(context, QuotaKey.Produced);
    return quota === undefined || this.#limit(quota).has(sizeBytes, this.#services.clock.monotonicMs());
  }

  /** See Quotas. A pause that is shorter than the time between reports is made up for by the next one. */
  confirmPause(context: RequestContext, pauseMs: number): Promise<number> | undefined {
    if (pauseMs < REPORT_INTERVAL_MS || !this.#loops.isShared) return undefined;
    return this.#loops.report().then(() => this.pauseMs(context, 0, undefined, 0));
  }

  /** See Quotas. */
  pauseMs(context: RequestContext, sizeBytes: number, response: unknown, busyMs: number): number {
    if (this.#quotas.size === 0) return 0;
    const { apiKey } = context;
    const pauses = [0];
    if (apiKey === ApiKey.Produce) pauses.push(this.#use(context, QuotaKey.Produced, sizeBytes));
    else if (apiKey === ApiKey.Fetch)
      pauses.push(this.#use(context, QuotaKey.Consumed, fetchedBytes(response as FetchResponseInput | undefined)));
    // The handlers have counted the partitions.
    else if (STRICT_VERSIONS.has(apiKey)) pauses.push(this.#use(context, QuotaKey.Mutations, 0));
    if (this.measuresTime) pauses.push(this.#use(context, QuotaKey.RequestTime, busyMs / 10));
    return Math.ceil(Math.max(...pauses));
  }

  #use(context: RequestContext, key: QuotaKey, amount: number): number {
    const quota = this.#quotaOf(context, key);
    return quota === undefined ? 0 : this.#count(quota, amount);
  }

  /** Returns the pause in milliseconds. */
  #count(quota: Quota, amount: number): number {
    this.#loops.note({ ...quota, amount });
    return this.#limit(quota).use(amount, this.#services.clock.monotonicMs());
  }

  /** The quota that applies to the client; undefined without one. */
  #quotaOf({ principal: { name }, clientId }: RequestContext, key: QuotaKey): Quota | undefined {
    if (this.#quotas.size === 0) return undefined;
    const earlierNames = this.#earlierNames.get(name) ?? this.#findEarlierNames(name);
    for (const { entity, counter } of entitiesOf(name, clientId)) {
      let rate = this.#quotas.get(entityName(entity))?.get(key);
      if (entity.user === name)
        for (const user of earlierNames) rate ??= this.#quotas.get(entityName({ ...entity, user }))?.get(key);
      if (rate !== undefined) return { counter: `${key}\0${counter}`, key, rate };
    }
    return undefined;
  }

  #findEarlierNames(name: string): readonly string[] {
    const users = mayHaveEarlierName(name) ? [...this.all()].flatMap(({ entity }) => entity.user ?? []) : [];
    const names = users.filter((user) => isEarlierName(user, name));
    if (this.#earlierNames.size >= COUNTERS_MAX) this.#earlierNames.clear();
    this.#earlierNames.set(name, names);
    return names;
  }

  #limit({ counter, rate, key }: Quota): TokenBucket {
    let limit = this.#counters.get(counter);
    if (limit === undefined) {
      if (this.#counters.size >= COUNTERS_MAX) this.#counters.clear();
      limit = new TokenBucket(rate, this.#services.clock.monotonicMs(), LIMIT_OPTIONS.get(key));
      this.#counters.set(counter, limit);
    }
    limit.rate = rate;
    return limit;
  }

  #readAll(): void {
    this.#quotas.clear();
    this.#addressRates.clear();
    for (const name of this.#store.names()) this.#read(name);
  }

  #read(name: string): void {
    this.#earlierNames.clear();
    const values = this.#store.texts(name);
    if (values.size === 0) this.#quotas.delete(name);
    else this.#quotas.set(name, new Map([...values].map(([key, value]) => [key, Number(value)])));
    const address = addressKey(readEntity(name).ip ?? '');
    const rate = this.#quotas.get(name)?.get(QuotaKey.Connections);
    if (address !== undefined && rate === undefined) this.#addressRates.delete(address);
    else if (address !== undefined) this.#addressRates.set(address, rate!);
    this.measuresTime = [...this.#quotas.values()].some((each) => each.has(QuotaKey.RequestTime));
  }
}

function fetchedBytes(response: FetchResponseInput | undefined): number {
  let bytes = 0;
  for (const { partitions } of response?.responses ?? [])
    for (const { records } of partitions) bytes += sizeOf(records);
  return bytes;
}

function sizeOf(records: RecordsInput): number {
  if (records === null) return 0;
  return Buffer.isBuffer(records) ? records.length : records.reduce((total, { length }) => total + length, 0);
}
