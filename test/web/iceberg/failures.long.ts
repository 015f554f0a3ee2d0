import assert from 'node:assert/strict';
import { test } from 'node:test';
import { intercepted, type TestTable, tableMaker } from './support.ts';

const newTable = await tableMaker();
/** Enough commits for a merge, the expiry of snapshots and the deletion of their files. */
const ROUNDS = 6;

/** Fails the call with this number, before or after its effect; a crashed writer fails all later ones too. */
function faultyWriter(table: TestTable, failing: number, isAfter: boolean, isCrash: boolean) {
  let calls = 0;
  const around = async <T>(call: () => Promise<T>): Promise<T> => {
    const number = calls++;
    if (number < failing || (number > failing && !isCrash)) return call();
    if (number === failing && isAfter) await call();
    throw new Error('injected');
  };
  const swap: typeof table.swap = (from, to) => around(() => table.swap(from, to));
  return {
    writer: table.newWriter({ store: intercepted(table.store, around), swap }),
    hasFailed: () => calls > failing,
  };
}

for (const [isAfter, isCrash] of [
  [false, false],
  [true, false],
  [true, true],
] as const)
  test(`each record is written once after ${isCrash ? 'a crash' : 'an error'} ${isAfter ? 'after' : 'before'} any request`, async () => {
    for (let failing = 0; ; failing++) {
      const table = newTable({ snapshotRetentionMs: 1_000 });
      const faulty = faultyWriter(table, failing, isAfter, isCrash);
      for (let round = 0; round < ROUNDS; round++) {
        table.send(`{"a${round % 2}":1}`);
        await table.write(isCrash && faulty.hasFailed() ? undefined : faulty.writer);
      }
      if (!faulty.hasFailed()) return assert.ok(failing > 50);
      await table.append('{"b":1}');
      await table.write();
      await table.assertComplete();
      const files = (await table.keys()).filter((key) => key.endsWith('.parquet'));
      assert.equal(files.length, table.pointer!.files, `orphans after request ${failing}`);
    }
  });
