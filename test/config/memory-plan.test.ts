import assert from 'node:assert/strict';
import { test } from 'node:test';
import { codecThreadsMax, describeBroker, memoryPlan, ServerConfig } from '../../src/config/index.ts';
import { options } from './support.ts';

const MIB = 2 ** 20;
const limited = (mebibytes: number, flags = '') => options(`--memory-limit-bytes ${mebibytes * MIB} ${flags}`);

test('without a limit, and from 4 GiB on, the built-in defaults stay', () => {
  for (const { settings, warnings } of [options(''), limited(4096), limited(4096, '--cores 4'), limited(65_536)]) {
    const { settings: planned, ...rest } = memoryPlan(new ServerConfig(settings));
    for (const name of Object.keys(planned)) assert.equal(settings.has(name), false, name);
    assert.deepEqual(rest, {
      scale: 1,
      poolBytes: 64 * MIB,
      readBuffersBytes: 32 * MIB,
      heapMegabytes: 512,
      aggregationBytesMax: 112 * 2 ** 20,
      threadsMax: Infinity,
    });
    assert.deepEqual(warnings, []);
  }
  assert.equal(memoryPlan(new ServerConfig(limited(1024).settings)).readBuffersBytes, 16 * MIB);
});

test('clients are told the defaults that a limit has lowered', () => {
  const names = ['memory.tail.bytes', 'queued.max.request.bytes', 'sql.memory.bytes'];
  const told = (flags: string): number[] =>
    names.map(
      (name) => Number(describeBroker(new ServerConfig(limited(1024, flags).settings), [name])[0]!.value) / MIB,
    );
  assert.deepEqual(told(''), [32, 64, 128]);
  assert.deepEqual(told('--cores 2'), [28, 28, 128]);
});

test('the defaults are valid settings at every limit, and fit with two cores from 768 MiB on', () => {
  for (let mebibytes = 1; mebibytes < 5_000; mebibytes += 59) {
    const { settings, warnings } = limited(mebibytes, '--cores 2');
    options(
      Object.entries(memoryPlan(new ServerConfig(settings)).settings).map(([name, value]) => `--${name}=${value}`),
    );
    if (mebibytes >= 768) assert.deepEqual(warnings, []);
  }
});

test('a given setting wins, with a warning if it does not fit', () => {
  assert.deepEqual(limited(1024, `--memory-tail-bytes ${64 * MIB}`).warnings, []);
  const { settings, warnings } = limited(1024, `--sql-memory-bytes ${900 * MIB}`);
  assert.equal(settings.get('sql.memory.bytes'), `${900 * MIB}`);
  assert.match(warnings.join(), /its limit is 1024 MiB .* Lower sql\.memory\.bytes, or raise/);
  assert.match(limited(1024, '--queued-max-request-bytes=-1').warnings.join(), /any amount of memory/);
});

test('the largest request holds the largest message', () => {
  const { settings } = limited(512, `--message-max-bytes ${50 * MIB}`);
  assert.equal(settings.get('socket.request.max.bytes'), `${51 * MIB}`);
});

test('an event loop has one thread for compression, and more if processors and memory are left', () => {
  const threads = (mebibytes: number, processors: number, flags = '') =>
    codecThreadsMax(new ServerConfig(limited(mebibytes, flags).settings), processors);
  assert.deepEqual([threads(512, 64), threads(2048, 64), threads(65_536, 64)], [1, 2, 4]);
  assert.deepEqual([threads(65_536, 1), threads(65_536, 4), threads(65_536, 6, '--cores 2')], [1, 3, 2]);
});
