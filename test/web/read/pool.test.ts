import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ReadPool } from '../../../src/web/read/pool.ts';
import { lonelyServices } from '../host/support/web.ts';

test("a user whose searches fill all threads does not delay another user's", () => {
  const threads: unknown[][] = [];
  const newThread = () => {
    const users: unknown[] = [];
    threads.push(users);
    return { call: (_: string, { task }: { task: string }) => new Promise(() => users.push(task)) };
  };
  const { host, kafka } = lonelyServices();
  kafka.close();
  const pool = new ReadPool(host, { newThread } as never);
  const count = pool.idleThreads;
  for (const user of [...Array(31).fill('ada'), 'bob', 'ada'])
    void pool.attempt({ program: {}, task: user, user } as never, new AbortController().signal);
  assert.deepEqual(threads.slice(count), [['bob']]);
});
