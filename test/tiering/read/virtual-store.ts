import type { SeededRandom } from '../../../sim/world/random.ts';
import { Scheduler } from '../../../sim/world/scheduler.ts';
import type { Clock } from '../../../src/base/index.ts';
import { memoryStore, type ObjectStore, ObjectStoreError } from '../../../src/object-store/index.ts';

const DAY_US = 24 * 3_600_000_000;

/** Time that passes only while `run` waits. */
export class VirtualTime {
  readonly #scheduler = new Scheduler();
  readonly clock: Clock = {
    wallMs: () => this.#scheduler.nowUs / 1_000,
    monotonicMs: () => this.#scheduler.nowUs / 1_000,
    setTimer: (delayMs, callback) => {
      const event = this.#scheduler.after(Math.max(0, delayMs) * 1_000, callback);
      return { cancel: () => this.#scheduler.cancel(event) };
    },
  };

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => void this.clock.setTimer(ms, resolve));
  }

  /** Lets this much time pass. */
  pass(ms: number): Promise<void> {
    return this.run(this.sleep(ms));
  }

  /** Lets time pass until the work is done. */
  async run<Result>(work: Promise<Result>): Promise<Result> {
    let isDone = false;
    const done = (): void => {
      isDone = true;
    };
    work.then(done, done);
    for (;;) {
      await new Promise((resolve) => setImmediate(resolve));
      if (isDone) break;
      if (!this.#scheduler.runNext(this.#scheduler.nowUs + DAY_US)) throw new Error('the work does not end');
    }
    return work;
  }
}

/** What goes wrong with reads, in parts of a thousand. */
export interface Faults {
  readonly slow: number;
  readonly refused: number;
  readonly damaged: number;
}

/** A store in memory that takes its time, and fails as often as `faults` says. Counts its requests. */
export function virtualStore(time: VirtualTime, random: SeededRandom) {
  const store = memoryStore(time.clock);
  const state = {
    faults: { slow: 0, refused: 0, damaged: 0 } as Faults,
    latencyMs: 30,
    requests: 0,
    bytes: 0,
    running: 0,
    runningMax: 0,
    keys: [] as string[],
  };
  const happens = (permille: number): boolean => random.below(1_000) < permille;
  const get: ObjectStore['get'] = async (key, range) => {
    state.requests++;
    state.keys.push(`${key} ${range?.from}`);
    state.running++;
    state.runningMax = Math.max(state.runningMax, state.running);
    try {
      await time.sleep(happens(state.faults.slow) ? 3_000 : state.latencyMs + random.below(20));
      if (happens(state.faults.refused)) throw new ObjectStoreError('busy', 'the store refuses a request');
      const bytes = await store.get(key, range);
      if (happens(state.faults.damaged)) bytes[random.below(bytes.length)]! ^= 1 << random.below(8);
      state.bytes += bytes.length;
      return bytes;
    } finally {
      state.running--;
    }
  };
  return Object.assign(state, {
    store: Object.assign(Object.create(store) as ObjectStore, {
      get,
      put: store.put.bind(store),
      remove: store.remove.bind(store),
      close: store.close.bind(store),
    }),
  });
}
