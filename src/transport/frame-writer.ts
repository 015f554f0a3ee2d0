import { crc32c } from '@node-rs/crc32';
import { assert } from '../base/index.ts';
import { type EntryKind, type MembershipConfig, type Message, MessageType } from '../raft/index.ts';
import type { FrameMemory } from './frame-memory.ts';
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
/** Smaller payloads are copied after their head, which is cheaper than another buffer in the write. */
const COPIED_BYTES_MAX = 1024;
/**
 * Larger payloads are split. The network reports progress by piece, so with larger ones a slow peer would look dead.
 */
const PIECE_BYTES_MAX = 1024 * 1024;

/** One buffer of the data to write. */
export interface Piece {
  readonly bytes: Buffer;
  /** Called once the bytes are no longer needed. */
  readonly done: (() => void) | undefined;
}

/**
 * Encodes messages as frames, in a list of buffers to be written one after the other. Consecutive messages without
 * payloads share a frame. Heads are written into chunks from a pool; large payloads are separate buffers and not
 * copied.
 */
export class FrameWriter {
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
  #bytes = 0;

  constructor(pool: FrameMemory) {
    this.#pool = pool;
  }

  /** Bytes encoded but not yet taken. */
  get bytes(): number {
    return this.#bytes + this.#at - this.#pieceAt;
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
    const at = this.#beginFrame(head.length);
    head.copy(this.#chunk!, this.#at);
    this.#at += head.length;
    sealFrame(this.#chunk!, at, type, this.#at, payload?.length ?? 0);
    if (payload !== undefined && payload.length > 0) this.#payload(payload);
    this.#notify(done);
  }

  /** Returns the encoded size. `done` is called when the payloads are no longer needed. */
  message(group: GroupId, message: Message, done: (() => void) | undefined): number {
    const before = this.bytes;
    switch (message.type) {
      case MessageType.Append:
        if (message.entries.length > 0) {
          this.#append(group, message);
          break;
        }
        this.#plain(group, message);
        break;
      case MessageType.Snapshot:
        this.#snapshot(group, message);
        break;
      default:
        this.#plain(group, message);
    }
    this.#notify(done);
    return this.bytes - before;
  }

  #plain(group: GroupId, message: Message): void {
    if (
      this.#openAt < 0 ||
      this.#at - this.#openAt > MESSAGES_BYTES_MAX ||
      !this.#fits(RECORD_HEAD_BYTES_MAX + FIELDS_BYTES_MAX)
    ) {
      this.#openAt = this.#beginFrame(RECORD_HEAD_BYTES_MAX + FIELDS_BYTES_MAX);
    }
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
    const at = this.#beginFrame(
      RECORD_HEAD_BYTES_MAX + 28 + entries.length * (8 + DESCRIPTOR_BYTES + BATCH_PREFIX_BYTES),
    );
    this.#record(group, message);
    this.#number(message.prevIndex);
    this.#number(message.prevTerm);
    this.#number(message.commit);
    this.#count(entries.length);
    let payloadBytes = 0;
    for (const { term, kind, data } of entries) {
      this.#number(term);
      this.#describe(kind, data);
      payloadBytes += data.length;
    }
    sealFrame(this.#chunk!, at, FrameType.Payload, this.#at, payloadBytes);
    for (const { data } of entries) this.#payload(data);
  }

  #snapshot(group: GroupId, message: Extract<Message, { type: typeof MessageType.Snapshot }>): void {
    const { index, term, membership, data } = message.snapshot;
    const lists = membershipLists(membership);
    const replicaIds = Object.entries(membership.replicaIds ?? {});
    const numbers = 3 + 2 * replicaIds.length + lists.reduce((total, list) => total + list.length, 0);
    const at = this.#beginFrame(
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
    sealFrame(this.#chunk!, at, FrameType.Payload, this.#at, data.length);
    this.#payload(data);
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
    data.copy(chunk, this.#at, 0, BATCH_PREFIX_BYTES);
    this.#at += BATCH_PREFIX_BYTES;
  }

  #payload(data: Buffer): void {
    if (data.length <= COPIED_BYTES_MAX && this.#fits(data.length)) {
      data.copy(this.#chunk!, this.#at);
      this.#at += data.length;
      return;
    }
    this.#cut(undefined);
    for (let at = 0; at < data.length; at += PIECE_BYTES_MAX) {
      this.#pieces.push({ bytes: data.subarray(at, at + PIECE_BYTES_MAX), done: undefined });
    }
    this.#bytes += data.length;
  }

  /** Calls `done` once everything up to here is no longer needed. */
  #notify(done: (() => void) | undefined): void {
    if (done === undefined) return;
    this.#cut(undefined);
    this.#pieces.push({ bytes: EMPTY, done });
  }

  #fits(sizeBytes: number): boolean {
    return this.#chunk !== undefined && this.#at + sizeBytes <= this.#chunk.length;
  }

  /** Closes an open frame and starts one whose head has at most `headBytesMax`. Returns its position. */
  #beginFrame(headBytesMax: number): number {
    this.#seal();
    const needed = FRAME_HEADER_BYTES + headBytesMax;
    if (!this.#fits(needed)) this.#renew(Math.max(CHUNK_BYTES, needed));
    const at = this.#at;
    this.#at += FRAME_HEADER_BYTES;
    return at;
  }

  #seal(): void {
    if (this.#openAt < 0) return;
    sealFrame(this.#chunk!, this.#openAt, FrameType.Messages, this.#at, 0);
    this.#openAt = -1;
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

const EMPTY = Buffer.alloc(0);

/** The lists of a membership, in wire order. */
function membershipLists(membership: MembershipConfig): readonly (readonly number[])[] {
  return [membership.voters, membership.votersOutgoing, membership.learners, membership.learnersNext];
}
