import type { RequestContext } from '../../../api/index.ts';
import type { MetadataView } from '../../../metadata/index.ts';
import { ErrorCode } from '../../../protocol/index.ts';
import type { Epochs } from '../epochs.ts';
import { decoded, type Handler, respondWithError } from '../injected-error.ts';
import { type Message, partitionOf, split, topicOf } from '../request-subjects.ts';
import type { ClientConnection, Connections } from './connections.ts';
import { isJoin, type Members } from './members.ts';
import { type PartitionName, partitionItems, partitionName } from './partition-items.ts';
import { type LogEnds, Readers } from './readers.ts';
import { type Ends, keyOf, type PartitionEnd, Starts } from './starts.ts';

const EMPTY: PartitionEnd = { highWatermark: 0, lastStableOffset: 0 };
const READ_COMMITTED = 1;
/** For a member to join again after a reset. */
const REJOIN_MS_MAX = 3_000;

/** A request of a client. */
export interface ClientCall {
  readonly handler: Handler;
  readonly context: RequestContext;
  readonly request: Message;
  readonly connection: ClientConnection;
  readonly metadata: () => MetadataView;
  /** It has arrived during a reset, and has waited for its end. */
  readonly wasHeld: boolean;
}

/** The latest assignment of the members of a group that have one client id. */
interface Assignment {
  readonly step: number;
  /** The partitions whose committed offsets they have asked for since. */
  readonly asked: Set<PartitionName>;
}

/** Follows where consumers read, so that none misses a record of this test or carries an offset into the next. */
export class Positions {
  readonly #connections: Connections;
  readonly #members: Members;
  readonly #epochs: Epochs;
  readonly #readers: Readers;
  readonly #starts = new Starts();
  /** By client id and group. */
  readonly #assignments = new Map<string, Assignment>();
  /** The step of the last fetch, by client id and partition. */
  readonly #fetches = new Map<string, number>();
  #seeded: Ends = new Map();
  #resetAtMs = 0;
  /** Orders assignments and fetches. */
  #step = 0;

  constructor(connections: Connections, members: Members, epochs: Epochs) {
    this.#connections = connections;
    this.#members = members;
    this.#epochs = epochs;
    this.#readers = new Readers(connections);
  }

  /** Whether a member has been seen to fetch the partition since it got its assignment. */
  hasPosition(group: string, clientId: string, partition: PartitionName): boolean {
    const assignment = this.#assignments.get(keyOf(clientId, group));
    if (assignment === undefined || this.#starts.isSearching(clientId, partition)) return false;
    // The fetch may be that of another consumer with this id.
    if (this.#mayShareId(clientId, group, partition) && !assignment.asked.has(partition)) return false;
    return (this.#fetches.get(keyOf(clientId, partition)) ?? 0) > assignment.step;
  }

  #mayShareId(clientId: string, group: string, partition: PartitionName): boolean {
    return this.#members.isInOtherGroup(clientId, group) || this.#readers.count(clientId, partition) > 1;
  }

  /** Members that have yet to ask for the end of a partition will get these. */
  pin(group: string, ends: Ends): void {
    for (const each of this.#members.ofGroup(group))
      if (each.memberId !== undefined && !each.isSurvivor) each.ends = new Map([...ends, ...each.ends]);
  }

  onCut(connection: ClientConnection): void {
    this.#starts.onCut(connection);
    if (connection.isOfConsumer) this.#starts.onFailure(connection.clientId, false);
  }

  nextTest(deleted: LogEnds, seeded: Ends): void {
    this.#seeded = seeded;
    this.#resetAtMs = performance.now();
    this.#readers.nextTest(deleted, seeded);
    for (const each of [this.#starts, this.#assignments, this.#fetches]) each.clear();
  }

  handle(call: ClientCall): unknown {
    const { handler, context, request } = call;
    const { name } = handler.api;
    if (name === 'Fetch') return this.#fetch(call);
    if (name === 'OffsetCommit' && request['memberId'] === '') return this.#commit(call);
    if (name === 'OffsetFetch') return this.#fetchOffsets(call);
    if (name === 'ListOffsets') return this.#listOffsets(call);
    if (isJoin(name, request)) this.#assignments.delete(keyOf(context.clientId, request['groupId'] as string));
    if (name === 'SyncGroup' || name === 'ConsumerGroupHeartbeat') return this.#assign(call);
    return handler.handle(context, request);
  }

  async #assign({ handler, context, request }: ClientCall): Promise<unknown> {
    const response = (await handler.handle(context, request)) as Message | undefined;
    if (response?.['assignment'] && !response['errorCode']) {
      const key = keyOf(context.clientId, request['groupId'] as string);
      this.#assignments.set(key, { step: ++this.#step, asked: new Set() });
    }
    return response;
  }

  #fetch({ handler, context, request, connection, metadata }: ClientCall): unknown {
    const { clientId } = context;
    // aiokafka goes on fetching until it joins again, and would then get the same records a second time.
    const isEarly = performance.now() - this.#resetAtMs < REJOIN_MS_MAX && this.#members.isAbsent(clientId);
    const refused = new Set<PartitionName>();
    for (const [partition, item] of partitionItems(request['topics'], metadata())) {
      // The broker refuses an old epoch, upon which the client finds out that its records are gone.
      if (this.#epochs.isOfEarlierTest(partition, item['currentLeaderEpoch'] as number)) continue;
      const old = this.#readers.onFetch(connection, partition, Number(item['fetchOffset']));
      if (old === undefined) {
        this.#fetches.set(keyOf(clientId, partition), ++this.#step);
        this.#starts.onFetch(clientId, partition);
      } else {
        refused.add(partition);
        old.isOutOfRange = !isEarly;
        // By connection, since two consumers with one id may match the same old position.
        if (!isEarly && !this.#starts.isSearching(clientId, partition, connection))
          this.#starts.begin(clientId, partition, connection, () => this.#seeded.get(partition) ?? EMPTY);
      }
    }
    if (refused.size === 0) return handler.handle(context, request);
    const test = (topic?: string, partition?: number): boolean => refused.has(partitionName(topic, partition));
    const error = {
      errorCode: isEarly ? ErrorCode.NOT_LEADER_OR_FOLLOWER : ErrorCode.OFFSET_OUT_OF_RANGE,
      test,
      isAfter: false,
    };
    return respondWithError(handler, context, request, error, metadata());
  }

  async #fetchOffsets({ handler, context, request, connection, metadata }: ClientCall): Promise<unknown> {
    const result = await handler.handle(context, request);
    if (result === undefined) return undefined;
    const response = decoded(handler, context, result);
    const { clientId } = context;
    const groups = response['groups'] as readonly Message[] | undefined;
    for (const answer of groups?.length ? groups : [{ ...response, groupId: request['groupId'] }]) {
      const group = answer['groupId'] as string;
      const participant = this.#members.on(connection, group);
      if (participant !== undefined) participant.hasOldOffsets = false;
      const asked = this.#assignments.get(keyOf(clientId, group))?.asked;
      const isRepeated = participant !== undefined && isKafkaJs(context);
      if (isRepeated && participant.restarts === 'never') participant.restarts = 'after a break';
      if (answer['errorCode'] && !mayIgnoreError(context)) continue;
      const topics = answer['errorCode'] ? withoutOffsets(request) : answer['topics'];
      for (const [partition, item] of partitionItems(topics, metadata())) {
        if (item['errorCode']) continue;
        if (Number(item['committedOffset']) >= 0) this.#readers.forget(clientId, partition);
        else if (asked !== undefined && (isRepeated || !asked.has(partition)))
          this.#starts.begin(clientId, partition, group, () => this.#endFor(group, partition));
        asked?.add(partition);
      }
    }
    return response;
  }

  #endFor(group: string, partition: PartitionName): PartitionEnd | undefined {
    const ends = this.#members
      .ofGroup(group)
      .flatMap(({ ends, isSurvivor }) => ends.get(partition) ?? (isSurvivor ? EMPTY : []));
    return ends.sort((a, b) => a.highWatermark - b.highWatermark)[0];
  }

  async #listOffsets({ handler, context, request, connection, metadata }: ClientCall): Promise<unknown> {
    const response = (await handler.handle(context, request)) as Message | undefined;
    if (response === undefined) return undefined;
    const queries = new Map(partitionItems(request['topics'], metadata()));
    const isCommitted = request['isolationLevel'] === READ_COMMITTED;
    const answers = response['topics'] as readonly Message[];
    const hasFailed = answers.some((topic) => (topic['partitions'] as Message[]).some((item) => item['errorCode']));
    const topics = answers.map((topic) => {
      const partitions = (topic['partitions'] as readonly Message[]).map((item) => {
        const partition = partitionName(topicOf(topic, metadata()), partitionOf(item));
        const query = queries.get(partition);
        // Without an answer, the client still has its old position.
        if (item['errorCode'] || query === undefined) return item;
        this.#readers.forget(context.clientId, partition, connection);
        const [timestamp, offset] = [Number(query['timestamp']), Number(item['offset'])];
        const question = { timestamp, isCommitted, mayRepeat: hasFailed };
        return { ...item, offset: this.#starts.answer(connection, partition, question, offset) };
      });
      return { ...topic, partitions };
    });
    if (hasFailed) this.#starts.onFailure(context.clientId, this.#members.hasKafkaJs(context.clientId));
    return { ...response, topics };
  }

  /**
   * A commit without a member id is valid at any time. Offsets of an earlier test are confirmed and not stored, as if
   * they had come just before the reset.
   */
  async #commit({ handler, context, request, connection, metadata, wasHeld }: ClientCall): Promise<unknown> {
    const { clientId } = context;
    const isAllOld = wasHeld || this.#members.on(connection, request['groupId'] as string)?.hasOldOffsets === true;
    // A member whose connection is broken, or whose coordinator has moved, sends its last commit over a new one.
    const isFormer = ({ signal, nodeId }: ClientConnection): boolean => signal.aborted || nodeId !== connection.nodeId;
    const mayBeBack = this.#members
      .ofGroup(request['groupId'] as string)
      .some(({ hasOldOffsets, connection: own }) => hasOldOffsets && isFormer(own) && own.clientId === clientId);
    const isOld = ([partition, item]: [PartitionName, Message]): boolean => {
      const epoch = item['committedLeaderEpoch'] as number;
      if (epoch > 0)
        return this.#readers.hasReadBefore(clientId, partition) && this.#epochs.isOfEarlierTest(partition, epoch);
      const isOldClient = mayBeBack || connection.test < this.#connections.test;
      return isOldClient && this.#readers.isAtOldOffset(clientId, partition, Number(item['committedOffset']));
    };
    const old = new Map([...partitionItems(request['topics'], metadata())].filter(isOld));
    if (!isAllOld && old.size === 0) return handler.handle(context, request);
    const test = (topic?: string, partition?: number): boolean => isAllOld || old.has(partitionName(topic, partition));
    const [dropped, rest] = split(request, test, metadata());
    const served = rest === undefined ? { topics: [] } : ((await handler.handle(context, rest)) as Message | undefined);
    const confirmed = ((dropped?.['topics'] ?? []) as readonly Message[]).map((topic) => ({
      ...topic,
      partitions: (topic['partitions'] as Message[]).map((each) => ({ ...each, errorCode: ErrorCode.NONE })),
    }));
    return served && { ...served, topics: [...(served['topics'] as Message[]), ...confirmed] };
  }
}

/**
 * Its consumer searches for each position once for each node. Other clients search once; if they ask again for the
 * offset and the end, the application wants to know its lag. This takes the context of an OffsetFetch request.
 */
function isKafkaJs({ apiVersion, clientSoftwareName }: RequestContext): boolean {
  return apiVersion === 4 && clientSoftwareName === '';
}

/**
 * aiokafka reads only the errors of partitions, so it takes a response that has failed as a whole for one without
 * offsets, and asks for the end. This takes the context of an OffsetFetch request.
 */
function mayIgnoreError({ apiVersion }: RequestContext): boolean {
  return apiVersion <= 3;
}

/** The topics of a response that has no committed offset for any partition of this OffsetFetch request. */
function withoutOffsets(request: Message): Message[] {
  return ((request['topics'] ?? []) as readonly Message[]).map(({ name, partitionIndexes }) => ({
    name,
    partitions: (partitionIndexes as readonly number[]).map((partitionIndex) => ({
      partitionIndex,
      committedOffset: -1,
    })),
  }));
}
