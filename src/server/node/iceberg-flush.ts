import { type Clock, counted, sleep } from '../../base/index.ts';
import { ApiError } from '../../metadata/index.ts';
import { ErrorCode } from '../../protocol/index.ts';

const POLL_MS = 100;
/** Clients wait about 30 seconds for a deletion. */
const FLUSH_MS = 10_000;

/** Asks for a table's waiting records to be written. Repeating it without `isFirst` returns the progress. */
export interface FlushRequest {
  readonly topicId: string;
  readonly isFirst: boolean;
}

/** What the node that writes a table answers. */
export interface FlushState {
  /** The writer has caught up since the request. */
  readonly isOver: boolean;
  /** Null if it is unknown. */
  readonly lagRecords: number | null;
}

interface Parts {
  /** Undefined if no node writes the table, or that node does not respond. */
  readonly ask: (isFirst: boolean) => Promise<FlushState | undefined>;
  readonly clock: Clock;
}

/** Has a table's waiting records written before `remove` deletes its topic. Rejects with ApiError if some are left. */
export async function flushAndDelete(
  topic: string,
  waitMs: number,
  remove: () => Promise<void>,
  { ask, clock }: Parts,
): Promise<void> {
  const endMs = clock.monotonicMs() + Math.min(waitMs, FLUSH_MS);
  let state = await ask(true);
  while (state?.isOver === false && clock.monotonicMs() < endMs) {
    await sleep(clock, POLL_MS);
    state = await ask(false);
  }
  if (state?.isOver === true) return remove();
  const lag = state?.lagRecords ?? null;
  const lacks = lag === null || lag === 0 ? 'may lack its last records' : `lacks ${counted(lag, 'waiting record')}`;
  throw new ApiError(
    ErrorCode.POLICY_VIOLATION,
    `${topic} is not deleted, because its Iceberg table ${lacks}. Try again when \`chronik iceberg status\` shows no lag, or set iceberg.enable=false to give up these records.`,
  );
}
