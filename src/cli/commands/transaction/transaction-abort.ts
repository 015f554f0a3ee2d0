import {
  abortInPartition as abortProducer,
  fenceProducer,
  openProducers,
  type TopicPartition,
  transactionState,
} from '../../../client/index.ts';
import type { GlobalOptions } from '../../connection/session.ts';
import { withKafka } from '../../connection/with-kafka.ts';
import { CommandError } from '../../failure.ts';
import { report } from '../../output/output.ts';
import { noTransactionalId } from './transaction-state.ts';

/** `chronik transaction abort ID` */
export async function abortTransaction(transactionalId: string, options: GlobalOptions): Promise<void> {
  await withKafka(options, async (client) => {
    const transaction = await transactionState(client, transactionalId);
    if (transaction === undefined) throw noTransactionalId(transactionalId);
    if (transaction.state !== 'ONGOING') {
      throw new CommandError(`${transactionalId} has no open transaction: its state is ${transaction.state}`);
    }
    await fenceProducer(client, transaction);
    const { partitions } = transaction;
    // Kafka's protocol cannot fence on condition that a transaction is open, nor does it tell how that one ended.
    const text = `aborted the transaction of ${transactionalId}, unless its producer committed it while this command ran`;
    report(options.output, { aborted: transactionalId, partitions }, text);
  });
}

/** `chronik transaction abort --topic …` */
export async function abortInPartition(
  partition: TopicPartition,
  startOffset: number,
  options: GlobalOptions,
): Promise<void> {
  const place = `${partition.topic}-${partition.partition}`;
  await withKafka(options, async (client) => {
    const producers = await openProducers(client, [partition]);
    const producer = producers.find((each) => each.startOffset === startOffset);
    if (producer === undefined) {
      throw new CommandError(`no open transaction of ${place} starts at offset ${startOffset}`);
    }
    await abortProducer(client, producer);
    const { producerId } = producer;
    const text = `aborted the transaction of producer ${producerId} in ${place} that starts at offset ${startOffset}`;
    report(options.output, { ...partition, startOffset, producerId }, text);
  });
}
