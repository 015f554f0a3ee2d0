import { HttpError } from '../../../base/index.ts';
import {
  abortInPartition,
  type DescribedTransaction,
  fenceProducer,
  type KafkaClient,
  openProducers,
  transactionState,
} from '../../../client/index.ts';
import type { WebServices } from '../../api/index.ts';
import { chronikCommand, counted, listed } from '../preview.ts';
import type { ClusterSnapshot } from '../snapshot/index.ts';
import { roughly } from '../words.ts';
import { type OpenPartition, openPartitions } from './open-transactions.ts';

/** Where a hanging transaction is. */
export interface HangingPlace {
  readonly topic: string;
  readonly partition: number;
  readonly startOffset: number;
}

/** Aborts the open transaction of a transactional id, or previews that. */
export async function abortById(
  { kafka: client, node }: WebServices,
  snapshot: ClusterSnapshot,
  id: string,
  dryRun: boolean,
) {
  const transaction = await transactionState(client, id);
  if (transaction === undefined) throw new HttpError(404, `there is no transactional id ${id}`);
  if (transaction.state !== 'ONGOING')
    throw new HttpError(409, `${id} has no open transaction: its state is ${transaction.state}`);
  if (!dryRun) {
    await fenceProducer(client, transaction);
    return { aborted: id };
  }
  return {
    effects: [
      `The transaction of ${id} is aborted, which has been open for ${roughly(transaction.openMs ?? 0)}`,
      ...(await partitionEffects(client, snapshot, transaction)),
      'Its producer is fenced: it gets an error with its next request, and has to start again',
    ],
    command: chronikCommand(node.facts, 'transaction', 'abort', id),
  };
}

async function partitionEffects(
  client: KafkaClient,
  snapshot: ClusterSnapshot,
  { partitions, producerId }: DescribedTransaction,
): Promise<string[]> {
  if (partitions.length === 0) return [];
  const open = openPartitions(await openProducers(client, partitions), snapshot);
  return effectsOn(open.filter((each) => each.producerId === producerId));
}

/** Aborts a hanging transaction in one partition, or previews that. */
export async function abortHanging(
  { kafka: client, node }: WebServices,
  snapshot: ClusterSnapshot,
  place: HangingPlace,
  dryRun: boolean,
) {
  const { topic, partition, startOffset } = place;
  const producers = await openProducers(client, [{ topic, partition }]);
  const producer = producers.find((each) => each.startOffset === startOffset);
  if (producer === undefined)
    throw new HttpError(404, `no open transaction of ${topic}-${partition} starts at offset ${startOffset}`);
  if (!dryRun) {
    await abortInPartition(client, producer);
    return { aborted: place };
  }
  const open = openPartitions(producers, snapshot).filter((each) => each.startOffset === startOffset);
  return {
    effects: [
      `The transaction of producer ${producer.producerId} in ${topic}-${partition} is aborted, without a write for ${roughly(Date.now() - producer.lastWriteMs)}`,
      ...effectsOn(open),
    ],
    command: chronikCommand(
      node.facts,
      ...['transaction', 'abort', '--topic', topic, '--partition', partition, '--start-offset', startOffset],
    ),
  };
}

function effectsOn(open: readonly OpenPartition[]): string[] {
  if (open.length === 0) return [];
  const names = open.map(({ topic, partition }) => `${topic}-${partition}`);
  const held = open.filter(({ isHoldingBack }) => isHoldingBack);
  const groups = [...new Set(held.flatMap(({ waitingGroups }) => waitingGroups))];
  const records = held.reduce((sum, each) => sum + (each.records ?? 0), 0);
  return [
    `Consumers of committed records never get what it has written to ${listed(names)}`,
    ...(held.length === 0
      ? []
      : [
          `They get the ${counted(records, 'record')} that wait behind it, as far as no other transaction is open${groups.length === 0 ? '' : `; ${listed(groups)} ${groups.length === 1 ? 'has' : 'have'} read up to there`}`,
        ]),
  ];
}
