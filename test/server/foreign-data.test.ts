import assert from 'node:assert/strict';
import { mkdir, readdir, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { Chronik, StartError } from '../../src/server/index.ts';
import { foundLoops } from '../../src/server/loops/node-loops.ts';
import { refuseForeignData } from '../../src/server/node/foreign-data.ts';
import { withFolder } from '../support/process.ts';

test('a server does not start on the data folder of Apache Kafka or on unknown partition folders, and deletes nothing', async () => {
  for (const file of ['meta.properties', undefined]) {
    await withFolder(async (folder) => {
      await mkdir(join(folder, 'orders-0'));
      if (file !== undefined) await writeFile(join(folder, file), 'version=1');
      const before = await readdir(folder);
      await assert.rejects(Chronik.start({ storage: { folder } }), (error) => {
        assert.ok(error instanceof StartError);
        assert.match(error.message, file === undefined ? /something else \(orders-0\)/ : /data of Apache Kafka/);
        return true;
      });
      assert.deepEqual(await readdir(folder), before);
    });
  }
});

test('a folder that cannot be listed ends the start, instead of counting as empty', async () => {
  await withFolder(async (folder) => {
    const loops = join(folder, 'loops');
    assert.deepEqual(await foundLoops(folder), []);
    await symlink(loops, loops);
    const refusal = { name: 'StartError', message: /cannot list .*loops/ };
    await assert.rejects(foundLoops(folder), refusal);
    await assert.rejects(refuseForeignData(loops), refusal);
  });
});
