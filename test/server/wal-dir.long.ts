import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync, renameSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { Chronik } from '../../src/server/index.ts';
import { freePort } from '../support/free-port.ts';
import { eventually, PATIENCE_MS } from '../support/patience.ts';
import { run, startProcess, withFolder } from '../support/process.ts';
import { runInProcess } from '../support/run-command.ts';
import { unpackRelease } from '../support/system/releases.ts';

test('two event loops that are killed lose nothing while wal.dir is set, changed and removed', async (t) => {
  await withFolder(async (folder) => {
    const [data, first, second] = [join(folder, 'data'), join(folder, 'first'), join(folder, 'second')];
    const written: string[] = [];
    /** Starts a server, checks the earlier records, and writes more. */
    const use = async (walDir: string, cores = '2') => {
      const server = await startProcess(t, data, ['--cores', cores, '--search-port', '-1', `--wal-dir=${walDir}`]);
      const at = ['--bootstrap', `127.0.0.1:${server.port}`];
      if (written.length === 0) await runInProcess(['topic', 'create', 'orders', '-p', '4', ...at]);
      const { stdout } = await runInProcess(['consume', 'orders', ...at]);
      assert.deepEqual(stdout.split('\n').filter(Boolean).sort(), written.toSorted());
      const values = Array.from({ length: 40 }, (_, index) => `${written.length + index}`);
      assert.equal((await runInProcess(['produce', 'orders', ...at], { input: values.join('\n') })).code, 0);
      written.push(...values);
      return server;
    };
    const hasWal = (path: string): boolean => readdirSync(join(path, 'wal')).length > 0;

    await (await use('')).end('SIGKILL');
    const running = await use(first);
    assert.deepEqual([data, first, join(first, 'loops', '2')].map(hasWal), [false, true, true]);
    const page = await (await fetch(`http://127.0.0.1:${running.httpPort}/metrics`)).text();
    assert.match(page, /^chronik_disk_wal_free_bytes \d/m);
    await assert.rejects(startProcess(t, join(folder, 'other'), ['--wal-dir', first]), /first is in use by another/);
    await running.end('SIGKILL');

    const ports = ['--kafka-port', `${await freePort()}`, '--metrics-port', '-1', '--search-port', '-1'];
    const released = unpackRelease('0.3.0', join(folder, 'release'));
    const old = spawnSync(released, ['--data-dir', data, '--bind-addr', '127.0.0.1', ...ports], {
      timeout: PATIENCE_MS,
    });
    assert.equal(old.status, 1);
    assert.match(`${old.stderr}`, /format says .*chronik-log \d with wal\.dir/);

    renameSync(first, join(folder, 'unmounted'));
    await assert.rejects(use(''), /is not in .*first\. Mount that disk/);
    const recover = () => run('chronik-server', ['--data-dir', data, '--recover=accept-data-loss']);
    assert.match((await recover()).stderr, /is not in .*first\. Mount that disk/);
    renameSync(join(folder, 'unmounted'), first);
    assert.match((await recover()).stdout, /Recovered/);
    assert.deepEqual([data, first].map(hasWal), [false, true], 'a recovery leaves the log where it is');
    await assert.rejects(startProcess(t, first), /first holds only a write-ahead log/);
    await (await use(second)).end('SIGKILL');
    const shrinking = await use(second, '1');
    await eventually(() => !existsSync(join(second, 'loops', '2')), 'the second event loop is removed');
    await shrinking.end('SIGKILL');
    assert.equal(await (await use('', '1')).end('SIGTERM'), 0);
    assert.deepEqual([data, first, second].map(hasWal), [true, false, false]);
  });
});

test('wal.dir is refused in memory, and where it overlaps the data folder', async () => {
  await withFolder(async (folder) => {
    await assert.rejects(Chronik.start({ settings: { 'wal.dir': folder } }), /keeps its data in memory/);
    const data = join(folder, 'data');
    for (const walDir of [folder, data, join(data, 'wal')]) {
      await assert.rejects(Chronik.start({ storage: { folder: data }, settings: { 'wal.dir': walDir } }), /overlap/);
    }
  });
});
