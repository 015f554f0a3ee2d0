import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { type PipelineShared, RequestPipeline } from '../../src/broker/network/request-pipeline.ts';
import type { Request } from '../../src/broker/requests/request.ts';
import { newLogMetrics } from '../../src/log/metrics.ts';
import { TailBudget } from '../../src/log/tail/tail-budget.ts';
import { ManualClock } from '../log/manual-clock.ts';

const PRODUCE = { appends: true };

/** A log whose memory is full. Each request takes one byte of it, and is never acknowledged. */
function fullLog() {
  const budget = new TailBudget(100, newLogMetrics(), new ManualClock());
  budget.added(100);
  const begun: string[] = [];
  const handle = ({ name }: { name: string }) => {
    begun.push(name);
    budget.added(1);
    return new Promise(() => {});
  };
  const shared = {
    steps: { handle, mayProduce: () => true },
    memory: { claimRequest() {}, releaseRequest() {} },
    waitForRoom: () => budget.waitForRoom(),
  } as unknown as PipelineShared;
  const owner = { isBlocked: false, send() {}, onProgress() {}, fail: () => assert.fail('no request fails') };
  return {
    connect(...names: string[]) {
      const pipeline = new RequestPipeline(owner, shared);
      for (const name of names)
        pipeline.add({ name, route: PRODUCE, sizeBytes: 1, letsNextBegin: true } as unknown as Request);
      pipeline.proceed();
      return pipeline;
    },
    /** Returns the requests that begin. */
    async free(bytes: number) {
      budget.truncated(bytes);
      await nextTurn();
      return begun.splice(0);
    },
  };
}

for (const bytes of [1, 2, 3, 7]) {
  test(`connections take turns when the log frees memory for ${bytes} of their requests at a time`, async () => {
    const log = fullLog();
    log.connect('a1', 'a2', 'a3', 'a4');
    log.connect('closed').close();
    log.connect('b1', 'b2');
    log.connect('c1');
    const expected = ['a1', 'b1', 'c1', 'a2', 'b2', 'a3', 'a4'];
    while (expected.length > 0) assert.deepEqual(await log.free(bytes), expected.splice(0, bytes));
  });
}
