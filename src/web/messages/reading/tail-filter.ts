import { setTimeout as sleep } from 'node:timers/promises';
import { LongSteps } from '../../../base/index.ts';
import type { FairLimiter, UserName } from '../../api/index.ts';
import type { FilterMatcher } from '../filter/make-filter.ts';
import type { FoundRecord } from './found-record.ts';

/**
 * The filters of tails run on the thread that serves all requests. So users take turns, and a full turn is followed by a
 * pause of its length.
 */
export async function filteredInTurns(
  matcher: Pick<FilterMatcher, 'match'>,
  records: readonly FoundRecord[],
  { turns, user, signal }: { readonly turns: FairLimiter; readonly user: UserName; readonly signal: AbortSignal },
): Promise<FoundRecord[]> {
  const matching: FoundRecord[] = [];
  let at = 0;
  const turn = async (): Promise<void> => {
    const step = new LongSteps();
    while (at < records.length && !signal.aborted) {
      const found = records[at++]!;
      if (await matcher.match(found.record, found.partition)) matching.push(found);
      if (step.isOver) return sleep(step.usedMs);
    }
  };
  while (at < records.length && !signal.aborted) await turns.run(user, turn);
  return matching;
}
