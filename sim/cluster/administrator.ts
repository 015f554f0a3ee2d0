import { ResourceType } from '../../src/config/index.ts';
import { ApiError } from '../../src/metadata/index.ts';
import { alterPartitionReassignmentsApi } from '../../src/protocol/generated/alter-partition-reassignments.ts';
import { createPartitionsApi } from '../../src/protocol/generated/create-partitions.ts';
import { deleteRecordsApi } from '../../src/protocol/generated/delete-records.ts';
import { electLeadersApi } from '../../src/protocol/generated/elect-leaders.ts';
import {
  type IncrementalAlterConfigsRequestAlterConfigsResourceInput as AlteredResource,
  incrementalAlterConfigsApi,
} from '../../src/protocol/generated/incremental-alter-configs.ts';
import type { Server } from '../../src/server/index.ts';
import { ignoreNoAnswer, NoAnswer } from '../client/broker-connection.ts';
import type { ClusterHistory } from '../client/history.ts';
import type { KafkaClient } from '../client/kafka-client.ts';
import { EVENTS, EXPIRING } from '../client/topic-names.ts';
import type { SimWorld } from '../world/host.ts';
import type { BrokerNode } from './broker-node.ts';
import { type ClusterFault, type ClusterPlan, idOfNode } from './cluster-plan.ts';
import { TopicKeeper } from './topic-keeper.ts';

const VERSIONS = { createPartitions: 2, elect: 2, reassign: 0, deleteRecords: 2, configs: 1 } as const;
const ConfigOperation = { Set: 0, Delete: 1 } as const;
const WATCH_MS = 100;
const TIMEOUT_MS = 2_000;
const CHANGE_TIMEOUT_MS = 150;
const CHANGE_ATTEMPTS = 8;
/** Maximum number of partitions that a topic gets within a run. */
const PARTITIONS_MAX = 6;

/** An operator's client: follows who leads, and requests changes. A change may fail, but must do no harm. */
export class Administrator {
  client: KafkaClient | undefined;
  /** Called when the cluster has accepted a reassignment. */
  onPlaced: ((topic: string, partition: number) => void) | undefined;
  private readonly history: ClusterHistory;
  readonly topics: TopicKeeper;
  private readonly plan: ClusterPlan;
  private readonly world: SimWorld;
  private readonly nodes: readonly BrokerNode[];
  /** Changes of the retention, one after the other. */
  private changes = Promise.resolve();

  constructor(history: ClusterHistory, plan: ClusterPlan, world: SimWorld, nodes: readonly BrokerNode[]) {
    this.history = history;
    this.plan = plan;
    this.world = world;
    this.nodes = nodes;
    this.topics = new TopicKeeper(this, plan);
  }

  /** Keeps the metadata of the topic up to date. */
  async watch(): Promise<void> {
    const client = this.client!;
    while (!client.isStopping) {
      await client.refresh(EVENTS);
      await client.sleep(WATCH_MS);
    }
  }

  /** -1: unknown. */
  leaderId(): number {
    return this.client?.partition(EVENTS, 0).leaderId ?? -1;
  }

  controllerId(): number {
    return this.client?.controllerId ?? -1;
  }

  administer(fault: ClusterFault): void {
    const { client } = this;
    if (client === undefined) return;
    if (fault.kind === 'recreate') this.topics.recreate();
    else if (fault.kind === 'retention') {
      client.environment.clock.setTimer(0, () => {
        this.changes = this.changes.then(() => this.changeRetention(fault));
      });
    } else if (fault.kind === 'transfer') {
      const { partition, node } = fault;
      const nodeId = idOfNode(this.plan.nodes, node);
      this.command(({ admin }) => admin.transferLeader({ topic: EVENTS, partition }, nodeId, TIMEOUT_MS));
    } else if (fault.kind === 'rebalance') {
      this.command(async ({ admin }) => {
        for await (const _ of admin.rebalance({}, new AbortController().signal));
      });
    } else
      client.environment.clock.setTimer(0, () => {
        void this.ask((nodeId) => this.change(client, nodeId, fault));
      });
  }

  /** Changes a setting that has no effect, as often as it takes to get an acknowledgement. */
  async touchMetadata(): Promise<void> {
    const configs = [{ name: 'max.compaction.lag.ms', configOperation: ConfigOperation.Set, value: `${2 ** 40}` }];
    const resource = { resourceType: ResourceType.Topic, resourceName: EVENTS, configs };
    for (let attempt = 0; !(await this.alter(resource, attempt, TIMEOUT_MS)); attempt++)
      await this.client!.sleep(WATCH_MS);
  }

  remove(node: BrokerNode, returns: boolean): void {
    node.askedToLeave(returns);
    this.command(async ({ admin }) => {
      for await (const _ of admin.removeNode(node.id, new AbortController().signal)) node.agreedToLeave();
    });
  }

  /** Runs a `chronik cluster` command on a node that serves clients. The node may stop in the middle of the command. */
  private command(act: (server: Server) => Promise<void>): void {
    const serving = this.nodes.filter(({ server, isUp }) => server !== undefined && isUp);
    const node = serving[Math.floor(this.client!.environment.random.next() * serving.length)];
    const server = node?.server;
    if (node === undefined || server === undefined) return;
    this.world.machine(node.id).run(() => {
      act(server).then(
        () => this.noteCommand(node.id, 'is done'),
        (error: unknown) => {
          if (!(error instanceof ApiError)) throw error;
          this.noteCommand(node.id, error.message);
        },
      );
    });
  }

  private noteCommand(nodeId: number, what: string): void {
    this.history.note('admin', 'command', nodeId, 0, 0, () => `n${nodeId}: ${what}`);
  }

  /** Sends a request to the controller if it is known, otherwise to a random node. A missing answer is ignored. */
  async ask(request: (nodeId: number) => Promise<boolean>): Promise<void> {
    const { client, plan } = this;
    const known = client?.controllerId ?? -1;
    const drawn = (): number => 1 + Math.floor(client!.environment.random.next() * plan.nodes.nodes);
    const nodeId = known >= 0 ? known : idOfNode(plan.nodes, drawn());
    try {
      const isDone = await request(nodeId);
      this.history.note(
        'admin',
        'asked',
        nodeId,
        isDone ? 1 : 0,
        0,
        () => `n${nodeId} ${isDone ? 'agrees' : 'refuses'}`,
      );
    } catch (error) {
      if (!(error instanceof NoAnswer)) throw error;
    }
  }

  /**
   * Requests deletion from the leader. The offset is recorded first, since records may be deleted without an answer.
   */
  private async deleteRecords(client: KafkaClient, partition: number, keep: number): Promise<boolean> {
    const view = client.topic(EVENTS);
    if (view === undefined) return false;
    const { name: topic } = view;
    const { leaderId } = client.partition(topic, partition);
    const records = this.history.partition(view, partition);
    const offset = records.floor - keep;
    if (leaderId < 0 || offset <= records.deletedTo) return false;
    records.deleting(offset);
    const topics = [{ name: topic, partitions: [{ partitionIndex: partition, offset }] }];
    const request = { topics, timeoutMs: TIMEOUT_MS };
    const options = { purpose: 'admin', timeoutMs: TIMEOUT_MS * 2 };
    const answer = await client.call(leaderId, deleteRecordsApi, VERSIONS.deleteRecords, request, options);
    return answer.topics[0]?.partitions[0]?.errorCode === 0;
  }

  private async changeRetention({ scope, retentionMs }: Extract<ClusterFault, { kind: 'retention' }>): Promise<void> {
    const retention = this.history.retention!;
    const configOperation = retentionMs === null ? ConfigOperation.Delete : ConfigOperation.Set;
    const change = { configOperation, value: retentionMs === null ? null : String(retentionMs) };
    const resource =
      scope === 'topic'
        ? { resourceType: ResourceType.Topic, resourceName: EXPIRING, configs: [{ name: 'retention.ms', ...change }] }
        : { resourceType: ResourceType.Broker, resourceName: '', configs: [{ name: 'log.retention.ms', ...change }] };
    // The controller may be the node that is away, and records expire meanwhile.
    for (let attempt = 0; attempt < CHANGE_ATTEMPTS; attempt++) {
      retention.asked(scope, retentionMs);
      const isAcknowledged = await this.alter(resource, attempt, CHANGE_TIMEOUT_MS * (1 + attempt));
      retention.answered(scope, retentionMs, isAcknowledged);
      if (!isAcknowledged) continue;
      const isAway = this.nodes.some(({ isBooted, server }) => isBooted && server === undefined);
      if (isAway) this.history.trace.reach('retention changes while a node is away');
      return;
    }
  }

  /** Each attempt asks another node. Returns whether the change was acknowledged. */
  private async alter(resource: AlteredResource, attempt: number, timeoutMs: number): Promise<boolean> {
    const client = this.client!;
    const nodeId = client.terms.bootstrap[attempt % client.terms.bootstrap.length]!;
    const request = { resources: [resource], validateOnly: false };
    const answer = await client
      .call(nodeId, incrementalAlterConfigsApi, VERSIONS.configs, request, { purpose: 'configs', timeoutMs })
      .catch(ignoreNoAnswer);
    return answer?.responses[0]?.errorCode === 0;
  }

  private async change(client: KafkaClient, nodeId: number, fault: ClusterFault): Promise<boolean> {
    const topic = EVENTS;
    const options = { purpose: 'admin', timeoutMs: TIMEOUT_MS * 2 };
    if (fault.kind === 'delete-records') return this.deleteRecords(client, fault.partition, fault.keep);
    if (fault.kind === 'elect') {
      const request = { electionType: 0, topicPartitions: null, timeoutMs: TIMEOUT_MS };
      return (await client.call(nodeId, electLeadersApi, VERSIONS.elect, request, options)).errorCode === 0;
    }
    if (fault.kind === 'reassign') {
      const replicas =
        fault.replicas.length > 0 ? fault.replicas.map((number) => idOfNode(this.plan.nodes, number)) : null;
      const partitions = [{ partitionIndex: fault.partition, replicas }];
      const request = { timeoutMs: TIMEOUT_MS, topics: [{ name: fault.topic ?? topic, partitions }] };
      const answer = await client.call(nodeId, alterPartitionReassignmentsApi, VERSIONS.reassign, request, options);
      const isAccepted = answer.errorCode === 0 && answer.responses[0]?.partitions[0]?.errorCode === 0;
      if (isAccepted) this.onPlaced?.(fault.topic ?? topic, fault.partition);
      return isAccepted;
    }
    if (fault.kind === 'add-partition') {
      const count = Math.min(PARTITIONS_MAX, (client.topic(topic)?.partitions.length ?? 0) + 1);
      const topics = [{ name: topic, count, assignments: null }];
      const request = { topics, timeoutMs: TIMEOUT_MS, validateOnly: false };
      const answer = await client.call(nodeId, createPartitionsApi, VERSIONS.createPartitions, request, options);
      return answer.results[0]?.errorCode === 0;
    }
    return false;
  }
}
