import { crc32c } from '@node-rs/crc32';
import { ResourceType, splitList } from '../../config/index.ts';
import type { MetadataView } from '../../metadata/index.ts';
import type { ClientFacts } from './client-facts.ts';
import { compileMatch } from './client-match.ts';

const INTERVAL_MS_DEFAULT = 300_000;
const ALL_METRICS = '*';

/** The metrics that one client has to send: the union of all subscriptions that match it. */
export interface ClientSubscription {
  /** Follows from the other fields and the client, so every node gives it the same one. */
  readonly id: number;
  /** Beginnings of names; `*` alone: all metrics. Empty: the client sends nothing, and asks again later. */
  readonly metrics: readonly string[];
  readonly intervalMs: number;
}

interface Subscription {
  readonly metrics: readonly string[];
  readonly intervalMs: number;
  readonly matches: (client: ClientFacts) => boolean;
}

/** The subscriptions in the metadata, compiled when they are needed after a change. */
export class Subscriptions {
  readonly #metadata: MetadataView;
  /** The settings of each subscription from which `#compiled` was made. */
  #settings: readonly ReadonlyMap<string, string>[] = [];
  #compiled: Promise<readonly Subscription[]> = Promise.resolve([]);

  constructor(metadata: MetadataView) {
    this.#metadata = metadata;
  }

  async of(client: ClientFacts): Promise<ClientSubscription> {
    const matching = (await this.#current()).filter(({ matches }) => matches(client));
    const wanted = [...new Set(matching.flatMap(({ metrics }) => metrics))].sort();
    const metrics = wanted.includes(ALL_METRICS) ? [ALL_METRICS] : wanted;
    const intervalMs = Math.min(INTERVAL_MS_DEFAULT, ...matching.map((subscription) => subscription.intervalMs));
    const id = crc32c(JSON.stringify([client.client_instance_id, metrics, intervalMs])) | 0;
    return { id, metrics, intervalMs };
  }

  #current(): Promise<readonly Subscription[]> {
    const { ClientMetrics } = ResourceType;
    const names = this.#metadata.configuredResources(ClientMetrics);
    const settings = names.map((name) => this.#metadata.dynamicConfigs(ClientMetrics, name));
    // The metadata replaces the settings of a resource when they change.
    const known = this.#settings;
    if (settings.length !== known.length || settings.some((each, index) => each !== known[index])) {
      this.#settings = settings;
      this.#compiled = Promise.all(settings.map(compile));
      this.#compiled.catch(() => {
        // The next client tries again.
        this.#settings = [];
      });
    }
    return this.#compiled;
  }
}

async function compile(settings: ReadonlyMap<string, string>): Promise<Subscription> {
  return {
    metrics: splitList(settings.get('metrics') ?? ''),
    intervalMs: Number(settings.get('interval.ms') ?? INTERVAL_MS_DEFAULT),
    matches: await compileMatch(settings.get('match') ?? ''),
  };
}
