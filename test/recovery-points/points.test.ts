import assert from 'node:assert/strict';
import { test } from 'node:test';
import { systemRandom } from '../../src/base/index.ts';
import { memoryStore } from '../../src/object-store/index.ts';
import {
  type Finding,
  nextPointId,
  PointError,
  PointFolder,
  type RecoveryPoint,
  verdictOf,
} from '../../src/recovery-points/index.ts';

function after(previous: RecoveryPoint | undefined, parts: ReadonlyMap<string, string>) {
  return {
    id: nextPointId(previous?.id, systemRandom),
    storeId: 's',
    clusterId: 'c',
    timeMs: 1,
    parts: new Map(parts),
  };
}

test('points of 10,000 partitions cost what has changed, and each is read as it was written', async () => {
  const store = memoryStore();
  const folder = new PointFolder(store, 'points/');
  const parts = new Map(Array.from({ length: 10_000 }, (_, at) => [`topics/orders/${at}/`, `${at * 7919}`]));
  const points: RecoveryPoint[] = [];
  for (const [round, changed] of [0, 10, 0, 10_000, 10].entries()) {
    for (let at = 0; at < changed; at++) parts.set(`topics/orders/${at}/`, `round ${round}`);
    parts.delete(`topics/orders/${100 + round}/`);
    points.push(await folder.write(after(points.at(-1), parts), points.at(-1)));
  }
  assert.deepEqual(
    points.map(({ base }) => Number.parseInt(base!, 10)),
    [1, 1, 1, 4, 4],
  );
  for (const point of points) {
    assert.ok((await store.get(folder.keysOf(point)[0]!)).length < 300);
    assert.deepEqual(await new PointFolder(store, 'points/').read(point.id), point);
  }
});

test('a changed byte never changes a point unnoticed, and other files are no points', async () => {
  const store = memoryStore();
  const folder = new PointFolder(store, 'points/');
  const { id } = await folder.write(after(undefined, new Map([['a', 'b']])));
  await store.put('points/Thumbs.db', Buffer.from('x'));
  assert.deepEqual(await folder.list(), { ids: [id], keys: [`points/${id}`] });
  const [good, body] = [await folder.read(id), await store.get(`points/${id}`)];
  for (const at of body.keys()) {
    await store.put(`points/${id}`, Buffer.from(body.with(at, body[at]! ^ 1)));
    await folder.read(id).then(
      (read) => assert.deepEqual(read, good),
      (error) => assert.ok(error instanceof PointError),
    );
  }
});

test('the worst finding decides the result', () => {
  const all: Finding[] = (['note', 'damage', 'failure'] as const).map((severity) => ({ severity, text: '' }));
  assert.deepEqual(
    [1, 2, 3].map((count) => verdictOf(all.slice(0, count))),
    ['complete', 'damaged', 'unfinished'],
  );
});
