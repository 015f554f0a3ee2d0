import type { Connection, ConnectionEvents, Timer } from '../base/index.ts';
import { NO_NODE } from '../raft/index.ts';
import { encodeGrant, type Grant } from './budget.ts';
import { CallServer } from './call-server.ts';
import type { TransportContext } from './context.ts';
import { FrameReader } from './frame-reader.ts';
import type { Grantee } from './grants.ts';
import { decodeHello, decodeRefusal, encodeRefusal, type Hello } from './handshake.ts';
import { MessageReader } from './message-reader.ts';
import { Outbox } from './outbox.ts';
import { conditionOf } from './ping.ts';
import {
  checkFrame,
  FRAME_HEADER_BYTES,
  FrameType,
  frameType,
  HELLO_BYTES_MAX,
  PREAMBLE_BYTES,
  preambleProblem,
  WireError,
} from './wire.ts';

/** The first bytes of an HTTP/2 client. */
const HTTP2_START = Buffer.from('PRI ', 'latin1');
/** While bytes arrive, a pong follows after this share of `abandonAfterMs` at the latest. */
const PONG_SHARE = 1 / 2;
const NO_PING = Buffer.alloc(8);

export interface InboundOwner {
  /** Registers the connection as the peer's only one of its class, or returns why it is refused. */
  admit(inbound: Inbound, hello: Hello): string | undefined;
  heard(inbound: Inbound): void;
  /** The connection has identified itself or ended, so it no longer counts towards the limit of unidentified ones. */
  identified(inbound: Inbound): void;
  ended(inbound: Inbound): void;
}

/** An incoming connection: from a peer that sends messages or calls, from an HTTP/2 client, or not identified yet. */
export class Inbound implements ConnectionEvents, Grantee {
  readonly remoteAddress: string;
  hello: Hello | undefined;
  heardMs: number;
  readonly #context: TransportContext;
  readonly #owner: InboundOwner;
  readonly #connection: Connection;
  readonly #reader: FrameReader;
  readonly #outbox: Outbox;
  readonly #deadline: Timer;
  /** Bytes received before the protocol was recognized; undefined afterwards. */
  #preamble: Buffer | undefined = Buffer.alloc(0);
  #messages: MessageReader | undefined;
  #calls: CallServer | undefined;
  #pongedMs: number;
  #isEnded = false;

  constructor(context: TransportContext, owner: InboundOwner, connection: Connection) {
    this.#context = context;
    this.#owner = owner;
    this.#connection = connection;
    this.remoteAddress = connection.remoteAddress;
    this.heardMs = context.nowMs();
    this.#pongedMs = this.heardMs;
    this.#reader = new FrameReader(context.pool, HELLO_BYTES_MAX, (frame, own) => this.#onFrame(frame, own));
    this.#outbox = new Outbox(context, context.limits.callQueueBytesMax);
    const { handshakeTimeoutMs } = context.limits;
    this.#deadline = context.options.clock.setTimer(handshakeTimeoutMs, () => {
      this.#closeBecause('timeout', `no handshake within ${handshakeTimeoutMs} ms`);
    });
  }

  readTarget(): Buffer | undefined {
    return this.#reader.target();
  }

  data(bytes: Buffer): void {
    if (this.#isEnded) return;
    this.#context.metrics.bytesReceived += bytes.length;
    if (this.hello !== undefined) {
      this.heardMs = this.#context.nowMs();
      this.#owner.heard(this);
    }
    const problem = this.#context.problemOf(() => this.#accept(bytes));
    if (problem !== undefined) this.#closeBecause(problem.kind, problem.message);
  }

  drain(): void {
    this.#outbox.drained(this.#context.nowMs());
  }

  closed(): void {
    this.#end();
  }

  close(): void {
    this.#end();
    this.#connection.close();
  }

  grant(grant: Grant): void {
    this.#outbox.frame(FrameType.Grant, encodeGrant(grant));
  }

  /**
   * Sends a pong without a ping, so that the sender does not give up a connection that works. On a slow network, pings
   * wait behind megabytes of entries.
   */
  tick(): void {
    if (this.heardMs - this.#pongedMs >= PONG_SHARE * this.#context.limits.abandonAfterMs) this.#pong(NO_PING);
  }

  #pong(head: Buffer): void {
    this.#pongedMs = this.heardMs;
    this.#outbox.frame(FrameType.Pong, head);
  }

  #accept(bytes: Buffer): void {
    if (this.#preamble === undefined) {
      this.#reader.accept(bytes);
      return;
    }
    const start = Buffer.concat([this.#preamble, bytes]);
    this.#preamble = start;
    if (start.length < HTTP2_START.length) return;
    if (start.compare(HTTP2_START, 0, HTTP2_START.length, 0, HTTP2_START.length) === 0) {
      this.#passToHttp2(start);
      return;
    }
    if (start.length < PREAMBLE_BYTES) return;
    this.#preamble = undefined;
    const problem = preambleProblem(start);
    if (problem !== undefined) this.#refuse(problem);
    else this.#reader.accept(start.subarray(PREAMBLE_BYTES));
  }

  #passToHttp2(head: Buffer): void {
    const { onHttp2 } = this.#context.options;
    const socket = onHttp2 === undefined ? undefined : this.#connection.detach?.(head);
    if (onHttp2 === undefined || socket === undefined) throw new WireError('protocol', 'HTTP/2 is not served here');
    this.#end();
    onHttp2(socket);
  }

  #onFrame(frame: Buffer, own: Buffer | undefined): void {
    const headEnd = checkFrame(frame);
    const type = frameType(frame);
    if (this.hello === undefined) {
      if (type !== FrameType.Hello) throw new WireError('protocol', `a frame of type ${type} before the handshake`);
      this.#onHello(decodeHello(frame, headEnd));
      return;
    }
    switch (type) {
      case FrameType.Messages:
        this.#reading().messages(frame, headEnd, this.#context.deliver);
        if (own !== undefined) this.#context.pool.release(own);
        break;
      case FrameType.Payload:
        this.#reading().payload(frame, headEnd, own, this.#context.deliver);
        break;
      case FrameType.Ping: {
        const head = Buffer.from(frame.subarray(FRAME_HEADER_BYTES, headEnd));
        if (this.hello.class === 'control') this.#context.onCondition(this.hello.identity.nodeId, conditionOf(head));
        this.#pong(head);
        break;
      }
      case FrameType.Call:
        if (this.#calls === undefined) throw new WireError('protocol', 'a call on a connection for messages');
        this.#calls.accept(frame, headEnd, own);
        break;
      case FrameType.Refusal: {
        const reason = decodeRefusal(frame, headEnd);
        const { nodeId } = this.hello.identity;
        this.#context.warn(nodeId, `Node ${nodeId} refuses this node: ${reason}.`);
        this.close();
        break;
      }
      default:
        throw new WireError('protocol', `unknown frame type ${type}`);
    }
  }

  #reading(): MessageReader {
    if (this.#messages === undefined) throw new WireError('protocol', 'a message on a connection for calls');
    return this.#messages;
  }

  #onHello(hello: Hello): void {
    const { options, limits } = this.#context;
    const problem = this.#owner.admit(this, hello);
    if (problem !== undefined) {
      this.#context.metrics.error(hello.identity.nodeId, 'refused');
      this.#context.warn(hello.identity.nodeId, `A connection from ${this.remoteAddress} is refused: ${problem}.`);
      this.#refuse(problem);
      return;
    }
    this.#deadline.cancel();
    this.hello = hello;
    const { nodeId } = hello.identity;
    if (hello.class === 'calls') this.#calls = new CallServer(this.#context, nodeId, this.#outbox);
    else this.#messages = new MessageReader(nodeId, options.nodeId, this.#context.pool);
    this.#reader.allow(limits.frameBytesMax);
    this.#connection.write(this.#context.hello(nodeId, hello.class));
    this.#outbox.open(this.#connection);
    if (hello.class === 'data') this.#context.grants.connected(nodeId, this);
    this.#owner.identified(this);
  }

  /** Sends the reason and closes the connection. */
  #refuse(reason: string): void {
    this.#end();
    this.#connection.write(encodeRefusal(reason, true), () => this.#connection.close());
  }

  #closeBecause(kind: string, reason: string): void {
    const peer = this.hello?.identity.nodeId;
    this.#context.metrics.error(peer ?? NO_NODE, kind);
    this.#context.warn(peer ?? this.remoteAddress, `A connection from ${this.remoteAddress} is closed: ${reason}.`);
    this.close();
  }

  #end(): void {
    if (this.#isEnded) return;
    this.#isEnded = true;
    this.#deadline.cancel();
    this.#reader.end();
    this.#outbox.close();
    if (this.hello !== undefined) this.#context.grants.disconnected(this.hello.identity.nodeId, this);
    this.#owner.ended(this);
  }
}
