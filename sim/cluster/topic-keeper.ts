import { createTopicsApi } from '../../src/protocol/generated/create-topics.ts';
import { deleteTopicsApi } from '../../src/protocol/generated/delete-topics.ts';
import { ErrorCode } from '../../src/protocol/index.ts';
import type { KafkaClient } from '../client/kafka-client.ts';
import { ROUNDS } from '../client/topic-names.ts';
import { check } from '../run/violation.ts';
import type { ClusterPlan } from './cluster-plan.ts';
import { type WantedTopic, wantedTopics } from './wanted-topics.ts';

const CREATE_VERSION = 7;
const DELETE_VERSION = 6;
const TIMEOUT_MS = 5_000;
const RETRY_MS = 50;

/** The part of the administrator that sends requests. */
interface Requester {
  ask(request: (nodeId: number) => Promise<boolean>): Promise<void>;
}

/** Creates the topics of a run, deletes and recreates one of them, and knows which must exist at the end. */
export class TopicKeeper {
  private readonly administrator: Requester;
  private mayBeFewer: boolean;
  private readonly wanted: readonly WantedTopic[];
  /** Ids of topics whose deletion was requested. */
  readonly doomed = new Set<string>();
  /** Those of `doomed` that may still exist. */
  private readonly undecided = new Set<string>();
  /** Ids of topics whose deletion was confirmed. */
  private readonly deleted = new Set<string>();
  /** Becomes one less than planned when too few nodes are left, since one may leave for good. */
  private replicationFactor: number;
  /** State of the topic that is created again: whether to delete it, and the id of the newest one if it is certain. */
  private isDeleting = false;
  private created: string | undefined;
  private isFinishing = false;
  /** Whether all topics exist and have the confirmed ids. */
  isFinished = false;

  constructor(administrator: Requester, plan: ClusterPlan) {
    this.administrator = administrator;
    this.mayBeFewer = plan.faults.some((fault) => fault.kind === 'remove' && !fault.returns);
    this.replicationFactor = plan.nodes.replicationFactor;
    this.wanted = wantedTopics(plan);
  }

  get topics(): readonly string[] {
    return this.wanted.map(({ name }) => name);
  }

  /** Ids of topics that no node may list any more. */
  get gone(): ReadonlySet<string> {
    return this.deleted;
  }

  /** Creates all topics and waits until they have leaders. */
  async create(client: KafkaClient): Promise<void> {
    for (const topic of this.wanted) await this.ensure(client, topic);
  }

  /** Requests that `run` deletes the topic and creates it again. */
  recreate(): void {
    this.isDeleting = true;
  }

  /** After healing: `run` creates the missing topics and compares the existing ones with what was confirmed. */
  finish(): void {
    this.isFinishing = true;
  }

  /** Deletes and recreates the topic as requested, one operation at a time, until `finish` is called. */
  async run(client: KafkaClient): Promise<void> {
    const topic = this.wanted.find(({ name }) => name === ROUNDS);
    while (!this.isFinishing) {
      await client.sleep(RETRY_MS);
      if (topic === undefined) continue;
      if (this.isDeleting) await this.delete(client, client.topic(ROUNDS)!.topicId);
      else if (!(await client.refresh(ROUNDS))) await this.make(client, topic);
    }
    // A request without an answer leaves open whether the topic stays, and so whether its objects must.
    while (this.undecided.size > 0) {
      await client.sleep(RETRY_MS);
      await this.delete(client, [...this.undecided][0]!);
    }
    await this.create(client);
    // A node that was cut off may list a deleted topic for a while; `verifyTopics` asks each node until none does.
    while (this.deleted.has(client.topic(ROUNDS)?.topicId ?? '')) {
      await client.sleep(RETRY_MS);
      await this.create(client);
    }
    this.compare(client);
    this.isFinished = true;
  }

  private compare(client: KafkaClient): void {
    const present = client.topic(ROUNDS)?.topicId;
    if (present === undefined) return;
    check(this.created === undefined || present === this.created, 'deleted topics stay deleted', () => {
      return `${ROUNDS} was made with the id ${this.created}, which nobody deleted, but is there with ${present}`;
    });
  }

  private async ensure(client: KafkaClient, topic: WantedTopic): Promise<void> {
    const isLed = (): boolean => client.topic(topic.name)!.partitions.every(({ leaderId }) => leaderId >= 0);
    while (!(await client.refresh(topic.name)) || !isLed()) {
      await client.sleep(RETRY_MS);
      if (!(await client.refresh(topic.name))) await this.make(client, topic);
    }
  }

  private async make(client: KafkaClient, topic: WantedTopic): Promise<void> {
    const { replicationFactor } = this;
    await this.administrator.ask(async (nodeId) => {
      const request = { topics: [{ ...topic, replicationFactor, assignments: [] }], timeoutMs: TIMEOUT_MS };
      const options = { purpose: 'admin', timeoutMs: TIMEOUT_MS + 1_000 };
      const answer = await client.call(nodeId, createTopicsApi, CREATE_VERSION, request, options);
      const { errorCode, topicId } = answer.topics[0]!;
      if (errorCode === ErrorCode.NONE && topic.name === ROUNDS) this.created = topicId;
      if (errorCode === ErrorCode.INVALID_REPLICATION_FACTOR && this.mayBeFewer) {
        this.mayBeFewer = false;
        this.replicationFactor--;
      }
      return errorCode === ErrorCode.NONE;
    });
  }

  private async delete(client: KafkaClient, topicId: string): Promise<void> {
    this.created = undefined;
    this.doomed.add(topicId);
    this.undecided.add(topicId);
    await this.administrator.ask(async (nodeId) => {
      const request = { topics: [{ topicId, name: null }], timeoutMs: TIMEOUT_MS };
      const options = { purpose: 'admin', timeoutMs: TIMEOUT_MS + 1_000 };
      const answer = await client.call(nodeId, deleteTopicsApi, DELETE_VERSION, request, options);
      const { errorCode } = answer.responses[0]!;
      const isGone = errorCode === ErrorCode.NONE || errorCode === ErrorCode.UNKNOWN_TOPIC_ID;
      if (errorCode === ErrorCode.NONE) this.deleted.add(topicId);
      if (isGone) this.isDeleting = false;
      if (isGone) this.undecided.delete(topicId);
      return isGone;
    });
  }
}
