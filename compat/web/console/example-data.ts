import { Kafka, logLevel } from 'kafkajs';
import { KafkaClient, sendRecords } from '../../../src/client/index.ts';
import { createTopicsApi } from '../../../src/protocol/generated/create-topics.ts';
import { offsetCommitApi } from '../../../src/protocol/generated/offset-commit.ts';
import type { RecordInput } from '../../../src/protocol/index.ts';
import { SeededRandom } from '../../../test/support/system/random.ts';
import { registerExamples } from './example-schemas.ts';

const HOUR_MS = 3_600_000;
const SPAN_MS = 72 * HOUR_MS;

interface Example {
  readonly name: string;
  readonly partitions: number;
  readonly records: number;
  readonly configs?: Readonly<Record<string, string>>;
  readonly make: (index: number, random: SeededRandom) => { key: string | null; value: string | null };
}

const pick = <Value>(random: SeededRandom, values: readonly Value[]): Value =>
  values[random.between(0, values.length)]!;

const examples: readonly Example[] = [
  {
    name: 'orders',
    partitions: 6,
    records: 3_000,
    make: (index, random) => ({
      key: `customer-${random.between(0, 400)}`,
      value: JSON.stringify({
        // Beyond what a double can hold.
        id: `ID${9007199254740993n + BigInt(index)}`,
        customer: { id: random.between(0, 400), country: pick(random, ['DE', 'FR', 'JP', 'BR', 'US']) },
        status: pick(random, ['created', 'paid', 'packed', 'sent', 'returned']),
        lines: Array.from({ length: 1 + random.between(0, 3) }, () => ({
          article: pick(random, ['lamp', 'chair', 'desk', 'shelf', 'curtain']),
          quantity: 1 + random.between(0, 4),
          price: random.between(0, 50_000) / 100,
        })),
        note: random.between(0, 20) === 0 ? 'Bitte bei den Nachbarn abgeben – <b>danke</b> 🙂' : null,
      }).replace(/"ID(\d+)"/, '$1'),
    }),
  },
  {
    name: 'payments',
    partitions: 3,
    records: 900,
    make: (index, random) => ({
      key: `payment-${index}`,
      value: JSON.stringify({
        order: index,
        amount: random.between(0, 90_000) / 100,
        currency: pick(random, ['EUR', 'USD', 'JPY']),
        card: { brand: pick(random, ['visa', 'mastercard']), last4: String(1_000 + random.between(0, 9_000)) },
        approved: random.between(0, 12) > 0,
      }),
    }),
  },
  {
    name: 'customers',
    partitions: 3,
    records: 400,
    configs: { 'cleanup.policy': 'compact' },
    make: (index, random) => ({
      key: `customer-${index}`,
      value:
        random.between(0, 30) === 0
          ? null
          : JSON.stringify({ id: index, name: `Customer ${index}`, since: 2_010 + (index % 15) }),
    }),
  },
  {
    name: 'web-logs',
    partitions: 4,
    records: 2_000,
    configs: { 'retention.ms': String(7 * 24 * HOUR_MS), 'compression.type': 'zstd' },
    make: (_, random) => ({
      key: null,
      value: `10.0.0.${random.between(0, 250)} GET /articles/${random.between(0, 9_000)} ${pick(random, [200, 200, 200, 304, 404, 500])} ${random.between(0, 900)}ms`,
    }),
  },
  {
    name: 'payments.dead-letters',
    partitions: 1,
    records: 12,
    make: (index) => ({ key: `payment-${index * 7}`, value: '{"order": 7, "amount": "not a number"' }),
  },
  { name: 'empty', partitions: 1, records: 0, make: () => ({ key: null, value: null }) },
];

/**
 * Creates topics with records of the last three days, a group that is behind, and one with a member. The same seed makes the same
 * records, except for their times. Returns a function that ends the member.
 */
export async function createExampleData(port: number, replicas = 1): Promise<() => Promise<void>> {
  const kafka = new KafkaClient([{ host: '127.0.0.1', port }], 'example-data');
  const random = new SeededRandom(19);
  try {
    const topics = examples.map(({ name, partitions, configs = {} }) => ({
      name,
      numPartitions: partitions,
      replicationFactor: replicas,
      assignments: [],
      configs: Object.entries(configs).map(([key, value]) => ({ name: key, value })),
    }));
    await kafka.ask(createTopicsApi, { topics, timeoutMs: 30_000, validateOnly: false }, 5);
    for (const example of examples) await fill(kafka, example, random);
    await registerExamples(kafka);
    await commit(kafka, 'billing', 'orders', 6, 340);
    await commit(kafka, 'billing', 'payments', 3, 250);
    await commit(kafka, 'reports', 'web-logs', 4, 20);
  } finally {
    kafka.close();
  }
  return startMember(port);
}

async function fill(kafka: KafkaClient, example: Example, random: SeededRandom): Promise<void> {
  const now = Date.now();
  const byPartition = Array.from({ length: example.partitions }, (): RecordInput[] => []);
  for (let index = 0; index < example.records; index++) {
    const { key, value } = example.make(index, random);
    const headers = [
      {
        key: 'trace-id',
        value: Buffer.from(
          random
            .between(0, 2 ** 31)
            .toString(16)
            .padStart(16, '0'),
        ),
      },
      { key: 'source', value: Buffer.from(pick(random, ['shop', 'app', 'import'])) },
    ];
    byPartition[random.between(0, example.partitions)]!.push({
      key: key === null ? null : Buffer.from(key),
      value: value === null ? null : Buffer.from(value),
      headers: index % 3 === 0 ? headers : [],
      timestamp: Math.round(now - SPAN_MS * (1 - index / example.records)),
    });
  }
  await Promise.all(
    byPartition.map((records, partition) => sendRecords(kafka, { topic: example.name, partition }, records)),
  );
}

export function commit(
  kafka: KafkaClient,
  groupId: string,
  topic: string,
  partitions: number,
  offset: number,
): Promise<unknown> {
  const committed = Array.from({ length: partitions }, (_, partitionIndex) => ({
    partitionIndex,
    committedOffset: offset,
    committedMetadata: null,
  }));
  const request = { groupId, memberId: '', topics: [{ name: topic, partitions: committed }] };
  return kafka.retry(async () => (await kafka.coordinator(groupId)).ask(offsetCommitApi, request, 8));
}

/** A consumer that has read some records and then waits. */
async function startMember(port: number): Promise<() => Promise<void>> {
  const kafka = new Kafka({ clientId: 'shipping-1', brokers: [`127.0.0.1:${port}`], logLevel: logLevel.NOTHING });
  const consumer = kafka.consumer({ groupId: 'shipping' });
  await consumer.connect();
  await consumer.subscribe({ topic: 'orders', fromBeginning: true });
  const joined = new Promise<void>((resolve) => consumer.on(consumer.events.GROUP_JOIN, () => resolve()));
  await consumer.run({
    eachBatch: async ({ batch, resolveOffset, commitOffsetsIfNecessary, pause }) => {
      resolveOffset(batch.messages[Math.min(99, batch.messages.length - 1)]!.offset);
      await commitOffsetsIfNecessary();
      pause();
    },
  });
  await joined;
  return () => consumer.disconnect();
}
