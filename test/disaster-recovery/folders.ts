import { silentLogger, systemClock, systemRandom } from '../../src/base/index.ts';
import { OwnedStore } from '../../src/disaster-recovery/index.ts';
import type { ObjectStore } from '../../src/object-store/index.ts';

export const INTERVAL_MS = 10;

/** A process of the cluster "old", reduced to the metadata that decides who owns the store. */
export class Folders {
  readonly owned: OwnedStore;
  readonly settings: Map<string, string>;
  nowMs = 0;
  catchUp = async (): Promise<void> => {};
  commit = async (): Promise<void> => {};

  /** `found`: the metadata at its start; a new cluster has none. */
  constructor(store: ObjectStore, found?: ReadonlyMap<string, string>, isNewFolder = found === undefined) {
    const settings = new Map(found);
    this.settings = settings;
    this.owned = new OwnedStore({
      store,
      metadata: {
        clusterId: 'old',
        dynamicConfigs: () => settings,
      },
      controller: {
        catchUp: () => this.catchUp(),
        alterConfigs: async (_type, _name, changes) => {
          await this.commit();
          for (const [name, value] of changes) settings.set(name, value!);
          return true;
        },
      },
      isNewFolder,
      intervalMs: () => INTERVAL_MS,
      clock: { ...systemClock, monotonicMs: () => this.nowMs },
      random: systemRandom,
      logger: silentLogger,
    });
  }

  /** Rounds of snapshots, on the controller. */
  async run(rounds = 1): Promise<void> {
    for (let round = 0; round < rounds; round++) {
      if ((await this.owned.lookForOwner()) === undefined) {
        const older = await this.owned.renewToken(new AbortController().signal);
        if (older.length > 0 && !this.owned.isStarting) await this.owned.remove(older);
      }
      this.nowMs += INTERVAL_MS;
    }
  }
}
