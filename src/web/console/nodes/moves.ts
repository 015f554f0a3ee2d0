import { HttpError } from '../../../base/index.ts';
import { logBytesOf } from '../../../client/index.ts';
import { ErrorCode } from '../../../protocol/index.ts';
import type { WebServices } from '../../api/index.ts';
import { chronikCommand, counted, type Preview, sized } from '../preview.ts';
import { type ClusterSnapshot, snapshotsOf } from '../snapshot/index.ts';
import { withCluster } from './cluster-client.ts';

export interface Move {
  readonly topic: string;
  readonly partition: number;
  /** The preferred leader first; null cancels a move that is under way. */
  readonly replicas: readonly number[] | null;
}

export const reassignBody = {
  type: 'object',
  required: ['moves'],
  properties: {
    moves: {
      type: 'array',
      minItems: 1,
      maxItems: 10_000,
      items: {
        type: 'object',
        required: ['topic', 'partition', 'replicas'],
        properties: {
          topic: { type: 'string', maxLength: 249 },
          partition: { type: 'integer', minimum: 0 },
          replicas: {
            type: ['array', 'null'],
            items: { type: 'integer', minimum: 0 },
            description: 'ids of nodes, the preferred leader first; null cancels a move',
          },
        },
      },
    },
  },
} as const;

/** Reassigns partitions to the given replicas. */
export async function reassign(services: WebServices, moves: readonly Move[], isDryRun: boolean): Promise<Preview> {
  const snapshot = await snapshotsOf(services).latest();
  const nodes = new Set(snapshot.brokers.map(({ nodeId }) => nodeId));
  const effects = moves.flatMap((move) => effectOf(move, snapshot, nodes));
  if (effects.length === 0) return { effects };
  if (!isDryRun) {
    await withCluster(services, async (client) => {
      const refused = (await client.reassign(moves)).filter(({ errorCode }) => errorCode !== ErrorCode.NONE);
      if (refused.length === 0) return;
      const { topic, partition, errorMessage } = refused[0]!;
      const which = refused.length === 1 ? '' : `, and ${refused.length - 1} more`;
      throw new HttpError(409, `${topic}-${partition}${which} cannot be moved: ${errorMessage}`);
    });
    await snapshotsOf(services).renew();
  }
  const isCancel = moves.every(({ replicas }) => replicas === null);
  const words = moves.map(({ topic, partition, replicas }) =>
    replicas === null ? `${topic}:${partition}` : `${topic}:${partition}=${replicas.join(',')}`,
  );
  return {
    effects,
    command: chronikCommand(services.node.facts, 'cluster', 'reassign', ...words, ...(isCancel ? ['--cancel'] : [])),
  };
}

function effectOf(
  { topic, partition, replicas }: Move,
  snapshot: ClusterSnapshot,
  nodes: ReadonlySet<number>,
): string[] {
  const name = `${topic}-${partition}`;
  const found = snapshot.topics.get(topic)?.partitions.find((each) => each.partition === partition);
  if (found === undefined) throw new HttpError(404, `there is no partition ${name}`);
  if (replicas === null) return [`The move of ${name} is canceled; its replicas stay where they were.`];
  // A node that is down may keep its existing replica.
  const unknown = replicas.find((id) => !nodes.has(id) && !found.replicas.includes(id));
  if (unknown !== undefined)
    throw new HttpError(400, `there is no node ${unknown} that is up; there are ${[...nodes].join(', ')}`);
  if (replicas.length === 0 || new Set(replicas).size < replicas.length)
    throw new HttpError(400, `${name} needs at least one node, and each node once`);
  if (replicas.join() === found.replicas.join()) return [];
  const added = replicas.filter((id) => !found.replicas.includes(id));
  const removed = found.replicas.filter((id) => !replicas.includes(id));
  const parts = [
    ...(added.length > 0 ? [`copies ${sized(logBytesOf(found))} to node ${added.join(' and ')}`] : []),
    ...(removed.length > 0 ? [`deletes its copy on node ${removed.join(' and ')}`] : []),
    ...(replicas[0] === found.replicas[0] ? [] : [`prefers node ${replicas[0]} as its leader`]),
    ...(replicas.length === found.replicas.length
      ? []
      : [`has ${counted(replicas.length, 'replica')} instead of ${found.replicas.length}`]),
  ];
  return [`${name} ${parts.join(', ')}.`];
}
