import { ErrorCode } from '../../../protocol/index.ts';

/** Maps PRODUCER_FENCED to its older equivalent for clients that do not know it (KIP-588). */
export function clientErrorOf(errorCode: number, knowsFenced: boolean): number {
  return errorCode === ErrorCode.PRODUCER_FENCED && !knowsFenced ? ErrorCode.INVALID_PRODUCER_EPOCH : errorCode;
}
