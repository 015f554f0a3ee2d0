import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { silentLogger } from '../../../src/base/index.ts';
import { ObjectStoreError, openObjectStore } from '../../../src/object-store/index.ts';
import { ObjectAccess } from '../../../src/web/store/objects/object-access.ts';

test('a refused range counts as damage only if the object ends before it', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'chronik-access-'));
  const store = await openObjectStore({ url: pathToFileURL(folder).href });
  const access = new ObjectAccess({ config: { number: () => Infinity }, logger: silentLogger } as never, store);
  t.after(async () => {
    await access.close();
    rmSync(folder, { recursive: true, force: true });
  });
  await store.put('t/parts/one', Buffer.alloc(100));
  const read = (from: number, key = 't/parts/one') => access.methods.readObject({ key, from, to: from + 10 });
  assert.deepEqual([await read(100), await read(0, 't/parts/other')], ['damaged', 'missing']);
  t.mock.method(store, 'get', () => Promise.reject(new ObjectStoreError('invalid', 'it answers with status 408')));
  assert.equal(await read(50), 'down');
});
