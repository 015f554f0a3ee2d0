import assert from 'node:assert/strict';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { silentLogger, systemClock, systemRandom } from '../../src/base/index.ts';
import * as current from '../../src/log/index.ts';
import { seedCount } from '../support/seeds.ts';
import { unpackRelease } from '../support/system/releases.ts';
import { CrashRun } from './crash-model.ts';
import { SMALL, Writer, withFolder } from './opened.ts';
import { contentsOf, fillWithEverything, MEMBERS } from './snapshot-parts.ts';

type Release = typeof current;

const SEEDS = seedCount(12);

const OPTIONS = {
  clock: systemClock,
  random: systemRandom,
  logger: silentLogger,
  onFatal: (error: Error) => {
    throw error;
  },
  defaultSettings: current.DEFAULT_LOG_SETTINGS,
  // Records in tests have timestamps from 1970.
  maintenance: () => ({ producerExpirationMs: Number.MAX_SAFE_INTEGER }),
  ...SMALL,
};

describe('a data folder of release 0.1', () => {
  let folder: string;
  /** The log of release 0.1. */
  let older: Release;

  before(async () => {
    folder = await mkdtemp(join(tmpdir(), 'chronik-release-'));
    const server = unpackRelease('0.1.0', join(folder, 'release'));
    older = (await import(join(dirname(server), '../bundle/log.js'))) as Release;
  });
  after(() => rm(folder, { recursive: true, force: true }));

  it('is opened with all that it contains, and release 0.1 then refuses it', async () => {
    await withFolder(async (data) => {
      let contents: unknown;
      const live = async (release: Release): Promise<void> => {
        const disk = await release.nodeDisk(data);
        const manager = await release.openLogManager({ ...OPTIONS, disk });
        const writer = await Writer.open(manager);
        if (contents === undefined) await fillWithEverything(writer, 60);
        else assert.deepEqual([await contentsOf(writer.log), writer.log.membership], contents);
        await writer.append({ producerId: 7, producerEpoch: 2, baseSequence: 0 });
        writer.log.setMembership(writer.log.lastIndex, MEMBERS);
        contents = [await contentsOf(writer.log), MEMBERS];
        await manager.close();
      };
      await live(older);
      await live(older);
      assert.equal(await readFile(join(data, 'format'), 'utf8'), 'chronik-log 1\n');
      await live(current);
      await live(current);
      await assert.rejects(
        live(older),
        /format says "chronik-log 2"; this program reads "chronik-log 1" only: use the program that wrote it$/,
      );
    });
  });

  it('keeps every promise through the upgrade, when both releases crash at any operation', async () => {
    for (let seed = 1; seed <= SEEDS; seed++) {
      let olderLives = 1 + (seed % 3);
      const run = new CrashRun(seed, ({ disk, ...options }) => {
        const release = olderLives-- > 0 ? older : current;
        return release.openLogManager({ ...options, disk: withErrorsOf(release, disk) });
      });
      await run.run(5, 400).catch((error: unknown) => {
        throw new Error(`seed ${seed}`, { cause: error });
      });
    }
  });
});

/** A disk or file whose errors are those of `release`, which recognizes them by their class. */
function withErrorsOf<Target extends object>(release: Release, target: Target): Target {
  return new Proxy(target, {
    get(_, name) {
      const member: unknown = Reflect.get(target, name, target);
      if (typeof member !== 'function') return member;
      return (...args: readonly unknown[]) => {
        const result: unknown = Reflect.apply(member, target, args);
        if (!(result instanceof Promise)) return result;
        return result.then(
          (value: unknown) => (name === 'open' ? withErrorsOf(release, value as object) : value),
          (error: unknown) => {
            throw error instanceof current.DiskError ? new release.DiskError(error.code, error.message) : error;
          },
        );
      };
    },
  });
}
