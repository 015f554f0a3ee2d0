import { HttpError } from '../../../base/index.ts';
import { Slots, type WebServices } from '../../api/index.ts';
import { snapshotsOf } from '../snapshot/index.ts';

/** Maximum number of concurrent operations, across all users. */
const RUNNING_MAX = 8;
/** The number of finished operations that stay in the list. */
const ENDED_MAX = 20;

export interface Step {
  /** The step, described in a sentence. */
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

/** The operations of one user, across all sessions. */
interface UserOperations {
  readonly all: Map<number, Running>;
  lastId: number;
}

/** Changes that outlast a request. They run in the background, and end with the session that started them. */
export class Operations {
  readonly #user: UserOperations;
  /** The operations that this session runs. */
  readonly #own = new Set<Running>();
  readonly #slots: Slots;
  readonly #onEnd: () => void;
  readonly #onCutOff: (operation: Operation) => void;

  /** `onEnd` is called after each operation, and `onCutOff` for each that ends early with its session. */
  constructor(slots: Slots, user: UserOperations, onEnd: () => void, onCutOff: (operation: Operation) => void) {
    this.#onCutOff = onCutOff;
    this.#user = user;
    this.#slots = slots;
    this.#onEnd = onEnd;
  }

  get isBusy(): boolean {
    return this.isChanging;
  }

  get isChanging(): boolean {
    return this.#own.size > 0;
  }

  /** Lists the operations, newest first. */
  list(): readonly Operation[] {
    return [...this.#user.all.values()].map(({ operation }) => operation).reverse();
  }

  start(title: string, run: (signal: AbortSignal) => AsyncIterable<Step>): Operation {
    const release = this.#slots.take();
    const id = ++this.#user.lastId;
    const running: Running = {
      operation: { id, title, startedMs: Date.now(), state: 'running', message: '', done: 0, total: 1 },
      abort: new AbortController(),
    };
    this.#user.all.set(id, running);
    this.#own.add(running);
    void this.#follow(running, run).finally(release);
    for (const { operation } of this.#ended().slice(0, -ENDED_MAX)) this.#user.all.delete(operation.id);
    return running.operation;
  }

  /** Stops an operation. The cluster completes the moves that have begun; a rebalance starts no more. */
  stop(id: number): void {
    const running = this.#user.all.get(id);
    if (running === undefined) throw new HttpError(404, `there is no operation ${id}`);
    running.abort.abort();
  }

  close(): void {
    for (const { operation, abort } of this.#own) {
      if (!abort.signal.aborted) this.#onCutOff(operation);
      abort.abort();
    }
  }

  #ended(): readonly Running[] {
    return [...this.#user.all.values()].filter(({ operation }) => operation.state !== 'running');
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
    this.#own.delete(running);
    this.#onEnd();
  }
}

const createSlots = (): Slots =>
  new Slots(
    RUNNING_MAX,
    () => new HttpError(429, `${RUNNING_MAX} operations are under way: wait until one of them has ended`),
  );

const createUsers = () => new Map<string | undefined, UserOperations>();

function createOperations(services: WebServices): Operations {
  // Renews the snapshot, so that lists show moved partitions at once.
  const renew = (): void =>
    void snapshotsOf(services)
      .renew()
      .catch(() => {});
  const users = services.host.shared.get(createUsers);
  const user = users.getOrInsertComputed(services.user?.name, () => ({ all: new Map(), lastId: 0 }));
  const warn = ({ title, done, total }: Operation): void =>
    services.logger.warn(
      { user: services.user?.name, done, total },
      `"${title}" is stopped, because the login that started it has ended or the web process stops: start it again to complete it`,
    );
  return new Operations(services.host.shared.get(createSlots), user, renew, warn);
}

/** Users see and stop only their own operations. */
export function operationsOf(services: WebServices): Operations {
  return services.own.get(createOperations);
}
