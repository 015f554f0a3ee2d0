import { fetchApi } from '../../protocol/generated/fetch.ts';
import { ErrorCode } from '../../protocol/index.ts';
import type { KafkaConnection } from '../connection/broker-connection.ts';
import { KafkaError } from '../errors.ts';
import { partitionKey } from '../partitions/partition-offsets.ts';
import { answersOf, byTopic, type FetchLimits, type FetchPosition, fetchRequest, fetchVersion } from './fetch-once.ts';
import type { ReadNetwork } from './leaders.ts';
import { ReadReplicas, type ReplicaAnswers } from './read-replicas.ts';

const EPOCH_MAX = 2 ** 31 - 1;

/**
 * Committed reads of many partitions from one broker, in which requests and responses name only the partitions that
 * have changed (KIP-227). Unlike Fetcher, it leaves leaders and errors to its caller.
 */
export class FetchSession {
  readonly #replicas: ReadReplicas;
  #id = 0;
  #epoch = 0;
  #rounds = 0;
  #version = -1;
  #isStale = false;
  /** The positions that the broker's session has, by {@link partitionKey}. */
  #sent = new Map<string, FetchPosition>();

  constructor(network: ReadNetwork) {
    this.#replicas = new ReadReplicas(network);
  }

  /** Makes the next response a complete one. */
  reset(): void {
    this.#epoch = 0;
  }

  /** Makes the next request name all partitions, so that the broker reads those without new records again. */
  refresh(): void {
    this.#isStale = true;
  }

  /** One call at a time. Rejects with KafkaError or BrokerUnavailableError; the next call starts a new session then. */
  async fetch(
    broker: Pick<KafkaConnection, 'ask'>,
    positions: readonly FetchPosition[],
    limits: FetchLimits,
  ): Promise<ReplicaAnswers> {
    const version = fetchVersion(positions);
    const sessionEpoch = version === this.#version ? this.#epoch : 0;
    const before = sessionEpoch === 0 ? new Map<string, FetchPosition>() : this.#sent;
    const wanted = new Map(positions.map((each) => [partitionKey(each), each]));
    const changed = positions.filter((each) => this.#isStale || !isSame(before.get(partitionKey(each)), each));
    this.#isStale = false;
    const forgotten = [...before]
      .filter(([key, { topicId }]) => wanted.get(key)?.topicId !== topicId)
      .map(([, each]) => each);
    // A broker fills a response in request order, and rotates partitions only within a session; so rotate them here.
    const first = sessionEpoch === 0 ? this.#rounds++ % Math.max(1, changed.length) : 0;
    const request = {
      ...fetchRequest([...changed.slice(first), ...changed.slice(0, first)], limits),
      sessionId: this.#id,
      sessionEpoch,
      forgottenTopicsData: byTopic(forgotten, ({ partition }) => partition),
    };
    this.#epoch = 0;
    const response = await broker.ask(fetchApi, request, version);
    const { errorCode, sessionId } = response;
    if (errorCode !== ErrorCode.NONE) {
      this.#id = 0;
      if (sessionEpoch === 0) throw new KafkaError(errorCode);
      // The broker has restarted, or has given the session to another client.
      return this.fetch(broker, positions, limits);
    }
    this.#id = sessionId;
    this.#epoch = sessionId === 0 ? 0 : (sessionEpoch % EPOCH_MAX) + 1;
    this.#sent = wanted;
    this.#version = version;
    return this.#replicas.follow(answersOf(response, positions), positions, limits);
  }
}

function isSame(known: FetchPosition | undefined, wanted: FetchPosition): boolean {
  return (
    known?.offset === wanted.offset && known.leaderEpoch === wanted.leaderEpoch && known.topicId === wanted.topicId
  );
}
