// The topic that transactions write to, and what consumers see of them.
import { KafkaError } from '../../src/client/index.ts';
import { offsetFetchApi } from '../../src/protocol/generated/offset-fetch.ts';
import { ErrorCode } from '../../src/protocol/index.ts';
import type { SimClient } from '../restore/sim-client.ts';
import { boundsOf, readCommitted } from '../restore/sim-consumer.ts';
import type { SimProducer } from '../restore/sim-producer.ts';
import { check } from '../run/violation.ts';

export const PAYMENTS = { name: 'payments', partitions: 2 } as const;
export const PARTITIONS = [0, 1];

/** Writes `number` to each partition, and sends it as the group's offset. Adds the offsets of the records to `offsets`. */
export async function pay(producer: SimProducer, number: number, offsets: number[] = []): Promise<void> {
  const records = [{ key: null, value: Buffer.from(String(number)) }];
  for (const partition of PARTITIONS) offsets.push(await producer.send({ topic: PAYMENTS.name, partition }, records));
  await producer.sendOffset(PAYMENTS.name, number);
}

/** The numbers of the transactions that a consumer of committed records gets. */
export async function visibleIn(client: SimClient, partition: number): Promise<readonly number[]> {
  const place = { topic: PAYMENTS.name, partition };
  const { stableOffset, highWatermark } = await boundsOf(client, place);
  check(stableOffset === highWatermark, 'a recovery leaves no transaction open', () => {
    return `partition ${partition} is stable up to ${stableOffset}, and ends at ${highWatermark}`;
  });
  return (await readCommitted(client, place, 1 << 20)).map(({ value }) => Number(value));
}

export function stableOffsetOf(client: SimClient, groupId: string): Promise<number> {
  const request = { groupId, topics: [{ name: PAYMENTS.name, partitionIndexes: [0] }], requireStable: true };
  return client.retry(async () => {
    const answer = await (await client.coordinator(groupId)).ask(offsetFetchApi, request, 7);
    if (answer.errorCode !== ErrorCode.NONE) throw new KafkaError(answer.errorCode);
    const { errorCode, committedOffset } = answer.topics[0]!.partitions[0]!;
    check(
      errorCode === ErrorCode.NONE,
      'a recovery leaves no transaction open',
      () => `${groupId}: error ${errorCode}`,
    );
    return committedOffset;
  });
}
