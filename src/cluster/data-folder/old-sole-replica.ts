import type { PartitionLog } from '../../log/index.ts';
import { coordinatorTopics, LINK_SOURCE, type MetadataState, type TopicImage } from '../../metadata/index.ts';
import { buildEmptyBatch, buildTransactionMarker } from '../../protocol/index.ts';
import { FORCED_TERM_STEP } from '../../raft/index.ts';
import { offsetsToSkip } from '../../recovery-points/index.ts';
import { writeInitialVoters } from '../../replication/index.ts';
import type { ClusterOptions } from '../cluster-options.ts';
import { forceSoleVoter } from '../majority-loss/forced-log.ts';

/**
 * Lets the only replica of a partition, from an old copy of the data folder, go on as after a recovery. A partition that
 * has moved here since the copy gets no leader until an operator restarts it. Resolves with false if the log must stay
 * offline. `state` must be current.
 */
export async function resumeSoleReplica(
  options: ClusterOptions,
  log: PartitionLog,
  state: MetadataState,
): Promise<boolean> {
  const { node, config, logger } = options;
  const { nodeId } = node.record;
  const { id } = log;
  const assignment = state.assignment(id.topicId, id.partition)!;
  // The topic can be deleted during the writes below.
  const topic = state.topicById(id.topicId)!;
  if (log.failure !== undefined) return true;
  if (log.lastIndex === 0) {
    if (!assignment.hasInitialVoters) {
      logger.error(
        { topic: id.topic, partition: id.partition },
        `${id.topic}-${id.partition} has moved to this node after the copy, and stays offline. To give up its records, run: chronik cluster restart-partition`,
      );
      return true;
    }
    // As a leader, it would take the uploads, which are the only copy of its records, for orphans.
    if (config.topicSettings(topic.configs).remoteEnabled) return false;
    await writeInitialVoters(log, [nodeId], assignment, state.firstHead(id.topicId, id.partition));
  }
  // The voters are known only if the group has been opened before.
  const { voters } = log.membership;
  if (voters.length > 0 && !voters.includes(nodeId)) return false;
  await continueBehindLost(options, log, topic);
  return true;
}

/**
 * Continues in a term and at an offset that the lost successor of the log cannot have reached. Clients ignore a leader
 * of an earlier epoch, and groups would skip new records at used offsets.
 */
async function continueBehindLost(options: ClusterOptions, log: PartitionLog, image: TopicImage): Promise<void> {
  const { topic, partition } = log.id;
  const { configs, partitions } = image;
  const { leaderEpoch } = partitions[partition]!;
  // Copies get their records again with the same offsets.
  const isCopy = configs.has(LINK_SOURCE) || (configs.get('remote.source') ?? '') !== '';
  const batches = isCopy ? [] : abortMarkers(options, log);
  // Nobody stores offsets of the coordinators' topics.
  if (!isCopy && !coordinatorTopics.has(topic)) {
    const end = log.trackedEnd.offset + batches.length;
    batches.push(buildEmptyBatch(end, end + offsetsToSkip(leaderEpoch - log.lastTerm)));
  }
  const term = Math.max(log.hardState.term, log.lastTerm, leaderEpoch) + FORCED_TERM_STEP;
  await forceSoleVoter(log, options.node.record.nodeId, term, batches);
}

/** The markers of open transactions may be lost. The next commit of their producer would then include their records. */
function abortMarkers({ clock, logger }: ClusterOptions, { id, producers }: PartitionLog): Buffer[] {
  const open = producers.list().filter(({ currentTxnStartOffset }) => currentTxnStartOffset !== -1);
  return open.map(({ producerId, producerEpoch, coordinatorEpoch, currentTxnStartOffset }) => {
    logger.error(
      { topic: id.topic, partition: id.partition },
      `the transaction of producer ${producerId} from offset ${currentTxnStartOffset} of ${id.topic}-${id.partition} is aborted, because the old copy lacks its outcome`,
    );
    return buildTransactionMarker({
      // Coordinators assign only safe integers.
      producerId: Number(producerId),
      producerEpoch,
      coordinatorEpoch: Math.max(coordinatorEpoch, 0),
      committed: false,
      timestampMs: clock.wallMs(),
    });
  });
}
