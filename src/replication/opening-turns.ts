import type { Limits } from '../base/index.ts';

/** Replicas that are opened in one turn of the event loop. Each takes about 0.1 ms. */
const OPENINGS_PER_TURN = 16;
/** The first ones take ten times as long, because their code is not compiled yet. */
const FIRST_OPENINGS = 256;

/** Spreads the opening of many replicas over turns of the event loop, in the order of the calls. */
export class OpeningTurns {
  readonly #defer: (callback: () => void) => void;
  readonly #limits: Limits;
  readonly #waiting: (() => void)[] = [];
  #inThisTurn = 0;
  #inEarlierTurns = 0;

  /** `defer`: runs a callback at the end of the current turn. */
  constructor(defer: (callback: () => void) => void, limits: Limits) {
    this.#limits = limits;
    this.#defer = defer;
  }

  /** Undefined: a replica may be opened now; else when the promise resolves. */
  take(): Promise<void> | undefined {
    if (this.#inThisTurn === this.#perTurn) return new Promise((resolve) => this.#waiting.push(resolve));
    if (this.#inThisTurn++ === 0) this.#defer(() => this.#beginTurn());
    return undefined;
  }

  get #perTurn(): number {
    return this.#inEarlierTurns < FIRST_OPENINGS ? this.#limits.firstOpeningsPerTurn : OPENINGS_PER_TURN;
  }

  #beginTurn(): void {
    this.#inEarlierTurns += this.#inThisTurn;
    const admitted = this.#waiting.splice(0, this.#perTurn);
    this.#inThisTurn = admitted.length;
    if (admitted.length > 0) this.#defer(() => this.#beginTurn());
    for (const resolve of admitted) resolve();
  }
}
