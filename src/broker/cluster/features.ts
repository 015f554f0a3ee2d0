import type { AnyApiHandler } from '../../api/index.ts';
import type { MetadataView } from '../../metadata/index.ts';
import { ApiKey } from '../../protocol/index.ts';

/** A feature of the cluster (KIP-584): the levels that this node supports, and the one that clients may rely on. */
export interface Feature {
  readonly name: string;
  readonly min: number;
  readonly max: number;
  readonly level: number;
}

interface Definition {
  readonly name: string;
  readonly min: number;
  readonly max: number;
  /** The APIs that make up the feature, each with the version that its highest level needs. */
  readonly apis: readonly (readonly [apiKey: number, version: number])[];
}

/** The cluster's feature level, which rises when all nodes support a higher one. Similar to Kafka's names. */
export const CLUSTER_FEATURE = 'chronik.version';

/** Level of 4.4-IV2, the newest one of Apache Kafka 4.4. Tools derive the release of the cluster from it. */
const METADATA_VERSION = 33;

/** No minimum is 0: clients that support only versions up to 3 of ApiVersions could not read it (KAFKA-17011). */
const DEFINITIONS: readonly Definition[] = [
  { name: 'metadata.version', min: METADATA_VERSION, max: METADATA_VERSION, apis: [] },
  {
    // Only replicas with all committed records are elected, which a Raft group ensures without a list of them.
    name: 'eligible.leader.replicas.version',
    min: 1,
    max: 1,
    apis: [[ApiKey.DescribeTopicPartitions, 0]],
  },
  // The quorum is dynamic: the voters of the metadata log change while the cluster runs, as nodes join and leave.
  { name: 'kraft.version', min: 1, max: 1, apis: [[ApiKey.DescribeQuorum, 0]] },
  { name: 'group.version', min: 1, max: 1, apis: [[ApiKey.ConsumerGroupHeartbeat, 0]] },
  {
    // Clients use the second protocol of transactions (KIP-890) from level 2 on. The first one always works.
    name: 'transaction.version',
    min: 1,
    max: 2,
    apis: [
      [ApiKey.Produce, 12],
      [ApiKey.AddPartitionsToTxn, 5],
      [ApiKey.AddOffsetsToTxn, 4],
      [ApiKey.EndTxn, 5],
      [ApiKey.TxnOffsetCommit, 5],
      [ApiKey.WriteTxnMarkers, 1],
    ],
  },
  {
    name: 'share.version',
    min: 2,
    max: 2,
    apis: [
      [ApiKey.ShareGroupHeartbeat, 1],
      [ApiKey.ShareFetch, 2],
      [ApiKey.ShareAcknowledge, 2],
    ],
  },
  {
    name: 'streams.version',
    min: 1,
    max: 1,
    apis: [
      [ApiKey.StreamsGroupHeartbeat, 0],
      [ApiKey.StreamsGroupDescribe, 0],
    ],
  },
];

/**
 * Levels that were chosen with UpdateFeatures, kept in the metadata like the settings of a resource. Kafka has no
 * resources of type 0, so clients cannot name this one.
 */
export const CHOSEN_LEVELS = { resourceType: 0, resourceName: 'features' } as const;
/** Among the chosen levels: how often they were changed. */
export const CHANGES = 'changes';

/** The features whose APIs this node has. */
export class Features {
  readonly #metadata: MetadataView;
  readonly #definitions: readonly Definition[];

  constructor(metadata: MetadataView, handlers: readonly AnyApiHandler[]) {
    this.#metadata = metadata;
    const versions = new Map(handlers.map(({ api, maxVersion }) => [api.apiKey, maxVersion]));
    this.#definitions = DEFINITIONS.filter((feature) =>
      feature.apis.every(([apiKey, version]) => (versions.get(apiKey) ?? -1) >= version),
    );
  }

  all(): readonly Feature[] {
    const { featureLevel, featureLevelsKnown } = this.#metadata;
    const chosen = this.#chosen();
    const own = { name: CLUSTER_FEATURE, ...featureLevelsKnown, level: featureLevel };
    const others = this.#definitions.map(({ name, min, max }) => ({
      name,
      min,
      max,
      level: Number(chosen.get(name) ?? max),
    }));
    return [own, ...others];
  }

  /** Grows with every change: clients keep the features with the highest epoch. */
  get epoch(): number {
    return this.#metadata.featureLevel + Number(this.#chosen().get(CHANGES) ?? 0);
  }

  #chosen(): ReadonlyMap<string, string> {
    return this.#metadata.dynamicConfigs(CHOSEN_LEVELS.resourceType, CHOSEN_LEVELS.resourceName);
  }
}
