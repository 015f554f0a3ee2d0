import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Machine } from './machine.ts';

for (const [from, to] of [
  ['new', '/a'],
  [undefined, '/a'],
  ['/a', '/b'],
  ['/a', undefined],
]) {
  test(`a crash at any point of a move from ${from ?? '/data'} to ${to ?? '/data'} loses nothing`, async () => {
    for (let step = 1, isDone = false; !isDone; step++) {
      const machine = new Machine(step);
      const before = from === 'new' ? [] : ['before'];
      if (from !== 'new') await machine.write(from, 'before');
      const crashed = Promise.withResolvers<boolean>();
      let left = step;
      for (const path of ['/data', '/a', '/b']) {
        const disk = machine.disk(path);
        const operation = disk.operation.bind(disk);
        disk.operation = (...parameters) => {
          if (--left === 0) {
            machine.end(step % 2 === 0 ? 'crash' : 'kill');
            crashed.resolve(false);
          }
          return operation(...parameters);
        };
      }
      isDone = await Promise.race([machine.open(to).then(() => true), crashed.promise]);
      left = -1;
      machine.end('kill');
      // The operator tries again, goes back, or chooses another place.
      await machine.write([undefined, '/a', '/b'][step % 3], 'after');
      assert.deepEqual(await machine.read(to), [...before, 'after'], `step ${step}`);
      assert.equal(machine.withWal.includes('/data'), to === undefined, `step ${step}`);
    }
  });
}
