import { type Clock, nextEvent, withTimeout } from '../../base/index.ts';
import type { Metadata } from '../../metadata/index.ts';
import { ApiError } from '../../metadata/index.ts';
import { ErrorCode } from '../../protocol/index.ts';
import type { NodeId } from '../../raft/index.ts';
import { RpcError } from '../../transport/index.ts';
import type { NodeCalls } from '../node-calls.ts';
import type { ControllerElection } from './controller-election.ts';

/** Delay before the same controller is asked again. */
const RETRY_AFTER_MS = 50;

export interface ControllerChannelOptions {
  readonly nodeId: NodeId;
  readonly calls: NodeCalls;
  readonly election: ControllerElection;
  readonly metadata: Metadata;
  readonly clock: Clock;
}

export interface CallOptions {
  readonly timeoutMs: number;
  /**
   * Whether the request may be executed twice. Only then is it retried when its outcome is unknown (the connection
   * broke, or the controller changed meanwhile); otherwise it fails with REQUEST_TIMED_OUT.
   */
  readonly idempotent: boolean;
  /** Called before the request is sent again. */
  readonly onRepeat?: (() => void) | undefined;
}

interface Positioned<Result> {
  readonly value: Result;
  /** End offset of the metadata that the controller had applied when it responded. */
  readonly end: number;
}

/**
 * Sends requests to the controller, whichever node that is. Retries while there is no controller or it changes, and
 * resolves when this node's own metadata contains the result. The callers limit the number of waiting requests: each
 * belongs to a request that they handle.
 */
export class ControllerChannel {
  readonly #options: ControllerChannelOptions;
  #closed = false;

  constructor(options: ControllerChannelOptions) {
    this.#options = options;
  }

  /** Handles a request from any node while this node is the controller. */
  serve<Request, Result>(method: string, handler: (request: Request, from: NodeId) => Promise<Result> | Result): void {
    const { calls, election, metadata } = this.#options;
    calls.serve(method, async (request: Request, from): Promise<Positioned<Result>> => {
      // Without a cluster id, the members are not known yet: the first controller is about to write them.
      if (!election.isActive || metadata.clusterId === '') throw this.#notController();
      const value = await handler(request, from);
      return { value, end: metadata.appliedEnd };
    });
  }

  /**
   * Like `serve`, for a request that writes nothing if the state is as wanted already. The state of a deposed
   * controller does not prove that.
   */
  serveConfirmed<Request, Result>(method: string, handler: (request: Request) => Promise<Result>): void {
    this.serve(method, async (request: Request) => {
      if (!(await this.#options.election.confirm())) throw this.#notController();
      return await handler(request);
    });
  }

  #notController(): ApiError {
    return new ApiError(ErrorCode.NOT_CONTROLLER, `Node ${this.#options.nodeId} is not the controller now.`);
  }

  /** Rejects with ApiError. */
  async call<Request, Result>(method: string, request: Request, options: CallOptions): Promise<Result> {
    const { clock, metadata } = this.#options;
    const deadlineMs = clock.monotonicMs() + options.timeoutMs;
    for (;;) {
      const leftMs = deadlineMs - clock.monotonicMs();
      if (this.#closed) throw new ApiError(ErrorCode.NOT_CONTROLLER, 'The server shuts down.');
      if (leftMs <= 0) throw this.#failure('did not respond in time');
      const answer = await this.#attempt<Request, Result>(method, request, leftMs, options.idempotent);
      if (answer === undefined) {
        options.onRepeat?.();
        await this.#nextChange(Math.min(RETRY_AFTER_MS, leftMs));
        continue;
      }
      await metadata.waitUntilApplied(answer.end, Math.max(1, deadlineMs - clock.monotonicMs()));
      return answer.value;
    }
  }

  /** Makes waiting requests fail with NOT_CONTROLLER. */
  close(): void {
    this.#closed = true;
  }

  /** Sends the request once. Returns undefined if it may be retried. */
  async #attempt<Request, Result>(
    method: string,
    request: Request,
    timeoutMs: number,
    idempotent: boolean,
  ): Promise<Positioned<Result> | undefined> {
    const { calls, election, nodeId } = this.#options;
    const { leaderId } = election;
    if (leaderId === -1) return undefined;
    try {
      const answered = calls.call<Request, Positioned<Result>>(leaderId, method, request, timeoutMs);
      const asked = leaderId === nodeId ? this.#withTimeout(answered, timeoutMs) : answered;
      if (!idempotent) return await asked;
      return await Promise.race([asked, this.#otherController(leaderId, asked)]);
    } catch (error) {
      if (error instanceof ApiError) {
        if (error.code === ErrorCode.NOT_CONTROLLER) return undefined;
        throw error;
      }
      if (!(error instanceof RpcError)) throw error;
      if (error.code === 'failed') throw new ApiError(ErrorCode.UNKNOWN_SERVER_ERROR, error.message);
      if (idempotent || error.code === 'refused') return undefined;
      throw this.#failure(`could not be reached: ${error.message}`);
    }
  }

  /** Adds a time limit, which calls within this process do not have. */
  #withTimeout<Result>(answered: Promise<Result>, timeoutMs: number): Promise<Result> {
    const late = this.#failure('did not respond in time');
    return withTimeout(this.#options.clock, timeoutMs, answered, () => {
      throw late;
    });
  }

  /** Resolves when another node than `leaderId` becomes the controller before the response arrives. */
  #otherController(leaderId: NodeId, asked: Promise<unknown>): Promise<undefined> {
    const { election } = this.#options;
    return new Promise((resolve) => {
      const stop = election.onChange(() => {
        if (election.leaderId === leaderId || election.leaderId === -1) return;
        stop();
        resolve(undefined);
      });
      asked.then(stop, stop);
    });
  }

  #nextChange(delayMs: number): Promise<void> {
    const { clock, election, metadata } = this.#options;
    // The controller may also be waiting for metadata that is being written: the id of a new cluster.
    return nextEvent(
      clock,
      delayMs,
      (done) => election.onChange(done),
      (done) => metadata.onApplied(done),
    );
  }

  #failure(what: string): ApiError {
    const { leaderId } = this.#options.election;
    const message =
      leaderId === -1
        ? 'The cluster has no controller now. If this lasts, start the nodes that are down: an election needs a majority.'
        : `The controller, node ${leaderId}, ${what}.`;
    return new ApiError(ErrorCode.REQUEST_TIMED_OUT, message);
  }
}
