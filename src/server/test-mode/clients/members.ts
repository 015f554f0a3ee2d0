import { ErrorCode } from '../../../protocol/index.ts';
import type { Message } from '../request-subjects.ts';
import type { ClientConnection, Connections } from './connections.ts';
import type { Ends } from './starts.ts';

const HEARTBEATS = ['Heartbeat', 'ConsumerGroupHeartbeat', 'ShareGroupHeartbeat', 'StreamsGroupHeartbeat'];
const MEMBER_APIS = [...HEARTBEATS, 'JoinGroup', 'SyncGroup', 'LeaveGroup', 'OffsetCommit'];
/** After these errors a member gives up its partitions. */
const REMOVED: readonly unknown[] = [ErrorCode.UNKNOWN_MEMBER_ID, ErrorCode.FENCED_MEMBER_EPOCH];

/** After these errors a client may close the connection, and look for the coordinator. */
const MOVED: readonly unknown[] = [
  ErrorCode.NOT_COORDINATOR,
  ErrorCode.COORDINATOR_NOT_AVAILABLE,
  ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
];

interface MemberResponse {
  readonly errorCode?: number;
  /** OffsetCommit has its errors here. */
  readonly topics?: readonly { readonly partitions: readonly { readonly errorCode: number }[] }[];
}

/** A connection over which a client takes part in a group. */
export interface Participant {
  readonly group: string;
  readonly connection: ClientConnection;
  /** Undefined while the client does not take itself for a member. */
  memberId: string | undefined;
  /** Outside of classic groups, a client keeps its id when it joins again, also over another connection. */
  lastMemberId?: string | undefined;
  /** The test that has broken another connection of the client. librdkafka may then close this one, and come back. */
  otherCutInTest: number | undefined;
  /** Members of other groups give up their partitions only after a heartbeat. */
  isClassic: boolean;
  /** kafkajs leaves the group and starts again when one of its connections breaks. */
  restarts: 'never' | 'after a break' | 'now';
  /** Whether the member kept running during a reset. */
  isSurvivor: boolean;
  /** The ends of its partitions when a helper has told the test that it is ready. They hold until it leaves. */
  ends: Ends;
  /** Whether the member has not rejoined since that reset, so its offsets belong to deleted topics. */
  hasOldOffsets: boolean;
}

export function isOfMember(api: string, request: Message): boolean {
  return MEMBER_APIS.includes(api) && (api !== 'OffsetCommit' || request['memberId'] !== '');
}

export function isJoin(api: string, request: Message): boolean {
  return api === 'JoinGroup' || (HEARTBEATS.includes(api) && request['memberEpoch'] === 0);
}

function isLeave(api: string, request: Message): boolean {
  return api === 'LeaveGroup' || (request['memberEpoch'] as number) < 0;
}

/**
 * A confirmation instead of a commit's refusal for an unknown member; undefined for other responses. A member that a
 * reset has removed must learn that from a heartbeat: after a refused commit, franz-go goes on reading while it rejoins.
 */
export function confirmationFor(response: unknown): MemberResponse | undefined {
  const { topics = [] } = (response ?? {}) as MemberResponse;
  if (!REMOVED.includes(topics[0]?.partitions[0]?.errorCode)) return undefined;
  const confirmed = topics.map((topic) => ({
    ...topic,
    partitions: topic.partitions.map((each) => ({ ...each, errorCode: ErrorCode.NONE })),
  }));
  return { ...(response as MemberResponse), topics: confirmed };
}

/** What clients believe about their membership in groups, which the coordinator does not know. */
export class Members {
  readonly #connections: Connections;
  readonly #byGroup = new Map<string, Participant[]>();

  /** The groups that the last reset has deleted. */
  #deleted = new Set<string>();

  constructor(connections: Connections) {
    this.#connections = connections;
  }

  ofGroup(group: string): readonly Participant[] {
    return (this.#byGroup.get(group) ?? []).filter((each) => this.#isPresent(each));
  }

  on(connection: ClientConnection, group: string): Participant | undefined {
    return this.#byGroup.get(group)?.find((each) => each.connection === connection);
  }

  /** Those who take themselves for members, and so may still fetch. */
  believers(): Participant[] {
    return this.#all().filter(({ memberId }) => memberId !== undefined);
  }

  /** Whether a client with this id has been removed from a group by the last reset, and has yet to join again. */
  isAbsent(clientId: string): boolean {
    return this.#all().some(({ connection, hasOldOffsets }) => hasOldOffsets && connection.clientId === clientId);
  }

  isInOtherGroup(clientId: string, group: string): boolean {
    return this.#all().some((each) => each.group !== group && each.connection.clientId === clientId);
  }

  hasKafkaJs(clientId: string): boolean {
    return this.#all().some(({ connection, restarts }) => restarts !== 'never' && connection.clientId === clientId);
  }

  /** The test breaks a connection of a consumer with this id. */
  expectRestarts(clientId: string): void {
    for (const each of this.#all()) {
      if (each.connection.clientId !== clientId) continue;
      each.otherCutInTest = this.#connections.test;
      if (each.restarts === 'never') continue;
      each.restarts = 'now';
      each.connection.cutInTest = this.#connections.test;
    }
  }

  /** A client that asks to join, or leaves, has given up its partitions, even if its request has to wait. */
  onArrival(connection: ClientConnection, api: string, request: Message): void {
    const group = request['groupId'] as string;
    const own = this.on(connection, group) ?? this.#add(connection, group, request['memberId']);
    const isLeaving = isLeave(api, request);
    if (!isLeaving && !isJoin(api, request)) return;
    const named = [request, ...((request['members'] ?? []) as Message[])].map((each) => each['memberId']);
    const isVoluntary = isLeaving && this.ofGroup(group).some(({ memberId }) => memberId && named.includes(memberId));
    const same = this.ofGroup(group).filter((each) => each === own || named.includes(each.memberId ?? null));
    for (const each of same) {
      each.memberId = undefined;
      if (isVoluntary && each.restarts !== 'now')
        Object.assign(each, { isSurvivor: false, ends: new Map(), lastMemberId: undefined, otherCutInTest: undefined });
    }
  }

  /** Returns the response for the client. */
  onResponse(connection: ClientConnection, api: string, request: Message, response: unknown): unknown {
    const { groupId, memberId, memberEpoch } = request as { groupId: string; memberId?: string; memberEpoch?: number };
    if (response === undefined) return response;
    const answer = response as MemberResponse;
    const errorCode = answer.errorCode ?? answer.topics?.[0]?.partitions[0]?.errorCode;
    // The reset has deleted the group of a member that was silent. For librdkafka, that error is fatal.
    const isDeleted =
      this.#deleted.has(groupId) && (memberEpoch ?? 0) > 0 && errorCode === ErrorCode.GROUP_ID_NOT_FOUND;
    const shown = isDeleted ? { ...answer, errorCode: ErrorCode.UNKNOWN_MEMBER_ID, errorMessage: null } : response;
    // Meanwhile, a request of the member may have arrived over another connection.
    const own = this.on(connection, groupId);
    if (own === undefined) return shown;
    if (MOVED.includes(errorCode)) connection.cutInTest = this.#connections.test;
    if (isJoin(api, request)) own.hasOldOffsets = false;
    if (api === 'JoinGroup' && !errorCode && !connection.signal.aborted && own.restarts === 'now')
      own.restarts = 'after a break';
    if (api !== 'OffsetCommit') own.isClassic = memberEpoch === undefined;
    if (isDeleted || (REMOVED.includes(errorCode) && (own.isClassic || api !== 'OffsetCommit'))) {
      for (const each of this.ofGroup(groupId)) if (each.memberId === memberId) each.memberId = undefined;
    } else if (!errorCode && memberId && !isLeave(api, request))
      Object.assign(own, { memberId, lastMemberId: memberId });
    return shown;
  }

  nextTest(ends: Ends): void {
    this.#deleted = new Set(this.#byGroup.keys());
    for (const group of this.#deleted) {
      // A client may close a connection whose request the reset has held back for too long.
      const mayReturn = ({ isClassic, lastMemberId }: Participant): boolean => !isClassic && lastMemberId !== undefined;
      const all = this.#byGroup.get(group)!;
      const present = all.filter((each) => this.#isPresent(each) || mayReturn(each));
      for (const each of present) if (!this.#isPresent(each) && each.hasOldOffsets) each.lastMemberId = undefined;
      for (const each of present)
        Object.assign(each, { memberId: undefined, isSurvivor: true, ends, hasOldOffsets: true });
      if (present.length === 0) this.#byGroup.delete(group);
      else this.#byGroup.set(group, [...present]);
    }
  }

  #isPresent({ connection, otherCutInTest }: Participant): boolean {
    return [connection, { ...connection, cutInTest: otherCutInTest }].some((each) => this.#connections.isPresent(each));
  }

  #all(): Participant[] {
    return [...this.#byGroup.keys()].flatMap((group) => this.ofGroup(group));
  }

  /** A new connection continues that of the same member, or one with the same client id that the test has broken. */
  #add(connection: ClientConnection, group: string, memberId: unknown): Participant {
    const present = this.ofGroup(group);
    const before =
      this.#byGroup.get(group)?.find((each) => each.lastMemberId !== undefined && each.lastMemberId === memberId) ??
      present.find(
        ({ connection: { clientId, cutInTest, signal } }) =>
          clientId === connection.clientId && (cutInTest !== undefined || signal.aborted),
      );
    if (before?.restarts === 'now') connection.cutInTest = this.#connections.test;
    const added: Participant = {
      memberId: undefined,
      restarts: 'never',
      isClassic: true,
      isSurvivor: false,
      ends: new Map(),
      hasOldOffsets: false,
      ...before,
      otherCutInTest: before?.connection.cutInTest ?? before?.otherCutInTest,
      group,
      connection,
    };
    this.#byGroup.set(group, [...present.filter((each) => each !== before), added]);
    return added;
  }
}
