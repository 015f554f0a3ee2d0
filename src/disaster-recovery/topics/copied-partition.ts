import type { LogId, RemoteHead } from '../../log/index.ts';
import type { ObjectStore } from '../../object-store/index.ts';
import { batchHeader, iterateBatches } from '../../protocol/index.ts';
import { encodeManifest, manifestKey, partitionPrefix, type RemoteSegment } from '../../tiering/index.ts';
import { firstHead, keptManifest, type LogPlan } from '../restore/log-plan.ts';

/** Number of objects copied concurrently. */
const COPIES_AT_ONCE = 8;
const SEQUENCE_MAX = 2 ** 31 - 1;

/** The objects of a new topic. */
export interface CopiedKeys {
  /** Gets each key before it is written, so that the caller can clean up. */
  readonly begun: Set<string>;
  readonly done: Set<string>;
}

/**
 * Copies all segments of the plan to the partition `id`, except those that an earlier attempt has copied, and writes a
 * manifest for those that stay in the store. Returns the first head, and the plan with the copies, which the source's
 * retention cannot delete. Rejects with ObjectStoreError.
 */
export async function copySegments(
  store: ObjectStore,
  plan: LogPlan,
  id: LogId,
  { begun, done }: CopiedKeys,
  signal: AbortSignal,
): Promise<{ readonly head: RemoteHead; readonly plan: LogPlan }> {
  const [from, to] = [partitionPrefix(plan.manifest), partitionPrefix(id)];
  const copyOf = (segment: RemoteSegment): RemoteSegment => ({ ...segment, key: to + segment.key.slice(from.length) });
  const all = [...plan.kept, ...plan.appended];
  for (let first = 0; first < all.length; first += COPIES_AT_ONCE) {
    signal.throwIfAborted();
    const copies = all.slice(first, first + COPIES_AT_ONCE).map(async (segment) => {
      const { key } = copyOf(segment);
      if (done.has(key)) return;
      begun.add(key);
      await store.copy(segment.key, key);
      done.add(key);
    });
    for (const copy of await Promise.allSettled(copies)) if (copy.status === 'rejected') throw copy.reason;
  }
  const copied = { ...plan, kept: plan.kept.map(copyOf), appended: plan.appended.map(copyOf) };
  if (plan.kept.length === 0) return { head: firstHead(plan, '', 0), plan: copied };
  const key = manifestKey(id, { term: 0, counter: 0 });
  begun.add(key);
  await store.put(key, encodeManifest({ ...(await keptManifest(store, copied, signal)), ...id }), signal);
  return { head: firstHead(plan, key, 0), plan: copied };
}

/**
 * Returns the batches with sequences after which 0 comes next. Their producers may still run, and begin with 0 in the
 * new topic, which must not count as a repetition. The ids stay, since the indexes of copied segments name them.
 */
export function withEndedSequences(stored: Buffer): Buffer {
  const batches = Buffer.from(stored);
  for (const at of iterateBatches(batches)) {
    if (batchHeader.baseSequence(batches, at) < 0) continue;
    const [id, epoch] = [batchHeader.exactProducerId(batches, at), batchHeader.producerEpoch(batches, at)];
    batchHeader.setProducer(batches, at, id, epoch, SEQUENCE_MAX - batchHeader.lastOffsetDelta(batches, at));
  }
  return batches;
}
