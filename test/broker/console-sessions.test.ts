import assert from 'node:assert/strict';
import { test } from 'node:test';
import { systemClock } from '../../src/base/index.ts';
import { ConsoleSessions } from '../../src/broker/security/console-sessions.ts';

const ownerOf = (name: string) => ({ name, groups: [], displayName: name, method: 'oidc' as const });

/** Two nodes, of which the second learns of changes only when it asks the controller. */
function cluster() {
  const stored = new Map<string, ReadonlyMap<string, string>>();
  const state = { nowMs: 0, catchUps: 0 };
  let lagging = new Map(stored);
  const node = (view: () => typeof stored) =>
    new ConsoleSessions({
      clock: { ...systemClock, wallMs: () => state.nowMs },
      metadata: {
        dynamicConfigs: (_, id) => view().get(id) ?? new Map(),
        configuredResources: () => [...view().keys()],
      },
      controller: {
        async catchUp() {
          state.catchUps++;
          lagging = new Map(stored);
        },
        async alterConfigs(_, id, changes) {
          if ([...changes.values()].includes(null)) stored.delete(id);
          else stored.set(id, changes as ReadonlyMap<string, string>);
          return true;
        },
      },
    });
  return { stored, state, first: node(() => stored), second: node(() => lagging) };
}

test('the metadata has neither the secret, nor the ticket, nor the password', async () => {
  const { first, stored } = cluster();
  const secret = await first.open(ownerOf('ada'), 'the-password', 1_000);
  const { ticket } = (await first.find(secret, () => 'the-password'))!;
  const text = JSON.stringify([...stored].map(([id, settings]) => [id, ...settings]));
  for (const hidden of [secret, ticket, 'the-password']) assert.ok(!text.includes(hidden));
});

test('a node that lags asks the controller, once for many unknown sessions', async () => {
  const { first, second, state } = cluster();
  const secret = await first.open(ownerOf('ada'), '', 1_000);
  const found = await Promise.all(['a', 'b', secret].map((each) => second.find(each, () => '')));
  assert.deepEqual([found.map((each) => each?.owner.name), state.catchUps], [[undefined, undefined, 'ada'], 1]);
  const { id, ticket } = (await first.find(await first.open(ownerOf('bob'), '', 1_000), () => ''))!;
  assert.equal((await second.mechanism().next(Buffer.from(`\0${id}\0${ticket}`))).kind, 'done');
});

test('the number of sessions is limited, and a login removes expired ones', async () => {
  const { first, stored, state } = cluster();
  await first.open(ownerOf('ada'), '', 1_000);
  const [record] = stored.values();
  while (stored.size < 5_000) stored.set(`id-${stored.size}`, record!);
  await assert.rejects(first.open(ownerOf('bob'), '', 1_000), /limit of 5000 sessions/);
  state.nowMs = 1_000;
  await first.open(ownerOf('bob'), '', 1_000);
  assert.equal(stored.size, 4_901);
});
