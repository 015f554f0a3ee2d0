import type { Clock, Limits } from '../../base/index.ts';
import type { ReplicaToOpen } from './replica-openings.ts';

/** Openings that begin in one turn of the event loop. Each takes about 0.1 ms. */
const OPENINGS_PER_TURN = 16;
/** The first ones take ten times as long, because their code is not compiled yet. */
const FIRST_OPENINGS = 256;
/** Unfinished parts of one list. Many that wait for the same write would all end in one turn. */
const PARTS_AT_ONCE = 8;
/** About ten times what a new replica and its first election cost. */
const MS_PER_REPLICA = 4;
/** Below the time for which the other replicas wait for a preferred leader; see `Elections.begin`. */
const SPREAD_MS_MAX = 4_000;
/** Replicas that start within this time start together, so that they share writes and messages. */
const STEP_MS = 16;

/** Whether these are many new partitions. One that has had a leader never waits: it may lack a majority without this replica. */
export function mayBeSpread(replicas: readonly ReplicaToOpen[], { pacedReplicasMin }: Limits): boolean {
  return (
    replicas.length >= pacedReplicasMin &&
    replicas.every(({ mayStartGroup, leaderEpoch }) => mayStartGroup && leaderEpoch === 0)
  );
}

/** Divides the openings of a node among the turns of its event loop, in the order of the calls. */
export class OpeningPace {
  readonly #clock: Clock;
  readonly #limits: Limits;
  readonly #defer: (callback: () => void) => void;
  readonly #waiting: { readonly wanted: number; readonly resolve: (granted: number) => void }[] = [];
  #inThisTurn = 0;
  #inEarlierTurns = 0;

  /** `defer`: runs a callback at the end of the current turn. */
  constructor(clock: Clock, limits: Limits, defer = (callback: () => void): void => void setImmediate(callback)) {
    this.#clock = clock;
    this.#limits = limits;
    this.#defer = defer;
  }

  /**
   * Calls `begin` with one part of the items after the other, until it returns undefined. Settles when all parts have.
   * `isSpread` also spreads them over time: all nodes open the replicas of a new topic and hold its elections at the
   * same moment, which would delay every acknowledgement of other topics until they are done.
   */
  async run<Item>(
    items: readonly Item[],
    begin: (part: readonly Item[]) => Promise<unknown> | undefined,
    isSpread = false,
  ): Promise<void> {
    const startMs = this.#clock.monotonicMs();
    const perStep = Math.ceil(STEP_MS / Math.min(MS_PER_REPLICA, SPREAD_MS_MAX / items.length));
    const failures: unknown[] = [];
    const parts: Promise<unknown>[] = [];
    for (let from = 0; from < items.length;) {
      await parts.at(-PARTS_AT_ONCE);
      const due = isSpread ? perStep * (await this.#stepsDue(startMs, Math.floor(from / perStep))) : items.length;
      const to = from + (await this.#take(Math.min(due, items.length) - from));
      const part = begin(items.slice(from, to));
      if (part === undefined) break;
      parts.push(part.catch((error: unknown) => failures.push(error)));
      from = to;
    }
    await Promise.all(parts);
    if (failures.length > 0) throw failures[0];
  }

  /** Waits for a step, and returns how many are due. After a slow step, the next is larger. */
  async #stepsDue(startMs: number, step: number): Promise<number> {
    const clock = this.#clock;
    const waitMs = startMs + step * STEP_MS - clock.monotonicMs();
    // The server's stop may wait for the request that creates the topic.
    if (waitMs > 0) await new Promise<void>((resolve) => clock.setTimer(waitMs, resolve).keepAlive?.());
    return 1 + Math.max(step, Math.floor((clock.monotonicMs() - startMs) / STEP_MS));
  }

  /** Resolves with the number of openings that may begin, at least one. */
  #take(wanted: number): Promise<number> {
    return new Promise((resolve) => {
      this.#waiting.push({ wanted, resolve });
      this.#grant();
    });
  }

  #grant(): void {
    const perTurn = this.#inEarlierTurns < FIRST_OPENINGS ? this.#limits.firstOpeningsPerTurn : OPENINGS_PER_TURN;
    while (this.#inThisTurn < perTurn && this.#waiting.length > 0) {
      if (this.#inThisTurn === 0) this.#defer(() => this.#beginTurn());
      const { wanted, resolve } = this.#waiting.shift()!;
      const granted = Math.min(wanted, perTurn - this.#inThisTurn);
      this.#inThisTurn += granted;
      resolve(granted);
    }
  }

  #beginTurn(): void {
    this.#inEarlierTurns += this.#inThisTurn;
    this.#inThisTurn = 0;
    this.#grant();
  }
}
