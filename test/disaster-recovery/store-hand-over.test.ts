import assert from 'node:assert/strict';
import { test } from 'node:test';
import { skipGenerations, storeTokenOf, storeTokenSettings } from '../../src/metadata/index.ts';
import { memoryStore } from '../../src/object-store/index.ts';
import { keysOf } from './disasters.ts';
import { Folders } from './folders.ts';

test("a copy of a cluster stays refused if one listing misses the original's token", async (t) => {
  const store = memoryStore();
  const original = new Folders(store);
  await original.run();
  const copy = new Folders(store, original.settings);
  await original.run();
  t.mock.method(store, 'list', async function* () {}, { times: 1 });
  assert.notEqual(await copy.owned.lookForOwner(), undefined);
});

for (const rounds of [0, 5]) {
  test(`a recovered cluster stays refused after the store was given to folders with ${rounds} tokens`, async () => {
    const store = memoryStore();
    const first = new Folders(store);
    await first.run(rounds);
    const token = skipGenerations(storeTokenOf({ dynamicConfigs: () => first.settings }), 'AAAAAAAAAAAAAAAAAAAAAQ');
    const recovered = new Folders(store, storeTokenSettings(token) as Map<string, string>);
    await recovered.run(20);

    const chosen = new Folders(store, first.settings);
    assert.notEqual(await chosen.owned.lookForOwner(), undefined);
    await store.remove(await keysOf(store, /\/tokens\//));
    await chosen.run(3);
    const returning = new Folders(store, recovered.settings);
    await returning.run(3);
    await chosen.run();
    assert.deepEqual([returning.owned.isReplaced, chosen.owned.isReplaced], [true, false]);
  });
}

test('refused folders do not get the store by a start without its disk', async () => {
  const store = memoryStore();
  const owner = new Folders(store);
  await owner.run(5);
  const old = new Map(owner.settings);
  await owner.run(5);
  const away = new Folders(memoryStore(), old);
  await away.run();
  const back = new Folders(store, away.settings);
  await back.run(5);
  await owner.run();
  assert.deepEqual([back.owned.isReplaced, owner.owned.isReplaced], [true, false]);
});

test("a recovered copy that has started once without the store's disk is refused beside its running original", async () => {
  const store = memoryStore();
  const owner = new Folders(store);
  await owner.run(5);
  const token = skipGenerations(storeTokenOf({ dynamicConfigs: () => owner.settings }), 'AAAAAAAAAAAAAAAAAAAAAQ');
  const away = new Folders(memoryStore(), storeTokenSettings(token) as Map<string, string>);
  await away.run();
  const copy = new Folders(store, away.settings);
  for (let round = 0; round < 6; round++) for (const each of [owner, copy]) await each.run();
  assert.deepEqual([copy.owned.isReplaced, owner.owned.isReplaced], [true, false]);
});
