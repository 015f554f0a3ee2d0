import type { Clock, Limits, Logger, Random } from '../../base/index.ts';
import type { LiveConfig } from '../../config/index.ts';
import { LogError, type LogId } from '../../log/index.ts';
import {
  ClusterError,
  METADATA_TOPIC,
  METADATA_TOPIC_ID,
  Metadata,
  type MetadataOptions,
  metadataTopicSettings,
} from '../../metadata/index.ts';
import type { Partition } from '../../replication/index.ts';
import { initialVoters } from '../controller/metadata-voters.ts';
import type { Bootstrap } from '../members/bootstrap.ts';
import type { ReplicaOpener } from '../replicas/replica-opener.ts';
import { oldCopyText } from './folder-check.ts';
import type { NodeState } from './node-state.ts';

export const METADATA_ID: LogId = { topic: METADATA_TOPIC, topicId: METADATA_TOPIC_ID, partition: 0 };

export interface MetadataOpenerOptions {
  readonly node: NodeState;
  /** Undefined on a standalone node. */
  readonly bootstrap: Bootstrap | undefined;
  /** Whether the data folder contains the metadata log. */
  readonly hasMetadata: boolean;
  /** Why the cluster does not use that log any more; undefined if it does. */
  readonly replaced: string | undefined;
  /** Set if the data folder is an old copy. Called when the cluster has agreed to rebuild it, before any change. */
  readonly onOldCopyAccepted: (() => Promise<void>) | undefined;
  readonly replicas: ReplicaOpener;
  readonly onUnreadable: MetadataOptions['onUnreadable'];
  readonly defer?: MetadataOptions['defer'];
  readonly config: LiveConfig;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly limits: Limits;
}

export interface OpenMetadata {
  /** `__meta`-0. */
  readonly partition: Partition;
  readonly metadata: Metadata;
  /** The log was replaced by an empty one. */
  readonly isRebuilt?: boolean;
}

/**
 * Opens the metadata log and applies it. Without a log, this node first creates or joins a cluster. A damaged log is
 * rebuilt from the other nodes, if there are any. Rejects with ClusterError.
 */
export async function openMetadata(options: MetadataOpenerOptions): Promise<OpenMetadata> {
  const { node, bootstrap, replicas, config, logger } = options;
  try {
    return await readMetadata(await openLog(options), options);
  } catch (error) {
    if (!(error instanceof LogError) || error.reason !== 'damaged') throw error;
    if (bootstrap === undefined || node.members.length === 1) {
      throw new ClusterError(`${error.message}. Restore it, or start with an empty folder.`, { cause: error });
    }
    const { topic, partition } = METADATA_ID;
    const advice =
      'If they run but elect no controller, restart this node, so that it can fetch damaged records from them.';
    const event = options.onOldCopyAccepted === undefined ? undefined : 'old folder found';
    logger.error({ event, topic, partition }, `${error.message}. It is rebuilt from the other nodes. ${advice}`);
  }
  const replicaId = await bootstrap.rejoin();
  await options.onOldCopyAccepted?.();
  const settings = metadataTopicSettings(config);
  await replicas.rebuild(METADATA_ID, settings, replicaId);
  return { ...(await readMetadata(await replicas.open(METADATA_ID, settings, [], []), options)), isRebuilt: true };
}

async function openLog(options: MetadataOpenerOptions): Promise<Partition> {
  const { node, bootstrap, hasMetadata, replicas, config } = options;
  const { nodeId, clusterId } = node.record;
  if (options.onOldCopyAccepted !== undefined) {
    const remedy =
      'if half of the folders or more were restored from copies, stop all nodes and use --recover with the others; if all were, stop all nodes, restore them again, and then start them';
    throw new LogError('damaged', `${oldCopyText(nodeId)} (${remedy})`);
  }
  if (options.replaced !== undefined) throw new LogError('damaged', options.replaced);
  if (clusterId !== '' && !hasMetadata) {
    throw new LogError('damaged', `The data folder of node ${nodeId} lacks the log of the metadata`);
  }
  const settings = metadataTopicSettings(config);
  // An existing log keeps its members; only the controller knows which ones it should have.
  const founders = initialVoters(node.record.founders.map((member) => member.nodeId));
  if (hasMetadata) return replicas.open(METADATA_ID, settings, [], [], { founders });
  if (bootstrap === undefined) return replicas.open(METADATA_ID, settings, [nodeId], [nodeId]);
  const result = await bootstrap.run();
  if (result.kind === 'joined') {
    return replicas.open(METADATA_ID, settings, [], [], { replicaIds: { [nodeId]: result.replicaId } });
  }
  const voters = initialVoters(result.members.map((member) => member.nodeId));
  // A learner receives its log from the voters.
  const members = voters.includes(nodeId) ? voters : [];
  return replicas.open(METADATA_ID, settings, members, members);
}

async function readMetadata(partition: Partition, options: MetadataOpenerOptions): Promise<OpenMetadata> {
  const { node, bootstrap, config, clock, random, logger, onUnreadable } = options;
  const { nodeId } = node.record;
  const { failure } = partition.status;
  if (failure !== undefined) throw new LogError(failure.reason, failure.message);
  const others = partition.status.membership.voters.filter((voter) => voter !== nodeId);
  if (bootstrap === undefined && others.length > 0) {
    throw new ClusterError(
      `The data folder belongs to a member of a cluster with the nodes ${others.join(', ')}: start it as a member (raft-cluster), with its peers. If those nodes are lost for good, see --recover.`,
    );
  }
  const { featureLevel: featureLevels } = node.identity;
  const metadata = await Metadata.open({
    partition,
    nodeId,
    featureLevels,
    config,
    clock,
    defer: options.defer,
    limits: options.limits,
    random,
    logger,
    onUnreadable,
  });
  return { partition, metadata };
}
