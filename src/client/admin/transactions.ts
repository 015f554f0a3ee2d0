import {
  type DescribeTransactionsResponseTransactionState,
  describeTransactionsApi,
} from '../../protocol/generated/describe-transactions.ts';
import { initProducerIdApi } from '../../protocol/generated/init-producer-id.ts';
import { listTransactionsApi } from '../../protocol/generated/list-transactions.ts';
import { ErrorCode } from '../../protocol/index.ts';
import type { KafkaConnection } from '../connection/broker-connection.ts';
import { KafkaError } from '../errors.ts';
import { stateName } from '../groups/group-model.ts';
import { type KafkaClient, KeyType } from '../kafka-client.ts';
import type { TopicPartition } from '../partitions/partition-offsets.ts';

const { NONE, TRANSACTIONAL_ID_NOT_FOUND } = ErrorCode;

export interface ListedTransaction {
  readonly [field: string]: string | number;
  readonly transactionalId: string;
  /** The state in capitals, such as ONGOING or COMPLETE_COMMIT. */
  readonly state: string;
  readonly producerId: number;
  /** Node id of the transaction's coordinator. */
  readonly node: number;
}

export interface DescribedTransaction {
  readonly transactionalId: string;
  readonly state: string;
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly timeoutMs: number;
  /** Null without an open transaction. */
  readonly openMs: number | null;
  readonly partitions: readonly TopicPartition[];
}

/** Lists the transactions of all brokers. `silent` names the brokers that did not respond. */
export async function allTransactions(
  client: KafkaClient,
  olderThanMs = -1,
): Promise<{ transactions: readonly ListedTransaction[]; silent: readonly string[] }> {
  const found = new Map<string, ListedTransaction>();
  let silent: string[] = [];
  const ask = async (): Promise<void> => {
    const { brokers, topics } = await client.metadata(['__transaction_state']);
    const answers = await Promise.allSettled(
      brokers.map(async (broker) => {
        const request = { stateFilters: [], producerIdFilters: [], durationFilter: olderThanMs };
        const answer = await (await client.broker(broker)).ask(listTransactionsApi, request);
        if (answer.errorCode !== NONE) throw new KafkaError(answer.errorCode);
        for (const { transactionalId, transactionState, producerId } of answer.transactionStates) {
          const state = stateName(transactionState);
          found.set(transactionalId, { transactionalId, state, producerId, node: broker.nodeId });
        }
      }),
    );
    silent = brokers.filter((_, index) => answers[index]!.status === 'rejected').map(({ nodeId }) => `node ${nodeId}`);
    const failure = answers.find((answer) => answer.status === 'rejected');
    if (failure !== undefined) throw failure.reason;
    // Brokers omit the transactions of an offline partition without an error.
    const offline = topics[0]?.partitions.find(({ leaderId }) => leaderId < 0);
    if (offline === undefined) return;
    const name = `${topics[0]!.name}-${offline.partitionIndex}`;
    silent = [`the leader of ${name}`];
    throw new KafkaError(ErrorCode.COORDINATOR_NOT_AVAILABLE, `${name} has no leader; start its nodes`);
  };
  await client.retry(ask).catch((error: unknown) => {
    if (silent.length === 0 || found.size === 0) throw error;
  });
  const transactions = [...found.values()].sort((a, b) => (a.transactionalId < b.transactionalId ? -1 : 1));
  return { transactions, silent };
}

/** The state of a transactional id; undefined if there is none of that name. */
export function transactionState(client: KafkaClient, id: string): Promise<DescribedTransaction | undefined> {
  return client.retry(async () => {
    const coordinator = await client.coordinator(id, KeyType.Transaction);
    const { transactionStates } = await coordinator.ask(describeTransactionsApi, { transactionalIds: [id] });
    const described = transactionStates[0]!;
    if (described.errorCode === TRANSACTIONAL_ID_NOT_FOUND) return undefined;
    if (described.errorCode !== NONE) throw new KafkaError(described.errorCode);
    return describedTransaction(described);
  });
}

/** Describes several transactional ids of one coordinator. Omits ids for which it returns an error. */
export async function transactionStates(
  coordinator: KafkaConnection,
  ids: readonly string[],
): Promise<DescribedTransaction[]> {
  const { transactionStates: states } = await coordinator.ask(describeTransactionsApi, { transactionalIds: ids });
  return states.filter(({ errorCode }) => errorCode === NONE).map(describedTransaction);
}

function describedTransaction(described: DescribeTransactionsResponseTransactionState): DescribedTransaction {
  const state = stateName(described.transactionState);
  const isOpen = state === 'ONGOING' || state.startsWith('PREPARE');
  return {
    transactionalId: described.transactionalId,
    state,
    producerId: described.producerId,
    producerEpoch: described.producerEpoch,
    timeoutMs: described.transactionTimeoutMs,
    openMs: isOpen ? Math.max(0, Date.now() - described.transactionStartTimeMs) : null,
    partitions: described.topics.flatMap(({ topic, partitions }) =>
      partitions.map((partition) => ({ topic, partition })),
    ),
  };
}

/** Starts a producer with the same id, which ends the transaction and fences the present producer. */
export function fenceProducer(
  client: KafkaClient,
  { transactionalId, timeoutMs }: DescribedTransaction,
): Promise<void> {
  return client.retry(async () => {
    const coordinator = await client.coordinator(transactionalId, KeyType.Transaction);
    const request = { transactionalId, transactionTimeoutMs: timeoutMs };
    const { errorCode } = await coordinator.ask(initProducerIdApi, request);
    if (errorCode !== NONE) throw new KafkaError(errorCode, undefined, transactionalId);
  });
}
