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

/**
 * Checks a batch for a link's mirror partition; undefined: append it. 'needless': a marker of this cluster's
 * coordinator before the fence. Its transaction can have no records here, and the marker would take an offset of the
 * source.
 */
export function linkVerdict(
  records: Buffer,
  options: AppendOptions,
  log: PartitionLog,
  isPromoting: boolean,
): WaitEnd | 'needless' | undefined {
  const isFenced = log.linkNote?.fence !== undefined;
  if (options.isMirrored === true) return isFenced ? FENCED : undefined;
  if (isOwnMarker(records, options)) return isFenced ? undefined : 'needless';
  return isFenced || isPromoting ? PROMOTING : READ_ONLY;
}

/** Whether the batch is a marker of this cluster's transaction coordinator, and not the copy of another log's. */
export function isOwnMarker(records: Buffer, { origin, baseOffset }: AppendOptions): boolean {
  return origin === 'coordinator' && baseOffset === undefined && batchHeader.isControl(records, 0);
}
