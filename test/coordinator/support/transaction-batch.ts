import { smallWriter } from '../../../src/coordinator/runtime/index.ts';
import type { TransactionRecord } from '../../../src/coordinator/transaction/core/index.ts';
import { transactionCodec } from '../../../src/coordinator/transaction/record-codec.ts';
import { buildBatch } from '../../../src/protocol/index.ts';

/** A batch of `__transaction_state`. */
export function transactionBatch(records: readonly TransactionRecord[]): Buffer {
  return buildBatch(records.map((record) => transactionCodec.encode(record, smallWriter())));
}
