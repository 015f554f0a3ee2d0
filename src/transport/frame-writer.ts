import { crc32c } from '@node-rs/crc32';
import { assert } from '../base/index.ts';
import { type EntryKind, type MembershipConfig, type Message, MessageType } from '../raft/index.ts';
import type { FrameMemory } from './frame-memory.ts';
import { FramePayloads, type Piece } from './frame-payloads.ts';
import { GroupNumbers } from './group-numbers.ts';
import {
  BATCH_PREFIX_BYTES,
  batchChecksum,
  CACHED_APPEND,
  CheckedBy,
  DEFINE_GROUP,
  DESCRIPTOR_BYTES,
  isBatch,
  RECORD_HEAD_BYTES_MAX,
  REPLICA_IDS,
  SNAPSHOT_WITH_IDS,
} from './message-fields.ts';
import type { GroupId } from './types.ts';
import { FRAME_HEADER_BYTES, FrameType, sealFrame } from './wire.ts';

const CHUNK_BYTES = 64 * 1024;
/** A frame of messages that is larger than this is closed. */
const MESSAGES_BYTES_MAX = 32 * 1024;
/** Largest size of a message without payloads, apart from its record head. */
const FIELDS_BYTES_MAX = 5 * 8;
/** A frame of appends is closed at this size, since its receiver begins with none of them before it has all. */
const PAYLOADS_BYTES_MAX = 1024 * 1024;
/** Payloads of up to this size are copied after their head, which is cheaper than another buffer in the write. */
const INLINE_BYTES_MAX = 4096;

/**
 * Encodes messages as frames, in a list of buffers to be written one after the other. Consecutive messages share a frame,
 * so the appends of all groups in one turn of the event loop leave together. Heads are written into chunks from a pool.
 */
export class FrameWriter {
  /** Whether the receiver has announced that it reads several appends from one frame. */
  joinsAppends = false;
  readonly #payloads: FramePayloads;
  readonly #pool: FrameMemory;
  readonly #groups = new GroupNumbers();
  #pieces: Piece[] = [];
  #chunk: Buffer | undefined;
  #view: DataView = new DataView(new ArrayBuffer(0));
  /** The chunk is filled up to #at; the bytes from #pieceAt on are not part of a piece yet. */
  #at = 0;
  #pieceAt = 0;
  /** Start of the open frame of messages; -1: none. */
  #openAt = -1;
  #openType: FrameType = FrameType.Messages;
  #bytes = 0;

  constructor(pool: FrameMemory) {
    this.#pool = pool;
    this.#payloads = new FramePayloads(pool);
  }

  /** Bytes encoded but not yet taken. */
  get bytes(): number {
    return this.#bytes + this.#at - this.#pieceAt + this.#payloads.sizeBytes;
  }

  /** Returns all frames since the last call; closes an open one. */
  take(): readonly Piece[] {
    this.#seal();
    this.#cut(undefined);
    const pieces = this.#pieces;
    this.#pieces = [];
    this.#bytes = 0;
    return pieces;
  }

  /** Prepares for a new connection: forgets the group numbers and drops the frames not taken, calling their `done`. */
  reset(): void {
    const pieces = this.take();
    this.#groups.clear();
    for (const { done } of pieces) done?.();
  }

  /** Adds a frame without payload. */
  frame(type: FrameType, head: Buffer): void {
    this.frameWithPayload(type, head, undefined, undefined);
  }

  frameWithPayload(type: FrameType, head: Buffer, payload: Buffer | undefined, done: (() => void) | undefined): void {
    this.#beginFrame(type, head.length);
    head.copy(this.#chunk!, this.#at);
    this.#at += head.length;
    if (payload !== undefined) this.#payloads.add(payload);
    this.#payloads.notify(done);
    this.#seal();
  }

  /** Returns the encoded size. `done` is called when the payloads are no longer needed. */
  message(group: GroupId, message: Message, done: (() => void) | undefined): number {
    const before = this.bytes;
    const isJoined = this.#openAt >= 0 && this.#openType === FrameType.Payload;
    if (message.type === MessageType.Append && (isJoined || message.entries.length > 0)) this.#append(group, message);
    else if (message.type === MessageType.Snapshot) this.#snapshot(group, message);
    else this.#plain(group, message);
    this.#payloads.notify(done);
    const isAlone = message.type === MessageType.Snapshot || !this.joinsAppends;
    if (this.#openType === FrameType.Payload && isAlone) this.#seal();
    return this.bytes - before;
  }

  /** Continues the open frame if it has this type and room for `headBytesMax` more, or else begins one. */
  #continueFrame(type: FrameType, headBytesMax: number): void {
    const isOpen = this.#openAt >= 0 && this.#openType === type;
    const isFull = this.#at - this.#openAt > MESSAGES_BYTES_MAX || this.#payloads.sizeBytes >= PAYLOADS_BYTES_MAX;
    if (!isOpen || isFull || !this.#fits(headBytesMax)) this.#beginFrame(type, headBytesMax);
  }

  #plain(group: GroupId, message: Message): void {
    this.#continueFrame(FrameType.Messages, RECORD_HEAD_BYTES_MAX + FIELDS_BYTES_MAX);
    this.#record(group, message);
    switch (message.type) {
      case MessageType.Append:
        this.#number(message.prevIndex);
        this.#number(message.prevTerm);
        this.#number(message.commit);
        break;
      case MessageType.AppendResponse:
        this.#number(message.index);
        this.#flag(message.reject);
        this.#number(message.commitMayWait === true ? 1 : message.hintIndex);
        this.#number(message.hintTerm);
        break;
      case MessageType.Vote:
      case MessageType.PreVote:
        this.#number(message.lastIndex);
        this.#number(message.lastTerm);
        this.#flag(message.transfer);
        break;
      case MessageType.VoteResponse:
      case MessageType.PreVoteResponse:
        this.#flag(message.reject);
        this.#number(message.commit);
        this.#number(message.uncertainTerm ?? message.commitTerm);
        break;
      case MessageType.Heartbeat:
        this.#number(message.commit);
        this.#number(message.readId);
        this.#number(message.sentTick);
        this.#flag(message.quiesce);
        break;
      case MessageType.HeartbeatResponse:
        this.#number(message.readId);
        this.#number(message.sentTick);
        break;
      case MessageType.TimeoutNow:
        break;
      case MessageType.TransferLeader:
        this.#number(message.transferee);
        break;
      case MessageType.ReadIndex:
        this.#number(message.requestId);
        break;
      case MessageType.Cached:
        this.#number(message.index);
        break;
      case MessageType.LogEndRequest:
      case MessageType.LogEndResponse:
      case MessageType.ReadIndexResponse:
        this.#number(message.requestId);
        this.#number(message.index);
        break;
      default:
        assert(false, `messages of type ${message.type} do not travel without payloads`);
    }
  }

  #append(group: GroupId, message: Extract<Message, { type: typeof MessageType.Append }>): void {
    const { entries } = message;
    this.#continueFrame(
      FrameType.Payload,
      RECORD_HEAD_BYTES_MAX + 28 + entries.length * (8 + DESCRIPTOR_BYTES + BATCH_PREFIX_BYTES),
    );
    this.#record(group, message);
    this.#number(message.prevIndex);
    this.#number(message.prevTerm);
    this.#number(message.commit);
    this.#count(entries.length);
    for (const { term, kind, data } of entries) {
      this.#number(term);
      this.#describe(kind, data);
      this.#payloads.add(data);
    }
  }

  #snapshot(group: GroupId, message: Extract<Message, { type: typeof MessageType.Snapshot }>): void {
    const { index, term, membership, data } = message.snapshot;
    const lists = membershipLists(membership);
    const replicaIds = Object.entries(membership.replicaIds ?? {});
    const numbers = 3 + 2 * replicaIds.length + lists.reduce((total, list) => total + list.length, 0);
    this.#beginFrame(
      FrameType.Payload,
      RECORD_HEAD_BYTES_MAX + numbers * 8 + (lists.length + 1) * 4 + 1 + DESCRIPTOR_BYTES + BATCH_PREFIX_BYTES,
    );
    const hasIds = replicaIds.length > 0 || membership.epoch !== undefined;
    this.#record(group, message, hasIds ? SNAPSHOT_WITH_IDS : message.type);
    this.#number(index);
    this.#number(term);
    for (const list of lists) {
      this.#count(list.length);
      for (const id of list) this.#number(id);
    }
    this.#flag(membership.autoLeave);
    if (hasIds) {
      this.#number(membership.epoch ?? 0);
      this.#count(replicaIds.length);
      for (const each of replicaIds.flat()) this.#number(Number(each));
    }
    this.#describe(-1, data);
    this.#payloads.add(data);
  }

  /** Writes type, group and term of a message, after defining the group's number if the receiver does not know it. */
  #record(group: GroupId, message: Message, type: number = message.type): void {
    let number = this.#groups.find(group);
    if (number < 0) {
      number = this.#groups.define(group);
      const topicId = Buffer.from(group.topicId, 'base64url');
      assert(topicId.length === 16, 'a topic id is a uuid');
      this.#byte(DEFINE_GROUP);
      this.#count(number);
      topicId.copy(this.#chunk!, this.#at);
      this.#at += 16;
      this.#count(group.partition);
    }
    const { fromReplica = 0, toReplica = 0 } = message;
    if (fromReplica !== 0 || toReplica !== 0) {
      this.#byte(REPLICA_IDS);
      this.#number(fromReplica);
      this.#number(toReplica);
    }
    this.#byte(message.type === MessageType.Append && message.isCached === true ? CACHED_APPEND : type);
    this.#count(number);
    this.#number(message.term);
  }

  #describe(kind: EntryKind | -1, data: Buffer): void {
    const chunk = this.#chunk!;
    const asBatch = kind !== -1 && isBatch(kind, data);
    this.#byte(kind === -1 ? 0 : kind);
    this.#byte(asBatch ? CheckedBy.Batch : CheckedBy.Whole);
    this.#count(data.length);
    this.#count(asBatch ? batchChecksum(data) : crc32c(data));
    if (!asBatch) return;
    for (let at = 0; at < BATCH_PREFIX_BYTES; at++) chunk[this.#at + at] = data[at]!;
    this.#at += BATCH_PREFIX_BYTES;
  }

  #fits(sizeBytes: number): boolean {
    return this.#chunk !== undefined && this.#at + sizeBytes <= this.#chunk.length;
  }

  /** Closes an open frame and starts one whose head has room for `headBytesMax`. */
  #beginFrame(type: FrameType, headBytesMax: number): void {
    this.#seal();
    const needed = FRAME_HEADER_BYTES + headBytesMax;
    if (!this.#fits(needed)) this.#renew(Math.max(CHUNK_BYTES, needed));
    this.#openAt = this.#at;
    this.#openType = type;
    this.#at += FRAME_HEADER_BYTES;
  }

  #seal(): void {
    if (this.#openAt < 0) return;
    const payloads = this.#payloads;
    const { sizeBytes } = payloads;
    sealFrame(this.#chunk!, this.#openAt, this.#openType, this.#at, sizeBytes);
    this.#openAt = -1;
    if (sizeBytes <= INLINE_BYTES_MAX && this.#fits(sizeBytes) && payloads.moveTo(this.#chunk!, this.#at)) {
      this.#at += sizeBytes;
      return;
    }
    this.#cut(undefined);
    payloads.takeInto(this.#pieces);
    this.#bytes += sizeBytes;
  }

  /** Turns the part of the chunk filled since the last cut into a piece. */
  #cut(done: (() => void) | undefined): void {
    if (this.#at === this.#pieceAt && done === undefined) return;
    const bytes = this.#chunk!.subarray(this.#pieceAt, this.#at);
    this.#pieces.push({ bytes, done });
    this.#bytes += bytes.length;
    this.#pieceAt = this.#at;
  }

  #renew(sizeBytes: number): void {
    const full = this.#chunk;
    if (full !== undefined) this.#cut(() => this.#pool.release(full));
    const chunk = this.#pool.acquire(sizeBytes);
    this.#chunk = chunk;
    this.#view = new DataView(chunk.buffer, chunk.byteOffset, chunk.length);
    this.#at = 0;
    this.#pieceAt = 0;
  }

  #byte(value: number): void {
    this.#chunk![this.#at++] = value;
  }

  #flag(value: boolean): void {
    this.#chunk![this.#at++] = value ? 1 : 0;
  }

  #count(value: number): void {
    this.#view.setUint32(this.#at, value, true);
    this.#at += 4;
  }

  #number(value: number): void {
    this.#view.setFloat64(this.#at, value, true);
    this.#at += 8;
  }
}

/** The lists of a membership, in wire order. */
function membershipLists(membership: MembershipConfig): readonly (readonly number[])[] {
  return [membership.voters, membership.votersOutgoing, membership.learners, membership.learnersNext];
}
