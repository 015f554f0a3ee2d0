import type { Uuid } from '../../base/index.ts';
import type { NodeCalls } from '../../cluster/index.ts';
import type { Offset } from '../../log/index.ts';
import type { NodeId } from '../../raft/index.ts';
import type { PartitionDirectory } from '../../replication/index.ts';

const METHOD = 'recovery.uploaded-ends';
const TIMEOUT_MS = 5_000;

type Ends = readonly (readonly [partition: number, endOffset: Offset])[];

/** Serves up to where the store must have the partitions of a topic that this node leads; 0 if nothing. */
export function serveUploadedEnds(calls: NodeCalls, partitions: Pick<PartitionDirectory, 'all'>): void {
  calls.serve(
    METHOD,
    (wanted: Uuid): Ends =>
      [...partitions.all()].flatMap(({ topicId, partition, status: { isLeader, remoteHead: head } }) =>
        topicId === wanted && isLeader
          ? [[partition, head !== undefined && head.startOffset < head.endOffset ? head.endOffset : 0] as const]
          : [],
      ),
  );
}

/** By partition. Lacks the answers of unreachable nodes. */
export async function uploadedEnds(calls: NodeCalls, nodes: readonly NodeId[], topicId: Uuid): Promise<Ends> {
  const asked = nodes.map((nodeId) =>
    calls.call<Uuid, Ends>(nodeId, METHOD, topicId, TIMEOUT_MS).catch((): Ends => []),
  );
  return (await Promise.all(asked)).flat();
}
