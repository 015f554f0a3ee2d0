import type { Connection, ConnectionEvents, NetworkAddress, Timer } from '../base/index.ts';
import { backoffMs } from '../base/index.ts';
import type { NodeId } from '../raft/index.ts';
import type { TransportContext } from './context.ts';
import { FrameReader } from './frame-reader.ts';
import {
  type ConnectionClass,
  decodeHello,
  decodeRefusal,
  encodeRefusal,
  type Hello,
  identityProblem,
} from './handshake.ts';
import { Outbox } from './outbox.ts';
import { encodePing } from './ping.ts';
import {
  checkFrame,
  FrameType,
  frameType,
  HELLO_BYTES_MAX,
  PREAMBLE_BYTES,
  preambleProblem,
  WireError,
} from './wire.ts';

/** A connection that breaks sooner after it was opened is not reopened at once. */
const STEADY_MS = 1_000;
/**
 * A successful handshake reduces the failure count to this. If the connection breaks again soon, the backoff is short,
 * so that a terminated process is noticed quickly.
 */
const FAILURES_KEPT = 1;

/** Receives the events of a link. */
export interface LinkOwner {
  opened(link: Link, hello: Hello): void;
  /**
   * The connection broke or could not be opened. `code`: the system's error code, if any. The link retries by itself
   * while `mayDial` allows it.
   */
  lost(link: Link, wasOpen: boolean, code: string | undefined, reason: string): void;
  refused(link: Link, reason: string): void;
  heard(): void;
  /** Receives a frame other than handshake frames and pongs. Its head, up to `headEnd`, was checked. */
  frame(link: Link, frame: Buffer, headEnd: number, own: Buffer | undefined): void;
  /** Whether the link may reconnect by itself. */
  mayDial(link: Link): boolean;
}

type LinkState = 'idle' | 'dialing' | 'open' | 'waiting';

/**
 * An outgoing connection to a peer. If it breaks, it is reopened: at once if it was open for `STEADY_MS`, otherwise
 * after a growing delay.
 */
export class Link {
  readonly peer: NodeId;
  readonly class: ConnectionClass;
  readonly outbox: Outbox;
  readonly #context: TransportContext;
  readonly #owner: LinkOwner;
  #address: NetworkAddress | undefined;
  #state: LinkState = 'idle';
  #connection: Connection | undefined;
  #timer: Timer | undefined;
  /** Consecutive attempts without a lasting connection. */
  #failures = 0;
  #openedMs = 0;
  #heardMs = 0;

  constructor(
    context: TransportContext,
    peer: NodeId,
    ofClass: ConnectionClass,
    queueBytesMax: number,
    owner: LinkOwner,
  ) {
    this.#context = context;
    this.peer = peer;
    this.class = ofClass;
    this.#owner = owner;
    this.outbox = new Outbox(context, queueBytesMax);
  }

  get isOpen(): boolean {
    return this.#state === 'open';
  }

  /** Sets the address to connect to and closes a connection to another address. */
  setAddress(address: NetworkAddress): void {
    if (this.#address?.host === address.host && this.#address.port === address.port) return;
    const wasOpen = this.isOpen;
    this.#end();
    this.#address = address;
    if (wasOpen) this.#owner.lost(this, wasOpen, undefined, 'its address changed');
  }

  /** Connects now, unless it is connected or connecting. */
  dial(): void {
    if (this.#state === 'open' || this.#state === 'dialing' || this.#address === undefined) return;
    this.#timer?.cancel();
    this.#state = 'dialing';
    const { connectTimeoutMs } = this.#context.limits;
    this.#timer = this.#context.options.clock.setTimer(connectTimeoutMs, () => {
      this.#fail('ETIMEDOUT', `no answer within ${connectTimeoutMs} ms`);
    });
    const attempt = new Attempt(this, this.#context, this.#owner);
    const connection = this.#context.options.network.connect(this.#address, attempt);
    this.#connection = connection;
    this.#context.metrics.connectionsOpened++;
    connection.write(this.#context.hello(this.peer, this.class));
  }

  /** Closes the connection and does not reconnect. */
  stop(): void {
    this.#end();
    this.#address = undefined;
  }

  ping(nowMs: number): void {
    if (!this.isOpen) return;
    const condition = this.class === 'control' ? this.#context.condition?.() : undefined;
    this.outbox.frame(FrameType.Ping, encodePing(nowMs, condition));
  }

  /**
   * Closes and retries a connection that made no progress for `abandonAfterMs`. Silence before `sinceMs` does not
   * count.
   */
  check(nowMs: number, sinceMs: number): void {
    if (!this.isOpen) return;
    const { abandonAfterMs } = this.#context.limits;
    const lastMs = Math.max(this.#heardMs, this.outbox.progressMs, sinceMs);
    if (nowMs - lastMs > abandonAfterMs) this.#fail('ETIMEDOUT', `no data was received for ${abandonAfterMs} ms`);
  }

  /** The current attempt calls this and the following methods. */
  onBytes(): void {
    this.#heardMs = this.#context.nowMs();
    this.#owner.heard();
  }

  onHello(hello: Hello): string | undefined {
    const { options } = this.#context;
    const { identity } = hello;
    const problem =
      identity.nodeId !== this.peer
        ? `node ${identity.nodeId} answers at the address of node ${this.peer}: the configured addresses of the peers are wrong`
        : (identityProblem(options.identity(), identity) ?? options.admit(identity));
    if (problem !== undefined) {
      this.#connection?.write(encodeRefusal(problem, false));
      this.onRefused(problem);
      return problem;
    }
    this.#timer?.cancel();
    this.#state = 'open';
    this.#failures = Math.min(this.#failures, FAILURES_KEPT);
    this.#openedMs = this.#context.nowMs();
    this.outbox.open(this.#connection!, hello.joinsAppends);
    this.#owner.opened(this, hello);
    return undefined;
  }

  onRefused(reason: string): void {
    this.#end();
    this.#context.metrics.error(this.peer, 'refused');
    this.#context.warn(this.peer, `No connection with node ${this.peer}: ${reason}.`);
    this.#owner.refused(this, reason);
    this.#retryLater(this.#context.limits.backoffMsMax);
  }

  onDrain(): void {
    this.outbox.drained(this.#context.nowMs());
  }

  onProblem(reason: string): void {
    this.#fail(undefined, reason);
  }

  onClosed(code: string | undefined, reason: string): void {
    this.#connection = undefined;
    this.#fail(code, reason);
  }

  #fail(code: string | undefined, reason: string): void {
    const wasOpen = this.isOpen;
    const wasSteady = wasOpen && this.#context.nowMs() - this.#openedMs >= STEADY_MS;
    this.#end();
    if (wasSteady) this.#failures = 0;
    this.#owner.lost(this, wasOpen, code, reason);
    if (this.#state !== 'idle' || !this.#owner.mayDial(this)) return;
    if (wasSteady) this.dial();
    else this.#retryLater(this.#backoffMs());
  }

  #backoffMs(): number {
    const { backoffMsMin, backoffMsMax } = this.#context.limits;
    const delayMs = backoffMs(++this.#failures, backoffMsMin, backoffMsMax);
    return delayMs * (0.5 + this.#context.options.random.next() / 2);
  }

  #retryLater(delayMs: number): void {
    if (this.#state !== 'idle' || this.#address === undefined) return;
    this.#state = 'waiting';
    this.#timer = this.#context.options.clock.setTimer(delayMs, () => {
      if (this.#owner.mayDial(this)) this.dial();
      else this.#state = 'idle';
    });
  }

  #end(): void {
    this.#timer?.cancel();
    this.#state = 'idle';
    this.outbox.close();
    this.#connection?.close();
    this.#connection = undefined;
    this.#heardMs = 0;
  }
}

/** One connection of a link; reads what the peer sends. */
class Attempt implements ConnectionEvents {
  readonly #link: Link;
  readonly #context: TransportContext;
  readonly #owner: LinkOwner;
  readonly #reader: FrameReader;
  #preamble: Buffer | undefined = Buffer.alloc(0);
  #isGreeted = false;

  constructor(link: Link, context: TransportContext, owner: LinkOwner) {
    this.#link = link;
    this.#context = context;
    this.#owner = owner;
    this.#reader = new FrameReader(context.pool, HELLO_BYTES_MAX, (frame, own) => this.#onFrame(frame, own));
  }

  readTarget(): Buffer | undefined {
    return this.#reader.target();
  }

  data(bytes: Buffer): void {
    this.#context.metrics.bytesReceived += bytes.length;
    this.#link.onBytes();
    const problem = this.#context.problemOf(() => this.#accept(bytes));
    if (problem === undefined) return;
    const { peer } = this.#link;
    this.#reader.end();
    this.#context.metrics.error(peer, problem.kind);
    this.#context.warn(peer, `The connection to node ${peer} is closed: ${problem.message}.`);
    this.#link.onProblem(problem.message);
  }

  drain(): void {
    this.#link.onDrain();
  }

  closed(error: (Error & { readonly code?: string }) | undefined): void {
    this.#link.onClosed(error?.code, error?.message ?? 'the peer closed the connection');
  }

  #accept(bytes: Buffer): void {
    let rest = bytes;
    if (this.#preamble !== undefined) {
      const missing = PREAMBLE_BYTES - this.#preamble.length;
      this.#preamble = Buffer.concat([this.#preamble, bytes.subarray(0, missing)]);
      if (this.#preamble.length < PREAMBLE_BYTES) return;
      const problem = preambleProblem(this.#preamble);
      this.#preamble = undefined;
      if (problem !== undefined) {
        this.#reader.end();
        this.#link.onRefused(problem);
        return;
      }
      rest = bytes.subarray(missing);
    }
    this.#reader.accept(rest);
  }

  #onFrame(frame: Buffer, own: Buffer | undefined): void {
    const headEnd = checkFrame(frame);
    const type = frameType(frame);
    if (type === FrameType.Pong) return;
    if (type === FrameType.Refusal) {
      this.#reader.end();
      this.#link.onRefused(decodeRefusal(frame, headEnd));
    } else if (this.#isGreeted) this.#owner.frame(this.#link, frame, headEnd, own);
    else if (type !== FrameType.Hello) throw new WireError('protocol', `a frame of type ${type} before the handshake`);
    else {
      this.#isGreeted = true;
      this.#reader.allow(this.#context.limits.frameBytesMax);
      if (this.#link.onHello(decodeHello(frame, headEnd)) !== undefined) this.#reader.end();
    }
  }
}
