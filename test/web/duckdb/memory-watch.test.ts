import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { type TestContext, test } from 'node:test';
import { silentLogger } from '../../../src/base/index.ts';
import { EndRank, MemoryWatch } from '../../../src/web/duckdb/memory-watch.ts';
import { WatchThread } from '../../../src/web/duckdb/watch-thread.ts';
import { ManualClock } from '../../log/manual-clock.ts';

const MIB = 2 ** 20;

/** A container of 1 GiB. Process 0 is the node; the others have these ranks. `sizes` are in MiB, and may change. */
function container(sizes: number[], ranks: readonly number[]) {
  const clock = new ManualClock();
  const usedBytes = (): number => sizes.reduce((sum, size) => sum + size * MIB, 0);
  const watch = new MemoryWatch({ limitBytes: 1024 * MIB, usedBytes }, clock, (pid) => sizes[pid!]! * MIB);
  const ended: string[] = [];
  const removals = ranks.map((rank, at) =>
    watch.add({
      pid: at + 1,
      limits: { bytesMax: 500 * MIB, rank },
      onExcess: ({ of, limitMegabytes }) => ended.push(`${at + 1}: ${of} ${limitMegabytes}`),
    }),
  );
  return {
    /** Sets the size of a process, and returns those that are ended for it. */
    resize(pid: number, size: number): string[] {
      sizes[pid] = size;
      if (size === 0) removals[pid - 1]!();
      for (let ms = 0; ms < 40; ms++) clock.advance(1);
      return ended.splice(0);
    },
  };
}

test('a full container loses one process at a time: idle engines, the largest query, at last the table writer', () => {
  const sizes = [0, 300, 100, 200, 50];
  const { resize } = container(sizes, [EndRank.TableWriter, EndRank.Query, EndRank.Query, EndRank.IdleEngine]);
  assert.deepEqual(resize(0, 246), []);
  let growth = 1;
  for (const pid of [4, 3, 2, 1]) {
    assert.deepEqual(resize(0, sizes[0]! + growth), [`${pid}: container 1024`]);
    growth = sizes[pid]!;
    assert.deepEqual(resize(pid, 0), []);
  }
});

test('a query that grows while another frees its memory is ended too', () => {
  const { resize } = container([300, 400, 100], [EndRank.Query, EndRank.Query]);
  assert.deepEqual(resize(2, 200), ['1: container 1024']);
  assert.deepEqual(resize(2, 280), ['2: container 1024']);
});

test('a process has its own limit, also while the container has room', () => {
  assert.deepEqual(container([100, 100], [EndRank.Query]).resize(1, 501), ['1: process 500']);
});

const ON_LINUX = { skip: process.platform !== 'linux' };

function idleChild(t: TestContext) {
  const child = spawn(process.execPath, ['-e', 'setTimeout(() => {}, 60_000)']);
  t.after(() => child.kill());
  return child;
}

test('a process is ended while the main thread is busy', ON_LINUX, async (t) => {
  const child = idleChild(t);
  const record = new WatchThread(silentLogger).add(child, 500 * MIB, EndRank.Query);
  record.bytesMax = MIB;
  const cell = new Int32Array(new SharedArrayBuffer(4));
  for (let waits = 0; waits < 3_000 && record.excess === undefined; waits++) Atomics.wait(cell, 0, 0, 10);
  assert.deepEqual(record.excess, { of: 'process', limitMegabytes: 1 });
  assert.deepEqual(await once(child, 'exit'), [null, 'SIGKILL']);
});

test('if the thread fails or cannot start, no process runs without a watch', ON_LINUX, async (t) => {
  for (const program of ['data:text/javascript,throw 1', 'unknown:scheme']) {
    const watch = new WatchThread(silentLogger, new URL(program));
    for (let attempt = 0; attempt < 2; attempt++) {
      const child = idleChild(t);
      watch.add(child, 500 * MIB, EndRank.Query);
      assert.deepEqual(await once(child, 'exit'), [null, 'SIGKILL']);
    }
  }
});
