import { offsetCommitApi } from '../../src/protocol/generated/offset-commit.ts';
import { offsetFetchApi } from '../../src/protocol/generated/offset-fetch.ts';
import { txnOffsetCommitApi } from '../../src/protocol/generated/txn-offset-commit.ts';
import { ErrorCode } from '../../src/protocol/index.ts';
import { check } from '../run/violation.ts';
import type { SeededRandom } from '../world/random.ts';
import { ignoreNoAnswer } from './broker-connection.ts';
import type { CachedWriter } from './cached-writer.ts';
import type { ClusterHistory } from './history.ts';
import type { KafkaClient } from './kafka-client.ts';
import { CACHED } from './topic-names.ts';
import { TransactionSession } from './transactions/transaction-session.ts';

const VERSIONS = { fetch: 7, commit: 8, commitInTransaction: 3 } as const;
const GROUP = 'cached';
const TERMS = { transactionalId: GROUP, protocol: 1, timeoutMs: 5_000 } as const;

/**
 * Consumes the topic whose majority may crash, always from its group's offset, which is synced and so outlives lost
 * records. Commits alone or in a transaction. In the end it must have got every record that the topic still has.
 */
export class CachedConsumer {
  isDone = false;
  private readonly client: KafkaClient;
  private readonly history: ClusterHistory;
  private readonly random: SeededRandom;
  private readonly writer: CachedWriter;
  private readonly session: TransactionSession | undefined;
  private readonly consumed = new Set<number>();

  constructor(client: KafkaClient, history: ClusterHistory, random: SeededRandom, writer: CachedWriter) {
    this.client = client;
    this.history = history;
    this.random = random;
    this.writer = writer;
    this.session = random.permille(500) ? new TransactionSession(client, history, random, TERMS) : undefined;
  }

  async run(): Promise<void> {
    const { client, random, writer } = this;
    for (;;) {
      const isLast = writer.isDone;
      const position = await this.poll();
      if (position === undefined) await client.backOff(CACHED);
      else if (isLast && (await this.checkBelow(position))) break;
      // A long pause lets new records pass the group's offset.
      else await client.sleep(random.permille(50) ? 2_000 : 100);
    }
    this.isDone = true;
  }

  /** Returns the offset up to which it has read; undefined after an error. */
  private async poll(): Promise<number | undefined> {
    const { client, session, writer } = this;
    if (session !== undefined && session.producerId < 0 && !(await session.start(false))) return undefined;
    const coordinator = await client.findCoordinator(GROUP);
    if (coordinator === undefined) return undefined;
    const request = { groupId: GROUP, topics: [{ name: CACHED, partitionIndexes: [0] }], requireStable: true };
    const response = await client.call(coordinator, offsetFetchApi, VERSIONS.fetch, request).catch(ignoreNoAnswer);
    const found = response?.topics[0]?.partitions[0];
    const { leaderId } = client.partition(CACHED, 0);
    if (response?.errorCode !== ErrorCode.NONE || found?.errorCode !== ErrorCode.NONE || leaderId < 0) return undefined;
    const from = Math.max(0, found.committedOffset);
    const read = await writer.records.read(client, leaderId, from);
    if (read === undefined) return undefined;
    for (const number of read.numbers.values()) this.consumed.add(number);
    if (read.nextOffset > from) await this.commit(coordinator, read.nextOffset);
    return read.nextOffset;
  }

  /** A commit that fails only makes it read records again. */
  private async commit(coordinator: number, committedOffset: number): Promise<void> {
    const { client, history, session } = this;
    const topics = [{ name: CACHED, partitions: [{ partitionIndex: 0, committedOffset, committedMetadata: '' }] }];
    const offsets = { groupId: GROUP, memberId: '', topics };
    if (session === undefined) {
      await client.call(coordinator, offsetCommitApi, VERSIONS.commit, offsets).catch(ignoreNoAnswer);
      return;
    }
    const transaction = history.ledger.begin(history.newProducer(), client.name);
    const { producerId, epoch: producerEpoch } = session;
    const request = { ...offsets, transactionalId: TERMS.transactionalId, producerId, producerEpoch };
    const send = () => client.call(coordinator, txnOffsetCommitApi, VERSIONS.commitInTransaction, request);
    const response = (await session.addGroup(GROUP)) === 'done' ? await send().catch(ignoreNoAnswer) : undefined;
    const isSent = response?.topics[0]?.partitions[0]?.errorCode === ErrorCode.NONE;
    if (!isSent || (await session.end(transaction, true)) !== 'done') session.abandon();
  }

  /** Returns false if the topic could not be read, or goes on beyond `position`. */
  private async checkBelow(position: number): Promise<boolean> {
    const { client, writer } = this;
    const { leaderId } = client.partition(CACHED, 0);
    const all = leaderId < 0 ? undefined : await writer.records.read(client, leaderId, 0);
    if (all?.nextOffset !== position) return false;
    for (const [offset, number] of all.numbers) {
      check(this.consumed.has(number), 'lost offsets are not used again', () => {
        return `the group of ${CACHED}-0 has skipped record ${number} at ${offset}`;
      });
    }
    return true;
  }
}
