import {
  allTransactions,
  isCoordinated,
  type KafkaClient,
  type OpenProducer,
  openProducers,
  partitionsOf,
  withoutMirrors,
} from '../../../client/index.ts';
import type { GlobalOptions } from '../../connection/session.ts';
import { withKafka } from '../../connection/with-kafka.ts';
import { CommandError } from '../../failure.ts';
import { note, printRecords } from '../../output/output.ts';
import { type WatchOptions, watch } from '../../output/watch.ts';

interface ProducersOptions extends GlobalOptions, WatchOptions {
  readonly partitions?: readonly number[];
}

interface HangingOptions extends GlobalOptions {
  readonly topic?: string;
  /** Minimum time since the last write, in milliseconds. */
  readonly olderThan: number;
}

/** `chronik transaction producers TOPIC` */
export function listOpenProducers(topic: string, options: ProducersOptions): Promise<void> {
  return withKafka(options, (client) =>
    watch(options, async () => {
      const partitions = await partitionsOf(client, [topic]);
      const wanted = partitions.filter(({ partition }) => options.partitions?.includes(partition) ?? true);
      if (wanted.length === 0) throw new CommandError(`${topic} has none of these partitions`);
      const [producers, { transactions }] = await Promise.all([openProducers(client, wanted), allTransactions(client)]);
      const ids = new Map(transactions.map(({ producerId, transactionalId }) => [producerId, transactionalId]));
      const rows = producers.map((producer) => row(producer, ids.get(producer.producerId)));
      printRecords(options.output, rows, COLUMNS);
    }),
  );
}

/** `chronik transaction find-hanging` */
export async function findHanging(options: HangingOptions): Promise<void> {
  await withKafka(options, async (client) => {
    const names = options.topic === undefined ? await allTopics(client) : [options.topic];
    const producers = await openProducers(client, await partitionsOf(client, names));
    const old = producers.filter(({ lastWriteMs }) => Date.now() - lastWriteMs > options.olderThan);
    const hanging = (await hangingAmong(client, await withoutMirrors(client, old))).map(({ producer, id }) =>
      row(producer, id),
    );
    printRecords(options.output, hanging, COLUMNS);
    if (options.output === 'table' && hanging.length > 0) {
      note('abort one with chronik transaction abort --topic TOPIC --partition PARTITION --start-offset START');
    }
  });
}

/** The open transactions that no coordinator will end, with their transactional ids if one knows them. */
export async function hangingAmong(client: KafkaClient, producers: readonly OpenProducer[]) {
  if (producers.length === 0) return [];
  const { transactions, silent } = await allTransactions(client);
  if (silent.length > 0) {
    throw new CommandError(
      `no answer from ${silent.join(', ')}: their transactions could look as if they were hanging`,
    );
  }
  const ids = new Map(transactions.map(({ producerId, transactionalId }) => [producerId, transactionalId]));
  const hanging: { readonly producer: OpenProducer; readonly id: string | undefined }[] = [];
  for (const producer of producers) {
    const id = ids.get(producer.producerId);
    if (id === undefined || !(await isCoordinated(client, id, producer))) hanging.push({ producer, id });
  }
  return hanging;
}

const COLUMNS = [
  'topic',
  'partition',
  'start',
  'transactionalId',
  'producerId',
  'epoch',
  'lastWriteSecondsAgo',
] as const;

function row(producer: OpenProducer, transactionalId: string | undefined) {
  const { topic, partition, startOffset, producerId, producerEpoch, lastWriteMs } = producer;
  const lastWriteSecondsAgo = Math.max(0, Math.round((Date.now() - lastWriteMs) / 1_000));
  return {
    topic,
    partition,
    start: startOffset,
    transactionalId: transactionalId ?? null,
    producerId,
    epoch: producerEpoch,
    lastWriteSecondsAgo,
  };
}

async function allTopics(client: KafkaClient): Promise<string[]> {
  const { topics } = await client.metadata(null);
  return topics.flatMap(({ name }) => name ?? []);
}
