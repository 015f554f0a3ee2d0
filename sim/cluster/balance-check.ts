import type { LogFields } from '../../src/base/index.ts';
import { METADATA_TOPIC } from '../../src/metadata/index.ts';
import type { Partition } from '../../src/replication/index.ts';
import { InvariantViolation } from '../run/violation.ts';
import type { BrokerNode } from './broker-node.ts';

/** The fields of the log line with which the balancer reports a move. */
interface LoggedMove {
  readonly topic: string;
  readonly topicId: string;
  readonly partition: number;
  readonly from: readonly number[];
  readonly to: readonly number[];
  readonly replaced: readonly number[];
}

/** Compares the moves of the balancer with what really happened to the nodes. */
export class BalanceCheck {
  private readonly nodes: readonly BrokerNode[];
  private readonly awayMs: number;
  private readonly onFailure: (error: unknown) => void;
  private readonly absentSinceMs = new Map<number, number>();
  /** Nodes that have not served for at least half of `awayMs` at some time. */
  private readonly longAbsent = new Set<number>();
  private readonly placed = new Set<string>();
  /** The nodes from which a run of a controller has taken a partition, as keys. */
  private readonly left = new Set<string>();

  constructor(nodes: readonly BrokerNode[], awayMs: number, onFailure: (error: unknown) => void) {
    this.nodes = nodes;
    this.awayMs = awayMs;
    this.onFailure = onFailure;
  }

  look(nowMs: number): void {
    for (const { id, isBooted, server } of this.nodes) {
      if (!isBooted || server !== undefined) {
        this.absentSinceMs.delete(id);
        continue;
      }
      const sinceMs = this.absentSinceMs.get(id) ?? nowMs;
      this.absentSinceMs.set(id, sinceMs);
      if (nowMs - sinceMs >= this.awayMs / 2) this.longAbsent.add(id);
    }
  }

  /** The cluster has accepted an operator's reassignment. */
  placedByHand(topic: string, partition: number): void {
    this.placed.add(`${topic}-${partition}`);
  }

  moved(controller: BrokerNode, fields: LogFields): void {
    const { topic, topicId, partition, from, to, replaced } = fields as unknown as LoggedMove;
    const move = `n${controller.id} moves ${topic}-${partition} from ${from} to ${to}`;
    if (replaced.some((id) => !this.longAbsent.has(id))) {
      this.onFailure(new InvariantViolation('a short absence moves nothing', move));
    }
    if (replaced.length > 0) return;
    if (this.placed.has(`${topic}-${partition}`)) {
      this.onFailure(new InvariantViolation('replicas placed by hand stay', move));
    }
    const key = (id: number): string => `${controller.id}:${controller.life}:${topicId}:${partition}:${id}`;
    if (to.some((id) => !from.includes(id) && this.left.has(key(id)))) {
      this.onFailure(new InvariantViolation('no replica moves back', move));
    }
    for (const id of from) if (!to.includes(id)) this.left.add(key(id));
  }

  /** Describes a partition whose leader still counts on a node that does not serve. */
  findUnrepaired(): string | undefined {
    for (const { topic, partition, status } of this.nodes.flatMap(replicasOf)) {
      const absent = status.isLeader ? status.replicas.find((id) => this.absentSinceMs.has(id)) : undefined;
      if (absent !== undefined) return `${topic}-${partition} still has a replica on n${absent}`;
    }
    return undefined;
  }

  /** Describes a node with less than half of the average number of replicas. */
  findUneven(): string | undefined {
    const counts = this.nodes.filter(({ isBooted }) => isBooted).map((node) => [node.id, replicasOf(node).length]);
    const average = counts.reduce((sum, [, count]) => sum + count!, 0) / counts.length;
    const poor = counts.find(([, count]) => count! < Math.floor(average / 2));
    return poor === undefined ? undefined : `n${poor[0]} has ${poor[1]} replicas, the average is ${average}`;
  }
}

function replicasOf({ server }: BrokerNode): readonly Partition[] {
  return [...(server?.partitions.all() ?? [])].filter(({ topic }) => topic !== METADATA_TOPIC);
}
