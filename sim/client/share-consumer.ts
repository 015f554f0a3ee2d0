import { incrementalAlterConfigsApi } from '../../src/protocol/generated/incremental-alter-configs.ts';
import { shareAcknowledgeApi } from '../../src/protocol/generated/share-acknowledge.ts';
import { shareFetchApi } from '../../src/protocol/generated/share-fetch.ts';
import { shareGroupHeartbeatApi } from '../../src/protocol/generated/share-group-heartbeat.ts';
import { ErrorCode } from '../../src/protocol/index.ts';
import type { SeededRandom } from '../world/random.ts';
import type { TimeUs } from '../world/scheduler.ts';
import { type BrokerConnection, NoAnswer } from './broker-connection.ts';
import { errorName } from './error-name.ts';
import type { ClusterHistory } from './history.ts';
import type { KafkaClient } from './kafka-client.ts';
import { LOCK_MS } from './share-history.ts';

const VERSION = 2;
const HEARTBEAT_VERSION = 1;
const ALTER_VERSION = 1;
const GROUP_RESOURCE = 32;
const PURPOSE = 'share';
/** Shorter than a lock on the fastest clock. */
const LOCK_CERTAIN_US = LOCK_MS * 900;
const { Accept, Release } = { Accept: 1, Release: 2 };

export interface ShareConsumerPlan {
  readonly group: string;
  readonly topic: string;
  readonly maxWaitMs: number;
  readonly recordsMax: number;
  /** Chance per thousand fetches that the records are released, or forgotten until their locks expire. */
  readonly releasePermille: number;
  readonly forgetPermille: number;
  /** It gives the group this retry delay, which doubles once. 0: it leaves the setting alone. */
  readonly backoffMs: number;
}

/** Records that are to be acknowledged. */
interface Acquired {
  readonly partition: number;
  readonly first: number;
  readonly last: number;
  readonly type: number;
  /** The lock has begun after this time. */
  readonly sinceUs: TimeUs;
  /** The term of the partition at that time. Locks end with it. */
  readonly term: number | undefined;
}

interface ShareSession {
  readonly connection: BrokerConnection;
  epoch: number;
  readonly partitions: string;
  due: Acquired[];
}

/** A share consumer (KIP-932) of all partitions of a topic. Ends when the run stops; a verifier consumes the rest. */
export class ShareConsumer {
  isDone = false;
  private readonly client: KafkaClient;
  private readonly history: ClusterHistory;
  private readonly random: SeededRandom;
  private readonly plan: ShareConsumerPlan;
  private readonly memberId: string;
  private readonly sessions = new Map<number, ShareSession>();
  private memberEpoch = 0;
  private isConfigured = false;
  private hasPartitions = false;

  constructor(client: KafkaClient, history: ClusterHistory, random: SeededRandom, plan: ShareConsumerPlan) {
    this.client = client;
    this.history = history;
    this.random = random;
    this.plan = plan;
    this.memberId = client.name;
  }

  async run(): Promise<void> {
    await this.join();
    while (!this.client.isStopping) await this.poll();
    this.isDone = true;
  }

  /** Joins the group until it has partitions: from then on, all of them have a state. */
  async join(): Promise<void> {
    while (!(await this.heartbeat())) await this.client.backOff(this.plan.topic);
  }

  /** Fetches from each leader once, and acknowledges what it has got. */
  async poll(): Promise<void> {
    const { client, plan } = this;
    const byLeader = new Map<number, number[]>();
    const views = client.topic(plan.topic)?.partitions ?? [];
    for (const [partition, { leaderId }] of views.entries()) {
      byLeader.set(leaderId, [...(byLeader.get(leaderId) ?? []), partition]);
    }
    // Partitions that were added get a state with a heartbeat.
    if (this.random.permille(100)) await this.heartbeat();
    let isWell = !byLeader.delete(-1);
    for (const [nodeId, partitions] of byLeader) isWell = (await this.fetch(nodeId, partitions)) && isWell;
    if (!isWell) await client.backOff(plan.topic);
  }

  /** Returns whether the group has given it partitions, now or before. */
  private async heartbeat(): Promise<boolean> {
    const { client, plan } = this;
    const coordinator = await client.findCoordinator(plan.group);
    if (coordinator === undefined) return false;
    try {
      this.isConfigured ||= await this.configure(coordinator);
      if (!this.isConfigured) return false;
      const answer = await client.call(coordinator, shareGroupHeartbeatApi, HEARTBEAT_VERSION, {
        groupId: plan.group,
        memberId: this.memberId,
        memberEpoch: this.memberEpoch,
        subscribedTopicNames: [plan.topic],
      });
      this.memberEpoch = answer.errorCode === ErrorCode.NONE ? answer.memberEpoch : 0;
      this.hasPartitions ||= (answer.assignment?.topicPartitions.length ?? 0) > 0;
      for (const { topicId, partitions } of answer.assignment?.topicPartitions ?? []) {
        for (const each of partitions)
          this.history.share(plan.group, { name: plan.topic, topicId }, each).isAssigned = true;
      }
    } catch (error) {
      if (!(error instanceof NoAnswer)) throw error;
    }
    return this.hasPartitions;
  }

  private async configure(nodeId: number): Promise<boolean> {
    const configs = [{ name: 'share.auto.offset.reset', value: 'earliest', configOperation: 0 }];
    const { backoffMs } = this.plan;
    if (backoffMs > 0) {
      configs.push({ name: 'share.retry.backoff.ms', value: `${backoffMs}`, configOperation: 0 });
      configs.push({ name: 'share.retry.backoff.max.ms', value: `${2 * backoffMs}`, configOperation: 0 });
    }
    const resources = [{ resourceType: GROUP_RESOURCE, resourceName: this.plan.group, configs }];
    const answer = await this.client.call(nodeId, incrementalAlterConfigsApi, ALTER_VERSION, {
      resources,
      validateOnly: false,
    });
    return answer.responses[0]!.errorCode === ErrorCode.NONE;
  }

  private async fetch(nodeId: number, partitions: readonly number[]): Promise<boolean> {
    const { client, plan, random } = this;
    const session = this.sessionOn(nodeId, partitions);
    const { topicId } = client.topic(plan.topic)!;
    const due = session.due.splice(0);
    const names = session.epoch === 0 ? partitions : [...new Set(due.map(({ partition }) => partition))];
    const maxWaitMs = client.isStopping ? 0 : plan.maxWaitMs;
    const sinceUs = this.history.nowUs;
    const terms = new Map(partitions.map((partition) => [partition, this.termOf(partition)]));
    const request = {
      groupId: plan.group,
      memberId: this.memberId,
      shareSessionEpoch: session.epoch,
      maxWaitMs,
      minBytes: 1,
      maxRecords: plan.recordsMax,
      batchSize: plan.recordsMax,
      shareAcquireMode: random.below(2),
      topics: names.length === 0 ? [] : [{ topicId, partitions: names.map((partition) => asked(partition, due)) }],
      forgottenTopicsData: [],
    };
    try {
      const timeoutMs = maxWaitMs + client.terms.requestTimeoutMs;
      const answer = await session.connection.call(shareFetchApi, VERSION, request, timeoutMs);
      if (answer.errorCode !== ErrorCode.NONE) {
        this.note(nodeId, answer.errorCode, 'a fetch');
        this.sessions.delete(nodeId);
        return false;
      }
      session.epoch++;
      let isWell = true;
      const acquired: Acquired[] = [];
      for (const data of answer.responses.flatMap((topic) => topic.partitions)) {
        const { partitionIndex, errorCode, acknowledgeErrorCode, acquiredRecords } = data;
        this.settle(
          due.filter(({ partition }) => partition === partitionIndex),
          acknowledgeErrorCode,
          nodeId,
        );
        if (errorCode !== ErrorCode.NONE) isWell = false;
        for (const { firstOffset: first, lastOffset: last, deliveryCount } of acquiredRecords) {
          for (let offset = first; offset <= last; offset++) {
            const shares = this.shares(partitionIndex);
            shares.delivered(offset, deliveryCount);
            if (plan.backoffMs > 0)
              shares.checkDelay(offset, deliveryCount, plan.backoffMs, sinceUs, this.history.nowUs);
          }
          acquired.push({
            partition: partitionIndex,
            first,
            last,
            type: Accept,
            sinceUs,
            term: terms.get(partitionIndex),
          });
        }
      }
      await this.handle(nodeId, session, acquired);
      return isWell;
    } catch (error) {
      if (!(error instanceof NoAnswer)) throw error;
      this.settle(due, undefined, nodeId);
      for (const partition of partitions) this.shares(partition).unanswered++;
      this.sessions.delete(nodeId);
      return false;
    }
  }

  /** Acknowledges records at once or with the next fetch, or lets others have them. */
  private async handle(nodeId: number, session: ShareSession, acquired: readonly Acquired[]): Promise<void> {
    const { client, plan, random } = this;
    if (acquired.length === 0 || random.permille(plan.forgetPermille)) return;
    const type = random.permille(plan.releasePermille) ? Release : Accept;
    const due = acquired.map((each) => ({ ...each, type }));
    if (random.permille(500)) {
      session.due.push(...due);
      return;
    }
    const { topicId } = client.topic(plan.topic)!;
    const partitions = [...new Set(due.map(({ partition }) => partition))].map((partition) => asked(partition, due));
    const request = {
      groupId: plan.group,
      memberId: this.memberId,
      shareSessionEpoch: session.epoch,
      topics: [{ topicId, partitions }],
    };
    try {
      const answer = await session.connection.call(
        shareAcknowledgeApi,
        VERSION,
        request,
        client.terms.requestTimeoutMs,
      );
      if (answer.errorCode !== ErrorCode.NONE) {
        this.note(nodeId, answer.errorCode, 'an acknowledgement');
        this.sessions.delete(nodeId);
        return;
      }
      session.epoch++;
      for (const { partitionIndex, errorCode } of answer.responses.flatMap((topic) => topic.partitions)) {
        this.settle(
          due.filter(({ partition }) => partition === partitionIndex),
          errorCode,
          nodeId,
        );
      }
    } catch (error) {
      if (!(error instanceof NoAnswer)) throw error;
      this.settle(due, undefined, nodeId);
      this.sessions.delete(nodeId);
    }
  }

  /** Notes the result of acknowledgements; without an error code, there was no answer. */
  private settle(due: readonly Acquired[], errorCode: number | undefined, nodeId: number): void {
    const { nowUs } = this.history;
    for (const { partition, first, last, type, sinceUs, term } of due) {
      this.history.note(this.client.name, 'share-ack', partition, first, errorCode ?? -1, () => {
        const result = errorCode === undefined ? 'no answer' : errorName(errorCode);
        return `${type === Accept ? 'accepts' : 'releases'} ${first} to ${last} of partition ${partition} on n${nodeId}: ${result}`;
      });
      if (type !== Accept || errorCode === ErrorCode.INVALID_RECORD_STATE) continue;
      const shares = this.shares(partition);
      const isExclusive = shares.isAssigned && nowUs - sinceUs < LOCK_CERTAIN_US && term === this.termOf(partition);
      for (let offset = first; offset <= last; offset++) {
        if (errorCode === ErrorCode.NONE) shares.accepted(offset, this.client.name, isExclusive);
        else shares.uncertain(offset);
      }
    }
  }

  /** A session ends with its connection, and begins again when the node leads other partitions. */
  private sessionOn(nodeId: number, partitions: readonly number[]): ShareSession {
    const connection = this.client.connection(nodeId, PURPOSE);
    const present = this.sessions.get(nodeId);
    if (present?.connection === connection && present.partitions === partitions.join()) return present;
    const session: ShareSession = { connection, epoch: 0, partitions: partitions.join(), due: [] };
    this.sessions.set(nodeId, session);
    return session;
  }

  private termOf(partition: number): number | undefined {
    return this.history.witness.termOf?.(this.plan.topic, partition);
  }

  private shares(partition: number) {
    return this.history.share(this.plan.group, this.client.topic(this.plan.topic)!, partition);
  }

  private note(nodeId: number, errorCode: number, what: string): void {
    this.history.note(this.client.name, 'share-refused', nodeId, errorCode, 0, () => {
      return `n${nodeId} answers ${errorName(errorCode)} to ${what}`;
    });
  }
}

function asked(partitionIndex: number, due: readonly Acquired[]) {
  const own = due.filter(({ partition }) => partition === partitionIndex).sort((a, b) => a.first - b.first);
  return {
    partitionIndex,
    acknowledgementBatches: own.map(({ first, last, type }) => {
      return { firstOffset: first, lastOffset: last, acknowledgeTypes: [type] };
    }),
  };
}
