import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryStore } from '../../../src/object-store/index.ts';
import { dropTable } from '../../../src/web/iceberg/drop-table.ts';
import { avroRecords } from '../../../src/web/iceberg/format/avro-file.ts';
import { type Manifest, type ManifestEntry, Status } from '../../../src/web/iceberg/format/manifests.ts';
import { withNames } from '../../../src/web/iceberg/named-tables.ts';
import { TableFolder } from '../../../src/web/iceberg/table-folder.ts';
import { filesToMerge, type SmallFile } from '../../../src/web/iceberg/writing/merge-plan.ts';
import { removeUnusedFiles } from '../../../src/web/iceberg/writing/unused-files.ts';
import { intercepted, MINUTE_MS, START_MS, tableMaker } from './support.ts';

const newTable = await tableMaker();
const DAY_MS = 86_400_000;

test('the first records are written at once, and later ones after the interval', async () => {
  const table = newTable();
  const writer = table.newWriter();
  table.send('{"a":1}');
  assert.equal((await writer.turn(table.table)).lagRecords, 0);
  table.send('{"a":2}');
  table.nowMs += MINUTE_MS - 1;
  const { lagRecords, completeMs } = await writer.turn(table.table);
  assert.deepEqual([lagRecords, completeMs, table.pointer!.rows], [1, START_MS, 1]);
  table.nowMs++;
  await writer.turn(table.table);
  await table.assertComplete();
});

test('a backlog is written in commits of a limited size, which may end within a batch', async () => {
  const table = newTable();
  for (let count = 0; count < 7; count++) table.send('{"a":1}', { timestamp: count * DAY_MS }, count % 2);
  await table.write(table.newWriter({ limits: { bytesMax: 1e6, filesMax: 3 } }));
  await table.assertComplete();
  assert.equal((await table.version()).metadata.snapshots.length, 3);
});

test('a writer that has lost its turn adds nothing, even if its files were deleted meanwhile', async () => {
  const table = newTable({ snapshotRetentionMs: 1_000 });
  await table.append('{"a":1}');
  table.send('{"a":2}');
  const slow = table.newWriter({
    swap: async (from, to) => {
      await table.append('{"a":3}');
      await assert.rejects(table.folder.get(to!.metadata!), { reason: 'missing' });
      return table.swap(from, to);
    },
  });
  assert.equal((await table.write(slow)).error, null);
  await table.assertComplete();
});

test('a cleanup leaves the files of a commit that is still possible', async () => {
  const table = newTable();
  await table.append('{"a":1}');
  const outdated = table.table;
  table.send('{"a":2}');
  const swap: typeof table.swap = async (from, to) => {
    const source = { bounds: async () => [{ start: 0, end: 1 }], read: table.read };
    assert.equal((await table.newWriter({ source }).turn(outdated)).error, null);
    return table.swap(from, to);
  };
  await table.write(table.newWriter({ swap }));
  await table.assertComplete();
});

test('records that were deleted first are counted and logged, but not those from before the table', async () => {
  const table = newTable();
  for (let count = 0; count < 3; count++) table.send('{"a":1}');
  const log = table.partitions[0]!;
  log.start = 2;
  await table.write();
  assert.equal(table.pointer!.missedRecords, 0);
  for (let count = 0; count < 5; count++) table.send('{"a":1}');
  log.start = 5;
  // Retention goes on between the look at the offsets and the read.
  const read: typeof table.read = (...range) => {
    log.start = 6;
    return table.read(...range);
  };
  await table.write(table.newWriter({ source: { bounds: () => table.bounds(), read } }));
  assert.deepEqual(
    (await table.rows()).map((row) => row['_offset']),
    [2, 6, 7],
  );
  assert.equal(table.pointer!.missedRecords, 3);
  assert.match(table.warnings[0]!, /lacks the offsets 3 to 4 of partition 0/);
  assert.match((await table.version()).metadata.properties['chronik.missed-offsets']!, /"from":5,"to":6/);
});

test('a table that deletion has passed does not wait for its interval', async () => {
  const table = newTable({ commitIntervalMs: 60 * MINUTE_MS });
  await table.append('{"a":1}');
  await table.append('{"a":2}', '{"a":3}');
  table.partitions[0]!.start = 1;
  assert.equal((await table.write()).lagRecords, 2);
  table.partitions[0]!.start = 2;
  await table.write();
  assert.deepEqual([table.pointer!.rows, table.pointer!.missedRecords], [2, 1]);
});

test('a table whose files are lost names the remedy', async () => {
  const table = newTable();
  await table.append('{"a":1}');
  await table.store.remove(await table.keys());
  assert.match((await table.write(table.newWriter())).error!, /metadata.json.*bring it back, or drop the table/);
});

test('a partition without a leader is reported, while the others and new ones go on', async () => {
  const table = newTable();
  await table.append('{"a":1}');
  table.send('{"a":2}');
  table.send('{"a":3}', {}, 1);
  table.partitions[0]!.error = new Error('no leader');
  const report = await table.write();
  assert.deepEqual([report.error, report.lagRecords, table.pointer!.rows], ['no leader', null, 2]);
  assert.ok(Math.max(report.completeMs, table.pointer!.completeMs) < table.nowMs);
  table.partitions[0]!.error = undefined;
  await table.write();
  await table.assertComplete();
});

test('a table that is ahead of its topic, or in another store, is reported', async () => {
  const table = newTable();
  await table.append('{"a":1}');
  const store = { ...intercepted(memoryStore(), (call) => call()), description: 's3://other' };
  assert.match((await table.write(table.newWriter({ store }))).error!, /this node has the object store s3:\/\/other/);
  table.partitions[0]!.end = 0;
  assert.match((await table.write()).error!, /partition 0 ends at 0, but the table has it up to 1/);
});

test('small files are merged across schemas, snapshots expire, and unused files are deleted', async () => {
  const table = newTable({ snapshotRetentionMs: 10 * MINUTE_MS });
  const values = ['{"to":{"a":1}}', '{"to":{"b":[{"c":1}]}}', '{"to":{"b":[{"d":"x"}]}}', '{"e":true}', '{"to":null}'];
  for (const value of values) await table.append(value);
  assert.equal((await table.files()).length, 1);
  assert.deepEqual(await table.values(), [
    { to: { a: 1, b: null } },
    { to: { a: null, b: [{ c: 1, d: null }] } },
    { to: { a: null, b: [{ c: null, d: 'x' }] } },
    { e: true },
    {},
  ]);
  const dataFiles = async () => (await table.keys()).filter((key) => key.endsWith('.parquet'));
  assert.equal((await dataFiles()).length, 6, 'earlier snapshots stay readable');
  table.nowMs += 10 * MINUTE_MS;
  await table.write();
  const { snapshots, schemas } = (await table.version()).metadata;
  assert.deepEqual([snapshots.length, schemas.length, (await dataFiles()).length], [1, 1, 1]);
  assert.equal((await table.keys()).filter((key) => key.endsWith('.avro')).length, 2);
  await table.assertComplete();
});

test('files are merged if only some have a struct within a struct', async () => {
  const table = newTable();
  const [flat, nested] = ['{"to":{"a":{"n":1}}}', '{"to":{"a":{"n":1},"b":{"c":2}}}'];
  await table.append(flat, '{"to":null}', flat);
  for (let count = 0; count < 4; count++) await table.append(nested, nested);
  assert.equal((await table.files()).length, 1);
  await table.assertComplete();
});

test('a shorter snapshot retention applies at once', async () => {
  const table = newTable();
  for (const value of ['{"a":1}', '{"a":2}']) await table.append(value);
  table.settings = { ...table.settings, snapshotRetentionMs: 1_000 };
  await table.write();
  assert.equal((await table.version()).metadata.snapshots.length, 1);
});

test('many small manifests are combined', async () => {
  const table = newTable();
  for (let day = 0; day < 20; day++) {
    table.send('{"a":1}', { timestamp: day * DAY_MS });
    await table.write();
  }
  assert.equal((await table.version()).manifests.length, 1);
  await table.assertComplete();
});

test('a file is merged only if that doubles it, or if its partition is quiet', () => {
  const merged = (sizes: readonly number[], lastSequence: number) => {
    const manifest = { partition_spec_id: 0 };
    const files = sizes.map(
      (size) => ({ sizeBytes: size * 2 ** 20, sequence: 1, partition: {}, manifest }) as SmallFile,
    );
    return filesToMerge(files, lastSequence).map((set) => set.map(({ sizeBytes }) => sizeBytes / 2 ** 20));
  };
  assert.deepEqual(merged([1, 1, 1, 1, 20], 2), []);
  assert.deepEqual(merged([1, 1, 20, 1, 1, 3], 2), [[1, 1, 1, 1, 3]]);
  assert.deepEqual(merged([1, 20], 21), [[1, 20]]);
  assert.deepEqual(merged([30, 30, 30, 30, 30, 30, 30], 2), [[30, 30, 30, 30, 30]]);
});

test('a dropped table loses its files, unless they belong to another cluster, and begins anew', async () => {
  const table = newTable();
  await table.append('{"a":1}');
  const first = table.pointer!;
  const failing = intercepted(table.store, () => Promise.reject(new Error('denied')));
  await assert.rejects(
    dropTable(failing, table.table, table.swap, (keys) => table.remove(keys, failing)),
    /denied/,
  );
  await table.append('{"a":2}');
  await table.assertComplete();
  const keys = await table.keys();
  assert.ok(!keys.some((key) => key.includes(first.uuid)));
  assert.ok(await dropTable(table.store, { ...table.table, isForeign: true }, table.swap, table.remove));
  assert.deepEqual([table.pointer, await table.keys()], [null, keys]);
});

test('files are deleted only by the node, and a table goes on while that has to wait', async () => {
  const table = newTable({ snapshotRetentionMs: 1_000 });
  await table.append('{"a":1}');
  table.mayRemove = false;
  await table.folder.put(table.folder.newFile(1, 'parquet'), Buffer.from('unused'));
  const before = await table.keys();
  table.send('{"a":2}');
  assert.equal((await table.write()).error, null);
  await assert.rejects(dropTable(table.store, table.table, table.swap, table.remove), /just started/);
  const after = await table.keys();
  assert.ok(before.every((key) => after.includes(key)));
});

test('the newest table of a topic name has that name', async () => {
  const table = newTable();
  await table.append('{"a":1}');
  const earlier = (uuid: string, createdMs: number) => ({
    ...table.table,
    id: uuid,
    hasTopic: false,
    pointer: { ...table.pointer!, uuid, createdMs },
  });
  const tables = [earlier('11111111-a', 1), earlier('22222222-b', 2)];
  const names = (all: typeof tables) => withNames(all).map(({ id, name }) => `${name} ${id}`);
  assert.deepEqual(names(tables), ['orders 22222222-b', 'orders__11111111 11111111-a']);
  assert.equal(withNames([...tables, { ...table.table, pointer: null }])[0]!.id, 'c/t');
});

test('a flush writes the waiting records before the interval has passed', async () => {
  const table = newTable();
  const writer = table.newWriter();
  table.send('{"a":1}');
  await table.write(writer);
  table.send('{"a":2}');
  assert.equal((await writer.turn(table.table)).lagRecords, 1);
  const asked = () => ({ ...table.table, flushMs: table.nowMs });
  assert.equal(writer.isAskedBy(asked()), true);
  assert.equal((await writer.turn(asked())).lagRecords, 0);
  assert.equal(writer.isAskedBy(asked()), false);
  await table.assertComplete();
});

test('a cleanup does not read every snapshot, and keeps exactly the files of all', async () => {
  const table = newTable({ snapshotRetentionMs: 30 * MINUTE_MS });
  for (let count = 0; count < 36; count++) await table.append('{"a":1}');
  const version = await table.version();
  const read: string[] = [];
  const store = intercepted(table.store, (call) => call());
  store.get = (key) => {
    read.push(key);
    return table.store.get(key);
  };
  await removeUnusedFiles(table.remove, version, new TableFolder(store, version.pointer.location));
  const used = new Set<string>();
  const recordsIn = async <T>(url: string) => avroRecords<T>(await table.folder.get(url));
  for (const { 'manifest-list': list } of version.metadata.snapshots)
    for (const { manifest_path: manifest } of await recordsIn<Manifest>(list)) {
      used.add(list).add(manifest);
      for (const { status, data_file: file } of await recordsIn<ManifestEntry>(manifest))
        if (status !== Status.Deleted) used.add(file.file_path);
    }
  const stored = (await table.keys()).filter((key) => !key.endsWith('.json'));
  assert.deepEqual(new Set(stored.map((key) => `${store.description}/${key}`)), used);
  assert.ok(version.metadata.snapshots.length > 35);
  assert.equal(read.filter((key) => key.endsWith('.list.avro')).length, 25);
});
