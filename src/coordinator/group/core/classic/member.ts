import type { ClassicProtocol } from '../../records/model.ts';

export interface JoinCommand {
  readonly groupId: string;
  /** '' for a member without an id yet. */
  readonly memberId: string;
  readonly groupInstanceId: string | null;
  readonly sessionTimeoutMs: number;
  readonly rebalanceTimeoutMs: number;
  readonly protocolType: string;
  /** Copied: must not refer to the buffer of the request. */
  readonly protocols: readonly ClassicProtocol[];
  /** KIP-394, from version 4: a dynamic member has to join again with the id that it is given. */
  readonly requireKnownMemberId: boolean;
  /** KIP-814, from version 9: a static leader that returns may be told to skip the assignment. */
  readonly supportsSkippingAssignment: boolean;
}

export interface SyncCommand {
  readonly groupId: string;
  readonly memberId: string;
  readonly groupInstanceId: string | null;
  readonly generationId: number;
  /** null if the client's version does not send it. */
  readonly protocolType: string | null;
  readonly protocolName: string | null;
  /** By member id; empty except for the leader. Copied: must not refer to the buffer of the request. */
  readonly assignments: ReadonlyMap<string, Buffer>;
}

/** The result of a JoinGroup; only the leader gets the `members`. */
export interface JoinResult {
  readonly errorCode: number;
  readonly memberId: string;
  readonly generationId: number;
  readonly protocolType: string | null;
  readonly protocolName: string | null;
  readonly leaderId: string;
  readonly skipAssignment: boolean;
  readonly members: readonly JoinedMember[];
}

export interface JoinedMember {
  readonly memberId: string;
  readonly groupInstanceId: string | null;
  readonly metadata: Buffer;
}

export interface LeavingMember {
  /** '' to identify a static member by its instance id alone, as admin clients do. */
  readonly memberId: string;
  readonly groupInstanceId: string | null;
}

export interface LeftMember extends LeavingMember {
  readonly errorCode: number;
}

export interface SyncResult {
  readonly errorCode: number;
  readonly protocolType: string | null;
  readonly protocolName: string | null;
  readonly assignment: Buffer;
}

export type Reply<Result> = (result: Result) => void;

export const NO_BYTES: Buffer = Buffer.alloc(0);

/** The properties that a member sends with each JoinGroup. */
export interface ClassicMemberFacts {
  readonly memberId: string;
  readonly groupInstanceId: string | null;
  readonly clientId: string;
  readonly clientHost: string;
  readonly rebalanceTimeoutMs: number;
  readonly sessionTimeoutMs: number;
  readonly protocols: readonly ClassicProtocol[];
}

/** A member of a classic group. Only the group may change it, because it counts the waiting members. */
export class ClassicMember {
  memberId: string;
  readonly groupInstanceId: string | null;
  clientId: string;
  clientHost: string;
  rebalanceTimeoutMs: number;
  sessionTimeoutMs: number;
  protocols: readonly ClassicProtocol[];
  assignment: Buffer = NO_BYTES;
  /** Joined for the first time and waits for its first response: until then its session is longer. */
  isNew = false;
  joinReply: Reply<JoinResult> | undefined;
  syncReply: Reply<SyncResult> | undefined;

  constructor(facts: ClassicMemberFacts) {
    this.memberId = facts.memberId;
    this.groupInstanceId = facts.groupInstanceId;
    this.clientId = facts.clientId;
    this.clientHost = facts.clientHost;
    this.rebalanceTimeoutMs = facts.rebalanceTimeoutMs;
    this.sessionTimeoutMs = facts.sessionTimeoutMs;
    this.protocols = facts.protocols;
  }

  get isStatic(): boolean {
    return this.groupInstanceId !== null;
  }

  /** A member that waits for a response counts as alive even without heartbeats. */
  get isWaiting(): boolean {
    return this.joinReply !== undefined || this.syncReply !== undefined;
  }

  /** The member's metadata for a protocol; empty if it does not support it. */
  metadataFor(protocolName: string | null): Buffer {
    return this.protocols.find((protocol) => protocol.name === protocolName)?.metadata ?? NO_BYTES;
  }

  /** Whether `protocols` are byte for byte those with which the member joined. */
  matches(protocols: readonly ClassicProtocol[]): boolean {
    if (protocols.length !== this.protocols.length) return false;
    return protocols.every((protocol, position) => {
      const own = this.protocols[position]!;
      return own.name === protocol.name && own.metadata.equals(protocol.metadata);
    });
  }

  /** The first protocol of the member's list that all members support. */
  vote(candidates: ReadonlySet<string>): string | undefined {
    return this.protocols.find((protocol) => candidates.has(protocol.name))?.name;
  }
}
