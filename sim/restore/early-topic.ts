import { deleteTopics, topicRefusal } from '../../src/client/index.ts';
import { createTopicsApi } from '../../src/protocol/generated/create-topics.ts';
import { buildBatch, ErrorCode } from '../../src/protocol/index.ts';
import type { FindingKind } from '../../src/recovery-points/index.ts';
import type { Trace } from '../run/trace.ts';
import { check } from '../run/violation.ts';
import type { Moments } from './moments.ts';
import type { EarlyTopicPlan } from './restore-plan.ts';
import type { Side } from './sim-cluster.ts';
import { readCommitted } from './sim-consumer.ts';

const CONFIGS = [
  { name: 'cleanup.policy', value: 'delete' },
  { name: 'retention.ms', value: '-1' },
  { name: 'retention.bytes', value: '-1' },
];
const APPEND = { acks: -1, origin: 'client', timeoutMs: 5_000, apiVersion: 9 } as const;

/** A topic with an old name that an application has created in the new cluster before the restore. */
export class EarlyTopic {
  private readonly plan: EarlyTopicPlan;
  private readonly side: Side;
  private readonly trace: Trace;
  private id = '';
  /** Has the only replica. */
  private nodeId = -1;
  private isDown = false;
  /** Resolves to whether a record was acknowledged that nobody has given up. */
  private writing = Promise.resolve(false);

  constructor(plan: EarlyTopicPlan, side: Side, trace: Trace) {
    this.plan = plan;
    this.side = side;
    this.trace = trace;
  }

  async create(moments: Moments): Promise<void> {
    const { client, cluster } = this.side;
    const { name, isWritten, isLeaderless } = this.plan;
    const { controllerId } = await client.metadata([]);
    this.nodeId = cluster.nodeIds.find((id) => id !== controllerId) ?? controllerId;
    const assignments = [{ partitionIndex: 0, brokerIds: [this.nodeId] }];
    const topics = [{ name, numPartitions: -1, replicationFactor: -1, assignments, configs: CONFIGS }];
    const [result] = (await (await client.controller()).ask(createTopicsApi, { topics, timeoutMs: 30_000 })).topics;
    if (result!.errorCode !== ErrorCode.NONE) throw topicRefusal(result!);
    this.id = result!.topicId;
    await client.sleep(300);
    if (isWritten === 'before') this.writing = this.write();
    await this.writing;
    if (isWritten === 'when-checked') void moments.until('planned').then(() => this.writeWhenChecked());
    if (!isLeaderless || this.nodeId === controllerId) return;
    cluster.kill(this.nodeId);
    this.isDown = true;
  }

  /** Does what a refusal of the restore asks for. False if this topic does not explain it. */
  async giveWay(refusal: FindingKind | undefined): Promise<boolean> {
    const { client } = this.side;
    const { name } = this.plan;
    if (this.isDown && refusal === 'leader missing') {
      this.trace.reach('a restore is refused because a topic has no leader');
      await this.bringUp();
      return true;
    }
    if (refusal !== 'own topics') return false;
    this.trace.reach('a restore is refused because of an early topic');
    await this.bringUp();
    await this.checkKept();
    // Until the replica knows that the restore has released the topic.
    await client.sleep(300);
    check(await this.write(), 'service after healing', () => {
      return `${name} takes no records after the restore was refused`;
    });
    await deleteTopics(client, [name]);
    await client.sleep(300);
    this.writing = Promise.resolve(false);
    return true;
  }

  /** What was acknowledged is there, unless the operator has deleted the topic. */
  async checkKept(): Promise<void> {
    if (!(await this.writing)) return;
    const { client } = this.side;
    const { name } = this.plan;
    const isThere = (await client.metadata(null)).topics.some(({ topicId }) => topicId === this.id);
    const records = isThere ? await readCommitted(client, { topic: name, partition: 0 }, 1 << 20) : [];
    check(records.length > 0, 'acknowledged records survive', () => `the restore has deleted a record of ${name}`);
  }

  private async bringUp(): Promise<void> {
    if (!this.isDown) return;
    this.isDown = false;
    await this.side.cluster.revive(this.nodeId);
    await this.side.client.sleep(1_000);
  }

  /** Writes just when the restore asks the leader whether its log is empty, which a random time hardly ever hits. */
  private writeWhenChecked(): void {
    const replica = this.side.cluster.replica(this.id);
    if (replica === undefined) return;
    const confirm = replica.confirmLeadership.bind(replica);
    replica.confirmLeadership = () => {
      replica.confirmLeadership = confirm;
      this.trace.reach('a producer writes to a topic while the restore checks that it is empty');
      this.writing = this.side.client.sleep(this.plan.delayMs).then(() => this.write());
      return confirm();
    };
  }

  /** Appends at the replica itself: a request by name could reach the restored topic. Returns whether it is acknowledged. */
  private async write(): Promise<boolean> {
    const batch = buildBatch([{ key: Buffer.from('early'), value: Buffer.from('early') }]);
    const result = await this.side.cluster.replica(this.id)?.append(batch, APPEND);
    return result?.errorCode === ErrorCode.NONE;
  }
}
