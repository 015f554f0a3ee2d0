import assert from 'node:assert/strict';
import fs from 'node:fs';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { silentLogger } from '../../src/base/index.ts';
import { FileCache } from '../../src/log/disk/file-cache.ts';
import { nodeDisk } from '../../src/log/index.ts';
import { DelayedRemovals } from '../../src/log/maintenance/delayed-removals.ts';
import { withFolder } from '../support/process.ts';
import { ManualClock } from './manual-clock.ts';

const MIB = 1 << 20;
const SEGMENT = 'gone/00000000000000000000.log';

/** A deleted partition with a segment of 5 MiB, and a lane whose pieces wait for `step`. */
async function deleted(folder: string) {
  const disk = await nodeDisk(folder);
  const path = join(folder, SEGMENT);
  fs.mkdirSync(join(folder, 'gone'));
  fs.writeFileSync(path, '');
  fs.truncateSync(path, 5 * MIB);
  const watched = fs.openSync(path, 'r');
  const clock = new ManualClock(0);
  const files = new FileCache(disk, 4);
  let asked = Promise.withResolvers<() => void>();
  const take = (_bytes: number, signal?: AbortSignal) =>
    new Promise<void>((resolve) => {
      signal?.addEventListener('abort', () => resolve());
      asked.resolve(resolve);
    });
  const background = { lane: () => ({ take }) };
  const removals = new DelayedRemovals({ disk, files, clock, logger: silentLogger, background });
  const removed = Promise.withResolvers<void>();
  removals.add('gone', 1_000, () => disk.removeFolder('gone').then(removed.resolve));
  const sizeBytes = (): number => fs.fstatSync(watched).size;
  /** Waits until a piece asks for its turn, and returns the size of the segment at that time. */
  const step = async (): Promise<number> => {
    const start = await asked.promise;
    asked = Promise.withResolvers();
    const before = sizeBytes();
    start();
    return before;
  };
  const close = (): void => fs.closeSync(watched);
  return {
    path,
    clock,
    files,
    removals,
    removed: removed.promise,
    sizeBytes,
    step,
    waiting: () => asked.promise,
    [Symbol.dispose]: close,
  };
}

describe('the segments of a deleted partition', { skip: process.platform !== 'linux' && 'only on Linux' }, () => {
  test('lose their name first, and are then freed in pieces that wait for their turn', () =>
    withFolder(async (folder) => {
      using it = await deleted(folder);
      it.clock.advance(1_000);
      assert.equal(await it.step(), 5 * MIB);
      assert.equal(fs.existsSync(it.path), false);
      assert.deepEqual([await it.step(), await it.step()], [3 * MIB, MIB]);
      await it.removed;
      assert.deepEqual([it.sizeBytes(), fs.readdirSync(folder)], [0, []]);
    }));

  test('are removed at once when their space is needed, also if that has begun', () =>
    withFolder(async (folder) => {
      using it = await deleted(folder);
      it.clock.advance(1_000);
      // A closed scheduler never starts this piece, and a stop waits for the retention that hurries it.
      await it.waiting();
      await it.removals.hurry();
      assert.deepEqual(fs.readdirSync(folder), []);
    }));

  test('stay whole in a backup that consists of hard links', () =>
    withFolder(async (folder) => {
      using it = await deleted(folder);
      fs.linkSync(it.path, join(folder, 'saved'));
      it.clock.advance(1_000);
      await Promise.race([it.removed, it.step().then(() => assert.fail('a piece was freed'))]);
      assert.deepEqual([it.sizeBytes(), fs.readdirSync(folder)], [5 * MIB, ['saved']]);
    }));

  test('stay whole for a reader that has not finished', () =>
    withFolder(async (folder) => {
      using it = await deleted(folder);
      await it.files.use(SEGMENT, {}, async (file) => {
        await it.files.forgetFolder('gone');
        it.clock.advance(1_000);
        await Promise.race([it.removed, it.step().then(() => assert.fail('a piece was freed'))]);
        assert.equal(await file.sizeBytes(), 5 * MIB);
      });
      assert.equal(it.files.usesForgottenFile, false);
    }));
});
