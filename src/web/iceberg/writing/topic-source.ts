import { batchRecords, EARLIEST, KafkaError, LATEST, type ReadNetwork } from '../../../client/index.ts';
import { listOffsetsApi } from '../../../protocol/generated/list-offsets.ts';
import { ErrorCode, iterateBatches, type KafkaRecord } from '../../../protocol/index.ts';
import type { LocalReplica } from '../../api/index.ts';
import { readCommittedRange } from '../../scan/index.ts';

const READ_COMMITTED = 1;
/** Records are passed on in groups of this size, from which the types of new columns are inferred. */
const GROUP_RECORDS = 2_048;
const GROUP_BYTES = 4 * 1024 * 1024;

/** The committed offsets [start, end) of a partition. */
export interface Bounds {
  readonly start: number;
  readonly end: number;
}

/** Records in the order of their offsets, or the news that all before an offset are deleted. */
export type ReadEvent = { readonly records: readonly KafkaRecord[] } | { readonly logStart: number };

/** A topic as a consumer with read_committed sees it. */
export interface TopicSource {
  /** By partition; an error for those that are unavailable. */
  bounds(): Promise<readonly (Bounds | Error)[]>;
  read(partition: number, from: number, to: number): AsyncIterable<ReadEvent>;
}

/** Reads from this node's segment files where possible, and from the leaders otherwise. */
export class LogSource implements TopicSource {
  readonly #network: ReadNetwork;
  readonly #topic: string;
  readonly #topicId: string;
  readonly #findReplicas: () => Promise<readonly LocalReplica[]>;
  #replicas: Promise<readonly LocalReplica[]> | undefined;

  constructor(
    network: ReadNetwork,
    { topic, topicId }: { readonly topic: string; readonly topicId: string },
    findReplicas: () => Promise<readonly LocalReplica[]>,
  ) {
    this.#network = network;
    this.#topic = topic;
    this.#topicId = topicId;
    this.#findReplicas = findReplicas;
  }

  async bounds(): Promise<readonly (Bounds | Error)[]> {
    this.#replicas = undefined;
    const { brokers, partitions } = await this.#describe();
    const failure = (code: number, partition: number) => new KafkaError(code, undefined, `${this.#topic}-${partition}`);
    const all: (Bounds | Error)[] = partitions.map((_, index) => failure(ErrorCode.LEADER_NOT_AVAILABLE, index));
    await Promise.all(
      brokers.map(async (broker) => {
        const led = partitions.flatMap((each) => (each.leaderId === broker.nodeId ? [each.partitionIndex] : []));
        if (led.length === 0) return;
        const offsetsAt = async (timestamp: number) => {
          const topics = [
            { name: this.#topic, partitions: led.map((partitionIndex) => ({ partitionIndex, timestamp })) },
          ];
          const request = { replicaId: -1, isolationLevel: READ_COMMITTED, topics };
          const response = await (await this.#network.broker(broker)).ask(listOffsetsApi, request);
          return new Map(response.topics[0]!.partitions.map((each) => [each.partitionIndex, each]));
        };
        try {
          const [starts, ends] = [await offsetsAt(EARLIEST), await offsetsAt(LATEST)];
          for (const index of led) {
            const [start, end] = [starts.get(index)!, ends.get(index)!];
            const code = start.errorCode || end.errorCode;
            all[index] = code === ErrorCode.NONE ? { start: start.offset, end: end.offset } : failure(code, index);
          }
        } catch (error) {
          for (const index of led) all[index] = error as Error;
        }
      }),
    );
    // ListOffsets names the topic, which may have been created again meanwhile.
    await this.#describe();
    return all;
  }

  async *read(partition: number, from: number, to: number): AsyncGenerator<ReadEvent, void> {
    this.#replicas ??= this.#findReplicas();
    const replica = (await this.#replicas).find((each) => each.partition === partition);
    const known = {
      topic: this.#topic,
      topicId: this.#topicId,
      partition,
      dataDir: null,
      flushedOffset: -1,
      ...replica,
    };
    let [logStart, reported] = [0, 0];
    let records: KafkaRecord[] = [];
    let sizeBytes = 0;
    function* flush(): Generator<ReadEvent, void> {
      if (records.length > 0) yield { records };
      [records, sizeBytes] = [[], 0];
      if (logStart > reported) yield { logStart };
      reported = logStart;
    }
    const onLogStart = (offset: number): void => {
      logStart = offset;
    };
    for await (const batches of readCommittedRange(this.#network, known, from, to, undefined, onLogStart)) {
      if (logStart > reported) yield* flush();
      for (const at of iterateBatches(batches))
        for (const part of batchRecords(batches, at, from, to))
          for (const record of part) {
            records.push(record);
            sizeBytes += (record.key?.length ?? 0) + (record.value?.length ?? 0);
            for (const { key, value } of record.headers) sizeBytes += key.length + (value?.length ?? 0);
            if (records.length === GROUP_RECORDS || sizeBytes >= GROUP_BYTES) yield* flush();
          }
    }
    yield* flush();
  }

  async #describe() {
    const { brokers, topics } = await this.#network.metadata([this.#topic]);
    const [topic] = topics;
    if (topic?.topicId !== this.#topicId)
      throw new KafkaError(topic?.errorCode || ErrorCode.UNKNOWN_TOPIC_ID, undefined, this.#topic);
    return { brokers, partitions: topic.partitions };
  }
}
