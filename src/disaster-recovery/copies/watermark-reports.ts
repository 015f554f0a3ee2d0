import type { Uuid } from '../../base/index.ts';
import type { NodeCalls } from '../../cluster/index.ts';
import type { NodeId } from '../../raft/index.ts';
import type { PartitionDirectory } from '../../replication/index.ts';
import type { Watermarks } from '../format/watermarks-copy.ts';

const METHOD = 'recovery.watermarks';
const TIMEOUT_MS = 5_000;

/**
 * Partition, leader epoch, log start offset and high watermark, for each partition of the topic that the node leads.
 */
type Report = readonly (readonly [topicId: Uuid, numbers: readonly number[]])[];

/** Serves the watermarks of the partitions that this node leads. */
export function serveWatermarks(calls: NodeCalls, partitions: PartitionDirectory): void {
  calls.serve(METHOD, (): Report => {
    const topics = new Map<Uuid, number[]>();
    for (const { topicId, partition, status } of partitions.all()) {
      const { isLeader, leaderEpoch, logStartOffset, highWatermark } = status;
      if (!isLeader) continue;
      const numbers = topics.get(topicId) ?? [];
      topics.set(topicId, numbers);
      numbers.push(partition, leaderEpoch, logStartOffset, highWatermark);
    }
    return [...topics];
  });
}

/** Requests a node's watermarks and merges them. Rejects if the node is unreachable. */
export async function askForWatermarks(calls: NodeCalls, nodeId: NodeId, watermarks: Watermarks): Promise<void> {
  const report = await calls.call<null, Report>(nodeId, METHOD, null, TIMEOUT_MS);
  for (const [topicId, numbers] of report) {
    for (let at = 0; at + 3 < numbers.length; at += 4) {
      const [partition, leaderEpoch, startOffset, highWatermark] = numbers.slice(at) as [
        number,
        number,
        number,
        number,
      ];
      watermarks.note(topicId, partition, { leaderEpoch, startOffset, highWatermark });
    }
  }
}
