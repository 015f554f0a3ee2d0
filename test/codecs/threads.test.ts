import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { type TestContext, test } from 'node:test';
import type { Worker } from 'node:worker_threads';
import { SeededRandom } from '../../sim/world/random.ts';
import { BufferPool, silentLogger } from '../../src/base/index.ts';
import { Codecs, CodecThreads, checkBatch } from '../../src/codecs/index.ts';
import { buildBatch, Compression } from '../../src/protocol/index.ts';
import { ManualClock } from '../log/manual-clock.ts';

const TERMS = { uncompressedBytesMax: 4 << 20 };
const OWNER = {};
const NOISE = new SeededRandom(1).bytes(300_000);
const batchOf = (value: Buffer, compression: Compression) => buildBatch([{ value, timestamp: 1 }], { compression });
const LARGE = batchOf(NOISE, Compression.Lz4);

function setUp(t: TestContext) {
  const clock = new ManualClock();
  const warnings: string[] = [];
  const logger = { ...silentLogger, warn: (_: unknown, message: string) => void warnings.push(message) };
  const threads = new CodecThreads({ threadsMax: 1, buffers: new BufferPool(), clock, logger });
  const workers: Worker[] = [];
  const note = (worker: Worker) => workers.push(worker);
  process.on('worker', note);
  t.after(() => {
    process.off('worker', note);
    return threads.close();
  });
  return { clock, warnings, workers, threads, codecs: new Codecs(threads) };
}

test('long work goes to a thread, and has the result that it has on the event loop', async (t) => {
  const { codecs, warnings } = setUp(t);
  const toGzip = { ...TERMS, recompression: { codec: Compression.Gzip, sizeBytesMax: 100_000 } };
  for (const codec of [Compression.Gzip, Compression.Snappy, Compression.Lz4, Compression.Zstd]) {
    const miscounted = batchOf(NOISE, codec);
    miscounted.writeInt32BE(2, 57);
    for (const [batch, terms, outcome] of [
      [batchOf(NOISE, codec), TERMS, undefined],
      [batchOf(Buffer.alloc(600_000), codec), TERMS, undefined],
      [batchOf(Buffer.alloc(5 << 20), codec), TERMS, 'too-large'],
      [miscounted, TERMS, 'invalid'],
      [batchOf(Buffer.alloc(5_000), codec), toGzip, undefined],
      [batchOf(NOISE, codec), toGzip, undefined],
    ] as const) {
      const checking = codecs.check(OWNER, batch, terms);
      assert.ok(checking instanceof Promise);
      const check = await checking;
      assert.equal('fault' in check ? check.fault : undefined, outcome);
      assert.deepEqual(check, checkBatch(batch, terms));
    }
    const batch = batchOf(NOISE, codec);
    assert.equal(await codecs.decompress(OWNER, batch, NOISE.length), undefined);
    const records = (await codecs.decompress(OWNER, batch, 2 * NOISE.length))!;
    assert.ok((await codecs.compress(OWNER, codec, records)).equals(batch.subarray(61)));
  }
  assert.deepEqual(warnings, []);
});

test('a thread exists only from the first long work until it is idle', async (t) => {
  const { codecs, clock, workers, warnings } = setUp(t);
  await codecs.check(OWNER, batchOf(NOISE.subarray(0, 16_000), Compression.Zstd), TERMS);
  await codecs.check(OWNER, batchOf(NOISE, Compression.None), TERMS);
  await new Promise(setImmediate);
  assert.equal(workers.length, 0);
  const checking = codecs.check(OWNER, LARGE, TERMS);
  clock.advance(600_000);
  await checking;
  clock.advance(60_000);
  await once(workers[0]!, 'exit');
  await codecs.check(OWNER, LARGE, TERMS);
  assert.deepEqual([workers.length, warnings], [2, []]);
});

test('the backlog of one connection does not hold up another', async (t) => {
  const { threads } = setUp(t);
  const owners = { a: {}, b: {} };
  const finished: string[] = [];
  const names = ['a', 'a', 'a', 'a', 'a', 'b'] as const;
  await Promise.all(
    names.map((name) => threads.run(owners[name], 'check', LARGE, TERMS).then(() => finished.push(name))),
  );
  assert.equal(finished.join(''), 'aabaaa');
});

test('the event loop does the work of a failed thread, until another may start', async (t) => {
  const { codecs, clock, workers, warnings } = setUp(t);
  const checks = [codecs.check(OWNER, LARGE, TERMS), codecs.check(OWNER, LARGE, TERMS)];
  await once(process, 'worker');
  await workers[0]!.terminate();
  clock.advance(1);
  for (const check of checks) assert.deepEqual(await check, checkBatch(LARGE, TERMS));
  assert.deepEqual([workers.length, warnings.length], [1, 1]);
  clock.advance(60_000);
  await codecs.check(OWNER, LARGE, TERMS);
  assert.equal(workers.length, 2);
});

test('no thread starts if the address space is nearly used up', { skip: process.platform !== 'linux' }, () => {
  // Running TypeScript takes many gigabytes of addresses, so the limit is set after the imports.
  const program = `
    const { BufferPool, systemClock: clock } = await import('${import.meta.resolve('../../src/base/index.ts')}');
    const { CodecThreads } = await import('${import.meta.resolve('../../src/codecs/index.ts')}');
    const usedBytes = 1024 * /VmSize:\\s+(\\d+)/.exec(fs.readFileSync('/proc/self/status', 'utf8'))[1];
    child_process.execFileSync('prlimit', ['--pid=' + process.pid, '--as=' + (usedBytes + 2 ** 28)]);
    const logger = { warn: ({ err }) => console.log(err.message) };
    const threads = new CodecThreads({ threadsMax: 1, buffers: new BufferPool(), clock, logger });
    const alive = setInterval(() => {}, 1000);
    console.log(String(zlib.gunzipSync((await threads.run({}, 'compress', Buffer.from('done'), 1)).bytes)));
    clearInterval(alive);
  `;
  const output = execFileSync(process.execPath, ['--input-type=module', '-e', program], { encoding: 'utf8' });
  assert.match(output, /ulimit -v.*\ndone\n$/);
});

test('no job waits after the node has stopped', async (t) => {
  const { threads, warnings } = setUp(t);
  const refused = () => assert.rejects(threads.run(OWNER, 'check', LARGE, TERMS), /the node is stopping/);
  await Promise.all([refused(), refused(), threads.close(), refused()]);
  assert.deepEqual(warnings, []);
});
