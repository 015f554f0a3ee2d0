import { NO_ITEMS } from '../../base/index.ts';
import type { Offset, TimestampMs } from '../../log/index.ts';
import type { Index } from '../../raft/index.ts';

export interface AppendResult {
  readonly errorCode: number;
  readonly errorMessage: string | null;
  /** Offset of the first record; -1 on error. For a duplicate of an idempotent producer, that of the original. */
  readonly baseOffset: Offset;
  /** Offset of the last record; -1 on error. */
  readonly lastOffset: Offset;
  /** The broker's time if the topic uses LogAppendTime, else -1. */
  readonly logAppendTimeMs: TimestampMs;
  readonly logStartOffset: Offset;
  /** The invalid records (KIP-467); empty unless the error is due to single records. */
  readonly recordErrors: readonly { readonly batchIndex: number; readonly message: string | null }[];
}

/** When an append is acknowledged. 0: at once; 1: when the leader has written it; -1: when a quorum has it on disk. */
export type Acks = 0 | 1 | -1;

/** The part of `AppendOptions` that applies while a batch waits. */
interface WaitOptions {
  readonly acks: Acks;
  readonly origin: 'client' | 'coordinator';
  readonly timeoutMs: number;
  /** When the batch was submitted. Set before it waits. */
  readonly moment?: Moment | undefined;
}

/** Why a batch was refused. */
type Refusal = Pick<AppendResult, 'errorCode' | 'errorMessage' | 'recordErrors'>;

const NOT_REFUSED: Refusal = { errorCode: 0, errorMessage: null, recordErrors: NO_ITEMS };

/** One reading of clocks and disks, which the batches that are appended in the same step share. */
export class Moment {
  isRead = false;
  // Without a first value, V8 keeps a reference to the number, and does not allocate it anew for each reader.
  wallMs!: TimestampMs;
  monotonicMs!: number;
  isAnyDiskFull = false;
}

/**
 * A batch from `Partition.submit` to its result. The same object waits in the partition's queue and carries the result,
 * so that a batch needs no promise.
 */
export abstract class PendingAppend implements AppendResult {
  baseOffset: Offset = -1;
  lastOffset: Offset = -1;
  logAppendTimeMs: TimestampMs = -1;
  logStartOffset: Offset = -1;
  /** One field for the rare case, since each takes eight bytes of every batch. */
  refusal = NOT_REFUSED;

  // For the partition, while the batch waits.
  awaitedIndex: Index = 0;
  options: WaitOptions | undefined;
  next: PendingAppend | undefined;

  get since(): Moment {
    return this.options!.moment!;
  }
  get errorCode(): number {
    return this.refusal.errorCode;
  }
  get errorMessage(): string | null {
    return this.refusal.errorMessage;
  }
  get recordErrors(): AppendResult['recordErrors'] {
    return this.refusal.recordErrors;
  }

  /** Called once, when the result is complete. Runs within a step of Raft: it must neither throw nor use a partition. */
  abstract onSettled(): void;

  settle(result: AppendResult): void {
    const { errorCode, errorMessage, recordErrors } = result;
    this.refusal = { errorCode, errorMessage, recordErrors };
    this.baseOffset = result.baseOffset;
    this.lastOffset = result.lastOffset;
    this.logAppendTimeMs = result.logAppendTimeMs;
    this.logStartOffset = result.logStartOffset;
    this.onSettled();
  }
}

/** For callers that append single batches. */
export class PromisedAppend extends PendingAppend {
  readonly #settled = Promise.withResolvers<AppendResult>();

  get result(): Promise<AppendResult> {
    return this.#settled.promise;
  }

  onSettled(): void {
    const { errorCode, errorMessage, baseOffset, lastOffset, logAppendTimeMs, logStartOffset, recordErrors } = this;
    const offsets = { baseOffset, lastOffset, logAppendTimeMs, logStartOffset };
    this.#settled.resolve({ errorCode, errorMessage, ...offsets, recordErrors });
  }
}
