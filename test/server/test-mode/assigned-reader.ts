import assert from 'node:assert/strict';
import { KafkaClient, KafkaError } from '../../../src/client/index.ts';
import { fetchApi } from '../../../src/protocol/generated/fetch.ts';
import { listOffsetsApi } from '../../../src/protocol/generated/list-offsets.ts';
import { ErrorCode } from '../../../src/protocol/index.ts';
import type { TestCluster } from '../../../src/server/testing.ts';
import { recordsIn } from '../../broker/support/batches.ts';

/**
 * A consumer with `assign()` that knows no leader epochs, as aiokafka, and starts again at the end. It fetches only when
 * it is asked to. It also checks that the epoch of its partition never falls.
 */
export class AssignedReader {
  readonly #client: KafkaClient;
  readonly #partition: number;
  #offset = 0;
  #epoch = 0;

  constructor({ brokers }: TestCluster, partition: number) {
    const addresses = brokers.map((each) => ({ host: '127.0.0.1', port: Number(each.split(':')[1]) }));
    this.#client = new KafkaClient(addresses, 'assigned');
    this.#partition = partition;
  }

  /** Returns the values up to the end, which the tests write as `number.number`. */
  async read(): Promise<string[]> {
    const values: string[] = [];
    for (let isAtEnd = false; !isAtEnd;) isAtEnd = await this.#client.retry(() => this.#fetch(values));
    return values;
  }

  close(): void {
    this.#client.close();
  }

  async #fetch(values: string[]): Promise<boolean> {
    const partition = this.#partition;
    const { brokers, topics } = await this.#client.metadata(['orders']);
    const { leaderId, leaderEpoch } = topics[0]!.partitions.find((each) => each.partitionIndex === partition)!;
    const broker = brokers.find(({ nodeId }) => nodeId === leaderId);
    if (broker === undefined) throw new KafkaError(ErrorCode.LEADER_NOT_AVAILABLE);
    assert.ok(leaderEpoch === -1 || leaderEpoch >= this.#epoch, `the epoch fell from ${this.#epoch} to ${leaderEpoch}`);
    this.#epoch = Math.max(this.#epoch, leaderEpoch);
    const leader = await this.#client.broker(broker);
    const partitions = [{ partition, fetchOffset: this.#offset, partitionMaxBytes: 1 << 20 }];
    const request = { maxWaitMs: 0, minBytes: 0, topics: [{ topic: 'orders', partitions }] };
    const { errorCode, records, highWatermark } = (await leader.ask(fetchApi, request, 11)).responses[0]!
      .partitions[0]!;
    if (errorCode === ErrorCode.OFFSET_OUT_OF_RANGE) {
      const query = { topics: [{ name: 'orders', partitions: [{ partitionIndex: partition, timestamp: -1 }] }] };
      const listed = (await leader.ask(listOffsetsApi, { replicaId: -1, isolationLevel: 0, ...query })).topics[0]!
        .partitions[0]!;
      if (listed.errorCode !== ErrorCode.NONE) throw new KafkaError(listed.errorCode);
      this.#offset = Number(listed.offset);
      return false;
    }
    if (errorCode !== ErrorCode.NONE) throw new KafkaError(errorCode);
    const found = recordsIn(records).map(({ value }) => String(value));
    // The others are transaction markers.
    values.push(...found.filter((value) => /^\d+\.\d+$/.test(value)));
    this.#offset = Number(highWatermark);
    return true;
  }
}
