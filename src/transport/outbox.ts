import type { Connection, FlushQueue } from '../base/index.ts';
import type { Message } from '../raft/index.ts';
import type { FrameMemory } from './frame-memory.ts';
import type { Piece } from './frame-payloads.ts';
import { FrameWriter } from './frame-writer.ts';
import type { TransportMetrics } from './metrics.ts';
import type { GroupId } from './types.ts';
import type { FrameType } from './wire.ts';

const MESSAGE_BYTES_GUESS = 64;

/** Resources shared by all outboxes of a transport. */
export interface OutboxShared {
  readonly pool: FrameMemory;
  readonly flushQueue: FlushQueue;
  readonly metrics: TransportMetrics;
  /** Largest write of one connection to the network. */
  readonly writeBytesMax: number;
}

/**
 * Send queue of one connection. It accepts nothing while it has `bytesMax` or more, so it exceeds that by one frame at
 * most. Only one write is in progress; what is queued meanwhile is sent together with the next one.
 */
export class Outbox {
  readonly #shared: OutboxShared;
  readonly #writer: FrameWriter;
  readonly #bytesMax: number;
  #connection: Connection | undefined;
  /** Encoded frames, of which those from #next on are unsent. They precede the frames in the writer. */
  #pieces: readonly Piece[] = [];
  #next = 0;
  #piecesBytes = 0;
  /** Bytes passed to the network that it has not accepted completely. */
  #writtenBytes = 0;
  #isBlocked = false;
  #isScheduled = false;
  /** When the network last accepted data, on the monotonic clock. Distinguishes a slow peer from a dead one. */
  progressMs = 0;
  /** Called when the queue may have become shorter. */
  onRoom: (() => void) | undefined;

  constructor(shared: OutboxShared, bytesMax: number) {
    this.#shared = shared;
    this.#writer = new FrameWriter(shared.pool);
    this.#bytesMax = bytesMax;
  }

  /** Bytes queued or being written. */
  get bytes(): number {
    return this.#piecesBytes + this.#writtenBytes + this.#writer.bytes;
  }

  get isOpen(): boolean {
    return this.#connection !== undefined;
  }

  /** Sends to this connection from now on. See Hello for `joinsAppends`. */
  open(connection: Connection, joinsAppends = false): void {
    this.close();
    this.#writer.joinsAppends = joinsAppends;
    this.#connection = connection;
  }

  /** Drops the queued frames and calls their `done`, because the connection is closed. */
  close(): void {
    this.#connection = undefined;
    this.#isBlocked = false;
    this.#writtenBytes = 0;
    const pieces = this.#pieces;
    const next = this.#next;
    this.#pieces = [];
    this.#next = 0;
    this.#piecesBytes = 0;
    this.#writer.reset();
    for (let i = next; i < pieces.length; i++) pieces[i]!.done?.();
    this.onRoom?.();
  }

  /** Returns the encoded size, or false if the message was dropped; `done` was then called. */
  message(group: GroupId, message: Message, done: (() => void) | undefined): number | false {
    if (!this.#hasRoom()) {
      done?.();
      return false;
    }
    const sizeBytes = this.#writer.message(group, message, done);
    this.#schedule();
    return sizeBytes;
  }

  /** Returns false if the frame was dropped. */
  frame(type: FrameType, head: Buffer, payload?: Buffer): boolean {
    if (!this.#hasRoom()) return false;
    this.#writer.frameWithPayload(type, head, payload, undefined);
    this.#schedule();
    return true;
  }

  /** Called by the flush queue and when the network has room again. */
  flush(): void {
    this.#isScheduled = false;
    while (this.#connection !== undefined && !this.#isBlocked) {
      if (this.#next === this.#pieces.length) {
        this.#pieces = this.#writer.take();
        this.#next = 0;
        this.#piecesBytes = 0;
        for (const { bytes } of this.#pieces) this.#piecesBytes += bytes.length;
        if (this.#pieces.length === 0) break;
      }
      this.#write(this.#connection);
    }
    this.onRoom?.();
  }

  drained(nowMs: number): void {
    this.progressMs = nowMs;
    this.#isBlocked = false;
    this.#writtenBytes = 0;
    this.flush();
  }

  #hasRoom(): boolean {
    return this.#connection !== undefined && this.bytes + MESSAGE_BYTES_GUESS <= this.#bytesMax;
  }

  #schedule(): void {
    if (this.#isScheduled || this.#isBlocked) return;
    this.#isScheduled = true;
    this.#shared.flushQueue.add(this);
  }

  /** Passes pieces up to the limit to the network, as one write. */
  #write(connection: Connection): void {
    const { metrics, writeBytesMax } = this.#shared;
    const pieces = this.#pieces;
    const first = this.#next;
    let end = first;
    let bytes = 0;
    let last = -1;
    let notifies = false;
    while (end < pieces.length && (bytes < writeBytesMax || pieces[end]!.bytes.length === 0)) {
      const piece = pieces[end]!;
      bytes += piece.bytes.length;
      if (piece.bytes.length > 0) last = end;
      if (piece.done !== undefined) notifies = true;
      end++;
    }
    this.#next = end;
    this.#piecesBytes -= bytes;
    const done = notifies ? () => callDone(pieces, first, end) : undefined;
    if (last < 0) {
      done?.();
      return;
    }
    connection.cork?.();
    let hasRoom = true;
    for (let i = first; i <= last; i++) {
      const piece = pieces[i]!.bytes;
      if (piece.length > 0) hasRoom = connection.write(piece, i === last ? done : undefined);
    }
    connection.uncork?.();
    metrics.bytesSent += bytes;
    metrics.writes++;
    if (hasRoom) return;
    this.#isBlocked = true;
    this.#writtenBytes = bytes;
  }
}

function callDone(pieces: readonly Piece[], first: number, end: number): void {
  for (let i = first; i < end; i++) pieces[i]!.done?.();
}
