import type { RequestContext } from '../../api/index.ts';
import type { Clock } from '../../base/index.ts';
import type { BrokerImage, MetadataView } from '../../metadata/index.ts';

/** How long a fenced broker stays listed. Matches Kafka's default broker.session.timeout.ms. */
const GRACE_MS = 9_000;
/** Matches the software name or version that librdkafka and its bindings send in ApiVersions. */
const LIBRDKAFKA = /rdkafka|confluent-kafka/;
/** Only librdkafka releases that use this Metadata version or later drop brokers missing from a response. */
const FORGETTING_VERSION = 12;

interface Services {
  readonly metadata: MetadataView;
  readonly clock: Clock;
}

/**
 * The brokers that a Metadata response names: those that serve, and for librdkafka also those that were fenced a moment
 * ago.
 *
 * librdkafka gives up a broker that a response does not name. If that was the coordinator of a group,
 * `send_offsets_to_transaction` waits for it forever (confluentinc/librdkafka#5511). While the broker is named, the
 * client asks for the new coordinator after a second. A killed node is fenced here within milliseconds, which would
 * leave no time for that.
 */
export class ListedBrokers {
  readonly #services: Services;
  readonly #fencedAtMs = new Map<number, number>();
  readonly #stopListening: () => void;
  #serving: readonly number[];

  constructor(services: Services) {
    this.#services = services;
    this.#serving = [...services.metadata.brokers.keys()];
    this.#stopListening = services.metadata.onChange(({ kind }) => {
      if (kind === 'brokers-changed' || kind === 'replaced') this.#update();
    });
  }

  for(context: RequestContext): Iterable<BrokerImage> {
    const { metadata, clock } = this.#services;
    if (this.#fencedAtMs.size === 0 || !forgetsBrokers(context)) return metadata.brokers.values();
    const sinceMs = clock.monotonicMs() - GRACE_MS;
    const isRecent = ({ nodeId }: BrokerImage): boolean => (this.#fencedAtMs.get(nodeId) ?? sinceMs) > sinceMs;
    return [...metadata.brokers.values(), ...[...metadata.fencedBrokers.values()].filter(isRecent)];
  }

  close(): void {
    this.#stopListening();
  }

  #update(): void {
    const { metadata, clock } = this.#services;
    for (const nodeId of this.#serving) this.#fencedAtMs.set(nodeId, clock.monotonicMs());
    for (const nodeId of this.#fencedAtMs.keys()) {
      if (!metadata.fencedBrokers.has(nodeId)) this.#fencedAtMs.delete(nodeId);
    }
    this.#serving = [...metadata.brokers.keys()];
  }
}

function forgetsBrokers({ apiVersion, clientSoftwareName, clientSoftwareVersion }: RequestContext): boolean {
  return apiVersion >= FORGETTING_VERSION && LIBRDKAFKA.test(`${clientSoftwareName} ${clientSoftwareVersion}`);
}
