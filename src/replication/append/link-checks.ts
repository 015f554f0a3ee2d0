import type { PartitionLog } from '../../log/index.ts';
import { batchHeader, ErrorCode } from '../../protocol/index.ts';
import type { AppendOptions } from '../types.ts';
import type { WaitEnd } from './producer-waits.ts';

const READ_ONLY: WaitEnd = {
  errorCode: ErrorCode.POLICY_VIOLATION,
  errorMessage: 'the topic is the copy of a link and read-only; write to its source, or run "chronik link promote"',
};
/** All clients retry this error, and keep their sequence numbers. */
const PROMOTING: WaitEnd = {
  errorCode: ErrorCode.NOT_ENOUGH_REPLICAS,
  errorMessage: 'the topic is the copy of a link and is being promoted; try again',
};
const FENCED: WaitEnd = { errorCode: ErrorCode.POLICY_VIOLATION, errorMessage: 'the copy was promoted' };
const COPIED_TRANSACTION: WaitEnd = {
  errorCode: ErrorCode.POLICY_VIOLATION,
  errorMessage: 'the transaction is a copy, and only its source decides how it ends',
};

/** Checks a batch for a link's mirror partition; undefined: append it. See {@link markerVerdict} for 'needless'. */
export function linkVerdict(
  records: Buffer,
  options: AppendOptions,
  log: PartitionLog,
  isPromoting: boolean,
): WaitEnd | 'needless' | undefined {
  const isFenced = log.linkNote?.fence !== undefined;
  if (options.isMirrored === true) return isFenced ? FENCED : undefined;
  if (isOwnMarker(records, options)) return isFenced ? undefined : markerVerdict(records, log);
  return isFenced || isPromoting ? PROMOTING : READ_ONLY;
}

/**
 * Checks a marker of this cluster for a read-only copy, where it would take an offset of the source. That of a
 * coordinator is 'needless', since its transaction can have no records here. That of an administrator, for a copied
 * transaction, is refused. A coordinator would repeat a refused marker, but mirrors have foreign producer ids, and a
 * restore ends its transactions.
 */
export function markerVerdict(records: Buffer, log: PartitionLog): WaitEnd | 'needless' {
  const producer = log.producers.find(batchHeader.exactProducerId(records, 0));
  return producer === undefined || producer.currentTxnStartOffset === -1 ? 'needless' : COPIED_TRANSACTION;
}

/** Whether the batch is a marker of this cluster's transaction coordinator, and not the copy of another log's. */
export function isOwnMarker(records: Buffer, { origin, baseOffset }: AppendOptions): boolean {
  return origin === 'coordinator' && baseOffset === undefined && batchHeader.isControl(records, 0);
}
