import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as turn } from 'node:timers/promises';
import { DiskError } from '../../src/log/disk/disk.ts';
import { UnsyncedFiles } from '../../src/log/segment/unsynced-files.ts';

function unsyncedFolders(count: number) {
  const syncs: PromiseWithResolvers<void>[] = [];
  const syncFolder = () => syncs[syncs.push(Promise.withResolvers()) - 1]!.promise;
  const unsynced = new UnsyncedFiles({ disk: { syncFolder } } as never);
  for (let at = 0; at < count; at++) unsynced.addFolder(`orders-${at}`);
  return { unsynced, syncs };
}

test('the number of concurrent syncs follows its limit up and down', async () => {
  const { unsynced, syncs } = unsyncedFolders(15);
  let limit = 2;
  const syncing = unsynced.sync(
    () => limit,
    () => undefined,
  );
  const running: number[] = [];
  for (limit of [2, 8, 1, 16]) {
    for (const { resolve } of syncs.splice(0)) resolve();
    await turn();
    running.push(syncs.length);
  }
  assert.deepEqual(running, [2, 8, 1, 4]);
  for (const { resolve } of syncs) resolve();
  await syncing;
});

test('a failed sync is reported when the others have ended, and before a full disk', async () => {
  const { unsynced, syncs } = unsyncedFolders(10);
  let failure: unknown;
  unsynced
    .sync(
      () => 3,
      () => undefined,
    )
    .catch((error) => (failure = error));
  await turn();
  syncs[0]!.reject(new DiskError('ENOSPC', 'full'));
  syncs[1]!.reject(new DiskError('ESYNC', 'failed'));
  await turn();
  assert.equal(failure, undefined);
  syncs[2]!.resolve();
  await turn();
  assert.deepEqual([String(failure), syncs.length], ['DiskError: failed', 3]);
});
