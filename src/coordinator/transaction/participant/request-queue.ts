import { NodeRequestError, type NodeRequests } from '../../../api/index.ts';
import { addPartitionsToTxnApi } from '../../../protocol/generated/add-partitions-to-txn.ts';
import {
  type AddPartitionsToTxnRequestAddPartitionsToTxnTransactionInput,
  type AddPartitionsToTxnResponse,
  ErrorCode,
} from '../../../protocol/index.ts';
import type { AddPartitionsCommand, TransactionPartition } from './types.ts';

const VERSION = 5;
/**
 * The coordinator responds only when it has a result for every transaction in a request. Below this limit, each
 * transaction gets its own request, so that none waits for another. Further ones wait and share the next.
 */
const REQUESTS_IN_FLIGHT_MAX = 16;
const TRANSACTIONS_PER_REQUEST_MAX = 1_000;
/** Applies only to a node that is alive but does not respond; a broken connection is detected sooner. */
const TIMEOUT_MS = 10_000;

interface Call {
  readonly partitions: readonly TransactionPartition[];
  readonly resolve: (errorCode: number) => void;
}

/** The calls for one transaction that share an entry of a request. */
interface Entry {
  readonly command: AddPartitionsCommand;
  readonly calls: Call[];
}

/** The AddPartitionsToTxn requests to one node. Each request in progress of a client has one call here at most. */
export class RequestQueue {
  readonly #nodeId: number;
  readonly #nodeRequests: NodeRequests;
  readonly #waiting = new Map<string, Entry>();
  #inFlight = 0;
  #isFlushPlanned = false;

  constructor(nodeId: number, nodeRequests: NodeRequests) {
    this.#nodeId = nodeId;
    this.#nodeRequests = nodeRequests;
  }

  get isIdle(): boolean {
    return this.#inFlight === 0 && this.#waiting.size === 0;
  }

  /**
   * Resolves with the coordinator's first error for the partitions, or with NETWORK_EXCEPTION if it did not respond.
   */
  add(command: AddPartitionsCommand): Promise<number> {
    const { transactionalId, producerId, producerEpoch, verifyOnly, partitions } = command;
    return new Promise((resolve) => {
      const key = `${producerId}/${producerEpoch}/${verifyOnly}/${transactionalId}`;
      const entry = this.#waiting.get(key);
      if (entry === undefined) this.#waiting.set(key, { command, calls: [{ partitions, resolve }] });
      else entry.calls.push({ partitions, resolve });
      this.#planFlush();
    });
  }

  /** Sends at the end of the turn of the event loop, so that the partitions of one client request are together. */
  #planFlush(): void {
    if (this.#isFlushPlanned) return;
    this.#isFlushPlanned = true;
    queueMicrotask(() => {
      this.#isFlushPlanned = false;
      this.#flush();
    });
  }

  #flush(): void {
    while (this.#waiting.size > 0 && this.#inFlight < REQUESTS_IN_FLIGHT_MAX) {
      const isLast = this.#inFlight === REQUESTS_IN_FLIGHT_MAX - 1;
      this.#inFlight += 1;
      this.#send(this.#take(isLast ? TRANSACTIONS_PER_REQUEST_MAX : 1)).then(() => {
        this.#inFlight -= 1;
        this.#flush();
      });
    }
  }

  /** A request names each transactional id once, because the response tells the results apart by it. */
  #take(countMax: number): ReadonlyMap<string, Entry> {
    const taken = new Map<string, Entry>();
    for (const [key, entry] of this.#waiting) {
      if (taken.size === countMax) break;
      const { transactionalId } = entry.command;
      if (taken.has(transactionalId)) continue;
      taken.set(transactionalId, entry);
      this.#waiting.delete(key);
    }
    return taken;
  }

  async #send(entries: ReadonlyMap<string, Entry>): Promise<void> {
    const transactions = [...entries.values()].map(transactionOf);
    const answer = await this.#nodeRequests
      .send(this.#nodeId, addPartitionsToTxnApi, VERSION, { transactions }, TIMEOUT_MS)
      .catch((error: unknown) => {
        if (error instanceof NodeRequestError) return undefined;
        throw error;
      });
    for (const [transactionalId, { calls }] of entries) {
      const errors = answer === undefined ? undefined : errorsOf(answer, transactionalId);
      for (const { partitions, resolve } of calls) {
        resolve(errors === undefined ? ErrorCode.NETWORK_EXCEPTION : firstError(errors, partitions));
      }
    }
  }
}

function transactionOf({ command, calls }: Entry): AddPartitionsToTxnRequestAddPartitionsToTxnTransactionInput {
  const topics = new Map<string, Set<number>>();
  for (const { topic, partition } of calls.flatMap((call) => call.partitions)) {
    const partitions = topics.get(topic);
    if (partitions === undefined) topics.set(topic, new Set([partition]));
    else partitions.add(partition);
  }
  const { transactionalId, producerId, producerEpoch, verifyOnly } = command;
  return {
    transactionalId,
    producerId,
    producerEpoch,
    verifyOnly,
    topics: [...topics].map(([name, partitions]) => ({ name, partitions: [...partitions] })),
  };
}

/** Returns the error code of a partition in the response. */
type PartitionErrors = (partition: TransactionPartition) => number;

function errorsOf(answer: AddPartitionsToTxnResponse, transactionalId: string): PartitionErrors {
  const { errorCode, resultsByTransaction } = answer;
  if (errorCode !== ErrorCode.NONE) return () => errorCode;
  const topics = resultsByTransaction.find((result) => result.transactionalId === transactionalId)?.topicResults ?? [];
  const codes = new Map(
    topics.flatMap(({ name, resultsByPartition }) =>
      resultsByPartition.map((result) => [`${name}/${result.partitionIndex}`, result.partitionErrorCode] as const),
    ),
  );
  return ({ topic, partition }) => codes.get(`${topic}/${partition}`) ?? ErrorCode.UNKNOWN_SERVER_ERROR;
}

/** Prefers a partition's own error to OPERATION_NOT_ATTEMPTED, which another partition's error causes. */
function firstError(errorOf: PartitionErrors, partitions: readonly TransactionPartition[]): number {
  const errors = partitions.map(errorOf).filter((errorCode) => errorCode !== ErrorCode.NONE);
  return errors.find((errorCode) => errorCode !== ErrorCode.OPERATION_NOT_ATTEMPTED) ?? errors[0] ?? ErrorCode.NONE;
}
