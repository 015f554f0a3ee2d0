/** Who fails for so long is given up: another node may come to lead a partition until then. */
const FAILING_MS_MAX = 30_000;
/** Then the person who waits is told why. */
const SILENT_MS_MAX = 5_000;
/** Errors so close to each other are one failure: a broker returns nothing while it asks a broken object store again. */
const SAME_FAILURE_MS = 20_000;

/** Says what to do about errors that may pass. */
export class Patience {
  #failure: { readonly startMs: number; lastMs: number; isTold: boolean } | undefined;

  succeeded(): void {
    this.#failure = undefined;
  }

  /** 'tell': the same as 'wait', and the person should know, once for each failure. */
  failed(nowMs: number): 'wait' | 'tell' | 'give up' {
    if (this.#failure === undefined || nowMs - this.#failure.lastMs > SAME_FAILURE_MS)
      this.#failure = { startMs: nowMs, lastMs: nowMs, isTold: false };
    const failure = this.#failure;
    failure.lastMs = nowMs;
    const failingMs = nowMs - failure.startMs;
    if (failingMs > FAILING_MS_MAX) return 'give up';
    if (failingMs <= SILENT_MS_MAX || failure.isTold) return 'wait';
    failure.isTold = true;
    return 'tell';
  }
}
