import assert from 'node:assert/strict';
import { buildBatch } from '../../src/protocol/index.ts';
import type { WireClient } from './wire-client.ts';

interface ProduceAnswer {
  readonly responses: readonly {
    readonly partitionResponses: readonly { readonly errorCode: number; readonly baseOffset: number }[];
  }[];
}

/** Sends records with these timestamps to one partition. */
export async function produce(
  client: WireClient,
  topic: string,
  timestamps: readonly number[],
  partition = 0,
): Promise<void> {
  const records = buildBatch(timestamps.map((timestamp) => ({ timestamp, value: Buffer.from('value') })));
  await produceBatch(client, topic, partition, records);
}

/** Sends one batch and returns the offset of its first record. */
export async function produceBatch(
  client: WireClient,
  topic: string,
  partition: number,
  records: Buffer,
): Promise<number> {
  const topicData = [{ name: topic, partitionData: [{ index: partition, records }] }];
  const answer: ProduceAnswer = await client.request(0, 7, {
    transactionalId: null,
    acks: -1,
    timeoutMs: 30_000,
    topicData,
  });
  const { errorCode, baseOffset } = answer.responses[0]!.partitionResponses[0]!;
  assert.equal(errorCode, 0);
  return baseOffset;
}
