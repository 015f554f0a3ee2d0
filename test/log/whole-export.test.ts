import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Disk, memoryDisk } from '../../src/log/index.ts';
import { openOn, SMALL, Writer } from './opened.ts';
import { overridden } from './overridden.ts';
import { MEMBERS } from './snapshot-parts.ts';

test('a whole export is refused if the log start rises during its flush', async () => {
  const [began, held] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  const disk = memoryDisk();
  const open: Disk['open'] = async (path, options) => {
    const file = await disk.open(path, options);
    const write: typeof file.write = async (...given) => {
      began.resolve();
      await held.promise;
      return await file.write(...given);
    };
    return path.endsWith('.log') ? overridden(file, { write }) : file;
  };
  const manager = await openOn(overridden(disk, { open }), SMALL);
  const writer = await Writer.open(manager);
  await writer.append({ values: ['event'] });
  writer.log.setMembership(1, MEMBERS);
  const exported = writer.log.exportSnapshot(true);
  await began.promise;
  await writer.append({ values: ['snapshot'] });
  const deleted = writer.log.deleteRecordsBefore(1);
  while (writer.log.logStartOffset === 0) await new Promise(setImmediate);
  held.resolve();
  await assert.rejects(exported, { reason: 'busy' });
  await deleted;
  await manager.close();
});
