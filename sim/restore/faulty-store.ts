import { type ObjectStore, ObjectStoreError } from '../../src/object-store/index.ts';
import { parseObjectKey } from '../../src/tiering/index.ts';
import type { SimulatedStore } from '../object-store/simulated-store.ts';
import type { Machine } from '../world/machine.ts';
import type { Stalls } from './stalls.ts';

/** A request at the moment that it leaves its machine. */
export interface StoreRequest {
  readonly kind: 'put' | 'list' | 'remove';
  /** The prefix of a listing, or all keys of a removal. */
  readonly key: string;
  readonly machineId: number;
}

/** A simulated store with a name of its own, in which chosen requests fail or stall. */
export class FaultyStore {
  /** Counts down with each read of a segment; the one that reaches 0 fails. */
  failingRead = 0;
  /** The same for writes of any object. */
  failingWrite = 0;
  /** Machines that cannot reach the store. */
  readonly cutOff: Set<number>;
  private readonly store: SimulatedStore;
  private readonly description: string;
  private readonly stalls: Stalls;
  private readonly watchers: ((request: StoreRequest) => void)[] = [];

  constructor(store: SimulatedStore, name: string, stalls: Stalls) {
    this.store = store;
    this.cutOff = store.cutOff;
    this.description = `sim://${name}`;
    this.stalls = stalls;
  }

  watch(watcher: (request: StoreRequest) => void): void {
    this.watchers.push(watcher);
  }

  hasManifestOf(topicId: string): boolean {
    const objects = this.store.bucket.keys.map(parseObjectKey);
    return objects.some((each) => each?.id.topicId === topicId && each.baseOffset === undefined);
  }

  connect(machine: Machine): ObjectStore {
    const store = this.store.connect(machine);
    const count = (counter: 'failingRead' | 'failingWrite'): void => {
      if (this[counter] > 0 && --this[counter] === 0)
        throw new ObjectStoreError('denied', 'simulated: access is denied');
    };
    const tell = (kind: StoreRequest['kind'], key: string): void => {
      for (const watcher of this.watchers) watcher({ kind, key, machineId: machine.id });
    };
    return {
      description: this.description,
      get: async (key, range, signal) => {
        if (key.includes('/segments/')) count('failingRead');
        await this.stalls.pass('store-read', machine);
        return store.get(key, range, signal);
      },
      put: async (key, body, signal) => {
        count('failingWrite');
        await this.stalls.pass('upload', machine);
        tell('put', key);
        return store.put(key, body, signal);
      },
      upload: async (key, sizeBytes, parts, signal) => {
        count('failingWrite');
        await this.stalls.pass('upload', machine);
        return store.upload(key, sizeBytes, parts, signal);
      },
      list: (prefix, after) => {
        tell('list', prefix);
        return store.list(prefix, after);
      },
      remove: (keys) => {
        tell('remove', keys.join(' '));
        return store.remove(keys);
      },
      copy: (from, to) => store.copy(from, to),
      close: () => store.close(),
    };
  }
}
