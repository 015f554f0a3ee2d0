import type { Clock } from '../../src/base/index.ts';
import {
  addPartitions,
  alterLink,
  commitOffsets,
  createTopics,
  type DescribedLink,
  deleteGroup,
  deleteTopics,
  type KafkaClient,
  partitionKey,
  sendRecords,
} from '../../src/client/index.ts';
import type { Trace } from '../run/trace.ts';
import { check, InvariantViolation } from '../run/violation.ts';
import type { GroupStep, LinkPlan } from './link-plan.ts';
import { endOf, GROUP, LEDGERS, Member } from './member.ts';
import { LINK, type Operator } from './operator.ts';

/** In each partition; more than the steps of a plan read. */
const RECORDS = 60;
const READ_RECORDS = 2;
const POLL_MS = 200;

type Side = 'source' | 'target';

/**
 * An application that moves with its group, while topics and partitions are added, and somebody tries the copy under
 * its name. It must get every record that the promotion has kept.
 */
export class MovingGroup {
  /** It has taken its last step, and only keeps its place. */
  isResting = false;
  isDone = false;
  private readonly plan: LinkPlan;
  private readonly trace: Trace;
  private readonly clock: Clock;
  private readonly operator: Operator;
  private readonly connect: Readonly<Record<Side, () => KafkaClient>>;
  private readonly clients = new Map<Side, KafkaClient>();
  private readonly member = new Member();
  /** The offsets that it has processed, by `partitionKey`. */
  private readonly processed = new Map<string, Set<number>>();
  /** The partitions in which the source has acknowledged an offset. */
  private readonly committed = new Set<string>();
  private side: Side = 'source';
  private phase: 'steps' | 'rest' | 'end' = 'steps';
  private hadTrial = false;
  /** A promotion has overtaken a trial, so it could not know of it. */
  private isExcused = false;

  constructor(plan: LinkPlan, clock: Clock, operator: Operator, connect: MovingGroup['connect'], trace: Trace) {
    this.trace = trace;
    this.plan = plan;
    this.clock = clock;
    this.operator = operator;
    this.connect = connect;
  }

  /** Before the link is created. */
  async prepare(): Promise<void> {
    const { replicationFactor } = this.plan.nodes;
    for (const name of LEDGERS) {
      await this.insist('source', (client) =>
        createTopics(client, [{ name, partitions: 1, replicationFactor, settings: [] }]),
      );
      await this.insist('source', (client) => this.fill(client, name, 0));
    }
    await this.insist('source', (client) => this.read(client, READ_RECORDS));
  }

  async run(): Promise<void> {
    const startMs = this.clock.monotonicMs();
    for (const { atMs, action } of this.plan.groupSteps) {
      while (this.phase === 'steps' && this.clock.monotonicMs() < startMs + atMs) await this.idle();
      if (this.phase === 'steps') await this.take(action);
    }
    while (this.phase === 'steps') await this.idle();
    this.isResting = true;
    while (this.phase === 'rest') await this.idle();
    await this.moveTo('target');
    const hasFailover = this.ledgers().some(({ isFailover }) => isFailover);
    if (!hasFailover && this.isExcused) {
      this.trace.excuse('a group is not checked because a promotion overtook its trial');
    } else if (!hasFailover) {
      await this.insist('target', (client) => this.read(client, Number.POSITIVE_INFINITY, true));
      this.checkProcessed();
    }
    this.isDone = true;
  }

  /** Leaves out the steps that it has not begun. */
  rest(): void {
    this.phase = 'rest';
  }

  /** After the promotion: moves if it has not, and reads to the end. */
  end(): void {
    this.phase = 'end';
  }

  private async take(action: GroupStep['action']): Promise<void> {
    switch (action) {
      case 'read':
        await this.attempt(this.side, (client) => this.read(client, READ_RECORDS));
        return;
      case 'restart':
        return this.moveTo(this.side);
      case 'move':
        return this.moveTo('target');
      case 'add-topic':
        await this.attempt('target', (client) => alterLink(client, LINK, 'update', { topicPatterns: ['*'] }));
        return;
      case 'add-partition':
        await this.attempt('source', async (client) => {
          await addPartitions(client, LEDGERS[0], 2);
          await this.fill(client, LEDGERS[0], 1);
          if (this.side === 'source') await this.read(client, READ_RECORDS);
        });
        return;
      case 'copy-again':
        // A promotion or a failover could overtake the deletion.
        if (this.plan.steps.some(({ action }) => action === 'promote' || action === 'failover')) return;
        await this.attempt('target', (client) => deleteTopics(client, [LEDGERS[0]]));
        return this.moveTo(this.side);
      case 'trial':
      case 'trial-as-member':
        return this.side === 'source' ? this.trial(action === 'trial-as-member') : undefined;
    }
  }

  /** Without a later commit at the source, a trial would be the move of the group. */
  private async trial(isMember: boolean): Promise<void> {
    this.hadTrial = true;
    const [topic, partition] = [LEDGERS[0], 0];
    const offset = RECORDS - 1;
    const guest = new Member();
    if (isMember) await this.moveTo('source');
    const isCommitted = await this.attempt('target', async (client) => {
      if (!isMember) return commitOffsets(client, GROUP, topic, [{ partition, after: offset }]);
      await guest.poll(client, () => false);
      await guest.commit(client, { topic, partition, offset });
    });
    await this.attempt('target', (client) => guest.leave(client));
    // A commit without an answer may still arrive.
    if (!isCommitted) await this.sleep(POLL_MS);
    const key = partitionKey({ topic, partition });
    const before = this.processed.get(key)!.size;
    while (this.processed.get(key)!.size === before) await this.insist('source', (client) => this.read(client, 1));
    const { state, topics } = await this.operator.look();
    const isOpen = (each: string | undefined): boolean => each === undefined || each === 'copying' || each === 'paused';
    this.isExcused ||= !isOpen(state) || !isOpen(topics.find(({ name }) => name === topic)?.state);
  }

  private async moveTo(side: Side): Promise<void> {
    await this.attempt(this.side, (client) => this.member.leave(client));
    this.side = side;
  }

  private async idle(): Promise<void> {
    await this.attempt(this.side, (client) => this.poll(client));
    await this.sleep(POLL_MS);
  }

  /** Follows the advice of the status for a group that is held or reported after a trial. */
  private async poll(client: KafkaClient): Promise<void> {
    const advice = this.operator.status?.problems.find(
      ({ kind, subject, message }) => subject === GROUP && kind !== 'group' && /delete the group here/i.test(message),
    );
    if (advice !== undefined) {
      check(this.hadTrial, 'a group is reported only after a trial', () => advice.message);
      if (this.side === 'target') await this.member.leave(client);
      await this.attempt('target', (target) => deleteGroup(target, GROUP));
    }
    // A partition that the group has never read has nothing that a move could skip.
    await this.member.poll(client, (key) => this.side === 'target' && this.committed.has(key));
  }

  /** `isWhole`: fails unless it has all partitions of the link. */
  private async read(client: KafkaClient, count: number, isWhole = false): Promise<void> {
    await this.poll(client);
    const wanted = this.ledgers().reduce((sum, { partitions }) => sum + partitions.length, 0);
    if (isWhole && this.member.places.size < wanted) throw new Error('the metadata lack a partition');
    for (const [key, place] of this.member.places) {
      const end = Math.min(await endOf(client, place), place.offset + count);
      if (!this.processed.has(key)) this.processed.set(key, new Set());
      while (place.offset < end) this.processed.get(key)!.add(place.offset++);
      await this.member.commit(client, place);
      if (this.side === 'source') this.committed.add(key);
    }
  }

  private checkProcessed(): void {
    for (const { name: topic, partitions } of this.ledgers())
      for (const { partition, endOffset } of partitions) {
        const processed = this.processed.get(partitionKey({ topic, partition }));
        const skipped = Array.from({ length: endOffset }, (_, offset) => offset).filter(
          (each) => !processed?.has(each),
        );
        check(
          skipped.length === 0,
          'no group skips a record after a promotion',
          () => `${GROUP} has skipped offsets ${skipped[0]} to ${skipped.at(-1)} of ${topic}-${partition}`,
        );
      }
  }

  private ledgers(): DescribedLink['topics'] {
    return this.operator.status?.topics.filter(({ name }) => LEDGERS.some((ledger) => ledger === name)) ?? [];
  }

  private fill(client: KafkaClient, topic: string, partition: number): Promise<unknown> {
    const record = { key: null, value: Buffer.from('entry'), timestamp: this.clock.wallMs() };
    return sendRecords(client, { topic, partition }, Array(RECORDS).fill(record));
  }

  private async insist(side: Side, work: (client: KafkaClient) => Promise<unknown>): Promise<void> {
    while (!(await this.attempt(side, work))) await this.sleep(POLL_MS);
  }

  /** After a failure, the next client begins with another node. */
  private async attempt(side: Side, work: (client: KafkaClient) => Promise<unknown>): Promise<boolean> {
    const client = this.clients.get(side) ?? this.connect[side]();
    this.clients.set(side, client);
    try {
      await work(client);
      return true;
    } catch (error) {
      if (error instanceof TypeError || error instanceof InvariantViolation) throw error;
      client.close();
      this.clients.delete(side);
      return false;
    }
  }

  private sleep(delayMs: number): Promise<void> {
    return new Promise((resolve) => this.clock.setTimer(delayMs, resolve));
  }
}
