import type { FlushQueue, SharedBuffer } from '../../base/index.ts';
import type { RequestMetrics } from '../metrics.ts';
import type { Client } from '../requests/client.ts';
import type { RequestFailures } from '../requests/failures.ts';
import type { Request } from '../requests/request.ts';
import type { SaslLogin } from '../security/sasl-login.ts';
import type { ClientSocket } from './client-socket.ts';
import { encryptedPieces, writeOneByOne } from './encrypted-writes.ts';
import { FrameAssembler } from './frame-assembler.ts';
import { mergeAdjacent } from './merge-chunks.ts';
import { type PipelineOwner, type PipelineShared, RequestPipeline } from './request-pipeline.ts';
import { type ByteReader, readShared } from './shared-read.ts';
import type { Turns, TurnTaker } from './turns.ts';

/** API key, version and correlation id: the shortest possible request. */
const REQUEST_BYTES_MIN = 8;

/** The services that all connections of a broker share. */
export interface ConnectionShared extends PipelineShared {
  readonly failures: RequestFailures;
  readonly flushQueue: FlushQueue;
  /** Undefined: requests begin as soon as they arrive. */
  readonly turns: Turns | undefined;
  readonly metrics: RequestMetrics;
  /** All sockets are read into this buffer, one at a time. */
  readonly readBuffer: Buffer;
  /** Called when an encrypted socket cannot be read into that buffer. */
  readonly onSlowReads: () => void;
  onClosed(connection: Connection): void;
}

/**
 * The socket of one client. Reads requests ahead into the pipeline, and writes the responses.
 *
 * Bounds: the number and size of its requests (may be exceeded by one read), and the size of responses that the client
 * has not read (may be exceeded by one response). At a bound the socket is not read, so that TCP slows the client down.
 */
export class Connection implements ByteReader, TurnTaker, PipelineOwner {
  readonly client: Client;
  lastActiveMs: number;
  /** The client does not read its responses. */
  isBlocked = false;

  readonly #socket: ClientSocket;
  readonly #isEncrypted: boolean;
  readonly #shared: ConnectionShared;
  readonly #assembler: FrameAssembler;
  readonly #pipeline: RequestPipeline;
  /** Encoded responses for the next write, and what to call when it is done. */
  #chunks: Buffer[] = [];
  #chunksBytes = 0;
  #releases: (() => void)[] = [];
  #isFlushScheduled = false;
  #hasNewFrame = false;
  /** The requests begin in a later turn of the event loop. */
  #isWaitingForTurn = false;
  #isReading = true;
  #hasInputEnded = false;
  #isDraining = false;
  #isClosed = false;

  constructor(accepted: ClientSocket, shared: ConnectionShared, client: Client) {
    this.client = client;
    client.disconnect = () => this.close();
    this.#shared = shared;
    this.lastActiveMs = shared.clock.monotonicMs();
    this.#pipeline = new RequestPipeline(this, shared);
    this.#assembler = new FrameAssembler(
      shared.memory,
      () => (client.login?.awaitsBareMessage === true ? 1 : REQUEST_BYTES_MIN),
      () => (client.login?.isDone === false ? shared.limits.loginBytesMax : shared.limits.requestBytesMax),
      (frame, memory) => this.#onFrame(frame, memory),
    );
    const socket = readShared(accepted, shared.readBuffer, this, shared.onSlowReads);
    this.#socket = socket;
    this.#isEncrypted = 'encrypted' in socket;
    if (this.#isEncrypted) writeOneByOne(socket);
    socket.on('end', () => this.#onEnd());
    socket.on('drain', () => this.#onDrain());
    // Errors need no handling: 'close' follows, and a reset by a client need not be logged.
    socket.on('error', () => {});
    socket.on('close', () => this.close());
    socket.resume();
  }

  /** Memory of an incomplete request. */
  get assemblingBytes(): number {
    return this.#assembler.heldBytes;
  }

  /** No request is being handled. */
  get isIdle(): boolean {
    return this.#pipeline.isIdle;
  }

  readTarget(): Buffer | undefined {
    return this.#isClosed ? undefined : this.#assembler.target();
  }

  onBytes(buffer: Buffer, length: number): void {
    if (this.#isClosed) return;
    this.lastActiveMs = this.#shared.clock.monotonicMs();
    this.#hasNewFrame = false;
    try {
      this.#assembler.accept(buffer, length);
    } catch (error) {
      this.#shared.failures.report(this.client, undefined, error, false);
      this.close();
      return;
    }
    // An encrypted request arrives in pieces of 16 KB.
    if (this.#hasNewFrame) this.#proceedInTurn(this.lastActiveMs);
    else this.#regulateReading();
  }

  takeTurn(): void {
    this.#isWaitingForTurn = false;
    if (!this.#isClosed) this.#proceed();
  }

  /** Called when the node's request memory has room again. */
  resumeReading(): void {
    this.#regulateReading();
  }

  send(request: Request): void {
    const release = request.takeRelease();
    if (release !== undefined) this.#releases.push(release);
    try {
      this.#chunksBytes += this.#shared.steps.encode(request, this.#chunks, this.#shared.clock.monotonicMs());
    } catch (error) {
      this.fail(request, error);
      return;
    }
    if (this.#chunksBytes > this.#shared.limits.connectionOutgoingBytesMax) this.isBlocked = true;
  }

  onProgress(): void {
    if (this.#isFlushScheduled) return;
    this.#isFlushScheduled = true;
    this.#shared.flushQueue.add(this);
  }

  fail(request: Request, error: unknown): void {
    this.#shared.failures.report(this.client, request, error, this.#isClosed);
    this.close();
  }

  /** Called by the flush queue. */
  flush(): void {
    this.#isFlushScheduled = false;
    if (this.#isClosed) return;
    this.#write();
    this.#regulateReading();
  }

  /** Stops reading requests, responds to those received, then closes the connection. */
  drain(): void {
    if (this.#isClosed || this.#isDraining) return;
    this.#isDraining = true;
    this.client.leave();
    this.#pipeline.endPause();
    this.#proceed();
  }

  /**
   * Closes the connection at once. Requests that have begun run to their end without a response; the others are
   * dropped.
   */
  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#shared.memory.forget(this);
    this.#assembler.discard();
    this.#pipeline.close();
    this.#takeReleases()?.();
    if (!this.#isReading) this.#shared.metrics.connectionsStalled--;
    this.client.leave();
    this.#socket.destroy();
    this.#shared.onClosed(this);
  }

  #onFrame(frame: Buffer, memory: SharedBuffer | undefined): void {
    this.#hasNewFrame = true;
    const { login } = this.client;
    if (login?.awaitsBareMessage === true) {
      void this.#answerBare(login, frame);
      return;
    }
    const request = this.#shared.steps.parse(this.client, frame, this.lastActiveMs);
    if (request.route.appends) request.memory = memory;
    this.#pipeline.add(request);
  }

  /** Handles a SASL message that has no header; nor has the response. A rejected client is only disconnected. */
  async #answerBare(login: SaslLogin, message: Buffer): Promise<void> {
    try {
      const answer = await login.answerBare(message);
      if (answer === undefined) this.close();
      if (answer === undefined || this.#isClosed) return;
      const size = Buffer.alloc(4);
      size.writeInt32BE(answer.length);
      this.#chunks.push(size, answer);
      this.#chunksBytes += size.length + answer.length;
      this.onProgress();
    } catch (error) {
      this.#shared.failures.report(this.client, undefined, error, this.#isClosed);
      this.close();
    }
  }

  /** Proceeds now, or in a later turn of the event loop if other connections have used up this one. */
  #proceedInTurn(nowMs: number): void {
    const { turns } = this.#shared;
    if (turns === undefined || (!this.#isWaitingForTurn && turns.hasRoom(nowMs))) {
      this.#proceed();
      return;
    }
    if (!this.#isWaitingForTurn) turns.wait(this);
    this.#isWaitingForTurn = true;
    this.#regulateReading();
  }

  #proceed(): void {
    this.#pipeline.proceed();
    this.#write();
    this.#regulateReading();
  }

  /** Writes all encoded responses to the socket at once. */
  #write(): void {
    if (this.#isClosed) return;
    const socket = this.#socket;
    if (this.#chunksBytes > 0) {
      this.lastActiveMs = this.#shared.clock.monotonicMs();
      const merged = mergeAdjacent(this.#chunks);
      const chunks = this.#isEncrypted ? encryptedPieces(merged) : merged;
      const onWritten = this.#takeReleases();
      this.#chunks = [];
      this.#chunksBytes = 0;
      if (chunks.length === 1) socket.write(chunks[0]!, onWritten);
      else {
        socket.cork();
        const last = chunks.length - 1;
        for (let i = 0; i < last; i++) socket.write(chunks[i]!);
        socket.write(chunks[last]!, onWritten);
        socket.uncork();
      }
      // Stays blocked until 'drain', which the socket emits because its own high-water mark is lower than this limit.
      this.isBlocked = socket.writableLength > this.#shared.limits.connectionOutgoingBytesMax;
    } else this.#takeReleases()?.();
    if (!this.isBlocked && this.#pipeline.hasWaiting) {
      this.#pipeline.proceed();
      if (this.#chunksBytes > 0) this.onProgress();
    }
    this.#endIfFinished();
  }

  #takeReleases(): (() => void) | undefined {
    const releases = this.#releases;
    if (releases.length === 0) return undefined;
    this.#releases = [];
    return () => {
      this.lastActiveMs = this.#shared.clock.monotonicMs();
      for (const release of releases) release();
    };
  }

  #onDrain(): void {
    this.lastActiveMs = this.#shared.clock.monotonicMs();
    if (!this.isBlocked || this.#isClosed) return;
    this.isBlocked = false;
    this.#proceed();
  }

  /** The client has closed its sending direction. Its requests are still handled and get responses. */
  #onEnd(): void {
    if (this.#isClosed) return;
    this.#hasInputEnded = true;
    this.client.leave();
    this.#proceedInTurn(this.#shared.clock.monotonicMs());
  }

  #endIfFinished(): void {
    if (!(this.#hasInputEnded || this.#isDraining) || this.#isClosed) return;
    if (!this.#pipeline.isEmpty || this.#chunksBytes > 0) return;
    // `end` was called before; it closes the connection when the last response is sent.
    if (this.#socket.writableEnded) return;
    // The system has all responses. Since it has no unread bytes either, it still delivers them after the close.
    if (this.#hasInputEnded && this.#socket.writableLength === 0) this.close();
    else this.#socket.end(() => this.close());
  }

  #regulateReading(): void {
    if (this.#isClosed || this.#hasInputEnded) return;
    const { memory, metrics } = this.#shared;
    const isAtOwnBound = this.isBlocked || this.#isDraining || this.#pipeline.isFull;
    const wanted = !isAtOwnBound && !memory.exhausted;
    if (!isAtOwnBound && !wanted) memory.stall(this);
    if (wanted === this.#isReading) return;
    this.#isReading = wanted;
    if (wanted) {
      metrics.connectionsStalled--;
      this.#socket.resume();
    } else {
      metrics.connectionsStalled++;
      this.#socket.pause();
    }
  }
}
