import type { AffectedTransaction } from '../../../recovery-points/index.ts';

/** Maximum number of transactions listed for each state; JSON output has all. */
const NAMED_MAX = 10;

const EXPLANATIONS: Readonly<Record<AffectedTransaction['state'], string>> = {
  hidden:
    'These committed transactions were not complete in the copy, and are aborted in these partitions (where compaction has removed the values that they replaced, their keys have older values or none)',
  unverified:
    'These committed transactions are visible, but release 0.2 did not record whether the copy has all their records',
  split:
    'These committed transactions are visible, but may also have written to a partition that lacks its newest records, or to a lost object (only the last ones of each partition are known)',
};

/** Returns a sentence for each kind of transaction that is, or may be, incomplete after a restore. */
export function transactionNotes(transactions: readonly AffectedTransaction[]): string[] {
  return [...Map.groupBy(transactions, ({ state }) => state)].map(([state, all]) => {
    const named = all
      .slice(0, NAMED_MAX)
      .map((each) => `producer ${each.producerId} in ${each.topic}-${each.partition} from offset ${each.firstOffset}`);
    const more = all.length > NAMED_MAX ? `, and ${all.length - NAMED_MAX} more, which --output json lists` : '';
    return `${EXPLANATIONS[state]}: ${named.join(', ')}${more}.`;
  });
}
