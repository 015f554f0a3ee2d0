import { type ObjectStore, ObjectStoreError } from '../../src/object-store/index.ts';
import type { Machine } from '../machine.ts';
import type { SimulatedStore } from '../object-store/simulated-store.ts';

/** A simulated store with a name of its own, in which one chosen request fails. */
export class FaultyStore {
  /** Counts down with each read of a segment; the one that reaches 0 fails. */
  failingRead = 0;
  /** The same for writes of any object. */
  failingWrite = 0;
  private readonly store: SimulatedStore;
  private readonly description: string;

  constructor(store: SimulatedStore, name: string) {
    this.store = store;
    this.description = `sim://${name}`;
  }

  connect(machine: Machine): ObjectStore {
    const store = this.store.connect(machine);
    const count = (counter: 'failingRead' | 'failingWrite'): void => {
      if (this[counter] > 0 && --this[counter] === 0)
        throw new ObjectStoreError('denied', 'simulated: access is denied');
    };
    return {
      description: this.description,
      get: async (key, range, signal) => {
        if (key.includes('/segments/')) count('failingRead');
        return store.get(key, range, signal);
      },
      put: async (key, body, signal) => {
        count('failingWrite');
        return store.put(key, body, signal);
      },
      upload: async (key, sizeBytes, parts, signal) => {
        count('failingWrite');
        return store.upload(key, sizeBytes, parts, signal);
      },
      list: (prefix, after) => store.list(prefix, after),
      remove: (keys) => store.remove(keys),
      copy: (from, to) => store.copy(from, to),
      close: () => store.close(),
    };
  }
}
