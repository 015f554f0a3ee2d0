import { SHARE_GROUP_STATE, TRANSACTION_STATE } from '../../../metadata/index.ts';

const HANGING_TRANSACTIONS = `The transactions that this partition coordinated stay open, even if their producers restart. They block read_committed consumers, and groups whose offsets they hold.
List them with: chronik transaction find-hanging --older-than 0s
Abort each with: chronik transaction abort --topic TOPIC --partition PARTITION --start-offset START`;

const LOST_SHARE_STATES = `Share groups get no records from the partitions whose progress was stored here.
Stop the consumers of each such group, and choose where it continues: chronik share-group reset GROUP --topic TOPIC --to-earliest`;

/** What is left for the operator to do after `restart-partition` of this topic, if anything. */
export function adviceAfterRestart(topic: string): string | undefined {
  if (topic === SHARE_GROUP_STATE) return LOST_SHARE_STATES;
  return topic === TRANSACTION_STATE ? HANGING_TRANSACTIONS : undefined;
}
