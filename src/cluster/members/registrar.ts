import { type Clock, type Logger, sleep, type Timer } from '../../base/index.ts';
import type { Metadata } from '../../metadata/index.ts';
import { ApiError } from '../../metadata/index.ts';
import type { NodeId } from '../../raft/index.ts';
import type { ControllerChannel } from '../controller/controller-channel.ts';
import { isFinalRefusal, type RegistrationRequest } from './member-requests.ts';

const RETRY_MS = 200;
const CALL_TIMEOUT_MS = 5_000;

export interface RegistrarOptions {
  readonly nodeId: NodeId;
  readonly channel: ControllerChannel;
  readonly metadata: Metadata;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Whether the node must stay fenced for now. Its owner calls `again` when that ends. */
  readonly isPaused?: () => boolean;
  /** Called when the cluster refuses this node for good. */
  readonly onRefused: (error: ApiError) => void;
}

/**
 * Keeps this node registered: registers it when it starts to serve, with every new controller, and whenever it is
 * fenced. Makes one call at a time.
 */
export class Registrar {
  readonly #options: RegistrarOptions;
  #registration: RegistrationRequest | undefined;
  #calling: Promise<void> | undefined;
  #wanted = false;
  #timer: Timer | undefined;
  #closed = false;
  readonly #stopListening: () => void;

  constructor(options: RegistrarOptions) {
    this.#options = options;
    this.#stopListening = options.metadata.onChange((change) => {
      if (change.kind !== 'brokers-changed' && change.kind !== 'replaced') return;
      if (options.metadata.fencedBrokers.has(options.nodeId)) this.again();
    });
  }

  /**
   * Registers the address at which this node serves clients. Resolves when the cluster has accepted it. Rejects with
   * ApiError only if it never will, or after `close`.
   */
  async register(registration: RegistrationRequest): Promise<void> {
    this.#registration = registration;
    for (;;) {
      try {
        await this.#call();
        // The controller may have fenced this node before its response arrived.
        this.#runLater();
        return;
      } catch (error) {
        if (!(error instanceof ApiError) || isFinalRefusal(error) || this.#closed) throw error;
        this.#options.logger.info({}, `waiting to be registered with the cluster: ${error.message}`);
        await sleep(this.#options.clock, RETRY_MS);
      }
    }
  }

  /** Registers again, because the controller has changed or has fenced this node. */
  again(): void {
    if (this.#registration === undefined || this.#closed) return;
    this.#wanted = true;
    if (this.#calling === undefined && this.#timer === undefined) this.#run();
  }

  /** Ends all registrations: the node is about to stop. */
  close(): void {
    this.#closed = true;
    this.#stopListening();
    this.#timer?.cancel();
  }

  #run(): void {
    this.#wanted = false;
    const { logger, onRefused, isPaused } = this.#options;
    if (isPaused?.() === true) return;
    this.#call().then(
      () => this.#runLater(),
      (error: unknown) => {
        if (!(error instanceof ApiError)) throw error;
        if (this.#closed) return;
        if (isFinalRefusal(error)) {
          onRefused(error);
          return;
        }
        logger.debug({ err: error }, 'cannot register with the controller; trying again');
        this.#wanted = true;
        this.#runLater();
      },
    );
  }

  /** Registers again after a delay if that was requested during a call. */
  #runLater(): void {
    if (this.#closed || !this.#wanted || this.#timer !== undefined) return;
    this.#timer = this.#options.clock.setTimer(RETRY_MS, () => {
      this.#timer = undefined;
      if (this.#calling === undefined) this.#run();
    });
  }

  #call(): Promise<void> {
    const options = { timeoutMs: CALL_TIMEOUT_MS, idempotent: true };
    this.#calling ??= this.#options.channel
      .call<RegistrationRequest, void>('controller.register', this.#registration!, options)
      .finally(() => {
        this.#calling = undefined;
      });
    return this.#calling;
  }
}
