import type { Uuid } from '../../base/index.ts';
import type { NodeCalls } from '../../cluster/index.ts';
import type { NodeId } from '../../raft/index.ts';
import type { PartitionDirectory } from '../../replication/index.ts';
import type { Watermarks } from '../format/watermarks-snapshot.ts';
import { ChangeReports, serveChanges } from './change-reports.ts';

const METHOD = 'recovery.watermarks';
const CHANGES = 'recovery.watermark-changes';
/** Partitions of a topic in one entry of a report of changes. They share the topic id, which is longer than their numbers. */
const ENTRY_PARTITIONS = 8;
const TIMEOUT_MS = 5_000;

/**
 * Partition, leader epoch, log start offset and high watermark, for each partition of the topic that the node leads.
 */
type Report = readonly (readonly [topicId: Uuid, numbers: readonly number[]])[];

/** Serves the watermarks of the partitions that this node leads. */
export function serveWatermarks(calls: NodeCalls, partitions: PartitionDirectory): void {
  const numbersBy = (keyOf: (topicId: Uuid, partition: number) => string): Report => {
    const entries = new Map<string, number[]>();
    for (const { topicId, partition, status } of partitions.all()) {
      const { isLeader, leaderEpoch, logStartOffset, highWatermark } = status;
      if (!isLeader) continue;
      const key = keyOf(topicId, partition);
      const numbers = entries.getOrInsertComputed(key, () => []);
      numbers.push(partition, leaderEpoch, logStartOffset, highWatermark);
    }
    return [...entries];
  };
  calls.serve(METHOD, () => numbersBy((topicId) => topicId));
  serveChanges(calls, CHANGES, () =>
    numbersBy((topicId, partition) => `${topicId}/${Math.floor(partition / ENTRY_PARTITIONS)}`).map(
      ([key, numbers]) => [key, numbers.join()] as const,
    ),
  );
}

/** Requests a node's watermarks and merges them. Rejects if the node is unreachable. */
export async function askForWatermarks(calls: NodeCalls, nodeId: NodeId, watermarks: Watermarks): Promise<void> {
  const report = await calls.call<null, Report>(nodeId, METHOD, null, TIMEOUT_MS);
  for (const [topicId, numbers] of report) noteAll(watermarks, topicId, numbers);
}

/** Returns an `askForWatermarks` for one term of the controller, which transfers only changes. */
export function watermarkReports(calls: NodeCalls, term: number) {
  const reports = new ChangeReports(calls, CHANGES, term);
  return async (nodeId: NodeId, watermarks: Watermarks): Promise<void> => {
    for (const [key, text] of await reports.ask(nodeId, TIMEOUT_MS))
      noteAll(watermarks, key.split('/')[0]!, text.split(',').map(Number));
  };
}

function noteAll(watermarks: Watermarks, topicId: Uuid, numbers: readonly number[]): void {
  for (let at = 0; at + 3 < numbers.length; at += 4) {
    const [partition = 0, leaderEpoch = 0, startOffset = 0, highWatermark = 0] = numbers.slice(at, at + 4);
    watermarks.note(topicId, partition, { leaderEpoch, startOffset, highWatermark });
  }
}
