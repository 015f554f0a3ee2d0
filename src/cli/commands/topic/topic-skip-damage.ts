import { counted } from '../../../base/index.ts';
import { chosenPartitions, type DamageAnswer, findDamage, skipDamage } from '../../../client/index.ts';
import { CONSUMER_OFFSETS, SHARE_GROUP_STATE, TRANSACTION_STATE } from '../../../metadata/index.ts';
import type { GlobalOptions } from '../../connection/session.ts';
import { withKafka } from '../../connection/with-kafka.ts';
import { note, printRecords } from '../../output/output.ts';
import { confirm } from './topic-delete-records.ts';

/** For topics whose records are a state, which goes back in time without some of them. */
const CONSEQUENCES: ReadonlyMap<string, string> = new Map([
  [
    CONSUMER_OFFSETS,
    'Groups of this partition may go back to older offsets or lose them, and deleted groups may return. Check them with: chronik group describe',
  ],
  [
    TRANSACTION_STATE,
    'Transactions of this partition may stay open, or be aborted after a part was committed. Restart their producers, then run: chronik transaction find-hanging --older-than 0s',
  ],
  [SHARE_GROUP_STATE, 'Share groups of this partition may get records again, or lose their position.'],
]);
const OF_COMPACTED = 'The topic is compacted: keys may go back to older values or vanish, and deleted keys may return.';

export interface SkipDamageOptions extends GlobalOptions {
  readonly dryRun?: boolean;
  readonly yes?: boolean;
}

/** `chronik topic skip-damage NAME PARTITION` */
export async function skipDamaged(topic: string, partition: number, options: SkipDamageOptions): Promise<void> {
  const name = `${topic}-${partition}`;
  const show = ({ lost }: DamageAnswer): void =>
    printRecords(options.output, lost, ['topic', 'partition', 'firstOffset', 'lastOffset', 'offsets']);
  await withKafka(options, async (client) => {
    await chosenPartitions(client, topic, [partition]);
    const found = await findDamage(client, { topic, partition });
    if (found.lost.length === 0) {
      if (options.output === 'json') show(found);
      note(`${name} has no damaged records`);
      return;
    }
    const asks = options.dryRun !== true && options.yes !== true;
    if (options.dryRun === true || (asks && options.output === 'table')) show(found);
    const consequence = CONSEQUENCES.get(topic) ?? (found.isCompacted ? OF_COMPACTED : undefined);
    if (consequence !== undefined) note(consequence);
    if (options.dryRun === true) return note(`${offsetsOf(found)} would be given up (--dry-run)`);
    if (asks) await confirm(`give up ${offsetsOf(found)} of ${name} for good?`);
    const skipped = await skipDamage(client, { topic, partition });
    if (skipped.error === undefined || skipped.lost.length > 0) show(skipped);
    if (skipped.error !== undefined) throw skipped.error;
    note(`gave up ${offsetsOf(skipped)} of ${name}; its consumers can go on`);
  });
}

function offsetsOf({ lost }: DamageAnswer): string {
  const count = lost.reduce((sum, { offsets }) => sum + offsets, 0);
  return counted(count, 'offset');
}
