import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SeededRandom } from '../../sim/random.ts';
import { silentLogger } from '../../src/base/index.ts';
import { OwnedStore } from '../../src/disaster-recovery/copies/owned-store.ts';
import { memoryStore } from '../../src/object-store/index.ts';
import { ManualClock } from '../log/manual-clock.ts';

test("a copy of a cluster stays refused if one listing misses the original's token", async (t) => {
  const clock = new ManualClock();
  const store = memoryStore(clock);
  const cluster = (seed: number, configs: Map<string, string>) => {
    const alterConfigs = async (_type: number, _name: string, changes: Map<string, string>) => {
      for (const [name, value] of changes) configs.set(name, value);
      return true;
    };
    const metadata = { clusterId: 'AAAAAAAAAAAAAAAAAAAAAQ', featureLevel: 8, dynamicConfigs: () => configs };
    const services = { store, clock, logger: silentLogger, random: new SeededRandom(seed), intervalMs: () => 60_000 };
    const controller = { catchUp: async () => {}, alterConfigs };
    return new OwnedStore({ ...services, metadata, controller, isNewFolder: seed === 1 } as never);
  };
  const configs = new Map<string, string>();
  const original = cluster(1, configs);
  const renew = async (): Promise<void> => {
    assert.equal(await original.lookForOwner(), undefined);
    await original.renewToken(t.signal);
  };
  await renew();
  const copy = cluster(2, new Map(configs));
  await renew();
  t.mock.method(store, 'list', async function* () {}, { times: 1 });
  assert.notEqual(await copy.lookForOwner(), undefined);
});
