import { HttpError, Slots, type WebServices } from '../../api/index.ts';
import { snapshotsOf } from '../snapshot/index.ts';

/** Operations at the same time, of all users. */
const RUNNING_MAX = 8;
/** The number of finished operations that stay in the list. */
const ENDED_MAX = 20;

export interface Step {
  /** A sentence. */
  readonly message: string;
  readonly done: number;
  readonly total: number;
}

export interface Operation extends Step {
  readonly id: number;
  readonly title: string;
  readonly startedMs: number;
  readonly state: 'running' | 'done' | 'failed' | 'stopped';
}

interface Running {
  operation: Operation;
  readonly abort: AbortController;
}

/** Changes that take longer than a request. They go on when nobody looks, and end with this process. */
export class Operations {
  readonly #all = new Map<number, Running>();
  readonly #slots: Slots;
  readonly #onEnd: () => void;
  #lastId = 0;

  /** `onEnd` is called after each. */
  constructor(slots: Slots, onEnd: () => void) {
    this.#slots = slots;
    this.#onEnd = onEnd;
  }

  get isBusy(): boolean {
    return this.#in('running').length > 0;
  }

  /** The latest first. */
  list(): readonly Operation[] {
    return [...this.#all.values()].map(({ operation }) => operation).reverse();
  }

  start(title: string, run: (signal: AbortSignal) => AsyncIterable<Step>): Operation {
    const release = this.#slots.take();
    const id = ++this.#lastId;
    const running: Running = {
      operation: { id, title, startedMs: Date.now(), state: 'running', message: '', done: 0, total: 1 },
      abort: new AbortController(),
    };
    this.#all.set(id, running);
    void this.#follow(running, run).finally(release);
    for (const { operation } of this.#in('ended').slice(0, -ENDED_MAX)) this.#all.delete(operation.id);
    return running.operation;
  }

  /** What has begun is completed by the cluster; a rebalance starts no further moves. */
  stop(id: number): void {
    const running = this.#all.get(id);
    if (running === undefined) throw new HttpError(404, `there is no operation ${id}`);
    running.abort.abort();
  }

  close(): void {
    for (const { abort } of this.#all.values()) abort.abort();
  }

  #in(state: 'running' | 'ended'): readonly Running[] {
    return [...this.#all.values()].filter(({ operation }) => (operation.state === 'running') === (state === 'running'));
  }

  async #follow(running: Running, run: (signal: AbortSignal) => AsyncIterable<Step>): Promise<void> {
    const { signal } = running.abort;
    const set = (change: Partial<Operation>): void => {
      running.operation = { ...running.operation, ...change };
    };
    try {
      for await (const { message, done, total } of run(signal)) set({ message, done, total });
      set({ state: signal.aborted ? 'stopped' : 'done' });
    } catch (error) {
      set({ state: 'failed', message: error instanceof Error ? error.message : String(error) });
    }
    this.#onEnd();
  }
}

const createSlots = (): Slots =>
  new Slots(
    RUNNING_MAX,
    () => new HttpError(429, `${RUNNING_MAX} operations are under way: wait until one of them has ended`),
  );

function createOperations(services: WebServices): Operations {
  // Lists show at once what has moved.
  const renew = (): void =>
    void snapshotsOf(services)
      .renew()
      .catch(() => {});
  return new Operations(services.host.shared.get(createSlots), renew);
}

/** Users see and stop only their own. */
export function operationsOf(services: WebServices): Operations {
  return services.own.get(createOperations);
}
