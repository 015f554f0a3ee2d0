import type { FetchResponsePartitionData } from '../../protocol/generated/fetch.ts';
import { ErrorCode } from '../../protocol/index.ts';
import type { BrokerAddress } from '../connection/broker-connection.ts';
import { KafkaError } from '../errors.ts';
import { partitionKey } from '../partitions/partition-offsets.ts';
import { type FetchAnswers, type FetchPosition, type FetchTerms, fetchOnce, hasRecords } from './fetch-once.ts';
import type { ReadNetwork } from './leaders.ts';

/** Shorter fetch wait at an idle replica, which delays the partitions that the leader serves itself. */
const IDLE_WAIT_MS = 100;

const { NONE, OFFSET_NOT_AVAILABLE, OFFSET_OUT_OF_RANGE, REPLICA_NOT_AVAILABLE } = ErrorCode;

type Answer = FetchResponsePartitionData;

export interface ReplicaAnswers extends FetchAnswers {
  /** Partitions whose preferred replica cannot be read, by {@link partitionKey}. All these errors are retriable. */
  readonly failures: ReadonlyMap<string, KafkaError>;
}

/** The leader has named a replica instead of reading, so the lack of records says nothing about the log. */
export function isRedirect({ errorCode, preferredReadReplica }: Answer): boolean {
  return errorCode === NONE && preferredReadReplica >= 0;
}

/**
 * Repeats a fetch at the preferred replicas (KIP-392). Each fetch goes to the leader first, so a lagging replica cannot
 * hide records or a new epoch.
 */
export class ReadReplicas {
  readonly #network: ReadNetwork;
  #addresses = new Map<number, BrokerAddress>();

  constructor(network: ReadNetwork) {
    this.#network = network;
  }

  /** Follows the leader's redirects. A response stays a redirect if its replica has nothing to add. */
  async follow(
    ofLeader: FetchAnswers,
    positions: readonly FetchPosition[],
    terms: FetchTerms,
  ): Promise<ReplicaAnswers> {
    const failures = new Map<string, KafkaError>();
    const all = [...ofLeader.answers.values()];
    if (!all.some(isRedirect)) return { ...ofLeader, failures };
    const answers = new Map(ofLeader.answers);
    let { throttleTimeMs } = ofLeader;
    const leaderOf = (position: FetchPosition): Answer => ofLeader.answers.get(partitionKey(position))!;
    const endOf = (answer: Answer): number => (terms.readUncommitted ? answer.highWatermark : answer.lastStableOffset);
    const redirected = positions.filter((each) => answers.has(partitionKey(each)) && isRedirect(leaderOf(each)));
    const behind = redirected.filter((each) => each.offset !== endOf(leaderOf(each)));
    // A leader redirects without waiting, so an idle reader waits at the replica.
    const isIdle = behind.length === 0 && !all.some(hasRecords);
    const maxWaitMs = Math.min(terms.maxWaitMs ?? 0, isIdle ? IDLE_WAIT_MS : Number.POSITIVE_INFINITY);
    const ask = async (nodeId: number, asked: readonly FetchPosition[]): Promise<void> => {
      const ofReplica = await this.#fetch(nodeId, asked, { ...terms, maxWaitMs }).catch((error: Error) => error);
      if (!(ofReplica instanceof Error)) throttleTimeMs = Math.max(throttleTimeMs, ofReplica.throttleTimeMs);
      for (const position of asked) {
        const [key, leader] = [partitionKey(position), leaderOf(position)];
        const fail = ({ message }: Error): void => {
          const text = `its leader sends readers to broker ${nodeId}, which cannot be read: ${message}`;
          failures.set(key, new KafkaError(REPLICA_NOT_AVAILABLE, text, `${position.topic}-${position.partition}`));
        };
        const answer = ofReplica instanceof Error ? ofReplica : ofReplica.answers.get(key);
        const isOutside = position.offset < leader.logStartOffset || position.offset > leader.highWatermark;
        if (answer instanceof Error) fail(answer);
        else if (answer === undefined || answer.errorCode === OFFSET_NOT_AVAILABLE) continue;
        else if (answer.errorCode === OFFSET_OUT_OF_RANGE && isOutside) answers.set(key, answer);
        else if (answer.errorCode !== NONE) fail(new KafkaError(answer.errorCode));
        else if (hasRecords(answer) || endOf(answer) >= endOf(leader)) answers.set(key, merged(leader, answer));
      }
    };
    const byReplica = Map.groupBy(isIdle ? redirected : behind, (each) => leaderOf(each).preferredReadReplica);
    await Promise.all(Array.from(byReplica, ([nodeId, asked]) => ask(nodeId, asked)));
    return { answers, throttleTimeMs, failures };
  }

  async #fetch(nodeId: number, positions: readonly FetchPosition[], terms: FetchTerms): Promise<FetchAnswers> {
    try {
      if (!this.#addresses.has(nodeId))
        this.#addresses = new Map((await this.#network.metadata([])).brokers.map((each) => [each.nodeId, each]));
      const address = this.#addresses.get(nodeId);
      if (address === undefined) throw new Error('the cluster does not list it');
      return await fetchOnce(await this.#network.broker(address), positions, terms);
    } catch (error) {
      this.#addresses.delete(nodeId);
      throw error;
    }
  }
}

/** The records of the replica, with the later of the end offsets. */
function merged(leader: Answer, replica: Answer): Answer {
  return {
    ...replica,
    logStartOffset: leader.logStartOffset,
    lastStableOffset: Math.max(leader.lastStableOffset, replica.lastStableOffset),
    highWatermark: Math.max(leader.highWatermark, replica.highWatermark),
  };
}
