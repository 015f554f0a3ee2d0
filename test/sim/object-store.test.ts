import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SimulatedStore } from '../../sim/object-store/simulated-store.ts';
import { GOOD_STORE, type StoreQuality } from '../../sim/object-store/store-quality.ts';
import { Trace } from '../../sim/run/trace.ts';
import { SimWorld } from '../../sim/world/host.ts';
import { SeededRandom } from '../../sim/world/random.ts';
import type { ObjectStore } from '../../src/object-store/index.ts';

const SECOND_US = 1_000_000;

class Setting {
  readonly world = new SimWorld(1, [1, 2]);
  readonly store = new SimulatedStore(this.world.scheduler, new SeededRandom(1, 1), new Trace());

  constructor(quality: Partial<StoreQuality> = {}) {
    this.store.quality = { ...GOOD_STORE, ...quality };
  }

  /** Runs `act` on a machine, for as long as it takes; returns its result or its error. */
  async on<T>(nodeId: number, act: (store: ObjectStore) => Promise<T>, forUs = 20 * SECOND_US): Promise<T | Error> {
    let result: T | Error = new Error('not done');
    this.world.start(nodeId, async () => {
      result = await act(this.store.connect(this.world.machine(nodeId))).catch((error: Error) => error);
    });
    await this.world.runFor(forUs);
    return result;
  }
}

async function keysOf(store: ObjectStore, prefix: string): Promise<string[]> {
  const keys: string[] = [];
  for await (const { key } of store.list(prefix)) keys.push(key);
  return keys;
}

async function* pieces(...texts: readonly string[]): AsyncIterable<Buffer> {
  for (const text of texts) yield Buffer.from(text);
}

test('the simulated store keeps objects, whole or in ranges, and lists them in pages', async () => {
  const setting = new Setting();
  const names = Array.from({ length: 25 }, (_, number) => `a/${String(number).padStart(2, '0')}`);
  const found = await setting.on(1, async (store) => {
    for (const name of names) await store.put(name, Buffer.from(name));
    await store.upload('b', 6, pieces('abc', 'def'));
    await store.copy('b', 'c');
    await store.remove(['a/00', 'missing']);
    return [await keysOf(store, 'a/'), String(await store.get('c', { from: 2, to: 4 })), await keysOf(store, 'b')];
  });
  assert.deepEqual(found, [names.slice(1), 'cd', ['b']]);
});

test('a write whose response is lost has taken effect', async () => {
  const setting = new Setting({ lostPermille: 1000 });
  const result = await setting.on(1, (store) => store.put('a', Buffer.from('1')));
  assert.match(String(result), /no answer/);
  assert.equal(String(setting.store.bucket.get('a')), '1');
});

test('a late write takes effect after its client has given up, after later writes, and after its machine has stopped', async () => {
  const setting = new Setting({ latePermille: 1000, lateUsMax: 5 * SECOND_US });
  const late = setting.on(1, (store) => store.put('a', Buffer.from('late')), SECOND_US / 2);
  await late;
  setting.world.crash(1);
  setting.store.heal();
  await setting.on(2, (store) => store.put('a', Buffer.from('early')), SECOND_US / 4);
  assert.equal(String(setting.store.bucket.get('a')), 'early');
  await setting.world.runFor(10 * SECOND_US);
  assert.equal(String(setting.store.bucket.get('a')), 'late');
});

test('a stale listing lacks new objects and has removed ones', async () => {
  const setting = new Setting({ stalePermille: 1000, staleUsMax: 1 });
  setting.store.bucket.store('old', Buffer.from('1'), 0);
  await setting.world.runFor(SECOND_US);
  setting.store.bucket.remove('old', setting.world.scheduler.nowUs);
  setting.store.bucket.store('new', Buffer.from('1'), setting.world.scheduler.nowUs);
  const before = setting.store.bucket.list('', '', 10, SECOND_US / 2);
  assert.deepEqual(
    before.map(({ key }) => key),
    ['old'],
  );
  assert.deepEqual(await setting.on(1, (store) => keysOf(store, '')), ['new']);
});

test('a store that is away refuses, denies or is silent, and has not changed afterwards', async () => {
  const setting = new Setting();
  const reasons: unknown[] = [];
  for (const outage of ['refuses', 'denies', 'silent'] as const) {
    setting.store.outage = outage;
    const result = await setting.on(1, (store) => store.put('a', Buffer.from('1')));
    reasons.push((result as Error & { reason: string }).reason);
  }
  setting.store.outage = undefined;
  setting.store.cutOff.add(1);
  reasons.push(((await setting.on(1, (store) => store.get('a'))) as Error & { reason: string }).reason);
  assert.deepEqual(reasons, ['busy', 'denied', 'unreachable', 'unreachable']);
  assert.deepEqual(setting.store.bucket.keys, []);
});
