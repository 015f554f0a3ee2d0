import type { Clock } from '../../base/index.ts';
import type { MetadataResponse } from '../../protocol/generated/metadata.ts';
import { ErrorCode } from '../../protocol/index.ts';
import type { BrokerAddress, BrokerConnection } from '../connection/broker-connection.ts';
import { KafkaError } from '../errors.ts';
import type { ReadPosition } from './fetched.ts';

const { NONE, LEADER_NOT_AVAILABLE, UNKNOWN_TOPIC_ID, UNKNOWN_TOPIC_OR_PARTITION } = ErrorCode;

/** How a reader reaches brokers and waits. KafkaClient implements it. */
export interface ReadNetwork {
  readonly clock: Clock;
  metadata(topics: readonly string[]): Promise<MetadataResponse>;
  broker(address: BrokerAddress): Promise<Pick<BrokerConnection, 'ask'>>;
}

export interface Route {
  readonly topicId: string;
  readonly leader: BrokerAddress;
}

interface KnownTopic {
  readonly errorCode: number;
  readonly topicId: string;
  /** Undefined for a partition without a leader. */
  readonly leaders: ReadonlyMap<number, BrokerAddress | undefined>;
}

/** Caches the ids and leaders of topics until a read fails. */
export class Leaders {
  readonly #network: ReadNetwork;
  readonly #topics = new Map<string, KnownTopic>();

  constructor(network: ReadNetwork) {
    this.#network = network;
  }

  /** For each position, its leader or the reason why it has none. */
  async find(positions: readonly ReadPosition[]): Promise<(Route | KafkaError)[]> {
    const cached = positions.map((position) => this.#route(position));
    const stale = positions.filter((_, index) => cached[index] instanceof KafkaError);
    if (stale.length === 0) return cached;
    const { topics, brokers } = await this.#network.metadata([...new Set(stale.map(({ topic }) => topic))]);
    const addresses = new Map(brokers.map((broker) => [broker.nodeId, broker]));
    for (const { name, errorCode, topicId, partitions } of topics) {
      const leaders = new Map(partitions.map((each) => [each.partitionIndex, addresses.get(each.leaderId)]));
      this.#topics.set(name ?? '', { errorCode, topicId, leaders });
    }
    return cached.map((route, index) => (route instanceof KafkaError ? this.#route(positions[index]!) : route));
  }

  forget(topic: string): void {
    this.#topics.delete(topic);
  }

  #route({ topic, partition, topicId }: ReadPosition): Route | KafkaError {
    const known = this.#topics.get(topic);
    const leader = known?.leaders.get(partition);
    const isOther = topicId !== undefined && known?.topicId !== topicId;
    if (known !== undefined && leader !== undefined && !isOther) return { topicId: known.topicId, leader };
    const error = (code: number, message?: string) => new KafkaError(code, message, `${topic}-${partition}`);
    if (known === undefined) return error(LEADER_NOT_AVAILABLE);
    if (isOther && (known.errorCode === NONE || known.errorCode === UNKNOWN_TOPIC_OR_PARTITION))
      return error(UNKNOWN_TOPIC_ID, 'the topic was deleted, or deleted and created again');
    if (known.errorCode !== NONE) return error(known.errorCode);
    if (!known.leaders.has(partition)) return error(UNKNOWN_TOPIC_OR_PARTITION);
    return error(LEADER_NOT_AVAILABLE, 'the partition has no leader at present; try again when more nodes are up');
  }
}
