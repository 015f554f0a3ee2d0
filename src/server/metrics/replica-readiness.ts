import type { MetadataView } from '../../metadata/index.ts';

/**
 * Returns a function that reports which replicas have not caught up since the start; undefined if all have. `isOwn`:
 * whether a member is an event loop of this node.
 *
 * Once all were in sync, the result never changes: otherwise load would take all nodes out of service together.
 * Partitions without a leader do not count, since waiting does not help them.
 */
export function watchReplicas(
  metadata: Pick<MetadataView, 'topics'>,
  isOwn: (memberId: number) => boolean,
): () => string | undefined {
  let hasCaughtUp = false;
  return () => {
    if (hasCaughtUp) return undefined;
    const behind: string[] = [];
    for (const { name, partitions } of metadata.topics()) {
      for (const { partition, leaderId, replicas, isr } of partitions) {
        if (leaderId !== -1 && replicas.some(isOwn) && !isr.some(isOwn)) behind.push(`${name}-${partition}`);
      }
    }
    hasCaughtUp = behind.length === 0;
    return hasCaughtUp ? undefined : `replicas are catching up: ${behind.length}, such as ${behind[0]}`;
  };
}
