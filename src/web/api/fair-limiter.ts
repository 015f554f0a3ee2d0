/** The name of a user; undefined on a server without logins, where all requests count as those of one user. */
export type UserName = string | undefined;

interface Share {
  running: number;
  readonly waiting: (() => void)[];
}

/**
 * A concurrency limit that no user can exhaust. Running work cannot be interrupted, so the last free place is kept for
 * a user who has none. Any other goes to the user with the fewest, and among equals to the one who has waited longest.
 */
export class FairLimiter {
  readonly #runningMax: number;
  /** The user who got or left a place last is at the end. */
  readonly #shares = new Map<UserName, Share>();
  #running = 0;
  #count = 0;

  constructor(runningMax: number) {
    this.#runningMax = runningMax;
  }

  /** The number of tasks that run or wait. */
  get count(): number {
    return this.#count;
  }

  /** Whether `user` is refused when `countMax` tasks may run or wait. Each user may have one that waits. */
  isFull(user: UserName, countMax: number): boolean {
    return this.#count >= countMax && (this.#shares.get(user)?.waiting.length ?? 0) > 0;
  }

  /** Whether `enter` would not wait. */
  hasRoom(user: UserName): boolean {
    const hasPlace = user !== undefined && (this.#shares.get(user)?.running ?? 0) > 0;
    return this.#running + (hasPlace ? 1 : 0) < this.#runningMax;
  }

  async run<Result>(user: UserName, task: () => Promise<Result>): Promise<Result> {
    const turn = this.enter(user);
    if (turn !== undefined) await turn;
    try {
      return await task();
    } finally {
      this.leave(user);
    }
  }

  /** Returns undefined if the work may begin at once. `leave` must follow when it has had its turn. */
  enter(user: UserName): Promise<void> | undefined {
    const share = this.#shares.getOrInsertComputed(user, () => ({ running: 0, waiting: [] }));
    this.#count++;
    if (!this.hasRoom(user)) return new Promise((resolve) => share.waiting.push(resolve));
    this.#admit(user, share);
    return undefined;
  }

  leave(user: UserName): void {
    const own = this.#shares.get(user)!;
    this.#count--;
    this.#running--;
    this.#shares.delete(user);
    if (--own.running + own.waiting.length > 0) this.#shares.set(user, own);
    const [next] = [...this.#shares]
      .filter(([name, share]) => share.waiting.length > 0 && this.hasRoom(name))
      .sort(([, a], [, b]) => a.running - b.running);
    if (next === undefined) return;
    this.#admit(...next);
    next[1].waiting.shift()!();
  }

  #admit(user: UserName, share: Share): void {
    this.#running++;
    share.running++;
    this.#shares.delete(user);
    this.#shares.set(user, share);
  }
}
