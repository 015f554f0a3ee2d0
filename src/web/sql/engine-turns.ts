import { SqlError } from './sql-error.ts';

/** Maximum number of one user's queued queries. */
const WAITING_MAX = 1_000;
/** A user who has all engines keeps them this long while another user waits: with several engines, and with one. */
const [SHARED_MS, ALONE_MS] = [2_000, 10_000];

/** The right of one query to an engine. */
export interface Turn {
  /** Aborts when the query must give its engine to another user. */
  readonly displaced: AbortSignal;
  end(): void;
}

interface Running {
  readonly user: string;
  readonly displace: AbortController;
  /** The query has run long enough to be displaced. */
  isDue: boolean;
}

interface Waiting {
  readonly user: string;
  readonly mayDisplace: boolean;
  readonly start: () => void;
}

/**
 * Shares the engines between users. A free engine goes to the user with the fewest running queries, and among those to
 * the one who has waited longest. One user may have all engines only while nobody else waits.
 */
export class EngineTurns {
  readonly #running = new Set<Running>();
  /** By user. A user who gets a turn moves to the end. */
  readonly #waiting = new Map<string, Set<Waiting>>();
  readonly #runningMax: () => number;

  constructor(runningMax: () => number) {
    this.#runningMax = runningMax;
  }

  /** A query that was displaced may not displace others, or two long ones would never finish. */
  take(user: string, mayDisplace: boolean, signal: AbortSignal): Promise<Turn> {
    signal.throwIfAborted();
    const queue = this.#waiting.getOrInsertComputed(user, () => new Set());
    if (queue.size >= WAITING_MAX) throw busy();
    const { promise, resolve, reject } = Promise.withResolvers<Turn>();
    const waiting = { user, mayDisplace, start: () => resolve(this.#start(user)) };
    queue.add(waiting);
    signal.addEventListener('abort', () => this.#leave(waiting) && reject(signal.reason), { once: true });
    this.#share();
    return promise;
  }

  #leave(waiting: Waiting): boolean {
    const queue = this.#waiting.get(waiting.user);
    if (queue?.delete(waiting) !== true) return false;
    if (queue.size === 0) this.#waiting.delete(waiting.user);
    return true;
  }

  #start(user: string): Turn {
    const running = { user, displace: new AbortController(), isDue: false };
    const markDue = (): void => {
      running.isDue = true;
      this.#share();
    };
    const timer = setTimeout(markDue, this.#runningMax() > 1 ? SHARED_MS : ALONE_MS).unref();
    this.#running.add(running);
    const end = (): void => {
      clearTimeout(timer);
      this.#running.delete(running);
      this.#share();
    };
    return { displaced: running.displace.signal, end };
  }

  #share(): void {
    while (this.#running.size < this.#runningMax() && this.#waiting.size > 0) {
      const counts = Map.groupBy(this.#running, ({ user }) => user);
      const countOf = (user: string): number => counts.get(user)?.length ?? 0;
      const [user, queue] = [...this.#waiting].reduce((best, each) =>
        countOf(each[0]) < countOf(best[0]) ? each : best,
      );
      const [next] = queue;
      this.#waiting.delete(user);
      if (queue.delete(next!) && queue.size > 0) this.#waiting.set(user, queue);
      next!.start();
    }
    const running = [...this.#running];
    const holder = running[0]?.user;
    if (running.some(({ user, displace }) => user !== holder || displace.signal.aborted)) return;
    const isWanted = [...this.#waiting].some(
      ([user, queue]) => user !== holder && queue.values().some(({ mayDisplace }) => mayDisplace),
    );
    // The newest query loses the least work.
    if (!isWanted || running.at(-1)?.isDue !== true) return;
    running.at(-1)!.displace.abort(displaced());
    const own = this.#waiting.get(holder!);
    if (this.#waiting.delete(holder!)) this.#waiting.set(holder!, own!);
  }
}

function displaced(): SqlError {
  const message = 'the query was stopped, because your queries had all SQL engines while another user waited';
  const hint = 'run it again, with fewer queries at a time, or raise sql.queries.max';
  return new SqlError({ status: 429, type: 'ServiceUnavailable', message, hint });
}

function busy(): SqlError {
  const message = `too many queries are waiting: the limit is ${WAITING_MAX}`;
  const hint = 'try again later, or raise sql.queries.max';
  return new SqlError({ status: 429, type: 'ServiceUnavailable', message, hint });
}
