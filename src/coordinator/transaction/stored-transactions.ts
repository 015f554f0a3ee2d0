import type { ActiveProducer, LogId, Offset, ProducerId, TimestampMs } from '../../log/index.ts';
import { buildBatch, type RecordInput } from '../../protocol/index.ts';
import { smallWriter } from '../runtime/index.ts';
import { eachStoredRecord } from '../stored-records.ts';
import {
  hasPartition,
  NONE,
  PRODUCER_EPOCH_MAX,
  type ProducerIdentity,
  type Transaction,
  TransactionState,
} from './core/model.ts';
import { transactionCodec } from './record-codec.ts';

/** A batch of tombstones ends after keys of this size. */
const TOMBSTONES_BYTES_MAX = 256 * 1024;

/** The surviving log of a partition. */
export interface StoredLog extends LogId {
  /** The log has every record that was ever committed in its partition. */
  readonly isComplete: boolean;
}

/** How a recovery ends a transaction that is open in a partition. */
export interface TransactionOutcome {
  readonly producer: ActiveProducer;
  /** Undefined if no surviving record names the producer. */
  readonly transactionalId: string | undefined;
  readonly commits: boolean;
}

/** What the coordinator has stored about a producer that has an open transaction in some partition. */
interface Evidence {
  readonly transactionalId: string;
  /** The producer's last record. */
  latest: Transaction;
  /** The log of `latest` is complete, so no later record was lost. */
  isLast: boolean;
  /** Epochs in which a transaction of protocol 2 was committed. */
  readonly committed: Set<number>;
  /** Epochs in which a transaction was aborted. */
  readonly aborted: Set<number>;
}

/**
 * Decides open transactions from the logs of `__transaction_state`, while no coordinator runs. Those logs and the
 * partitions may each end at another moment, so the coordinator's last transaction need not be the open one.
 */
export class StoredTransactions {
  /** The producers and epochs that have an open transaction. Nothing is kept about others. */
  readonly #open: ReadonlyMap<ProducerId, readonly ActiveProducer[]>;
  readonly #evidence = new Map<ProducerId, Evidence>();
  /** The transactional ids with their producer ids, by partition of `__transaction_state`. */
  readonly #ids = new Map<number, Map<string, ProducerId>>();

  constructor(open: readonly ActiveProducer[]) {
    this.#open = Map.groupBy(open, ({ producerId }) => producerId);
  }

  /** Applies batches of `__transaction_state`. The replica knew that those below `committedOffset` are committed. */
  add({ partition, isComplete }: StoredLog, committedOffset: Offset, batches: Buffer): void {
    const ids = this.#ids.getOrInsertComputed(partition, () => new Map<string, ProducerId>());
    eachStoredRecord(batches, (key, bytes, offset) => {
      const record = transactionCodec.decode(key, bytes);
      if (record === undefined) return;
      const { transactionalId, value } = record;
      if (value === null) {
        this.#evidence.delete(ids.get(transactionalId) ?? NONE);
        ids.delete(transactionalId);
      } else {
        ids.set(transactionalId, value.producerId);
        this.#note(transactionalId, value, isComplete, isComplete || offset < committedOffset);
      }
    });
  }

  /** Ends all open transactions of a log. Commits one only if the stored records prove that this very one was committed. */
  outcomesIn(log: StoredLog, open: readonly ActiveProducer[]): TransactionOutcome[] {
    return open.map((producer) => {
      const evidence = this.#evidence.get(producer.producerId);
      const commits = evidence !== undefined && isProven(evidence, log, producer.producerEpoch);
      return { producer, transactionalId: evidence?.transactionalId, commits };
    });
  }

  /**
   * Batches that delete the transactional ids of a partition of `__transaction_state`. Their producers then get new
   * ids, because partitions may know later epochs of the old ones than the coordinator does.
   */
  tombstones(partition: number, timestamp: TimestampMs): Buffer[] {
    const writer = smallWriter();
    const batches: RecordInput[][] = [];
    let bytes = TOMBSTONES_BYTES_MAX;
    for (const transactionalId of this.#ids.get(partition)?.keys() ?? []) {
      if (bytes >= TOMBSTONES_BYTES_MAX) {
        batches.push([]);
        bytes = 0;
      }
      const { key } = transactionCodec.encode({ transactionalId, value: null }, writer);
      batches.at(-1)!.push({ key, value: null, timestamp });
      bytes += key.length;
    }
    return batches.map((records) => buildBatch(records));
  }

  #note(transactionalId: string, latest: Transaction, isLast: boolean, isCommitted: boolean): void {
    const { state, clientVersion } = latest;
    const { producerId, producerEpoch } = writerOf(latest);
    const open = this.#open.get(producerId);
    if (open === undefined) return;
    const known = this.#evidence.get(producerId) ?? { transactionalId, committed: new Set(), aborted: new Set() };
    const evidence: Evidence = { ...known, latest, isLast };
    this.#evidence.set(producerId, evidence);
    if (!open.some((producer) => producer.producerEpoch === producerEpoch)) return;
    // Another leader may have replaced a decision that was not committed. CompleteCommit follows only a committed one.
    const commits =
      state === TransactionState.CompleteCommit || (state === TransactionState.PrepareCommit && isCommitted);
    if (commits && clientVersion === 2) evidence.committed.add(producerEpoch);
    if (state === TransactionState.PrepareAbort || state === TransactionState.CompleteAbort) {
      evidence.aborted.add(producerEpoch);
    }
  }
}

function isProven({ latest, isLast, committed, aborted }: Evidence, log: StoredLog, epoch: number): boolean {
  // With protocol 2, an epoch has one transaction, unless the client has used protocol 1 in it before.
  if (committed.has(epoch) && !aborted.has(epoch)) return true;
  // With protocol 1, all transactions of a producer have one epoch. Only if neither log lacks anything is the
  // coordinator's last transaction the open one.
  return (
    isLast &&
    log.isComplete &&
    latest.state === TransactionState.PrepareCommit &&
    writerOf(latest).producerEpoch === epoch &&
    hasPartition(latest.partitions, log.topic, log.partition)
  );
}

/** The id and epoch in the batches of the transaction that a record describes. Protocol 2 raises the epoch at its end. */
function writerOf(transaction: Transaction): ProducerIdentity {
  const { state, clientVersion, producerId, producerEpoch, previousProducerId } = transaction;
  const isDecided = state !== TransactionState.Empty && state !== TransactionState.Ongoing;
  if (!isDecided || clientVersion !== 2) return { producerId, producerEpoch };
  if (producerEpoch > 0) return { producerId, producerEpoch: producerEpoch - 1 };
  return { producerId: previousProducerId, producerEpoch: PRODUCER_EPOCH_MAX };
}
