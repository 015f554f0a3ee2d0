import assert from 'node:assert/strict';
import { test } from 'node:test';
import { PrivateResource, PrivateStore } from '../../src/metadata/index.ts';

test('private resources keep the numbers that are stored in data folders', () => {
  assert.deepEqual(Object.entries(PrivateResource).flat(), [
    ...['StoreToken', 0, 'Acl', 1001, 'User', 1002, 'ClientQuota', 1003, 'DelegationToken', 1004, 'Link', 1005],
    ...['ConsoleSession', 1006, 'FormerFolder', 1019, 'Audit', 1020, 'PlacedByHand', 1021, 'WantedFactor', 1022],
    ...['IcebergTable', 1023, 'DeletedRestore', 1024, 'Restore', 1025, 'ShipperSetup', 1030],
    ...['SavedQuery', 1031],
  ]);
});

test('a store of JSON writes plain texts, swaps only what it expects, and parses a value once', async () => {
  let texts = new Map<string, string>();
  const store = PrivateStore.ofJson<{ readonly rows: number }>(PrivateResource.IcebergTable, {
    metadata: { dynamicConfigs: () => texts, configuredResources: () => [] },
    controller: {
      async alterConfigs(_type, _name, changes, { basis = new Map() }) {
        if ([...basis].some(([key, text]) => (texts.get(key) ?? null) !== text)) return false;
        texts = new Map(texts);
        for (const [key, text] of changes) {
          if (text === null) texts.delete(key);
          else texts.set(key, text);
        }
        return true;
      },
    },
  });
  await store.put('table', [['pointer', { rows: 1 }]]);
  assert.deepEqual([...store.texts('table')], [['pointer', '{"rows":1}']]);
  assert.equal(store.get('table', 'pointer'), store.get('table', 'pointer'));
  assert.equal(await store.swap('table', [['pointer', null]], [['pointer', { rows: 2 }]]), false);
  assert.equal(await store.swap('table', [['pointer', { rows: 1 }]], [['pointer', { rows: 3 }]]), true);
  assert.deepEqual(store.get('table', 'pointer'), { rows: 3 });
  await store.put('table', [['pointer', null]]);
  assert.equal(store.get('table', 'pointer'), undefined);
});
