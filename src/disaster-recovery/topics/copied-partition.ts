import type { LogId, RemoteHead } from '../../log/index.ts';
import type { ObjectStore } from '../../object-store/index.ts';
import { encodeManifest, manifestKey, partitionPrefix } from '../../tiering/index.ts';
import { firstHead, keptManifest, type LogPlan } from '../restore/log-plan.ts';

/** Number of objects copied concurrently. */
const COPIES_AT_ONCE = 8;

/**
 * Copies the segments that stay in the store to the partition `id`, and writes a manifest for them. Calls `onKey` with
 * each new key before writing it, so that the caller can clean up. Rejects with ObjectStoreError.
 */
export async function copyKeptSegments(
  store: ObjectStore,
  plan: LogPlan,
  id: LogId,
  onKey: (key: string) => void,
  signal: AbortSignal,
): Promise<RemoteHead> {
  const { kept, manifest } = plan;
  if (kept.length === 0) return firstHead(plan, '', 0);
  const [from, to] = [partitionPrefix(manifest), partitionPrefix(id)];
  const segments = kept.map((segment) => ({ ...segment, key: to + segment.key.slice(from.length) }));
  for (let first = 0; first < kept.length; first += COPIES_AT_ONCE) {
    signal.throwIfAborted();
    const next = segments.slice(first, first + COPIES_AT_ONCE);
    for (const { key } of next) onKey(key);
    await Promise.all(next.map(({ key }, each) => store.copy(kept[first + each]!.key, key)));
  }
  const key = manifestKey(id, { term: 0, counter: 0 });
  onKey(key);
  await store.put(key, encodeManifest({ ...keptManifest(plan), ...id, segments }), signal);
  return firstHead(plan, key, 0);
}
