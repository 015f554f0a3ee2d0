import type { Clock, Timer } from '../../base/index.ts';
import type { Request } from '../requests/request.ts';
import type { RequestSteps } from '../requests/steps.ts';
import type { ConnectionLimits } from './limits.ts';
import type { RequestMemory } from './request-memory.ts';

/** The services that the pipelines of all connections share. */
export interface PipelineShared {
  readonly steps: RequestSteps;
  readonly limits: ConnectionLimits;
  readonly memory: RequestMemory;
  readonly clock: Clock;
  /** See PartitionDirectory; called before each Produce request begins. */
  waitForRoom(): Promise<void> | undefined;
}

/** The connection of a pipeline. */
export interface PipelineOwner {
  /** The client does not read its responses: no request may begin. */
  readonly isBlocked: boolean;
  /** Takes the response of the oldest request. */
  send(request: Request): void;
  /** Responses were taken, or requests can begin again, outside of {@link RequestPipeline.proceed}. */
  onProgress(): void;
  /** The request has no response; the connection must close. */
  fail(request: Request, error: unknown): void;
}

/**
 * The requests of one connection, from their frames to their responses. Begins them and responds in order. As in Kafka,
 * one request is handled at a time, except that Produce requests begin while earlier ones wait for their
 * acknowledgement: the batches of those are already in the log.
 */
export class RequestPipeline {
  readonly #owner: PipelineOwner;
  readonly #shared: PipelineShared;
  /** In-flight requests, in order; those before #next have begun. */
  readonly #requests: Request[] = [];
  #next = 0;
  #running = 0;
  #requestBytes = 0;
  #isProceeding = false;
  /** This connection's turn at the log's memory; undefined unless it has had to wait for that. */
  #turn: 'awaited' | 'due' | 'used' | undefined;
  /** Ends the pause of a client that has exceeded its quota, at #pauseEndsMs. */
  #pause: Timer | undefined;
  #pauseEndsMs = 0;
  /** The oldest response waits for the length of its pause. */
  #isThrottling = false;
  #isClosed = false;

  constructor(owner: PipelineOwner, shared: PipelineShared) {
    this.#owner = owner;
    this.#shared = shared;
  }

  /** No further request should be read now. */
  get isFull(): boolean {
    const { limits } = this.#shared;
    return (
      this.#requests.length >= limits.connectionRequestsMax ||
      this.#requestBytes >= limits.connectionRequestBytesMax ||
      this.#pause !== undefined
    );
  }

  /** No request is in flight. */
  get isEmpty(): boolean {
    return this.#requests.length === 0;
  }

  /** Some requests have not begun. */
  get hasWaiting(): boolean {
    return this.#next < this.#requests.length;
  }

  /** No request is being handled. */
  get isIdle(): boolean {
    return this.#running === 0 && !this.#isThrottling;
  }

  add(request: Request): void {
    this.#requests.push(request);
    this.#requestBytes += request.sizeBytes;
    this.#shared.memory.claimRequest(request.sizeBytes);
  }

  /** Begins the next requests, as far as order and limits allow. */
  proceed(): void {
    if (this.#isProceeding) return;
    this.#isProceeding = true;
    while (this.hasWaiting && !this.#isClosed && this.#pause === undefined && !this.#owner.isBlocked) {
      const request = this.#requests[this.#next]!;
      if (this.#isThrottling) break;
      if (this.#running > 0 && !this.#mayOverlap(request)) break;
      if (request.route.appends && !this.#hasRoom()) break;
      this.#next++;
      this.#running++;
      this.#begin(request);
    }
    this.#isProceeding = false;
  }

  /** Whether the request may begin although earlier ones have no response yet. */
  #mayOverlap(request: Request): boolean {
    const previous = this.#requests[this.#next - 1]!;
    if (previous.route !== request.route || !(previous.letsNextBegin || previous.isDone)) return false;
    // Requests count for a quota when they complete, so all that overlap would pass before the first pause.
    return this.#shared.steps.mayProduce(request, this.#requestBytes);
  }

  /** Lets the client of a paused connection continue, because the server stops. */
  endPause(): void {
    this.#pause?.cancel();
    this.#pause = undefined;
  }

  /** Requests that have begun run to their end without a response; the others are dropped. */
  close(): void {
    this.#isClosed = true;
    this.endPause();
    for (const [position, request] of this.#requests.entries()) {
      if (position >= this.#next) this.#shared.memory.releaseRequest(request.sizeBytes);
      else if (request.isDone) request.takeRelease()?.();
    }
    this.#requests.length = 0;
  }

  #begin(request: Request): void {
    let response: unknown;
    try {
      response = this.#shared.steps.handle(request);
    } catch (error) {
      this.#fail(request, error);
      return;
    }
    if (response instanceof Promise) {
      if (!request.letsNextBegin) request.onLetNextBegin = this.#onProgress;
      response.then(
        (result) => this.#finish(request, result),
        (error: unknown) => this.#fail(request, error),
      );
    } else this.#finish(request, response);
  }

  /** Closes the connection first, so that later responses cannot be mistaken for the missing one. */
  #fail(request: Request, error: unknown): void {
    this.#owner.fail(request, error);
    this.#finish(request, undefined);
  }

  #finish(request: Request, response: unknown): void {
    request.isDone = true;
    request.response = response;
    this.#running--;
    this.#requestBytes -= request.sizeBytes;
    this.#shared.memory.releaseRequest(request.sizeBytes);
    request.returnFrame();
    if (this.#isClosed) {
      request.takeRelease()?.();
      return;
    }
    if (this.#requests[0] === request) this.#sendDue();
    this.#onProgress();
  }

  /** Requests may be able to begin, or responses to leave. */
  readonly #onProgress = (): void => {
    if (this.#isProceeding || this.#isClosed) return;
    this.proceed();
    this.#owner.onProgress();
  };

  /** Passes the responses that are due to the connection, in order. */
  #sendDue(): void {
    const requests = this.#requests;
    while (requests.length > 0 && requests[0]!.isDone && !this.#isThrottling) {
      const pauseMs = this.#shared.steps.throttle(requests[0]!);
      if (typeof pauseMs === 'number') this.#sendOldest(pauseMs);
      else void this.#sendLater(pauseMs);
    }
  }

  async #sendLater(pause: Promise<number>): Promise<void> {
    this.#isThrottling = true;
    const pauseMs = await pause;
    this.#isThrottling = false;
    if (this.#isClosed) return;
    this.#sendOldest(pauseMs);
    this.#sendDue();
    this.#onProgress();
  }

  #sendOldest(pauseMs: number): void {
    const request = this.#requests.shift()!;
    this.#next--;
    if (pauseMs > 0) this.#pauseFor(pauseMs);
    this.#owner.send(request);
  }

  /** The response leaves now, and the next requests begin after the pause (KIP-219). */
  #pauseFor(pauseMs: number): void {
    const { clock } = this.#shared;
    const endsMs = clock.monotonicMs() + pauseMs;
    if (this.#pause !== undefined && endsMs <= this.#pauseEndsMs) return;
    this.endPause();
    this.#pauseEndsMs = endsMs;
    this.#pause = clock.setTimer(pauseMs, () => {
      this.#pause = undefined;
      this.#onProgress();
    });
  }

  /**
   * Whether the log accepts more records now. If not, the connection continues when it does; meanwhile its socket fills
   * up. Waiting connections then begin one request each in turn, or the first would take all the room every time.
   */
  #hasRoom(): boolean {
    if (this.#turn === 'awaited') return false;
    // A resolved promise continues after the connections that were woken together with this one.
    const room = this.#turn === 'used' ? Promise.resolve() : this.#shared.waitForRoom();
    if (room === undefined) {
      if (this.#turn === 'due') this.#turn = 'used';
      return true;
    }
    this.#turn = 'awaited';
    void room.then(() => {
      this.#turn = 'due';
      this.#onProgress();
      this.#endTurn();
    });
    return false;
  }

  #endTurn(): void {
    if (this.#turn !== 'awaited') this.#turn = undefined;
  }
}
