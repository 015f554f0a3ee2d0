const CALLS = 0;
const IS_CALLING = 1;
const CANCELLED = 2;
const FIELDS = 3;

/** Memory that a worker shares with its owner: the record being matched, and whether the scan was cancelled. */
export class CallWatch {
  readonly memory: SharedArrayBuffer;
  readonly #flags: Int32Array;
  readonly #offset: Float64Array;

  constructor(memory: SharedArrayBuffer = new SharedArrayBuffer(8 + 4 * (FIELDS + 1))) {
    this.memory = memory;
    this.#offset = new Float64Array(memory, 0, 1);
    this.#flags = new Int32Array(memory, 8, FIELDS);
  }

  // --- in the worker ---

  /** Marks the start of a matcher call for the record at `offset`. */
  begin(offset: number): void {
    this.#offset[0] = offset;
    this.#flags[CALLS] = (this.#flags[CALLS]! + 1) | 0;
    this.#flags[IS_CALLING] = 1;
  }

  end(): void {
    this.#flags[IS_CALLING] = 0;
  }

  get isCancelled(): boolean {
    return Atomics.load(this.#flags, CANCELLED) !== 0;
  }

  // --- in the owner ---

  /** Number of the running call; undefined between calls. */
  get call(): number | undefined {
    return Atomics.load(this.#flags, IS_CALLING) === 0 ? undefined : Atomics.load(this.#flags, CALLS);
  }

  get offset(): number {
    return this.#offset[0]!;
  }

  set isCancelled(isCancelled: boolean) {
    Atomics.store(this.#flags, CANCELLED, isCancelled ? 1 : 0);
  }
}
