import { counted } from '../../base/index.ts';
import type { RestoreStep } from '../../cluster/index.ts';
import { type ObjectStore, ObjectStoreError } from '../../object-store/index.ts';
import { type Finding, finding } from '../../recovery-points/index.ts';
import { decodeManifest, parseObjectKey } from '../../tiering/index.ts';
import { newestManifest } from '../attached/source-topic.ts';
import type { PlannedTopic } from './restore-plan.ts';
import { type CheckedSegments, checkSegments } from './transfer.ts';

/** The finished restore cannot be repeated, so its check goes on after a failed read. */
const ATTEMPTS_MAX = 3;

/**
 * Reads the segments that a restore has left where they are, and returns their damage. This takes as long as reading
 * the whole store, so it comes after the topics are open. The first step has the `report`, for a command that is interrupted.
 */
export async function* checkKeptSegments(
  store: ObjectStore,
  topics: readonly PlannedTopic[],
  report: RestoreStep['report'],
  hasTopic: (id: string) => boolean,
  signal: AbortSignal,
): AsyncGenerator<RestoreStep, Finding[]> {
  const kept = topics.flatMap(({ id, name, partitions }) =>
    partitions.flatMap(({ partition, log }) =>
      (log?.kept ?? []).map((segment) => ({ ...segment, id, name, partition })),
    ),
  );
  const checked: CheckedSegments = { intact: new Set(), damaged: new Map() };
  const message = `clients can use the cluster now; checking ${counted(kept.length, 'segment')} in the store`;
  const findings: Finding[] = [];
  for (let attempt = 1; ; attempt++) {
    const unread = kept.filter(({ key }) => !checked.intact.has(key) && !checked.damaged.has(key));
    try {
      for await (const more of checkSegments(store, unread, checked, signal)) {
        const done = kept.length - unread.length + more;
        yield { message, done, total: kept.length, report: done === 0 ? report : undefined };
      }
      await findMissing(store, kept, checked, hasTopic);
      break;
    } catch (error) {
      if (!(error instanceof ObjectStoreError) || signal.aborted) throw error;
      if (attempt < ATTEMPTS_MAX) continue;
      const text = `Not all segments could be checked: ${error.message}. "chronik backup verify --tiered" checks them.`;
      findings.push(finding('damage', text));
      break;
    }
  }
  for (const { key, id, name, partition, baseOffset, nextOffset } of kept) {
    const reason = checked.damaged.get(key);
    if (reason === undefined) continue;
    const text = `${reason} Consumers of ${name}-${partition} stop at the damage in offsets ${baseOffset} to ${nextOffset - 1}. Put back a good copy, or run "chronik topic restore ${name} --as NAME" for a topic without these offsets.`;
    findings.push(finding('damage', text, id));
  }
  return findings;
}

/** A segment that was not found is lost, unless the restored cluster has deleted or replaced it meanwhile. */
async function findMissing(
  store: ObjectStore,
  segments: readonly { readonly key: string; readonly id: string; readonly partition: number }[],
  { intact, damaged }: CheckedSegments,
  hasTopic: (id: string) => boolean,
): Promise<void> {
  const missing = segments.filter(({ key }) => !intact.has(key) && !damaged.has(key));
  for (const ofPartition of Map.groupBy(missing, ({ id, partition }) => `${id}/${partition}`).values()) {
    const newest = await newestManifest(store, parseObjectKey(ofPartition[0]!.key)!.id);
    const named = newest && new Set(decodeManifest(newest.bytes, newest.key).segments.map(({ key }) => key));
    for (const { key, id } of ofPartition)
      if (hasTopic(id) && named?.has(key) !== false) damaged.set(key, `The segment ${key} is missing.`);
  }
}
