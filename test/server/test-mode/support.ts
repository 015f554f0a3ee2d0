import { Kafka, logLevel } from 'kafkajs';
import { ApiKey, buildBatch, type ProduceResponse } from '../../../src/protocol/index.ts';
import type { TestCluster } from '../../../src/server/testing.ts';
import { WireClient } from '../../support/wire-client.ts';

export function connect({ brokers }: Pick<TestCluster, 'brokers'>, node = 1): Promise<WireClient> {
  return WireClient.connect(Number(brokers[node - 1]!.split(':')[1]));
}

export function kafkajs({ brokers }: TestCluster): Kafka {
  return new Kafka({ brokers, logLevel: logLevel.NOTHING, retry: { initialRetryTime: 10, retries: 20 } });
}

export function produceRequest(value: string, partitions = [0], producer?: Parameters<typeof buildBatch>[1]) {
  const records = buildBatch([{ key: null, value: Buffer.from(value), timestamp: Date.now() }], producer);
  const partitionData = partitions.map((index) => ({ index, records }));
  return { acks: -1, timeoutMs: 30_000, topicData: [{ name: 'orders', partitionData }] };
}

/** Sends one record to partitions of `orders`, and returns their error codes in the order of the partitions. */
export async function produce(client: WireClient, ...args: Parameters<typeof produceRequest>): Promise<number[]> {
  const { responses } = await client.request<ProduceResponse>(ApiKey.Produce, 9, produceRequest(...args));
  return responses[0]!.partitionResponses.toSorted((a, b) => a.index - b.index).map(({ errorCode }) => errorCode);
}

export async function values(kafka: TestCluster, topic = 'orders'): Promise<unknown[]> {
  return (await kafka.records(topic)).map(({ value }) => value);
}
