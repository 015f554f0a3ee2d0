import { HttpError } from '../../../base/index.ts';
import { electLeadersApi } from '../../../protocol/generated/elect-leaders.ts';
import { ErrorCode } from '../../../protocol/index.ts';
import type { WebServices } from '../../api/index.ts';
import { chronikCommand, counted, type Preview } from '../preview.ts';
import { snapshotsOf, type TopicSnapshot } from '../snapshot/index.ts';
import { withCluster } from './cluster-client.ts';

const ELECTION_MS = 20_000;
const TRANSFER_MS = 10_000;
const PREFERRED = 0;

/** Elects the preferred leader of each partition where it is in sync but does not lead. */
export async function electPreferred(services: WebServices, isDryRun: boolean): Promise<Preview> {
  const { topics } = await snapshotsOf(services).latest();
  const moves = [...topics.values()].flatMap(({ name: topic, partitions }) =>
    partitions.flatMap(({ partition, leader, replicas, isr }) => {
      const preferred = replicas[0]!;
      return leader !== preferred && isr.includes(preferred) ? [{ topic, partition, preferred }] : [];
    }),
  );
  if (moves.length === 0) return { effects: [] };
  if (!isDryRun) {
    const topicPartitions = [...Map.groupBy(moves, ({ topic }) => topic)].map(([topic, each]) => ({
      topic,
      partitions: each.map(({ partition }) => partition),
    }));
    const request = { electionType: PREFERRED, topicPartitions, timeoutMs: ELECTION_MS };
    const { errorCode, replicaElectionResults } = await services.kafka.ask(electLeadersApi, request);
    const failed = replicaElectionResults
      .flatMap(({ topic, partitionResult }) => partitionResult.map((result) => ({ topic, ...result })))
      .find((each) => each.errorCode !== ErrorCode.NONE && each.errorCode !== ErrorCode.ELECTION_NOT_NEEDED);
    if (failed !== undefined)
      throw new HttpError(409, `${failed.topic}-${failed.partitionId} keeps its leader: ${failed.errorMessage}`);
    if (errorCode !== ErrorCode.NONE)
      throw new HttpError(409, 'the cluster cannot move leaders now: it has no controller');
    await snapshotsOf(services).renew();
  }
  return {
    effects: [...Map.groupBy(moves, ({ preferred }) => preferred)]
      .sort(([a], [b]) => a - b)
      .map(([nodeId, each]) => `Node ${nodeId} takes over ${counted(each.length, 'partition')}.`),
  };
}

export interface TransferBody {
  readonly topic: string;
  readonly partition: number;
  readonly nodeId: number;
}

export const transferBody = {
  type: 'object',
  required: ['topic', 'partition', 'nodeId'],
  properties: {
    topic: { type: 'string', maxLength: 249 },
    partition: { type: 'integer', minimum: 0 },
    nodeId: { type: 'integer', minimum: 0, description: 'the node that is to lead' },
  },
} as const;

/** Hands the leadership of a partition to another of its replicas. */
export async function transferLeader(
  services: WebServices,
  { name, partitions }: TopicSnapshot,
  { partition, nodeId }: TransferBody,
  isDryRun: boolean,
): Promise<Preview> {
  const found = partitions.find((each) => each.partition === partition);
  if (found === undefined) throw new HttpError(404, `there is no partition ${name}-${partition}`);
  const { leader, replicas, isr } = found;
  if (!replicas.includes(nodeId))
    throw new HttpError(409, `node ${nodeId} has no replica of ${name}-${partition}; node ${replicas.join(', ')} has`);
  if (leader === nodeId) return { effects: [] };
  if (!isr.includes(nodeId))
    throw new HttpError(409, `the replica on node ${nodeId} is not in sync: it can lead when it has caught up`);
  if (!isDryRun) {
    await withCluster(services, (client) => client.transferLeader({ topic: name, partition }, nodeId, TRANSFER_MS));
    await snapshotsOf(services).renew();
  }
  const preferred = replicas[0]!;
  const returns = services.config.boolean('auto.leader.rebalance.enable') && preferred !== nodeId;
  return {
    effects: [
      `Node ${nodeId} leads ${name}-${partition}${leader < 0 ? '' : ` instead of node ${leader}`}. Clients follow by themselves.`,
    ],
    warnings: returns
      ? [`Node ${preferred} is the preferred leader and takes over again. To change that, reassign the replicas.`]
      : [],
    command: chronikCommand(services.node.facts, 'cluster', 'transfer-leader', name, partition, '--to', nodeId),
  };
}
