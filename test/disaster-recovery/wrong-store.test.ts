import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryStore } from '../../src/object-store/index.ts';
import { Folders } from './folders.ts';

const KEYS = ['topics/a'];

test('the other nodes keep their store after a controller has run with an empty one', async () => {
  const store = memoryStore();
  const controller = new Folders(store);
  await controller.run();
  const other = new Folders(store, controller.settings);
  await other.owned.lookForOwner();
  await controller.run(3);

  const misplaced = new Folders(memoryStore(), controller.settings);
  await misplaced.run(2);
  other.settings.set('token', misplaced.settings.get('token')!);

  await other.run(5);
  await other.owned.put('topics/b', Buffer.from('b'));
  await other.owned.remove(KEYS);
});

test('a node keeps its store if the disk is mounted after the start', async (t) => {
  const disk = memoryStore();
  const before = new Folders(disk);
  await before.run(3);

  const below = memoryStore();
  t.mock.method(disk, 'list', below.list.bind(below));
  t.mock.method(disk, 'put', below.put.bind(below));
  t.mock.method(disk, 'remove', below.remove.bind(below));
  const node = new Folders(disk, before.settings);
  await node.run(2);
  t.mock.restoreAll();

  await node.run(5);
  await node.owned.put('topics/b', Buffer.from('b'));
  await node.owned.remove(KEYS);
});

test('a node keeps its store after two controllers in turn have run with an empty one', async () => {
  const store = memoryStore();
  let controller = new Folders(store);
  await controller.run(3);
  const other = new Folders(store, controller.settings);
  await other.owned.lookForOwner();
  await controller.run(10);
  for (const _ of ['first', 'second']) {
    controller = new Folders(memoryStore(), controller.settings);
    await controller.run(2);
    other.settings.set('token', controller.settings.get('token')!);
    assert.equal(await other.owned.lookForOwner(), undefined);
  }
});
