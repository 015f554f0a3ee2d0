import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { afterEach, beforeEach, it } from 'node:test';
import { type ObjectStore, ObjectStoreError, type ObjectStoreFailure } from '../../src/object-store/index.ts';

/** What every store must do. `open` returns an empty one, and what removes it afterwards. */
export function storeContract(
  open: () => Promise<{ readonly store: ObjectStore; readonly remove: () => Promise<void> | void }>,
): void {
  let store: ObjectStore;
  let remove: () => Promise<void> | void;
  beforeEach(async () => {
    ({ store, remove } = await open());
  });
  afterEach(async () => {
    await store.close();
    await remove();
  });

  it('returns what was stored, whole and in ranges', async () => {
    await store.put('a/b.c', Buffer.from('0123456789'));
    assert.equal(String(await store.get('a/b.c')), '0123456789');
    assert.equal(String(await store.get('a/b.c', { from: 2, to: 5 })), '234');
    assert.equal(String(await store.get('a/b.c', { from: 8, to: 100 })), '89');
    assert.equal(String(await store.get('a/b.c', { from: 3, to: 3 })), '');
    await rejects(store.get('a/b.c', { from: 10, to: 12 }), 'invalid');
  });

  it('reads several ranges at once, into the memory of the caller or its own', async () => {
    const whole = randomBytes(1_000_000);
    await store.put('large', whole);
    const reads = [1, 300_001, 600_002, 900_003].map(async (from) => {
      const into = new Uint8Array(new SharedArrayBuffer(400_000), 7, 300_000);
      const found = await store.get('large', { from, to: from + into.length, into });
      assert.ok(found.equals(whole.subarray(from, from + into.length)), `from ${from}`);
    });
    await Promise.all(reads);
  });

  it('stores an empty object, and one over another', async () => {
    await store.put('x', Buffer.alloc(0));
    assert.equal((await store.get('x')).length, 0);
    await store.put('x', Buffer.from('more'));
    assert.equal(String(await store.get('x')), 'more');
  });

  it('leaves the body of put to its caller', async () => {
    const body = Buffer.alloc(100_000, 'b');
    await store.put('kept', body);
    assert.equal(body.length, 100_000);
    body.fill('c');
    assert.equal((await store.get('kept'))[0], 'b'.charCodeAt(0));
  });

  it('says that an object is missing', async () => {
    await rejects(store.get('no/such'), 'missing');
    await rejects(store.copy('no/such', 'other'), 'missing');
    await store.remove(['no/such', 'neither']);
  });

  it('uploads pieces of any size', async () => {
    const pieces = [1, 70_000, 0, 3, 17 * 1024 * 1024, 5];
    const whole = Buffer.concat(pieces.map((length, place) => Buffer.alloc(length, place + 1)));
    await store.upload('large', whole.length, give(pieces.map((length, place) => Buffer.alloc(length, place + 1))));
    assert.ok((await store.get('large')).equals(whole));
    await store.upload('nothing', 0, give([]));
    assert.equal((await store.get('nothing')).length, 0);
  });

  it('leaves nothing of an upload that fails', async () => {
    const failure = new Error('the disk is gone');
    async function* broken(): AsyncIterable<Buffer> {
      yield Buffer.alloc(17 * 1024 * 1024);
      throw failure;
    }
    await assert.rejects(store.upload('part', 40 * 1024 * 1024, broken()), (error) => error === failure);
    await rejects(store.upload('short', 10, give([Buffer.alloc(9)])), 'invalid');
    await rejects(store.upload('long', 10, give([Buffer.alloc(6), Buffer.alloc(6)])), 'invalid');
    assert.deepEqual(await keys(store, ''), []);
  });

  it('lists in the order of the keys, from a prefix and after a key', async () => {
    const long = 't'.repeat(255);
    const all = ['a', 'a-b', 'a.b/c', 'b/0', 'b/00/1', 'b/1', 'c', `${long}/0/x`, 'tt/z', 'tt.z'];
    for (const key of all.toReversed()) await store.put(key, Buffer.from(key));
    assert.deepEqual(await keys(store, ''), all.toSorted());
    assert.deepEqual(await keys(store, 'b/'), ['b/0', 'b/00/1', 'b/1']);
    assert.deepEqual(await keys(store, 'b/0'), ['b/0', 'b/00/1']);
    assert.deepEqual(await keys(store, 'b/', 'b/0'), ['b/00/1', 'b/1']);
    assert.deepEqual(await keys(store, 'b/', 'b/00/1'), ['b/1']);
    assert.deepEqual(await keys(store, `${long}/`), [`${long}/0/x`]);
    assert.deepEqual(await keys(store, 'none/'), []);
    assert.equal(String(await store.get(`${long}/0/x`)), `${long}/0/x`);
    for await (const { key, sizeBytes, modifiedMs } of store.list('b/00'))
      assert.deepEqual([key, sizeBytes, Number.isInteger(modifiedMs) && modifiedMs > 1e12], ['b/00/1', 6, true]);
  });

  it('removes and copies objects', async () => {
    for (const key of ['d/1', 'd/2', 'd/3']) await store.put(key, Buffer.from(key));
    await store.copy('d/1', 'e/1');
    await store.remove(['d/1', 'd/2', 'd/none']);
    assert.deepEqual(await keys(store, ''), ['d/3', 'e/1']);
    assert.equal(String(await store.get('e/1')), 'd/1');
  });

  it('refuses keys that are not safe everywhere', async () => {
    for (const key of [
      '',
      '/a',
      'a/',
      'a//b',
      '../a',
      'a/..',
      'a/./b',
      'a b',
      'a\\b',
      'ä',
      'a~',
      'k'.repeat(256),
      `${'k/'.repeat(450)}kk`,
    ]) {
      await rejects(store.put(key, Buffer.alloc(1)), 'invalid');
      await rejects(store.get(key), 'invalid');
      await rejects(store.remove([key]), 'invalid');
    }
  });

  it('stops at an abort', async () => {
    const abort = new AbortController();
    async function* endless(): AsyncIterable<Buffer> {
      for (let piece = 0; ; piece++) {
        if (piece === 3) abort.abort(new Error('enough'));
        yield Buffer.alloc(1000);
      }
    }
    await assert.rejects(store.upload('u', 1e9, endless(), abort.signal), /enough/);
    await assert.rejects(store.get('u', undefined, abort.signal), /enough/);
    await assert.rejects(store.put('u', Buffer.alloc(1), abort.signal), /enough/);
    assert.deepEqual(await keys(store, ''), []);
  });

  it('serves many requests at the same time', async () => {
    const names = Array.from({ length: 40 }, (_, place) => `many/${place % 7}/${place}`);
    await Promise.all(names.map((name) => store.put(name, Buffer.from(name))));
    const found = await Promise.all(names.map((name) => store.get(name)));
    assert.deepEqual(found.map(String), names);
    await Promise.all(names.map((name) => store.remove([name])));
    assert.deepEqual(await keys(store, ''), []);
  });

  it('refuses requests after it is closed', async () => {
    await store.close();
    await rejects(store.get('a'), 'invalid');
    await rejects(keys(store, ''), 'invalid');
  });
}

async function* give(pieces: readonly Buffer[]): AsyncIterable<Buffer> {
  yield* pieces;
}

export async function keys(store: ObjectStore, prefix: string, after?: string): Promise<string[]> {
  const found: string[] = [];
  for await (const { key } of store.list(prefix, after)) found.push(key);
  return found;
}

export async function rejects(work: Promise<unknown>, reason: ObjectStoreFailure): Promise<void> {
  await assert.rejects(work, (error) => {
    assert.ok(error instanceof ObjectStoreError, String(error));
    assert.equal(error.reason, reason, error.message);
    return true;
  });
}
