import type { Uuid } from '../../base/index.ts';
import type { RestoreReport } from '../../cluster/index.ts';
import { type ObjectStore, ObjectStoreError } from '../../object-store/index.ts';
import { successorKey } from '../format/keys.ts';

/** Stands for a lost cluster of which there are only topics. */
const UNKNOWN = 'unknown';

/** What an attempt has found lost. Restored topics are copied again, after which the store no longer shows it. */
export type Losses = Pick<RestoreReport, 'partitions' | 'transactions'>;

/** A restore, as the object says that marks it: the state in its first line, and the losses as JSON after it. */
export type Succession = { readonly state: 'done' } | { readonly state: 'begun'; readonly losses?: Losses };

/** Says in the store that a cluster owns the topics of a lost one: should that come back, it leaves them alone. */
export function markSuccessor(store: ObjectStore, lost: Uuid, successor: Uuid, succession: Succession): Promise<void> {
  const losses =
    succession.state === 'begun' && succession.losses !== undefined ? JSON.stringify(succession.losses) : '';
  return store.put(successorKey(lost || UNKNOWN, successor), Buffer.from(`${succession.state}\n${losses}`));
}

/** How far `successor` was restored from `lost`; undefined: not at all. Rejects with ObjectStoreError. */
export async function readSuccession(store: ObjectStore, lost: Uuid, successor: Uuid): Promise<Succession | undefined> {
  try {
    const [state, losses = ''] = String(await store.get(successorKey(lost || UNKNOWN, successor))).split('\n');
    if (state === 'done') return { state };
    return losses === '' ? { state: 'begun' } : { state: 'begun', losses: JSON.parse(losses) as Losses };
  } catch (error) {
    if (error instanceof ObjectStoreError && error.reason === 'missing') return undefined;
    throw error;
  }
}
