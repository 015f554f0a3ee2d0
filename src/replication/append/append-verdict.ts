import type { Offset, TimestampMs } from '../../log/index.ts';
import type { Index } from '../../raft/index.ts';
import type { AppendResult } from '../types.ts';

/** Result of a rejected append. The partition adds `logStartOffset` where Kafka returns it. */
export type Refusal = Omit<AppendResult, 'logStartOffset'> & { readonly logStartOffset?: Offset };

export type AppendVerdict =
  | { readonly kind: 'refused'; readonly result: Refusal }
  | {
      readonly kind: 'duplicate';
      readonly baseOffset: Offset;
      readonly lastOffset: Offset;
      readonly lastIndex: Index;
      readonly appendTimeMs: TimestampMs;
    }
  | {
      readonly kind: 'accepted';
      /** Stored in place of the batch, if the topic has another codec. */
      readonly recompressed: Buffer | undefined;
      readonly appendTimeMs: TimestampMs;
    };

/** Result that rejects the whole batch. */
export function refused(
  errorCode: number,
  errorMessage: string,
  recordErrors: AppendResult['recordErrors'] = [],
): Refusal {
  return { errorCode, errorMessage, baseOffset: -1, lastOffset: -1, logAppendTimeMs: -1, recordErrors };
}

/** Rejects a batch for an error that Kafka detects before it accesses the log: there is no log start offset then. */
export function refusedEarly(errorCode: number, errorMessage: string): AppendVerdict {
  return { kind: 'refused', result: { ...refused(errorCode, errorMessage), logStartOffset: -1 } };
}

/** Rejects the batch; the response has the log start offset. */
export function refuse(
  errorCode: number,
  errorMessage: string,
  recordErrors: AppendResult['recordErrors'] = [],
): AppendVerdict {
  return { kind: 'refused', result: refused(errorCode, errorMessage, recordErrors) };
}
