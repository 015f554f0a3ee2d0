import { type Clock, counted, type Logger, sleep } from '../../base/index.ts';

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
  /** The writer has caught up since the request, or has failed. */
  readonly isOver: boolean;
  /** Null if it is unknown. */
  readonly lagRecords: number | null;
}

interface Parts {
  /** Undefined if no node writes the table, or that node does not respond. */
  readonly ask: (isFirst: boolean) => Promise<FlushState | undefined>;
  readonly clock: Clock;
  readonly logger: Pick<Logger, 'warn'>;
}

/** Has a table's waiting records written before `remove` deletes its topic, and logs those that are left. */
export async function flushAndDelete(
  topic: string,
  waitMs: number,
  remove: () => Promise<void>,
  { ask, clock, logger }: Parts,
): Promise<void> {
  const endMs = clock.monotonicMs() + Math.min(waitMs, FLUSH_MS);
  let state = await ask(true);
  while (state?.isOver === false && clock.monotonicMs() < endMs) {
    await sleep(clock, POLL_MS);
    state = await ask(false);
  }
  await remove();
  const lag = state?.lagRecords ?? null;
  if (lag === 0 && state!.isOver) return;
  const lost = lag === null || lag === 0 ? 'may lack its last records' : `lacks ${counted(lag, 'waiting record')}`;
  logger.warn({ topic }, `${topic} is deleted, and its Iceberg table ${lost}: the writer has failed or was too slow`);
}
