import { findOffsets, type KafkaClient, KafkaError, LATEST, partitionKey } from '../../src/client/index.ts';
import { writeConsumerProtocolSubscription } from '../../src/protocol/generated/consumer-protocol-subscription.ts';
import { heartbeatApi } from '../../src/protocol/generated/heartbeat.ts';
import { joinGroupApi } from '../../src/protocol/generated/join-group.ts';
import { leaveGroupApi } from '../../src/protocol/generated/leave-group.ts';
import { offsetCommitApi } from '../../src/protocol/generated/offset-commit.ts';
import { offsetFetchApi } from '../../src/protocol/generated/offset-fetch.ts';
import { syncGroupApi } from '../../src/protocol/generated/sync-group.ts';
import { ErrorCode, Writer } from '../../src/protocol/index.ts';

export const GROUP = 'accountants';
/** The link copies the first from its start, and the second when the plan adds it. */
export const LEDGERS = ['ledger-first', 'ledger-added'] as const;

const SESSION_MS = 6_000;
const REBALANCE_MS = 500;

const { NONE, ILLEGAL_GENERATION, REBALANCE_IN_PROGRESS, UNKNOWN_MEMBER_ID } = ErrorCode;

export interface Place {
  readonly topic: string;
  readonly partition: number;
  offset: number;
}

/** The only member of a classic group, which takes all partitions that its cluster has. Its methods throw after any error. */
export class Member {
  /** By `partitionKey`. */
  readonly places = new Map<string, Place>();
  private session: { readonly memberId: string; readonly generationId: number } | undefined;

  /** Joins if necessary, and finds its place in new partitions. `isLatest` is its auto.offset.reset. */
  async poll(client: KafkaClient, isLatest: (key: string) => boolean): Promise<void> {
    const coordinator = await client.coordinator(GROUP);
    if (this.session === undefined) await this.join(client);
    else this.accept(await coordinator.ask(heartbeatApi, { groupId: GROUP, ...this.session }, 2));
    const found = (await client.metadata(LEDGERS)).topics.flatMap(({ name, partitions }) =>
      partitions.map(({ partitionIndex: partition }) => ({ topic: name!, partition })),
    );
    for (const each of found.filter((one) => !this.places.has(partitionKey(one)))) {
      const topics = [{ name: each.topic, partitionIndexes: [each.partition] }];
      const response = this.accept(await coordinator.ask(offsetFetchApi, { groupId: GROUP, topics }, 7));
      const { committedOffset } = this.accept(response.topics[0]!.partitions[0]!);
      const reset = async (): Promise<number> => (isLatest(partitionKey(each)) ? endOf(client, each) : 0);
      this.places.set(partitionKey(each), { ...each, offset: committedOffset < 0 ? await reset() : committedOffset });
    }
  }

  async commit(client: KafkaClient, { topic, partition, offset }: Place): Promise<void> {
    const { memberId, generationId } = this.session!;
    const topics = [
      { name: topic, partitions: [{ partitionIndex: partition, committedOffset: offset, committedMetadata: '' }] },
    ];
    const request = { groupId: GROUP, memberId, generationIdOrMemberEpoch: generationId, topics };
    this.accept((await (await client.coordinator(GROUP)).ask(offsetCommitApi, request, 8)).topics[0]!.partitions[0]!);
  }

  /** If the request fails, the coordinator keeps the member until its session ends. */
  async leave(client: KafkaClient): Promise<void> {
    const { session } = this;
    this.forget();
    if (session !== undefined)
      await (await client.coordinator(GROUP)).ask(leaveGroupApi, { groupId: GROUP, memberId: session.memberId }, 2);
  }

  private async join(client: KafkaClient): Promise<void> {
    const coordinator = await client.coordinator(GROUP);
    const writer = new Writer();
    writer.int16(0);
    writeConsumerProtocolSubscription(writer, { topics: LEDGERS }, 0);
    const request = {
      groupId: GROUP,
      memberId: '',
      sessionTimeoutMs: SESSION_MS,
      rebalanceTimeoutMs: REBALANCE_MS,
      protocolType: 'consumer',
      protocols: [{ name: 'range', metadata: Buffer.from(writer.takeBuffer()) }],
    };
    const { memberId, generationId } = this.accept(await coordinator.ask(joinGroupApi, request, 3));
    this.accept(await coordinator.ask(syncGroupApi, { groupId: GROUP, memberId, generationId, assignments: [] }, 2));
    this.session = { memberId, generationId };
  }

  private accept<Response extends { readonly errorCode: number }>(response: Response): Response {
    if (response.errorCode === NONE) return response;
    const error = new KafkaError(response.errorCode);
    if (error.is(ILLEGAL_GENERATION, REBALANCE_IN_PROGRESS, UNKNOWN_MEMBER_ID)) this.forget();
    throw error;
  }

  private forget(): void {
    this.session = undefined;
    this.places.clear();
  }
}

export async function endOf(client: KafkaClient, { topic, partition }: Omit<Place, 'offset'>): Promise<number> {
  return (await findOffsets(client, topic, [partition], LATEST, true)).get(partition)!.offset;
}
