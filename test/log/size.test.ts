import assert from 'node:assert/strict';
import { test } from 'node:test';
import { EntryKind } from '../../src/raft/index.ts';
import { openIn, readAll, SMALL, Writer, withFolder } from './opened.ts';

test('the size of a log is that of its record batches, without Raft-only entries, before and after they are in segments', async () => {
  await withFolder(async (folder) => {
    const manager = await openIn(folder, SMALL);
    const writer = await Writer.open(manager);
    const { log } = writer;
    const batchBytes = async (): Promise<number> => (await readAll(log)).reduce((sum, { length }) => sum + length, 0);
    const appendOwn = (): void => {
      const entry = { index: log.lastIndex + 1, term: 1, kind: EntryKind.ConfChange, data: Buffer.alloc(13) };
      log.append([entry]);
    };
    appendOwn();
    for (let at = 0; at < 30; at++) await writer.append({ values: ['x'.repeat(10_000)] });
    appendOwn();
    await writer.append();
    const expected = await batchBytes();
    assert.equal(log.sizeBytes, expected);
    await manager.close();
    assert.equal(log.sizeBytes, expected);
    const again = await openIn(folder, SMALL);
    const { log: found } = await Writer.open(again);
    assert.equal(found.sizeBytes, expected);
    await again.close();
  });
});
