import { type KafkaClient, ResourceType } from '../../../client/index.ts';
import { isTrue } from '../../../config/index.ts';
import { describeConfigsApi } from '../../../protocol/generated/describe-configs.ts';
import { ErrorCode } from '../../../protocol/index.ts';

export interface Retention {
  /** Milliseconds; -1 means forever. */
  readonly retentionMs: number;
  /** Limit per partition; -1 means unlimited. */
  readonly retentionBytes: number;
  readonly cleanupPolicy: string;
  /** Whether the topic is uploaded to the object store. */
  readonly isTiered: boolean;
}

/** The retention shown to a user without DescribeConfigs. */
export const UNKNOWN_RETENTION = { retentionMs: null, retentionBytes: null, cleanupPolicy: null, isTiered: null };

const NAMES = ['retention.ms', 'retention.bytes', 'cleanup.policy', 'remote.storage.enable'];
/** Settings change rarely, and a list is loaded every few seconds. */
const KEPT_MS = 15_000;
const KEPT_MAX = 20_000;

/** How long topics keep their records. Asks only about the topics that are shown, all at once. */
export class Retentions {
  readonly #client: KafkaClient;
  readonly #known = new Map<string, { readonly atMs: number; readonly retention: Retention }>();

  readonly #changes: () => number;
  #changesSeen = 0;

  /** `changes` counts the console's changes; each invalidates the cache. */
  constructor(client: KafkaClient, changes: () => number) {
    this.#client = client;
    this.#changes = changes;
  }

  async of(topics: readonly string[]): Promise<ReadonlyMap<string, Retention>> {
    const nowMs = performance.now();
    if (this.#known.size > KEPT_MAX || this.#changesSeen !== this.#changes()) this.#known.clear();
    this.#changesSeen = this.#changes();
    const missing = topics.filter(
      (name) => nowMs - (this.#known.get(name)?.atMs ?? Number.NEGATIVE_INFINITY) > KEPT_MS,
    );
    if (missing.length > 0) {
      const resources = missing.map((resourceName) => ({
        resourceType: ResourceType.Topic,
        resourceName,
        configurationKeys: NAMES,
      }));
      const { results } = await this.#client.ask(describeConfigsApi, { resources });
      for (const { errorCode, resourceName, configs } of results) {
        if (errorCode !== ErrorCode.NONE) continue;
        const values = new Map(configs.map(({ name, value }) => [name, value ?? '']));
        const retention = {
          retentionMs: limit(values.get('retention.ms')),
          retentionBytes: limit(values.get('retention.bytes')),
          cleanupPolicy: values.get('cleanup.policy') ?? 'delete',
          isTiered: isTrue(values.get('remote.storage.enable')),
        };
        this.#known.set(resourceName, { atMs: nowMs, retention });
      }
    }
    return new Map(
      topics.flatMap((name) => {
        const known = this.#known.get(name);
        return known === undefined ? [] : [[name, known.retention]];
      }),
    );
  }
}

/** Kafka's largest numbers mean "no limit" as well. */
function limit(value: string | undefined): number {
  const number = Number(value ?? -1);
  return number < 0 || number > Number.MAX_SAFE_INTEGER ? -1 : number;
}
