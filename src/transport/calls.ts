import { crc32c } from '@node-rs/crc32';
import type { Clock, Timer } from '../base/index.ts';
import type { NodeId } from '../raft/index.ts';
import { HeadReader } from './head-reader.ts';
import type { TransportLimits } from './limits.ts';
import type { TransportMetrics } from './metrics.ts';
import type { Outbox } from './outbox.ts';
import { RpcError } from './rpc-error.ts';
import { FRAME_HEADER_BYTES, FrameType, WireError } from './wire.ts';

// Call:   id f64 | CRC-32C of the payload u32 | length of the method name u8 | method name, then the payload
// Answer: id f64 | CRC-32C of the payload u32 | status u8, then the payload: the result, or the error message as text

const METHOD_BYTES_MAX = 255;
const HEAD_BYTES_MIN = 8 + 4 + 1;

/** These numbers are part of the wire format: never reuse one. */
export const AnswerStatus = { Done: 0, Failed: 1, Refused: 2 } as const;
export type AnswerStatus = (typeof AnswerStatus)[keyof typeof AnswerStatus];

interface PendingCall {
  readonly id: number;
  readonly method: string;
  readonly payload: Buffer;
  readonly startedMs: number;
  readonly timer: Timer;
  readonly resolve: (result: Buffer) => void;
  readonly reject: (error: RpcError) => void;
}

/**
 * Calls of this node to one peer. They are sent in order, once a connection is open and the peer has room for them;
 * responses may arrive in any order.
 */
export class OutgoingCalls {
  readonly #peer: NodeId;
  readonly #clock: Clock;
  readonly #limits: TransportLimits;
  readonly #metrics: TransportMetrics;
  readonly #outbox: Outbox;
  readonly #pending = new Map<number, PendingCall>();
  /** The pending calls that wait for their turn, oldest first. */
  readonly #unsent = new Set<PendingCall>();
  #pendingBytes = 0;
  #sentBytes = 0;
  #nextId = 1;

  constructor(peer: NodeId, clock: Clock, limits: TransportLimits, metrics: TransportMetrics, outbox: Outbox) {
    this.#peer = peer;
    this.#clock = clock;
    this.#limits = limits;
    this.#metrics = metrics;
    this.#outbox = outbox;
  }

  call(method: string, payload: Buffer, timeoutMs: number): Promise<Buffer> {
    const { waitingCallsMax, waitingCallBytesMax, callBytesMax } = this.#limits;
    if (this.#unsent.size >= waitingCallsMax || this.#pendingBytes - this.#sentBytes >= waitingCallBytesMax) {
      return Promise.reject(
        this.#failure('refused', `${this.#unsent.size} calls to node ${this.#peer} are waiting already`),
      );
    }
    if (payload.length > callBytesMax) {
      return Promise.reject(
        this.#failure('refused', `a call of ${payload.length} bytes; at most ${callBytesMax} are allowed`),
      );
    }
    if (Buffer.byteLength(method) > METHOD_BYTES_MAX) {
      return Promise.reject(this.#failure('refused', 'the name of a method is too long'));
    }
    return new Promise((resolve, reject) => {
      const id = this.#nextId++;
      const timer = this.#clock.setTimer(timeoutMs, () => this.#timeOut(id, timeoutMs));
      const startedMs = this.#clock.monotonicMs();
      const call: PendingCall = { id, method, payload, startedMs, timer, resolve, reject };
      this.#pending.set(id, call);
      this.#unsent.add(call);
      this.#pendingBytes += payload.length;
      this.#sendNext();
    });
  }

  /** Sends the calls that waited for a connection. */
  connected(): void {
    this.#sendNext();
  }

  /**
   * Rejects the calls already sent, since their outcome is unknown. Unsent ones wait for the next connection or their
   * timeout.
   */
  disconnected(): void {
    for (const call of [...this.#pending.values()]) {
      if (!this.#unsent.has(call)) this.#fail(call, 'unreachable', `the connection to node ${this.#peer} broke`);
    }
  }

  /** Rejects all calls, because no connection is expected. */
  failAll(code: 'unreachable' | 'refused', reason: string): void {
    for (const call of [...this.#pending.values()]) this.#fail(call, code, reason);
  }

  /** Takes an Answer frame whose head, up to `headEnd`, was checked. */
  answered(frame: Buffer, headEnd: number, own: Buffer | undefined): void {
    const head = new HeadReader();
    head.begin(frame, FRAME_HEADER_BYTES, headEnd);
    const id = head.number();
    const checksum = head.count();
    const status = head.byte();
    const payload = checkedPayload(frame, headEnd, checksum, own);
    const call = this.#pending.get(id);
    // The call has timed out.
    if (call === undefined) return;
    this.#metrics.counters('call').received++;
    if (status === AnswerStatus.Done) {
      this.#forget(call);
      this.#metrics.outcome('call', 'success', (this.#clock.monotonicMs() - call.startedMs) / 1000);
      call.resolve(payload);
    } else this.#fail(call, status === AnswerStatus.Refused ? 'refused' : 'failed', payload.toString('utf8'));
    this.#sendNext();
  }

  /** Sends as many calls as the peer's CallServer executes at a time. */
  #sendNext(): void {
    const { callsMax, servedBytesMax } = this.#limits;
    for (const call of this.#unsent) {
      const sent = this.#pending.size - this.#unsent.size;
      const isFull = sent >= callsMax || (sent > 0 && this.#sentBytes + call.payload.length > servedBytesMax);
      if (isFull || !this.#outbox.isOpen) return;
      this.#send(call);
    }
  }

  #send(call: PendingCall): void {
    const head = Buffer.allocUnsafe(HEAD_BYTES_MIN + Buffer.byteLength(call.method));
    head.writeDoubleLE(call.id, 0);
    head.writeUInt32LE(crc32c(call.payload), 8);
    head[12] = head.write(call.method, 13);
    this.#unsent.delete(call);
    this.#sentBytes += call.payload.length;
    if (!this.#outbox.frame(FrameType.Call, head, call.payload)) {
      this.#fail(call, 'refused', `the queue of calls to node ${this.#peer} is full`);
      return;
    }
    const counters = this.#metrics.counters('call');
    counters.sent++;
    counters.sizeBytes.observe(FRAME_HEADER_BYTES + head.length + call.payload.length);
  }

  #timeOut(id: number, timeoutMs: number): void {
    const call = this.#pending.get(id);
    if (call === undefined) return;
    this.#fail(call, 'timeout', `node ${this.#peer} did not answer ${call.method} within ${timeoutMs} ms`);
    this.#sendNext();
  }

  #fail(call: PendingCall, code: RpcError['code'], message: string): void {
    this.#forget(call);
    const seconds = (this.#clock.monotonicMs() - call.startedMs) / 1000;
    this.#metrics.outcome('call', outcomes[code], seconds);
    call.reject(new RpcError(code, message));
  }

  /** Counts a call that was refused before it started. */
  #failure(code: RpcError['code'], message: string): RpcError {
    this.#metrics.outcome('call', outcomes[code]);
    return new RpcError(code, message);
  }

  #forget(call: PendingCall): void {
    call.timer.cancel();
    if (!this.#pending.delete(call.id)) return;
    this.#pendingBytes -= call.payload.length;
    if (!this.#unsent.delete(call)) this.#sentBytes -= call.payload.length;
  }
}

const outcomes = { timeout: 'timeout', unreachable: 'error', refused: 'rejected', failed: 'error' } as const;

/** A received call. */
export interface IncomingCall {
  readonly id: number;
  readonly method: string;
  readonly payload: Buffer;
}

/** Decodes a Call frame whose head, up to `headEnd`, was checked. */
export function decodeCall(frame: Buffer, headEnd: number, own: Buffer | undefined): IncomingCall {
  const head = new HeadReader();
  head.begin(frame, FRAME_HEADER_BYTES, headEnd);
  const id = head.number();
  const checksum = head.count();
  const method = head.text(head.byte());
  return { id, method, payload: checkedPayload(frame, headEnd, checksum, own) };
}

export function encodeAnswerHead(id: number, status: AnswerStatus, payload: Buffer): Buffer {
  const head = Buffer.allocUnsafe(HEAD_BYTES_MIN);
  head.writeDoubleLE(id, 0);
  head.writeUInt32LE(crc32c(payload), 8);
  head[12] = status;
  return head;
}

/** The verified payload after the head. It is copied unless the frame has its own buffer (`own`). */
function checkedPayload(frame: Buffer, headEnd: number, checksum: number, own: Buffer | undefined): Buffer {
  const payload = frame.subarray(headEnd);
  if (crc32c(payload) !== checksum) throw new WireError('corrupt', 'the checksum of a call does not match');
  return own === undefined ? Buffer.from(payload) : payload;
}
