import assert from 'node:assert/strict';
import { mkdir, readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { Chronik, StartError } from '../../src/server/index.ts';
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
