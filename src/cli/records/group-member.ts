import { Consumer, cooperativeStickyAssigner, type GroupPartitionsAssigner } from '@platformatic/kafka';
import { EARLIEST, findOffsets, groupState, LATEST } from '../../client/index.ts';
import { metadataApi } from '../../protocol/generated/metadata.ts';
import { ErrorCode } from '../../protocol/index.ts';
import { clientOptions, type GlobalOptions } from '../connection/session.ts';
import { CommandError } from '../failure.ts';
import { consumedRecords, consumedTopic, type Position, type RecordSource, readBatches } from './partition-reader.ts';
import type { ConsumedRecord } from './record.ts';

/** How often a member commits what was printed, milliseconds. */
const COMMIT_INTERVAL_MS = 1_000;
/** How often an idle member checks that its topic still exists, in milliseconds. */
const TOPIC_CHECK_MS = 5_000;

/** Timeout for finding a coordinator. */
const COORDINATOR_MS = 60_000;
const RETRY_MS = 250;

/**
 * The assignors of Java's consumers, so that a group with any of them accepts this member. The first is Java's default.
 */
const ASSIGNORS = ['range', 'cooperative-sticky', 'sticky', 'roundrobin'];
const SUBSCRIPTION_VERSION = 3;

/**
 * Used for every assignor name, since the group leader may assign as it likes; it also obeys the cooperative protocol.
 * Topics that only other members subscribe to go to those members.
 */
const assign: GroupPartitionsAssigner = (current, members, _ownTopics, metadata) =>
  cooperativeStickyAssigner(current, members, new Set(metadata.topics.keys()), metadata);

type RecordConsumer = Consumer<Buffer, Buffer, Buffer, Buffer>;
type Subscribed = Awaited<ReturnType<RecordConsumer['consume']>>;

/** Where a member's records go. */
export interface Receiver {
  /** False once it takes no more records. */
  readonly isOpen: boolean;
  /** Whether it holds so many records that they should be confirmed now. */
  readonly isFull: boolean;
  print(texts: Iterable<Buffer>): Promise<boolean>;
  /** Resolves with whether the records that were printed so far may be committed. */
  confirm(): Promise<boolean>;
}

/** Reads a topic as a member of a consumer group, classic or of the newer protocol, whichever the group has. */
export class GroupMember {
  readonly #source: RecordSource;
  readonly #consumer: RecordConsumer;
  readonly #topicId: string;
  readonly #topic: string;
  readonly #from: 'earliest' | 'latest';
  readonly #receiver: Receiver;
  #positions: readonly Position[] = [];
  /** The assignment that `#positions` belongs to. */
  #assignment: unknown;
  /** The assignment being revoked by a rebalance; nothing is read until there is a new one. */
  #ending: unknown;
  #generation = 0;
  /** By partition: the offset after the last printed record, or where reading began. */
  #reached = new Map<number, bigint>();
  /** By partition: the offset after the last printed record, if it is not committed yet. */
  readonly #uncommitted = new Map<number, bigint>();
  #committedMs = performance.now();
  #topicSeenMs = performance.now();
  #failure: { readonly error: unknown } | undefined;
  #isStopped = false;

  private constructor(
    source: RecordSource,
    consumer: RecordConsumer,
    topicId: string,
    topic: string,
    from: 'earliest' | 'latest',
    receiver: Receiver,
  ) {
    this.#source = source;
    this.#consumer = consumer;
    this.#topicId = topicId;
    this.#topic = topic;
    this.#from = from;
    this.#receiver = receiver;
    consumer.on('error', (error: unknown) => this.#fail(error));
    // Commit before the partitions move, because the next owner continues at the committed offsets.
    consumer.on('consumer:group:rebalance', () => {
      this.#ending = consumer.assignments;
      void this.#commit().catch(() => undefined);
    });
  }

  /** Joins the group; without committed offsets it begins at `from`. */
  static async join(
    source: RecordSource,
    options: GlobalOptions,
    topic: string,
    group: string,
    from: 'earliest' | 'latest',
    receiver: Receiver,
  ): Promise<GroupMember> {
    const { topicId } = await consumedTopic(source.client, topic);
    const isNewer = (await groupState(source.client, group))?.type === 'consumer';
    const consumer: RecordConsumer = new Consumer({
      ...clientOptions(options),
      groupId: group,
      // The group's coordinator may have moved meanwhile.
      retries: COORDINATOR_MS / RETRY_MS,
      retryDelay: RETRY_MS,
      ...(isNewer ? { groupProtocol: 'consumer' as const } : {}),
    });
    const member = new GroupMember(source, consumer, topicId, topic, from, receiver);
    try {
      const subscribing = consumer.consume({
        topics: [topic],
        mode: 'committed',
        fallbackMode: from,
        autocommit: false,
        ...(isNewer
          ? {}
          : {
              protocols: ASSIGNORS.map((name) => ({ name, version: SUBSCRIPTION_VERSION })),
              partitionAssigner: assign,
            }),
      });
      const stream: Subscribed = await member.#whileTopicExists(subscribing);
      // The stream only keeps the membership alive; its records could not be committed one by one.
      stream.on('error', (error: unknown) => member.#fail(error));
      return member;
    } catch (error) {
      await consumer.close(true);
      throw error;
    }
  }

  /** The records of the partitions that this member has, until `stop`. */
  async *records(): AsyncGenerator<readonly ConsumedRecord[]> {
    const next = (): Promise<readonly Position[] | undefined> => this.#next();
    try {
      for await (const { records, position } of readBatches(this.#source, next))
        if (this.owns(position)) yield consumedRecords(records, position);
    } catch (error) {
      await this.#throwIfTopicDeleted();
      throw error;
    }
  }

  /** Whether the partition is still this member's to read. */
  owns({ partition }: { readonly partition: number }): boolean {
    const isSteady = this.#consumer.assignments === this.#assignment && this.#assignment !== this.#ending;
    return isSteady && !this.#isStopped && this.#positions.some((position) => position.partition === partition);
  }

  /** Marks a record as printed, so that it is committed soon, at the latest by `close`. */
  async printed({ partition, offset }: ConsumedRecord): Promise<void> {
    this.#reached.set(partition, offset + 1n);
    this.#uncommitted.set(partition, offset + 1n);
    if (this.#receiver.isFull || performance.now() - this.#committedMs >= COMMIT_INTERVAL_MS) await this.#commit();
  }

  stop(): void {
    this.#isStopped = true;
  }

  /** Commits what was printed and leaves the group. */
  async close(): Promise<void> {
    this.stop();
    try {
      await this.#commit();
    } finally {
      // Leave even after a failure: the member would otherwise keep its partitions, and keep the process alive.
      await this.#consumer.close(true);
    }
  }

  /** Awaits `work`, but fails if the topic is deleted: the client library would retry until the coordinator timeout. */
  async #whileTopicExists<Result>(work: Promise<Result>): Promise<Result> {
    const deleted = Promise.withResolvers<never>();
    const timer = setInterval(() => this.#throwIfTopicDeleted().catch(deleted.reject), TOPIC_CHECK_MS);
    try {
      return await Promise.race([work, deleted.promise]);
    } catch (error) {
      await this.#throwIfTopicDeleted();
      throw error;
    } finally {
      clearInterval(timer);
    }
  }

  async #throwIfTopicDeleted(): Promise<void> {
    if (await this.#isTopicDeleted()) throw new CommandError(`Unknown topic ${this.#topic}.`);
  }

  async #isTopicDeleted(): Promise<boolean> {
    try {
      const broker = await this.#source.client.anyBroker();
      const question = { topics: [{ name: this.#topic }], allowAutoTopicCreation: false };
      const { topics } = await broker.ask(metadataApi, question);
      const { errorCode, topicId } = topics[0]!;
      return errorCode === ErrorCode.NONE
        ? topicId !== this.#topicId
        : errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
    } catch {
      // Without a response, assume that the topic exists: brokers may be restarting.
      return false;
    }
  }

  #fail(error: unknown): void {
    this.#failure ??= { error };
  }

  async #next(): Promise<readonly Position[] | undefined> {
    if (this.#isStopped) return undefined;
    if (this.#failure !== undefined) {
      await this.#throwIfTopicDeleted();
      throw this.#failure.error;
    }
    if (this.#consumer.assignments === this.#ending && this.#ending !== undefined) return [];
    if (this.#consumer.assignments !== this.#assignment) await this.#whileTopicExists(this.#takeOver());
    if (performance.now() - this.#committedMs >= COMMIT_INTERVAL_MS) await this.#commit();
    if (this.#positions.length === 0 && performance.now() - this.#topicSeenMs > TOPIC_CHECK_MS) {
      await this.#throwIfTopicDeleted();
      this.#topicSeenMs = performance.now();
    }
    return this.#positions;
  }

  /** Finds where to read the partitions of a new assignment. */
  async #takeOver(): Promise<void> {
    const { assignments, generationId } = this.#consumer;
    const partitions = (assignments ?? []).flatMap((each) => (each.topic === this.#topic ? each.partitions : []));
    // Keep positions only between consecutive generations, when no other member can have had the partition.
    const kept = generationId - this.#generation <= 1 ? this.#reached : new Map<number, bigint>();
    const [committed, starts] = await Promise.all([
      partitions.length === 0
        ? undefined
        : this.#consumer.listCommittedOffsets({ topics: [{ topic: this.#topic, partitions }] }),
      findOffsets(this.#source.client, this.#topic, partitions, this.#from === 'latest' ? LATEST : EARLIEST, false),
    ]);
    this.#reached = new Map(
      partitions.map((partition) => {
        const offset = committed?.get(this.#topic)?.[partition] ?? -1n;
        const own = kept.get(partition) ?? -1n;
        const known = offset > own ? offset : own;
        return [partition, known >= 0n ? known : BigInt(starts.get(partition)!.offset)];
      }),
    );
    for (const partition of this.#uncommitted.keys()) {
      if (!kept.has(partition) || !this.#reached.has(partition)) this.#uncommitted.delete(partition);
    }
    this.#positions = [...this.#reached].map(
      ([partition, offset]): Position => ({
        topic: this.#topic,
        topicId: this.#topicId,
        partition,
        offset: Number(offset),
        endOffset: undefined,
      }),
    );
    this.#generation = generationId;
    this.#assignment = assignments;
  }

  async #commit(): Promise<void> {
    const offsets = [...this.#uncommitted].map(([partition, offset]) => ({
      topic: this.#topic,
      partition,
      offset,
      leaderEpoch: -1,
    }));
    this.#uncommitted.clear();
    const isConfirmed = await this.#receiver.confirm();
    // Counted from here, or a slow receiver would get one record at a time.
    this.#committedMs = performance.now();
    if (!isConfirmed || offsets.length === 0 || (await this.#isTopicDeleted())) return;
    try {
      await this.#consumer.commit({ offsets });
    } catch (error) {
      // The partitions went to another member meanwhile, which prints these records again.
      if (!hasProperty(error, 'needsRejoin', true)) throw error;
    }
  }
}

/** Whether an error of the client library, or one inside it, has this property. */
function hasProperty(error: unknown, property: string, value: unknown): boolean {
  const { findBy } = error as { findBy?: (property: string, value: unknown) => unknown };
  return findBy?.call(error, property, value) != null;
}
