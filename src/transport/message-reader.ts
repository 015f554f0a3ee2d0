import { crc32c } from '@node-rs/crc32';
import { NO_ITEMS, SharedBuffer } from '../base/index.ts';
import {
  type Entry,
  EntryKind,
  type MembershipConfig,
  type Message,
  MessageType,
  type NodeId,
  type ReplicaId,
} from '../raft/index.ts';
import type { FrameMemory } from './frame-memory.ts';
import { HeadReader } from './head-reader.ts';
import {
  BATCH_PREFIX_BYTES,
  batchChecksum,
  CACHED_APPEND,
  CheckedBy,
  computeBatchChecksum,
  DEFINE_GROUP,
  DESCRIPTOR_BYTES,
  GROUPS_MAX,
  isBatch,
  REPLICA_IDS,
  SNAPSHOT_WITH_IDS,
} from './message-fields.ts';
import type { GroupId } from './types.ts';
import { FRAME_HEADER_BYTES, WireError } from './wire.ts';

const KINDS: ReadonlySet<number> = new Set(Object.values(EntryKind));
const ENTRY_BYTES_MIN = 8 + DESCRIPTOR_BYTES;
const PARTITION_MAX = 2 ** 31 - 1;

/** Receives a message. See MessageHandler for `memory`. */
export type Deliver = (group: GroupId, message: Message, memory: SharedBuffer | undefined) => void;

interface RecordHead {
  readonly type: number;
  readonly group: GroupId;
  readonly term: number;
  readonly ids: { readonly fromReplica: ReplicaId; readonly toReplica: ReplicaId } | undefined;
}

/** Decodes the frames of one connection into messages. An invalid message throws WireError and is not delivered. */
export class MessageReader {
  readonly #from: NodeId;
  readonly #to: NodeId;
  readonly #pool: FrameMemory;
  readonly #head = new HeadReader();
  readonly #groups: GroupId[] = [];
  /** Memory that contains the payloads; the next one starts at #payloadAt. */
  #payloads: Buffer = NOTHING;
  #payloadAt = 0;
  #payloadsEnd = 0;

  /** All messages get these values of `from` and `to`, because the connection determines them. */
  constructor(from: NodeId, to: NodeId, pool: FrameMemory) {
    this.#from = from;
    this.#to = to;
    this.#pool = pool;
  }

  /** Decodes a frame of messages without payloads. Its head, up to `headEnd`, was checked. */
  messages(frame: Buffer, headEnd: number, deliver: Deliver): void {
    if (headEnd !== frame.length)
      throw new WireError('protocol', 'there are extra bytes after messages without payloads');
    const head = this.#head;
    head.begin(frame, FRAME_HEADER_BYTES, headEnd);
    while (head.remaining > 0) {
      const { type, group, term, ids } = this.#record();
      const message = this.#plain(type, term);
      deliver(group, ids === undefined ? message : { ...message, ...ids }, undefined);
    }
    head.finish();
  }

  /**
   * Decodes a frame of messages with payloads, and delivers them if all are valid. `own`: the pool buffer that starts
   * with this frame and is not written to any more.
   */
  payload(frame: Buffer, headEnd: number, own: Buffer | undefined, deliver: Deliver): void {
    const pool = this.#pool;
    const isKept = own !== undefined && pool.isLarge(own);
    const memory = isKept ? new SharedBuffer(own, pool) : pool.copies.copy(frame, headEnd, frame.length);
    this.#payloads = memory.bytes;
    this.#payloadAt = isKept ? headEnd : pool.copies.at;
    this.#payloadsEnd = this.#payloadAt + frame.length - headEnd;
    const head = this.#head;
    head.begin(frame, FRAME_HEADER_BYTES, headEnd);
    const groups: GroupId[] = [];
    const messages: Message[] = [];
    do {
      const { type, group, term, ids } = this.#record();
      const message = this.#withPayloads(type, term);
      groups.push(group);
      messages.push(ids === undefined ? message : { ...message, ...ids });
    } while (head.remaining > 0);
    if (this.#payloadAt !== this.#payloadsEnd) throw new WireError('protocol', 'a frame is longer than its contents');
    head.finish();
    this.#payloads = NOTHING;
    if (own !== undefined && !isKept) pool.release(own);
    for (let at = 0; at < messages.length; at++) deliver(groups[at]!, messages[at]!, memory);
    memory.release();
  }

  /** Reads the fields common to all messages, and any group definitions before them. */
  #record(): RecordHead {
    const head = this.#head;
    let type = head.byte();
    while (type === DEFINE_GROUP) {
      this.#defineGroup();
      type = head.byte();
    }
    const ids = type === REPLICA_IDS ? { fromReplica: head.number(), toReplica: head.number() } : undefined;
    if (ids !== undefined) type = head.byte();
    const group = this.#groups[head.count()];
    if (group === undefined) throw new WireError('protocol', 'a message uses an undefined group number');
    return { type, group, term: head.number(), ids };
  }

  #defineGroup(): void {
    const head = this.#head;
    const groups = this.#groups;
    const number = head.count();
    if (number === 0) groups.length = 0;
    if (number !== groups.length || number >= GROUPS_MAX)
      throw new WireError('protocol', 'a group number is out of order');
    const topicId = head.uuid();
    const partition = head.count();
    if (partition > PARTITION_MAX) throw new WireError('protocol', `${partition} is not a valid partition`);
    groups.push({ topicId, partition });
  }

  #plain(type: number, term: number): Message {
    const head = this.#head;
    const from = this.#from;
    const to = this.#to;
    switch (type) {
      case MessageType.Append:
      case CACHED_APPEND:
        return this.#append(type, term, false);
      case MessageType.AppendResponse: {
        const index = head.number();
        const reject = head.flag();
        const hintIndex = head.number();
        const hintTerm = head.number();
        if (reject || hintIndex !== 1) return { type, from, to, term, index, reject, hintIndex, hintTerm };
        return { type, from, to, term, index, reject, hintIndex: 0, hintTerm, commitMayWait: true };
      }
      case MessageType.Vote:
      case MessageType.PreVote:
        return { type, from, to, term, lastIndex: head.number(), lastTerm: head.number(), transfer: head.flag() };
      case MessageType.VoteResponse:
      case MessageType.PreVoteResponse: {
        const vote = { type, from, to, term, reject: head.flag(), commit: head.number(), commitTerm: head.number() };
        return vote.reject || vote.commitTerm === 0 ? vote : { ...vote, commitTerm: 0, uncertainTerm: vote.commitTerm };
      }
      case MessageType.Heartbeat:
        return {
          type,
          from,
          to,
          term,
          commit: head.number(),
          readId: head.number(),
          sentTick: head.number(),
          quiesce: head.flag(),
        };
      case MessageType.HeartbeatResponse:
        return { type, from, to, term, readId: head.number(), sentTick: head.number() };
      case MessageType.TimeoutNow:
        return { type, from, to, term };
      case MessageType.TransferLeader:
        return { type, from, to, term, transferee: head.number() };
      case MessageType.ReadIndex:
        return { type, from, to, term, requestId: head.number() };
      case MessageType.Cached:
        return { type, from, to, term, index: head.number() };
      case MessageType.LogEndRequest:
      case MessageType.LogEndResponse:
      case MessageType.ReadIndexResponse:
        return { type, from, to, term, requestId: head.number(), index: head.number() };
      default:
        throw new WireError('protocol', `unknown message type ${type} without payloads`);
    }
  }

  #withPayloads(type: number, term: number): Message {
    const from = this.#from;
    const to = this.#to;
    const head = this.#head;
    switch (type) {
      case MessageType.Append:
      case CACHED_APPEND:
        return this.#append(type, term, true);
      case MessageType.Snapshot:
      case SNAPSHOT_WITH_IDS: {
        const index = head.number();
        const snapshotTerm = head.number();
        const members = this.#membership();
        const membership = type === SNAPSHOT_WITH_IDS ? { ...members, ...this.#identities() } : members;
        const { data } = this.#described();
        const snapshot = { index, term: snapshotTerm, membership, data };
        return { type: MessageType.Snapshot, from, to, term, snapshot };
      }
      default:
        throw new WireError('protocol', `unknown message type ${type} with payloads`);
    }
  }

  #append(wireType: number, term: number, hasEntries: boolean): Message {
    const head = this.#head;
    const prevIndex = head.number();
    const prevTerm = head.number();
    const commit = head.number();
    const entries = hasEntries ? this.#entries(prevIndex) : NO_ITEMS;
    const type = MessageType.Append;
    const message = { type, from: this.#from, to: this.#to, term, prevIndex, prevTerm, commit, entries };
    return wireType === CACHED_APPEND ? { ...message, isCached: true } : message;
  }

  #entries(prevIndex: number): readonly Entry[] {
    const count = this.#head.length(ENTRY_BYTES_MIN);
    if (!Number.isSafeInteger(prevIndex + count)) throw new WireError('protocol', 'an index is too large');
    const entries = new Array<Entry>(count);
    for (let index = prevIndex + 1; index <= prevIndex + count; index++) {
      const term = this.#head.number();
      const { kind, data } = this.#described();
      entries[index - prevIndex - 1] = { index, term, kind, data };
    }
    return entries;
  }

  #membership(): MembershipConfig {
    const voters = this.#ids();
    const votersOutgoing = this.#ids();
    const learners = this.#ids();
    const learnersNext = this.#ids();
    return { voters, votersOutgoing, learners, learnersNext, autoLeave: this.#head.flag() };
  }

  #identities(): Pick<MembershipConfig, 'replicaIds' | 'epoch'> {
    const head = this.#head;
    const epoch = head.number();
    const pairs = Array.from({ length: head.length(16) }, () => [head.number(), head.number()] as const);
    return { ...(pairs.length > 0 && { replicaIds: Object.fromEntries(pairs) }), ...(epoch > 0 && { epoch }) };
  }

  #ids(): readonly NodeId[] {
    const ids: NodeId[] = [];
    for (let left = this.#head.length(8); left > 0; left--) ids.push(this.#head.number());
    return ids;
  }

  /** Reads the description of the next payload and verifies its checksum. */
  #described(): { readonly kind: EntryKind; readonly data: Buffer } {
    const head = this.#head;
    const kind = head.byte() as EntryKind;
    const checkedBy = head.byte();
    const sizeBytes = head.count();
    const checksum = head.count();
    if (!KINDS.has(kind)) {
      throw new WireError('protocol', `unknown kind of entry: ${kind}`);
    }
    const at = this.#payloadAt;
    if (at + sizeBytes > this.#payloadsEnd) throw new WireError('protocol', 'a payload is longer than its frame');
    const data = this.#payloads.subarray(at, at + sizeBytes);
    this.#payloadAt = at + sizeBytes;
    if (checkedBy === CheckedBy.Whole) {
      if (crc32c(data) !== checksum)
        throw new WireError('corrupt', `the checksum of ${sizeBytes} bytes does not match`);
    } else if (checkedBy === CheckedBy.Batch) this.#checkBatch(kind, data, checksum);
    else throw new WireError('protocol', `unknown kind of checksum: ${checkedBy}`);
    return { kind, data };
  }

  #checkBatch(kind: EntryKind, data: Buffer, checksum: number): void {
    if (!this.#head.matches(data, BATCH_PREFIX_BYTES) || !isBatch(kind, data)) {
      throw new WireError('corrupt', `the start of a batch of ${data.length} bytes differs from its copy in the head`);
    }
    if (batchChecksum(data) !== checksum || computeBatchChecksum(data) !== checksum) {
      throw new WireError('corrupt', `the checksum of a batch of ${data.length} bytes does not match`);
    }
  }
}

const NOTHING = Buffer.alloc(0);
