import { offsetFetchApi } from '../../../src/protocol/generated/offset-fetch.ts';
import { txnOffsetCommitApi } from '../../../src/protocol/generated/txn-offset-commit.ts';
import { ErrorCode } from '../../../src/protocol/index.ts';
import { check } from '../../run/violation.ts';
import type { SeededRandom } from '../../world/random.ts';
import type { TimeUs } from '../../world/scheduler.ts';
import { NoAnswer } from '../broker-connection.ts';
import { errorName } from '../error-name.ts';
import { FIND_AGAIN, GroupMember, type GroupMemberPlan, REFUSED } from '../group-member.ts';
import type { ClusterHistory } from '../history.ts';
import type { KafkaClient } from '../kafka-client.ts';
import type { PartitionCursor } from '../reader.ts';
import { INVOICES, ORDERS } from '../topic-names.ts';
import { CommittedCursor } from './committed-cursor.ts';
import type { Input, Transaction } from './ledger.ts';
import { FENCED, type StepOutcome, TransactionSession, type TransactionTerms } from './transaction-session.ts';
import { TransactionalWriter } from './transactional-writer.ts';

const OFFSET_FETCH_VERSION = 7;
const OFFSET_COMMIT_VERSIONS = { 1: 3, 2: 5 } as const;
const BYTES_MAX = 1_000;
const FINAL_POLL_MS = 20;
const PURPOSE = 'group';
/** Chance per thousand transactions that the member aborts one whose offsets it has sent already. */
const ABORT_PERMILLE = 150;

/**
 * Consumes orders in a group, and writes an invoice for each, together with the offset up to which it has consumed
 * them, in one transaction. The group's generation fences members that no longer own their partitions (KIP-447).
 */
export class ChainMember extends GroupMember {
  private readonly session: TransactionSession;
  private readonly writer: TransactionalWriter;
  private inputs: CommittedCursor[] = [];
  /** A leader has refused the epoch. With protocol 2, the coordinator is not asked before the next batch, and cannot say so. */
  private isFenced = false;

  constructor(
    client: KafkaClient,
    history: ClusterHistory,
    random: SeededRandom,
    plan: Omit<GroupMemberPlan, 'topic'>,
    terms: TransactionTerms,
  ) {
    super(client, history, random, { ...plan, topic: ORDERS });
    this.session = new TransactionSession(client, history, random, terms);
    this.writer = new TransactionalWriter(client, history, random, this.session);
    history.ledger.writes(INVOICES, 1);
  }

  override async run(): Promise<void> {
    await super.run();
    this.history.ledger.writes(INVOICES, -1);
  }

  protected override get mayEnd(): boolean {
    return this.client.isStopping && this.history.ledger.isConsumed;
  }

  /** Continues at the offsets that committed transactions have stored, and waits for those that are being committed. */
  protected override async committedOf(
    partitions: readonly number[],
    sinceUs: TimeUs,
  ): Promise<PartitionCursor[] | undefined> {
    const { client, history, plan } = this;
    this.inputs = [];
    if (partitions.length === 0) return [];
    const request = {
      groupId: plan.group,
      topics: [{ name: ORDERS, partitionIndexes: partitions }],
      requireStable: true,
    };
    const options = { purpose: PURPOSE };
    const answer = await client.call(this.coordinator, offsetFetchApi, OFFSET_FETCH_VERSION, request, options);
    if (!this.accepts(answer.errorCode, 'offset-fetch')) return undefined;
    const found = answer.topics[0]?.partitions ?? [];
    if (found.some(({ errorCode }) => errorCode === ErrorCode.UNSTABLE_OFFSET_COMMIT)) {
      history.note(client.name, 'unstable', this.coordinator, 0, 0, () => {
        return `offsets of ${plan.group} belong to an open transaction`;
      });
      await client.sleep(plan.pollMs);
      return undefined;
    }
    const inputs: CommittedCursor[] = [];
    for (const { partitionIndex, committedOffset, errorCode } of found) {
      if (!this.accepts(errorCode, 'offset-fetch')) return undefined;
      history.note(client.name, 'offset-fetch', partitionIndex, committedOffset, this.coordinator, () => {
        return `${plan.group} of ${ORDERS}-${partitionIndex} is at ${committedOffset}`;
      });
      history.group(plan.group, ORDERS, partitionIndex).fetched(committedOffset, sinceUs, history.nowUs);
      const position = Math.max(0, committedOffset);
      inputs.push(new CommittedCursor(client, history, client.topic(ORDERS)!, partitionIndex, position));
    }
    this.inputs = inputs;
    return [];
  }

  protected override async poll(): Promise<void> {
    const { client, plan, random, session, writer } = this;
    if (session.producerId < 0 || this.isFenced || (writer.isUncertain && session.terms.protocol === 1)) {
      if (!(await session.start(random.permille(500)))) return;
      writer.isUncertain = false;
      this.isFenced = false;
      if (!(await this.rewind())) return;
    }
    const before = this.inputs.map(({ position }) => position);
    const orders = await this.read();
    if (this.inputs.some(({ position }, at) => position > before[at]!)) {
      const outcome = await this.transform(orders);
      this.isFenced = outcome === 'restart';
      if (outcome !== 'done' && session.producerId >= 0 && this.generation >= 0) await this.rewind();
    }
    // A stall is a fault: after healing, it would keep the chain from working off its backlog in time.
    if (random.permille(plan.stallPermille) && !client.isStopping) await client.sleep(plan.sessionTimeoutMs * 1.5);
    if (this.generation >= 0 && this.coordinator >= 0) await this.heartbeat();
    await client.sleep(client.isStopping ? Math.min(plan.pollMs, FINAL_POLL_MS) : plan.pollMs);
  }

  /** Returns to the committed offsets. If they are not known yet, the member joins again. */
  private async rewind(): Promise<boolean> {
    const { generation, inputs } = this;
    this.generation = -1;
    const partitions = inputs.map(({ partition }) => partition);
    const cursors = await this.committedOf(partitions, this.history.nowUs);
    if (cursors !== undefined) this.generation = generation;
    return cursors !== undefined;
  }

  private async read(): Promise<Input[]> {
    const { client } = this;
    const orders: Input[] = [];
    for (const cursor of this.inputs) {
      const { leaderId } = client.partition(ORDERS, cursor.partition);
      const found = leaderId < 0 ? undefined : await cursor.fetch(leaderId, 0, BYTES_MAX);
      if (found === undefined) await client.backOff(ORDERS, INVOICES);
      else orders.push(...found);
    }
    return orders;
  }

  /** Writes the invoices and the offsets in one transaction, and commits or aborts it. */
  private async transform(orders: readonly Input[]): Promise<StepOutcome> {
    const { client, history, plan, random, session, writer } = this;
    const transaction = history.ledger.begin(history.newProducer(), client.name, orders);
    const partitions = client.topic(INVOICES)!.partitions.length;
    let outcome: StepOutcome = 'done';
    for (let left = orders.length; left > 0 && outcome === 'done';) {
      const count = random.between(1, left);
      left -= count;
      const giveUpMs = random.pick([0, session.terms.timeoutMs * 2]);
      outcome = await writer.write(transaction, INVOICES, random.below(partitions), count, giveUpMs);
    }
    if (outcome === 'done') outcome = await session.addGroup(plan.group);
    if (outcome === 'done') outcome = await this.commitOffsets(transaction);
    if (outcome === 'done' && random.permille(ABORT_PERMILLE)) outcome = 'abort';
    if (outcome === 'restart') return outcome;
    const commits = this.inputs.map(({ partition, position }) => {
      const offsets = history.group(plan.group, ORDERS, partition);
      return { offsets, attempt: outcome === 'done' ? offsets.begin(position, history.nowUs) : undefined };
    });
    const isAborting = outcome === 'abort';
    let ended = await session.end(transaction, !isAborting);
    if (ended === 'abort') ended = await session.end(transaction, false);
    const isCommitted = transaction.fate === 'committed';
    for (const { offsets, attempt } of commits) {
      if (attempt === undefined) continue;
      if (isCommitted) offsets.acknowledged(attempt, history.nowUs);
      else if (transaction.fate === 'aborted') offsets.refused(attempt);
    }
    return isCommitted || ended !== 'done' ? ended : 'abort';
  }

  /** Sends the offsets to the group's coordinator, which keeps them until the transaction ends. */
  private async commitOffsets(transaction: Transaction): Promise<StepOutcome> {
    const { client, history, plan, session } = this;
    const { protocol, transactionalId } = session.terms;
    const request: Parameters<typeof txnOffsetCommitApi.writeRequest>[1] = {
      transactionalId,
      groupId: plan.group,
      producerId: session.producerId,
      producerEpoch: session.epoch,
      generationId: this.generation,
      memberId: this.memberId,
      topics: [
        {
          name: ORDERS,
          partitions: this.inputs.map(({ partition, position }) => ({
            partitionIndex: partition,
            committedOffset: position,
            committedMetadata: '',
          })),
        },
      ],
    };
    for (;;) {
      const coordinator = (await client.findCoordinator(plan.group)) ?? -1;
      const errorCode =
        coordinator < 0 ? undefined : await this.send(coordinator, OFFSET_COMMIT_VERSIONS[protocol], request);
      history.note(client.name, 'txn-offsets', transaction.number, coordinator, errorCode ?? -1, () => {
        const offsets = this.inputs.map(({ place, position }) => `${place} to ${position}`).join(', ');
        return `${offsets} in transaction ${transaction.number}: ${errorCode === undefined ? 'no answer' : errorName(errorCode)}`;
      });
      if (errorCode === ErrorCode.NONE) return 'done';
      if (errorCode === undefined || FIND_AGAIN.has(errorCode) || errorCode === ErrorCode.CONCURRENT_TRANSACTIONS) {
        await client.backOff();
        continue;
      }
      if (FENCED.has(errorCode)) {
        session.abandon();
        return 'restart';
      }
      check(REFUSED.has(errorCode) || errorCode === ErrorCode.TRANSACTION_ABORTABLE, 'service after healing', () => {
        return `n${coordinator} answers ${errorName(errorCode)} to offsets of ${plan.group}, after which no client tries again`;
      });
      this.accepts(errorCode, 'txn-offset-commit');
      return 'abort';
    }
  }

  private async send(
    coordinator: number,
    version: number,
    request: Parameters<typeof txnOffsetCommitApi.writeRequest>[1],
  ): Promise<number | undefined> {
    try {
      const answer = await this.client.call(coordinator, txnOffsetCommitApi, version, request, { purpose: PURPOSE });
      const codes = answer.topics.flatMap(({ partitions }) => partitions).map(({ errorCode }) => errorCode);
      check(codes.length === this.inputs.length, 'answers are whole', () => {
        return `n${coordinator} answers for ${codes.length} partitions to offsets of ${this.inputs.length}`;
      });
      return codes.find((errorCode) => errorCode !== ErrorCode.NONE) ?? ErrorCode.NONE;
    } catch (error) {
      if (!(error instanceof NoAnswer)) throw error;
      return undefined;
    }
  }
}
