import assert from 'node:assert/strict';
import { chmod, mkdir, mkdtemp, readdir, rename, rm, stat, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { pathToFileURL } from 'node:url';
import { openObjectStore } from '../../src/object-store/index.ts';
import { withFolder } from '../support/process.ts';
import { keys, rejects, storeContract } from './contract.ts';

describe('an object store in a folder', () => {
  storeContract(async () => {
    const { folder, store } = await openTemporary();
    return { store, remove: () => rm(folder, { recursive: true, force: true }) };
  });

  it('says that the folder has vanished instead of missing objects', async () => {
    const { folder, store } = await openTemporary();
    await store.put('a/b', Buffer.from('kept'));
    await rm(folder, { recursive: true });
    await rejects(store.get('a/b'), 'unreachable');
    await rejects(store.put('a/b', Buffer.from('lost')), 'unreachable');
    await rejects(store.list('a/')[Symbol.asyncIterator]().next(), 'unreachable');
    await rejects(store.remove(['a/b']), 'unreachable');
  });

  it('belongs to its owner alone, until that opens it to others', { skip: process.platform === 'win32' }, () =>
    withFolder(async (folder) => {
      const store = await openObjectStore(join(folder, 'store'));
      const modes = (...paths: string[]) =>
        Promise.all(paths.map(async (path) => (await stat(join(folder, 'store', path))).mode & 0o777));
      await store.put('a/b', Buffer.from('x'));
      await store.copy('a/b', 'a/c');
      assert.deepEqual(await modes('', 'a', 'a/b', 'a/c'), [0o700, 0o700, 0o600, 0o600]);
      await chmod(join(folder, 'store', '.~unfinished'), 0o750);
      await store.put('d/e', Buffer.from('x'));
      assert.deepEqual(await modes('d', 'd/e'), [0o750, 0o640]);
    }),
  );

  it('creates no folder for reading, and leaves none that is empty', async () => {
    const { folder, store } = await openTemporary();
    await rejects(store.get('a/b'), 'missing');
    assert.deepEqual(await readdir(folder), []);
    await store.put('a/b/c', Buffer.from('x'));
    await store.remove(['a/b/c']);
    assert.deepEqual(await readdir(folder), ['.~unfinished']);
    assert.deepEqual(await readdir(join(folder, '.~unfinished')), []);
    await rm(folder, { recursive: true });
  });

  it('explains a folder that is a file', async () => {
    const { folder } = await openTemporary();
    await writeFile(join(folder, 'file'), 'text');
    const store = await openObjectStore(pathToFileURL(join(folder, 'file')).href);
    await rejects(store.put('a', Buffer.from('x')), 'invalid');
    await rm(folder, { recursive: true });
  });
});

async function openTemporary() {
  const folder = await mkdtemp(join(tmpdir(), 'chronik-folder-store-'));
  return { folder, store: await openObjectStore(pathToFileURL(folder).href) };
}

it('a listing finds the successor of an object that is replaced during it', () =>
  withFolder(async (folder) => {
    const store = await openObjectStore(`file://${folder}`);
    for (const key of ['series/1', 'series/2']) await store.put(key, Buffer.from('x'));
    const keys: string[] = [];
    for await (const { key } of store.list('series/')) {
      if (keys.push(key) > 1) continue;
      await store.put('series/3', Buffer.from('x'));
      await store.remove(['series/2']);
    }
    assert.deepEqual(keys, ['series/1', 'series/3']);
  }));

it('a store that is only read fails while its disk is unmounted, also within a listing', () =>
  withFolder(async (folder) => {
    const [mounted, away] = [join(folder, 'store'), join(folder, 'away')];
    const writer = await openObjectStore(mounted);
    for (const key of ['a/1', 'b/1']) await writer.put(key, Buffer.from('x'));
    const reader = await openObjectStore(mounted);
    const listing = reader.list('')[Symbol.asyncIterator]();
    await listing.next();
    await rename(mounted, away);
    await mkdir(mounted);
    await rejects(listing.next(), 'unreachable');
    await rejects(keys(reader, ''), 'unreachable');
    await rejects(reader.get('b/1'), 'unreachable');
    await rename(away, mounted);
    assert.equal((await keys(reader, '')).length, 2);
  }));

it('a listing follows symbolic links, as reads do, and fails at one that leads nowhere', () =>
  withFolder(async (folder) => {
    const store = await openObjectStore(join(folder, 'store'));
    for (const key of ['a/1', 'b']) await store.put(key, Buffer.from('x'));
    for (const name of ['a', 'b']) {
      await rename(join(folder, 'store', name), join(folder, name));
      await symlink(join(folder, name), join(folder, 'store', name));
    }
    assert.deepEqual(await keys(store, ''), ['a/1', 'b']);
    await rm(join(folder, 'a'), { recursive: true });
    await assert.rejects(keys(store, ''), /symbolic link .*a leads nowhere/);
    for (const prefix of ['a/', 'a/below/'])
      await assert.rejects(keys(store, prefix), /symbolic link .*a leads nowhere/);
    await rejects(store.get('a/1'), 'unreachable');
    assert.deepEqual(await keys(store, 'b'), ['b']);
  }));

it('a copy without empty folders fails while its disk is unmounted', () =>
  withFolder(async (folder) => {
    const [mounted, away] = [join(folder, 'store'), join(folder, 'away')];
    await mkdir(mounted);
    await writeFile(join(mounted, 'a'), 'x');
    const reader = await openObjectStore(mounted);
    assert.equal((await keys(reader, '')).length, 1);
    await rename(mounted, away);
    await mkdir(mounted);
    await rejects(keys(reader, ''), 'unreachable');
    await rejects(reader.get('a'), 'unreachable');
    await rename(away, mounted);
    assert.equal((await keys(reader, '')).length, 1);
  }));

it('a listing leaves out the files of other programs whose names are no keys', () =>
  withFolder(async (folder) => {
    await mkdir(join(folder, 'a/@eaDir'), { recursive: true });
    for (const name of ['a/1', 'a/1 (copy)', 'a/@eaDir/1']) await writeFile(join(folder, name), 'x');
    const store = await openObjectStore(folder);
    assert.deepEqual(await keys(store, ''), ['a/1']);
  }));

it('the first write of a store that has read its folder does not go below an unmounted disk', () =>
  withFolder(async (folder) => {
    const [mounted, away] = [join(folder, 'store'), join(folder, 'away')];
    await (await openObjectStore(mounted)).put('a', Buffer.from('x'));
    const [lister, reader] = [await openObjectStore(mounted), await openObjectStore(mounted)];
    await keys(lister, '');
    await reader.get('a');
    await rename(mounted, away);
    await mkdir(mounted);
    for (const store of [lister, reader, await openObjectStore(mounted, { exists: true })])
      await rejects(store.put('b', Buffer.from('x')), 'unreachable');
    assert.deepEqual(await readdir(mounted), []);
    await rename(away, mounted);
    await reader.put('b', Buffer.from('x'));
    assert.deepEqual(await keys(lister, ''), ['a', 'b']);
  }));

it('a listing fails if the target of a symbolic link vanishes during it', () =>
  withFolder(async (folder) => {
    const store = await openObjectStore(join(folder, 'store'));
    for (const key of ['a/1', 'b/1']) await store.put(key, Buffer.from('x'));
    await rename(join(folder, 'store', 'b'), join(folder, 'b'));
    await symlink(join(folder, 'b'), join(folder, 'store', 'b'));
    const listing = store.list('')[Symbol.asyncIterator]();
    await listing.next();
    await rm(join(folder, 'b'), { recursive: true });
    await assert.rejects(listing.next(), /symbolic link .*b leads nowhere/);
  }));
