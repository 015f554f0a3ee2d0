import type { ObjectStore } from '../../src/object-store/index.ts';
import type { Trace } from '../run/trace.ts';
import type { Machine } from '../world/machine.ts';
import type { SeededRandom } from '../world/random.ts';
import type { Scheduler } from '../world/scheduler.ts';
import { Bucket } from './bucket.ts';
import { StoreClient } from './store-client.ts';
import { GOOD_STORE, type StoreOutage, type StoreQuality } from './store-quality.ts';

/**
 * An object store outside of all machines: it outlives them, and a request that has left a machine takes effect also if
 * that machine stops. Its listings may be outdated, its other answers are not.
 */
export class SimulatedStore {
  readonly bucket = new Bucket();
  quality: StoreQuality = GOOD_STORE;
  /** Undefined: the store works. */
  outage: StoreOutage | undefined;
  /** Machines that cannot reach the store. */
  readonly cutOff = new Set<number>();
  readonly scheduler: Scheduler;
  readonly random: SeededRandom;
  readonly trace: Trace;
  /** Answered requests for the contents of objects. */
  readCount = 0;

  constructor(scheduler: Scheduler, random: SeededRandom, trace: Trace) {
    this.scheduler = scheduler;
    this.random = random;
    this.trace = trace;
  }

  /** The store as the process that runs on `machine` now reaches it. */
  connect(machine: Machine, onUpload?: () => void): ObjectStore {
    return new StoreClient(this, machine, onUpload);
  }

  /** Ends all faults. Requests that are late still arrive. */
  heal(): void {
    this.quality = GOOD_STORE;
    this.outage = undefined;
    this.cutOff.clear();
  }
}
